package console

import (
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

// contentPolicy lets a page load nothing but the console's own files and run no inline script.
const contentPolicy = "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// protect checks the Host, the Origin and the password or token of every request.
func (c *Console) protect(next http.Handler) http.Handler {
	next = loopback.ProtectOrigin(next, c.ownHost)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", contentPolicy)
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "same-origin")
		header.Set("Cache-Control", "no-store")
		_, password, _ := r.BasicAuth()
		switch host := loopback.HostName(r); {
		case !c.ownHost(host):
			http.Error(w, fmt.Sprintf("Refused: %q is not a name of this console. If it should be, add it with --allow-host.", host), http.StatusForbidden)
		case c.options.Password != "" && !equalSecrets(password, c.options.Password):
			header.Set("WWW-Authenticate", `Basic realm="brokerctl console", charset="UTF-8"`)
			http.Error(w, "Log in with any user name and the console's password.", http.StatusUnauthorized)
		case c.options.Password == "" && !c.admit(w, r):
			http.Error(w, "Open the address that brokerctl console has printed, with its token.", http.StatusForbidden)
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// tokenParameter carries the access token in the console's URL.
const tokenParameter = "token"

// URL returns the address that opens a console which listens on host:port.
func (c *Console) URL(address string) string {
	if c.accessToken == "" {
		return "http://" + address
	}
	return "http://" + address + "/?" + tokenParameter + "=" + c.accessToken
}

// admit reports whether a request has the access token. Every user of a machine can reach loopback, and the console acts
// with its operator's Kafka login. A token in the URL moves to a cookie, so that no link of a page repeats it.
func (c *Console) admit(w http.ResponseWriter, r *http.Request) bool {
	// Browsers share cookies among the ports of a host, so each port's console needs its own name.
	name := "brokerctl_token_" + (&url.URL{Host: r.Host}).Port()
	query := r.URL.Query()
	inURL := query.Get(tokenParameter)
	if query.Has(tokenParameter) {
		query.Del(tokenParameter)
		r.URL.RawQuery = query.Encode()
	}
	if equalSecrets(inURL, c.accessToken) {
		http.SetCookie(w, &http.Cookie{Name: name, Value: c.accessToken, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode})
		return true
	}
	cookie, err := r.Cookie(name)
	return err == nil && equalSecrets(cookie.Value, c.accessToken)
}

// ownHost reports whether browsers may reach the console under a name. Any other name could
// belong to a site that has pointed its DNS record here.
func (c *Console) ownHost(name string) bool {
	_, notAddress := netip.ParseAddr(name)
	return loopback.IsHost(name) || c.options.Public && notAddress == nil ||
		slices.ContainsFunc(c.options.Hosts, func(host string) bool { return strings.EqualFold(host, name) })
}

// equalSecrets compares in constant time, whatever the lengths.
func equalSecrets(a, b string) bool {
	x, y := sha256.Sum256([]byte(a)), sha256.Sum256([]byte(b))
	return subtle.ConstantTimeCompare(x[:], y[:]) == 1
}
