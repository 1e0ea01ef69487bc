package audit

import (
	"iter"
	"math"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/zeebo/xxh3"
)

// Ledger is what one load generator knows of one topic. It is not safe for concurrent use.
type Ledger struct {
	topic      string
	generator  uint64
	spool      *Spool
	partitions []*partition // nil for one without a record
	failed     idSet
	hashes     bool // it has records without an ID, which are recognized by their offset and content
}

// partition is the records of one partition.
type partition struct {
	generated chain // acknowledged, in that order
	others    chain // likewise, those without an ID
	lastAcked map[uint32]ID

	lowest, highest int64 // of the acknowledged offsets
	withoutOffset   bool  // some acknowledgement had none, as with acks=0
	unverifiable    int64 // records with neither an ID nor an offset

	// What consumers have received stands in for the part of the log that retention removes before the check.
	delivered      chain
	deliveredTo    int64
	deliveredEpoch int32
	truncations    []truncation
	redelivered    chain // the deliveries below deliveredTo, such as those to a second group

	writes, reads operationList

	stored chain // what the final read has found
	bounds
}

// truncation says that the first delivered records are gone from an offset on.
type truncation struct{ records, from int64 }

// NewLedger returns an empty ledger. The generator is the number that this process stamps into its records.
func NewLedger(topic string, generator uint64, spool *Spool) *Ledger {
	return &Ledger{topic: topic, generator: generator, spool: spool, failed: idSet{}}
}

// ExpectUnstamped must be called before a record without an ID is sent.
func (l *Ledger) ExpectUnstamped() { l.hashes = true }

func (l *Ledger) partition(number int32) *partition {
	for int(number) >= len(l.partitions) {
		l.partitions = append(l.partitions, nil)
	}
	if l.partitions[number] == nil {
		l.partitions[number] = &partition{lastAcked: map[uint32]ID{}, lowest: math.MaxInt64, highest: noOffset}
	}
	return l.partitions[number]
}

// Ack is the acknowledgement of a record.
type Ack struct {
	ID     ID
	Offset int64 // negative if the response had none
	// Sent is no later than the record's first request, and At is no earlier than the response. All times of a ledger are nanoseconds
	// on one clock that is never set.
	Sent, At int64
}

// Acked records an acknowledgement.
func (l *Ledger) Acked(r *kgo.Record, ack Ack) {
	p, id, offset := l.partition(r.Partition), ack.ID, ack.Offset
	if offset < 0 {
		offset, p.withoutOffset = noOffset, true
	} else {
		p.lowest, p.highest = min(p.lowest, offset), max(p.highest, offset)
		p.writes.add(l.spool, operation{offset: offset, count: 1, sent: ack.Sent, returned: ack.At})
	}
	switch {
	case id != 0:
		p.generated.add(l.spool, run{offset: offset, count: 1, id: id})
		p.lastAcked[id.Producer()] = id
	case offset == noOffset:
		p.unverifiable++
	default:
		p.others.add(l.spool, run{offset: offset, count: 1, hash: hashOf(r)})
	}
}

// Failed records that a send has failed. The record may be in the log or not.
func (l *Ledger) Failed(id ID) {
	if id != 0 {
		l.failed.add(id)
	}
}

// Delivered records that a consumer has received a record by some time.
func (l *Ledger) Delivered(r *kgo.Record, at int64) {
	p := l.partition(r.Partition)
	p.reads.add(l.spool, operation{offset: r.Offset, count: 1, sent: at, returned: at})
	if r.Offset < p.deliveredTo {
		if r.LeaderEpoch <= p.deliveredEpoch {
			p.redelivered.add(l.spool, l.runOf(r))
			return
		}
		p.truncations = append(p.truncations, truncation{p.delivered.records, r.Offset})
	}
	p.delivered.add(l.spool, l.runOf(r))
	p.deliveredTo, p.deliveredEpoch = r.Offset+1, r.LeaderEpoch
}

func (l *Ledger) runOf(r *kgo.Record) run {
	one := run{offset: r.Offset, count: 1, id: IDOf(r.Value, l.generator), epoch: r.LeaderEpoch}
	if l.hashes {
		one.hash = hashOf(r)
	}
	return one
}

func hashOf(r *kgo.Record) uint64 { return xxh3.HashSeed(r.Value, xxh3.Hash(r.Key)) | 1 }

func (p *partition) acked() int64 { return p.generated.records + p.others.records + p.unverifiable }

// log yields what is known of the log at the end, in the order of offsets.
func (p *partition) log(s *Spool) iter.Seq[run] {
	return func(yield func(run) bool) {
		var records int64
		for r := range p.delivered.runs(s) {
			end := min(r.end(), p.readFrom)
			for _, t := range p.truncations {
				if records < t.records {
					end = min(end, t.from)
				}
			}
			records += r.count
			if r.count = end - r.offset; r.count > 0 && !yield(r) {
				return
			}
		}
		p.stored.runs(s)(yield)
	}
}

// idSet has a bit for each ID, in pages.
type idSet map[ID]*[idsPerPage / 64]uint64

const idsPerPage = 4096

func (s idSet) add(id ID) {
	if s[id/idsPerPage] == nil {
		s[id/idsPerPage] = new([idsPerPage / 64]uint64)
	}
	s[id/idsPerPage][id%idsPerPage/64] |= 1 << (id % 64)
}

func (s idSet) has(id ID) bool {
	page := s[id/idsPerPage]
	return page != nil && page[id%idsPerPage/64]&(1<<(id%64)) != 0
}
