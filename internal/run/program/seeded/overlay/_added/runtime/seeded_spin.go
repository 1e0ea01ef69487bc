package runtime

// Some libraries poll their channels in a busy loop until a timer fires or a response arrives. Code takes no virtual time, so such a
// loop would never end. A goroutine that polls again and again without passing a value therefore sleeps, longer and longer.

import "internal/stringslite"

const (
	// seededPollsPerSleep is how often a goroutine may poll before time passes.
	seededPollsPerSleep = 500
	seededPollSleepMax  = 100 * seededMilli
	// A loop that has lasted for seededSpinWarning is reported. After seededSpinMax no more time passes, so the watchdog ends the test.
	seededSpinWarning = 1000 * seededMilli
	seededSpinMax     = 10 * 60 * 1000 * seededMilli
)

// seededSpin counts the polls of a goroutine since it last waited, or passed a value through a channel.
type seededSpin struct {
	polls int32
	slept int64
}

// seededUseChannel is called before each operation on a channel. A bubble without a cluster keeps the clock of package synctest.
func seededUseChannel() {
	if seededHasTurn() && SeededHasCluster {
		seededPoll()
	}
	seededAtChannel.reach()
}

// seededGosched reports whether it has handled a call of Gosched. The runtime's own calls depend on the garbage collector.
//
//go:yeswritebarrierrec
func seededGosched(caller uintptr) bool {
	if !seededHasTurn() || stringslite.HasPrefix(seededFunctionAt(caller), "runtime.") {
		return false
	}
	if SeededHasCluster {
		seededPoll()
	}
	seededYield()
	return true
}

func seededPoll() {
	spin := &getg().seeded.spin
	spin.polls++
	if spin.polls < seededPollsPerSleep || spin.slept > seededSpinMax {
		return
	}
	before := spin.slept
	length := min(max(seededMilli, before/2), seededPollSleepMax)
	if host := SeededHost(); host != 0 && before < seededSpinWarning && before+length >= seededSpinWarning {
		SeededSystem.Spin(host)
	}
	timeSleep(length)
	*spin = seededSpin{slept: before + length}
}
