package spec

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// State is the state store of a group's members.
type State struct {
	Size        Size   `key:"size" need:"yes" min:"1kB" max:"10TiB" doc:"Bytes of the changelog, for all partitions together."`
	Volume      string `key:"volume" default:"ephemeral" enum:"ephemeral|persistent" doc:"persistent: a process finds the state of the one that it replaces, as in a StatefulSet."`
	RestoreRate Size   `key:"restore_rate" per:"second" default:"50MB" min:"10kB" max:"100GB" doc:"How fast one member writes restored records into its store. The brokers' disks and the network can make it slower."`
	MessageSize Size   `key:"message_size" bare:"yes" default:"1KiB" min:"32B" max:"512KiB" doc:"Bytes of a record in the changelog."`
	Updates     PPM    `key:"updates" default:"100%" doc:"The share of processed records that change the state, and so write to the changelog."`
}

// StreamsSettings are the properties of Kafka Streams that its consumer does not have.
type StreamsSettings struct {
	Standbys, WarmupsMax, AcceptableLag, ProbeMillis int64
	TransactionTimeoutMillis                         int64 // without copy_to
	ExactlyOnce                                      bool
}

// Values of the keys volume and on_error.
const (
	PersistentVolume = "persistent"
	ExitOnError      = "exit"
)

// Probed reports whether the consumers have a liveness probe.
func (c *Consumer) Probed() bool { return c.LivenessProbe.KillUnlessServingAfter > 0 }

// Changelog is the name of the topic that has the state of a consumer's group.
func (c *Consumer) Changelog() string { return c.Group + "-changelog" }

// WritesChangelog reports whether the consumers have a state that changes.
func (c *Consumer) WritesChangelog() bool { return c.State != nil && c.State.Updates > 0 }

// StateTransactionTimeout bounds the transactions in which Kafka Streams changes its state; 0 without exactly-once processing.
func (c *Consumer) StateTransactionTimeout() time.Duration {
	switch {
	case !c.Streams.ExactlyOnce:
		return 0
	case c.CopiesOnce():
		return time.Duration(c.CopyProducer().TransactionTimeoutMillis) * time.Millisecond
	}
	return time.Duration(c.Streams.TransactionTimeoutMillis) * time.Millisecond
}

// Writes reports whether the consumers write their copies or their state to a topic.
func (c *Consumer) Writes(topic string) bool {
	return c.CopyTo == topic || c.WritesChangelog() && c.Changelog() == topic
}

// KeepsSession reports whether the consumers close without leaving their group.
func (c *Consumer) KeepsSession() bool {
	if c.LeaveGroup == nil {
		return c.Settings.Library.Streams
	}
	return !*c.LeaveGroup
}

// RestoreTime is how long one member needs for the whole state, if nothing but its restore_rate limits it.
func (c *Consumer) RestoreTime() time.Duration {
	if c.State == nil {
		return 0
	}
	return time.Duration(c.State.Size*1000/c.State.RestoreRate) * time.Millisecond
}

// takeStreamsProperties reads the properties of Kafka Streams, and returns those of its consumer.
func (l *loader) takeStreamsProperties(c *Consumer, written []KV, path string) (own []KV, err *yamltree.Error) {
	c.Streams = StreamsSettings{WarmupsMax: 2, AcceptableLag: 10_000, ProbeMillis: 600_000, ExactlyOnce: c.CopyMode == ExactlyOnce}
	c.Streams.TransactionTimeoutMillis = 10_000
	commitMillis, threads := int64(30_000), int64(1)
	numbers := map[string]struct {
		value *int64
		least int64
	}{
		"num.standby.replicas": {&c.Streams.Standbys, 0}, "max.warmup.replicas": {&c.Streams.WarmupsMax, 1},
		"acceptable.recovery.lag": {&c.Streams.AcceptableLag, 0}, "probing.rebalance.interval.ms": {&c.Streams.ProbeMillis, 60_000},
		"commit.interval.ms": {&commitMillis, 0}, "num.stream.threads": {&threads, 1},
		"transaction.timeout.ms": {&c.Streams.TransactionTimeoutMillis, 1},
	}
	for _, kv := range written {
		place := path + "/config//" + kv.Name + "="
		number, isNumber := numbers[kv.Name]
		switch {
		case isNumber:
			value, problem := strconv.ParseInt(kv.Value, 10, 64)
			if problem != nil || value < number.least {
				return nil, l.Refuse(place, fmt.Sprintf("%s must be a whole number of at least %d", kv.Name, number.least))
			}
			*number.value = min(value, math.MaxInt32)
			if threads > 1 {
				return nil, l.Refuse(place, "each simulated member is one stream thread; remove this property, and set count to the number of threads")
			}
		case kv.Name == "application.id":
			own = append(own, KV{Name: "group.id", Value: kv.Value})
		case kv.Name == "processing.guarantee":
			err = cmp.Or(err, l.checkProcessingGuarantee(c, kv.Value, place))
		case kv.Name == "partition.assignment.strategy", kv.Name == "group.protocol" && kv.Value != "classic":
			return nil, l.Refuse(place, "kafka-streams is simulated with the classic protocol and its own assignor; remove "+kv.Name)
		default:
			own = append(own, kv)
		}
	}
	if c.Streams.ExactlyOnce {
		own = withDefaults(own, KV{Name: "isolation.level", Value: "read_committed"}, KV{Name: "enable.auto.commit", Value: "false"})
	}
	return withDefaults(own,
		KV{Name: "auto.offset.reset", Value: "earliest"}, KV{Name: "max.poll.records", Value: "1000"},
		KV{Name: "auto.commit.interval.ms", Value: strconv.FormatInt(commitMillis, 10)},
		KV{Name: "partition.assignment.strategy", Value: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"}), err
}

func (l *loader) checkProcessingGuarantee(c *Consumer, value, place string) *yamltree.Error {
	c.Streams.ExactlyOnce = value == "exactly_once_v2"
	switch {
	case !c.Streams.ExactlyOnce && value != AtLeastOnce:
		return l.Refuse(place, "processing.guarantee is at_least_once or exactly_once_v2")
	case !strings.HasPrefix(value, c.CopyMode):
		return l.Refuse(place, "processing.guarantee contradicts copy_mode; remove one of them")
	}
	return nil
}

// addChangelogs gives each group with state its changelog. A topic of that name in the file keeps its replicas and its config.
func (l *loader) addChangelogs(s *Scenario) *yamltree.Error {
	for i := range s.Workload.Consumers {
		c, path := &s.Workload.Consumers[i], fmt.Sprintf("workload/consumers[%d]/state", i)
		if c.State == nil {
			continue
		}
		if err := l.checkState(s, c, path); err != nil {
			return err
		}
		if s.Topic(c.Changelog()) == nil {
			t := Topic{Name: c.Changelog(), Implied: true, ReplicationFactor: s.Topic(c.Topics[0]).ReplicationFactor}
			t.Config = []KV{{Name: "cleanup.policy", Value: "compact"}}
			if err := l.checkTopicConfig(s, &t, path); err != nil {
				return err
			}
			s.Topics = append(s.Topics, t)
			l.topics = nil
		}
		t := s.Topic(c.Changelog())
		t.Partitions = 0
		for _, name := range c.Topics {
			t.Partitions = max(t.Partitions, s.Topic(name).Partitions)
		}
		t.History = History{Size: max(c.State.Size, Size(t.Partitions)*c.State.MessageSize), MessageSize: c.State.MessageSize}
	}
	return nil
}

func (l *loader) checkState(s *Scenario, c *Consumer, path string) *yamltree.Error {
	differs := func(o Consumer) bool {
		same := o.State != nil && o.State.Size == c.State.Size && o.Client == c.Client && slices.Equal(o.Topics, c.Topics)
		return o.Group == c.Group && !same
	}
	switch {
	case !legalTopic(c.Changelog()):
		return l.Refuse(path, "the group names its changelog, so its name may have only letters, digits, dots, dashes and underscores")
	case slices.ContainsFunc(s.Workload.Consumers, differs):
		return l.Refuse(path, "all consumers of group "+c.Group+" must have the same client, topic and size of state")
	case c.State.Volume == PersistentVolume && s.surge(c) > 0:
		return l.Refuse(path+"/volume", "with surge, the old process still has the volume when the new one starts; remove surge or volume")
	}
	return nil
}

// OutgrowsChangelog reports whether the timeline gives a source of a Kafka Streams application more partitions than its changelog.
func (s *Scenario) OutgrowsChangelog(c *Consumer) bool {
	return c.State != nil && c.Settings.Library.Streams && slices.ContainsFunc(c.Topics, func(name string) bool {
		return s.PartitionsEver(s.Topic(name)) > s.PartitionsEver(s.Topic(c.Changelog()))
	})
}
