package live

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"time"
	"weak"

	"github.com/windtunnel/windtunnel/internal/run/program/seeded"
	"github.com/windtunnel/windtunnel/internal/run/program/seeded/stacks"
)

// A cluster always has a timer running, so Go never reports a deadlock beside one. A test that hangs in virtual time cannot
// return either, so the process ends, with the places where its goroutines wait.

const (
	// waitMaxOfTest is how much virtual time a test may wait while its clients get no further.
	waitMaxOfTest = time.Hour
	// stoppedLooksMax is for how many seconds a bubble's clock may stay stopped.
	stoppedLooksMax = 5
	// statusOfHang is what the seeded runtime exits with when a process gets no further.
	statusOfHang = 4
)

// WatchForHang watches the calling test, if that runs in virtual time.
func (c *Cluster) WatchForHang() {
	switch {
	case c.seeded != nil:
		test := stacks.Current().ID
		c.goroutines.Go(func() { c.watchTest(test) })
	case InVirtualTime():
		watchedBubbles.Store(stacks.Current().Bubble, &bubbleWatch{cluster: weak.Make(c)})
	}
}

// watchTest takes the id of the test's goroutine in a simulated process.
func (c *Cluster) watchTest(test uint64) {
	for {
		progress := c.tracker.Progress()
		select {
		case <-c.done:
			return
		case <-time.After(waitMaxOfTest + time.Minute):
		}
		if _, waited := c.seeded.Goroutine(test); waited >= waitMaxOfTest && c.tracker.Progress() == progress {
			exitHanging("simrun test: the test hangs. It has waited for an hour of virtual time, in which no client stored, fetched or "+
				"committed a record. For a long wait on purpose, use time.Sleep.", stacks.All()[1:])
		}
	}
}

// watchedBubbles has a *bubbleWatch for the number of each bubble of plain go test that has started a cluster. A watch outlasts its
// cluster, because a client's leftover goroutine can keep the bubble from ending.
var watchedBubbles sync.Map

type bubbleWatch struct {
	cluster      weak.Pointer[Cluster]
	steps        uint64 // of the cluster at the last look
	stoppedLooks int
}

// WatchBubbles looks at the clusters in bubbles every second. It must be called outside any bubble, as from an init function.
// It uses a timer, because a waiting goroutine would alarm the tests that look for leaks.
func WatchBubbles() {
	if seeded.Current() != nil {
		return
	}
	all := sync.OnceValue(stacks.All)
	for bubble, value := range watchedBubbles.Range {
		watch := value.(*bubbleWatch)
		if c := watch.cluster.Value(); c != nil && c.steps.Load() != watch.steps {
			watch.steps, watch.stoppedLooks = c.steps.Load(), 0
			continue
		}
		inBubble := slices.DeleteFunc(slices.Clone(all()), func(g stacks.Goroutine) bool { return g.Bubble != bubble })
		if len(inBubble) == 0 {
			watchedBubbles.Delete(bubble)
		}
		watch.note(stoppersOfClock(inBubble))
	}
	time.AfterFunc(time.Second, WatchBubbles)
}

func (w *bubbleWatch) note(stoppers []stacks.Goroutine) {
	if len(stoppers) == 0 {
		w.stoppedLooks = 0
		return
	}
	w.stoppedLooks++
	if w.stoppedLooks >= stoppedLooksMax {
		exitHanging("kafkatest: the test hangs, because a synctest bubble stops while a goroutine waits for a lock, or for a channel "+
			"from outside the bubble.\nRun it with simrun test, whose clock goes on. For franz-go, go test -tags synctests works too.", stoppers)
	}
}

// stoppersOfClock returns the goroutines that keep their bubble's clock from advancing, unless another goroutine could still wake one.
func stoppersOfClock(inBubble []stacks.Goroutine) (stoppers []stacks.Goroutine) {
	for _, g := range inBubble {
		switch {
		case slices.Contains([]string{"running", "runnable", "syscall", "IO wait", "preempted"}, g.State):
			return nil
		case !g.IsDurable && !g.IsOfCluster():
			stoppers = append(stoppers, g)
		}
	}
	return stoppers
}

func exitHanging(why string, goroutines []stacks.Goroutine) {
	fmt.Fprintf(os.Stderr, "\n%s\nThe goroutines wait here:\n%s", why, stacks.Places(goroutines))
	os.Exit(statusOfHang)
}
