package size

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// This file decides which topics a search may tier, and what the object store then holds.

const (
	brokerConfig  = "cluster.brokers.config."
	metadataTopic = "rlmm.config.remote.log.metadata.topic."
	// partBytes is the assumed size of the parts of an upload, which is the least that S3 takes. putsPerSegment are further requests:
	// the start and the end of the upload, the indexes and a manifest.
	partBytes, putsPerSegment = 5 << 20, 4
)

// whyNoTiering returns a sentence if the platform has no tiered storage for this cluster, and else "".
func (z *sizer) whyNoTiering() string {
	const productionReady = "3.9" // KIP-405. No release has a minor version of two digits.
	release := z.scenario.Cluster.Release
	switch {
	case z.service.ObjectStore == nil:
		return "The prices have none for an object store (object_store)."
	case z.isMigration(), z.scenario.Cluster.HasObjectStore():
	case isMSK(z.service) && !mskrules.OffersTiering("", z.Release):
		return fmt.Sprintf("MSK has no tiered storage for Kafka %s.", z.Release)
	case !isMSK(z.service) && release != "" && release < productionReady:
		return "Tiered storage is ready for production from Kafka " + productionReady + " on."
	}
	return ""
}

// withTiering returns a demand in which each topic is tiered whose disks that would relieve, or nil if there is no such topic.
func (z *sizer) withTiering(d *demand) *demand {
	if z.NoTiering || z.whyNoTiering() != "" {
		return nil
	}
	var changes changeList
	var names []string
	worthwhile := d.keptBytes() / float64(len(d.scenario.Topics)) / 100 // all smaller topics together hold less than 1 %
	for i := range d.scenario.Topics {
		t := &d.scenario.Topics[i]
		properties := z.tieringOf(t)
		local := z.averageShare() * d.written[t.Name] * z.localRetention().Seconds()
		if properties == nil || float64(d.retained[t.Name])-local <= worthwhile {
			continue
		}
		names = append(names, t.Name)
		for _, kv := range properties {
			changes.set(spec.OfTopic.Named(t.Name).Config(kv.Name).String(), kv.Value)
		}
	}
	if names == nil {
		return nil
	}
	return d.tiering(names, append(d.switchOn(), changes...))
}

func (z *sizer) localRetention() time.Duration {
	return cmp.Or(z.LocalRetention, capacity.LocalRetentionUsual)
}

// tieringOf returns the properties that tier a topic, or nil if it has a local retention already, or cannot have one.
func (z *sizer) tieringOf(t *spec.Topic) (properties []spec.KV) {
	s, local := &t.Settings, z.localRetention().Milliseconds()
	set := func(name string, value int64) {
		properties = append(properties, spec.KV{Name: name, Value: fmt.Sprint(value)})
	}
	isShort := s.RetentionMillis >= 0 && s.RetentionMillis <= local
	if t.Implied || isShort || hasRemotePart(s) {
		return nil
	}
	set("local.retention.ms", local)
	if !s.Tiering.Enabled {
		properties = slices.Insert(properties, 0, spec.KV{Name: config.RemoteStorageProperty, Value: "true"})
	}
	if s.SegmentBytes > mskrules.TieredSegmentBytes || s.SegmentBytes < mskrules.TieredMinimum("segment.bytes") {
		set("segment.bytes", mskrules.TieredSegmentBytes) // only closed segments leave the disks, and each costs requests
	}
	if isMSK(z.service) {
		retention, isOffered := z.retentionOnMSK(s)
		if !isOffered {
			return nil
		}
		if stated := (spec.KV{Name: "retention.ms", Value: fmt.Sprint(retention)}); !slices.Contains(t.Config, stated) {
			properties = append(properties, stated) // MSK wants it on the topic
		}
	}
	if tiered, err := config.ParseTopic(properties, *s); err != nil || tiered.CheckTiering(false) != nil {
		return nil
	}
	return properties
}

// retentionOnMSK raises only the retention of a stated load to MSK's minimum. Otherwise three days would cost less than two.
func (z *sizer) retentionOnMSK(s *config.Topic) (millis int64, isOffered bool) {
	millis = s.RetentionMillis
	if millis >= 0 {
		millis = max(millis, mskrules.TieredRetentionMin.Milliseconds())
	}
	return millis, s.SegmentMillis >= mskrules.TieredMinimum("segment.ms") && (millis == s.RetentionMillis || z.AssumesClients)
}

func hasRemotePart(s *config.Topic) bool {
	return s.LocalRetention() != config.AgeAndSize{Millis: s.RetentionMillis, Bytes: s.RetentionBytes}
}

// switchOn gives the brokers tiered storage, with a metadata topic that fits the smallest cluster and outlasts a zone.
func (d *demand) switchOn() (l changeList) {
	if d.scenario.Cluster.HasObjectStore() {
		return nil
	}
	settings := &d.scenario.Cluster.Brokers.Settings.Tiering
	replicas := min(settings.TopicReplicationFactor, int64(d.brokersMin()), int64(len(brokersOf(d.scenario))))
	inSync := max(1, min(settings.TopicMinISR, replicasLeft(replicas, len(d.zones))))
	l.set(brokerConfig+capacity.TieringSwitch, "true")
	l.update(brokerConfig+metadataTopic+"replication.factor", settings.TopicReplicationFactor, replicas, fmt.Sprint(replicas))
	l.update(brokerConfig+metadataTopic+"min.isr", settings.TopicMinISR, inSync, fmt.Sprint(inSync))
	return l
}

// tiering returns the demand after the changes that tier some topics, or nil if the loader refuses them.
func (d *demand) tiering(topics []string, changes changeList) *demand {
	s, err := withChanges(d.scenario, changes)
	if err != nil {
		return nil
	}
	tiered := *d
	tiered.scenario, tiered.tieringChanges = s, changes
	tiered.retained, tiered.remote = maps.Clone(d.retained), maps.Clone(d.remote)
	before, after := capacity.Kept(d.scenario), capacity.Kept(s)
	for _, name := range topics {
		ofHistory := float64(d.retained[name] - before[name]) // by which a measured size differs from the load's arithmetic
		tiered.retained[name], tiered.remote[name] = after[name], max(0, capacity.TierOf(s, s.Topic(name)).Remote+ofHistory)
	}
	return &tiered
}

// of returns the demand that a candidate has to carry.
func (d *demand) of(c *candidate) *demand {
	if c.addsTiering {
		return d.tiered
	}
	return d
}

// keptBytes is one copy of all that the retention keeps, on the brokers or in the object store.
func (d *demand) keptBytes() (sum float64) {
	for _, t := range d.scenario.Topics {
		sum += max(float64(d.retained[t.Name]), d.remote[t.Name])
	}
	return sum
}

// storeUsage has no headroom, because a store bills only what it holds.
func (z *sizer) storeUsage(d *demand) (u price.StoreUsage) {
	for i := range d.scenario.Topics {
		if t := &d.scenario.Topics[i]; t.Settings.Uploads() {
			u.Bytes += d.remote[t.Name]
			u.Puts += putsPerSegment*capacity.TierOf(d.scenario, t).Segments + z.averageShare()*d.written[t.Name]/partBytes
		}
	}
	return u
}

// addTieredCandidates adds none unless tiering lowers the cheapest bill by 2 %, so that a short retention costs no simulation.
func (x *search) addTieredCandidates() {
	const worthTiering = 1.02
	if x.demand.tiered == nil {
		return
	}
	tiered, ruledOut := x.candidatesFor(x.demand.tiered)
	if len(tiered) == 0 || len(x.candidates) > 0 && worthTiering*tiered[0].cost >= x.candidates[0].cost {
		return
	}
	for _, c := range tiered {
		c.addsTiering = true
	}
	x.candidates, x.ruledOut = append(x.candidates, tiered...), x.ruledOut+ruledOut
	slices.SortStableFunc(x.candidates, func(a, b *candidate) int { return cmp.Compare(a.cost, b.cost) })
}

// tieredProperties returns the further properties of a stated load's topic. On a cluster that is tiered today, the topic is tiered too,
// and keeps as much on the brokers as the longest local retention in the files.
func (st *statement) tieredProperties(s *spec.Scenario) string {
	isTiered := s.Cluster.HasObjectStore() && (s.Cluster.Tiered || capacity.HasUploads(s))
	ofFiles := max(0, s.Cluster.Brokers.Settings.TopicDefaults.Tiering.LocalRetentionMillis)
	for _, t := range s.Topics {
		if t.Settings.Uploads() {
			ofFiles = max(ofFiles, t.Settings.Tiering.LocalRetentionMillis)
		}
	}
	local := cmp.Or(st.LocalRetention.Milliseconds(), ofFiles, capacity.LocalRetentionUsual.Milliseconds())
	isRefused := s.Cluster.ManagedBy == spec.ByMSK && st.Retention < mskrules.TieredRetentionMin
	if !isTiered || isRefused || local >= st.Retention.Milliseconds() {
		return ""
	}
	return fmt.Sprintf(", remote.storage.enable: true, local.retention.ms: %d, local.retention.bytes: -2", local)
}
