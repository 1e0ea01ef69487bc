package group

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
)

// store is what a shard's log adds up to. Only replay changes it, and only what
// is below the high watermark gets here, so that a committed offset that was
// shown once is never taken back.
type store struct {
	groups map[string]*stored
	open   map[int64][]string // groups with pending offsets, by the producer's id
	key    offsetKey          // of the last offset
	bugs   bugs.Set           // while it is loaded
}

func newStore() store { return store{groups: make(map[string]*stored), open: make(map[int64][]string)} }

// stored is one group in the log. Metadata and offsets come independently: a
// simple group has no metadata, a group that never commits no offsets.
type stored struct {
	metadata *kmsg.GroupMetadataValue // of a classic group
	consumer *consumer.Group          // nil if it is none
	share    *share.Group             // nil if it is none
	streams  *streams.Group           // nil if it is none
	offsets  map[topicPartition]committed
	pending  map[int64]map[topicPartition]committed // of open transactions, by the producer's id; nil if there are none
}

func (g *stored) isModern() bool { return g.consumer != nil || g.share != nil || g.streams != nil }

type topicPartition struct {
	topic     string
	partition int32
}

func (a topicPartition) compare(b topicPartition) int {
	return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.partition, b.partition))
}

// committed is one committed offset.
type committed struct {
	offset      int64
	leaderEpoch int32 // -1 if the client did not tell
	metadata    string
	topicID     meta.TopicID // zero if the client did not tell
	timestamp   int64        // wall clock of the commit, in milliseconds
	expires     int64        // the commit's own expiry (versions 2 to 4), or -1
	logOffset   int64        // of the record in __consumer_offsets
}

// Versions of the keys in __consumer_offsets.
const (
	keyOffsetCommitOld int16 = 0
	keyOffsetCommit    int16 = 1
	keyGroupMetadata   int16 = 2
)

// offsetKey is the key of a committed offset, kmsg's OffsetCommitKey. Most offsets
// are of the group and the topic of the one before, whose strings are kept.
type offsetKey struct {
	group string
	at    topicPartition
}

// read takes in a key whose version is known to be of an offset; false if it is cut off.
func (k *offsetKey) read(key []byte) bool {
	rest := key[2:]
	for _, s := range [...]*string{&k.group, &k.at.topic} {
		if len(rest) < 2 {
			return false
		}
		n := 2 + int(int16(binary.BigEndian.Uint16(rest)))
		if n < 2 || n > len(rest) {
			return false
		}
		if *s != string(rest[2:n]) {
			*s = string(rest[2:n])
		}
		rest = rest[n:]
	}
	if len(rest) < 4 {
		return false
	}
	k.at.partition = int32(binary.BigEndian.Uint32(rest))
	return true
}

// replay applies one record; it returns the group whose metadata or offsets
// have changed, or "".
func (s *store) replay(r coordinator.Record) (string, error) {
	key := r.Key
	if len(key) < 2 {
		return "", errShortKey
	}
	version := int16(key[0])<<8 | int16(key[1])
	if t := modern.KeyType(version); consumer.Known(t) || share.Known(t) || streams.Known(t) {
		return s.replayModern(r)
	}
	switch version {
	case keyOffsetCommitOld, keyOffsetCommit:
		if !s.key.read(key) {
			return "", errShortKey
		}
		return s.key.group, s.replayOffset(&s.key, r)
	case keyGroupMetadata:
		var k kmsg.GroupMetadataKey
		if err := k.ReadFrom(key); err != nil {
			return "", err
		}
		return k.Group, s.replayMetadata(&k, r.Value)
	}
	return "", nil
}

func (s *store) replayOffset(k *offsetKey, r coordinator.Record) error {
	if r.Value == nil {
		// A tombstone may outlive what it deleted.
		if g := s.groups[k.group]; g != nil {
			delete(g.offsets, k.at)
			s.forgetPending(g, k)
			s.tidy(k.group, g)
		}
		return nil
	}
	var v kmsg.OffsetCommitValue
	if err := v.ReadFrom(r.Value); err != nil {
		return err
	}
	c := committed{
		offset: v.Offset, leaderEpoch: -1, metadata: v.Metadata, topicID: v.TopicID,
		timestamp: v.CommitTimestamp, expires: -1, logOffset: r.Offset,
	}
	if v.Version >= 3 {
		c.leaderEpoch = v.LeaderEpoch
	}
	if v.Version == 1 {
		c.expires = v.ExpireTimestamp
	}
	if s.bugs.Has(bugs.ExpireLoadedOffsets) {
		c.expires = max(c.expires, 0)
	}
	if r.ProducerID != record.EmptyProducerID {
		s.putPending(r.ProducerID, k, c)
		return nil
	}
	// Offsets may come before the metadata of their group, if a compaction has
	// taken the older metadata (KAFKA-20254).
	s.group(k.group).offsets[k.at] = c
	return nil
}

func (s *store) replayMetadata(k *kmsg.GroupMetadataKey, value []byte) error {
	if value == nil {
		if g := s.groups[k.Group]; g != nil {
			g.metadata = nil
			s.tidy(k.Group, g)
		}
		return nil
	}
	// The bytes alias a batch that is reused.
	v := kmsg.NewGroupMetadataValue()
	if err := v.ReadFrom(slices.Clone(value)); err != nil {
		return err
	}
	s.group(k.Group).metadata = &v
	return nil
}

func (s *store) replayModern(r coordinator.Record) (string, error) {
	k, err := modern.ReadKey(r.Key)
	if err != nil {
		return "", err
	}
	if r.Value == nil && s.groups[k.Group] == nil {
		return k.Group, nil // a tombstone may outlive what it deleted
	}
	g := s.group(k.Group)
	switch {
	case share.Known(k.Type):
		g.share, err = replayed(g.share, k, r.Value)
	case streams.Known(k.Type):
		g.streams, err = replayed(g.streams, k, r.Value)
	default:
		g.consumer, err = replayed(g.consumer, k, r.Value)
	}
	s.tidy(k.Group, g)
	return k.Group, err
}

// replayed returns what the log has of a modern group after one more record; nil if that is nothing.
func replayed[T any, P interface {
	*T
	Replay(k modern.Key, value []byte) error
	IsZero() bool
}](of P, k modern.Key, value []byte) (P, error) {
	if of == nil {
		of = new(T)
	}
	err := of.Replay(k, value)
	if of.IsZero() {
		of = nil
	}
	return of, err
}

// consumer returns what the log has of a consumer group; nothing is in it if that is nothing. It
// must not be changed.
func (s *store) consumer(id string) *consumer.Group {
	if g := s.groups[id]; g != nil && g.consumer != nil {
		return g.consumer
	}
	return new(consumer.Group)
}

// share is the same for a share group.
func (s *store) share(id string) *share.Group {
	if g := s.groups[id]; g != nil && g.share != nil {
		return g.share
	}
	return new(share.Group)
}

// streams is the same for a streams group.
func (s *store) streams(id string) *streams.Group {
	if g := s.groups[id]; g != nil && g.streams != nil {
		return g.streams
	}
	return new(streams.Group)
}

func (s *store) group(id string) *stored {
	g := s.groups[id]
	if g == nil {
		g = &stored{offsets: make(map[topicPartition]committed)}
		s.groups[id] = g
	}
	return g
}

func (s *store) tidy(id string, g *stored) {
	if g.metadata == nil && !g.isModern() && len(g.offsets) == 0 && len(g.pending) == 0 {
		delete(s.groups, id)
	}
}

// offset returns a committed offset; false if there is none.
func (s *store) offset(id string, at topicPartition) (committed, bool) {
	g := s.groups[id]
	if g == nil {
		return committed{}, false
	}
	c, ok := g.offsets[at]
	return c, ok
}

// partitions returns what a group has committed, sorted by topic and partition.
func (s *store) partitions(id string) []topicPartition {
	g := s.groups[id]
	if g == nil {
		return nil
	}
	//lint:maporder a key is compared in all its fields, so the comparison is never a tie
	return slices.SortedFunc(maps.Keys(g.offsets), topicPartition.compare)
}
