package beside

import (
	"testing"

	"pgregory.net/rapid"
)

// Goal: each item is applied once and in order, Wait leaves none behind, and the queue never holds more than two batches.
func TestOrderAndBound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		added, applied, isInOrder := 0, 0, true
		q := NewQueue(func(item *int) { isInOrder, applied = isInOrder && *item == applied, applied+1 })
		counts := rapid.SampledFrom([]int{0, 1, batchItems - 1, batchItems, 3*batchItems + 1})
		for _, count := range rapid.SliceOfN(counts, 1, 6).Draw(t, "counts") {
			for range count {
				q.Add(added)
				added++
			}
			q.Wait()
			if applied != added || !isInOrder || max(cap(q.filling), cap(q.running)) >= 2*batchItems {
				t.Fatalf("%d of %d applied, in order: %t, with room for %d", applied, added, isInOrder, cap(q.filling))
			}
		}
	})
}

// Goal: a full batch is applied without a call of Wait, while its caller goes on.
func TestWorksBesideItsCaller(*testing.T) {
	applied := make(chan struct{})
	q := NewQueue(func(*int) { applied <- struct{}{} })
	for i := range batchItems {
		q.Add(i)
	}
	for range batchItems {
		<-applied
	}
	q.Wait()
}

// Goal: a panic on the other goroutine reaches the caller, so that nobody takes unfinished work for a result.
func TestPanicReachesTheCaller(t *testing.T) {
	q := NewQueue(func(*int) { panic("broken") })
	for i := range batchItems {
		q.Add(i)
	}
	defer func() {
		if got := recover(); got != "broken" {
			t.Errorf("Wait ended with %v", got)
		}
	}()
	q.Wait()
}
