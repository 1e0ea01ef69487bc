package tlsfiles

import (
	"crypto/tls"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
)

// policy is ssl.enabled.protocols and ssl.cipher.suites in the terms of crypto/tls. It never
// allows a version or a suite that they leave out.
type policy struct {
	min, max uint16
	suites   []uint16 // of TLS 1.2; nil for Go's defaults
	// warning is set if the suites rule out TLS 1.3 although they name some of its own.
	warning string
}

// tls13Suites are all that Go has, and it cannot turn single ones off.
var tls13Suites = []string{"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"}

func words(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' || r == '\t' })
}

func parsePolicy(s *config.TLS) (p policy, err error) {
	versions := words(s.EnabledProtocols)
	tls12, tls13 := len(versions) == 0 || slices.Contains(versions, "TLSv1.2"), len(versions) == 0 || slices.Contains(versions, "TLSv1.3")
	known := []string{"SSLv2Hello", "SSLv3", "TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"}
	if !tls12 && !tls13 || slices.ContainsFunc(versions, func(v string) bool { return !slices.Contains(known, v) }) {
		return p, fmt.Errorf("ssl.enabled.protocols=%q must list TLSv1.2, TLSv1.3 or both", s.EnabledProtocols)
	}
	if names := words(s.CipherSuites); len(names) > 0 {
		for _, suite := range tls.CipherSuites() {
			if slices.Contains(names, suite.Name) && slices.Contains(suite.SupportedVersions, tls.VersionTLS12) {
				p.suites = append(p.suites, suite.ID)
			}
		}
		missing := slices.DeleteFunc(slices.Clone(tls13Suites), func(name string) bool { return slices.Contains(names, name) })
		cure := "Go cannot turn off single TLS 1.3 suites, so TLS 1.3 needs " + strings.Join(missing, ", ") + " in the list too"
		if tls13 && len(missing) > 0 && len(missing) < len(tls13Suites) {
			p.warning = cure
		}
		tls12, tls13 = tls12 && len(p.suites) > 0, tls13 && len(missing) == 0
		switch {
		case tls12 || tls13:
		case p.warning != "":
			return p, fmt.Errorf("ssl.cipher.suites cannot be enforced: %s", cure)
		default:
			return p, fmt.Errorf("ssl.cipher.suites has no supported suite for the enabled TLS versions: "+
				"list ECDHE suites with AES-GCM or ChaCha20 for TLS 1.2, or %s for TLS 1.3", strings.Join(tls13Suites, ","))
		}
	}
	p.min, p.max = tls.VersionTLS12, tls.VersionTLS13
	if !tls12 {
		p.min = tls.VersionTLS13
	}
	if !tls13 {
		p.max = tls.VersionTLS12
	}
	return p, nil
}

func (p *policy) config() *tls.Config {
	return &tls.Config{MinVersion: p.min, MaxVersion: p.max, CipherSuites: p.suites}
}
