package loopback

import (
	"net/http"
	"net/url"
	"strings"
)

// This file keeps other web sites from using a local HTTP server through the user's browser.

// ProtectOrigin refuses a request whose Origin header is not the server's own address. Programs
// other than browsers send no Origin and pass. ownHost reports whether a host name is one of
// the server's: with DNS rebinding, Origin and Host agree but name a foreign site.
func ProtectOrigin(next http.Handler, ownHost func(name string) bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if origin := r.Header.Get("Origin"); origin != "" {
			from, err := url.Parse(origin)
			if err != nil || !strings.EqualFold(from.Host, r.Host) || !ownHost(HostName(r)) {
				http.Error(w, "Refused: the request comes from a page of another site (its Origin header).", http.StatusForbidden)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// HostName is the request's Host header in lower case, without the port.
func HostName(r *http.Request) string {
	return strings.ToLower((&url.URL{Host: r.Host}).Hostname())
}
