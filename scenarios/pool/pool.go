// Package pool runs simulations: one in this process, or many in child processes, with their results in order. It writes
// their reports, verifies that a run repeats, and splits many runs into shards and merges those again. It knows no flag,
// and prints only what a crashed run has left.
//
// A child process is the running program itself. A program that calls [Pool.Run] must therefore call [Serve] when its
// only argument is [ChildCommand].
package pool

import (
	"cmp"
	"io"
	"os"
	"runtime"

	"github.com/windtunnel/windtunnel/internal/system/memory"
)

// Pool is the share of the machine that runs may use.
type Pool struct {
	// Processes is how many processes simulate at a time.
	Processes int
	// MaxMemory is the limit of each run in bytes. If it is 0, the runs share the machine's memory.
	MaxMemory int64
	// Stop is closed to end the current runs early and start no others.
	Stop <-chan struct{}
	// Stderr receives the stack of a crash, and what a child process has written there.
	Stderr io.Writer
}

// Batch is jobs that run side by side.
type Batch struct {
	Jobs []Job
	// Verify runs each job in two processes, and fails the job if they differ. Its note then names the first different event.
	Verify bool
	// Share, if not nil, records each outcome and supplies those of an earlier attempt. Jobs must be its jobs.
	Share *Share
	// Progress may be nil. It is called from several goroutines.
	Progress func(index int, p Progress)
	// Each receives the outcomes in the order of the jobs.
	Each func(index int, f Finished)

	// run runs one job, in processesEach processes at a time. If it is nil, each job runs once in a child process.
	run           func(j *Job, progress func(Progress)) Finished
	processesEach int
}

// stopped reports whether Stop is closed.
func (p *Pool) stopped() bool {
	select {
	case <-p.Stop:
		return true
	default:
		return false
	}
}

// MemoryEach is the limit of one run while a number of processes simulate.
func (p *Pool) MemoryEach(processes int) int64 {
	return cmp.Or(p.MaxMemory, memory.DefaultLimit()/int64(max(1, processes)))
}

// Run runs a batch. It returns how many jobs did not start because of Stop.
func (p *Pool) Run(b Batch) (left int) {
	if b.Verify {
		p.verify(&b)
	}
	processesEach := max(1, b.processesEach)
	parallel := max(1, min(p.Processes/processesEach, len(b.Jobs)))
	run := b.run
	if run == nil {
		run = func(j *Job, progress func(Progress)) Finished {
			return p.start(j, threadsEach(parallel), progress).Finish(j.Out)
		}
	}
	limit := p.MemoryEach(parallel * processesEach)
	return p.inOrder(len(b.Jobs), parallel, b.Each, func(index int) Finished {
		j := &b.Jobs[index]
		j.MaxMemory = limit
		if earlier, found := b.Share.earlier(index); found {
			return earlier
		}
		f := run(j, func(progress Progress) {
			if b.Progress != nil {
				b.Progress(index, progress)
			}
		})
		return b.Share.record(index, f, p.stopped())
	})
}

// threadsEach divides the processors among child processes, unless the user has set GOMAXPROCS.
// A run has one thread; more only help its garbage collector.
func threadsEach(processes int) int {
	if os.Getenv("GOMAXPROCS") != "" {
		return 0
	}
	return max(1, runtime.NumCPU()/processes)
}

func (p *Pool) inOrder(count, parallel int, each func(index int, f Finished), run func(index int) Finished) (left int) {
	done := make([]chan Finished, count)
	for i := range done {
		done[i] = make(chan Finished, 1)
	}
	next := make(chan int)
	for range parallel {
		go func() {
			for i := range next {
				done[i] <- run(i)
			}
		}()
	}
	go func() {
		defer close(next)
		for i := range count {
			if !p.stopped() { // of two ready cases select takes any
				select {
				case <-p.Stop:
				case next <- i:
					continue
				}
			}
			for _, unstarted := range done[i:] {
				close(unstarted)
			}
			return
		}
	}()
	for i := range count {
		f, started := <-done[i]
		if !started {
			return count - i
		}
		each(i, f)
	}
	return 0
}
