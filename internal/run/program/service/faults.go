package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	// momentWaitMax is how long a fault waits for its moment, before it begins anyway. Clients commit every 5 s at the latest.
	momentWaitMax = 6 * time.Second
	// afterFetchMax is how long an instance may work on its fetched records before a fault at after_fetch.
	afterFetchMax = 20 * time.Millisecond
)

// addDependencies puts a proxy before each listener of the test, and sends the instances' connections there.
func (r *run) addDependencies() error {
	if len(r.Listeners) == 0 {
		return nil
	}
	detours := map[int]int{}
	for i, port := range r.Listeners {
		proxy, err := r.cluster.AddDependency(fmt.Sprint("listener-", i+1), fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			return err
		}
		detours[port] = int(netip.MustParseAddrPort(proxy).Port())
	}
	r.seeded.Detour(detours)
	return nil
}

// injectAll returns when all faults are over. It starts each fault's goroutine only when the fault is due, so that the run is
// the same until then with and without that fault. That helps to shrink a case.
func (r *run) injectAll(faults []Fault) error {
	began := time.Now()
	var all errgroup.Group
	for _, f := range slices.SortedStableFunc(slices.Values(faults), func(a, b Fault) int { return cmp.Compare(a.At, b.At) }) {
		time.Sleep(time.Until(began.Add(f.At)))
		if r.allows(f.Kind) {
			all.Go(func() error { return r.inject(f) })
		}
	}
	return all.Wait()
}

func (r *run) inject(f Fault) error {
	switch {
	case f.Instance > r.InstancesMax():
		return fmt.Errorf("the case has a fault for %d instances, but the service has only %d", f.Instance, r.Instances)
	case f.Kind == Broker:
		return r.injectIntoCluster(f)
	case f.Kind == RequestError:
		failure := live.Failure{API: f.Request, Error: f.Error, Times: cmp.Or(f.Times, live.UntilHealed), Applied: f.Applied}
		return r.keep(f.For)(r.cluster.Fail(failure))
	case f.Kind == Dependency:
		event := fmt.Sprintf("{fault: dependency, name: listener-%d, effect: %s}", f.Listener, yamltree.Quote(f.Effect))
		return r.keep(f.For)(r.cluster.Inject(event))
	case f.Kind == Scale:
		defer r.record(f, "to "+plural.Of(f.Instance, "instance"))()
		r.fleet.scale(f.Instance)
		return nil
	}
	return r.injectIntoInstance(f, r.fleet.instances[f.Instance-1])
}

// keep returns a function that lets an event of the cluster last for some time.
func (r *run) keep(length time.Duration) func(*live.Event, error) error {
	return func(e *live.Event, err error) error {
		if err != nil {
			return err
		}
		e.AllowNoEffect()
		r.journal.print(Narrator, faultPrefix+e.Status().What)
		checked := r.cluster.Checker().BeginFault(time.Now())
		time.Sleep(length)
		e.Heal()
		checked.Heal(time.Now())
		return nil
	}
}

func (r *run) injectIntoCluster(f Fault) error {
	r.brokerFault.Lock()
	defer r.brokerFault.Unlock()
	err := r.keep(f.For)(r.beginInCluster(f))
	if errors.Is(err, live.ErrNoTarget) {
		return nil
	}
	recovery := r.cluster.Checker().BeginFault(time.Now())
	err = cmp.Or(err, r.cluster.WaitHealthy(context.Background(), live.WaitMax))
	recovery.Heal(time.Now())
	return err
}

func (r *run) beginInCluster(f Fault) (*live.Event, error) {
	if f.Lag > 0 {
		stall, err := r.cluster.Inject("{fault: hold_rpc, api: Fetch, from: brokers, to: brokers}")
		if err != nil {
			return nil, err
		}
		stall.AllowNoEffect()
		defer stall.Heal()
		time.Sleep(f.Lag)
	}
	if f.When != "" {
		aimed, err := r.cluster.Inject(strings.Replace(f.Event, "{", "{ when: "+string(f.When)+",", 1))
		if err != nil || aimed.Wait(context.Background(), momentWaitMax) == nil {
			return aimed, err
		}
		aimed.AllowNoEffect()
		aimed.Heal()
	}
	return r.cluster.Inject(f.Event)
}

// record notes that a fault of the instances begins, and returns what notes its end.
func (r *run) record(f Fault, target string) (end func()) {
	began := time.Now()
	r.journal.print(Narrator, strings.TrimSpace(fmt.Sprint(faultPrefix, f.Kind, " ", target, " ", f.When)))
	checked := r.cluster.Checker().BeginFault(began)
	return func() {
		checked.Heal(time.Now())
		r.journal.addFault(reports.Fault{Name: string(f.Kind), Target: target, Detail: string(f.When)}, began)
	}
}

func (r *run) injectIntoInstance(f Fault, i *instance) error {
	i.changes.Lock()
	defer i.changes.Unlock()
	releaseFrame, isAtMoment := r.fleet.awaitMoment(i, f.When)
	defer releaseFrame()
	p := r.fleet.running(i)
	if p == nil {
		return nil
	}
	if !isAtMoment {
		f.When = ""
	}
	if f.Kind == Isolate {
		e, err := r.cluster.Isolate(i.index)
		releaseFrame()
		return r.keep(f.For)(e, err)
	}
	defer r.record(f, i.name)()
	switch f.Kind {
	case Pause: // the frame waits too, as one that the process has not sent or read yet
		r.seeded.Pause(p.host, true)
		p.Pause(time.Now())
		defer r.seeded.Pause(p.host, false)
	case Kill:
		r.fleet.end(p, program.Killed)
		releaseFrame()
	case Restart:
		releaseFrame()
		r.fleet.stop(p)
	}
	time.Sleep(f.For)
	r.fleet.start(i)
	return nil
}

// trigger is a fault that waits for a moment of an instance.
type trigger struct {
	moment            program.MomentKind
	reached, released chan struct{}
}

// awaitMoment returns when an instance has reached a moment, or has had its time. The cluster holds the frame of that moment until
// it is released, so the fault hits however narrow the window is.
func (f *fleet) awaitMoment(i *instance, moment program.MomentKind) (releaseFrame func(), isReached bool) {
	t := &trigger{moment: moment, reached: make(chan struct{}), released: make(chan struct{})}
	releaseFrame = sync.OnceFunc(func() { close(t.released) })
	if moment == "" {
		return releaseFrame, false
	}
	f.mu.Lock()
	i.trigger = t
	f.mu.Unlock()
	select {
	case <-t.reached:
	case <-time.After(momentWaitMax):
		releaseFrame()
		return releaseFrame, false
	}
	if moment == program.AfterFetch {
		releaseFrame()
		time.Sleep(f.randomDelay(afterFetchMax))
	}
	return releaseFrame, true
}

// reach is called by the cluster with the frame of a moment.
func (f *fleet) reach(i *instance, moment program.MomentKind) {
	f.mu.Lock()
	t := i.trigger
	if t == nil || t.moment != moment {
		f.mu.Unlock()
		return
	}
	i.trigger = nil
	f.mu.Unlock()
	close(t.reached)
	<-t.released
}
