package linearizability

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/system/extsort"
)

// WindowResult is what porcupine and the preparation before it have to say.
type WindowResult struct {
	Verdict    Verdict   `json:"verdict"`
	Operations int       `json:"operations"`
	Windows    int       `json:"windows"`
	Findings   []Finding `json:"findings"`
	Permitted  int       `json:"permitted"` // contradictions of claims that were not made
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
	hasUnplaced bool     // some append may stand at an unknown place
	exhibit     *exhibit // what the picture shows
}

// Check resolves, positions, tightens, cuts and checks. It may be called once.
// Unknown appends are placed where somebody saw them and dropped otherwise; each
// operation gets the position that its answer gives it; call times rise to the
// latest call of a lower position and returns fall to the earliest return of a
// higher one; so on a legal history porcupine never backtracks.
// A long history is sorted in a temporary file.
func (r *Recorder) Check() WindowResult {
	c := &windowCheck{Recorder: r, sorted: extsort.New(comparePositions, extsort.Options{Capacity: r.sortCapacity, Expected: r.count + 1})}
	defer c.sorted.Close()
	c.result.Findings = r.faults
	complete := c.resolve()
	c.checkAppends()
	if r.lostFrom != forever { // these follow from the loss, after which offsets are used again
		c.result.Findings, c.exhibit = nil, nil
	}
	if c.checkRealTime() {
		c.replay()
	}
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
		if !mark.If(o.end > c.limit, "window-keeps-truncated-reads") {
			c.sorted.Add(o)
		}
	case o.base < 0:
		c.admitUnplaced(o)
	case o.base >= c.config.Start && o.base+int64(o.count) <= c.limit:
		c.sorted.Add(o)
	}
}

func (c *windowCheck) admitUnplaced(o operation) {
	c.hasUnplaced = c.hasUnplaced || !o.failed
	mustBeRead := o.acked && o.acksAll && c.limit == forever && !c.config.Compacted
	if !mustBeRead || !c.config.Asserted.NoLostAcks {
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
	if !c.config.Asserted.permits(f.Kind) {
		c.report(f, exhibit{culprit: culprit})
	}
}

func (c *windowCheck) report(f Finding, e exhibit) {
	if c.config.Asserted.permits(f.Kind) {
		c.result.Permitted++
		return
	}
	if f.Offset >= c.lostFrom {
		f.Kind = LostAck
	}
	if len(c.result.Findings) < findingsMax {
		c.result.Findings = append(c.result.Findings, f)
	}
	if c.exhibit == nil && e.culprit.base >= 0 {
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
// them: the log start, or any that compaction may have come to.
func (r *Recorder) gap() int64 {
	if r.config.Compacted {
		return forever
	}
	return r.logStart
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
	if o.copied {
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

// checkRealTime reports whether the positions agree with real time: no operation began after one of a higher position had returned.
func (c *windowCheck) checkRealTime() bool {
	var latest operation // the one that began last
	for o := range c.inOrder {
		if o.call > latest.call {
			latest = o
		}
		if latest.call > o.reply {
			c.reportDisorder(latest, o)
			return false
		}
	}
	return true
}

func (c *windowCheck) reportDisorder(low, high operation) {
	kind := StaleAppend
	if low.kind != appendOperation {
		kind = StaleRead
	}
	c.report(Finding{Kind: kind, Partition: c.name, Offset: low.position(),
		First:  Witness{high.event, high.id, high.position(), c.action(&high)},
		Second: Witness{low.event, low.id, low.position(), c.action(&low) + " in a request that began later"}},
		exhibit{culprit: low, overtaken: &high})
}

// replay runs the specification in the order of positions, cutting windows whose
// start is known from the one before, and has porcupine check each.
func (c *windowCheck) replay() {
	state := logState{end: c.config.Start}
	w := window{start: state}
	for o := range c.inOrder {
		next, ok := o.step(state, c.gap())
		if !ok {
			c.reportBroken(o, state)
			break
		}
		state = next
		w.operations = append(w.operations, o)
		if len(w.operations) == c.config.WindowOperations {
			c.checkWindow(&w)
			w.start, w.operations = state, w.operations[:0]
		}
	}
	if len(w.operations) > 0 {
		c.checkWindow(&w)
	}
}

// window is the operations that porcupine receives at a time, with buffers that all windows share.
type window struct {
	start          logState
	operations     []operation
	calls, replies []int64
	history        []porcupine.Operation
}

func (c *windowCheck) checkWindow(w *window) {
	c.result.Windows++
	w.tighten()
	w.history = ranked(w.history[:0], w.operations, w.calls, w.replies)
	if porcupine.CheckOperations(windowModel(w.start, c.gap(), false), w.history) {
		c.result.Accepted += len(w.operations)
	} else if len(c.notes) < findingsMax {
		c.notes = append(c.notes, fmt.Sprintf("porcupine rejects the window at %d that replays", w.operations[0].position()))
	}
}

// tighten narrows the intervals. checkRealTime has shown that none becomes empty, also across windows.
func (w *window) tighten() {
	w.calls, w.replies = w.calls[:0], w.replies[:0]
	latestCall := int64(0)
	for i := range w.operations {
		latestCall = max(latestCall, w.operations[i].call)
		w.calls = append(w.calls, latestCall)
		w.replies = append(w.replies, w.operations[i].reply)
	}
	for i := len(w.replies) - 1; i > 0; i-- {
		w.replies[i-1] = min(w.replies[i-1], w.replies[i])
	}
}

// ranked gives porcupine the tightened intervals with distinct times, calls in the
// order of positions, so that the first candidate it tries is the right one.
func ranked(history []porcupine.Operation, operations []operation, calls, replies []int64) []porcupine.Operation {
	for i := range operations {
		history = append(history, porcupine.Operation{ClientId: int(operations[i].kind), Input: &operations[i]})
	}
	time, call := int64(0), 0
	for reply := range operations {
		// Both lists rise with the position, so merging them ranks the times. A
		// call at the same time as a return comes first: intervals are closed.
		for call < len(operations) && (call <= reply || calls[call] <= replies[reply]) {
			history[call].Call = time
			time++
			call++
		}
		history[reply].Return = time
		time++
	}
	return history
}

// reportBroken reports the first operation that the specification rejects.
func (c *windowCheck) reportBroken(o operation, state logState) {
	kind, action := InconsistentOffset, fmt.Sprintf("the log ended at %d", state.end)
	if state.id != 0 {
		action += fmt.Sprintf(" with %s at %d", c.batchName(state.id), state.base)
	}
	switch {
	case o.kind == readOperation && (o.id != state.id || o.base != state.base):
	case o.kind == readOperation && o.asked != o.base+int64(o.first):
		kind, action = SkippedRecords, fmt.Sprintf("%s was at offset %d", c.readerName(o.reader), o.asked)
	case o.kind == readOperation && o.first+o.count > state.count:
		kind = TornBatch
	case o.kind == readOperation:
		kind, action = ReadAboveHighWatermark, fmt.Sprintf("%s saw no high watermark above %d", c.readerName(o.reader), o.bound)
	case o.position() > state.end && c.mayFill():
		return
	case o.position() > state.end:
		kind = HoleBelowHighWatermark
	case o.kind == watermarkOperation:
		kind = SplitByHighWatermark
	}
	c.report(Finding{Kind: kind, Partition: c.name, Offset: o.position(), Records: max(1, int64(o.count)),
		First:  Witness{0, state.id, state.end, action},
		Second: Witness{o.event, o.id, o.position(), c.action(&o)}}, exhibit{culprit: o})
}

// mayFill reports whether a marker, or an append whose place is unknown, may stand in a hole: the history ended before the
// final read. The check ends at the hole.
func (c *windowCheck) mayFill() bool {
	awaitsResponse := c.hasUnplaced && c.limit == forever
	return !c.drained && (awaitsResponse || c.config.Markers)
}
