package service

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/run/program/seeded"
	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// fleet starts and ends the processes of a service, as Kubernetes would.
type fleet struct {
	service *Service
	cluster *live.Cluster
	journal *journal
	seeded  seeded.Simulation // nil in an ordinary process

	instances []*instance
	byHost    [processesMax + 1]atomic.Pointer[process]

	mu        sync.Mutex // also guards the fields of the instances and of the processes
	random    *rand.Rand
	processes []*process // all that were started; a process's host is its index plus one
}

// instance is a place for one process at a time.
type instance struct {
	index   int
	name    string
	changes sync.Mutex // is held by the fault or the restart that changes the instance

	isWanted bool
	last     *process
	crashes  int
	trigger  *trigger
}

// process is one call of the service's Run.
type process struct {
	*live.Process
	instance *instance
	host     int
	cancel   context.CancelFunc
	ended    chan struct{}

	terminations []chan<- os.Signal
	isStopping   bool
}

const (
	// processesMax is more than a day of crashes and restarts takes.
	processesMax = 1<<16 - 1
	// gracePeriod is how long a process gets to stop before it is killed: the default of Kubernetes.
	gracePeriod = 30 * time.Second
	// A crashed instance restarts after a backoff, which doubles with each crash.
	backoffMin, backoffDoublingsMax = time.Second, 4
	// startDelayMax keeps instances from starting at the same instant, at which they would take the same ids from the clock.
	startDelayMax = 100 * time.Millisecond
)

func newFleet(s *Service, cluster *live.Cluster, j *journal, random *rand.Rand) *fleet {
	f := &fleet{service: s, cluster: cluster, journal: j, seeded: seeded.Current(), random: random}
	for index := range s.InstancesMax() {
		f.instances = append(f.instances, &instance{index: index, name: simcluster.InstanceName(index)})
	}
	if f.seeded != nil {
		f.seeded.SetSystem(system{f})
	}
	return f
}

// scale starts and stops instances until so many run.
func (f *fleet) scale(count int) {
	var all sync.WaitGroup
	for _, i := range f.instances {
		all.Go(func() {
			i.changes.Lock()
			defer i.changes.Unlock()
			wasWanted := i.isWanted
			i.isWanted = i.index < count
			if p := f.running(i); p != nil && !i.isWanted {
				f.stop(p)
			} else if !wasWanted {
				f.start(i)
			}
		})
	}
	all.Wait()
}

// running returns the process of an instance, or nil.
func (f *fleet) running(i *instance) *process {
	f.mu.Lock()
	defer f.mu.Unlock()
	if i.last == nil || i.last.HasEnded() {
		return nil
	}
	return i.last
}

func (f *fleet) randomDelay(most time.Duration) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	return time.Duration(f.random.Int64N(int64(most)))
}

// start starts a process, if the instance is wanted and has none. The caller holds the instance's changes.
func (f *fleet) start(i *instance) {
	if !i.isWanted || f.running(i) != nil {
		return
	}
	time.Sleep(f.randomDelay(startDelayMax))
	f.journal.print(Narrator, i.name+" starts")
	f.mu.Lock()
	defer f.mu.Unlock()
	p := &process{instance: i, ended: make(chan struct{})}
	f.processes, i.last = append(f.processes, p), p
	if f.seeded != nil {
		p.host = len(f.processes)
		f.byHost[p.host].Store(p)
	}
	atMoment := func(moment program.MomentKind) { f.reach(i, moment) }
	p.Process = f.cluster.AddProcess(live.ProcessOptions{Instance: i.index, Host: p.host, AtMoment: atMoment})
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), processKey{}, p.Process))
	p.cancel = cancel
	go func() {
		err := errors.New("its goroutine ended, as in t.Fatal")
		defer func() {
			if problem := recover(); problem != nil {
				panic(problem) // the case ends here, so nothing is restarted
			}
			f.exit(p, err)
		}()
		f.enter(p.host)
		err = f.service.Run(ctx, p.Addrs)
	}()
}

type processKey struct{}

// ProcessOf returns the process whose Run has got a context, or nil.
func ProcessOf(ctx context.Context) *live.Process {
	p, _ := ctx.Value(processKey{}).(*live.Process)
	return p
}

func (f *fleet) enter(host int) {
	if f.seeded != nil {
		f.seeded.Enter(host)
	}
}

// exit ends a process whose Run has returned, and restarts its instance after an error.
func (f *fleet) exit(p *process, err error) {
	f.enter(0)
	f.mu.Lock()
	isStopping := p.isStopping
	f.mu.Unlock()
	when := quantity.MomentText(time.Since(f.journal.began).Seconds())
	switch name := p.instance.name; {
	case isStopping:
		f.end(p, program.Stopped)
	case err == nil:
		if f.end(p, program.Exited) && f.service.From != "" {
			f.journal.find(reports.FindingExitedEarly, reports.Fails, fmt.Sprintf("%s stopped by itself at %s, without an error. "+
				"Run must work until its context ends, or return an error so that it is restarted.", name, when))
		}
	case f.end(p, program.Crashed):
		f.journal.find(reports.FindingCrashed, reports.Warns, fmt.Sprintf("%s failed at %s, and was restarted: %v", name, when, err))
		f.restartLater(p.instance)
	}
}

func (f *fleet) restartLater(i *instance) {
	f.mu.Lock()
	defer f.mu.Unlock()
	time.AfterFunc(backoffMin<<min(i.crashes, backoffDoublingsMax), func() {
		i.changes.Lock()
		defer i.changes.Unlock()
		f.start(i)
	})
	i.crashes++
}

// end ends a process at once, with all its goroutines. It reports false if the process had ended already.
func (f *fleet) end(p *process, how program.Ending) bool {
	if !p.End(how) {
		return false
	}
	if f.seeded != nil {
		f.seeded.Kill(p.host)
	} else {
		p.cancel()
	}
	close(p.ended)
	return true
}

// stop cancels a process's context and sends it SIGTERM. After the grace period it kills the process.
func (f *fleet) stop(p *process) {
	f.journal.print(Narrator, p.instance.name+" is asked to stop")
	f.mu.Lock()
	p.isStopping = true
	terminations := slices.Clone(p.terminations)
	f.mu.Unlock()
	go func() {
		f.enter(p.host) // the functions of context.AfterFunc belong to the process
		p.cancel()
		for _, channel := range terminations {
			select {
			case channel <- syscall.SIGTERM:
			default:
			}
		}
	}()
	select {
	case <-p.ended:
	case <-time.After(gracePeriod):
		f.journal.print(Narrator, f.describeWaits(p.instance))
		f.journal.find(reports.FindingStuck, reports.Warns, p.instance.name+" did not stop within "+gracePeriod.String()+", and was killed.")
		f.end(p, program.Killed)
	}
}

// wasReady reports whether any process has produced, fetched or been assigned partitions.
func (f *fleet) wasReady() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.processes, func(p *process) bool { return p.Ready() })
}

// findSilent names an instance that has once produced, has not finished, and has got no acknowledgement since a time.
func (f *fleet) findSilent(since time.Time) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, i := range f.instances {
		if i.isWanted && i.last != nil && i.last.HasStoppedProducing(since) {
			return i.name
		}
	}
	return ""
}
