// Package memory keeps a simulating process within the memory that it may use: it finds that limit,
// watches it, tunes the garbage collector, and offers a temporary file. Nothing here changes what
// happens in a simulation.
package memory

import (
	"math"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// limitPercent leaves room for the report of a run that is stopped, and for other processes.
const limitPercent = 80

// cgroupLimit is read only once, because finding the cgroup parses the table of all mounts, and each short run needs the limit.
var cgroupLimit = sync.OnceValues(memlimit.FromCgroup)

// DefaultLimit is most of what the process can have: the least of the machine's memory, the cgroup's
// limit and what ulimit leaves. It is 0 if none of them is known.
func DefaultLimit() int64 {
	least := uint64(math.MaxInt64)
	for _, source := range []func() (uint64, error){memlimit.FromSystem, cgroupLimit, addressRoom} {
		if bytes, err := source(); err == nil && bytes > 0 {
			least = min(least, bytes)
		}
	}
	if least == math.MaxInt64 {
		return 0
	}
	return int64(least / 100 * limitPercent)
}

const (
	// watchEvery is the shortest time between two looks at the memory.
	watchEvery = 10 * time.Millisecond
	// growthPerMilli is more than a process can take in a millisecond. Far from its limit, a guard sleeps longer.
	growthPerMilli = 4 << 20
)

// Guard watches the resident memory of the process.
type Guard struct {
	exceeded    atomic.Bool
	done, ended chan struct{}
}

// NewGuard starts to watch a limit in bytes; 0 is none. Close ends that.
func NewGuard(limit int64) *Guard {
	g := &Guard{done: make(chan struct{}), ended: make(chan struct{})}
	if limit > 0 {
		g.exceeded.Store(Resident() > limit)
		go g.watch(limit)
	}
	return g
}

func (g *Guard) watch(limit int64) {
	defer close(g.ended)
	for room := limit - Resident(); room >= 0; room = limit - Resident() {
		select {
		case <-g.done:
			return
		case <-time.After(max(watchEvery, time.Duration(room/growthPerMilli)*time.Millisecond)):
		}
	}
	g.exceeded.Store(true)
}

// Exceeded reports whether the process has passed the limit. It is cheap enough to call for every event.
func (g *Guard) Exceeded() bool { return g != nil && g.exceeded.Load() }

// Close stops watching.
func (g *Guard) Close() { close(g.done) }

// runtimeBytes reads one of the runtime's metrics.
func runtimeBytes(name string) int64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}

// runtimeResident is what the runtime has mapped and not returned to the operating system.
func runtimeResident() int64 {
	return runtimeBytes("/memory/classes/total:bytes") - runtimeBytes("/memory/classes/heap/released:bytes")
}
