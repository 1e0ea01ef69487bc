package serve

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Addresses say where one of several clusters is. Its URL has all routes of the API, for that cluster alone.
type Addresses struct {
	BootstrapServers  string `json:"bootstrap_servers"`
	URL               string `json:"url"`
	SchemaRegistryURL string `json:"schema_registry_url"`
}

// startSeveral starts clusters that share nothing but their marks. The topics of the options go to the first cluster.
func startSeveral(o Options, shared *marks) (*Server, error) {
	if len(o.Scenario.Mirrors) > 0 {
		return nil, errors.New("serve does not run mirrors; remove the key mirrors, and start the real MirrorMaker in your test")
	}
	root := &Server{marks: shared}
	mux := http.NewServeMux()
	var several []*Server
	for i := range o.Scenario.Clusters {
		c, err := startCluster(o, i, shared)
		if err != nil {
			root.Close()
			return nil, err
		}
		c.name = o.Scenario.Clusters[i].Name
		several = append(several, c)
		mux.HandleFunc(c.path(), c.serveOwnPath)
		mux.HandleFunc(c.path()+"/", c.serveOwnPath)
		o.Topics = nil
		o.Seed++
	}
	*root = *several[0]
	root.several = several
	mux.Handle("/", root.routes())
	root.Handler = mux
	return root, nil
}

// clusterOf returns a copy of a scenario with only one of its clusters, whose nodes have their plain names.
func clusterOf(file *spec.Scenario, number int) (*spec.Scenario, error) {
	parts, err := spec.Parts(file)
	if err != nil {
		return nil, err
	}
	return spec.Alone(parts[number]), nil
}

func (s *Server) path() string { return "/clusters/" + s.name }

func (s *Server) serveOwnPath(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == s.path() {
		r.URL.Path += "/"
	}
	http.StripPrefix(s.path(), s).ServeHTTP(w, r)
}

// Clusters returns the addresses of each of several clusters, given the server's own URL. With one cluster it is empty.
func (s *Server) Clusters(url string) (map[string]Addresses, error) {
	all := map[string]Addresses{}
	for _, c := range s.several {
		registry, err := c.SchemaRegistryURL()
		if err != nil {
			return nil, err
		}
		all[c.name] = Addresses{BootstrapServers: c.BootstrapServers(), URL: url + c.path(), SchemaRegistryURL: registry}
	}
	return all, nil
}

// covered returns the servers of the clusters whose health this server reports.
func (s *Server) covered() []*Server {
	if s.several == nil {
		return []*Server{s}
	}
	return s.several
}

// place begins a message about one of several clusters.
func (s *Server) place() string {
	if s.name == "" {
		return ""
	}
	return "in " + s.name + ": "
}

func (s *Server) waitForAll(ctx context.Context, limit time.Duration) error {
	for _, c := range s.covered() {
		if err := c.cluster.WaitHealthy(ctx, limit); err != nil {
			return fmt.Errorf("%s%w", c.place(), err)
		}
	}
	return nil
}

// checkSeveral returns the worst verdict of all clusters, with the figures of the first cluster that has that verdict.
func (s *Server) checkSeveral(r *request, body expectBody) (verdictReply, error) {
	order := []reports.Verdict{reports.Pass, reports.Inconclusive, reports.Fail}
	all := verdictReply{Faults: []reports.Fault{}, Clusters: map[string]verdictReply{}}
	for _, c := range s.several {
		own, err := c.checkCluster(r, body)
		if err != nil {
			return all, err
		}
		body.Work = nil // the work is about the first cluster
		if slices.Index(order, own.Verdict) > slices.Index(order, all.Verdict) {
			all.Verdict, all.Program = own.Verdict, own.Program
		}
		all.Report += "\n" + c.place() + own.Report
		all.Faults = append(all.Faults, own.Faults...)
		all.Clusters[c.name] = own
	}
	all.Report = strings.ToUpper(string(all.Verdict)) + all.Report
	return all, nil
}
