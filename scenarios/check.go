package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/units"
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

// check holds the file to everything that no single key can know, and fills in
// what follows from other keys.
func (l *loader) check(s *Scenario) *Error {
	if !legalName(s.Name) {
		return l.refuse("name", "name is made of a-z, 0-9, - and _, at most 64 characters")
	}
	for _, part := range []func(*Scenario) *Error{
		l.checkCluster, l.checkBugs, l.checkTopics, l.checkProducers, l.checkConsumers, l.checkGroups, l.checkQuotas, l.checkTimeline,
		l.checkMachines, l.checkTopicStarts, l.checkExpect,
	} {
		if err := part(s); err != nil {
			return err
		}
	}
	if s.Settle == 0 {
		longest := s.Cluster.Brokers.Settings.ReplicaLagTimeMaxMillis
		for i := range s.Workload.Consumers {
			longest = max(longest, s.Workload.Consumers[i].Settings.SessionTimeoutMillis)
		}
		s.Settle = 2 * time.Duration(longest) * time.Millisecond
	}
	return l.checkClaims(s)
}

// checkBugs turns on the switches of the museum.
func (l *loader) checkBugs(s *Scenario) *Error {
	for i, name := range s.KnownBugs {
		set, known := s.Cluster.Brokers.Settings.Bugs.With(name)
		if !known {
			return l.refuse(fmt.Sprintf("known_bugs[%d]", i), "the museum has no such switch", nearest(name, knownSwitches()))
		}
		s.Cluster.Brokers.Settings.Bugs = set
	}
	return nil
}

func (l *loader) checkCluster(s *Scenario) *Error {
	c := &s.Cluster
	if len(c.Zones) == 0 {
		return l.refuse("cluster/zones", "zones must name at least one zone")
	}
	if n := l.at("cluster/zones"); strings.Trim(n.text, "0123456789") == "" && n.kind == nodeScalar {
		return l.failAt(n, "zones are named, not counted: write them like [a, b, c]")
	}
	for i, zone := range c.Zones {
		if !legalName(zone) {
			return l.refuse(fmt.Sprintf("cluster/zones[%d]", i), "a zone's name is made of a-z, 0-9, - and _")
		}
	}
	if err := l.checkNodes(s, "controllers", c.Controllers.Nodes, 9); err != nil {
		return err
	}
	if err := l.checkNodes(s, "brokers", c.Brokers.Nodes, brokersMax); err != nil {
		return err
	}
	if err := l.checkNetwork(s); err != nil {
		return err
	}
	if c.Disks.Bandwidth > 0 && c.Disks.Bandwidth < diskBandwidthMin {
		return l.refuse("cluster/disks/bandwidth", "a disk moves at least 1MB a second", "1MB")
	}
	overrides, err := l.readAdvertisedListeners(&c.Brokers)
	if err != nil {
		return err
	}
	settings, err := properties(l, "cluster/brokers/config", overrides, config.ParseBroker)
	if err != nil {
		return err
	}
	if at := slices.IndexFunc(c.Brokers.Config, func(kv KV) bool { return kv.Name == "broker.rack" }); at >= 0 {
		return l.refuse("cluster/brokers/config//broker.rack", "a broker's rack is its zone")
	}
	c.Brokers.Settings = settings
	if err := l.applyBehavior(c); err != nil {
		return err
	}
	return l.applyFlush(c)
}

// checkNodes holds controllers or brokers to one way of saying how many there are, and where.
func (l *loader) checkNodes(s *Scenario, what string, zones []string, most int) *Error {
	path, ways := "cluster/"+what, []string{"per_zone", "count", "nodes"}
	if len(l.given(path, ways...)) == 0 {
		return l.refuse(path, "needs one of: "+strings.Join(ways, ", "))
	}
	if err := l.exclusive(path, ways...); err != nil {
		return err
	}
	for i, zone := range zones {
		if err := l.knownZone(s, zone, fmt.Sprintf("%s/nodes[%d]", path, i)); err != nil {
			return err
		}
	}
	if n := len(zones); l.has(path+"/nodes") && (n == 0 || n > most) {
		return l.refuse(path+"/nodes", fmt.Sprintf("nodes must name the zones of 1 to %d %s", most, what))
	}
	return nil
}

func (l *loader) checkNetwork(s *Scenario) *Error {
	n := &s.Cluster.Network
	if err := l.checkDelays(&n.SameZone, "cluster/network/same_zone", sameZoneLatency); err != nil {
		return err
	}
	if err := l.checkDelays(&n.CrossZone, "cluster/network/cross_zone", crossZoneLatency); err != nil {
		return err
	}
	for i := range n.Links {
		z, path := &n.Links[i], fmt.Sprintf("cluster/network/links[%d]", i)
		if len(z.Between) != 2 {
			return l.refuse(path+"/between", "between must name two zones")
		}
		for j, zone := range z.Between {
			if err := l.knownZone(s, zone, fmt.Sprintf("%s/between[%d]", path, j)); err != nil {
				return err
			}
			if !s.Inhabited(zone) {
				return l.refuse(fmt.Sprintf("%s/between[%d]", path, j), emptyZone)
			}
		}
		for j := range i {
			if o := n.Links[j].Between; slices.Equal(o, z.Between) || o[0] == z.Between[1] && o[1] == z.Between[0] {
				return l.refuse(path+"/between", "these two zones have a link already")
			}
		}
		if err := l.checkDelays(&z.Link, path+"/link", crossZoneLatency); err != nil {
			return err
		}
	}
	return nil
}

// checkDelays holds a link to one way of saying its delays, and reads those that
// were measured.
func (l *loader) checkDelays(link *Link, path string, usual time.Duration) *Error {
	if len(l.given(path, "latency", "measured")) == 0 {
		link.Latency = usual
	}
	for _, pair := range [][2]string{{"latency", "measured"}, {"jitter", "measured"}, {"p99", "measured"}, {"jitter", "p99"}} {
		if err := l.exclusive(path, pair[:]...); err != nil {
			return err
		}
	}
	if l.has(path+"/p99") && (link.Latency == 0 || link.P99 < link.Latency) {
		return l.refuse(path+"/p99", fmt.Sprintf("p99 is not below the latency, which is %s and not zero", link.Latency))
	}
	if l.has(path+"/measured") && (len(link.Measured) == 0 || len(link.Measured) > delaysMax) {
		return l.refuse(path+"/measured", fmt.Sprintf("measured holds 1 to %d delays", delaysMax))
	}
	for i, text := range link.Measured {
		delay, problem, suggestion := units.Parse(text, units.Durations, "duration")
		if problem == "" && (delay < 0 || delay > int64(time.Minute)) {
			problem = "a delay lies between 0s and 1m"
		}
		if problem != "" {
			return l.refuse(fmt.Sprintf("%s/measured[%d]", path, i), problem, suggestion)
		}
		link.Delays = append(link.Delays, time.Duration(delay))
	}
	return nil
}

// applyFlush turns the disks' flush policy into the topics' default of
// flush.messages, so that the broker has one rule: a log that is synced after
// every record is synced before its ack.
func (l *loader) applyFlush(c *Cluster) *Error {
	if c.Disks.Flush.Mode == FlushOS {
		return nil
	}
	if place := "cluster/brokers/config//log.flush.interval.messages"; l.has(place) {
		return l.refuse(place, "contradicts the flush policy of the disks")
	}
	c.Brokers.Settings.TopicDefaults.FlushMessages = max(1, c.Disks.Flush.Every)
	return nil
}

// mistakesMax is how many are told at once.
const mistakesMax = 50

// properties reads those at a path, which may be a whole file that somebody has copied: the error
// tells of every name that cannot be used, and finds them by leaving out, one by one, those that are refused.
func properties[T any](l *loader, path string, given []KV, parse func([]KV) (T, error)) (T, *Error) {
	settings, err := parse(given)
	var wrong *Error
	next := &wrong
	for range mistakesMax {
		if err == nil {
			break
		}
		*next = l.property(path, err)
		next = &(*next).Next
		var e *config.Error
		if !errors.As(err, &e) || !e.NameWrong {
			break // without a value others may be wrong that are not
		}
		given = slices.DeleteFunc(slices.Clone(given), func(kv KV) bool { return kv.Name == e.Name })
		_, err = parse(given)
	}
	return settings, wrong
}

// property lays out an error of package config or clientconfig.
func (l *loader) property(path string, err error) *Error {
	var e *config.Error
	if !errors.As(err, &e) {
		return l.fail(l.at(path), err.Error(), "")
	}
	place := path + "//" + e.Name
	if e.NameWrong {
		return l.fail(l.at(place), e.What+" "+e.Problem, e.Name, e.Suggestion)
	}
	if l.has(place + "=") {
		place += "="
	} else { // a default broke the rule against a property that was given
		place = path
		for _, word := range strings.Fields(e.Problem) {
			if l.has(path + "//" + word + "=") {
				place = path + "//" + word
			}
		}
	}
	return l.fail(l.at(place), e.What+" "+e.Name+" "+e.Problem, e.Value, e.Suggestion)
}

// given are those of some keys below a path that the file has.
func (l *loader) given(path string, keys ...string) (given []string) {
	for _, key := range keys {
		if l.has(path + "/" + key) {
			given = append(given, key)
		}
	}
	return given
}

// exclusive refuses the second of several keys of which one may be given.
func (l *loader) exclusive(path string, keys ...string) *Error {
	if given := l.given(path, keys...); len(given) > 1 {
		return l.refuse(path+"/"+given[1], fmt.Sprintf("%s and %s exclude each other", given[0], given[1]))
	}
	return nil
}

func (l *loader) knownZone(s *Scenario, zone, path string) *Error {
	if slices.Contains(s.Cluster.Zones, zone) {
		return nil
	}
	return l.unknown(l.at(path), "zone", zone, s.Cluster.Zones)
}

func (l *loader) checkTopics(s *Scenario) *Error {
	brokers := s.Cluster.brokerCount()
	replicas := int64(0)
	if len(s.Topics) == 0 {
		return l.refuse("topics", "topics must name at least one topic")
	}
	for i := range s.Topics {
		t, path := &s.Topics[i], fmt.Sprintf("topics[%d]", i)
		if !legalTopic(t.Name) || strings.HasPrefix(t.Name, "__") {
			return l.refuse(path+"/name", "not a legal topic name")
		}
		if t.ReplicationFactor > brokers {
			return l.refuse(path+"/replication.factor", fmt.Sprintf("replication.factor is larger than the number of brokers, which is %d", brokers))
		}
		settings, err := config.ParseTopic(t.Config, s.Cluster.Brokers.Settings.TopicDefaults)
		if err != nil {
			return l.property(path+"/config", err)
		}
		if settings.MinInsyncReplicas > t.ReplicationFactor {
			place := path + "/config//min.insync.replicas="
			if !l.has(place) {
				place = path + "/replication.factor"
			}
			return l.refuse(place, fmt.Sprintf("min.insync.replicas %d can never be reached with replication.factor %d", settings.MinInsyncReplicas, t.ReplicationFactor))
		}
		t.Settings = settings
		if replicas += t.Partitions * t.ReplicationFactor; replicas > replicasMax {
			return l.refuse(path+"/partitions", fmt.Sprintf("more than %d replicas in the cluster", replicasMax))
		}
	}
	return nil
}

func (l *loader) topic(s *Scenario, name, path string) (*Topic, *Error) {
	if t := s.Topic(name); t != nil {
		return t, nil
	}
	return nil, l.unknown(l.at(path), "topic", name, s.topics(func(string) bool { return true }))
}

// placed checks spread and zone, which exclude each other.
func (l *loader) placed(s *Scenario, path, zone string) *Error {
	if zone == "" {
		return nil
	}
	if err := l.exclusive(path, "spread", "zone"); err != nil {
		return err
	}
	return l.knownZone(s, zone, path+"/zone")
}

func (l *loader) within(path string, at, limit time.Duration, what string) *Error {
	if at <= limit {
		return nil
	}
	return l.refuse(path, fmt.Sprintf("%s is after the end of the scenario at %s", what, limit))
}

// legalName reports whether s can name a zone, a client or a scenario.
func legalName(s string) bool {
	return s != "" && len(s) <= 64 && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-_") == "" && s[0] != '-'
}

// legalTopic is Kafka's rule for topic names.
func legalTopic(s string) bool {
	return s != "." && s != ".." && len(s) <= 249 && s != "" &&
		strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") == ""
}
