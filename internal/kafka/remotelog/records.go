package remotelog

import "github.com/twmb/franz-go/pkg/kbin"

// Topic is compacted. It has one record for each tiered partition, whose value is an Owner, and one record for each Segment.

// Key is the key of a record of Topic.
type Key struct {
	Partition PartitionID
	// Segment is nil in the key of an Owner.
	Segment *SegmentID
}

// AppendTo encodes the key.
func (k Key) AppendTo(b []byte) []byte {
	b = appendPartition(append(b, formatVersion), k.Partition)
	if k.Segment != nil {
		b = appendSegmentID(b, *k.Segment)
	}
	return b
}

// Owner is the leader that has changed a partition's catalog last. Leaders of older epochs cannot change the catalog any more.
type Owner struct {
	TopicName   string
	LeaderEpoch int32
	// MetadataOffset is an offset of the metadata log at which the topic existed. If newer metadata lacks the topic, it was deleted.
	MetadataOffset int64
}

// AppendTo encodes the value of an owner's record.
func (o *Owner) AppendTo(b []byte) []byte {
	b = kbin.AppendString(append(b, formatVersion), o.TopicName)
	return appendNumbers(kbin.AppendInt32(b, o.LeaderEpoch), o.MetadataOffset)
}

func (d *decoder) owner() *Owner {
	d.require(d.Int8() == formatVersion)
	return &Owner{d.String(), d.Int32(), d.natural()}
}

// AppendTo encodes the value of a segment's record.
func (s *Segment) AppendTo(b []byte) []byte { return appendSegment(append(b, formatVersion), s) }

// Record is a decoded record of Topic. The tombstone of a segment is a Segment that is DeleteFinished.
// The tombstone of an owner has neither an Owner nor a Segment.
type Record struct {
	Partition PartitionID
	Owner     *Owner
	Segment   *Segment
}

// DecodeRecord reads a record of Topic. The value of a tombstone is nil.
func DecodeRecord(key, value []byte) (Record, error) {
	d := newDecoder(key)
	d.require(d.Int8() == formatVersion)
	r := Record{Partition: d.partition()}
	if len(d.Src) > 0 {
		r.Segment = &Segment{SegmentID: d.segmentID(), State: DeleteFinished}
	}
	d.Src = value
	switch {
	case value == nil:
	case r.Segment == nil:
		r.Owner = d.owner()
	default:
		d.require(d.Int8() == formatVersion)
		r.Segment = d.segment()
	}
	return r, d.finish()
}
