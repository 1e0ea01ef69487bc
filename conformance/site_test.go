package conformance

import (
	"flag"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/go-rod/rod"
	"github.com/go-rod/rod/lib/proto"
)

var siteDir = flag.String("site", "", "`directory` of the manual's built site")

const phone = 390 // pixels

// site is the manual in a browser.
type site struct {
	*browser
	root string
}

// Goal: the site's search finds properties and flags, every page and report fits a phone,
// and no page sends a request to another host. Method: serve the site below a path, as GitHub Pages does.
func TestSite(t *testing.T) {
	if *siteDir == "" {
		t.Skip("make site-test runs this test")
	}
	files := os.DirFS(*siteDir)
	server := httptest.NewServer(http.StripPrefix("/windtunnel", http.FileServerFS(files)))
	t.Cleanup(server.Close)
	s := site{openBrowser(t), server.URL + "/windtunnel/"}
	requests := s.recordRequests()

	s.checkSearch()
	err := fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".html" {
			return err
		}
		s.checkWidth(name)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	if !slices.Contains(requests(), s.root+"search/search_index.json") {
		t.Error("the requests of scripts were not recorded")
	}
	for _, address := range requests() {
		if !strings.HasPrefix(address, server.URL+"/") && !strings.HasPrefix(address, "data:") {
			t.Errorf("the site requests %s", address)
		}
	}
}

func (s site) recordRequests() (recorded func() []string) {
	var mutex sync.Mutex
	var addresses []string
	go s.page.Context(s.t.Context()).EachEvent(func(event *proto.NetworkRequestWillBeSent) {
		mutex.Lock()
		defer mutex.Unlock()
		addresses = append(addresses, event.Request.URL)
	})()
	return func() []string {
		mutex.Lock()
		defer mutex.Unlock()
		return slices.Clone(addresses)
	}
}

func (s site) waitFor(condition, argument string) {
	s.t.Helper()
	if err := s.page.Timeout(browserPatience).Wait(rod.Eval(condition, argument)); err != nil {
		s.t.Fatalf("%s is false for %q: %v", condition, argument, err)
	}
}

// checkSearch wants a written page first, although the appendix has each of these terms too.
func (s site) checkSearch() {
	for _, c := range []struct{ query, term string }{
		{"min.insync.replicas", "min.insync.replicas"},
		{"--max-stall", "max-stall"},
		{"fault: zone_outage", "zone_outage"},
		{"failover", "failover"},
		{"tune broker threads", "threads"},
	} {
		s.open(s.root, "Appendix") // without the last query's results
		s.click(".md-search__input")
		s.fill(".md-search__input", c.query)
		s.page.MustEval(`() => document.activeElement.dispatchEvent(new KeyboardEvent("keyup"))`)
		s.waitFor(`term => [...document.querySelectorAll(".md-search-result__item:first-child mark")]
			.some(mark => mark.textContent.toLowerCase().includes(term))`, c.term)
		first := s.element(".md-search-result__link").MustProperty("pathname").Str()
		s.t.Logf("%s finds %s", c.query, first)
		if strings.Contains(first, "/appendix/") {
			s.t.Errorf("the first result for %s is %s, of the appendix", c.query, first)
		}
	}
	// The theme animates a change of the window's width, so the phone loads the page again.
	s.checkWidth("?q=min.insync.replicas")
	s.element(".md-search-result__link").MustWaitVisible()
	s.wantPhoneWidth("the search")
}

func (s site) wantPhoneWidth(name string) {
	if width := s.page.MustEval(`() => document.documentElement.scrollWidth`).Int(); width > phone {
		s.t.Errorf("%s is %d pixels wide in a window of %d", name, width, phone)
	}
}

func (s site) checkWidth(name string) {
	s.page.MustSetViewport(phone, 800, 1, false)
	s.page.Timeout(browserPatience).MustNavigate(s.root + name).MustWaitLoad()
	s.wantPhoneWidth(name)
	if *screenshots != "" && slices.Contains([]string{"index.html", "start/gallery.html", "sizing/size.html"}, name) {
		s.picture(path.Base(name))
	}
}
