// Package console is brokerctl's web console. One monitor polls the cluster and every page is
// rendered from its latest state, so open tabs add no load to the cluster. Changes go through
// package ops, as the commands' do.
package console

import (
	"context"
	"crypto/rand"
	"net/http"
	"time"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
)

// Options configure a console.
type Options struct {
	// Refresh is the pause between two polls of the cluster.
	Refresh time.Duration
	// ReadOnly refuses every change.
	ReadOnly bool
	// Password, if set, is required with HTTP basic authentication. Without one, the token of the console's URL is required.
	Password string
	// Public says that the console listens beyond loopback, so any IP address is accepted as its host.
	Public bool
	// Hosts are the names, besides localhost, under which browsers may reach the console.
	Hosts []string
}

// Console serves the pages for one cluster.
type Console struct {
	// ctx outlives single web requests, since several tabs may wait for one read.
	ctx     context.Context
	client  *connect.Client
	options Options
	// token is in every form. A page of another site cannot read it.
	token string
	// accessToken is in the console's URL, and then in a cookie. It is empty if there is a password.
	accessToken string
	monitor     *monitor
	pages       pageTemplates

	configs   cache[[]ops.ConfigRow]
	scans     cache[*scanResult]
	scenarios cache[[]byte]
	// readSlots bounds the reads of records that run at once, and with them the memory.
	readSlots chan struct{}
}

const concurrentReadsMax = 4

// New returns a console that works until ctx ends. Its pages have data once Poll has begun.
func New(ctx context.Context, client *connect.Client, options Options) *Console {
	c := &Console{
		ctx: ctx, client: client, options: options, token: rand.Text(),
		monitor: newMonitor(client, options.Refresh), pages: parseTemplates(), readSlots: make(chan struct{}, concurrentReadsMax),
	}
	if options.Password == "" {
		c.accessToken = rand.Text()
	}
	return c
}

// Poll reads the cluster again and again until the console's context ends.
func (c *Console) Poll() {
	for {
		c.monitor.poll(c.ctx, false)
		select {
		case <-time.After(c.options.Refresh):
		case <-c.ctx.Done():
			return
		}
	}
}

// Handler serves the console.
func (c *Console) Handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, page := range map[string]pageHandler{
		"/{$}":                     c.overviewPage,
		"/status":                  c.statusPage,
		"/topics":                  c.topicsPage,
		"/topics/{topic}":          c.topicPage,
		"/topics/{topic}/settings": c.settingsPage,
		"/topics/{topic}/records":  c.recordsPage,
		"/topics/{topic}/follow":   c.followPage,
		"/groups":                  c.groupsPage,
		"/group":                   c.groupPage, // a group's name may be any text, so it is a parameter
		"/what-if":                 c.whatIfPage,
		"/":                        c.unknownPage,
	} {
		mux.Handle("GET "+pattern, c.servePage(page))
	}
	for pattern, change := range c.changes() {
		mux.Handle("POST "+pattern, c.serveChange(change))
	}
	mux.HandleFunc("GET /topics/{topic}/records/{partition}/{offset}/{part}", c.serveRecord)
	mux.HandleFunc("GET /scenario.yaml", c.serveScenario)
	mux.HandleFunc("GET /assets/{file}", serveAsset)
	return c.protect(mux)
}

// changes are all the routes that take a POST.
func (c *Console) changes() map[string]changeHandler {
	return map[string]changeHandler{
		"/topics":                    c.createTopic,
		"/topics/{topic}/partitions": c.addPartitions,
		"/topics/{topic}/retention":  c.setRetention,
		"/topics/{topic}/compaction": c.setCompaction,
		"/topics/{topic}/config":     c.setConfig,
		"/topics/{topic}/delete":     c.deleteTopic,
		"/topics/{topic}/produce":    c.produce,
		"/group/preview":             c.previewReset,
		"/group/reset":               c.applyReset,
	}
}
