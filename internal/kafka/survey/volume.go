package survey

import "github.com/twmb/franz-go/pkg/kadm"

// Sum is a total over partitions, some of which may not have been readable.
type Sum struct {
	Value int64
	// Counted and Missing are the numbers of terms that are in Value and that are not.
	Counted, Missing int
}

// Add counts a term, or notes that it is not known.
func (s *Sum) Add(value int64, known bool) {
	if !known {
		s.Missing++
		return
	}
	s.Value += value
	s.Counted++
}

// Merge adds another sum.
func (s *Sum) Merge(other Sum) {
	s.Value += other.Value
	s.Counted += other.Counted
	s.Missing += other.Missing
}

// Volume is an amount of data in a topic, counted once and not for each replica. Records are
// differences of offsets, so they include transaction markers and records that compaction has removed.
// Bytes are as stored: compressed, with the batches' headers.
type Volume struct{ Records, Bytes Sum }

// Stored returns what a topic holds.
func (s *Snapshot) Stored(topic string) Volume {
	var v Volume
	for _, p := range s.Metadata.Topics[topic].Partitions {
		start, end, known := s.Offsets(topic, p.Partition)
		v.Records.Add(end-start, known)
		v.Bytes.Add(s.Size(p))
	}
	return v
}

// StoredLocally is like Stored, but counts only the records that are on the leaders' disks, as the bytes always do.
func (s *Snapshot) StoredLocally(topic string) Volume {
	v := Volume{Bytes: s.Stored(topic).Bytes}
	for number := range s.Metadata.Topics[topic].Partitions {
		start, end, known := s.localOffsets(topic, number)
		v.Records.Add(end-start, known)
	}
	return v
}

// WrittenSince returns what was written to a topic since an earlier snapshot.
func (s *Snapshot) WrittenSince(earlier *Snapshot, topic string) Volume {
	var v Volume
	now, then := s.Metadata.Topics[topic], earlier.Metadata.Topics[topic]
	for number, p := range now.Partitions {
		before, existed := then.Partitions[number]
		start, end, known := s.Offsets(topic, number)
		size, sized := s.Size(p)
		if !existed || then.ID != now.ID { // created since, or created again
			v.Records.Add(end-start, known)
			v.Bytes.Add(size, sized)
			continue
		}
		_, endBefore, knownBefore := earlier.Offsets(topic, number)
		records := max(end-endBefore, 0)
		known = known && knownBefore
		v.Records.Add(records, known)
		v.Bytes.Add(s.bytesWritten(earlier, before, records), known && sized)
	}
	return v
}

// bytesWritten is the growth of the leader's log. If segments were deleted or compacted, or the
// leader changed, the growth means nothing, and the new records are taken to be of average size.
func (s *Snapshot) bytesWritten(earlier *Snapshot, before kadm.PartitionDetail, records int64) int64 {
	p := s.Metadata.Topics[before.Topic].Partitions[before.Partition]
	start, end, _ := s.localOffsets(p.Topic, p.Partition)
	startBefore, _, _ := earlier.localOffsets(p.Topic, p.Partition)
	size, _ := s.Size(p)
	sizeBefore, sizedBefore := earlier.Size(before)
	if sizedBefore && p.Leader == before.Leader && start == startBefore && size >= sizeBefore {
		return size - sizeBefore
	}
	return int64(float64(records) * float64(size) / float64(max(end-start, 1)))
}
