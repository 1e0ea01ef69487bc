package partition

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// Verdict is what has been found out about the batches of a produce request
// before the Step that appends them: what is wrong with each by itself, and what the
// limits of its topic are about, and the batch as the topic stores it. With it, Produce
// neither decompresses nor compresses: it would keep all others waiting.
type Verdict struct {
	frame *edge.Buffer
	found []finding // in the order of the request
	next  int       // behind the one that was asked for last
}

type finding struct {
	at     int // in the frame
	sum    record.Summary
	err    error
	stored Compression  // the zero value: nothing is compressed anew
	anew   record.Batch // so; nil if that has become too large to wait in memory
}

// growthMax bounds what a batch may be compressed to, as a multiple of its size, before
// the step that appends it: many may wait, and their memory has been granted as they came.
const growthMax = 2

// Reset empties the verdict, which keeps its memory, for another frame.
func (v *Verdict) Reset(frame *edge.Buffer) {
	clear(v.found) // of errors and batches
	v.frame, v.found, v.next = frame, v.found[:0], 0
}

// Inspect looks at the batch that records, a part of the frame, begin with, and compresses
// it as its topic stores it.
func (v *Verdict) Inspect(records []byte, stored Compression, scratch *record.Scratch) {
	batch, _ := record.Split(records)
	if batch == nil {
		return
	}
	v.found = append(v.found, finding{})
	f := &v.found[len(v.found)-1]
	f.at = PlaceIn(v.frame.Bytes(), records)
	if f.err = batch.CheckHeader(record.Unlimited()); f.err != nil {
		return
	}
	if f.err = batch.CheckSharedCRC(v.frame, f.at); f.err == nil {
		f.err = batch.InspectRecords(scratch, &f.sum)
	}
	if f.err != nil || !stored.changes(batch) || stored.codec == record.None { // to decompress is quick, and its size anybody's
		return
	}
	anew, err := scratch.Recompress(nil, batch, stored.codec, stored.level)
	if err == nil && len(anew) <= growthMax*len(batch) {
		f.stored, f.anew = stored, anew
	}
}

// IsAwaited reports whether Produce has yet to ask for the last batch. Its request may still be waiting for its turn.
func (v *Verdict) IsAwaited() bool { return v.next < len(v.found) }

// Good is how many batches have nothing wrong by themselves.
func (v *Verdict) Good() (n int) {
	for i := range v.found {
		if v.found[i].err == nil {
			n++
		}
	}
	return n
}

// of returns what is known of the batch at a place of a frame.
func (v *Verdict) of(frame *edge.Buffer, at int) *finding {
	if v == nil || v.frame != frame {
		return nil
	}
	i := v.next
	if i == len(v.found) || v.found[i].at != at { // seldom: they are asked for in their order
		var found bool
		if i, found = slices.BinarySearchFunc(v.found, at, func(f finding, at int) int { return f.at - at }); !found {
			return nil
		}
	}
	v.next = i + 1
	return &v.found[i]
}

// inspect checks a batch under a topic's limits, and fills in sum. Without a verdict, as in a simulator
// that has used its memory again before a second attempt, it looks at the records itself.
func (m *Manager) inspect(c *step.Context, p *Partition, req *Produce, part *ProducePart, batch record.Batch, sum *record.Summary) error {
	limits := p.limits(int64(c.Wall))
	found := req.Verdict.of(req.Frame, part.From)
	if found == nil {
		return batch.Inspect(&m.scratch, &limits, sum)
	}
	if found.err != nil {
		return found.err
	}
	*sum = found.sum
	return limits.Check(batch, sum)
}

// compress returns a batch as a topic stores it that wants it otherwise. It is valid until
// the next call.
func (m *Manager) compress(req *Produce, part *ProducePart, batch record.Batch, how Compression) (_ record.Batch, err error) {
	if found := req.Verdict.of(req.Frame, part.From); found != nil && found.anew != nil && found.stored == how {
		return found.anew, nil
	}
	m.squeeze, err = m.scratch.Recompress(m.squeeze, batch, how.codec, how.level)
	return m.squeeze, err
}
