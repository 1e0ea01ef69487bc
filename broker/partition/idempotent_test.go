package partition

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/record"
)

// idempotent is a producer with enable.idempotence=true. As Java's it has up to five
// batches in flight, and after an error or a time-out it sends again one at a time, the
// oldest first. Every batch is one record, whose value tells its sequence.
type idempotent struct {
	next     int32       // sequence
	requests int         // sent
	open     []openBatch // oldest first
}

type openBatch struct {
	sequence int32
	request  conn.RequestID // 0: to be sent again
}

const (
	idempotentID       = 7
	idempotentRequests = 1 << 20 // the ids above are of its requests
	maxInFlight        = 5
)

// send gives a broker the next batch that it may have.
func (j *judge) send(n *node) {
	i := &j.idempotent
	retry := false
	for _, b := range i.open {
		retry = retry || b.request == 0
	}
	switch {
	case n.down, retry && i.open[0].request != 0, !retry && len(i.open) == maxInFlight:
		return
	case !retry:
		i.open = append(i.open, openBatch{sequence: i.next})
		i.next++
	}
	b := &i.open[len(i.open)-1]
	if retry {
		b = &i.open[0]
	}
	i.requests++
	b.request = conn.RequestID(idempotentRequests + i.requests)
	o := record.NoProducer(record.None)
	o.ProducerID, o.ProducerEpoch, o.BaseSequence = idempotentID, 0, b.sequence
	n.produce(b.request, -1, time.Minute, o, fmt.Sprintf("s%d", b.sequence))
}

// timeOut has the producer give up its connections, and hear nothing more of what it
// has sent.
func (i *idempotent) timeOut() {
	for k := range i.open {
		i.open[k].request = 0
	}
}

// answered takes an answer, unless the producer has given up waiting for it.
func (j *judge) answered(n *node, p *Produce) {
	i := &j.idempotent
	for k := range i.open {
		b := &i.open[k]
		if b.request != p.Request {
			continue
		}
		r := &p.Parts[0]
		switch r.ErrorCode {
		case errcode.None:
			j.acked = append(j.acked, ackedRecord{fmt.Sprintf("s%d", b.sequence), r.BaseOffset})
		case errcode.DuplicateSequenceNumber:
		case errcode.OutOfOrderSequenceNumber:
			if reg := j.w.registration(); k == 0 && reg.Leader == n.id && reg.LeaderEpoch == n.partition().LeaderEpoch() {
				j.w.t.Fatalf("%s: sequence %d is out of order, though all before it were acknowledged", n.state(), b.sequence)
			}
			fallthrough
		default:
			b.request = 0
			return
		}
		i.open = append(i.open[:k], i.open[k+1:]...)
		return
	}
}

// checkSequences demands that a log has the producer's batches in their order, each once.
func checkSequences(t *rapid.T, n *node, records map[int64]string) {
	last := -1
	for at := n.partition().StartOffset(); at < n.partition().EndOffset(); at++ {
		if text, ok := strings.CutPrefix(records[at], "s"); ok {
			sequence, err := strconv.Atoi(text)
			if err != nil || sequence <= last {
				t.Fatalf("%s: offset %d holds sequence %s after %d", n.state(), at, text, last)
			}
			last = sequence
		}
	}
}
