package synctest

import (
	"internal/race"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const (
	seededWatchEvery = 100 * time.Millisecond
	// seededSpinMax is the processor time that a program may use at one instant of virtual time.
	seededSpinMax = 5 * time.Second
	// seededRaceSlowdown is how much more it may use under the race detector.
	seededRaceSlowdown = 10
	// seededOutsideLooksMax is how often the watchdog may find the same goroutine waiting for the operating system.
	seededOutsideLooksMax = 100
	// seededStatusOfStall is the exit status of a process whose virtual clock has stopped.
	seededStatusOfStall = 4
)

// seededWatch ends a simulated process that gets no further. It runs on the real clock, and uses nothing that the program uses,
// not even package fmt.
func seededWatch() {
	runtime.SeededLeave()
	spinMax := seededSpinMax
	if race.Enabled {
		spinMax *= seededRaceSlowdown
	}
	var lastClock int64
	var lastTurns uint64
	var usedAtLastClock time.Duration
	looks := 0
	for parent := syscall.Getppid(); syscall.Getppid() == parent; looks++ {
		time.Sleep(seededWatchEvery)
		clock, turns, goroutine := runtime.SeededProgress()
		if clock != lastClock {
			lastClock, usedAtLastClock = clock, seededProcessorTime()
		}
		if turns != lastTurns {
			lastTurns, looks = turns, 0
		}
		switch {
		case goroutine == 0:
			seededStall("deadlock: every goroutine waits, and no timer is set.", seededStackOf(0))
		case seededProcessorTime()-usedAtLastClock > spinMax:
			seededStall("a goroutine spins. The program has computed for "+spinMax.String()+" without waiting for time to pass.\n"+
				"Virtual time advances only while all goroutines wait, so let the loop block or sleep.", seededStackOf(goroutine))
		case looks > seededOutsideLooksMax:
			seededRefuseOutsideWait(seededStackOf(goroutine))
		}
	}
	syscall.Exit(seededStatusOfStall)
}

func seededRefuseOutsideWait(stack string) {
	header, _, _ := strings.Cut(stack, "\n")
	if strings.Contains(header, "[syscall") || strings.Contains(header, "[IO wait") {
		runtime.SeededEscape("waits for the operating system, as for a pipe or a terminal", []byte(stack+"\n"))
	}
}

func seededProcessorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for invalid arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// seededStackOf returns the stack of one goroutine, or all stacks if there is no such goroutine.
func seededStackOf(goroutine uint64) string {
	buffer := make([]byte, 16<<20)
	_, all, _ := strings.Cut(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") // without the watchdog
	for stack := range strings.SplitSeq(all, "\n\n") {
		if strings.HasPrefix(stack, "goroutine "+strconv.FormatUint(goroutine, 10)+" ") {
			return stack
		}
	}
	return all
}

func seededStall(why, stacks string) {
	print("\nsimrun test: ", why, "\n\n", stacks, "\n")
	syscall.Exit(seededStatusOfStall)
}
