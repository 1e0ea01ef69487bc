package loopback

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// Goal: the server's own pages and programs pass, and pages from anywhere else do not.
func TestProtectOrigin(t *testing.T) {
	handler := ProtectOrigin(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), IsHost)
	for _, c := range []struct {
		host, origin string
		want         int
	}{
		{"127.0.0.1:8080", "", http.StatusOK},
		{"host.docker.internal:8080", "", http.StatusOK},
		{"127.0.0.1:8080", "http://127.0.0.1:8080", http.StatusOK},
		{"LOCALHOST:8080", "http://localhost:8080", http.StatusOK},
		{"[::1]:8080", "http://[::1]:8080", http.StatusOK},
		{"127.0.0.1:8080", "http://127.0.0.1:3000", http.StatusForbidden},
		{"127.0.0.1:8080", "https://other.example", http.StatusForbidden},
		{"127.0.0.1:8080", "null", http.StatusForbidden},
		{"other.example:8080", "http://other.example:8080", http.StatusForbidden},
	} {
		request := httptest.NewRequest("POST", "/", nil)
		request.Host = c.host
		request.Header.Set("Origin", c.origin)
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, request)
		if response.Code != c.want {
			t.Errorf("Host %s, Origin %q: status %d, want %d", c.host, c.origin, response.Code, c.want)
		}
	}
}
