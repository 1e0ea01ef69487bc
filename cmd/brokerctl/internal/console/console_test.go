package console

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/kafka/connect"
)

// fixture is a console for franz-go's fake cluster. It polls only when a test says so.
type fixture struct {
	*Console
	tb       testing.TB
	cluster  *kfake.Cluster
	writer   *kgo.Client
	handler  http.Handler
	requests atomic.Int64
}

// OnBrokerWrite counts the console's requests. A new connection's ApiVersions is not one of them.
func (f *fixture) OnBrokerWrite(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key != kmsg.ApiVersions.Int16() {
		f.requests.Add(1)
	}
}

func newFixture(tb testing.TB, options Options, more ...kfake.Opt) *fixture {
	tb.Helper()
	cluster, err := kfake.NewCluster(append(more, kfake.NumBrokers(3), kfake.SeedTopics(3, "orders"))...)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(cluster.Close)
	f := &fixture{tb: tb, cluster: cluster}
	flags := map[string]string{"brokers": cluster.ListenAddrs()[0], "timeout": "1m"}
	values, err := connect.Resolve(connect.Sources{
		Flag: func(name string) (string, bool) { return flags[name], flags[name] != "" }, Env: func(string) string { return "" },
	})
	if err != nil {
		tb.Fatal(err)
	}
	client, err := connect.Open(tb.Context(), values, kgo.WithHooks(f))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(client.Close)
	if f.writer, err = kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner())); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(f.writer.Close)
	options.Refresh = time.Hour
	f.Console = New(tb.Context(), client, options)
	f.handler = f.Handler()
	return f
}

func (f *fixture) poll() *state {
	f.tb.Helper()
	s := f.monitor.poll(f.tb.Context(), false)
	if s.err != nil {
		f.tb.Fatal(s.err)
	}
	return s
}

// write adds the records "record 0;" and so on to the partitions of orders in turn.
func (f *fixture) write(from, to int) {
	f.tb.Helper()
	var records []*kgo.Record
	for i := from; i < to; i++ {
		records = append(records, &kgo.Record{Topic: "orders", Partition: int32(i % 3), Value: fmt.Appendf(nil, "record %d;", i), Timestamp: time.UnixMilli(int64(1e12 + i*1000))})
	}
	if err := f.writer.ProduceSync(f.tb.Context(), records...).FirstErr(); err != nil {
		f.tb.Fatal(err)
	}
}

func (f *fixture) commit(group string, offsets kadm.Offsets) {
	f.tb.Helper()
	if err := kadm.NewClient(f.writer).CommitAllOffsets(f.tb.Context(), group, offsets); err != nil {
		f.tb.Fatal(err)
	}
}

func (f *fixture) send(method, path string, form url.Values, edit func(*http.Request)) *httptest.ResponseRecorder {
	request := httptest.NewRequest(method, "http://localhost:8080"+path, strings.NewReader(form.Encode()))
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.AddCookie(&http.Cookie{Name: "brokerctl_token_8080", Value: f.accessToken})
	if edit != nil {
		edit(request)
	}
	response := httptest.NewRecorder()
	f.handler.ServeHTTP(response, request)
	return response
}

func (f *fixture) get(path string) string {
	f.tb.Helper()
	response := f.send("GET", path, nil, nil)
	if response.Code != http.StatusOK {
		f.tb.Errorf("GET %s: status %d: %s", path, response.Code, response.Body)
	}
	return response.Body.String()
}

var (
	shownRecord = regexp.MustCompile(`<code>record (\d+);`)
	moreLink    = regexp.MustCompile(`id="more" class="button" href="([^"]*)"`)
)

// browseAll follows the pages to the last one, and returns the numbers of the records shown.
func (f *fixture) browseAll(path string) (numbers []string) {
	for {
		page := f.get(path)
		for _, m := range shownRecord.FindAllStringSubmatch(page, -1) {
			numbers = append(numbers, m[1])
		}
		more := moreLink.FindStringSubmatch(page)
		if more == nil {
			return numbers
		}
		path = html.UnescapeString(more[1])
	}
}

func numbers(first, last, step int) (texts []string) {
	for n := first; n != last+step; n += step {
		texts = append(texts, fmt.Sprint(n))
	}
	return texts
}

// Goal: paging shows every record that a query covers exactly once, in order.
func TestBrowse(t *testing.T) {
	f := newFixture(t, Options{})
	f.write(0, 400)
	f.poll()
	for query, want := range map[string][]string{
		"":                                   numbers(399, 0, -1),
		"from=oldest":                        numbers(0, 399, 1),
		"from=offset&at=100&partition=1":     numbers(301, 397, 3),
		"from=time&at=2001-09-09+01:51:40":   numbers(300, 399, 1),
		"filter=RECORD+7%3B":                 {"7"},
		"filter=record+39&from=oldest":       append([]string{"39"}, numbers(390, 399, 1)...),
		"from=offset&at=9999999&partition=0": nil,
	} {
		if got := f.browseAll("/topics/orders/records?" + query); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", query, got, want)
		}
	}
}

// Goal: a tab that follows a topic gets each new record once, also after missing a poll.
func TestFollow(t *testing.T) {
	f := newFixture(t, Options{})
	for n := 0; n < 15; n += 5 {
		f.write(n, n+5)
		f.poll()
	}
	for after, want := range map[string][]string{"1": numbers(14, 5, -1), "2": numbers(14, 10, -1), "3": nil} {
		if got := f.browseAll("/topics/orders/follow?after=" + after); !slices.Equal(got, want) {
			t.Errorf("after poll %s: %v, want %v", after, got, want)
		}
	}
}

// Goal: ten tabs on every page cause no more requests to the cluster than one.
func TestTenTabsCostNoMoreThanOne(t *testing.T) {
	f := newFixture(t, Options{})
	f.commit("billing", kadm.Offsets{"orders": {0: {Topic: "orders", LeaderEpoch: -1}}})
	f.poll()
	cost := func(tabs int) int64 {
		f.write(0, 9)
		s := f.poll()
		before := f.requests.Load()
		var open sync.WaitGroup
		for range tabs {
			open.Go(func() {
				for _, path := range []string{
					"/", "/status", "/topics", "/topics/orders", "/topics/orders/settings", "/topics/orders/records", "/groups", "/group?name=billing",
					"/what-if?broker=1", fmt.Sprint("/topics/orders/follow?after=", s.number-1),
				} {
					f.get(path)
				}
			})
		}
		open.Wait()
		return f.requests.Load() - before
	}
	if one, ten := cost(1), cost(10); one == 0 || ten > one {
		t.Errorf("one tab caused %d requests and ten caused %d", one, ten)
	}
}

// Goal: every route that changes something needs a POST with the token from the console's own
// origin, and a read-only console refuses all of them.
func TestEveryChangeIsGuarded(t *testing.T) {
	f := newFixture(t, Options{})
	f.poll()
	before := f.requests.Load()
	for pattern := range f.changes() {
		path, token := strings.Replace(pattern, "{topic}", "orders", 1), url.Values{"token": {f.token}, "confirm": {"orders"}}
		refused := map[string]*httptest.ResponseRecorder{
			"no token":       f.send("POST", path, url.Values{"confirm": {"orders"}}, nil),
			"foreign Origin": f.send("POST", path, token, func(r *http.Request) { r.Header.Set("Origin", "http://other.example") }),
			"foreign Host":   f.send("POST", path, token, func(r *http.Request) { r.Host = "other.example:8080" }),
		}
		f.options.ReadOnly = true
		refused["read-only"] = f.send("POST", path, token, nil)
		f.options.ReadOnly = false
		for why, response := range refused {
			if response.Code != http.StatusForbidden {
				t.Errorf("%s with %s: status %d", path, why, response.Code)
			}
		}
		f.send("GET", path+"?"+token.Encode(), nil, nil)
	}
	if sent := f.requests.Load() - before; sent > 0 {
		t.Errorf("%d requests reached the cluster", sent)
	}
}

// Goal: without a password, no page and no change works without the token of the printed URL, and no page repeats that token.
func TestAccessToken(t *testing.T) {
	f := newFixture(t, Options{})
	f.write(0, 2*recordsPerPage)
	f.poll()
	stranger := func(r *http.Request) { r.Header.Set("Cookie", "brokerctl_token_8080=") }
	for _, path := range []string{"/", "/?token=", "/?token=" + f.token, "/topics/orders/records", "/topics/orders/records/0/0/value"} {
		if response := f.send("GET", path, nil, stranger); response.Code != http.StatusForbidden {
			t.Errorf("GET %s: status %d", path, response.Code)
		}
	}
	form := url.Values{"token": {f.token}, "name": {"new"}}
	if response := f.send("POST", "/topics", form, stranger); response.Code != http.StatusForbidden {
		t.Errorf("POST: status %d", response.Code)
	}
	response := f.send("GET", "/topics/orders/records"+strings.TrimPrefix(f.URL(""), "http:///"), nil, stranger)
	if cookies := response.Result().Cookies(); response.Code != http.StatusOK || len(cookies) != 1 || !cookies[0].HttpOnly {
		t.Errorf("status %d, cookies %v", response.Code, cookies)
	}
	if page := response.Body.String(); !moreLink.MatchString(page) || strings.Contains(page, f.accessToken) {
		t.Errorf("the page has no link, or has the token:\n%s", page)
	}
}

func TestPassword(t *testing.T) {
	f := newFixture(t, Options{Password: "sesame"})
	for password, want := range map[string]int{"": http.StatusUnauthorized, "sesam": http.StatusUnauthorized, "sesame": http.StatusOK} {
		if got := f.send("GET", "/", nil, func(r *http.Request) { r.SetBasicAuth("me", password) }).Code; got != want {
			t.Errorf("password %q: status %d, want %d", password, got, want)
		}
	}
}

// Goal: markup in a name or a record is shown as text.
func TestMarkupStaysText(t *testing.T) {
	const markup = `"><img src=x>`
	f := newFixture(t, Options{})
	record := &kgo.Record{Topic: "orders", Key: []byte(markup), Value: []byte(markup), Headers: []kgo.RecordHeader{{Key: markup, Value: []byte(markup)}}}
	if err := f.writer.ProduceSync(t.Context(), record).FirstErr(); err != nil {
		t.Fatal(err)
	}
	f.commit(markup, kadm.Offsets{"orders": {0: {Topic: "orders", LeaderEpoch: -1}}})
	f.poll()
	for _, path := range []string{"/", "/groups", groupURL(markup), "/topics/orders", "/topics/orders/records", "/topics?q=" + url.QueryEscape(markup)} {
		if page := f.get(path); strings.Contains(page, "<img src=x") || !strings.Contains(page, "&lt;img src=x&gt;") {
			t.Errorf("%s does not show the markup as text", path)
		}
	}
}

// Goal: figures that are not current are never called healthy.
func TestStaleFigures(t *testing.T) {
	f := newFixture(t, Options{})
	want := func(texts ...string) {
		t.Helper()
		page := f.get("/")
		for _, text := range texts {
			if !strings.Contains(page, text) {
				t.Errorf("the overview lacks %q", text)
			}
		}
	}
	want("Reading the cluster")
	f.poll()
	want(">Healthy<")
	f.monitor.now = func() time.Time { return time.Now().Add(2 * time.Hour) }
	want("The cluster is slow", "Health unknown", "The figures below are from")
	f.monitor.now = time.Now
	f.cluster.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	f.monitor.poll(ctx, false)
	want("The cluster cannot be reached", "Health unknown", "The figures below are from")
}

// BenchmarkPages renders each page for 1,000 topics, 10,000 partitions and 200 groups.
func BenchmarkPages(b *testing.B) {
	topics := numbers(1, 999, 1)
	f := newFixture(b, Options{}, kfake.SeedTopics(10, topics...), kfake.SeedTopics(7, "last"))
	for group := range 200 {
		offsets := kadm.Offsets{}
		for i := range 50 {
			offsets.AddOffset(topics[(5*group+i/10)%len(topics)], int32(i%10), 0, -1)
		}
		f.commit(fmt.Sprint("group-", group), offsets)
	}
	f.write(0, 3000)
	if s := f.poll(); s.Partitions.All < 10_000 || len(s.groups) != 200 {
		b.Fatalf("%d partitions and %d groups", s.Partitions.All, len(s.groups))
	}
	b.Run("poll", func(b *testing.B) {
		for b.Loop() {
			f.poll()
		}
	})
	for name, path := range map[string]string{
		"overview": "/", "topics": "/topics?sort=size", "topic": "/topics/500", "settings": "/topics/500/settings",
		"records": "/topics/orders/records?filter=nowhere", "groups": "/groups", "group": "/group?name=group-7", "what-if": "/what-if?broker=0&broker=1",
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				f.configs.entries, f.scans.entries = nil, nil
				f.get(path)
			}
		})
	}
}

// Goal: a console on loopback serves only its own names. A public one also serves any address, but no foreign name.
func TestHosts(t *testing.T) {
	for _, c := range []struct {
		options Options
		host    string
		served  bool
	}{
		{Options{}, "localhost:8080", true}, {Options{}, "127.0.0.1:8080", true}, {Options{}, "192.0.2.7:8080", false},
		{Options{Public: true}, "192.0.2.7:8080", true}, {Options{Public: true}, "other.example", false},
		{Options{Hosts: []string{"Console.example"}}, "console.example:8080", true},
	} {
		f := newFixture(t, c.options)
		f.poll()
		response := f.send("GET", "/", nil, func(r *http.Request) { r.Host, r.URL.RawQuery = c.host, "token="+f.accessToken })
		if served := response.Code != http.StatusForbidden; served != c.served {
			t.Errorf("%+v, Host %s: status %d", c.options, c.host, response.Code)
		}
	}
}

// Goal: the preview of a long value says how much it leaves out.
func TestPreviewCountsTheRest(t *testing.T) {
	for filler, want := range map[string]string{"a": "a (and 100 more bytes)", "\x01": "01 (and 200 more bytes)"} {
		if got := viewContent([]byte(strings.Repeat(filler, 300))).Preview; !strings.HasSuffix(got, want) {
			t.Errorf("%q does not end with %q", got, want)
		}
	}
}
