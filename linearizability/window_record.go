package linearizability

import "fmt"

// WindowConfig bounds a recorder.
type WindowConfig struct {
	Asserted Asserted
	// Start is the offset from which the log is recorded, known to be the end of a
	// batch and committed; 0 for a whole log.
	Start int64
	// OperationsMax bounds the recorded operations, and so the time of the check; default
	// 200,000. When reached, the offsets above the last one recorded are ignored:
	// what was recorded stays exact. With a Store, memory does not depend on it.
	OperationsMax int
	// WindowOperations is how many operations porcupine gets at a time; default 256.
	WindowOperations int
	// NoPicture skips the search and the HTML around a violation.
	NoPicture bool
	// Compacted: offsets may be missing, which porcupine is not asked about.
	Compacted bool
	// Markers: brokers write to the log too, so an offset may hold a marker that no client has read yet.
	Markers bool
}

const (
	operationsMaxDefault    = 200_000
	windowOperationsDefault = 256
	// sampleSortCapacity has room for a sample with its outcomes and its final read, so that a sample needs no temporary file.
	sampleSortCapacity = 4 * operationsMaxDefault
)

// Recorder keeps what clients saw of one sampled partition and lets porcupine
// check it. It takes the same calls as the streaming checker and shares no code
// with it, so that each checks the other. One goroutine.
type Recorder struct {
	naming
	name         Partition
	config       WindowConfig
	clock        int64 // calls so far: the real-time order
	extent             // the present one
	earlier      []pastExtent
	lostFrom     int64 // the lowest offset of a lost acknowledged record; forever if there is none
	operations   operationLog
	count        int                // of the operations, without outcomes
	newest       map[uint32]BatchID // by producer, the highest recorded batch
	sortCapacity int                // operations that a sort keeps in memory; 0 is 8 MB of them
	readers      map[int32]*windowReader
	logStart     int64
	unreadBelow  int64 // where a final read began that should have begun at logStart
	watermark    int64 // highest told
	drained      bool
	drainEnd     int64
	faults       Findings // contradictions with no place in a linear order
	notes        []string
	sessions     *sessions // those of its Checker, if it has one
}

// extent says how much of the log is recorded.
type extent struct {
	limit int64 // offsets at or above it are ignored
	cut   bool  // by a truncation
}

type pastExtent struct {
	extent
	until int64 // the last call for which it held
}

type operationKind uint8

const (
	appendOperation operationKind = iota
	watermarkOperation
	readOperation
	// An outcome is recorded on its own, and joins its append when the history is checked.
	ackOutcome
	failedOutcome
	unknownOutcome
)

// operation is an append, a report of the log's end, or a read of one run.
type operation struct {
	kind   operationKind
	call   int64
	reply  int64 // forever when nothing bounds it
	event  uint64
	id     BatchID
	base   int64 // of the batch's first record; -1 for an append nobody placed
	count  int32 // of the whole batch for an append, of the run for a read
	first  int32 // index in the batch of a read's first record
	reader int32
	// asked is where the reader stood; bound the highest watermark it was told, or -1.
	asked, bound int64
	// end is the watermark, or the end of the batch that a read found.
	end     int64
	acked   bool
	acksAll bool
	failed  bool
	copied  bool // a further place of a batch that was placed already
	unseen  bool // an append without acks=all, placed by its acknowledgement, that no reader has found there
	late    bool // an append that was given up and may land behind later ones
}

type windowReader struct {
	position  int64 // -1: not set
	from      int64
	bound     int64
	watermark int64 // the last of a leader, in its epoch
	epoch     int32
	invokedAt int64 // call time of the outstanding strict read, -1 if none
}

const forever = int64(1) << 60

// NewRecorder records one partition.
func NewRecorder(name Partition, config WindowConfig) *Recorder {
	if config.OperationsMax <= 0 {
		config.OperationsMax = operationsMaxDefault
	}
	if config.WindowOperations <= 0 {
		config.WindowOperations = windowOperationsDefault
	}
	r := &Recorder{
		name: name, config: config, sessions: new(sessions), extent: extent{limit: forever}, lostFrom: forever, logStart: config.Start,
		newest: map[uint32]BatchID{}, readers: map[int32]*windowReader{},
	}
	if config.OperationsMax <= operationsMaxDefault {
		r.sortCapacity = sampleSortCapacity
	}
	return r
}

func (r *Recorder) tick() int64 { r.clock++; return r.clock }

func (r *Recorder) add(o operation) {
	r.operations.add(&o)
	r.count++
	if r.count >= r.config.OperationsMax && r.limit == forever {
		r.narrow(extent{limit: r.placedEnd()})
	}
}

// placedEnd is the end of the highest batch whose place is known.
func (r *Recorder) placedEnd() int64 {
	end := r.config.Start
	r.joinBatches(func(o operation) {
		if o.kind == appendOperation && o.base >= 0 {
			end = max(end, o.base+int64(o.count))
		}
	}, func(Finding, operation) {}) // Check finds the faults again
	return end
}

func (r *Recorder) narrow(to extent) {
	if to != r.extent {
		r.earlier = append(r.earlier, pastExtent{r.extent, r.clock})
		r.extent = to
	}
}

func (r *Recorder) extentAt(clock int64) extent {
	for _, past := range r.earlier {
		if clock <= past.until {
			return past.extent
		}
	}
	return r.extent
}

// mayKnow is false for a batch that was first sent after the recording had ended.
func (r *Recorder) mayKnow(id BatchID) bool {
	return r.limit == forever || id <= r.newest[id.Producer()]
}

func (r *Recorder) outside(offset int64) bool { return offset < r.config.Start || offset > r.limit }

func (r *Recorder) reader(id int32) *windowReader {
	reader := r.readers[id]
	if reader == nil {
		reader = &windowReader{position: -1, from: -1, bound: -1, watermark: -1, epoch: -1, invokedAt: -1}
		r.readers[id] = reader
	}
	return reader
}

// Invoke is Checker.Invoke.
func (r *Recorder) Invoke(id BatchID, count int32, acksAll bool, event uint64) {
	now := r.tick()
	if r.limit == forever {
		r.newest[id.Producer()] = max(r.newest[id.Producer()], id)
		r.add(operation{kind: appendOperation, call: now, reply: forever, event: event,
			id: id, base: -1, count: count, acksAll: acksAll})
	}
}

// Acked is Checker.Acked.
func (r *Recorder) Acked(id BatchID, base int64, event uint64) {
	r.addOutcome(operation{kind: ackOutcome, id: id, base: base, event: event})
}

// Failed is Checker.Failed.
func (r *Recorder) Failed(id BatchID, event uint64) {
	r.addOutcome(operation{kind: failedOutcome, id: id, event: event})
}

// Unknown is Checker.Unknown. The append may take effect at any later time.
func (r *Recorder) Unknown(id BatchID, late bool, event uint64) {
	r.addOutcome(operation{kind: unknownOutcome, id: id, late: late, event: event})
}

func (r *Recorder) addOutcome(o operation) {
	o.reply = r.tick()
	if r.mayKnow(o.id) {
		r.operations.add(&o)
	}
}

// InvokeRead is Checker.InvokeRead.
func (r *Recorder) InvokeRead(reader int32, event uint64) { r.reader(reader).invokedAt = r.tick() }

// HighWatermark is Checker.HighWatermark. A report that is not strict may be old:
// it is legal at any time after the log was that long, so it has no call time.
func (r *Recorder) HighWatermark(reader int32, watermark int64, epoch int32, strict bool, event uint64) {
	now := r.tick()
	seen := r.reader(reader)
	if epoch >= 0 && epoch == seen.epoch && watermark < seen.watermark {
		r.fault(HighWatermarkRegress, watermark, event,
			fmt.Sprintf("%s saw %d after %d in epoch %d", r.readerName(reader), watermark, seen.watermark, epoch))
	}
	if epoch >= 0 {
		seen.epoch, seen.watermark = epoch, watermark
	}
	seen.bound = max(seen.bound, watermark)
	r.watermark = max(r.watermark, watermark)
	call := int64(0)
	if strict {
		if seen.invokedAt < 0 {
			r.notes = append(r.notes, "a strict read was not announced by InvokeRead")
			return
		}
		call, seen.invokedAt = seen.invokedAt, -1
	}
	if !r.outside(watermark) {
		r.add(operation{kind: watermarkOperation, call: call, reply: now, event: event, reader: reader, end: watermark})
	}
}

// ReadBatch is Checker.ReadBatch.
func (r *Recorder) ReadBatch(reader int32, base int64, count int32, id BatchID, first int32, event uint64) {
	now := r.tick()
	seen := r.reader(reader)
	if seen.position < 0 {
		seen.position, seen.from = base, base
	}
	if r.config.Compacted {
		seen.position = max(seen.position, base)
	}
	if seen.position < r.logStart && base > seen.position {
		seen.position = min(base, r.logStart)
	}
	o := operation{kind: readOperation, call: 0, reply: now, event: event, id: id, base: base - int64(first),
		count: count, first: first, reader: reader, asked: seen.position, bound: seen.bound}
	seen.position = base + int64(count)
	if r.mayKnow(id) || seen.position <= r.limit {
		r.add(o)
	}
}

// PassedOver is Checker.PassedOver.
func (r *Recorder) PassedOver(reader int32, to int64) {
	seen := r.reader(reader)
	seen.position = max(seen.position, to)
}

// ReaderReset is Checker.ReaderReset.
func (r *Recorder) ReaderReset(reader int32, to int64, event uint64) {
	r.tick()
	seen := r.reader(reader)
	seen.position, seen.from = to, to
}

// LogStart is Checker.LogStart.
func (r *Recorder) LogStart(offset int64, reason LogStartReason, event uint64) {
	r.tick()
	if offset < r.logStart && r.config.Start == 0 || reason == 0 {
		r.fault(LogStartInvalid, offset, event, fmt.Sprintf("the log start moved from %d to %d", r.logStart, offset))
		return
	}
	r.logStart = max(r.logStart, offset)
}

// Truncated ends the recording: what was lost has no place in one linear order.
func (r *Recorder) Truncated(from int64, event uint64) {
	r.tick()
	r.narrow(extent{limit: min(r.limit, from), cut: true})
	r.logStart = min(r.logStart, from) // no log begins behind its end
}

// lose stands in for Truncated where acknowledged records are lost. The recording goes on, so that porcupine meets the
// contradiction and can draw it.
func (r *Recorder) lose(from int64) {
	r.tick()
	r.lostFrom = min(r.lostFrom, from)
	r.logStart = min(r.logStart, from)
}

// Drained is Checker.Drained.
func (r *Recorder) Drained(reader int32, end int64, event uint64) {
	r.tick()
	seen := r.reader(reader)
	r.drained, r.drainEnd = true, end
	if seen.from > r.logStart {
		r.unreadBelow = seen.from
		r.notes = append(r.notes, "the final read did not begin at the first offset")
	}
	if seen.position != end && end > r.logStart && r.limit == forever {
		r.fault(SkippedRecords, seen.position, event, fmt.Sprintf("the final read ended at %d and the log at %d", seen.position, end))
	}
}

func (r *Recorder) fault(kind Kind, offset int64, event uint64, action string) {
	r.faults.add(r.finding(kind, Witness{event, 0, offset, action}))
}

func (r *Recorder) finding(kind Kind, w Witness) Finding {
	return Finding{Kind: kind, Partition: r.name, Offset: w.Offset, Records: 1, First: w}
}
