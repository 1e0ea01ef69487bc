package lab

import (
	"maps"
	"sync/atomic"
)

// Prepare makes runs side by side that a search is about to ask for one after another. Each step gets a lab of its own, and returns
// whether the later steps are still needed. A prepared run counts as spent only once this lab is asked for it, so no result
// depends on Prepare. It replaces what was prepared before.
func (l *Lab) Prepare(steps ...func(*Lab) (goOn bool)) {
	l.prepared = map[key]*Trial{}
	if l.Parallel < 2 || len(steps) < 2 {
		return
	}
	var needed atomic.Int64 // how many of the steps
	needed.Store(int64(len(steps)))
	workers := l.Workers()
	for i, step := range steps {
		own := l.helper(func() bool { return int64(i) >= needed.Load() })
		workers.Go(func() {
			goOn := step(own)
			l.mutex.Lock()
			defer l.mutex.Unlock()
			maps.Copy(l.prepared, own.known)
			if !goOn {
				needed.Store(min(needed.Load(), int64(i+1)))
			}
		})
	}
	workers.Wait()
}

// helper returns a lab for one step. It knows the runs so far, makes one run at a time, and also stops once it is of no use.
func (l *Lab) helper(isUseless func() bool) *Lab {
	own := New(l.Options)
	own.EventsMax, own.Review, own.known = l.EventsMax, l.Review, maps.Clone(l.known)
	own.Parallel, own.Progress = 1, nil
	own.Stopped = func() bool {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		if l.Progress != nil {
			l.Progress(l.runs)
		}
		return l.Stopped() || isUseless()
	}
	return own
}
