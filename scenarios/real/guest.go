package real

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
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
	process *process
	events  *requestedEvents
}

// Bootstrap returns the addresses of the brokers. Each instance has its own, by which the proxies know it.
func (v *Visit) Bootstrap() []string { return v.process.instance.bootstrap }

// Instance is the number of the process's instance, from 1.
func (v *Visit) Instance() int { return v.process.instance.number }

// ProcessedFile is the file to which the process appends a line "topic partition offset" for each record that it has
// processed.
func (v *Visit) ProcessedFile() string { return v.process.positions.path }

// Control says how faults kill, pause and resume the process. Without it they cannot. It must be called at most once.
func (v *Visit) Control(kill, pause, resume func()) {
	v.process.control = control{kill, pause, resume}
	close(v.process.controllable)
}

// Begin injects an event, written as in a timeline but without a time, and returns its number and what it hit. An
// operator's action is done by then. A fault lasts until End, or for as long as it says. An event that fails also
// makes the run inconclusive, because the program may ignore the error.
func (v *Visit) Begin(text []byte) (number int, what string, err error) {
	f := v.events.faults
	at := f.recorder.now().Round(time.Millisecond)
	if number, what, err = v.events.begin(text); err != nil {
		seen := err
		if wrong := (*scenarios.Error)(nil); errors.As(err, &wrong) {
			inLine := *wrong
			inLine.Source = ""
			seen = &inLine
		}
		f.miss("an event", at, seen)
	}
	return number, what, err
}

// End heals the event with a number, or all if it is 0. The error says which had no effect.
func (v *Visit) End(number int) error { return v.events.end(number) }

// requestedEvents are those that the program injects itself.
type requestedEvents struct {
	ctx    context.Context
	faults *faults
	ends   sync.WaitGroup

	mu     sync.Mutex
	number int
	active map[int]func() error // what heals each
}

func (r *requestedEvents) begin(text []byte) (number int, what string, err error) {
	f := r.faults
	e, err := f.scenario.EventNow(text)
	if err != nil {
		return 0, "", err
	}
	if e.Operator == "add_brokers" || e.Operator == "restore_backup" {
		return 0, "", fmt.Errorf("%s must be prepared before the run: put it in the timeline", e.Operator)
	}
	if e.When != "" || e.Within > 0 {
		return 0, "", errors.New("an event that is posted begins at once: when and within work only in the timeline")
	}
	r.mu.Lock()
	r.number++
	number = r.number
	r.mu.Unlock()
	f.mu.Lock()
	f.pickInstances(e, f.random)
	f.mu.Unlock()
	h, err := f.begin(r.ctx, e, len(f.scenario.Timeline)+number)
	if err != nil {
		return 0, "", err
	}
	what = h.verb + " " + h.target
	if h.heal == nil {
		return number, what, h.end()
	}
	lasting, over := context.WithTimeout(f.loading, max(e.For, e.RestartAfter))
	end := sync.OnceValue(func() error { over(); return h.end() })
	r.mu.Lock()
	r.active[number] = end
	r.mu.Unlock()
	r.ends.Go(func() {
		<-lasting.Done()
		if err := end(); err != nil {
			f.miss(h.verb, h.from.Round(time.Millisecond), err)
		}
	})
	return number, what, nil
}

func (r *requestedEvents) end(number int) error {
	r.mu.Lock()
	ends := maps.Clone(r.active)
	if number > 0 {
		ends = map[int]func() error{number: r.active[number]}
	}
	maps.DeleteFunc(r.active, func(n int, _ func() error) bool { return ends[n] != nil })
	r.mu.Unlock()
	var err error
	for _, n := range slices.Sorted(maps.Keys(ends)) {
		if ends[n] == nil {
			return fmt.Errorf("event %d is not active", n)
		}
		err = errors.Join(err, ends[n]())
	}
	return err
}
