// Package table finds a value by a numeric id with one access to memory, where a map needs three or four. The broker
// and the simulator use it for what they look up with every request.
package table

import "math/bits"

// Table uses open addressing with linear probing, and is at most half full. It never shrinks, and its zero value is
// empty. Its hash is not keyed, so a peer must not be able to choose the ids that are put in.
type Table[K ~int32 | ~uint32 | ~uint64, V any] struct {
	cells []cell[K, V] // a power of two
	shift uint8        // 64 less the bits of an index into cells
	used  int
}

type cell[K, V any] struct {
	id    K
	value *V // nil: empty
}

const cellsMin = 16

func (t *Table[K, V]) home(id K) uint32 {
	return uint32(uint64(id) * 0x9e3779b97f4a7c15 >> (t.shift & 63))
}

// Get returns the value of an id, or nil.
func (t *Table[K, V]) Get(id K) *V {
	if t.used == 0 {
		return nil
	}
	mask := uint32(len(t.cells) - 1)
	for i := t.home(id); ; i = (i + 1) & mask {
		if c := &t.cells[i]; c.id == id || c.value == nil {
			return c.value
		}
	}
}

// Put sets the value of an id. The value must not be nil.
func (t *Table[K, V]) Put(id K, value *V) {
	if 2*(t.used+1) > len(t.cells) {
		t.grow()
	}
	mask := uint32(len(t.cells) - 1)
	i := t.home(id)
	for t.cells[i].value != nil && t.cells[i].id != id {
		i = (i + 1) & mask
	}
	if t.cells[i].value == nil {
		t.used++
	}
	t.cells[i] = cell[K, V]{id, value}
}

func (t *Table[K, V]) grow() {
	old := t.cells
	size := max(cellsMin, 2*len(old))
	*t = Table[K, V]{cells: make([]cell[K, V], size), shift: uint8(65 - bits.Len(uint(size)))}
	for _, c := range old {
		if c.value != nil {
			t.Put(c.id, c.value)
		}
	}
}

// Remove forgets an id, if the table has it.
func (t *Table[K, V]) Remove(id K) {
	if t.Get(id) == nil {
		return
	}
	mask := uint32(len(t.cells) - 1)
	hole := t.home(id)
	for t.cells[hole].id != id {
		hole = (hole + 1) & mask
	}
	// Move back the entries that had to probe past the removed one.
	for i := (hole + 1) & mask; t.cells[i].value != nil; i = (i + 1) & mask {
		if home := t.home(t.cells[i].id); (i-home)&mask >= (i-hole)&mask {
			t.cells[hole] = t.cells[i]
			hole = i
		}
	}
	t.cells[hole].value = nil
	t.used--
}

// Len returns the number of ids.
func (t *Table[K, V]) Len() int { return t.used }

// All yields the entries, in an order that depends only on the calls so far. The loop must not change the table.
func (t *Table[K, V]) All(yield func(K, *V) bool) {
	for _, c := range t.cells {
		if c.value != nil && !yield(c.id, c.value) {
			return
		}
	}
}
