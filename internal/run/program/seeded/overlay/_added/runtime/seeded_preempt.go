package runtime

// A goroutine may lose its turn before it uses a channel, and before the user's own module takes a lock. The locks of other
// modules are no such points, because loggers take locks: a new log line must not change a run.

import "internal/stringslite"

// seededPoint is a kind of place at which a goroutine may lose its turn.
type seededPoint struct {
	yieldOneIn, stallOneIn uint32
	nextStall              int64 // the earliest time
}

var (
	seededAtChannel = seededPoint{yieldOneIn: 16, stallOneIn: 256}
	seededAtLock    = seededPoint{yieldOneIn: 2, stallOneIn: 8}
)

const (
	// Code takes no virtual time, so only goroutines that wake at the same instant could race. An instance's goroutine therefore
	// stalls now and then, as a thread does that the kernel has preempted.
	seededStallMax = 5 * seededMilli
	// seededStallShare is the inverse of the largest share of the time that stalls take.
	seededStallShare = 4
)

func (p *seededPoint) reach() {
	if !seededHasTurn() {
		return
	}
	now := seeded.bubble.now
	mayStall := getg().seeded.host != 0 && now >= p.nextStall
	if mayStall && seededBelow(p.stallOneIn) == 0 {
		length := 1 + int64(seededBelow(seededStallMax))
		p.nextStall = now + seededStallShare*length
		spin := getg().seeded.spin
		timeSleep(length)
		getg().seeded.spin = spin // a stall is no wait of the program
	} else if seeded.ready > 0 && seededBelow(p.yieldOneIn) == 0 {
		seededYield()
	}
}

// seededModule is the path of the user's module.
var seededModule string

// seededCallers is a cache of seededIsOfModule.
var seededCallers [4093]struct {
	pc         uintptr
	isOfModule bool
}

func seededIsOfModule(caller uintptr) bool {
	entry := &seededCallers[caller%uintptr(len(seededCallers))]
	if entry.pc != caller {
		rest, hasPrefix := stringslite.CutPrefix(seededFunctionAt(caller), seededModule)
		entry.pc = caller
		entry.isOfModule = hasPrefix && rest != "" && stringslite.IndexByte("./_", rest[0]) >= 0
	}
	return entry.isOfModule
}

func seededFunctionAt(returnAddress uintptr) string { return FuncForPC(returnAddress - 1).Name() }
