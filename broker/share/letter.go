package share

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// copiedMax is how many bytes of records are read for one batch of letters.
const copiedMax = 1 << 20

// letterWriter builds a batch of a dead-letter queue. Each of its records, a letter, is about one that a
// group has given up.
type letterWriter struct {
	record.Builder
	most    int             // bytes of the batch
	now     int64           // milliseconds of the wall clock
	about   []record.Header // what the letters say
	headers []record.Header // of the last one
	reader  record.Reader
	scratch record.Scratch
	slices  []edge.Slice
}

// offsetHeader is the place of the only header in which the letters of a run differ.
const offsetHeader = 2

func (w *letterWriter) begin(k *part, r *inflight.Run) {
	source, why := k.replica.Key(), "Offset delivery count exceeded the threshold." // as Kafka has it
	if r.Rejected {
		why = "Offset rejected by client."
	}
	w.about = w.about[:0]
	for _, h := range [...]struct{ key, value string }{
		{"topic", source.Topic}, {"partition", strconv.Itoa(int(source.Index))}, offsetHeader: {key: "offset"},
		{"group", k.key.Group}, {"delivery.count", strconv.Itoa(int(r.Deliveries))}, {"message", why},
	} {
		w.about = append(w.about, record.Header{Key: []byte("__dlq.errors." + h.key), Value: []byte(h.value)})
	}
	w.Reset(nil, record.NoProducer(record.None))
}

// add writes the letter about an offset, with a copy of its record if there is one and it fits into a
// batch. It does not if the batch is full.
func (w *letterWriter) add(offset int64, copied *record.Record) bool {
	w.about[offsetHeader].Value = strconv.AppendInt(nil, offset, 10)
	w.headers = w.headers[:0]
	var key, value []byte
	if copied != nil {
		key, value = copied.Key, copied.Value
		for _, h := range copied.Headers {
			if !slices.ContainsFunc(w.about, func(own record.Header) bool { return bytes.Equal(own.Key, h.Key) }) {
				w.headers = append(w.headers, h)
			}
		}
	}
	w.headers = append(w.headers, w.about...)
	if w.Len()+record.RecordBytes(w.Count(), 0, key, value, w.headers) > w.most {
		switch {
		case w.Count() > 0:
			return false
		case copied != nil:
			return w.add(offset, nil)
		}
	}
	w.Append(w.now, key, value, w.headers)
	return true
}

// end returns the batch, nil if it is empty, with the last offset that it is about.
func (w *letterWriter) end(last int64) (record.Batch, int64) {
	if w.Count() == 0 {
		return nil, last
	}
	return w.Finish(), last
}

// write builds a batch from the first records of a run, and returns it with the last offset that it is
// about: one before the run while the log has to be read from disk. Letters hold copies if the group wants
// some and the log has the records still. Where it never had one there is no letter.
func (w *letterWriter) write(c *step.Context, k *part, r *inflight.Run, copies bool) (batch record.Batch, last int64) {
	w.begin(k, r)
	got := k.replica.Log().Read(c, r.First, copiedMax, k.replica.HighWatermark(), true, w.slices[:0])
	if got.Err != nil { // retention has taken them away, or the disk has failed
		last = r.Last
		if start := k.replica.StartOffset(); start > r.First {
			last = min(last, start-1)
		}
		for at := r.First; at <= last; at++ {
			if !w.add(at, nil) {
				return w.end(at - 1)
			}
		}
		return w.end(last)
	}
	w.slices = got.Slices
	defer func() {
		for i := range w.slices {
			w.slices[i].Buffer.Release()
		}
		clear(w.slices)
	}()
	last = min(r.Last, got.Next-1)
	for i := range w.slices {
		for b, rest := record.Split(w.slices[i].Bytes()); b != nil; b, rest = record.Split(rest) {
			if full, ok := w.addBatch(b, r.First, last, copies); ok {
				return w.end(full - 1)
			}
		}
	}
	return w.end(last)
}

// addBatch writes the letters about a batch of the log. full is the first offset for which there is no
// room, if any.
func (w *letterWriter) addBatch(b record.Batch, first, last int64, copies bool) (full int64, ok bool) {
	if b.Attributes().Control() || w.reader.Reset(b, &w.scratch) != nil {
		return 0, false
	}
	for {
		rec, more, _ := w.reader.Next() // whoever appended the batch has checked it
		if !more || w.reader.Offset() > last {
			return 0, false
		}
		if w.reader.Offset() < first {
			continue
		}
		if !copies {
			rec = nil
		}
		if !w.add(w.reader.Offset(), rec) {
			return w.reader.Offset(), true
		}
	}
}
