package streams

import (
	"bytes"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// Topology is what an application consists of: StreamsGroupTopologyValue, in which subtopologies are as
// members tell them. They are sorted by id.
type Topology struct {
	Epoch         int32
	Subtopologies []Subtopology
}

// Subtopology is a part whose tasks need nothing from other parts but repartition topics.
type Subtopology = kmsg.StreamsGroupHeartbeatRequestTopologySubtopology

// newTopology takes in what a member tells, unless that makes no sense.
func newTopology(from *kmsg.StreamsGroupHeartbeatRequestTopology) (*Topology, *modern.Error) {
	t := &Topology{from.Epoch, slices.Clone(from.Subtopologies)}
	slices.SortFunc(t.Subtopologies, func(a, b Subtopology) int { return strings.Compare(a.SubtopologyID, b.SubtopologyID) })
	if t.Epoch < 0 {
		return nil, modern.Refuse(kerr.StreamsInvalidTopologyEpoch, "Topology epoch must be non-negative.")
	}
	for i := range t.Subtopologies {
		s := &t.Subtopologies[i]
		if i > 0 && s.SubtopologyID == t.Subtopologies[i-1].SubtopologyID {
			return nil, modern.Refuse(kerr.StreamsInvalidTopology, "Subtopology %s appears twice.", s.SubtopologyID)
		}
		if len(s.SourceTopics)+len(s.RepartitionSourceTopics) == 0 {
			return nil, modern.Refuse(kerr.StreamsInvalidTopology, "No source topics found for subtopology %s", s.SubtopologyID)
		}
		for _, info := range slices.Concat(s.RepartitionSourceTopics, s.StateChangelogTopics) {
			if info.NumPartitions < 0 {
				return nil, modern.Refuse(kerr.StreamsInvalidTopology, "Topic %s cannot have %d partitions.", info.Topic, info.NumPartitions)
			}
		}
		for _, g := range s.CopartitionGroups {
			if !within(g.SourceTopics, len(s.SourceTopics)) || !within(g.RepartitionSourceTopics, len(s.RepartitionSourceTopics)) {
				return nil, modern.Refuse(kerr.StreamsInvalidTopology, "A copartition group of subtopology %s names topics that are not in the subtopology.", s.SubtopologyID)
			}
		}
	}
	return t, nil
}

func within(indexes []int16, n int) bool {
	return !slices.ContainsFunc(indexes, func(i int16) bool { return i < 0 || int(i) >= n })
}

func (t *Topology) equal(o *Topology) bool { return bytes.Equal(t.AppendTo(nil), o.AppendTo(nil)) }

// sources are the topics that a subtopology reads.
func sources(s *Subtopology) []string {
	return append(slices.Clone(s.SourceTopics), namesOf(s.RepartitionSourceTopics)...)
}

// TopicsOf returns all topics that a subtopology reads, writes and keeps its states in.
func TopicsOf(s *Subtopology) []string {
	return slices.Concat(sources(s), s.RepartitionSinkTopics, namesOf(s.StateChangelogTopics))
}

func namesOf(list []kmsg.TopicInfo) (names []string) {
	for _, info := range list {
		names = append(names, info.Topic)
	}
	return names
}

// Reader returns the subtopology that reads a topic; false if none does. A topic has one at most.
func (t *Topology) Reader(topic string) (id string, ok bool) {
	for i := range t.Subtopologies {
		if s := &t.Subtopologies[i]; slices.Contains(sources(s), topic) {
			id, ok = s.SubtopologyID, true
		}
	}
	return id, ok
}

// required returns all topics that the application reads and keeps its states in, in Java's order.
func (t *Topology) required() []string {
	var lists [][]string
	for i := range t.Subtopologies {
		lists = append(lists, sources(&t.Subtopologies[i]), namesOf(t.Subtopologies[i].StateChangelogTopics))
	}
	return modern.Union(lists)
}

// AppendTo implements modern.Value, as those of all values.
func (t *Topology) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(kbin.AppendInt16(dst, modern.ValueVersion), t.Epoch)
	dst = kbin.AppendCompactArrayLen(dst, len(t.Subtopologies))
	for i := range t.Subtopologies {
		s := &t.Subtopologies[i]
		dst = modern.AppendStrings(kbin.AppendCompactString(dst, s.SubtopologyID), s.SourceTopics)
		dst = appendInfos(modern.AppendStrings(dst, s.SourceTopicRegex), s.StateChangelogTopics)
		dst = appendInfos(modern.AppendStrings(dst, s.RepartitionSinkTopics), s.RepartitionSourceTopics)
		dst = kbin.AppendCompactArrayLen(dst, len(s.CopartitionGroups))
		for _, g := range s.CopartitionGroups {
			for _, indexes := range [...][]int16{g.SourceTopics, g.SourceTopicRegex, g.RepartitionSourceTopics} {
				dst = kbin.AppendCompactArrayLen(dst, len(indexes))
				for _, n := range indexes {
					dst = kbin.AppendInt16(dst, n)
				}
			}
			dst = append(dst, 0)
		}
		dst = append(dst, 0)
	}
	return append(dst, 0)
}

func appendInfos(dst []byte, list []kmsg.TopicInfo) []byte {
	dst = kbin.AppendCompactArrayLen(dst, len(list))
	for _, info := range list {
		dst = kbin.AppendInt32(kbin.AppendCompactString(dst, info.Topic), info.NumPartitions)
		dst = kbin.AppendCompactArrayLen(kbin.AppendInt16(dst, info.ReplicationFactor), len(info.Configs))
		for _, kv := range info.Configs {
			dst = append(kbin.AppendCompactString(kbin.AppendCompactString(dst, kv.Key), kv.Value), 0)
		}
		dst = append(dst, 0)
	}
	return dst
}

// Read implements modern.Value, as those of all values.
func (t *Topology) Read(r *kbin.Reader) {
	t.Epoch = r.Int32()
	for range r.CompactArrayLen() {
		s := Subtopology{SubtopologyID: r.CompactString(), SourceTopics: modern.ReadStrings(r), SourceTopicRegex: modern.ReadStrings(r)}
		s.StateChangelogTopics = readInfos(r)
		s.RepartitionSinkTopics, s.RepartitionSourceTopics = modern.ReadStrings(r), readInfos(r)
		for range r.CompactArrayLen() {
			var g kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup
			for _, indexes := range [...]*[]int16{&g.SourceTopics, &g.SourceTopicRegex, &g.RepartitionSourceTopics} {
				for range r.CompactArrayLen() {
					*indexes = append(*indexes, r.Int16())
				}
			}
			s.CopartitionGroups = append(s.CopartitionGroups, g)
			modern.ReadTags(r, nil)
		}
		t.Subtopologies = append(t.Subtopologies, s)
		modern.ReadTags(r, nil)
	}
	slices.SortFunc(t.Subtopologies, func(a, b Subtopology) int { return strings.Compare(a.SubtopologyID, b.SubtopologyID) })
	modern.ReadTags(r, nil)
}

func readInfos(r *kbin.Reader) (list []kmsg.TopicInfo) {
	for range r.CompactArrayLen() {
		info := kmsg.TopicInfo{Topic: r.CompactString(), NumPartitions: r.Int32(), ReplicationFactor: r.Int16()}
		for range r.CompactArrayLen() {
			info.Configs = append(info.Configs, kmsg.TopicInfoConfig{Key: r.CompactString(), Value: r.CompactString()})
			modern.ReadTags(r, nil)
		}
		list = append(list, info)
		modern.ReadTags(r, nil)
	}
	return list
}
