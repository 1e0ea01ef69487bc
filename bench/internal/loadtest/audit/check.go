package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/system/extsort"
	"github.com/windtunnel/windtunnel/linearizability"
)

// Counts says what became of acknowledged records.
type Counts struct {
	Acked      int64 `json:"acked"`
	Lost       int64 `json:"lost"`
	Duplicated int64 `json:"duplicated"`
	Reordered  int64 `json:"reordered"`
	// Removed were deleted by retention or compaction before anything had read them.
	Removed int64 `json:"removed"`
	// Unverified could not be read.
	Unverified int64 `json:"unverified"`
	// LossOnly were checked by their offset and content, which shows no duplicate and no reordering.
	LossOnly int64 `json:"loss_only"`
	// Unidentified have neither an ID nor an offset, and were not checked.
	Unidentified int64 `json:"unidentified"`
}

// Add adds other counts.
func (c *Counts) Add(other Counts) {
	c.Acked += other.Acked
	c.Lost += other.Lost
	c.Duplicated += other.Duplicated
	c.Reordered += other.Reordered
	c.Removed += other.Removed
	c.Unverified += other.Unverified
	c.LossOnly += other.LossOnly
	c.Unidentified += other.Unidentified
}

// Result is the check of one topic.
type Result struct {
	Topic      string           `json:"topic"`
	Partitions map[int32]Counts `json:"partitions"`
	Why        string           `json:"why,omitempty"` // records are unverified
	// Histories has each partition that the generator has written or read. It is empty in a result of an earlier release.
	Histories map[int32]History `json:"histories,omitempty"`
}

// Total sums up the partitions.
func (r *Result) Total() (total Counts) {
	for _, c := range r.Partitions {
		total.Add(c)
	}
	return total
}

// Check reads the topic and compares it with the acknowledgements and the deliveries. The ledger is spent afterwards.
func (l *Ledger) Check(ctx context.Context, r Reading) Result {
	if len(l.written()) == 0 {
		return l.compare(nil)
	}
	return l.compare(l.read(ctx, r))
}

func (l *Ledger) compare(readErr error) Result {
	result := Result{Topic: l.topic, Partitions: map[int32]Counts{}, Histories: map[int32]History{}}
	for number, p := range l.written() {
		c := &partitionCheck{partition: p, spool: l.spool, failed: l.failed, counts: Counts{Acked: p.acked(), Unidentified: p.unverifiable}}
		if err := c.run(); err != nil {
			c.counts = Counts{Acked: p.acked(), Unverified: p.acked()}
			readErr = tempFileError(err)
		}
		if c.counts.Unverified > 0 {
			result.Why = cmp.Or(c.overflow, readErr, errors.New("they are not replicated")).Error()
		}
		result.Partitions[number] = c.counts
	}
	for number, p := range l.partitions {
		if p != nil {
			result.Histories[int32(number)] = p.checkHistory(l.spool)
		}
	}
	return result
}

func tempFileError(err error) error {
	return fmt.Errorf("the temporary file failed (set TMPDIR to a disk with free space): %w", err)
}

// partitionCheck is the comparison for one partition.
type partitionCheck struct {
	*partition
	spool    *Spool
	failed   idSet
	counts   Counts
	gaps     []run // offsets below readTo whose records are unknown
	overflow error
}

// gapsMax is more than retention and consumers leave. A log with more is compacted.
const gapsMax = 4096

func (c *partitionCheck) run() error {
	byOffset := extsort.New(func(a, b run) int { return cmp.Compare(a.offset, b.offset) }, extsort.Options{})
	defer byOffset.Close()
	for r := range c.others.runs(c.spool) {
		byOffset.Add(r)
	}
	if c.findGaps() {
		c.checkGenerated()
	} else {
		acks := newCursor(c.generated.runs(c.spool))
		defer acks.stop()
		for ack, ok := acks.next(); ok; ack, ok = acks.next() {
			byOffset.Add(ack)
		}
	}
	c.checkByOffset(byOffset)
	return cmp.Or(byOffset.Err(), c.spool.failure())
}

// findGaps reports whether they are few enough to keep.
func (c *partitionCheck) findGaps() bool {
	var end int64
	note := func(next int64) {
		if next > end {
			c.gaps = append(c.gaps, run{offset: end, count: next - end})
		}
	}
	for r := range c.log(c.spool) {
		if note(r.offset); len(c.gaps) > gapsMax {
			return false
		}
		end = r.end()
	}
	note(c.readTo)
	return true
}

func (c *partitionCheck) inGap(offset int64) bool {
	after, _ := slices.BinarySearchFunc(c.gaps, offset+1, func(gap run, offset int64) int { return cmp.Compare(gap.offset, offset) })
	return after > 0 && offset < c.gaps[after-1].end()
}

// isUnread reports whether a record may be in a part of the log that the final read has not reached.
func (c *partitionCheck) isUnread(ack run) bool {
	if ack.offset == noOffset {
		return !c.settled || c.readTo < c.target
	}
	return ack.offset >= c.readTo && ack.offset < c.logEnd
}

// checkByOffset expects each record at the offset of its acknowledgement. Of several with one offset, only one can be there.
func (c *partitionCheck) checkByOffset(acks extsort.Sorter[run]) {
	log := newCursor(c.log(c.spool))
	defer log.stop()
	stored, more := log.next()
	taken := int64(noOffset)
	for ack := range acks.Sorted() {
		for more && stored.offset < ack.offset {
			stored, more = log.next()
		}
		present := more && stored.offset == ack.offset
		same := present && (ack.id != 0 && ack.id == stored.id || ack.id == 0 && ack.hash == stored.hash)
		switch {
		case c.isUnread(ack):
			c.counts.Unverified++
		case ack.offset == noOffset:
			c.counts.Removed++
		case ack.offset == taken, ack.offset >= c.logEnd, present && !same:
			c.counts.Lost++
		case present:
			c.counts.LossOnly++
			taken = ack.offset
		default:
			c.counts.Removed++
			taken = ack.offset
		}
	}
}

const (
	// pendingMax bounds the records of a partition that are missing at one time.
	pendingMax = 1 << 20
	// hotRecords is how many records the checker keeps; it needs none to see that an ID comes again.
	hotRecords = 64
)

// feeder gives the streaming checker a log that has only this generator's records, and each acknowledgement just before it is needed.
type feeder struct {
	*partitionCheck
	checker *linearizability.Checker
	acks    *cursor
	streams map[uint32]*stream
	invoked int64
	read    int64
}

type stream struct {
	fed, lastAcked ID
	seen           bool // in the log
}

var onlyPartition linearizability.Partition

func (c *partitionCheck) checkGenerated() {
	if c.hasExactlyItsAcks(c.spool) {
		return
	}
	f := &feeder{partitionCheck: c, acks: newCursor(c.generated.runs(c.spool)), streams: map[uint32]*stream{}}
	defer f.acks.stop()
	f.checker = linearizability.NewChecker(linearizability.Config{HotRuns: hotRecords, HotRunsTotal: hotRecords, PendingMax: 2 * pendingMax})
	for number, last := range c.lastAcked {
		f.streams[number] = &stream{lastAcked: last}
	}
	for r := range c.log(c.spool) {
		for i := int64(0); i < r.count && r.id != 0 && c.overflow == nil; i++ {
			f.readRecord(r.id + ID(i))
		}
	}
	for ack, ok := f.acks.next(); ok; ack, ok = f.acks.next() {
		if c.overflow != nil {
			c.counts.Unverified++
		} else if f.mustBeInLog(ack, 0) {
			c.counts.Lost++
		}
	}
	f.checker.Drained(0, onlyPartition, f.read, 0)
	report := f.checker.Finish()
	c.counts.Lost += report.Lost
	c.counts.Duplicated, c.counts.Reordered = report.Duplicated, report.Reordered
}

func (f *feeder) readRecord(id ID) {
	s := f.streams[id.Producer()]
	if s == nil || id > s.lastAcked || f.failed.has(id) {
		return // nothing was promised about it
	}
	for s.fed < id {
		ack, ok := f.acks.next()
		if !ok {
			return
		}
		f.streams[ack.id.Producer()].fed = ack.id
		if f.mustBeInLog(ack, id) {
			f.checker.Invoke(onlyPartition, ack.id, 1, false, 0)
			f.checker.Acked(onlyPartition, ack.id, noOffset, 0)
			f.invoked++
		}
		if f.invoked-f.read >= pendingMax {
			f.overflow = fmt.Errorf("the check ends after %d lost records in one partition", pendingMax)
			return
		}
	}
	s.seen = true
	f.checker.ReadBatch(0, onlyPartition, f.read, 1, id, 0, 0)
	f.read++
}

// mustBeInLog counts an acknowledged record if the known part of the log need not have it. reading is the record that is being read.
func (f *feeder) mustBeInLog(ack run, reading ID) bool {
	switch {
	case ack.id == reading:
		return true
	case f.isUnread(ack):
		f.counts.Unverified++
	case ack.offset == noOffset && f.mayBeRemoved(ack), ack.offset != noOffset && f.inGap(ack.offset):
		f.counts.Removed++
	default:
		return true
	}
	return false
}

// mayBeRemoved decides for a record whose offset is unknown.
func (f *feeder) mayBeRemoved(ack run) bool {
	return len(f.gaps) > 1 || len(f.gaps) == 1 && (f.gaps[0].offset > 0 || !f.streams[ack.id.Producer()].seen)
}
