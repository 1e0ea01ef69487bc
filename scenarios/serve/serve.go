// Package serve is the cluster of the command simrun serve: the simulated cluster of package kafkatest on loopback
// ports, with an HTTP API for tests in any language. docs/appendix/routes.md describes the routes.
package serve

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Options describe the cluster.
type Options struct {
	// Scenario, unless nil, has the cluster, its topics and expect.program.
	Scenario *spec.Scenario
	// Brokers is their number without a scenario, in the zones a, b and c.
	Brokers int
	// Topics are created beside the scenario's.
	Topics []Topic
	// BrokerConfig holds Kafka's broker properties as name=value. They override the scenario's.
	BrokerConfig []string
	// FastFailover shortens the cluster's waits, as in package kafkatest.
	FastFailover bool
	Seed         uint64
	// Log, unless nil, gets the progress of long waits.
	Log func(text string)
}

// Topic is a topic to be created. Config holds Kafka's properties as name=value, and may hold replication.factor.
type Topic struct {
	Name       string
	Partitions int
	Config     []string
}

// Server is a running cluster and the handler of its API. It has no guard against other web sites.
type Server struct {
	http.Handler
	cluster  *live.Cluster
	defaults spec.ProgramExpect
	unused   []string // the keys of the scenario that have no effect
	log      func(text string)
	name     string // of one of several clusters
	// several has the servers of all clusters, for the routes that cover all. It is nil in those servers, and with one cluster.
	several []*Server

	marks *marks
}

// marks are shared by the servers of several clusters, so that a number means the same moment in each.
type marks struct {
	clusters []*live.Cluster

	mu       sync.Mutex
	byNumber map[int]map[*live.Cluster]*live.Mark
	last     int
}

// Start returns when the brokers serve and the topics have leaders.
func Start(o Options) (*Server, error) {
	shared := &marks{byNumber: map[int]map[*live.Cluster]*live.Mark{}}
	if o.Scenario != nil && len(o.Scenario.Clusters) > 0 {
		return startSeveral(o, shared)
	}
	return startCluster(o, 0, shared)
}

// startCluster starts the cluster with a number in the scenario.
func startCluster(o Options, number int, shared *marks) (*Server, error) {
	settings := live.Settings{Brokers: o.Brokers, BrokerConfig: o.BrokerConfig, FastFailover: o.FastFailover}
	for _, t := range o.Topics {
		settings.Topics = append(settings.Topics, live.TopicSettings(t))
	}
	s := &Server{log: o.Log, marks: shared}
	if o.Scenario != nil {
		s.defaults, s.unused = o.Scenario.Expect.Program, unusedKeys(o.Scenario)
	}
	p, err := compile(o.Scenario, number, settings)
	if err != nil {
		return nil, err
	}
	if s.cluster, err = live.Start(p, o.Seed); err != nil {
		return nil, err
	}
	shared.clusters = append(shared.clusters, s.cluster)
	s.Handler = s.routes()
	return s, nil
}

// BootstrapServers returns the brokers' addresses, separated by commas.
func (s *Server) BootstrapServers() string { return strings.Join(s.cluster.Addrs(), ",") }

// SchemaRegistryURL starts the cluster's schema registry, which has Confluent's API, and returns its address.
func (s *Server) SchemaRegistryURL() (string, error) { return s.cluster.SchemaRegistryURL() }

// Warning names the parts of the scenario that the server does not use; "" if there are none.
func (s *Server) Warning() string {
	if len(s.unused) == 0 {
		return ""
	}
	return "the scenario's " + strings.Join(s.unused, ", ") + ", which serve does not use. The tests inject the faults and declare the work."
}

// Close stops every cluster.
func (s *Server) Close() {
	for _, c := range s.marks.clusters {
		c.Stop()
	}
}

func unusedKeys(s *spec.Scenario) (keys []string) {
	note := func(key string, given bool) {
		if given {
			keys = append(keys, key)
		}
	}
	note("workload", len(s.Workload.Producers)+len(s.Workload.Consumers) > 0)
	note("timeline", len(s.Timeline) > 0)
	note("program", s.Program != nil)
	note("thresholds", len(s.Expect.Thresholds)+len(s.Expect.DuringFault)+len(s.Expect.AfterHeal) > 0)
	note("history of topics", s.HasHistory())
	note("links", len(s.Links) > 0)
	note("scale", s.Scale > 1)
	return keys
}

// compile puts the cluster and the topics of a scenario, if there is one, in the place of those of the settings.
func compile(file *spec.Scenario, number int, settings live.Settings) (*plan.Cluster, error) {
	if file == nil {
		declared, err := settings.Scenario()
		if err != nil {
			return nil, err
		}
		return plan.Compile(declared).Only(), nil
	}
	s, err := configure(file, number, &settings)
	if err != nil {
		return nil, err
	}
	// The settings get the scenario's properties, so that their topics are checked against these.
	for _, kv := range s.Cluster.Brokers.Config {
		settings.BrokerConfig = append(settings.BrokerConfig, kv.Name+"="+kv.Value)
	}
	added, err := settings.Scenario()
	if err != nil {
		return nil, err
	}
	for _, t := range added.Topics {
		if s.Topic(t.Name) != nil {
			return nil, fmt.Errorf("the scenario has the topic %s already", t.Name)
		}
		s.Topics = append(slices.Clip(s.Topics), t)
	}
	s.Workload, s.Duration = added.Workload, added.Duration
	if err := addClientsZone(&s.Cluster); err != nil {
		return nil, err
	}
	return plan.Compile(s).Only(), nil
}

// configure returns the cluster of a scenario with the settings' properties, and sets their number of brokers.
func configure(file *spec.Scenario, number int, settings *live.Settings) (*spec.Scenario, error) {
	s, err := clusterOf(file, number)
	if err != nil {
		return nil, err
	}
	path := "cluster"
	if len(file.Clusters) > 0 {
		path = "clusters." + file.Clusters[number].Name
	}
	s.Timeline, s.Program, s.Workload = nil, nil, spec.Workload{}
	s.Cluster.Brokers.Added, s.Cluster.Controllers.Added = nil, nil
	s.Scale, s.Fast = 1, false
	settings.Brokers = 0
	for _, n := range s.Cluster.Nodes() {
		if !n.Controller {
			settings.Brokers++
		}
	}
	defaults, err := live.ParseProperties(live.SmallClusterConfig(settings.Brokers))
	if err != nil {
		return nil, err
	}
	for _, kv := range s.Cluster.Brokers.Config {
		delete(defaults, kv.Name)
	}
	overrides, err := live.ParseProperties(slices.Concat(settings.FailoverConfig(), settings.BrokerConfig))
	if err != nil {
		return nil, err
	}
	maps.Copy(defaults, overrides)
	var changes []yamltree.Setting
	for _, name := range slices.Sorted(maps.Keys(defaults)) {
		changes = append(changes, yamltree.Setting{Path: path + ".brokers.config." + name, Value: yamltree.Quote(defaults[name])})
	}
	if settings.FastFailover {
		changes = append(changes, yamltree.Setting{Path: path + ".brokers.start_time", Value: "0s"},
			yamltree.Setting{Path: path + ".controllers.start_time", Value: "0s"})
	}
	if len(changes) == 0 {
		return s, nil
	}
	text, err := spec.Apply(spec.Marshal(file), file.File, changes)
	if err != nil {
		return nil, live.WithoutPosition(err)
	}
	changed, err := spec.Load(text, file.File)
	if err != nil {
		return nil, live.WithoutPosition(err)
	}
	if changed, err = clusterOf(changed, number); err != nil {
		return nil, err
	}
	s.Cluster, s.Topics = changed.Cluster, changed.Topics
	s.Cluster.Brokers.Added, s.Cluster.Controllers.Added = nil, nil
	return s, nil
}

// addClientsZone gives the clients a zone of their own, without moving or adding a node.
func addClientsZone(c *spec.Cluster) error {
	if slices.Contains(c.Zones, simcluster.ExternalZone) {
		return fmt.Errorf("serve puts the tests' clients in the zone %q; give the scenario's zone another name", simcluster.ExternalZone)
	}
	var brokers, controllers []string
	for _, n := range c.Nodes() {
		if n.Controller {
			controllers = append(controllers, n.Zone)
		} else {
			brokers = append(brokers, n.Zone)
		}
	}
	c.Brokers.PerZone, c.Brokers.Count, c.Brokers.Nodes = 0, 0, brokers
	c.Controllers.PerZone, c.Controllers.Count, c.Controllers.Nodes = 0, 0, controllers
	c.Zones = append(slices.Clip(c.Zones), simcluster.ExternalZone)
	return nil
}
