package linearizability

import (
	"slices"
	"sort"
	"testing"

	"pgregory.net/rapid"
)

// countingStore keeps bytes in memory, and counts those that have not been released.
type countingStore struct{ kept, held int }

type countedBytes struct {
	store *countingStore
	bytes []byte
}

func (s *countingStore) Keep(b []byte) Stored {
	s.kept++
	s.held++
	return &countedBytes{s, slices.Clone(b)}
}

func (c *countedBytes) Bytes() []byte { return c.bytes }

func (c *countedBytes) Release() { c.store.held, c.bytes = c.store.held-1, nil }

// Goal: a hot window whose pages come and go behaves like a slice. Method: random operations on both,
// with room for as little as one page.
func TestPagedWindowEqualsSlice(t *testing.T) {
	kept := 0
	rapid.Check(t, func(t *rapid.T) {
		store := new(countingStore)
		h := hotWindow{pager: &pager{store: store, limit: rapid.IntRange(1, 4).Draw(t, "pages")}}
		var model []run
		next := int64(0)
		for range rapid.IntRange(1, 30).Draw(t, "steps") {
			n, i := rapid.IntRange(1, 300).Draw(t, "runs"), rapid.IntRange(0, max(0, len(model)-1)).Draw(t, "index")
			switch step := rapid.IntRange(0, 5).Draw(t, "step"); {
			case step < 2 || len(model) == 0:
				for range n {
					next += 100
					r := run{base: next, id: BatchID(next * 7), event: uint64(next + 1), first: int32(n), count: int32(i), read: n%2 == 0, dup: n%3 == 0}
					h.insert(h.count, &r)
					model = append(model, r)
				}
			case step == 2:
				for k := range n { // enough to split pages
					r := run{base: model[i].base, id: BatchID(k)}
					h.insert(i, &r)
					model = slices.Insert(model, i, r)
				}
			case step == 3:
				h.edit(i).acked, model[i].acked = true, true
			case step == 4:
				for range min(n, len(model)) {
					if got := h.pop(); got != model[0] {
						t.Fatalf("popped %+v, want %+v", got, model[0])
					}
					model = model[1:]
				}
			default: // a truncation
				h.cutTo(i)
				model = model[:i]
			}
			offset := rapid.Int64Range(0, next+100).Draw(t, "offset")
			if got, want := h.find(offset), sort.Search(len(model), func(i int) bool { return model[i].base > offset })-1; got != want {
				t.Fatalf("offset %d is found at %d, want %d", offset, got, want)
			}
		}
		for i := range model {
			if *h.at(i) != model[i] {
				t.Fatalf("run %d is %+v, want %+v", i, *h.at(i), model[i])
			}
		}
		if store.held > len(h.pages) {
			t.Fatalf("the store holds %d pages of a window that has %d", store.held, len(h.pages))
		}
		kept += store.kept
	})
	if kept == 0 {
		t.Fatal("no page was ever stored: the test proves nothing")
	}
}
