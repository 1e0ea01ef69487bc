package load

import (
	"cmp"
	"context"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// consume is one consumer of a group, through its stops and starts.
func (w *Workload) consume(ctx context.Context, spec ConsumerSpec, c Consumer) {
	scheduled := spec.Group.StartAt > 0 || spec.Group.StopAt > 0 || len(spec.Group.Pauses) > 0
	if scheduled && !w.Journal.AwaitRelease(ctx) {
		return
	}
	from := cmp.Or(spec.Group.StartAt, -WarmUp)
	for _, pause := range spec.Group.Pauses {
		w.runUntil(ctx, spec, c, from, pause.At)
		from = pause.At + pause.For
	}
	w.runUntil(ctx, spec, c, from, cmp.Or(spec.Group.StopAt, forever))
}

// forever is later than the end of any run.
const forever = 10 * 365 * 24 * time.Hour

// runUntil is the time between two stops, in which a consumer may be killed or leave its group, and start again.
func (w *Workload) runUntil(ctx context.Context, spec ConsumerSpec, c Consumer, from, to time.Duration) {
	for from < to && wait.Sleep(ctx, from-w.Journal.Now()) {
		life := w.lives.begin(ctx, spec.Name)
		from = w.runProcess(spec, c, Session{Life: life, Stop: life.stopping, Run: ctx, Until: to})
		w.lives.leave(spec.Name)
		if life.stopping.Err() != nil {
			from = w.Journal.Now() // another process takes its place
		}
	}
}

// runProcess is one process of a consumer, and returns when the next process is to start. A process that has left its group
// to join again still runs in between, so a fault can kill it then.
func (w *Workload) runProcess(spec ConsumerSpec, c Consumer, s Session) (next time.Duration) {
	running, stop := context.WithCancel(s.Stop)
	defer stop()
	defer context.AfterFunc(s.Run, stop)()
	for {
		spec.Reader.ForgetAll()
		end := c.Run(s)
		if end.Exited || end.Again >= s.Until || !wait.Sleep(running, end.Again-w.Journal.Now()) {
			return end.Again
		}
	}
}

// UntilStall is how long a poll may take: until the next stall, or for pollTime.
func UntilStall(group *spec.Consumer, now time.Duration) time.Duration {
	for _, stall := range group.Stalls {
		if stall.At > now {
			return min(stall.At-now, pollTime)
		}
	}
	return pollTime
}

// pollTime is what an application gives to poll.
const pollTime = time.Second

// StallOf is how much longer a consumer does not poll, 0 if it does.
func StallOf(group *spec.Consumer, now time.Duration) time.Duration {
	for _, stall := range group.Stalls {
		if end := stall.At + stall.For; now >= stall.At && now < end {
			return end - now
		}
	}
	return 0
}

// Forget drops a reader's positions in partitions that were assigned, revoked or lost.
func (w *Workload) Forget(r *journal.Reader, moved map[string][]int32) {
	for topic, partitions := range moved {
		for _, index := range partitions {
			r.Forget(w.Partition(topic, index))
		}
	}
}
