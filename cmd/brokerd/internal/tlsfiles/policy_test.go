package tlsfiles

import (
	"crypto/tls"
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
)

// Goal: a listener never allows a TLS version or a cipher suite that its properties leave out.
func TestPolicy(t *testing.T) {
	const old = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"
	all13 := strings.Join(tls13Suites, ",")
	for _, c := range []struct{ protocols, suites, want string }{
		{"", "", "TLS 1.2 to TLS 1.3, 0 suites"},
		{"TLSv1.2, TLSv1.1,TLSv1", "", "TLS 1.2 to TLS 1.2, 0 suites"},
		{"TLSv1.3", "", "TLS 1.3 to TLS 1.3, 0 suites"},
		{"", old + ",TLS_DHE_RSA_WITH_AES_256_GCM_SHA384", "TLS 1.2 to TLS 1.2, 1 suites"},
		{"", old + ",TLS_AES_256_GCM_SHA384", "TLS 1.2 to TLS 1.2, 1 suites, warning true"},
		{"", old + "," + all13, "TLS 1.2 to TLS 1.3, 1 suites"},
		{"", all13, "TLS 1.3 to TLS 1.3"},
		{"", "TLS_AES_256_GCM_SHA384", "needs TLS_AES_128_GCM_SHA256, TLS_CHACHA20_POLY1305_SHA256"},
		{"TLSv1.3", old, "no supported suite"},
		{"TLSv1.1", "", "must list TLSv1.2, TLSv1.3 or both"},
		{"TLSv1.2,TLS1.3", "", "must list"},
	} {
		p, err := parsePolicy(&config.TLS{EnabledProtocols: c.protocols, CipherSuites: c.suites})
		made := p.config()
		got := fmt.Sprintf("%s to %s, %d suites, warning %v", tls.VersionName(made.MinVersion), tls.VersionName(made.MaxVersion), len(made.CipherSuites), p.warning != "")
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%q with %q: %s\nwant %s", c.protocols, c.suites, got, c.want)
		}
	}
}
