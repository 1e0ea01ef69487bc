package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Assignment lists the broker ids of each partition's replicas, the preferred leader first.
type Assignment [][]int32

// History is the records that a topic holds when the scenario begins.
type History struct {
	Size        Size          `key:"size" need:"yes" min:"1kB" max:"100TiB" doc:"Bytes of the whole topic, one copy, spread evenly over its partitions."`
	MessageSize Size          `key:"message_size" bare:"yes" min:"32B" max:"16MiB" doc:"Bytes of a record's value; 1KiB without this key."`
	Age         time.Duration `key:"age" min:"1s" max:"8760h" doc:"Age of the oldest record; the others follow evenly up to the start. Without this key it is an hour, or retention.ms if that is less."`
}

const (
	historyMessageDefault = 1 << 10
	historyAgeDefault     = time.Hour
	// The brokers and checkers keep a little for each segment and for each 65,536 offsets.
	historySegmentsMax = 100_000
	historyObjectsMax  = 300_000
	historyRecordsMax  = 200_000_000_000
)

// HasHistory tells whether any topic begins with records.
func (s *Scenario) HasHistory() bool {
	return slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.History.Size > 0 })
}

// InitialHistory returns the topic's history with the defaults filled in.
func (t *Topic) InitialHistory() History {
	h := t.History
	h.MessageSize = cmp.Or(h.MessageSize, historyMessageDefault)
	if h.Age == 0 {
		h.Age = historyAgeDefault
		if ms := t.Settings.RetentionMillis; ms >= 0 && ms < h.Age.Milliseconds() {
			h.Age = time.Duration(max(ms, 1)) * time.Millisecond
		}
	}
	return h
}

// HistorySegmentBytes is how large the full segments of the topic's history are: segment.bytes, or
// what a partition has received within segment.ms.
func (t *Topic) HistorySegmentBytes() int64 {
	h := t.InitialHistory()
	rolls := max(1, h.Age.Milliseconds()/t.Settings.SegmentMillis)
	if rolls == 1 {
		return t.Settings.SegmentBytes
	}
	return max(1, min(t.Settings.SegmentBytes, int64(h.Size)/t.Partitions/rolls))
}

// LocalHistoryBytes is about how much of one copy of the history lies on the brokers. The rest is only in the object store.
func (t *Topic) LocalHistoryBytes() int64 {
	h, kept := t.InitialHistory(), t.Settings.LocalRetention()
	if !t.Settings.Uploads() {
		return int64(h.Size)
	}
	bytes := float64(h.Size)
	if kept.Millis >= 0 {
		bytes *= float64(kept.Millis) / float64(h.Age.Milliseconds())
	}
	if kept.Bytes >= 0 {
		bytes = min(bytes, float64(kept.Bytes)*float64(t.Partitions))
	}
	partlyExpired := t.Partitions * t.HistorySegmentBytes() / 2 // retention removes only whole segments
	return int64(min(bytes+float64(partlyExpired), float64(h.Size)))
}

// HistoryObjects is about how many segments of the history lie in the object store.
func (t *Topic) HistoryObjects() int64 {
	if !t.Settings.Uploads() {
		return 0
	}
	return t.historySegments(int64(t.History.Size))
}

func (t *Topic) historySegments(bytes int64) int64 {
	return bytes / max(t.HistorySegmentBytes(), int64(t.InitialHistory().MessageSize))
}

func decodeAssignment(d *yamltree.Decoder, n *yamltree.Node, path string, _ *yamltree.Field, out *Assignment) *yamltree.Error {
	const like = "replicas is a list with a list of brokers for each partition, like [[1, 2, 3], [2, 3, 1]]"
	if n.Kind != yamltree.Sequence || len(n.Values) == 0 {
		return d.FailAt(n, like)
	}
	for p, list := range n.Values {
		d.SetPlace(fmt.Sprintf("%s[%d]", path, p), list)
		if list.Kind != yamltree.Sequence {
			return d.FailAt(list, like)
		}
		var ids []int32
		for i, item := range list.Values {
			d.SetPlace(fmt.Sprintf("%s[%d][%d]", path, p, i), item)
			id, err := strconv.ParseInt(strings.TrimPrefix(item.Text, "broker-"), 10, 32)
			if err != nil {
				return d.FailAt(item, "a replica is a broker's number or name, like 2 or broker-2")
			}
			ids = append(ids, int32(id))
		}
		*out = append(*out, ids)
	}
	return nil
}

func encodeAssignment(a Assignment) *yamltree.Node {
	out := &yamltree.Node{Kind: yamltree.Sequence}
	for _, ids := range a {
		list := &yamltree.Node{Kind: yamltree.Sequence}
		for _, id := range ids {
			list.Values = append(list.Values, yamltree.Text(strconv.Itoa(int(id))))
		}
		out.Values = append(out.Values, list)
	}
	return out
}

// checkTopicStarts checks where topics begin, and with which records.
func (l *loader) checkTopicStarts(s *Scenario) *yamltree.Error {
	var segments, objects, records int64
	for i := range s.Topics {
		t, path := &s.Topics[i], fmt.Sprintf("topics[%d]", i)
		if err := l.checkAssignment(s, t, path+"/replicas"); err != nil {
			return err
		}
		if t.History.Size == 0 {
			continue
		}
		if err := l.checkHistory(s, t, path+"/history"); err != nil {
			return err
		}
		h := t.InitialHistory()
		segments += t.historySegments(t.LocalHistoryBytes()) * t.ReplicationFactor
		objects += t.HistoryObjects()
		records += int64(h.Size / h.MessageSize)
		if segments > historySegmentsMax {
			return l.Refuse(path+"/history/size", fmt.Sprintf(
				"the history has more than %d segments, replicas included: lower its size, or raise segment.bytes or segment.ms", historySegmentsMax))
		}
		if objects > historyObjectsMax {
			return l.Refuse(path+"/history/size", fmt.Sprintf(
				"the history has more than %d segments in the object store: lower its size, or raise segment.bytes", historyObjectsMax))
		}
		if records > historyRecordsMax {
			return l.Refuse(path+"/history/size", "the history has more than 200 billion records: lower its size, or raise its message_size")
		}
	}
	return cmp.Or(l.checkHistoryFits(s), l.checkLags(s))
}

func (l *loader) checkAssignment(s *Scenario, t *Topic, path string) *yamltree.Error {
	if t.Replicas != nil && int64(len(t.Replicas)) != t.Partitions {
		return l.Refuse(path, fmt.Sprintf("replicas lists %d partitions, and the topic has %d", len(t.Replicas), t.Partitions))
	}
	brokers := s.Cluster.brokerCount()
	for p, ids := range t.Replicas {
		if int64(len(ids)) != t.ReplicationFactor {
			return l.Refuse(fmt.Sprintf("%s[%d]", path, p), fmt.Sprintf("partition %d has %d replicas, and replication.factor is %d", p, len(ids), t.ReplicationFactor))
		}
		for i, id := range ids {
			place := fmt.Sprintf("%s[%d][%d]", path, p, i)
			if id < 1 || int64(id) > brokers {
				return l.Refuse(place, fmt.Sprintf("no such broker; the cluster starts with brokers 1 to %d", brokers))
			}
			if slices.Contains(ids[:i], id) {
				return l.Refuse(place, fmt.Sprintf("partition %d names this broker twice", p))
			}
		}
	}
	return nil
}

func (l *loader) checkHistory(s *Scenario, t *Topic, path string) *yamltree.Error {
	h, c := t.InitialHistory(), &t.Settings
	switch {
	case s.HoldsLetters(t.Name):
		return l.Refuse(path, "a dead-letter topic cannot have history")
	case int64(h.Size) < t.Partitions*int64(h.MessageSize):
		return l.Refuse(path+"/size", fmt.Sprintf("size is less than one record of %s for each of the %d partitions", sizeText(h.MessageSize), t.Partitions))
	case int64(h.MessageSize) >= min(c.MaxMessageBytes, c.SegmentBytes):
		return l.Refuse(path+"/message_size", "such a record does not fit the topic's max.message.bytes or segment.bytes")
	case !c.CleanupPolicy.Has(config.CleanupDelete): // retention does not apply
	case c.RetentionMillis >= 0 && h.Age.Milliseconds() > max(c.RetentionMillis, 1):
		return l.Refuse(path+"/age", "age is more than the topic's retention.ms, so the oldest records would be gone: raise retention.ms")
	case c.RetentionBytes >= 0 && int64(h.Size)/t.Partitions-c.SegmentBytes > c.RetentionBytes:
		return l.Refuse(path+"/size", "each partition would have more than retention.bytes and one segment, so the oldest records would be gone")
	}
	for i := range s.Workload.Consumers {
		if r := &s.Workload.Consumers[i]; r.refusesHistoryOf(t) {
			return l.Refuse(path, fmt.Sprintf("%s reads this topic as a share group or with copy_to, "+
				"which cannot be checked on a topic with history; for a backlog, give the consumers a later start_at instead", r.Name))
		}
	}
	if s.recreates(t.Name) {
		return l.Refuse(path, "a topic that the timeline deletes cannot have history; let a producer write the records instead")
	}
	return nil
}

// checkHistoryFits refuses history that is larger than a broker's disk.
func (l *loader) checkHistoryFits(s *Scenario) *yamltree.Error {
	first := slices.IndexFunc(s.Topics, func(t Topic) bool { return t.History.Size > 0 })
	if first < 0 {
		return nil
	}
	brokers := s.Cluster.firstBrokers()
	held := make([]float64, len(brokers))
	for i := range s.Topics {
		if t := &s.Topics[i]; t.History.Size > 0 {
			for b, share := range spreadOf(t, brokers).replica {
				held[b] += share * float64(t.LocalHistoryBytes())
			}
		}
	}
	for b, n := range brokers {
		disks := s.Cluster.Machine(n).Disks
		if each := held[b] / float64(disks.Count); disks.Capacity > 0 && each >= float64(disks.Capacity) {
			return l.Refuse(fmt.Sprintf("topics[%d]/history/size", first),
				fmt.Sprintf("%s would hold %s of history on a disk of %s", n.Name, roundBytes(each), sizeText(disks.Capacity)))
		}
	}
	return nil
}

// placedInZone is the most replicas of one partition that an explicit assignment puts in a zone.
func (s *Scenario) placedInZone(zone string) (most int) {
	nodes := s.Cluster.Nodes()
	for i := range s.Topics {
		for _, ids := range s.Cluster.Placement(&s.Topics[i]) {
			count := 0
			for _, id := range ids {
				if nodes[id-1].Zone == zone {
					count++
				}
			}
			most = max(most, count)
		}
	}
	return most
}

// renameReplicaCounts reads a topic's replicas: 3, as Strimzi writes it, as its replication.factor.
func renameReplicaCounts(topic *yamltree.Node) *yamltree.Node {
	if replicas := topic.Get("replicas"); replicas != nil && replicas.Kind == yamltree.Scalar && topic.Get("replication.factor") == nil {
		return topic.Renamed("replicas", "replication.factor")
	}
	return topic
}
