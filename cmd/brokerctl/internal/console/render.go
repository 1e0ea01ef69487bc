package console

import (
	"bytes"
	"embed"
	"html/template"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/uplot"
)

//go:embed assets templates
var files embed.FS

// pageTemplates has, for each file in templates/, that page joined with the layout.
type pageTemplates map[string]*template.Template

func parseTemplates() pageTemplates {
	layout := template.Must(template.New("layout.html").Funcs(templateFuncs).ParseFS(files, "templates/layout.html"))
	names, _ := fs.Glob(files, "templates/*.html") // fails only for a bad pattern
	pages := pageTemplates{}
	for _, name := range names {
		pages[strings.TrimSuffix(path.Base(name), ".html")] = template.Must(template.Must(layout.Clone()).ParseFS(files, name))
	}
	return pages
}

// frame is what the layout shows around every page. Each page's view embeds it.
type frame struct {
	// Template names the file in templates/.
	Template string
	Title    string
	// Section is the entry of the navigation that the page belongs to.
	Section string
	// Static is set for a page that reads the cluster itself. Its tab refreshes only the status.
	Static bool

	Cluster  string
	Status   status
	Notice   string
	Token    string
	ReadOnly bool
	// RefreshMillis is how often the tab asks for new figures.
	RefreshMillis int64
}

func (f *frame) pageFrame() *frame { return f }

// view is the data of a page.
type view interface{ pageFrame() *frame }

// pageHandler builds the view for a request. The state has a snapshot.
type pageHandler func(r *http.Request, s *state) (view, error)

type messageView struct {
	frame
	Message string
}

func (c *Console) servePage(handler pageHandler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		s := c.monitor.latest.Load()
		var page view = &messageView{frame: frame{Template: "waiting", Title: "Connecting"}}
		var err error
		if s.snapshot != nil {
			page, err = handler(r, s)
		}
		code := http.StatusOK
		if err != nil {
			code = statusCode(err)
			page = &messageView{frame{Template: "message", Title: http.StatusText(code), Static: true}, err.Error()}
		}
		f := page.pageFrame()
		f.Status, f.Cluster = c.monitor.status(s), s.liveAddress(c.client.Seeds())
		f.Token, f.ReadOnly = c.token, c.options.ReadOnly
		f.RefreshMillis = min(c.options.Refresh/2, slowAfter).Milliseconds()
		if !fromHTMX(r) {
			f.Notice = takeNotice(w, r)
		}
		c.render(w, code, "layout.html", page)
	}
}

// render writes one template of a view's page.
func (c *Console) render(w http.ResponseWriter, code int, name string, page view) {
	var out bytes.Buffer
	if err := c.pages[page.pageFrame().Template].ExecuteTemplate(&out, name, page); err != nil {
		http.Error(w, "render the page: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	_, _ = out.WriteTo(w) // the tab may have been closed
}

func fromHTMX(r *http.Request) bool { return r.Header.Get("HX-Request") != "" }

func statusCode(err error) int {
	switch problem.StatusOf(err) {
	case problem.StatusMissing:
		return http.StatusNotFound
	case problem.StatusUnreachable:
		return http.StatusBadGateway
	case problem.StatusRefused:
		return http.StatusConflict
	}
	return http.StatusBadRequest
}

func (c *Console) statusPage(*http.Request, *state) (view, error) {
	return &messageView{frame: frame{Template: "message", Title: "Status", Static: true}}, nil
}

func (c *Console) unknownPage(r *http.Request, _ *state) (view, error) {
	return nil, problem.Missing("the console has no page %s", r.URL.Path)
}

func serveAsset(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-cache")
	switch name := r.PathValue("file"); name {
	case "uplot.js":
		http.ServeContent(w, r, name, time.Time{}, strings.NewReader("/*\n"+uplot.License+"*/\n"+uplot.JS))
	case "uplot.css":
		http.ServeContent(w, r, name, time.Time{}, strings.NewReader(uplot.CSS))
	default:
		http.ServeFileFS(w, r, files, "assets/"+name)
	}
}

// rowsPerPage keeps a page quick to render and to read, whatever the size of the cluster.
const rowsPerPage = 100

// pager describes which rows of a long list a page shows.
type pager struct {
	// First and Last count from 1.
	First, Last, Total int
	// Previous and Next are URLs; empty if there is no such page.
	Previous, Next string
}

// paginate returns the rows that the request's page parameter selects.
func paginate[Row topicRow | groupRow | partitionRow | lagRow | impactRow](r *http.Request, rows []Row) ([]Row, pager) {
	number, _ := strconv.Atoi(r.URL.Query().Get("page")) // anything else is the first page
	pages := max((len(rows)+rowsPerPage-1)/rowsPerPage, 1)
	number = min(max(number, 1), pages)
	p := pager{First: (number-1)*rowsPerPage + 1, Last: min(number*rowsPerPage, len(rows)), Total: len(rows)}
	if number > 1 {
		p.Previous = withParameter(r.URL, "page", strconv.Itoa(number-1))
	}
	if number < pages {
		p.Next = withParameter(r.URL, "page", strconv.Itoa(number+1))
	}
	return rows[p.First-1 : p.Last], p
}

// withParameter returns a page's URL with one parameter changed.
func withParameter(u *url.URL, name, value string) string {
	query := u.Query()
	query.Set(name, value)
	return u.EscapedPath() + "?" + query.Encode()
}
