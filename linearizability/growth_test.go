package linearizability

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

var allAsserted = Asserted{NoLostAcks: true, NoDuplicates: true, NoReorder: true, HighWatermarkMonotonic: true}

// ownHistory is a history of one batch for each of some producers, as a user of the package may have recorded it.
type ownHistory struct {
	*Checker
	partition Partition
	reader    int32
	batches   int
}

func (h *ownHistory) id(i int) BatchID { return NewBatchID(uint32(i), 1) }

func (h *ownHistory) invokeAll() {
	for i := range h.batches {
		h.Invoke(h.partition, h.id(i), 1, true, 0)
	}
}

func (h *ownHistory) ackAll(order []int) {
	h.invokeAll()
	for _, i := range order {
		h.Acked(h.partition, h.id(i), int64(i), 0)
	}
}

// drain reads a log that has the batches so many times.
func (h *ownHistory) drain(times int) {
	for offset := range times * h.batches {
		h.ReadBatch(h.reader, h.partition, int64(offset), 1, h.id(offset%h.batches), 0, 0)
	}
	h.Drained(h.reader, h.partition, int64(times*h.batches), 0)
}

func (h *ownHistory) shuffled() []int { return rand.New(rand.NewPCG(1, 1)).Perm(h.batches) }

var ownHistories = map[string]struct {
	tell func(*ownHistory)
	want Verdict
}{
	"acks in reverse": {func(h *ownHistory) {
		h.ackAll(slices.SortedFunc(slices.Values(h.shuffled()), func(a, b int) int { return b - a }))
		h.drain(1)
	}, Ok},
	"acks in any order": {func(h *ownHistory) { h.ackAll(h.shuffled()); h.drain(1) }, Ok},
	"acks without offsets": {func(h *ownHistory) {
		for i := range h.batches {
			h.Invoke(h.partition, h.id(i), 1, true, 0)
			h.Acked(h.partition, h.id(i), -1, 0)
		}
		h.drain(1)
	}, Ok},
	"hashes as numbers": {func(h *ownHistory) {
		h.partition, h.reader = Partition{Topic: math.MaxInt32, Index: math.MaxInt32}, math.MaxInt32
		h.invokeAll()
		h.drain(1)
	}, Ok},
	"the log twice":  {func(h *ownHistory) { h.ackAll(h.shuffled()); h.drain(2) }, Violation},
	"no invocations": {func(h *ownHistory) { h.drain(1) }, Violation},
	"a partition and a reader for each batch": {func(h *ownHistory) {
		for i := range h.batches {
			p := Partition{Index: int32(i)}
			h.Invoke(p, h.id(i), 1, true, 0)
			h.ReadBatch(int32(i), p, 0, 1, h.id(i), 0, 0)
			h.Drained(int32(i), p, 1, 0)
		}
	}, Ok},
}

func checkOwnHistory(tell func(*ownHistory), batches int) *Report {
	h := &ownHistory{Checker: NewChecker(Config{Asserted: allAsserted}), batches: batches}
	tell(h)
	return h.Finish()
}

// Goal: histories that no simulation produces get the right verdict.
func TestOwnHistories(t *testing.T) {
	const batches = 3000
	for name, c := range ownHistories {
		report := checkOwnHistory(c.tell, batches)
		if report.Verdict != c.want || (report.Duplicated == batches) != (name == "the log twice") {
			t.Errorf("%s: %v with %d duplicates, want %v", name, report.Verdict, report.Duplicated, c.want)
		}
	}
}

// Goal: porcupine cannot tell a history that begins above offset 0 from one with a hole, unless WindowConfig.Start says so.
func TestHistoryThatBeginsLate(t *testing.T) {
	const first = 5_000_000_000_000
	for start, want := range map[int64]Verdict{0: Inconclusive, first: Ok} {
		r := NewRecorder(Partition{}, WindowConfig{Asserted: allAsserted, Start: start})
		r.Invoke(1, 1, true, 0)
		r.Acked(1, first, 0)
		r.ReadBatch(0, first, 1, 1, 0, 0)
		r.Drained(0, first+1, 0)
		if got := r.Check(); got.Verdict != want {
			t.Errorf("from %d: %+v, want %v", start, got, want)
		}
	}
}

// Goal: a staircase answers as the list of all its steps would.
func TestStaircase(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var low, high staircase
		lowest, highest, asked := maxOffset, int64(0), rapid.Uint64Range(0, 9).Draw(t, "asked")
		for range rapid.IntRange(0, 12).Draw(t, "steps") {
			next := step{rapid.Uint64Range(0, 9).Draw(t, "tick"), rapid.Int64Range(0, 9).Draw(t, "position")}
			low.addLow(next)
			high.addHigh(next)
			if next.tick > asked {
				lowest = min(lowest, next.position)
			} else {
				highest = max(highest, next.position)
			}
		}
		if low.lowestAfter(asked) != lowest || high.highestUpTo(asked) != highest {
			t.Fatalf("%v and %v give %d and %d, want %d and %d", low, high, low.lowestAfter(asked), high.highestUpTo(asked), lowest, highest)
		}
	})
}

// BenchmarkOwnHistories reports how much longer ten times the batches take.
func BenchmarkOwnHistories(b *testing.B) {
	for name, c := range ownHistories {
		b.Run(name, func(b *testing.B) {
			var times [2]time.Duration
			for b.Loop() {
				for i, batches := range []int{20_000, 200_000} {
					began := time.Now()
					checkOwnHistory(c.tell, batches)
					times[i] += time.Since(began)
				}
			}
			b.ReportMetric(float64(times[1])/float64(times[0]), "tenfold-ratio")
		})
	}
}
