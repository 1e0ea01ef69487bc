package keystore

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

func pkcs12KeyPair(data []byte, password, keyPassword string) (*tls.Certificate, error) {
	key, first, others, err := pkcs12.DecodeChain(data, cmp.Or(password, keyPassword))
	if err != nil {
		return nil, pkcs12Error(err)
	}
	return keyPair(key, append([]*x509.Certificate{first}, others...))
}

// pkcs12Trusted also accepts a keystore, since one file often serves as both. All of its
// certificates are then trusted.
func pkcs12Trusted(data []byte, password string) ([]*x509.Certificate, error) {
	certificates, err := pkcs12.DecodeTrustStore(data, password)
	if err == nil {
		return certificates, nil
	}
	if _, first, others, keyErr := pkcs12.DecodeChain(data, password); keyErr == nil {
		return append(others, first), nil
	}
	return nil, pkcs12Error(err)
}

func pkcs12Error(err error) error {
	if errors.Is(err, pkcs12.ErrIncorrectPassword) {
		return errStorePassword
	}
	return fmt.Errorf("%w; convert the file to PEM with: openssl pkcs12 -in FILE -nodes -out FILE.pem", err)
}

// keyPair builds the key's chain. A PKCS12 file keeps its certificates in any order,
// unrelated trusted ones among them.
func keyPair(key crypto.PrivateKey, certificates []*x509.Certificate) (*tls.Certificate, error) {
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, errors.New("the private key must be RSA, ECDSA or Ed25519")
	}
	public, ok := signer.Public().(interface{ Equal(crypto.PublicKey) bool })
	next := slices.IndexFunc(certificates, func(c *x509.Certificate) bool { return ok && public.Equal(c.PublicKey) })
	if next < 0 {
		return nil, errors.New("no certificate matches the private key")
	}
	pair := &tls.Certificate{PrivateKey: key, Leaf: certificates[next]}
	for next >= 0 {
		last := certificates[next]
		pair.Certificate = append(pair.Certificate, last.Raw)
		certificates = slices.DeleteFunc(certificates, last.Equal)
		next = slices.IndexFunc(certificates, func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, last.RawIssuer) })
	}
	return pair, nil
}

// jksKeyPair returns the first private key in the order of aliases.
func jksKeyPair(data []byte, password, keyPassword string) (*tls.Certificate, error) {
	store, err := openJKS(data, password)
	if err != nil {
		return nil, err
	}
	aliases := store.Aliases()
	i := slices.IndexFunc(aliases, store.IsPrivateKeyEntry)
	if i < 0 {
		return nil, errors.New("no private key in it; is it the truststore?")
	}
	entry, err := store.GetPrivateKeyEntry(aliases[i], latin1(cmp.Or(keyPassword, password)))
	if err != nil {
		return nil, fmt.Errorf("ssl.key.password is wrong or missing for the key %q", aliases[i])
	}
	return entryKeyPair(entry, aliases[i])
}

func entryKeyPair(entry jks.PrivateKeyEntry, alias string) (*tls.Certificate, error) {
	key, err := x509.ParsePKCS8PrivateKey(entry.PrivateKey)
	if err != nil {
		return nil, fmt.Errorf("read the key %q: %w", alias, err)
	}
	var chain []*x509.Certificate
	for _, raw := range entry.CertificateChain {
		c, err := x509.ParseCertificate(raw.Content)
		if err != nil {
			return nil, fmt.Errorf("read the certificate of %q: %w", alias, err)
		}
		chain = append(chain, c)
	}
	return keyPair(key, chain)
}

// jksTrusted returns what Java trusts: the trusted entries, and each key's own certificate.
func jksTrusted(data []byte, password string) (certificates []*x509.Certificate, err error) {
	store, err := openJKS(data, password)
	if err != nil {
		return nil, err
	}
	for _, alias := range store.Aliases() {
		var raw []byte
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			raw = entry.Certificate.Content
		} else if chain, err := store.GetPrivateKeyEntryCertificateChain(alias); err == nil && len(chain) > 0 {
			raw = chain[0].Content
		}
		if c, err := x509.ParseCertificate(raw); err == nil { // see pemCertificates
			certificates = append(certificates, c)
		}
	}
	return certificates, nil
}

// openJKS checks the file's trailing digest itself. The library has no error value for a
// wrong password, and cannot skip the check as Java does when there is no password.
func openJKS(data []byte, password string) (jks.KeyStore, error) {
	store := jks.New(jks.WithOrderedAliases(), jks.WithCaseExactAliases())
	if len(data) < sha1.Size {
		return store, errors.New("the JKS file is truncated")
	}
	body, stored := data[:len(data)-sha1.Size], data[len(data)-sha1.Size:]
	var salted []byte
	for _, b := range latin1(password) {
		salted = append(salted, 0, b)
	}
	digest := sha1.Sum(slices.Concat(salted, []byte("Mighty Aphrodite"), body)) // the format's fixed salt
	if password != "" && !bytes.Equal(digest[:], stored) {
		return store, errStorePassword
	}
	if err := store.Load(bytes.NewReader(slices.Concat(body, digest[:])), latin1(password)); err != nil {
		return store, fmt.Errorf("the JKS file is damaged: %w", err)
	}
	return store, nil
}

// latin1 gives the library one byte for each Java character.
func latin1(password string) (out []byte) {
	for _, r := range password {
		out = append(out, byte(r))
	}
	return out
}
