package spec

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// ObjectStore describes the object store of tiered storage. docs/cluster/tiered-storage.md has the sources of the defaults.
type ObjectStore struct {
	Latency       time.Duration `key:"latency" default:"20ms" min:"1ms" max:"1m" doc:"Mean time of a read or a deletion, without its bytes. Each request draws its own time, within a third of the mean."`
	UploadLatency time.Duration `key:"upload_latency" default:"150ms" min:"1ms" max:"1m" doc:"The same for an upload."`
	Bandwidth     Size          `key:"bandwidth" per:"second" default:"85MB" min:"1kB" max:"1TiB" doc:"Throughput of each request, such as 50MB/s. A broker's requests also share its network interface."`
	Timeout       time.Duration `key:"timeout" default:"30s" min:"10ms" max:"1h" doc:"A broker gives up a request that makes no progress for this long."`
}

const (
	tieringSwitch = "remote.log.storage.system.enable"
	needsTiering  = "needs " + tieringSwitch + ": true in cluster.brokers.config"
)

// HasObjectStore reports whether the brokers have tiered storage.
func (c *Cluster) HasObjectStore() bool { return c.Brokers.Settings.Tiering.Enabled }

// IsTiered reports whether a topic has tiered storage at any time of the run.
func (s *Scenario) IsTiered(t *Topic) bool {
	return slices.ContainsFunc(s.SettingsOf(t), func(x *config.Topic) bool { return x.Tiering.Enabled })
}

// HasTieredTopic reports whether any topic IsTiered.
func (s *Scenario) HasTieredTopic() bool {
	return s.Cluster.HasObjectStore() && slices.ContainsFunc(s.Topics, func(t Topic) bool { return s.IsTiered(&t) })
}

// RemoteMetadataMinISR is the lowest min.insync.replicas that __remote_log_metadata can have. Before Kafka 4.3 that topic has the
// brokers' default.
func (s *Scenario) RemoteMetadataMinISR() int {
	b := &s.Cluster.Brokers.Settings
	if s.EverFollowsKafkaBefore("4.3") {
		return int(min(b.TopicDefaults.MinInsyncReplicas, b.Tiering.TopicMinISR))
	}
	return int(b.Tiering.TopicMinISR)
}

// checkObjectStore refuses a store that no broker would use, or that only some brokers would.
func (l *loader) checkObjectStore(c *Cluster) *yamltree.Error {
	if l.Has("cluster/object_store") && !c.HasObjectStore() {
		return l.Refuse("cluster/object_store", "object_store "+needsTiering)
	}
	for i := range c.Brokers.Overrides {
		if place := fmt.Sprintf("cluster/brokers/overrides[%d]/config//%s", i, tieringSwitch); l.Has(place) {
			return l.Refuse(place, "every node must agree on "+tieringSwitch+"; set it in cluster.brokers.config")
		}
	}
	return nil
}

// checkTiering applies the controller's rules to the settings that the properties at a path give a topic.
func (l *loader) checkTiering(c *Cluster, t *config.Topic, wasTiered bool, path string) *yamltree.Error {
	if err := t.CheckTiering(wasTiered); err != nil {
		return propertyError(l.Decoder, path, err)
	}
	if !t.Tiering.Enabled || wasTiered || l.Failed("cluster") {
		return nil
	}
	const prefix = "rlmm.config.remote.log.metadata.topic."
	b, place := &c.Brokers.Settings.Tiering, path+"//"+config.RemoteStorageProperty
	hasSeveralDisks := func(n Node) bool { return !n.Controller && c.Machine(n).Disks.Count > 1 }
	switch {
	case !c.HasObjectStore():
		return l.Refuse(place, "a tiered topic "+needsTiering)
	case c.Brokers.Settings.TieringNeedsOneDisk() && slices.ContainsFunc(c.Nodes(), hasSeveralDisks):
		return l.Refuse(place, "before Kafka 3.8 a broker with tiered storage does not start with several log directories; "+
			"give each broker disks.count: 1, or set a later cluster.release")
	case b.TopicReplicationFactor > c.brokerCount():
		return l.Refuse(place, fmt.Sprintf("%s needs %d replicas, which is more than there are brokers; set %sreplication.factor: %d "+
			"in cluster.brokers.config", remotelog.Topic, b.TopicReplicationFactor, prefix, c.brokerCount()))
	}
	return nil
}

// checkAlteredTiering applies the changes of each topic in the order of their times, because a rule may span several events.
func (l *loader) checkAlteredTiering(s *Scenario) *yamltree.Error {
	var events []*Event
	for e, keys := range eventsOf[*AlterConfig](s) {
		if keys.Topic != "" {
			events = append(events, e)
		}
	}
	slices.SortStableFunc(events, func(a, b *Event) int { return cmp.Compare(a.At, b.At) })
	current := map[string]*config.Topic{} // only looked up
	for _, e := range events {
		keys := As[AlterConfig](e.Action)
		before, path := cmp.Or(current[keys.Topic], &s.Topic(keys.Topic).Settings), s.pathOf(e)+"/config"
		after, wrong := config.ParseTopic(keys.Config, *before)
		if wrong != nil {
			return propertyError(l.Decoder, path, wrong)
		}
		if err := l.checkTiering(&s.Cluster, &after, before.Tiering.Enabled, path); err != nil {
			return err
		}
		current[keys.Topic] = &after
	}
	return nil
}

// ReadTime is about how long the store takes for one partition of a consumer's fetch.
func (o ObjectStore) ReadTime(c *Consumer) time.Duration {
	bytes := min(c.Settings.MaxPartitionFetchBytes, c.Settings.FetchMaxBytes)
	return o.Latency + time.Duration(float64(bytes)/float64(o.Bandwidth)*float64(time.Second))
}

// DiscardsRemoteRead reports whether a broker gives up a consumer's read from the store that takes so long.
func DiscardsRemoteRead(b *config.Broker, c *Consumer, took time.Duration) bool {
	wait, _ := b.RemoteFetchWait(c.Settings.FetchMaxWaitMillis)
	return b.Behavior.IsKafka() && took.Milliseconds() >= wait
}

// tieringWarnings names the properties of tiered storage that the cluster's release does not have.
func (s *Scenario) tieringWarnings() (warnings []string) {
	if !s.HasTieredTopic() {
		return nil
	}
	b := &s.Cluster.Brokers.Settings
	check := func(properties []KV, effect string) {
		for _, kv := range properties {
			if since, lacks := b.LacksTieringProperty(kv.Name); lacks {
				warnings = lists.AppendNew(warnings, fmt.Sprintf("Kafka %s %s %s, which needs Kafka %s.", &b.Release, effect, kv.Name, since))
			}
		}
	}
	check(s.Cluster.Brokers.Config, "ignores")
	for i := range s.Topics {
		check(s.Topics[i].Config, "would refuse a topic with")
	}
	return warnings
}
