package connect

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/windtunnel/windtunnel/internal/kafka/keystore"
)

// wantsTLS says whether any setting asks for TLS.
func (v Values) wantsTLS() bool {
	for _, name := range []string{"tls-ca", "tls-cert", "tls-key", "tls-server-name"} {
		if v.text(name) != "" {
			return true
		}
	}
	return v.enabled("tls") || v.enabled("tls-skip-verify")
}

// tlsConfig is nil without TLS. A server name is left to the dialer unless one
// was given.
func (v Values) tlsConfig() (*tls.Config, error) {
	if !v.wantsTLS() {
		return nil, nil
	}
	if off := v["tls"]; off.Text != "" && !v.enabled("tls") {
		return nil, fmt.Errorf("%s is false, but other TLS settings are given; leave one of them out", off.Place)
	}
	out := &tls.Config{
		MinVersion:         tls.VersionTLS12,
		ServerName:         v.text("tls-server-name"),
		InsecureSkipVerify: v.enabled("tls-skip-verify"),
	}
	if versions := v.text(tlsVersions); strings.Contains(versions, "TLSv1.3") && !strings.Contains(versions, "TLSv1.2") {
		out.MinVersion = tls.VersionTLS13
	}
	var err error
	if out.RootCAs, err = v.trusted(); err != nil {
		return nil, err
	}
	certificate, err := v.certificate()
	if err != nil {
		return nil, err
	}
	if certificate != nil {
		out.Certificates = []tls.Certificate{*certificate}
	}
	if !out.InsecureSkipVerify && !v.checksHostname() {
		out.InsecureSkipVerify, out.VerifyConnection = true, verifyChain(out.RootCAs)
	}
	return out, nil
}

// checksHostname is false where the settings trust every broker that the CA has signed.
// The certificates of Heroku's brokers do not name their hosts.
func (v Values) checksHostname() bool {
	heroku := v.text(envTrusted) != "" && v.text("tls-ca") == ""
	return v.text("tls-server-name") != "" || !heroku && !strings.EqualFold(v.text(hostnameCheck), "none")
}

// verifyChain makes the usual checks of a broker's certificate, except that of its name.
func verifyChain(roots *x509.CertPool) func(tls.ConnectionState) error {
	return func(state tls.ConnectionState) error {
		intermediates := x509.NewCertPool()
		for _, c := range state.PeerCertificates[1:] { // a client's list is never empty
			intermediates.AddCert(c)
		}
		if _, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates}); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
}

// trusted returns the CAs to trust; nil means the system's.
func (v Values) trusted() (*x509.CertPool, error) {
	if ca := v["tls-ca"]; ca.Text != "" {
		data, err := os.ReadFile(ca.Text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", ca.Place, err)
		}
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(data) {
			return nil, fmt.Errorf("%s: %s holds no PEM certificate", ca.Place, ca.Text)
		}
		return pool, nil
	}
	if text := v.text(envTrusted); text != "" {
		pool, err := keystore.Truststore{Certificates: text}.Load()
		if err != nil {
			return nil, fmt.Errorf("%s holds no PEM certificate; set it to the text of the file, not to its name", envTrusted)
		}
		return pool, nil
	}
	return keystore.Truststore{
		Location: v.text("ssl.truststore.location"), Password: v.text("ssl.truststore.password"), Certificates: v.text("ssl.truststore.certificates"),
	}.Load()
}

// certificate returns the client's own certificate, or nil.
func (v Values) certificate() (*tls.Certificate, error) {
	switch cert, key := v["tls-cert"], v["tls-key"]; {
	case cert.Text != "" && key.Text != "":
		pair, err := tls.LoadX509KeyPair(cert.Text, key.Text)
		if err != nil {
			return nil, fmt.Errorf("%s and %s: %w", cert.Place, key.Place, err)
		}
		return &pair, nil
	case cert.Text != "":
		return nil, fmt.Errorf("%s: a certificate without its key; add --tls-key", cert.Place)
	case key.Text != "":
		return nil, fmt.Errorf("%s: a key without its certificate; add --tls-cert", key.Place)
	}
	switch cert, key := v.text(envCert), v.text(envKey); {
	case cert != "" && key != "":
		pair, err := keystore.Keystore{CertificateChain: cert, Key: key}.Load()
		if err != nil { // unwrapped, since it names Java's properties
			return nil, fmt.Errorf("%s and %s: %w", envCert, envKey, cmp.Or(errors.Unwrap(err), err))
		}
		return pair, nil
	case cert != "" || key != "":
		return nil, fmt.Errorf("only one of %s and %s is set; set both", envCert, envKey)
	}
	return keystore.Keystore{
		Location: v.text("ssl.keystore.location"), Password: v.text("ssl.keystore.password"), KeyPassword: v.text("ssl.key.password"),
		Key: v.text("ssl.keystore.key"), CertificateChain: v.text("ssl.keystore.certificate.chain"),
	}.Load()
}
