package audit

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/system/extsort"
	"github.com/windtunnel/windtunnel/linearizability"
)

// Porcupine is porcupine's part in the check of a history.
type Porcupine struct {
	Operations  int64 `json:"operations"` // that it has accepted
	IsPartial   bool  `json:"is_partial,omitempty"`
	HasRejected bool  `json:"has_rejected,omitempty"`
}

const (
	// porcupineOperationsMax is how much of each history porcupine checks again. The streaming checker sees all of it.
	porcupineOperationsMax = 20_000
	// hotWrites is how many of the newest writes the streaming checker keeps.
	hotWrites = 8192
)

// The kinds of event. At equal times a request counts as the earlier event, because the clock cannot tell.
const (
	requestEvent = iota
	responseEvent
	deliveryEvent
)

// event is one call of the checker. The checker expects a log without gaps, so it gets positions in a log that has only the
// generator's own writes.
type event struct {
	at       int64
	position int64 // of a write's first record, or behind the last write that a delivery has wholly passed
	offset   int64 // of a write in the real log
	id       ID
	count    int32
	kind     int32
}

// checkOrderInTime has both checkers decide whether each write took effect between its request and its response.
func (p *partition) checkOrderInTime(s *Spool, h *History) error {
	if p.highest == noOffset {
		return nil
	}
	events := extsort.New(func(a, b event) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.kind, b.kind), cmp.Compare(a.id, b.id))
	}, extsort.Options{})
	defer events.Close()
	if err := p.addEvents(s, events); err != nil {
		return err
	}
	checker := linearizability.NewChecker(linearizability.Config{
		Asserted: linearizability.Asserted{NoLostAcks: true, NoDuplicates: true, NoReorder: true}, HotRuns: hotWrites, HotRunsTotal: hotWrites,
	})
	sample := checker.Sample(onlyPartition, linearizability.WindowConfig{OperationsMax: porcupineOperationsMax, NoPicture: true})
	replay(events, checker)
	// The checkers get no final read, because compareWithLog has compared all operations with it.
	report, again := checker.Finish(), sample.Check()
	if len(report.Inconclusive) > len(report.Undrained) {
		h.Doubt = "the streaming checker gave up: " + report.Inconclusive[0]
		return events.Err()
	}
	if again.Verdict == linearizability.Inconclusive && !again.Undrained {
		h.Doubt = "porcupine gave up: " + again.Notes[0]
	}
	h.Porcupine = &Porcupine{Operations: int64(again.Accepted), IsPartial: again.Limit != nil, HasRejected: len(again.Findings) > 0}
	if findings := slices.Concat(report.Findings.List, again.Findings); len(findings) > 0 {
		h.Violation = describe(findings[0], events)
	}
	return events.Err()
}

// addEvents numbers the writes in the order of their offsets, and gives each operation its position.
func (p *partition) addEvents(s *Spool, events extsort.Sorter[event]) error {
	// A delivery has no count here, and the offset behind its last record. So it comes after the writes that begin below its end.
	byOffset := extsort.New(func(a, b operation) int {
		return cmp.Or(cmp.Compare(a.offset, b.offset), cmp.Compare(a.count, b.count))
	}, extsort.Options{})
	defer byOffset.Close()
	for write := range p.writes.all(s) {
		byOffset.Add(write)
	}
	for read := range p.reads.all(s) {
		byOffset.Add(operation{offset: read.end(), returned: read.returned})
	}
	var writes uint64
	var skipped, end, lastPosition int64 // the offsets of other clients so far, the end of the writes, and the last write
	for o := range byOffset.Sorted() {
		switch {
		case o.count == 0 && o.offset < end:
			events.Add(event{at: o.returned, kind: deliveryEvent, position: lastPosition})
		case o.count == 0:
			events.Add(event{at: o.returned, kind: deliveryEvent, position: end - skipped})
		default:
			writes++
			skipped += max(0, o.offset-end)
			end, lastPosition = max(end, o.end()), o.offset-skipped
			e := event{at: o.sent, position: lastPosition, offset: o.offset, id: linearizability.NewBatchID(1, writes), count: int32(o.count)}
			events.Add(e)
			e.at, e.kind = max(o.sent, o.returned), responseEvent
			events.Add(e)
		}
	}
	return byOffset.Err()
}

func replay(events extsort.Sorter[event], checker *linearizability.Checker) {
	var known int64 // the log is known to be so long
	for e := range events.Sorted() {
		switch {
		case e.kind == requestEvent:
			checker.Invoke(onlyPartition, e.id, e.count, true, 0)
		case e.kind == responseEvent:
			checker.Acked(onlyPartition, e.id, e.position, 0)
			known = max(known, e.position+int64(e.count))
		case e.position > known: // a consumer that lags says nothing about the order
			checker.HighWatermark(0, onlyPartition, e.position, -1, false, 0)
			known = e.position
		}
	}
}

// describe gives a finding its offset in the real log.
func describe(f linearizability.Finding, events extsort.Sorter[event]) *Violation {
	offset := int64(noOffset)
	for e := range events.Sorted() {
		if e.kind == requestEvent && e.id == f.Second.Batch {
			offset = e.offset
			break
		}
	}
	if f.Kind == linearizability.StaleAppend {
		return newViolation(f.Kind, offset, "the write at offset %d was sent after that offset or a later one had been acknowledged or read")
	}
	return newViolation(f.Kind, offset, "two writes were acknowledged at offset %d")
}
