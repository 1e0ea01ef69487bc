package linearizability

import (
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/system/memory"
)

// recordBatches records a healthy history of three operations for each batch.
func recordBatches(r *Recorder, batches int64) {
	for i := range batches {
		id := NewBatchID(uint32(i%3), uint64(i+1))
		r.Invoke(id, 1, true, 1)
		r.Acked(id, i, 1)
		r.HighWatermark(1, i+1, 1, false, 1)
		r.ReadBatch(1, i, 1, id, 0, 1)
	}
	r.Drained(1, batches, 1)
}

// Goal: a history that is sorted in a temporary file has the same result as in memory.
func TestSpillingChangesNoResult(t *testing.T) {
	for seed := range testtier.Pick[uint64](t, 40, 400) {
		random := rand.New(rand.NewPCG(seed, 9))
		history := generate(random, randomTraits(random))
		if seed%4 > 0 {
			history, _ = mutate(random, history)
		}
		check := func(capacity int) WindowResult {
			r := NewRecorder(testPartition, WindowConfig{Asserted: assertAll(), NoPicture: true})
			r.sortCapacity = capacity
			r.apply(history)
			return r.Check()
		}
		if got, want := check(16), check(0); !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: %+v, want %+v", seed, got, want)
		}
	}
}

// Goal: without room to sort, the check neither passes nor invents a violation. Of 50 batches, the sort by position has 151 entries,
// and the sort by batch 150 and the further outcomes.
func TestFailedSortIsInconclusive(t *testing.T) {
	absent := filepath.Join(t.TempDir(), "absent")
	t.Setenv("TMPDIR", absent)
	t.Setenv("TMP", absent)
	for capacity, outcomes := range map[int]int{16: 0, 151: 0, 160: 20} {
		r := NewRecorder(testPartition, WindowConfig{Asserted: assertAll()})
		r.sortCapacity = capacity
		recordBatches(r, 50)
		for range outcomes {
			r.Unknown(NewBatchID(0, 1), false, 1)
		}
		if got := r.Check(); got.Verdict != Inconclusive || got.Accepted > 0 || len(got.Findings) > 0 || len(got.Notes) == 0 {
			t.Errorf("capacity %d: %+v", capacity, got)
		}
	}
}

// Goal: a result says how much porcupine has accepted, and where a recording ended early.
func TestResultSaysWhatWasChecked(t *testing.T) {
	for most, want := range map[int]WindowResult{
		1000: {Operations: 301, Accepted: 301, Windows: 2},
		30:   {Operations: 30, Accepted: 30, Windows: 1, Limit: new(int64(10))},
	} {
		r := NewRecorder(testPartition, WindowConfig{Asserted: assertAll(), OperationsMax: most})
		recordBatches(r, 100)
		if got := r.Check(); !reflect.DeepEqual(got, want) {
			t.Errorf("at most %d operations: %+v", most, got)
		}
	}
}

// Goal: porcupine rejects and draws each common kind of violation, and accepts the markers of transactions.
// Method: two batches of one producer are in flight, and the first has been acknowledged at offset 1.
func TestViolationsAreDrawn(t *testing.T) {
	p, first, second, other := testPartition, NewBatchID(1, 1), NewBatchID(1, 2), NewBatchID(2, 1)
	marker := func(c *Checker, reader int32, commit bool) { c.ReadMarker(reader, p, 0, Marker{Commit: commit}, 4) }
	for name, test := range map[string]struct {
		then func(*Checker)
		want Kind
	}{
		"a marker that two readers see": {func(c *Checker) { marker(c, 0, true); marker(c, 1, true) }, 0},
		"a marker that is unread":       {func(c *Checker) { c.Failed(p, second, 4) }, 0},
		"two markers at one offset":     {func(c *Checker) { marker(c, 0, true); marker(c, 1, false) }, InconsistentOffset},
		"a duplicate":                   {func(c *Checker) { c.ReadBatch(0, p, 0, 1, first, 0, 4) }, DuplicateBatch},
		"reordering":                    {func(c *Checker) { c.Acked(p, second, 0, 4) }, Reorder},
		"a phantom":                     {func(c *Checker) { marker(c, 0, true); c.ReadBatch(1, p, 2, 1, other, 0, 4) }, PhantomRecord},
		"a truncation without a loss": {func(c *Checker) {
			marker(c, 0, true)
			c.ReadBatch(1, p, 2, 1, second, 0, 4)
			c.Truncated(p, 2, testCause, 5)
			c.ReadMarker(2, p, 2, Marker{}, 6)
		}, 0},
		"a loss": {func(c *Checker) {
			marker(c, 0, true)
			c.Truncated(p, 1, testCause, 4)
			c.Acked(p, second, 1, 5)
			c.ReadBatch(1, p, 2, 1, first, 0, 6)
		}, LostAck},
	} {
		c := NewChecker(Config{Asserted: assertAll()})
		sample := c.Sample(p, WindowConfig{Markers: true})
		c.Invoke(p, first, 1, true, 1)
		c.Invoke(p, second, 1, true, 2)
		c.Acked(p, first, 1, 3)
		test.then(c)
		got, kind := sample.Check(), Kind(0)
		if len(got.Findings) > 0 {
			kind = got.Findings[0].Kind
		}
		if kind != test.want || len(got.Findings) > 1 || (got.HTML != nil) != (kind != 0) {
			t.Errorf("%s: %v, %v, a picture of %d bytes", name, got.Findings, got.Notes, len(got.HTML))
		}
	}
}

// filePage is a page in a temporary file, and a Store of further ones.
type filePage struct {
	tb     testing.TB
	file   *memory.TempFile
	offset int64
	size   int
}

func (p filePage) Keep(b []byte) Stored {
	p.offset, p.size = p.file.Size(), len(b)
	if _, err := p.file.WriteAt(b, p.offset); err != nil {
		p.tb.Fatal(err)
	}
	return p
}

func (p filePage) Bytes() []byte {
	b := make([]byte, p.size)
	if _, err := p.file.ReadAt(b, p.offset); err != nil {
		p.tb.Fatal(err)
	}
	return b
}

func (filePage) Release() {}

// peakLiveBytes is the most that a garbage collection has found alive during some work.
func peakLiveBytes(work func()) uint64 {
	defer debug.SetGCPercent(debug.SetGCPercent(25))
	runtime.GC()
	peak := make(chan uint64)
	go func() {
		sample, most := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, uint64(0)
		for tick := time.Tick(time.Millisecond); ; {
			select {
			case <-tick:
				metrics.Read(sample)
				most = max(most, sample[0].Value.Uint64())
			case peak <- most:
				return
			}
		}
	}()
	work()
	return <-peak
}

// BenchmarkWholeHistory shows that porcupine checks a history of ten times the length in the same memory.
func BenchmarkWholeHistory(b *testing.B) {
	for _, batches := range []int64{100_000, 1_000_000} {
		b.Run(fmt.Sprint("operations=", 3*batches), func(b *testing.B) {
			file := new(memory.TempFile)
			defer func() { _ = file.Close() }() // nothing in it is needed
			peak := peakLiveBytes(func() {
				for range b.N {
					r := NewRecorder(testPartition, WindowConfig{Asserted: assertAll(), OperationsMax: math.MaxInt})
					r.operations.store = filePage{tb: b, file: file}
					recordBatches(r, batches)
					if got := r.Check(); got.Verdict != Ok || int64(got.Accepted) != 3*batches+1 {
						b.Fatalf("%+v", got)
					}
				}
			})
			b.ReportMetric(float64(peak)/1e6, "peak-MB")
		})
	}
}
