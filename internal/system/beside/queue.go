// Package beside does work on another core, for a caller that needs the work's results only now and then.
package beside

import "sync"

// batchItems is large enough that the start of a goroutine costs nothing beside its work.
const batchItems = 4096

// Queue applies a function to items in the order in which they were added. It holds at most two batches of them, and no goroutine
// outlives its batch. Only one goroutine may use a queue. A panic of the function comes out of a later Add or Wait.
type Queue[T any] struct {
	apply   func(*T)
	filling []T

	turn     sync.Mutex // held by the goroutine that works on running; it guards the rest
	running  []T
	panicked any
}

// NewQueue returns an empty queue.
func NewQueue[T any](apply func(*T)) *Queue[T] { return &Queue[T]{apply: apply} }

// Add queues an item. It waits if the work has fallen two batches behind.
func (q *Queue[T]) Add(item T) {
	if q.filling = append(q.filling, item); len(q.filling) < batchItems {
		return
	}
	q.takeTurn()
	q.running, q.filling = q.filling, q.running[:0]
	go func() {
		defer q.turn.Unlock()
		defer func() { q.panicked = recover() }()
		q.applyAll(q.running)
	}()
}

// Wait returns when all items have been applied. Until the next Add, the caller may use whatever the function uses.
func (q *Queue[T]) Wait() {
	q.takeTurn()
	defer q.turn.Unlock()
	items := q.filling
	q.filling = items[:0]
	q.applyAll(items)
}

// takeTurn waits for the running batch, and locks turn unless that batch has panicked.
func (q *Queue[T]) takeTurn() {
	q.turn.Lock()
	if panicked := q.panicked; panicked != nil {
		q.turn.Unlock()
		panic(panicked)
	}
}

func (q *Queue[T]) applyAll(items []T) {
	for i := range items {
		q.apply(&items[i])
	}
}
