package main

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/internal/trial"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// planted is in every secret of these tests.
const planted = "Sesame42"

// expectPrivate fails for anything below a directory that another user could read.
func expectPrivate(t *testing.T, dir string) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// Goal: a running node shows its secrets neither on the admin port, nor in its log, nor in DescribeConfigs, and its files are private.
func TestNodeKeepsItsSecrets(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	p := run(t, tieringNode(data, "windtunnel.admin.profiles.enable=true", "delegation.token.secret.key="+planted,
		"sasl.oauthbearer.client.credentials.client.secret="+planted,
		"sasl.oauthbearer.jwks.endpoint.url=https://me:"+planted+"@localhost/jwks?api_key="+planted)...)
	writeTiered(t, p.client())
	awaitLocalStart(t, p.client(), tieredRecords-1)
	described, err := kadm.NewClient(p.client()).DescribeBrokerConfigs(t.Context(), 1)
	shown := fmt.Sprint(valuesOf(t, described, err)) + get(t, "http://"+p.admin+"/debug/pprof/cmdline", http.StatusNotFound)
	for _, route := range []string{"/metrics", "/debug/pprof/", "/debug/pprof/goroutine?debug=2", "/debug/pprof/heap?debug=1"} {
		shown += get(t, "http://"+p.admin+route, http.StatusOK)
	}
	for name, want := range map[string]int{"other.invalid": http.StatusForbidden, "localhost:1": http.StatusOK, "[::1]": http.StatusOK} {
		req, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+p.admin+"/metrics", nil)
		req.Host = name
		resp, err := http.DefaultClient.Do(req)
		if err != nil || resp.StatusCode != want {
			t.Fatalf("Host %s: %v, %v", name, resp, err)
		}
		_ = resp.Body.Close()
	}
	p.end(syscall.SIGTERM)
	if shown += p.log.String(); strings.Contains(shown, planted) {
		t.Errorf("a secret is shown: %s", grep(shown, planted))
	}
	expectPrivate(t, data)
}

// Goal: no error about a mistyped configuration repeats a secret.
func TestErrorsRepeatNoSecret(t *testing.T) {
	t.Parallel()
	file := func(name, text string) []string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "#", planted)), 0o600); err != nil {
			t.Fatal(err)
		}
		return []string{"--config", path}
	}
	dev := func(words ...string) []string {
		return append([]string{"--dev", "--data", t.TempDir(), "--listen", "localhost:0", "--override"}, words...)
	}
	const entry = "listener.name.plaintext.plain.sasl.jaas.config="
	for _, args := range [][]string{
		dev("ssl.key.password", planted), dev("ssl.key.password=two", planted), dev("ssl.key.password:" + planted),
		{"dev-cluster", "--data", t.TempDir(), "--override", "ssl.key.password=two", planted},
		dev("ssl.key.pasword=" + planted), dev("num.partitions=3 ssl.key.password=" + planted),
		dev("ssl.key.password=a${" + planted + "}"), dev("ssl.key.password=a${" + planted + ":b}"),
		dev("windtunnel.object.store=https://key:" + planted + "@localhost/bucket"),
		dev("windtunnel.object.store=s3://key:" + planted + "@bucket"),
		dev("sasl.oauthbearer.jwks.endpoint.url=ftp://me:" + planted + "@localhost/jwks"),
		dev(entry + planted), dev(entry + "org.apache.kafka.common.security.plain.PlainLoginModule required password=two " + planted + ";"),
		file("a.properties", "ssl.keystore.key=-----BEGIN PRIVATE KEY-----\nMIIE#\n-----END PRIVATE KEY-----\n"),
		file("a.yaml", "ssl.key.password: #\nlisteners: [a\n"),
	} {
		if status, complaint := fails(t, args...); status != 2 || strings.Contains(complaint, planted) {
			t.Errorf("%q: status %d, %s", args, status, complaint)
		}
	}
}

// Goal: the log of a failed refresh of the JWKS has no secret of its URL.
func TestJWKSFailureRepeatsNoSecret(t *testing.T) {
	t.Parallel()
	keys, isDown := trial.NewIssuer(t).KeySet(), make(chan struct{})
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-isDown:
			http.NotFound(w, r)
		default:
			_, _ = w.Write(keys)
		}
	}))
	defer web.Close()
	p := securedNode(t, trial.NewAuthority(t, "ca"), web.URL+"/jwks?api_key="+planted, t.TempDir(),
		"sasl.oauthbearer.expected.issuer=", "sasl.oauthbearer.allow.unverified.issuer=true")
	p.awaitLog("accepts tokens of any issuer")
	close(isDown)
	p.signal(syscall.SIGHUP)
	p.awaitLog("404 Not Found")
	if strings.Contains(p.log.String(), planted) {
		t.Error("the log has the secret")
	}
}

// Goal: other users cannot read a new dev-cluster, whose configurations hold the passwords of --override.
func TestDevClusterIsPrivate(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "cluster")
	c := superviseIn(t, dir, "--nodes", "1", "--tls", "--override", "delegation.token.secret.key="+planted)
	_ = c.supervisor.Process.Signal(syscall.SIGTERM)
	_ = c.supervisor.Wait()
	expectPrivate(t, dir)
}
