package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/cmd/internal/survey"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The loader's limits. Past them the quietest topics are left out.
const (
	topicsMax     = 10_000
	partitionsMax = 10_000
	replicasMax   = 100_000
)

type topic struct {
	name string
	// replicas has the scenario's broker numbers for each partition, the preferred leader first.
	replicas        [][]int
	config          []config.KV
	settings        config.Topic
	stored, written survey.Volume
	// history is the bytes that the topic begins with; 0 for none.
	history int64
}

func (t *topic) replicationFactor() int { return len(t.replicas[0]) }

func (t *topic) compacted() bool { return (&scenarios.Topic{Settings: t.settings}).Compacted() }

func (m *model) addTopics() {
	var reserved, tooLarge, moving, behind []string
	var all []*topic
	for _, detail := range m.after.Metadata.Topics.Sorted() {
		switch {
		case detail.IsInternal:
		case strings.HasPrefix(detail.Topic, "__"):
			reserved = append(reserved, detail.Topic)
		case len(detail.Partitions) > partitionsMax:
			tooLarge = append(tooLarge, detail.Topic)
		default:
			t := &topic{name: detail.Topic, stored: m.after.Stored(detail.Topic), written: m.after.WrittenSince(m.before, detail.Topic)}
			if m.place(t, detail.Partitions.Sorted()) {
				moving = append(moving, t.name)
			}
			if slices.ContainsFunc(detail.Partitions.Sorted(), func(p kadm.PartitionDetail) bool { return p.Leader < 0 || len(p.ISR) < len(p.Replicas) }) {
				behind = append(behind, t.name)
			}
			all = append(all, t)
		}
	}
	slices.SortStableFunc(all, func(a, b *topic) int { return cmp.Compare(b.written.Records.Value, a.written.Records.Value) })
	replicas := 0
	for _, t := range all {
		if n := len(t.replicas) * t.replicationFactor(); replicas+n <= replicasMax && len(m.topicList) < topicsMax {
			replicas += n
			m.topicList = append(m.topicList, t)
		} else {
			tooLarge = append(tooLarge, t.name)
		}
	}
	if len(m.topicList) == 0 {
		example := &topic{name: "example"}
		for partition := range m.nodes {
			var brokers []int
			for i := range min(len(m.nodes), 3) {
				brokers = append(brokers, 1+(partition+i)%len(m.nodes))
			}
			example.replicas = append(example.replicas, brokers)
		}
		m.topicList = append(m.topicList, example)
		m.guess("The cluster has no topic that this user may see, so the scenario has a placeholder topic named example.")
	}
	slices.SortFunc(m.topicList, func(a, b *topic) int { return strings.Compare(a.name, b.name) })
	m.omit("Topics whose names a scenario reserves", reserved)
	m.omit("Topics past a scenario's limits of topics, partitions or replicas", tooLarge)
	m.omit("The extra replicas of topics whose partitions have different numbers of them, as during a reassignment", moving)
	m.omit("That replicas are out of sync or offline now; the scenario begins healthy. Topics", behind)
	m.addTopicConfigs()
}

// place copies the replica placement, and reports whether it had to cut any partition's list.
func (m *model) place(t *topic, partitions []kadm.PartitionDetail) (cut bool) {
	factor := len(m.nodes)
	for _, p := range partitions {
		factor = min(factor, len(p.Replicas))
	}
	for _, p := range partitions {
		brokers := make([]int, factor)
		for i := range brokers {
			brokers[i] = number(m.nodes, p.Replicas[i])
		}
		t.replicas, cut = append(t.replicas, brokers), cut || len(p.Replicas) > factor
	}
	return cut
}

func (m *model) addTopicConfigs() {
	var unread, refused, lowered []string
	parse := func(properties []config.KV) (config.Topic, error) {
		return config.ParseTopic(properties, m.settings.TopicDefaults)
	}
	for _, t := range m.topicList {
		own, ok := m.topics[t.name]
		if !ok && m.after.Metadata.Topics.Has(t.name) {
			unread = append(unread, t.name)
		}
		properties := selected(own, func(_ string, p survey.Property) bool {
			// What a topic inherits is in the brokers' properties, if those could be read.
			return p.Source == kmsg.ConfigSourceDynamicTopicConfig || len(m.brokers) == 0 && p.Source != kmsg.ConfigSourceDefaultConfig
		})
		var names []string
		t.config, t.settings, names = accepted(properties, parse)
		refused = append(refused, names...)
		if factor := int64(t.replicationFactor()); t.settings.MinInsyncReplicas > factor {
			t.config = setProperty(t.config, "min.insync.replicas", factor)
			lowered = append(lowered, t.name)
		}
	}
	m.omit("The properties of these topics, which could not be read", unread)
	m.omit("Topic properties that the simulator does not model", refused)
	if len(lowered) > 0 {
		m.guess("min.insync.replicas was above the replication factor and is lowered to it, as current brokers do: %s.", nameList(lowered))
	}
}

// The range of a record's size in a scenario, and the size of one that could not be measured.
const (
	recordBytesMin     = 32
	recordBytesDefault = 1 << 10
	// recordBytesMax leaves room for a batch's header in the producer's default max.request.size.
	recordBytesMax = 1<<20 - batchOverhead
	batchOverhead  = 256
)

// recordBytes is the average stored size of the records in the sample or else in the log.
func (t *topic) recordBytes() (bytes int64, measured bool) {
	bytes = recordBytesDefault
	for _, v := range []survey.Volume{t.stored, t.written} {
		if v.Records.Value > 0 && v.Bytes.Value > 0 && v.Bytes.Missing == v.Records.Missing {
			bytes, measured = v.Bytes.Value/v.Records.Value, true
		}
	}
	limit := min(t.settings.MaxMessageBytes, t.settings.SegmentBytes) - batchOverhead
	return max(min(bytes, recordBytesMax, limit), recordBytesMin), measured
}

// The loader's limits for all history together.
const (
	historySegmentsMax = 100_000
	historyRecordsMax  = 200_000_000_000
	historyBytesMax    = 100 << 40
	// historyBytesMin is too little to matter for a recovery, and would only make the file longer.
	historyBytesMin = 1 << 20
)

// addHistory gives each topic the size that its log has.
func (m *model) addHistory() {
	var unknown, unsupported []string
	var segments, records int64
	for _, t := range m.topicList {
		if t.stored.Bytes.Missing > 0 {
			unknown = append(unknown, t.name)
		}
		size, partitions := roundDown(t.stored.Bytes.Value), int64(len(t.replicas))
		recordBytes, _ := t.recordBytes()
		if size < max(historyBytesMin, partitions*recordBytes) {
			continue
		}
		if limit := t.settings.RetentionBytes; limit >= 0 && size/partitions-t.settings.SegmentBytes > limit {
			size = roundDown(partitions * (limit + t.settings.SegmentBytes)) // the brokers are about to delete the rest
		}
		planned := scenarios.Topic{Partitions: partitions, Settings: t.settings, History: scenarios.History{Size: scenarios.Size(size)}}
		ownSegments := size / max(planned.HistorySegmentBytes(), recordBytes) * int64(t.replicationFactor())
		shared := slices.ContainsFunc(m.consumers, func(c consumer) bool { return c.share && slices.Contains(c.topics, t.name) })
		if t.compacted() || shared || size > historyBytesMax || segments+ownSegments > historySegmentsMax || records+size/recordBytes > historyRecordsMax {
			unsupported = append(unsupported, t.name)
			continue
		}
		t.history, segments, records = size, segments+ownSegments, records+size/recordBytes
	}
	m.omit("Some or all of the size of these topics, which could not be read", unknown)
	m.omit("The existing records of topics that are compacted, read by a share group, or past a scenario's limits", unsupported)
}

// roundDown keeps three significant digits.
func roundDown(n int64) int64 {
	scale := int64(1)
	for n/scale >= 1000 {
		scale *= 10
	}
	return n / scale * scale
}
