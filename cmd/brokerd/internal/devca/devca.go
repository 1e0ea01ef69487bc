// Package devca issues the certificates of a development cluster: a CA, one certificate for
// the nodes and one for clients. They are valid for this machine's loopback addresses only.
package devca

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"
)

// The files that Create writes.
const (
	CAFile        = "ca.pem"
	NodeFile      = "node.pem" // certificate and key
	ClientFile    = "client.pem"
	ClientKeyFile = "client.key"
)

const caName = "brokerd dev-cluster CA"

// validity is the longest that macOS accepts for a server's certificate.
const validity = 825 * 24 * time.Hour

// Create writes new certificates into dir. The CA's key is not kept, so a program that
// trusts this CA trusts these certificates and no others.
// It replaces only files that it has written itself.
func Create(dir string) error {
	if err := refuseForeign(dir); err != nil {
		return err
	}
	ca, err := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: caName}, IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}, nil)
	if err != nil {
		return err
	}
	node, err := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "node"}, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}, // nodes connect to each other
		DNSNames:    []string{"localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
	}, ca)
	if err != nil {
		return err
	}
	client, err := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "client"}, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, ca)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, CAFile), ca.certificatePEM, 0o600),
		os.WriteFile(filepath.Join(dir, NodeFile), append(node.certificatePEM, node.keyPEM...), 0o600),
		os.WriteFile(filepath.Join(dir, ClientFile), client.certificatePEM, 0o600),
		os.WriteFile(filepath.Join(dir, ClientKeyFile), client.keyPEM, 0o600))
}

// refuseForeign fails if dir has a certificate of another CA, or a key that does not belong to the client's certificate.
func refuseForeign(dir string) error {
	for _, name := range []string{CAFile, NodeFile, ClientFile, ClientKeyFile} {
		path := filepath.Join(dir, name)
		if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		var isOurs bool
		if name == ClientKeyFile {
			_, err := tls.LoadX509KeyPair(filepath.Join(dir, ClientFile), path)
			isOurs = err == nil
		} else if certificate := readCertificate(path); certificate != nil {
			isOurs = certificate.Issuer.CommonName == caName
		}
		if !isOurs {
			return fmt.Errorf("%s is not from dev-cluster, which would replace it: renew the certificates yourself, or move them away", path)
		}
	}
	return nil
}

// Expired reports whether the certificates in dir are missing or past their end.
func Expired(dir string, now time.Time) bool {
	ca := readCertificate(filepath.Join(dir, CAFile))
	return ca == nil || now.After(ca.NotAfter)
}

// readCertificate returns nil unless a file begins with a certificate.
func readCertificate(path string) *x509.Certificate {
	data, _ := os.ReadFile(path) // a missing file has none
	block, _ := pem.Decode(data)
	if block == nil {
		return nil
	}
	certificate, _ := x509.ParseCertificate(block.Bytes)
	return certificate
}

type identity struct {
	certificate            *x509.Certificate
	key                    *ecdsa.PrivateKey
	certificatePEM, keyPEM []byte
}

// issue signs the template with the issuer's key, or with its own if the issuer is nil.
func issue(template *x509.Certificate, issuer *identity) (*identity, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	template.BasicConstraintsValid = true
	template.NotBefore = time.Now().Add(-time.Hour) // for a container whose clock is behind
	template.NotAfter = template.NotBefore.Add(validity)
	if issuer == nil {
		issuer = &identity{certificate: template, key: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.certificate, key.Public(), issuer.key)
	if err != nil {
		return nil, fmt.Errorf("sign the certificate of %s: %w", template.Subject, err)
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("read the new certificate: %w", err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode the new key: %w", err)
	}
	return &identity{certificate, key,
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})}, nil
}
