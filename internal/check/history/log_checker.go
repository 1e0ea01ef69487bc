package history

import (
	"github.com/windtunnel/windtunnel/internal/system/beside"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// LogChecker lets the checker of logs run on another core. Its methods are the frequent calls of lin.Checker that return nothing.
// All other calls go through Current.
type LogChecker struct {
	checker *lin.Checker
	queue   *beside.Queue[logCall] // nil if each call is made at once
}

// logCall is a call of the checker, with the arguments of all methods.
type logCall struct {
	method    logMethod
	isAcksAll bool
	isStrict  bool
	reason    lin.LogStartReason
	reader    int32
	count     int32
	index     int32
	epoch     int32
	partition lin.Partition
	batch     lin.BatchID
	offset    int64
	event     uint64
}

type logMethod uint8

const (
	callInvoke logMethod = iota
	callAcked
	callReadBatch
	callInvokeRead
	callHighWatermark
	callLogStart
)

// runBeside lets the checker lag behind its calls. From then on, nothing else may use its store or change what it reads.
func (l *LogChecker) runBeside() { l.queue = beside.NewQueue(l.apply) }

// Current returns the checker once it has caught up. The caller may use it until the next call of another method.
func (l *LogChecker) Current() *lin.Checker {
	if l.queue != nil {
		l.queue.Wait()
	}
	return l.checker
}

func (l *LogChecker) call(c logCall) {
	if l.queue == nil {
		l.apply(&c)
	} else {
		l.queue.Add(c)
	}
}

func (l *LogChecker) apply(c *logCall) {
	switch c.method {
	case callInvoke:
		l.checker.Invoke(c.partition, c.batch, c.count, c.isAcksAll, c.event)
	case callAcked:
		l.checker.Acked(c.partition, c.batch, c.offset, c.event)
	case callReadBatch:
		l.checker.ReadBatch(c.reader, c.partition, c.offset, c.count, c.batch, c.index, c.event)
	case callInvokeRead:
		l.checker.InvokeRead(c.reader, c.partition, c.event)
	case callHighWatermark:
		l.checker.HighWatermark(c.reader, c.partition, c.offset, c.epoch, c.isStrict, c.event)
	case callLogStart:
		l.checker.LogStart(c.partition, c.offset, c.reason, c.event)
	}
}

// Invoke is that of lin.Checker.
func (l *LogChecker) Invoke(p lin.Partition, id lin.BatchID, count int32, acksAll bool, event uint64) {
	l.call(logCall{method: callInvoke, partition: p, batch: id, count: count, isAcksAll: acksAll, event: event})
}

// Acked is that of lin.Checker.
func (l *LogChecker) Acked(p lin.Partition, id lin.BatchID, base int64, event uint64) {
	l.call(logCall{method: callAcked, partition: p, batch: id, offset: base, event: event})
}

// ReadBatch is that of lin.Checker.
func (l *LogChecker) ReadBatch(reader int32, p lin.Partition, base int64, count int32, id lin.BatchID, first int32, event uint64) {
	l.call(logCall{method: callReadBatch, reader: reader, partition: p, offset: base, count: count, batch: id, index: first, event: event})
}

// InvokeRead is that of lin.Checker.
func (l *LogChecker) InvokeRead(reader int32, p lin.Partition, event uint64) {
	l.call(logCall{method: callInvokeRead, reader: reader, partition: p, event: event})
}

// HighWatermark is that of lin.Checker.
func (l *LogChecker) HighWatermark(reader int32, p lin.Partition, offset int64, epoch int32, strict bool, event uint64) {
	l.call(logCall{method: callHighWatermark, reader: reader, partition: p, offset: offset, epoch: epoch, isStrict: strict, event: event})
}

// LogStart is that of lin.Checker.
func (l *LogChecker) LogStart(p lin.Partition, offset int64, reason lin.LogStartReason, event uint64) {
	l.call(logCall{method: callLogStart, partition: p, offset: offset, reason: reason, event: event})
}
