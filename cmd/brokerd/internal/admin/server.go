package admin

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

const (
	headerTime   = 5 * time.Second // for a request's header to arrive
	shutdownTime = 2 * time.Second // for requests under way at the end
)

// Viewer runs a function between two steps of a node, and counts what the node's host has done.
type Viewer interface {
	View(ctx context.Context, look func()) error
	StoreCounts() map[host.StoreOutcome]host.StoreCount
}

// Server is the admin port of one node.
type Server struct {
	socket net.Listener
	http   http.Server
	done   chan error
}

// Serve serves who connects to a socket, until Close.
// Profiles slow the node down and show its internals, so they are served only on request.
func Serve(socket net.Listener, view Viewer, node *broker.Node, withProfiles bool) *Server {
	look := func(ctx context.Context) (s *snapshot, err error) {
		seen := make(chan *snapshot, 1)
		if err := view.View(ctx, func() { seen <- take(node) }); err != nil {
			return nil, err
		}
		s = <-seen
		s.store = view.StoreCounts()
		return s, nil
	}
	s := &Server{socket: socket, done: make(chan error, 1)}
	routes := handler(look)
	if withProfiles {
		addProfiles(routes)
	}
	s.http = http.Server{Handler: refuseForeignHosts(routes, socket.Addr()), ReadHeaderTimeout: headerTime}
	go func() { s.done <- s.http.Serve(socket) }()
	return s
}

// Address is where the server listens.
func (s *Server) Address() string { return s.socket.Addr().String() }

// Close ends the server. Who is not done in time, with a profile perhaps, is cut off:
// that is no failure of the node.
func (s *Server) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTime)
	defer cancel()
	err := s.http.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = s.http.Close()
	}
	if ended := <-s.done; !errors.Is(ended, http.ErrServerClosed) {
		err = errors.Join(err, ended)
	}
	return err
}

func handler(look func(context.Context) (*snapshot, error)) *http.ServeMux {
	registry := prometheus.NewRegistry()
	registry.MustRegister(&collector{look}, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) {
		// A node that cannot be looked at in time is not well.
		ctx, cancel := context.WithTimeout(r.Context(), scrapeTime)
		defer cancel()
		_, err := look(ctx)
		answer(w, err)
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), scrapeTime)
		defer cancel()
		s, err := look(ctx)
		if err == nil && !s.ready {
			err = errors.New("the node has not joined the cluster yet")
		}
		answer(w, err)
	})
	return mux
}

// addProfiles leaves out pprof's cmdline, because the command line can hold passwords.
func addProfiles(mux *http.ServeMux) {
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
}

// refuseForeignHosts keeps a web page from reading a port on loopback through a name that its author controls (DNS rebinding).
// On any other address, scrapers use names that the node cannot know.
func refuseForeignHosts(next http.Handler, bound net.Addr) http.Handler {
	if address, isTCP := bound.(*net.TCPAddr); !isTCP || !address.IP.IsLoopback() {
		return next
	}
	machine, _ := os.Hostname() // without a name, only localhost and addresses pass
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := loopback.HostName(r)
		isAddress := net.ParseIP(name) != nil
		if !isAddress && !loopback.IsHost(name) && !strings.EqualFold(name, machine) {
			http.Error(w, "Refused: this port is on loopback, so the Host header must be localhost or an address.", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func answer(w http.ResponseWriter, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_, _ = fmt.Fprintln(w, "ok") // the client has gone if it fails
}
