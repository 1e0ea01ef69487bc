// Package remotelog owns the formats of tiered storage (KIP-405): a segment's object, the records of __remote_log_metadata, and the
// requests between brokers. The formats are Windtunnel's own. The package decides nothing, and performs no I/O.
package remotelog

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
)

// Topic is the internal topic that lists the segments in the object store.
const Topic = "__remote_log_metadata"

// LocalStartSuffix ends the name of an empty file in a partition's directory. The name begins with an offset of twenty digits.
// The log's segments below that offset are only in the object store.
const LocalStartSuffix = ".localstart"

// PartitionID names a partition. A topic that is created again has another id.
type PartitionID struct {
	Topic [16]byte
	Index int32
}

// Compare orders partitions by topic id and index.
func (p PartitionID) Compare(q PartitionID) int {
	return cmp.Or(bytes.Compare(p.Topic[:], q.Topic[:]), cmp.Compare(p.Index, q.Index))
}

// Shard returns the partition of Topic that lists the segments of p. Topic has so many partitions.
func (p PartitionID) Shard(shards int) int32 {
	return int32((uint64(crc32.ChecksumIEEE(p.Topic[:])) + uint64(uint32(p.Index))) % uint64(shards))
}

// SegmentID names an upload within its partition. Two leaders can upload the same offsets, so Unique is random.
type SegmentID struct {
	Base   int64 // the first offset
	Unique uint64
}

// Compare orders segments by their first offsets.
func (id SegmentID) Compare(other SegmentID) int {
	return cmp.Or(cmp.Compare(id.Base, other.Base), cmp.Compare(id.Unique, other.Unique))
}

// ObjectKey returns the key of a segment in the object store.
func ObjectKey(topic string, p PartitionID, id SegmentID) string {
	return fmt.Sprintf("%s/%s/%d/%020d-%016x.segment", topic, base64.RawURLEncoding.EncodeToString(p.Topic[:]), p.Index, id.Base, id.Unique)
}

// ParseObjectKey is the inverse of ObjectKey.
func ParseObjectKey(key string) (p PartitionID, id SegmentID, ok bool) {
	parts := strings.Split(key, "/")
	if len(parts) != 4 {
		return p, id, false
	}
	base, unique, _ := strings.Cut(strings.TrimSuffix(parts[3], ".segment"), "-")
	topicID, errTopic := base64.RawURLEncoding.DecodeString(parts[1])
	index, errIndex := strconv.ParseInt(parts[2], 10, 32)
	first, errBase := strconv.ParseInt(base, 10, 64)
	number, errUnique := strconv.ParseUint(unique, 16, 64)
	if errors.Join(errTopic, errIndex, errBase, errUnique) != nil || len(topicID) != len(p.Topic) {
		return p, id, false
	}
	return PartitionID{[16]byte(topicID), int32(index)}, SegmentID{first, number}, true
}

// State is how far a segment has come. It only ever rises.
type State uint8

// The states. Readers use only the segments that are CopyFinished.
const (
	CopyStarted State = iota + 1
	CopyFinished
	DeleteStarted
	DeleteFinished
)

// Epoch says at which offset a leader epoch begins.
type Epoch struct {
	Epoch int32
	Start int64
}

// Segment describes one object. The object has Bytes of record batches, and then a Tail of TailBytes. A Segment is never changed
// once it is in a Catalog.
type Segment struct {
	SegmentID
	State            State
	HasProducers     bool  // the tail has a producer snapshot
	End              int64 // the offset after the last record
	Bytes, TailBytes int64
	MaxTimestamp     int64   // milliseconds
	Epochs           []Epoch // of the segment's records, rising
}

// WithState returns a copy in another state.
func (s *Segment) WithState(state State) *Segment {
	next := *s
	next.State = state
	return &next
}

// Catalog is the segments of one partition, ordered by their ids. Segments can overlap, and after an unclean election some of them
// hold records that the leader's log does not have.
type Catalog []*Segment

// Find returns a segment, or nil.
func (c Catalog) Find(id SegmentID) *Segment {
	if i, found := c.search(id); found {
		return c[i]
	}
	return nil
}

// StateOf returns DeleteFinished for a segment that is not listed.
func (c Catalog) StateOf(id SegmentID) State {
	if s := c.Find(id); s != nil {
		return s.State
	}
	return DeleteFinished
}

// Put adds or replaces a segment, and removes a segment that is DeleteFinished.
func (c *Catalog) Put(s *Segment) {
	i, found := c.search(s.SegmentID)
	switch isGone := s.State == DeleteFinished; {
	case isGone && found:
		*c = slices.Delete(*c, i, i+1)
	case found:
		(*c)[i] = s
	case !isGone:
		*c = slices.Insert(*c, i, s)
	}
}

func (c Catalog) search(id SegmentID) (int, bool) {
	return slices.BinarySearchFunc(c, id, (*Segment).Compare)
}
