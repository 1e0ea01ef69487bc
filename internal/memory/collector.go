package memory

import (
	"os"
	"runtime"
	"runtime/debug"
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

// adjustCollector sets the collector's target from the live heap, now and after every collection.
func adjustCollector(struct{}) {
	live := max(runtimeBytes("/gc/heap/live:bytes"), runtimeHeapMin)
	scanned := min(runtimeBytes("/gc/scan/heap:bytes"), live)
	allowed := max(garbageBytes, min(scanned/100*scannedPercent, affordableBytes-live))
	debug.SetGCPercent(int(max(garbagePercent, 100*allowed/live)))
	runtime.AddCleanup(new(*byte), adjustCollector, struct{}{})
}
