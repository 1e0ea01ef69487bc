package s3

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/internal/dev/s3server"
)

var realServer = flag.Bool("real-server", false, "run TestRealServer, which needs weed on the PATH")

// settings have fixed keys, so the client looks for no other credentials.
func settings(endpoint string) config.ObjectStore {
	return config.ObjectStore{
		Location: "s3://" + s3server.Bucket + "/prefix/", Endpoint: endpoint, Region: "us-east-1",
		AccessKey: s3server.AccessKey, SecretKey: s3server.SecretKey,
	}
}

func open(t *testing.T, c config.ObjectStore) host.ObjectStore {
	s, err := Open(c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func abc() *io.SectionReader { return io.NewSectionReader(strings.NewReader("abc"), 0, 3) }

func expect(t *testing.T, err error, kind edge.StoreError, text string) {
	t.Helper()
	if host.StoreErrorOf(err) != kind || !strings.Contains(fmt.Sprint(err), text) {
		t.Errorf("got %q (%v), want %q with %q", host.StoreErrorOf(err), err, kind, text)
	}
}

// Goal: an upload has its prefix and its checksum (that of "abc" in RFC 1321), and each error of S3 gets its kind and its cure.
func TestUploadAndItsErrors(t *testing.T) {
	for _, c := range []struct {
		status int
		code   string
		kind   edge.StoreError
		cure   string
	}{
		{200, "", edge.StoreOK, ""},
		{404, "NoSuchBucket", edge.StoreRefused, "create the bucket"},
		{404, "NoSuchKey", edge.StoreNotFound, ""},
		{403, "SignatureDoesNotMatch", edge.StoreRefused, secretKeyProperty},
		{403, "AccessDenied", edge.StoreRefused, "s3:ListBucket"},
		{400, "AuthorizationHeaderMalformed", edge.StoreRefused, regionProperty},
		{400, "BadDigest", edge.StoreUnavailable, "BadDigest"},
		{503, "SlowDown", edge.StoreThrottled, ""},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if string(body) != "abc" || r.URL.Path != "/segments/prefix/a/b" || r.Header.Get("Content-MD5") != "kAFQmDzST7DWlj99KOF/cg==" {
				t.Errorf("%s with %v: %q", r.URL, r.Header, body)
			}
			w.WriteHeader(c.status)
			_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", c.code)
		}))
		expect(t, open(t, settings(server.URL)).Put(t.Context(), "a/b", abc()), c.kind, c.cure)
		server.Close()
	}
}

// Goal: a wrong setting is named, and its value is not shown.
func TestWrongSettings(t *testing.T) {
	noBucket, oneKey := settings("http://127.0.0.1"), settings("http://127.0.0.1")
	noBucket.Location, oneKey.SecretKey = "s3://", ""
	for c, want := range map[config.ObjectStore]string{
		noBucket: "s3://BUCKET", oneKey: "set both", settings("127.0.0.1:9000"): "://HOST",
		settings("http://127.0.0.1/bucket"): "without a bucket", settings("http://me:sesame@127.0.0.1"): "or a login",
	} {
		if _, err := Open(c); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "sesame") {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// Goal: only S3's own NoSuchKey is a missing object. Any other 404 says nothing about the object, and no deletion counts as done.
func TestNotFoundOfAProxy(t *testing.T) {
	for _, page := range []string{"", "404 page not found", "<html><body>Not Found</body></html>", `{"Code": "NoSuchKey"}`} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, page, http.StatusNotFound) }))
		withoutRegion := settings(server.URL)
		withoutRegion.Region = ""
		for _, s := range []host.ObjectStore{open(t, settings(server.URL)), open(t, withoutRegion)} {
			expect(t, s.Get(t.Context(), "a", host.ByteRange{Length: 1}, io.Discard), edge.StoreUnavailable, "not from S3")
			expect(t, s.Delete(t.Context(), "a"), edge.StoreUnavailable, "not from S3")
			expect(t, s.Put(t.Context(), "a", abc()), edge.StoreUnavailable, "not from S3")
		}
		server.Close()
	}
}

// changing has other bytes at each read, as if they were damaged on their way.
type changing struct{ reads byte }

func (c *changing) ReadAt(b []byte, _ int64) (int, error) {
	c.reads++
	b[0] = c.reads
	return len(b), nil
}

// Goal: the contract of host.ObjectStore holds on a real server, which refuses a damaged upload, a wrong bucket and wrong keys.
func TestRealServer(t *testing.T) {
	if !*realServer {
		t.Skip("make kill-loop-s3 runs it")
	}
	server, err := s3server.New(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	ctx, sound := t.Context(), settings(server.Endpoint())
	s := open(t, sound)
	expect(t, s.Put(ctx, "a/b", abc()), edge.StoreUnavailable, "connection refused")
	if err := server.Start(ctx); err != nil {
		t.Fatal(err)
	}
	expect(t, s.Put(ctx, "a/b", abc()), edge.StoreOK, "")
	for offset, want := range []string{"ab", "bc", "c", "", ""} {
		var got strings.Builder
		if err := s.Get(ctx, "a/b", host.ByteRange{Offset: int64(offset), Length: 2}, &got); err != nil || got.String() != want {
			t.Errorf("from %d: %q, %v", offset, &got, err)
		}
	}
	for range 2 {
		expect(t, s.Delete(ctx, "a/b"), edge.StoreOK, "")
	}
	expect(t, s.Get(ctx, "a/b", host.ByteRange{Length: 1}, io.Discard), edge.StoreNotFound, "")
	expect(t, s.Put(ctx, "damaged", io.NewSectionReader(new(changing), 0, 1)), edge.StoreUnavailable, "Digest")
	wrongBucket, wrongKey, wrongSecret := sound, sound, sound
	wrongBucket.Location, wrongKey.AccessKey, wrongSecret.SecretKey = "s3://other", "other", "other"
	expect(t, open(t, wrongBucket).Put(ctx, "a/b", abc()), edge.StoreRefused, "the bucket")
	expect(t, open(t, wrongKey).Put(ctx, "a/b", abc()), edge.StoreRefused, accessKeyProperty)
	expect(t, open(t, wrongSecret).Put(ctx, "a/b", abc()), edge.StoreRefused, secretKeyProperty)
}

// Goal: a read asks for exactly its range. A range past the end and a deletion of a missing object are no errors.
func TestRangesAndMissingObjects(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete {
			if strings.HasSuffix(r.URL.Path, "gone") {
				http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
				return
			}
			w.WriteHeader(http.StatusForbidden)
			return
		}
		http.ServeContent(w, r, "", time.Unix(1e9, 0), strings.NewReader("abcdef"))
	}))
	defer server.Close()
	s := open(t, settings(server.URL))
	for part, want := range map[host.ByteRange]string{{Offset: 1, Length: 3}: "bcd", {Offset: 9, Length: 1}: "", {Offset: 1}: ""} {
		var got strings.Builder
		if err := s.Get(t.Context(), "a", part, &got); err != nil || got.String() != want {
			t.Errorf("%+v: got %q, %v", part, got.String(), err)
		}
	}
	if gone, denied := s.Delete(t.Context(), "gone"), s.Delete(t.Context(), "kept"); gone != nil || denied == nil {
		t.Errorf("%v and %v", gone, denied)
	}
}

// Goal: an https endpoint gets TLS, and a certificate that the machine does not trust ends the request.
func TestEndpointWithTLS(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request has arrived") }))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	expect(t, open(t, settings(server.URL)).Put(t.Context(), "a", abc()), edge.StoreRefused, "certificate")
}
