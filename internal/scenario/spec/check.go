package spec

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Bounds on the size of a simulated cluster.
const (
	replicasMax = 100_000
	clientsMax  = 20_000
	eventsMax   = 1000
	brokersMax  = 300
	delaysMax   = 10_000
	// diskBandwidthMin is less than any disk moves that a broker could live on.
	diskBandwidthMin = 1_000_000
)

// Latencies of a network that the file does not describe.
const (
	sameZoneLatency  = 250 * time.Microsecond
	crossZoneLatency = time.Millisecond
)

// check validates what no single key can know, and fills in what follows from other keys. It goes
// on after an error with everything that does not depend on the failed part.
func (l *loader) check(s *Scenario) {
	if l.Failed("duration") {
		s.Duration = forEver
	}
	l.Step("name", func() *yamltree.Error { return l.checkName("name", "a scenario", s.Name) })
	if l.Has("clusters") {
		l.checkClusters(s)
		return
	}
	l.checkOneCluster(s)
	l.checkCluster(s)
	l.Step("known_bugs", func() *yamltree.Error { return l.checkBugs(s) })
	l.checkTopics(s)
	l.checkProducers(s)
	l.checkConsumers(s)
	l.Step("workload", func() *yamltree.Error { return l.checkNewClients(s) })
	l.Step("workload", func() *yamltree.Error { return l.addChangelogs(s) }, "cluster", "topics")
	l.Step("groups", func() *yamltree.Error { return l.checkGroups(s) }, "cluster", "topics", "workload")
	l.Step("quotas", func() *yamltree.Error { return l.checkQuotas(s) }, "workload")
	l.Report("timeline", l.checkTimeline(s))
	l.Step("cluster/disks", func() *yamltree.Error { return l.checkMachines(s) }, append([]string{"cluster/brokers/config", "timeline"}, nodePaths...)...)
	l.Step("topics", func() *yamltree.Error { return l.checkTopicStarts(s) }, "cluster", "workload")
	l.Step("cluster/offsets_replicas", func() *yamltree.Error { return l.checkOffsetsReplicas(s) }, "cluster")
	l.Step("program", func() *yamltree.Error { return l.checkProgram(s) }, "topics", "workload")
	l.Step("expect", func() *yamltree.Error { return l.checkExpect(s) }, "program", "cluster", "topics", "workload", "timeline", "duration")
	if s.Settle == 0 {
		s.Settle = s.DefaultSettle()
	}
	l.Step("scale", func() *yamltree.Error { return l.checkScale(s) }, "workload")
	l.Step("", func() *yamltree.Error { return l.checkClaims(s) })
}

// nodePaths decide which nodes the cluster has.
var nodePaths = []string{
	"cluster/zones", "cluster/brokers/count", "cluster/brokers/per_zone", "cluster/brokers/nodes",
	"cluster/controllers/count", "cluster/controllers/per_zone", "cluster/controllers/nodes",
}

// checkName refuses a name that would not be safe in a path, a host name or a command.
func (l *loader) checkName(path, what, name string) *yamltree.Error {
	if legalName(name) {
		return nil
	}
	meant := strings.Join(strings.Fields(name), "-")
	if !legalName(meant) {
		meant = ""
	}
	return l.Refuse(path, "the name of "+what+" has 1 to 64 letters (A-Z, a-z), digits, dots, dashes or underscores, and starts with no dot or dash", meant)
}

// checkBugs turns on the switches of the museum.
func (l *loader) checkBugs(s *Scenario) *yamltree.Error {
	for i, name := range s.KnownBugs {
		set, known := s.Cluster.Brokers.Settings.Bugs.With(name)
		if !known {
			return l.Refuse(fmt.Sprintf("known_bugs[%d]", i), "unknown bug; docs/appendix/museum.md lists them", nearest(name, knownSwitches()))
		}
		s.Cluster.Brokers.Settings.Bugs = set
	}
	return nil
}

func (l *loader) checkCluster(s *Scenario) {
	c := &s.Cluster
	c.Brokers.Settings = config.DefaultBroker()
	l.Step("cluster/zones", func() *yamltree.Error { return l.checkZones(c) })
	l.Step("cluster/controllers/nodes", func() *yamltree.Error { return l.checkNodes(s, "controllers", c.Controllers.Nodes, 9) }, "cluster/controllers/?", nodePaths[4], nodePaths[5])
	l.Step("cluster/brokers/nodes", func() *yamltree.Error { return l.checkNodes(s, "brokers", c.Brokers.Nodes, brokersMax) }, "cluster/brokers/?", nodePaths[1], nodePaths[2])
	if c.brokerCount() == 0 || len(c.Zones) == 0 {
		l.Report("cluster/brokers/nodes", yamltree.Skipped)
	}
	l.Step("cluster/controllers/combined_with", func() *yamltree.Error { return l.checkCombined(c) }, nodePaths...)
	if c.Disks.Bandwidth > 0 && c.Disks.Bandwidth < diskBandwidthMin {
		l.Report("cluster/disks", l.Refuse("cluster/disks/bandwidth", "a disk's bandwidth must be at least 1MB/s", "1MB/s"))
	}
	l.Step("cluster/brokers/machine", func() *yamltree.Error { return l.checkBrokerMachine(c) })
	l.Step("cluster/network", func() *yamltree.Error { return l.checkNetwork(s) }, nodePaths...)
	l.Report("cluster/brokers/config", l.checkBrokerConfig(c))
	l.Step("cluster/object_store", func() *yamltree.Error { return l.checkObjectStore(c) }, "cluster/brokers/config")
}

func (l *loader) checkZones(c *Cluster) *yamltree.Error {
	if len(c.Zones) == 0 {
		return l.Refuse("cluster/zones", "zones must name at least one zone")
	}
	if n := l.At("cluster/zones"); strings.Trim(n.Text, "0123456789") == "" && n.Kind == yamltree.Scalar {
		return l.FailAt(n, "zones is a list of names, such as [a, b, c], or a number from 1 to 26")
	}
	for i, zone := range c.Zones {
		if err := l.checkName(fmt.Sprintf("cluster/zones[%d]", i), "a zone", zone); err != nil {
			return err
		}
	}
	return nil
}

func (l *loader) checkBrokerConfig(c *Cluster) *yamltree.Error {
	overrides, err := l.readAdvertisedListeners(&c.Brokers)
	if err != nil {
		return err
	}
	if overrides, err = l.releaseProperties(c, overrides); err != nil {
		return err
	}
	settings, err := parseProperties(l, "cluster/brokers/config", overrides, config.ParseBroker)
	if err != nil {
		return err
	}
	c.Brokers.Settings = settings
	c.Brokers.Settings.ZooKeeper = c.UsesZooKeeper()
	if err := l.applyBehavior(c); err != nil {
		return err
	}
	return l.applyFlush(c)
}

// checkNodes holds controllers or brokers to one way of saying how many there are, and where.
func (l *loader) checkNodes(s *Scenario, what string, zones []string, most int) *yamltree.Error {
	path, ways := "cluster/"+what, []string{"per_zone", "count", "nodes"}
	if !l.Has(path) || l.At(path).Kind != yamltree.Mapping {
		return yamltree.Skipped
	}
	if len(l.given(path, ways...)) == 0 {
		return l.Refuse(path, what+" needs one of: "+strings.Join(ways, ", "))
	}
	if err := l.exclusive(path, ways...); err != nil {
		return err
	}
	for i, zone := range zones {
		if err := l.knownZone(s, zone, fmt.Sprintf("%s/nodes[%d]", path, i)); err != nil {
			return err
		}
	}
	if n := len(zones); l.Has(path+"/nodes") && (n == 0 || n > most) {
		return l.Refuse(path+"/nodes", fmt.Sprintf("nodes must name the zones of 1 to %d %s", most, what))
	}
	return nil
}

func (l *loader) checkNetwork(s *Scenario) *yamltree.Error {
	n := &s.Cluster.Network
	machine := machineSize(s.Cluster.Brokers.Machine)
	nearby, distant := cmp.Or(machine.SameZoneLatency, sameZoneLatency), cmp.Or(machine.CrossZoneLatency, crossZoneLatency)
	if err := l.checkDelays(&n.SameZone, "cluster/network/same_zone", nearby); err != nil {
		return err
	}
	if err := l.checkDelays(&n.CrossZone, "cluster/network/cross_zone", distant); err != nil {
		return err
	}
	for i := range n.Links {
		z, path := &n.Links[i], fmt.Sprintf("cluster/network/links[%d]", i)
		if len(z.Between) != 2 {
			return l.Refuse(path+"/between", "between must name two zones")
		}
		for j, zone := range z.Between {
			if err := l.knownZone(s, zone, fmt.Sprintf("%s/between[%d]", path, j)); err != nil {
				return err
			}
			if !s.Inhabited(zone) {
				return l.Refuse(fmt.Sprintf("%s/between[%d]", path, j), emptyZone)
			}
		}
		for j := range i {
			if o := n.Links[j].Between; slices.Equal(o, z.Between) || o[0] == z.Between[1] && o[1] == z.Between[0] {
				return l.Refuse(path+"/between", "these two zones already have a link")
			}
		}
		if err := l.checkDelays(&z.Link, path+"/link", distant); err != nil {
			return err
		}
	}
	return nil
}

// checkDelays holds a link to one way of saying its delays, and reads those that
// were measured.
func (l *loader) checkDelays(link *Link, path string, usual time.Duration) *yamltree.Error {
	if len(l.given(path, "latency", "measured")) == 0 {
		link.Latency, link.DefaultLatency = usual, usual
	}
	for _, pair := range [][2]string{{"latency", "measured"}, {"jitter", "measured"}, {"p99", "measured"}, {"jitter", "p99"}} {
		if err := l.exclusive(path, pair[:]...); err != nil {
			return err
		}
	}
	if l.Has(path+"/p99") && (link.Latency == 0 || link.P99 < link.Latency) {
		return l.Refuse(path+"/p99", fmt.Sprintf("p99 must be at least the latency, which is %s and must not be zero", link.Latency))
	}
	if l.Has(path+"/measured") && (len(link.Measured) == 0 || len(link.Measured) > delaysMax) {
		return l.Refuse(path+"/measured", fmt.Sprintf("measured must list 1 to %d delays", delaysMax))
	}
	for i, text := range link.Measured {
		delay, problem := quantity.Duration(text)
		if problem == nil && (delay < 0 || delay > time.Minute) {
			problem = &quantity.Problem{Message: "a delay must be from 0s to 1m"}
		}
		if problem != nil {
			return l.Refuse(fmt.Sprintf("%s/measured[%d]", path, i), problem.Message, problem.Suggestion)
		}
		link.Delays = append(link.Delays, delay)
	}
	return nil
}

// applyFlush turns the disks' flush policy into the topics' default of
// flush.messages, so that the broker has one rule: a log that is synced after
// every record is synced before its ack.
func (l *loader) applyFlush(c *Cluster) *yamltree.Error {
	if c.Disks.Flush.Mode == FlushOS {
		return nil
	}
	if place := "cluster/brokers/config//log.flush.interval.messages"; l.Has(place) {
		return l.Refuse(place, "this contradicts cluster.disks.flush; remove one of them")
	}
	c.Brokers.Settings.TopicDefaults.FlushMessages = max(1, c.Disks.Flush.Every)
	return nil
}

// parseProperties parses the properties at a path. It finds all errors by leaving out each
// refused property in turn.
func parseProperties[T any](l *loader, path string, given []KV, parse func([]KV) (T, error)) (T, *yamltree.Error) {
	settings, err := parse(given)
	var first *yamltree.Error
	incomplete := l.Failed(path)
	for next := &first; err != nil; {
		e, _ := errors.AsType[*config.Error](err)
		at := slices.IndexFunc(given, func(kv KV) bool { return e != nil && kv.Name == e.Name })
		// A rule between two properties may be broken only because one of them has been left out.
		if !incomplete || at >= 0 && (e.NameWrong || failsAlone(given[at], parse, e)) {
			*next = propertyError(l.Decoder, path, err)
			next = &(*next).Next
		}
		if at < 0 || len(given) > yamltree.KeysMax/10 {
			break
		}
		incomplete = incomplete || !e.NameWrong
		given = slices.Delete(slices.Clone(given), at, at+1)
		_, err = parse(given)
	}
	if first == nil && incomplete {
		first = yamltree.Skipped
	}
	return settings, first
}

// failsAlone reports whether a property has the same error without the others.
func failsAlone[T any](kv KV, parse func([]KV) (T, error), with *config.Error) bool {
	_, err := parse([]KV{kv})
	alone, ok := errors.AsType[*config.Error](err)
	return ok && *alone == *with
}

// propertyError lays out an error of package config or clientconfig.
func propertyError(d *yamltree.Decoder, path string, err error) *yamltree.Error {
	var e *config.Error
	if !errors.As(err, &e) {
		return d.Fail(d.At(path), err.Error(), "")
	}
	place := path + "//" + e.Name
	if e.NameWrong {
		return d.Fail(d.At(place), e.What+" "+e.Problem, e.Name, e.Suggestion)
	}
	if d.Has(place + "=") {
		place += "="
	} else { // a default broke the rule against a property that was given
		place = path
		for _, word := range strings.Fields(e.Problem) {
			if d.Has(path + "//" + word + "=") {
				place = path + "//" + word
			}
		}
	}
	return d.Fail(d.At(place), e.What+" "+e.Name+" "+e.Problem, e.Value, e.Suggestion)
}

// given are those of some keys below a path that the file has.
func (l *loader) given(path string, keys ...string) (given []string) {
	for _, key := range keys {
		if l.Has(path + "/" + key) {
			given = append(given, key)
		}
	}
	return given
}

// exclusive refuses the second of several keys of which one may be given.
func (l *loader) exclusive(path string, keys ...string) *yamltree.Error {
	if given := l.given(path, keys...); len(given) > 1 {
		return l.Refuse(path+"/"+given[1], fmt.Sprintf("%s and %s cannot be used together", given[0], given[1]))
	}
	return nil
}

func (l *loader) knownZone(s *Scenario, zone, path string) *yamltree.Error {
	if slices.Contains(s.Cluster.Zones, zone) {
		return nil
	}
	if l.Failed("cluster/zones") || len(s.Cluster.Zones) == 0 {
		return yamltree.Skipped
	}
	return l.Unknown(l.At(path), "zone", zone, s.Cluster.Zones)
}

func (l *loader) checkTopics(s *Scenario) {
	switch {
	case len(s.Topics) > 0, s.Part.OfProgram, s.Program != nil && !l.Has("workload"), l.Failed("?"):
	case l.Has("topics"):
		l.Step("topics", func() *yamltree.Error { return l.Refuse("topics", "topics must name at least one topic") })
	default:
		l.Step("topics", func() *yamltree.Error { return l.Refuse("topics", `the scenario needs the key "topics"`) })
	}
	replicas := int64(0)
	for i := range s.Topics {
		t, path := &s.Topics[i], fmt.Sprintf("topics[%d]", i)
		if !legalTopic(t.Name) || strings.HasPrefix(t.Name, "__") {
			l.Report(path, l.Refuse(path+"/name", "a topic's name has 1 to 249 letters (A-Z, a-z), digits, dots, dashes or underscores, and does not start with __"))
		}
		if brokers := s.Cluster.brokerCount(); t.ReplicationFactor > brokers && !l.Failed(nodePaths...) {
			l.Report(path+"/replication.factor", l.Refuse(path+"/replication.factor", fmt.Sprintf("replication.factor is larger than the number of brokers, which is %d", brokers)))
		}
		if !l.TooManyErrors() {
			l.Report(path+"/config", l.checkTopicConfig(s, t, path))
		}
		before := replicas
		if replicas += t.Partitions * t.ReplicationFactor; replicas > replicasMax && before <= replicasMax {
			l.Report(path, l.Refuse(path+"/partitions", fmt.Sprintf("more than %d replicas in the cluster", replicasMax)))
		}
	}
}

func (l *loader) checkTopicConfig(s *Scenario, t *Topic, path string) (err *yamltree.Error) {
	parse := func(given []KV) (config.Topic, error) {
		return config.ParseTopic(given, s.Cluster.Brokers.Settings.TopicDefaults)
	}
	t.Settings, err = parseProperties(l, path+"/config", t.Config, parse)
	if err != nil {
		return err
	}
	return l.checkTiering(&s.Cluster, &t.Settings, false, path+"/config")
}

// topic returns the topic that the value at a path names. One with an error of its own is yamltree.Skipped.
func (l *loader) topic(s *Scenario, name, path string) (*Topic, *yamltree.Error) {
	if l.topics == nil {
		l.topics = make(map[string]int, len(s.Topics))
		for i := range s.Topics {
			l.topics[s.Topics[i].Name] = i
		}
	}
	i, known := l.topics[name]
	switch {
	case len(s.Topics) == 0 && s.Program != nil && !l.Failed("topics"):
		return nil, l.Refuse(path, "this needs a topic that is listed under topics")
	case len(s.Topics) == 0, known && l.Failed("topics") && l.Failed(fmt.Sprintf("topics[%d]", i)):
		return nil, yamltree.Skipped
	case !known:
		return nil, l.Unknown(l.At(path), "topic", name, s.topics(func(string) bool { return true }))
	}
	return &s.Topics[i], nil
}

// placed checks spread and zone, which exclude each other.
func (l *loader) placed(s *Scenario, path, zone string) *yamltree.Error {
	if zone == "" {
		return nil
	}
	if err := l.exclusive(path, "spread", "zone"); err != nil {
		return err
	}
	return l.knownZone(s, zone, path+"/zone")
}

func (l *loader) within(path string, at, limit time.Duration, what string) *yamltree.Error {
	if at <= limit {
		return nil
	}
	return l.Refuse(path, fmt.Sprintf("%s is after the end of the scenario at %s", what, limit))
}

// legalName reports whether s can name a zone, a client or a scenario.
func legalName(s string) bool {
	return legalTopic(s) && len(s) <= 64 && s[0] != '-' && s[0] != '.'
}

// legalTopic is Kafka's rule for topic names.
func legalTopic(s string) bool {
	return s != "." && s != ".." && len(s) <= 249 && s != "" &&
		strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") == ""
}

// knownSwitches are the museum's switches that a scenario may turn on.
func knownSwitches() []string {
	var names []string
	for _, e := range bugs.Exhibits() {
		names = append(names, e.Name)
	}
	return names
}
