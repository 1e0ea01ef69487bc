package runtime

// In a simulated process, every goroutine of the program is in one synctest bubble from the first init function on, which gives
// the program virtual timers. One goroutine at a time has the turn. It keeps the turn until the program itself makes it wait, so
// preemption, system calls and the garbage collector never change the order of goroutines. The process has one P, so none of
// this state needs a lock.

import "internal/runtime/maps"

// Seeded is true in a simulated process.
var Seeded bool

const (
	seededReadyMax = 1 << 20
	seededMilli    = 1000 * 1000
	// seededHeapFactor raises the smallest heap that is collected from 4 MB to 64 MB, which most cases never reach.
	seededHeapFactor = 16
	// seededEpoch is 2026-01-01 UTC. Some generators of ids refuse the year 2000, with which a bubble of package synctest begins.
	seededEpoch       = 1767225600 * 1000 * seededMilli
	seededBubbleEpoch = 946684800 * 1000 * seededMilli
)

var seeded struct {
	bubble     synctestBubble
	wallOffset int64 // what time.Now adds to the bubble's clock

	turn   guintptr // 0 while no goroutine has the turn
	turns  uint64   // how often the turn has been given
	ready  int      // the length of seededReady
	held   gList    // the runnable goroutines of paused hosts
	waiter guintptr // the caller of synctest.Wait
	root   guintptr // the caller of synctest.Test
	main   guintptr // the goroutine that synctest.Test has started, until it ends
}

var seededReady [seededReadyMax]guintptr

// seededG is what a goroutine has in addition.
type seededG struct {
	host    int32
	lastRan int64 // on the bubble's clock
	test    any   // the *testing.T, if this goroutine runs a test function
	wait    seededLockWait
	spin    seededSpin
}

// seededBoot starts the simulation, before the first init function of the program.
func seededBoot() {
	digits := gogetenv("SIMRUN_SIMULATE")
	if digits == "" {
		return
	}
	if gomaxprocs != 1 {
		throw("a simulated process needs GOMAXPROCS=1")
	}
	for _, digit := range digits {
		seededRandom.seed = 10*seededRandom.seed + uint64(digit-'0')
	}
	SeededRewind()
	seededModule = gogetenv("SIMRUN_MODULE")
	seeded.bubble.id = 1
	seeded.bubble.now = seededEpoch
	seeded.bubble.running = 1 // so that the bubble never wakes a goroutine by itself
	seeded.turn.set(getg())
	getg().bubble = &seeded.bubble
	gcController.heapMinimum *= seededHeapFactor
	maps.SeededHasher = seededHash
	Seeded = true
}

// seededChange follows the turn through the changes of a goroutine's status. It may run in the middle of a change of stacks.
func seededChange(gp *g, status uint32) {
	if gp == getg().m.g0 { // a timer's function runs
		return
	}
	if status == _Grunning { // a coroutine gets the turn only in this way
		seeded.turn.set(gp)
		gp.seeded.lastRan = seeded.bubble.now
	}
	if status == _Gdead && gp == seeded.main.ptr() {
		seeded.main = 0
	}
	waits := status == _Gwaiting && seededIsWaitOfProgram(gp.waitreason)
	if gp == seeded.turn.ptr() && (waits || status == _Gdead) {
		seeded.turn = 0
		gp.seeded.spin = seededSpin{}
	}
}

func seededIsWaitOfProgram(reason waitReason) bool {
	return reason.isIdleInSynctest() || reason.isSyncWait()
}

// seededTakes keeps a runnable goroutine of the program out of Go's own queues until its turn.
func seededTakes(gp *g) bool {
	if gp.bubble == nil || gp == seeded.turn.ptr() {
		return false
	}
	if seeded.ready == seededReadyMax {
		throw("simrun test: more than a million goroutines are runnable")
	}
	seededNoteWake(gp)
	seededReady[seeded.ready].set(gp)
	seeded.ready++
	return true
}

// seededDispatch gives the turn to a random runnable goroutine, unless a goroutine has the turn.
//
//go:yeswritebarrierrec
func seededDispatch() {
	for seeded.turn == 0 {
		if seeded.ready == 0 && !seededWakeAny() {
			return // a deadlock, which the watchdog reports
		}
		i := seededBelow(uint32(seeded.ready))
		gp := seededReady[i].ptr()
		seeded.ready--
		seededReady[i] = seededReady[seeded.ready]
		switch seededHosts[gp.seeded.host] {
		case seededPaused:
			seeded.held.push(gp)
		case seededRunning:
			seeded.turn.set(gp)
			seeded.turns++
			runqput(getg().m.p.ptr(), gp, false)
		}
	}
}

// seededWakeAny advances the clock until a goroutine is runnable. It reports false if none ever will be.
func seededWakeAny() bool {
	bubble := &seeded.bubble
	for seeded.ready == 0 {
		next := bubble.timers.wakeTime()
		hasTimer := next != 0 && next != maxWhen
		switch {
		case hasTimer && next <= bubble.now:
			bubble.timers.check(bubble.now, bubble)
		case seeded.waiter != 0:
			ready(seeded.waiter.ptr(), 0, false)
			seeded.waiter = 0
		case seeded.root != 0 && (seeded.main == 0 || !hasTimer):
			ready(seeded.root.ptr(), 0, false)
			seeded.root = 0
		case hasTimer:
			bubble.now = next
		default:
			return false
		}
	}
	return true
}

// SeededSkip advances the clock without a switch of goroutines, if nothing else would happen meanwhile.
func SeededSkip(nanoseconds int64) bool {
	until, next := seeded.bubble.now+nanoseconds, seeded.bubble.timers.wakeTime()
	hasBubbleEnded := seeded.root != 0 && seeded.main == 0
	if seeded.ready > 0 || seeded.waiter != 0 || hasBubbleEnded || next != 0 && next <= until {
		return false
	}
	seeded.bubble.now = until
	return true
}

// seededYield gives up the turn, and stays runnable.
func seededYield() { mcall(seededYieldOnSystemStack) }

func seededYieldOnSystemStack(gp *g) {
	casgstatus(gp, _Grunning, _Grunnable)
	dropg()
	seeded.turn = 0
	seededTakes(gp)
	schedule()
}

// seededHasTurn reports whether the caller is a goroutine of the program, at a point where it may wait.
func seededHasTurn() bool {
	gp := getg()
	return gp == seeded.turn.ptr() && gp.bubble != nil && gp.m.locks == 0
}

func seededNow() (sec int64, nsec int32, mono int64) {
	wall := seeded.bubble.now + seeded.wallOffset
	return wall / 1e9, int32(wall % 1e9), 0
}

// SeededHasCluster allows what Kafka's clients need and package synctest forbids: goroutines that never end, and busy loops.
var SeededHasCluster bool

// seededRunBubble stands in for a bubble of package synctest. The time that passes in it does not pass for its caller.
func seededRunBubble(f func()) {
	if seeded.root != 0 {
		panic("synctest.Run called from within a synctest bubble")
	}
	outerWall := seeded.bubble.now + seeded.wallOffset
	seeded.wallOffset = seededBubbleEpoch - seeded.bubble.now
	SeededHasCluster = false
	SeededRewind()
	go f()
	seeded.main = seededReady[seeded.ready-1]
	firstID := seeded.main.ptr().goid
	seeded.root.set(getg())
	gopark(nil, nil, waitReasonSynctestRun, traceBlockSynctest, 0)
	seededAcquireAll()
	seeded.wallOffset = outerWall - seeded.bubble.now
	hasLeak := false
	forEachG(func(gp *g) { hasLeak = hasLeak || gp.bubble != nil && gp.goid >= firstID })
	if seeded.main != 0 {
		panic(synctestDeadlockError{reason: "deadlock: every goroutine of the bubble waits", bubble: &seeded.bubble})
	}
	if hasLeak && !SeededHasCluster {
		panic(synctestDeadlockError{reason: "deadlock: the bubble's test has ended, but goroutines still wait", bubble: &seeded.bubble})
	}
}

// seededWait stands in for synctest.Wait.
func seededWait() {
	if seeded.waiter != 0 {
		panic("wait already in progress")
	}
	seeded.waiter.set(getg())
	gopark(nil, nil, waitReasonSynctestWait, traceBlockSynctest, 0)
	seededAcquireAll()
}

// seededAcquireAll informs the race detector that the caller has waited for all other goroutines.
func seededAcquireAll() {
	if !raceenabled {
		return
	}
	forEachGRace(func(gp *g) {
		if gp.bubble != nil {
			racereleasemergeg(gp, seeded.bubble.raceaddr())
		}
	})
	raceacquire(seeded.bubble.raceaddr())
}

// SeededLeave takes the calling goroutine out of the simulation. It must not use a lock or a channel of the program afterwards.
func SeededLeave() {
	getg().bubble = nil
	seeded.turn = 0
}

// SeededProgress returns the virtual clock, the number of turns so far, and the goroutine that has the turn, or 0 in a deadlock.
func SeededProgress() (clock int64, turns, goroutine uint64) {
	if gp := seeded.turn.ptr(); gp != nil {
		goroutine = gp.goid
	}
	return seeded.bubble.now, seeded.turns, goroutine
}

// SeededTest returns the place in which package testing keeps the test of the calling goroutine.
func SeededTest() *any { return &getg().seeded.test }
