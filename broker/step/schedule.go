package step

import (
	"math"
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Schedule decides when a node's periodic tasks run. Apache Kafka runs each at a fixed rate
// from the start of the process, so that its phase has nothing to do with the work that it
// finds. The zero value is Windtunnel's rule: a task runs one period after it is armed.
type Schedule struct {
	// FixedRate selects Kafka's rule.
	FixedRate bool
	// Boot is when the node booted.
	Boot clock.Instant
	// Uptime is how long the process counts as having run before Boot. It is zero for a
	// process that has just started.
	Uptime time.Duration
}

// Task is the timing of a periodic task. A Period of zero runs it once.
type Task struct {
	InitialDelay, Period time.Duration
}

// Every returns a task whose first run is one period after the start.
func Every(period time.Duration) Task { return Task{InitialDelay: period, Period: period} }

// NextRun returns when a task that is armed now runs.
func (c *Context) NextRun(t Task) clock.Instant {
	s := &c.Schedule
	if !s.FixedRate {
		return c.Now.Add(t.InitialDelay)
	}
	age := c.Now.Sub(s.Boot) + s.Uptime
	switch {
	case t.InitialDelay == math.MaxInt64:
		return clock.Never
	case age < t.InitialDelay:
		return c.Now.Add(t.InitialDelay - age)
	case t.Period <= 0 || t.Period == math.MaxInt64:
		return clock.Never
	}
	return c.Now.Add(t.Period - (age-t.InitialDelay)%t.Period)
}

// LongRunning reports whether the process counts as having run long before it booted.
func (c *Context) LongRunning() bool { return c.Schedule.Uptime > 0 }
