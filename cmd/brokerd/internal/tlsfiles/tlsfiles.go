// Package tlsfiles turns Kafka's ssl properties into what crypto/tls wants: keys
// and authorities from keystores, read again on request, and names from the
// subjects of clients' certificates.
package tlsfiles

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"sync/atomic"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/kafka/keystore"
)

// Files is what one listener's properties name, as last read.
type Files struct {
	settings config.TLS
	rules    Rules
	policy   policy
	current  atomic.Pointer[material]
}

// material is the content of the files.
type material struct {
	certificate *tls.Certificate // nil without a keystore
	authorities *x509.CertPool   // nil is the system's
}

// Load reads the files of a listener's properties.
func Load(settings config.TLS) (*Files, error) {
	rules, err := ParseRules(settings.PrincipalMappingRules)
	if err != nil {
		return nil, fmt.Errorf("ssl.principal.mapping.rules: %w", err)
	}
	f := &Files{settings: settings, rules: rules}
	if f.policy, err = parsePolicy(&settings); err != nil {
		return nil, err
	}
	return f, f.Reload()
}

// Warning says why ssl.cipher.suites rules out TLS 1.3, if the user cannot have meant that.
func (f *Files) Warning() string { return f.policy.warning }

// Reload reads the files again. If that fails, the previous keys stay active.
func (f *Files) Reload() error {
	s := &f.settings
	certificate, err := keystore.Keystore{
		Location: s.KeystoreLocation, Password: string(s.KeystorePassword), KeyPassword: string(s.KeyPassword),
		Key: string(s.KeystoreKey), CertificateChain: string(s.KeystoreChain),
	}.Load()
	if err != nil {
		return err
	}
	authorities, err := keystore.Truststore{
		Location: s.TruststoreLocation, Password: string(s.TruststorePassword), Certificates: string(s.TruststoreCertificates),
	}.Load()
	if err != nil {
		return err
	}
	f.current.Store(&material{certificate, authorities})
	return nil
}

// HasKey tells whether the files can serve a listener.
func (f *Files) HasKey() bool { return f.current.Load().certificate != nil }

// Server is the configuration of a listener, as the files are now.
func (f *Files) Server() *tls.Config {
	m := f.current.Load()
	c := f.policy.config()
	c.Certificates, c.ClientCAs = []tls.Certificate{*m.certificate}, m.authorities
	switch f.settings.ClientAuth {
	case config.ClientAuthRequested:
		c.ClientAuth = tls.VerifyClientCertIfGiven
	case config.ClientAuthRequired:
		c.ClientAuth = tls.RequireAndVerifyClientCert
	}
	return c
}

// Client is the configuration of a connection to another node, as the files are
// now. The node shows its own certificate if it is asked for one.
func (f *Files) Client(host string) *tls.Config {
	m := f.current.Load()
	c := f.policy.config()
	c.ServerName, c.RootCAs = host, m.authorities
	if m.certificate != nil {
		c.Certificates = []tls.Certificate{*m.certificate}
	}
	if f.settings.EndpointIdentification == "" {
		// The chain is verified as ever, the name in it is not.
		c.InsecureSkipVerify = true
		c.VerifyConnection = func(s tls.ConnectionState) error { return verifyChain(&s, m.authorities) }
	}
	return c
}

func verifyChain(s *tls.ConnectionState, authorities *x509.CertPool) error {
	between := x509.NewCertPool()
	for _, c := range s.PeerCertificates[1:] {
		between.AddCert(c)
	}
	_, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: authorities, Intermediates: between})
	return err
}

// Principal is the name of a certificate's owner.
func (f *Files) Principal(c *x509.Certificate) string { return f.rules.Name(subject(c)) }
