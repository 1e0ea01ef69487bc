package host

import (
	"sync"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// diskWorkers is how many operations are under way at a time, of each queue one at most.
// No more than deviceWorkers wait for the device: the others are for who writes into the
// page cache, when the segments of many logs are full at a time.
const (
	diskWorkers   = 16
	deviceWorkers = 12
)

// A worker takes the short writes of up to batchQueuesMax queues together, until they add up
// to batchBytesMax. A request for many partitions then wakes one worker instead of one for each,
// and the core gets their results in one round, which followers fetch with one request.
const (
	batchQueuesMax = 256
	batchBytesMax  = 256 << 10
)

// queuesMin is how many queues there are before anybody looks for those that are used no
// more: each log has some of its own, and their numbers never come again.
const queuesMin = 1024

// disk performs operations: those of one queue in order, different queues side
// by side.
type disk struct {
	files *files
	// done takes results, and the buffers that have been written.
	done func(results []arrival, wrote []edge.Slice)

	// Of the turn: queues that have got something since the last
	// kick.
	touched []*diskQueue
	queues  map[edge.QueueID]*diskQueue
	sweepAt int // so many queues

	mu      sync.Mutex
	ready   sync.Cond
	writes  []*diskQueue // to be performed: those that write into the page cache
	others  []*diskQueue // and those that may wait for the device
	waiting int          // workers that have one of others
	closed  bool
	workers sync.WaitGroup
}

// diskQueue is one ordered queue. It is active while it is to be performed or a
// worker performs what it has taken of it.
type diskQueue struct {
	fresh  []edge.DiskOp // of the turn, until the kick
	used   bool          // of the turn: since the last sweep
	ops    []edge.DiskOp
	active bool
}

func newDisk(f *files, done func(results []arrival, wrote []edge.Slice)) *disk {
	d := &disk{files: f, done: done, queues: make(map[edge.QueueID]*diskQueue), sweepAt: queuesMin}
	d.ready.L = &d.mu
	for range diskWorkers {
		d.workers.Go(d.work)
	}
	return d
}

// submit queues an operation. Nothing begins before kick.
func (d *disk) submit(op *edge.DiskOp) {
	q := d.queue(op.Queue)
	if len(q.fresh) == 0 {
		d.touched = append(d.touched, q)
	}
	q.fresh, q.used = append(q.fresh, *op), true
	*op = edge.DiskOp{}
}

// queue finds a queue.
func (d *disk) queue(id edge.QueueID) *diskQueue {
	q := d.queues[id]
	if q == nil {
		q = new(diskQueue)
		d.queues[id] = q
	}
	return q
}

// kick starts what has been submitted.
func (d *disk) kick() {
	if len(d.touched) == 0 {
		return
	}
	d.mu.Lock()
	for i, q := range d.touched {
		q.ops = append(q.ops, q.fresh...)
		clear(q.fresh)
		q.fresh = q.fresh[:0]
		if !q.active {
			q.active = true
			// A worker that takes writes wakes the next one if it leaves any.
			before := len(d.writes)
			if d.enlist(q); before == 0 || len(d.writes) == before {
				d.ready.Signal()
			}
		}
		d.touched[i] = nil
	}
	if len(d.queues) >= d.sweepAt {
		d.sweep()
	}
	d.mu.Unlock()
	d.touched = d.touched[:0]
}

// enlist puts a queue where workers take it from. The caller has the mutex.
func (d *disk) enlist(q *diskQueue) {
	writes, waits := false, false
	for i := range q.ops {
		switch q.ops[i].Kind {
		case edge.OpWrite:
			writes = true
		case edge.OpSync, edge.OpSyncDir, edge.OpReplaceFile:
			waits = true
		}
	}
	if writes && !waits {
		d.writes = append(d.writes, q)
	} else {
		d.others = append(d.others, q)
	}
}

// next takes a queue that a worker may perform, nil if there is none. The caller has the
// mutex.
func (d *disk) next() (q *diskQueue, waits bool) {
	list := &d.writes
	if len(*list) == 0 {
		if list, waits = &d.others, true; len(*list) == 0 || d.waiting == deviceWorkers {
			return nil, false
		}
		d.waiting++
	}
	q = (*list)[0]
	(*list)[0] = nil
	*list = (*list)[1:]
	return q, waits
}

// sweep forgets the queues that nobody has used since the last sweep, as those of deleted
// logs. The next one is due when there are twice as many as are left. The caller has the
// mutex.
func (d *disk) sweep() {
	for id, q := range d.queues {
		if !q.used && !q.active {
			delete(d.queues, id)
		}
		q.used = false
	}
	d.sweepAt = max(queuesMin, 2*len(d.queues))
}

// close lets the workers finish what has been submitted, and closes all files.
func (d *disk) close() {
	d.kick()
	d.mu.Lock()
	d.closed = true
	d.mu.Unlock()
	d.ready.Broadcast()
	d.workers.Wait()
	d.files.closeAll()
}

// work is a worker: it takes queues with all that waits in them, and performs that.
func (d *disk) work() {
	var taken []*diskQueue
	var ops []edge.DiskOp
	var w diskRound
	d.mu.Lock()
	defer d.mu.Unlock()
	for {
		q, waits := d.next()
		for ; q == nil; q, waits = d.next() {
			if d.closed { // the workers that are busy finish the rest
				return
			}
			d.ready.Wait()
		}
		taken, ops = d.takeBatch(q, taken[:0], ops[:0])
		if len(d.writes) > 0 || len(d.others) > 0 && d.waiting < deviceWorkers {
			d.ready.Signal()
		}
		d.mu.Unlock()

		w.perform(d.files, ops)
		d.done(w.results, w.wrote)
		clear(ops)

		d.mu.Lock()
		if waits {
			d.waiting--
		}
		for _, q := range taken {
			if q.active = len(q.ops) > 0; q.active {
				d.enlist(q) // this worker is awake to take it
			}
		}
		clear(taken)
	}
}

// takeBatch moves a queue's operations to ops, and those of further queues while all are short
// writes. The caller has the mutex.
func (d *disk) takeBatch(q *diskQueue, taken []*diskQueue, ops []edge.DiskOp) ([]*diskQueue, []edge.DiskOp) {
	for bytes := q.writeBytes(); ; q, _ = d.next() {
		taken, ops = append(taken, q), append(ops, q.ops...)
		clear(q.ops)
		q.ops = q.ops[:0]
		if len(d.writes) == 0 || len(taken) == batchQueuesMax {
			return taken, ops
		}
		if bytes += d.writes[0].writeBytes(); bytes > batchBytesMax {
			return taken, ops
		}
	}
}

// writeBytes returns how much the waiting operations write, or more than a batch takes if one
// of them is not a write.
func (q *diskQueue) writeBytes() (bytes int64) {
	for i := range q.ops {
		if q.ops[i].Kind != edge.OpWrite {
			return batchBytesMax + 1
		}
		bytes += bytesOf(q.ops[i].Data)
	}
	return bytes
}

// diskRound is what a worker has done of one batch.
type diskRound struct {
	results []arrival
	wrote   []edge.Slice
}

// perform carries out operations in order. Of several syncs of one file with
// nothing but writes to it between them the last one does for all: whoever
// waits for an earlier one gets it later, and all together sooner (group
// commit).
func (w *diskRound) perform(files *files, ops []edge.DiskOp) {
	clear(w.results)
	clear(w.wrote)
	w.results, w.wrote = w.results[:0], w.wrote[:0]
	deferred := 0 // first result that waits for the sync to come
	for i := range ops {
		op := &ops[i]
		r := edge.DiskResult{Token: op.Token, Op: op.Kind}
		switch {
		case op.Kind == edge.OpSync && laterSync(ops[i:]):
		case op.Kind == edge.OpSync:
			files.perform(op, &r)
			for j := deferred; j < len(w.results); j++ {
				if d := &w.results[j].event.Disk; d.Op == edge.OpSync {
					d.Err = r.Err
				}
			}
			deferred = len(w.results) + 1
		default:
			files.perform(op, &r)
		}
		if op.Kind != edge.OpSync && op.Kind != edge.OpWrite {
			deferred = len(w.results) + 1
		}
		w.results = append(w.results, arrival{event: edge.Event{Kind: edge.EventDisk, Disk: r}})
		w.wrote = append(w.wrote, op.Data...)
	}
}

// laterSync tells whether the sync that ops begin with is followed by another
// of the same file, with only writes to that file between them.
func laterSync(ops []edge.DiskOp) bool {
	for i := 1; i < len(ops) && ops[i].File == ops[0].File; i++ {
		switch ops[i].Kind {
		case edge.OpSync:
			return true
		case edge.OpWrite:
		default:
			return false
		}
	}
	return false
}
