package loadtest

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/reports"
)

// Measure says when a load begins, and when its warm-up ends, in Unix nanoseconds. The seconds of the recorder then count from that
// beginning. Records that are due in the warm-up are checked and counted, but not timed.
func (r *Recorder) Measure(begins, warmedUp int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secondsFrom, r.measuredFrom = begins%int64(time.Second), warmedUp
}

// Records returns the counts so far.
func (r *Recorder) Records() reports.Records {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.part.Records
}

// TakeSeconds removes the seconds that are over at a time, and returns their latencies. It is for a caller with a series of its own.
func (r *Recorder) TakeSeconds(unixNanos int64) (produce, endToEnd Packed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secondAt(unixNanos)
	over := len(r.part.Seconds) - 1
	var produces, endToEnds []Packed
	for _, s := range r.part.Seconds[:over] {
		produces, endToEnds = append(produces, s.Produce), append(endToEnds, s.EndToEnd)
	}
	r.part.Seconds = slices.Delete(r.part.Seconds, 0, over)
	return unpack(produces...).Pack(), unpack(endToEnds...).Pack()
}
