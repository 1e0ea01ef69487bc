package spec

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const (
	releaseProperty  = "windtunnel.kafka.release"
	zooKeeperSession = "zookeeper.session.timeout.ms"
	// zooKeeperSessionMillis is that property's default.
	zooKeeperSessionMillis = 18_000
)

// UsesZooKeeper reports whether the cluster stands for one that keeps its metadata in ZooKeeper.
func (c *Cluster) UsesZooKeeper() bool { return c.Metadata == "zookeeper" }

// releaseProperties returns the brokers' properties with those that cluster.release and cluster.metadata imply.
func (l *loader) releaseProperties(c *Cluster, written []KV) ([]KV, *yamltree.Error) {
	var release config.Release
	at := slices.IndexFunc(written, func(kv KV) bool { return kv.Name == releaseProperty })
	var implied []KV
	switch {
	case c.Release != "" && at >= 0:
		return nil, l.Refuse("cluster/brokers/config//"+releaseProperty, "cluster.release sets this; remove one of them")
	case c.Release != "":
		if err := release.Parse(c.Release); err != nil {
			return nil, l.Refuse("cluster/release", "release is that of Apache Kafka, and "+err.Error()+releaseHint(c.Release))
		}
		implied = append(implied, KV{Name: releaseProperty, Value: release.String()})
	case at >= 0:
		_ = release.Parse(written[at].Value) // the table of properties reports a wrong one
	}
	if c.Behavior == config.BehaviorApacheKafka.String() {
		implied = append(implied, release.Defaults()...)
	}
	if c.UsesZooKeeper() {
		if !release.Before("4.0") {
			return nil, l.Refuse("cluster/metadata", "Kafka 4.0 removed ZooKeeper; set cluster.release to 3.6, 3.7, 3.8 or 3.9")
		}
		session, err := l.zooKeeperSession(written)
		if err != nil {
			return nil, err
		}
		// ZooKeeper's client pings after a third of its session.
		implied = append(implied, KV{Name: "broker.session.timeout.ms", Value: fmt.Sprint(session)},
			KV{Name: "broker.heartbeat.interval.ms", Value: fmt.Sprint(session / 3)})
	}
	c.Brokers.Implied = slices.DeleteFunc(implied, func(kv KV) bool {
		return slices.ContainsFunc(written, func(w KV) bool { return w.Name == kv.Name })
	})
	return c.Brokers.withImplied(written), nil
}

// properties are those that the nodes get.
func (b *Brokers) properties() []KV {
	if len(b.Implied) == 0 {
		return b.Config
	}
	return b.withImplied(b.Config)
}

func (b *Brokers) withImplied(written []KV) []KV {
	written = slices.DeleteFunc(slices.Clone(written), func(kv KV) bool { return kv.Name == zooKeeperSession })
	return append(written, b.Implied...)
}

func (l *loader) zooKeeperSession(written []KV) (int64, *yamltree.Error) {
	session := int64(zooKeeperSessionMillis)
	for _, kv := range written {
		switch place := "cluster/brokers/config//" + kv.Name; kv.Name {
		case "broker.session.timeout.ms", "broker.heartbeat.interval.ms":
			return 0, l.Refuse(place, "this property applies only to KRaft; for a ZooKeeper cluster, set "+zooKeeperSession)
		case zooKeeperSession:
			var err error
			if session, err = strconv.ParseInt(kv.Value, 10, 32); err != nil || session < 300 {
				return 0, l.Refuse(place+"=", zooKeeperSession+" must be a whole number of at least 300")
			}
		}
	}
	return session, nil
}

// releaseHint says what to write for a release that is not simulated.
func releaseHint(text string) string {
	var major, minor int
	_, _ = fmt.Sscanf(text, "%d.%d", &major, &minor) // what is not a number gets no hint
	switch {
	case major == 7 || major == 8:
		return fmt.Sprintf("; Confluent Platform %d.%d has Kafka %d.%d", major, minor, major-4, minor)
	case major > 0 && major < 3:
		return "; for an older cluster 3.6 is the nearest. Give Java producers before 3.0 their defaults, acks: 1 and enable.idempotence: false"
	case major == 3 && minor < 6:
		return "; for an older cluster 3.6 is the nearest"
	}
	return ""
}

// checkGroupProtocol refuses a member of a consumer or share group if cluster.release never serves one.
func (l *loader) checkGroupProtocol(s *Scenario, place, what, since string) *yamltree.Error {
	release := &s.Cluster.Brokers.Settings.Release
	upgraded := slices.ContainsFunc(s.Timeline, func(e Event) bool { return e.Upgrade().Software != "" })
	if s.Cluster.Release == "" || upgraded || !release.Before(since) {
		return nil
	}
	return l.Refuse(place, fmt.Sprintf("%s needs brokers of Kafka %s or later, and cluster.release is %s", what, since, release))
}

// EverFollowsKafkaBefore reports whether nodes follow the rules of an Apache Kafka release older than another at some time of the run.
func (s *Scenario) EverFollowsKafkaBefore(release string) bool {
	return s.BehavesAsKafka() && slices.ContainsFunc(s.releases(), func(r config.Release) bool { return r.Before(release) })
}

// releaseWarnings names the topics whose unclean.leader.election.enable the cluster's release ignores.
func (s *Scenario) releaseWarnings() []string {
	var names []string
	for i := range s.Topics {
		if s.Topics[i].Settings.UncleanLeaderElection {
			names = append(names, s.Topics[i].Name)
		}
	}
	if b := &s.Cluster.Brokers.Settings; len(names) > 0 && !b.ElectsUncleanLeaders() {
		return []string{fmt.Sprintf("Under KRaft, Kafka %s does not act on unclean.leader.election.enable, so partitions of %s stay offline "+
			"until an in-sync replica returns. Kafka 3.9 does, and so does a ZooKeeper cluster (cluster.metadata).", &b.Release, yamltree.ListNames(names))}
	}
	return nil
}
