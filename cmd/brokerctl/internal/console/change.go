package console

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// formBytesMax bounds a form. It leaves room for a record of 1 MB in URL encoding.
const formBytesMax = 4 << 20

// change is a form that was posted, with what it takes to carry it to the cluster.
type change struct {
	*ops.Session
	ctx   context.Context
	admin *kadm.Client
	form  url.Values
	// topic is the topic in the URL's path, if there is one.
	topic string
	// isPreview is set by a handler that changes nothing, and so needs no confirmation.
	isPreview bool
}

// outcome is the result of a change: the next page and a notice for it, or a preview.
type outcome struct {
	next, notice string
	preview      view
}

type changeHandler func(*change) (outcome, error)

// serveChange checks that a change is allowed and makes it. An error goes back as plain text,
// which the page shows inside the form, so that nothing typed is lost.
func (c *Console) serveChange(handler changeHandler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if c.options.ReadOnly {
			http.Error(w, "This console is read-only (--read-only).", http.StatusForbidden)
			return
		}
		r.Body = http.MaxBytesReader(w, r.Body, formBytesMax)
		if err := r.ParseForm(); err != nil {
			http.Error(w, "The form is malformed or larger than 4 MiB.", http.StatusBadRequest)
			return
		}
		if !equalSecrets(r.PostForm.Get("token"), c.token) {
			http.Error(w, "The form's token is missing or from an earlier run of the console. Reload the page.", http.StatusForbidden)
			return
		}
		// Closing the tab does not abandon a change halfway.
		ctx, cancel := context.WithTimeout(c.ctx, 2*c.client.Timeout())
		defer cancel()
		admin := kadm.NewClient(c.client.Client)
		admin.SetTimeoutMillis(int32(c.client.Timeout().Milliseconds()))
		ch := &change{ctx: ctx, admin: admin, form: r.PostForm, topic: r.PathValue("topic")}
		ch.Session = ops.NewSession(ctx, c.client, ch.confirm)
		result, err := handler(ch)
		unconfirmed, needsConfirmation := errors.AsType[*unconfirmedError](err)
		switch {
		case needsConfirmation:
			c.askToConfirm(w, r, unconfirmed.loss)
		case err != nil:
			err = c.client.Explain(err)
			http.Error(w, err.Error(), statusCode(err))
		case result.preview != nil:
			result.preview.pageFrame().Token = c.token
			c.render(w, http.StatusOK, "preview", result.preview)
		case fromHTMX(r):
			setNotice(w, result.notice)
			w.Header().Set("HX-Redirect", result.next)
		default:
			setNotice(w, result.notice)
			http.Redirect(w, r, result.next, http.StatusSeeOther)
		}
	}
}

// text returns a field without the spaces around it.
func (ch *change) text(field string) string { return strings.TrimSpace(ch.form.Get(field)) }

// positive reads a field that holds a number from 1 that fits in so many bits. An empty field gives -1.
func (ch *change) positive(field string, bits int) (int64, error) {
	text := ch.text(field)
	if text == "" {
		return -1, nil
	}
	n, err := strconv.ParseInt(text, 10, bits)
	if err != nil || n < 1 {
		return 0, problem.Input("%s %q: write a whole number from 1 to %s", field, text, plural.Number(1<<(bits-1)-1))
	}
	return n, nil
}

// pairs reads a field with one name=value on each line.
func (ch *change) pairs(field string) ([][2]string, error) {
	var pairs [][2]string
	for line := range strings.Lines(ch.form.Get(field)) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		name, value, ok := strings.Cut(line, "=")
		if name = strings.TrimSpace(name); !ok || name == "" {
			return nil, problem.Input("%s: %q is not name=value; write one on each line", field, line)
		}
		pairs = append(pairs, [2]string{name, strings.TrimSpace(value)})
	}
	return pairs, nil
}

// A cookie carries the notice of a change to the next page. In the URL, a link could forge one.
const (
	noticeCookie   = "brokerctl_notice"
	noticeBytesMax = 1000
)

func setNotice(w http.ResponseWriter, notice string) {
	value := url.QueryEscape(notice[:min(len(notice), noticeBytesMax)])
	http.SetCookie(w, &http.Cookie{Name: noticeCookie, Value: value, Path: "/", MaxAge: 60, HttpOnly: true, SameSite: http.SameSiteStrictMode})
}

func takeNotice(w http.ResponseWriter, r *http.Request) string {
	cookie, err := r.Cookie(noticeCookie)
	if err != nil {
		return ""
	}
	http.SetCookie(w, &http.Cookie{Name: noticeCookie, Path: "/", MaxAge: -1})
	notice, _ := url.QueryUnescape(cookie.Value) // a damaged cookie is no notice
	return notice
}
