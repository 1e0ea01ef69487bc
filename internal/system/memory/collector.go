package memory

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync/atomic"
)

const (
	// A simulation makes little garbage, so the collector can run whenever a sixth of the live heap has
	// been allocated. At least garbageBytes keep a small simulation from collecting all the time.
	garbagePercent = 16
	garbageBytes   = 48 << 20
	// A collection costs in proportion to the part of the heap that has pointers. It therefore also waits for
	// scannedPercent of that, as long as the heap stays below affordableBytes.
	scannedPercent  = 75
	affordableBytes = 768 << 20
	// Short runs get so much garbage, and at most an eighth of the memory.
	shortRunsGarbageMax     = 192 << 20
	shortRunsGarbageDivisor = 8
	// runtimeHeapMin is the runtime's smallest heap goal at 100 percent. It scales with the percentage.
	runtimeHeapMin = 4 << 20
)

// Tune sets up the heap for simulations, so that the process stays near its live size. It leaves the
// garbage collector alone if GOGC is set.
func Tune() {
	useHugePages()
	if os.Getenv("GOGC") == "" {
		adjustCollector(struct{}{})
	}
}

// ExpectShortRuns is for a process of many short simulations. Each leaves its whole world as garbage, and a collection slows down the
// runs that go on beside it. The collector therefore waits for more garbage, unless memory is scarce.
func ExpectShortRuns() {
	if limit := DefaultLimit(); limit > 0 {
		shortRunsGarbage.Store(min(shortRunsGarbageMax, limit/shortRunsGarbageDivisor))
	}
}

// shortRunsGarbage is 0 before ExpectShortRuns.
var shortRunsGarbage atomic.Int64

// adjustCollector sets the collector's target from the live heap, now and after every collection.
func adjustCollector(struct{}) {
	live := max(runtimeBytes("/gc/heap/live:bytes"), runtimeHeapMin)
	scanned := min(runtimeBytes("/gc/scan/heap:bytes"), live)
	debug.SetGCPercent(int(max(garbagePercent, 100*garbageAllowed(live, scanned)/live)))
	runtime.AddCleanup(new(*byte), adjustCollector, struct{}{})
}

// garbageAllowed takes the bytes of the live heap, and of its part with pointers.
func garbageAllowed(live, scanned int64) int64 {
	return max(garbageBytes, shortRunsGarbage.Load(), min(scanned/100*scannedPercent, affordableBytes-live))
}
