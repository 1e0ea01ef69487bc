package memory

import (
	"os"
	"runtime"
	"runtime/debug"
)

// A simulation makes little garbage, so the collector can run whenever a sixth of the live heap has
// been allocated. At least garbageBytes keep a small simulation from collecting all the time. A collection
// costs in proportion to the part of the heap that has pointers, so it also waits for scannedPercent of that.
const (
	garbagePercent = 16
	scannedPercent = 75
	garbageBytes   = 48 << 20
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
	debug.SetGCPercent(int(max(garbagePercent, 100*garbageBytes/live, scannedPercent*scanned/live)))
	runtime.AddCleanup(new(*byte), adjustCollector, struct{}{})
}
