package program

import (
	"math"
	"slices"
	"time"
)

// Ready reports whether the process has produced, fetched or been assigned partitions.
func (p *Process) Ready() bool {
	p.checker.mu.Lock()
	defer p.checker.mu.Unlock()
	return !p.readyAt.IsZero()
}

// WasEverReady reports whether the process, or an earlier process of its instance, has been ready.
func (p *Process) WasEverReady() bool { return p != nil && (p.Ready() || p.previous.WasEverReady()) }

func (p *Process) noteReady(at time.Time) {
	if p.readyAt.IsZero() {
		p.readyAt = at
	}
}

// startedBy is when a running process had finished its restart, or must have. It is zero for an instance's first.
func (p *Process) startedBy() time.Time {
	switch {
	case p.ending != 0 || p.previous == nil || p.previous.ending == Crashed:
		return time.Time{}
	case p.connectedAt.IsZero():
		return p.previous.endedAt.Add(p.checker.config.StartTimeout)
	}
	return later(p.connectedAt, p.readyAt)
}

// Connected reports whether the process has sent a request.
func (p *Process) Connected() bool {
	p.checker.mu.Lock()
	defer p.checker.mu.Unlock()
	return !p.connectedAt.IsZero()
}

// Begin replaces Config.Start. Records that were created earlier have waited for the program to start, and are not measured.
func (c *Checker) Begin(at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.config.Start = at
}

// Fault is the time of a fault or an operator's action.
type Fault struct {
	checker  *Checker
	from, to time.Time // to is zero while it lasts
	busy     bool      // the program had worked just before the fault, or waited for a write
	metWork  bool
}

// BeginFault records that a fault has begun.
func (c *Checker) BeginFault(at time.Time) *Fault {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := &Fault{checker: c, from: at, busy: at.Sub(c.workedAt) < workGap || c.batchesInFlight > 0}
	c.faults = append(c.faults, f)
	return f
}

// Heal records that the fault is over. One that lasts for the rest of the run is never healed.
func (f *Fault) Heal(at time.Time) {
	f.checker.mu.Lock()
	defer f.checker.mu.Unlock()
	f.to = at
}

// Met reports whether a process of the program was up during the fault, and had found the brokers.
func (f *Fault) Met() bool {
	f.checker.mu.Lock()
	defer f.checker.mu.Unlock()
	return slices.ContainsFunc(f.checker.processes, func(p *Process) bool {
		inTime := !p.connectedAt.IsZero() && (f.to.IsZero() || p.connectedAt.Before(f.to))
		return inTime && (p.ending == 0 || p.endedAt.After(f.from))
	})
}

// workGap is the longest pause between two records of a program that counts as busy.
const workGap = 3 * time.Second

// noteWork takes the timestamp of a record that the program fetches or sends. A record that was created before a fault
// healed has met the fault, however long it had to wait.
func (c *Checker) noteWork(createdMillis int64, at time.Time) {
	c.workedAt = at
	for _, f := range c.faults {
		f.metWork = f.metWork || f.busy || f.to.IsZero() || createdMillis < f.to.Add(workGap).UnixMilli()
	}
}

// noteWorkNow is for work whose time is unknown.
func (c *Checker) noteWorkNow() { c.noteWork(math.MaxInt64, c.workedAt) }

// MetWork reports whether the program had records to fetch, process, send or commit during the fault.
func (f *Fault) MetWork() bool {
	c := f.checker
	c.mu.Lock()
	defer c.mu.Unlock()
	return f.metWork || c.seen.shareGroups || c.givenUp != nil
}

// lastHeal is when the last fault healed, or began if it lasts. It is zero without faults.
func (c *Checker) lastHeal() (at time.Time) {
	for _, f := range c.faults {
		at = later(at, later(f.from, f.to))
	}
	return at
}

// duringFault reports whether a span of time overlaps a fault or the recovery from it.
func (c *Checker) duringFault(from, to time.Time) bool {
	return slices.ContainsFunc(c.faults, func(f *Fault) bool {
		return !to.Before(f.from) && (f.to.IsZero() || from.Before(f.to.Add(c.config.Recovery)))
	})
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// BeginShutdown records that the run is over, and that the caller is about to stop what still runs of the program. The
// program is not blamed for what this interrupts.
func (c *Checker) BeginShutdown(at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shutdownAt = at
	for _, g := range c.groups {
		for _, gp := range g.partitions {
			gp.beforeShutdown = gp.pace
		}
	}
}

// inShutdown reports whether something happened after BeginShutdown.
func (c *Checker) inShutdown(at time.Time) bool {
	return !c.shutdownAt.IsZero() && !at.Before(c.shutdownAt)
}

// stoppedAtEnd reports whether the process ran until BeginShutdown.
func (p *Process) stoppedAtEnd() bool { return p.ending != 0 && p.checker.inShutdown(p.endedAt) }

// interrupted reports whether the process has ended during the run.
func (p *Process) interrupted() bool { return p.ending != 0 && !p.stoppedAtEnd() }
