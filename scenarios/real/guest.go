package real

import (
	"context"

	"github.com/windtunnel/windtunnel/scenarios/internal/supervisor"
)

// Guest is the user's own program. Run is one process of it: it is called for each instance when the timeline begins,
// and again after each restart. When its context ends, the process should shut down cleanly. An error that it returns
// before then fails the run.
type Guest struct {
	Zone string // of its clients
	Run  func(ctx context.Context, v *Visit) error
}

// Visit connects one process of the program with the run.
type Visit struct {
	process *supervisor.Process
	run     *run
}

// Bootstrap returns the addresses of the brokers. Each instance has its own, by which the proxies know it.
func (v *Visit) Bootstrap() []string { return v.process.Bootstrap() }

// Instance is the number of the process's instance, from 1.
func (v *Visit) Instance() int { return v.process.Instance() }

// ProcessedFile is the file to which the process appends a line "topic partition offset" for each record that it has
// processed.
func (v *Visit) ProcessedFile() string { return v.process.ProcessedFile() }

// Control says how faults kill, pause and resume the process. Without it they cannot. It must be called at most once.
func (v *Visit) Control(kill, pause, resume func()) { v.process.Control(kill, pause, resume) }

// Begin injects an event, written as in a timeline but without a time, and returns its number and what it hit. An
// operator's action is done by then. A fault lasts until End, or for as long as it says. An event that fails also
// makes the run inconclusive, because the program may ignore the error.
func (v *Visit) Begin(text []byte) (number int, what string, err error) {
	return v.run.faults.Begin(v.run.ctx, text)
}

// End heals the event with a number, or all if it is 0. The error says which had no effect.
func (v *Visit) End(number int) error { return v.run.faults.End(number) }
