package linearizability

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/system/extsort"
)

// WindowResult is what porcupine and the preparation before it have to say.
type WindowResult struct {
	Verdict    Verdict   `json:"verdict"`
	Operations int       `json:"operations"`
	Windows    int       `json:"windows"`
	Findings   []Finding `json:"findings"`
	Permitted  []Finding `json:"permitted"` // contradictions of claims that were not made
	Notes      []string  `json:"notes"`     // why the verdict is inconclusive
	// Accepted counts those of Operations that porcupine has accepted. The check ends at a contradiction, even a permitted one.
	Accepted int `json:"accepted"`
	// Limit is the offset at which the recording ended early, at OperationsMax or because the log was Truncated; else nil.
	Limit     *int64 `json:"limit,omitempty"`
	Truncated bool   `json:"truncated,omitempty"`
	// Undrained is set if the only note is that the partition was not read to its end.
	Undrained bool `json:"-"`
	// HTML is porcupine's picture of the first failing window, nil when there is none.
	HTML []byte `json:"-"`
}

// windowCheck is the state of Recorder.Check. It reads the operations in the order of their positions, several times, and holds
// one window of them in memory.
type windowCheck struct {
	*Recorder
	result WindowResult
	sorted extsort.Sorter[operation]
	// unread has the largest batches that were acknowledged without an offset and never seen.
	unread      []operation
	hasUnplaced bool // some append may stand at an unknown place
	// unseenFrom is the lowest offset of a batch that only its leader has acknowledged, and that no reader has found.
	unseenFrom int64
	exhibit    *exhibit // what the picture shows
}

// Check gives each operation its place in the log, and has porcupine check the operations window by window. It may be called once.
// An append of unknown outcome is placed where a client saw it, and dropped otherwise. A long history is sorted in a temporary file.
func (r *Recorder) Check() WindowResult {
	c := &windowCheck{Recorder: r, unseenFrom: forever}
	c.sorted = extsort.New(comparePositions, extsort.Options{Capacity: r.sortCapacity, Expected: r.count + 1})
	defer c.sorted.Close()
	for _, f := range r.faults.List {
		c.report(f, exhibit{culprit: operation{base: -1}})
	}
	complete := c.resolve()
	c.checkAppends()
	if r.lostFrom != forever { // these follow from the loss, after which offsets are used again
		c.result.Findings, c.result.Permitted, c.exhibit = nil, nil, nil
	}
	c.checkWindows()
	c.draw()
	if !r.sortSucceeded(c.sorted.Err()) || !complete { // missing operations look like violations
		return WindowResult{Verdict: Inconclusive, Notes: r.notes}
	}
	return c.conclude()
}

func (r *Recorder) sortSucceeded(err error) bool {
	if err != nil {
		r.notes = append(r.notes, fmt.Sprintf("sort the history: %v (set TMPDIR to a directory with free space)", err))
	}
	return err == nil
}

func (c *windowCheck) conclude() WindowResult {
	result := c.result
	result.Notes = c.notes
	if c.limit != forever {
		result.Limit, result.Truncated = new(c.limit), c.cut
	} else if !c.drained {
		result.Undrained = len(result.Notes) == 0
		result.Notes = append(result.Notes, "the final read of the partition did not finish")
	}
	switch {
	case len(result.Findings) > 0:
		result.Verdict = Violation
	case len(result.Notes) > 0:
		result.Verdict = Inconclusive
	}
	return result
}

func comparePositions(a, b operation) int {
	if order := cmp.Compare(a.position(), b.position()); order != 0 {
		return order
	}
	// A read of the end comes before the append there.
	rank := cmp.Compare(bit(a.kind == appendOperation), bit(b.kind == appendOperation))
	return cmp.Or(rank, cmp.Compare(a.call, b.call), cmp.Compare(a.reply, b.reply), cmp.Compare(a.id, b.id))
}

// resolve gives the sorter every operation that has a position. It returns false if some are missing.
func (c *windowCheck) resolve() bool {
	if c.drained && c.limit == forever {
		// The drain is a strict report of the end after everything else.
		c.sorted.Add(operation{kind: watermarkOperation, call: c.clock + 1, reply: c.clock + 2, end: c.drainEnd, reader: -1})
	}
	return c.joinBatches(c.admit, c.reportOfBatch)
}

func (c *windowCheck) admit(o operation) {
	switch {
	case o.kind != appendOperation:
		// What was seen above the limit before a truncation is gone with its append.
		mark.If(o.end > c.lostFrom, "window-keeps-truncated-reads")
		if o.end <= c.limit {
			c.sorted.Add(o)
		}
	case o.base < 0:
		c.admitUnplaced(o)
	case o.base >= c.config.Start && o.base+int64(o.count) <= c.limit:
		if o.unseen {
			c.unseenFrom = min(c.unseenFrom, o.base)
		}
		c.sorted.Add(o)
	}
}

func (c *windowCheck) admitUnplaced(o operation) {
	c.hasUnplaced = c.hasUnplaced || !o.failed
	mustBeRead := o.acked && o.acksAll && c.limit == forever && !c.config.Compacted
	if !mustBeRead {
		return
	}
	c.unread = append(c.unread, o)
	if len(c.unread) == 2*findingsMax {
		slices.SortStableFunc(c.unread, func(a, b operation) int { return cmp.Compare(b.count, a.count) })
		c.unread = c.unread[:findingsMax]
	}
}

// reportOfBatch reports a contradiction within the history of one batch.
func (c *windowCheck) reportOfBatch(f Finding, culprit operation) {
	c.report(f, exhibit{culprit: culprit})
}

// report lists a finding as a violation or as permitted. The picture shows the first violation, or else the first permitted finding.
func (c *windowCheck) report(f Finding, e exhibit) {
	if f.Offset >= c.lostFrom {
		f.Kind = LostAck
	}
	list := &c.result.Findings
	e.isPermitted = c.config.Asserted.permits(f.Kind)
	if e.isPermitted {
		list = &c.result.Permitted
	}
	if len(*list) < findingsMax {
		*list = append(*list, f)
	}
	isFirst := c.exhibit == nil || c.exhibit.isPermitted && !e.isPermitted
	if isFirst && e.culprit.base >= 0 {
		c.exhibit = &e
	}
}

// inOrder yields the operations by position. Each reader of a marker has added the same append, which counts once.
func (c *windowCheck) inOrder(yield func(operation) bool) {
	var last operation
	for o := range c.sorted.Sorted() {
		if o != last && !yield(o) {
			return
		}
		last = o
	}
}

// gap is the offset below which slots may have gone without anybody having seen
// them: the log start, the start of a final read that began late, or any that compaction may have come to.
func (r *Recorder) gap() int64 {
	if r.config.Compacted {
		return forever
	}
	return max(r.logStart, r.unreadBelow)
}

// checkAppends counts the operations, and checks what intervals cannot express: the order of each producer, and that every
// acknowledged batch has a place.
func (c *windowCheck) checkAppends() {
	last := map[uint32]operation{}
	end := c.config.Start
	expired := int64(0) // the longest stretch below the log start that no client saw; retention may have taken a batch from there
	for o := range c.inOrder {
		c.result.Operations++
		if o.kind == appendOperation {
			expired = max(expired, min(o.base, c.logStart)-end)
			end = max(end, o.base+int64(o.count))
			c.checkProducer(o, last)
		}
	}
	expired = max(expired, c.logStart-end)
	for _, o := range c.unread {
		if expired < int64(o.count) {
			c.reportOfBatch(c.finding(LostAck, Witness{o.event, o.id, -1, "was acknowledged but never read"}), o)
		}
	}
}

// checkProducer compares an append with the last one of its process. A pipelining producer's batches overlap in time, and must
// still land in program order.
func (c *windowCheck) checkProducer(o operation, last map[uint32]operation) {
	if o.copied || o.unseen { // an unseen batch may be lost, and its offset says nothing about the log that remains
		return
	}
	process := c.sessions.of(o.id)
	switch before := last[process]; {
	case before.id <= o.id:
		last[process] = o
	case !o.late:
		c.report(Finding{Kind: Reorder, Partition: c.name, Offset: o.base, Records: int64(o.count),
			First:  Witness{before.event, before.id, before.base, fmt.Sprintf("is at %d", before.base)},
			Second: Witness{o.event, o.id, o.base, fmt.Sprintf("was sent before it and is at %d", o.base)}}, exhibit{culprit: o})
	}
}
