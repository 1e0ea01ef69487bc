package linearizability

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func drawOperation(t *rapid.T) operation {
	word := func(name string) int64 { return rapid.Int64().Draw(t, name) }
	half := func(name string) int32 { return rapid.Int32().Draw(t, name) }
	flag := func(name string) bool { return rapid.Bool().Draw(t, name) }
	return operation{
		kind: rapid.SampledFrom([]operationKind{appendOperation, watermarkOperation, readOperation}).Draw(t, "kind"),
		call: word("call"), reply: word("reply"), event: uint64(word("event")), id: BatchID(word("id")), base: word("base"),
		count: half("count"), first: half("first"), reader: half("reader"), asked: word("asked"), bound: word("bound"), end: word("end"),
		acked: flag("acked"), acksAll: flag("acksAll"), failed: flag("failed"), copied: flag("copied"), late: flag("late"),
	}
}

// Goal: a log whose pages come and go behaves like a slice, keeps few of them in memory, and leaks none in the store.
func TestOperationLogIsASlice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		store := new(countingStore)
		log, want := operationLog{store: store}, []operation(nil)
		add := func(t *rapid.T, count int) {
			for o := drawOperation(t); count > 0; count-- {
				o.call++
				if want = append(want, o); log.add(o) != int32(len(want)-1) {
					t.Fatalf("operation %d got another index", len(want)-1)
				}
			}
		}
		add(t, (residentOperationPages+1)*pageOperations)
		index := func(t *rapid.T) int32 { return rapid.Int32Range(0, int32(len(want)-1)).Draw(t, "index") }
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) { add(t, rapid.IntRange(1, 2*pageOperations).Draw(t, "more")) },
			"edit": func(t *rapid.T) {
				i := index(t)
				want[i] = drawOperation(t)
				*log.edit(i) = want[i]
			},
			"read": func(t *rapid.T) {
				if i := index(t); log.at(i) != want[i] {
					t.Fatalf("operation %d is %+v, want %+v", i, log.at(i), want[i])
				}
			},
		})
		if diff := cmp.Diff(want, log.all(), cmp.Comparer(func(a, b operation) bool { return a == b })); diff != "" {
			t.Fatal(diff)
		}
		resident := 0
		for _, page := range log.pages {
			if page.operations != nil {
				resident++
			}
		}
		if resident > residentOperationPages || store.held > len(log.pages) {
			t.Fatalf("of %d pages, %d are in memory and %d in the store", len(log.pages), resident, store.held)
		}
	})
}
