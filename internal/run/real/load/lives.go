package load

import (
	"context"
	"sync"
)

// lives stand for the processes that clients would be, by their names.
type lives struct {
	run    context.Context // which ends them all, with what they wait for
	mu     sync.Mutex
	living map[string]*life
	down   map[string]chan struct{} // closed when another process is started
}

// life is one process. Its context ends with a kill: it then says nothing more to anybody, and takes no leave of its group.
type life struct {
	context.Context
	// stopping ends with a kill too, and when a restart asks the process to shut down.
	stopping        context.Context
	kill, askToStop context.CancelFunc
	exited          chan struct{}
}

func newLife(parent context.Context) *life {
	one := &life{exited: make(chan struct{})}
	one.Context, one.kill = context.WithCancel(parent)
	one.stopping, one.askToStop = context.WithCancel(one.Context)
	return one
}

func newLives(run context.Context) *lives {
	return &lives{run: run, living: map[string]*life{}, down: map[string]chan struct{}{}}
}

// begin waits until a client may have a process. If the context ends first, it returns a life that is over.
func (l *lives) begin(ctx context.Context, name string) *life {
	for {
		l.mu.Lock()
		started, isDown := l.down[name]
		if !isDown {
			one := newLife(l.run)
			l.living[name] = one
			l.mu.Unlock()
			return one
		}
		l.mu.Unlock()
		select {
		case <-started:
		case <-ctx.Done():
			return newLife(ctx)
		}
	}
}

// leave says that a process has ended by itself: there is nobody to be killed.
func (l *lives) leave(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if one := l.living[name]; one != nil {
		close(one.exited)
	}
	delete(l.living, name)
}

// of returns nil if a client does not run.
func (l *lives) of(name string) *life {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.living[name]
}

// kill ends lives, and returns what lets others begin; met is how many there were.
func (l *lives) kill(names []string) (start func(), met int) {
	start = l.keepDown(names...)
	for _, name := range names {
		if one := l.of(name); one != nil {
			one.kill()
			l.leave(name)
			met++
		}
	}
	return start, met
}

// keepDown lets no further process of some clients begin until start is called.
func (l *lives) keepDown(names ...string) (start func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	started := make(chan struct{})
	for _, name := range names {
		l.down[name] = started
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, name := range names {
			if l.down[name] == started { // else another fault has it killed
				delete(l.down, name)
			}
		}
		close(started)
	}
}
