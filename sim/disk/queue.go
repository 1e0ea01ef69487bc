package disk

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/table"
)

// opQueue is the FIFO of one edge.QueueID; its head is the running operation.
type opQueue struct {
	id         edge.QueueID
	head, tail *pendingOp // without a head there is no tail either
}

// queueTable finds a queue by its id. Idle queues are forgotten when there are
// twice as many as were busy the last time.
type queueTable struct {
	byID    table.Table[edge.QueueID, opQueue]
	list    []*opQueue
	sweepAt int
}

const queuesBeforeSweep = 1024

func (t *queueTable) find(id edge.QueueID) *opQueue {
	if q := t.byID.Get(id); q != nil {
		return q
	}
	if len(t.list) >= max(t.sweepAt, queuesBeforeSweep) {
		t.sweep()
	}
	q := &opQueue{id: id}
	t.list = append(t.list, q)
	t.byID.Put(id, q)
	return q
}

func (t *queueTable) sweep() {
	t.list = slices.DeleteFunc(t.list, func(q *opQueue) bool {
		if q.head == nil {
			t.byID.Remove(q.id)
		}
		return q.head == nil
	})
	t.sweepAt = 2 * len(t.list)
}

// run is an operation that will have ended at an instant.
type run struct {
	at  clock.Instant
	seq uint64
	op  *pendingOp
}

func (a run) before(b run) bool { return a.at < b.at || a.at == b.at && a.seq < b.seq }

// runHeap orders running operations by their end. It is as long as there are
// busy queues and write-backs.
type runHeap struct {
	list []run
	now  clock.Instant // end of the last operation popped
}

// rebuild makes the list, which shares the heap's memory, the new contents.
func (h *runHeap) rebuild(list []run) {
	h.list = h.list[:0]
	for _, r := range list {
		h.push(r)
	}
}

func (h *runHeap) next() clock.Instant {
	if len(h.list) == 0 {
		return clock.Never
	}
	return h.list[0].at
}

func (h *runHeap) push(r run) {
	h.list = append(h.list, r)
	i := len(h.list) - 1
	for i > 0 {
		up := (i - 1) / 2
		if !r.before(h.list[up]) {
			break
		}
		h.list[i] = h.list[up]
		i = up
	}
	h.list[i] = r
}

func (h *runHeap) pop() run {
	top := h.list[0]
	h.now = top.at
	n := len(h.list) - 1
	r := h.list[n]
	h.list = h.list[:n]
	i := 0
	for {
		c := 2*i + 1
		if c >= n {
			break
		}
		if c+1 < n && h.list[c+1].before(h.list[c]) {
			c++
		}
		if !h.list[c].before(r) {
			break
		}
		h.list[i] = h.list[c]
		i = c
	}
	if n > 0 {
		h.list[i] = r
	}
	return top
}
