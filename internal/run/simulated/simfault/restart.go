package simfault

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

func init() {
	verbs.Define(&spec.Restart{}, verb{operate: restartTogether, details: restartDetails})
	verbs.Define(&spec.RollingRestart{}, verb{details: restartDetails, operate: func(in *Injector, f *Fault) {
		if f.Event.Target.Kind == spec.TargetClients {
			in.startDeploy(f, int(f.Event.Action.(*spec.RollingRestart).Surge), 1)
			return
		}
		if f.Event.Target.Kind == spec.TargetNone {
			f.Hosts = in.withPartners(in.memberBrokers())
		}
		in.startRoll(f, nil)
	}})
}

func restartDetails(e *plan.Event) []string {
	roll, rolls := e.Action.(*spec.RollingRestart)
	return options{}.add(e.DownFor() > 0, "down for "+e.DownFor().String()).add(rolls && roll.Surge > 0, "with surge").
		add(e.WaitFor() == spec.WaitForReady, "next when ready").add(e.ChangeIP(), "new address")
}

const (
	// rollDownFor is how long a node of a rolling restart is down between its exit and its start.
	rollDownFor = 2 * time.Second
	// orchestratorDelay is how long an orchestrator takes to notice that a process has ended.
	orchestratorDelay = 10 * time.Millisecond
)

// restart is a node that is shut down cleanly and started again.
type restart struct {
	host    netsim.HostID
	boots   int   // before the restart
	applied int64 // what the active controller had applied then
	fault   *Fault
	down    time.Duration
	killAt  clock.Instant // the end of its grace period
	exited  clock.Instant // when its process was found to have ended; 0 before
}

// beginRestart shuts a node down. It stays down for the event's down_for, or else for the usual time.
func (in *Injector) beginRestart(h netsim.HostID, f *Fault, usual time.Duration) restart {
	r := restart{host: h, boots: in.World.Boots(h), fault: f, down: cmp.Or(f.Event.DownFor(), usual), killAt: clock.Never}
	if grace := in.PodOf(&in.Hosts[h]).GracePeriod; grace > 0 {
		r.killAt = in.now().Add(grace)
	}
	if f.Event.ChangeIP() || f.Event.Has(spec.ReplacesDisk) {
		r.down = max(r.down, 2*pollEvery) // so that a poll finds it down, and changes its address or its disk
	}
	if active, found := in.ActiveController(); found {
		r.applied = in.Applied(active)
	}
	in.World.Shutdown(h, r.down)
	return r
}

// pollExit notes that a node's process has ended. Its address goes with it if the event says so.
func (in *Injector) pollExit(r *restart) {
	if in.now() >= r.killAt && in.Alive(r.host) && in.World.Boots(r.host) == r.boots {
		in.killOverdue(r.fault, r.host)
		in.World.Start(r.host, r.down)
	}
	if r.exited == 0 && in.World.Boots(r.host) != r.boots && r.fault.Event.Has(spec.ReplacesDisk) {
		r.boots = in.World.Boots(r.host)
		in.World.Shutdown(r.host, r.down) // another event has started the broker before a poll saw its exit
	}
	if r.exited != 0 || in.Alive(r.host) {
		return
	}
	if r.exited = in.now(); r.fault.Event.ChangeIP() {
		in.World.Note("new address of " + in.World.Name(r.host))
		in.World.Network().ChangeAddress(in.now(), r.host)
	}
	if r.fault.Event.Has(spec.ReplacesDisk) {
		in.replaceDisk(r)
	}
}

// killOverdue ends a process whose grace period is over.
func (in *Injector) killOverdue(f *Fault, h netsim.HostID) {
	f.Notes = append(f.Notes, fmt.Sprintf("%s killed after %s", in.World.Name(h), in.PodOf(&in.Hosts[h]).GracePeriod))
	f.Overdue = append(f.Overdue, h)
	in.Kill(h)
}

// downtimeLeft is how much longer a restart keeps a node down.
func (in *Injector) downtimeLeft(h netsim.HostID) (left time.Duration) {
	var all []restart
	if in.roll != nil {
		all = append(all, in.roll.current...)
	}
	for _, g := range in.restarts {
		all = append(all, g.nodes...)
	}
	for _, r := range all {
		if r.host == h {
			left = max(left, cmp.Or(r.exited, in.now()).Add(r.fault.Event.DownFor()).Sub(in.now()))
		}
	}
	return left
}

// serves reports whether a broker serves again, or a controller follows an active one and has caught up.
func (in *Injector) serves(r restart) bool {
	if !in.Serves(r.host) || in.World.Boots(r.host) == r.boots {
		return false
	}
	_, hasActive := in.ActiveController()
	return in.Hosts[r.host].Role != simcluster.RoleController || hasActive && in.Applied(r.host) >= r.applied
}

func (in *Injector) decommissioned(h netsim.HostID) bool {
	return slices.Contains(in.Decommissioned, h)
}

// pollRestarts advances the restarts that are due, and closes those that are over.
func (in *Injector) pollRestarts(now clock.Instant) {
	if r := in.roll; r != nil && r.next <= now && in.closeIf(r.advance(in), r.fault) {
		in.roll = nil
	}
	// A scaling reads the list while it advances, so the list must stay whole meanwhile.
	in.deploys = slices.DeleteFunc(slices.Clone(in.deploys), func(d *deploy) bool {
		done := d.next <= now && d.advance(in)
		in.closeIf(done && d.autoscaler == nil, d.fault)
		return done
	})
	in.restarts = slices.DeleteFunc(in.restarts, func(r *groupRestart) bool {
		if r.next > now {
			return false
		}
		r.next = now.Add(pollEvery)
		for i := range r.nodes {
			in.pollExit(&r.nodes[i])
		}
		return in.closeIf(!slices.ContainsFunc(r.nodes, func(n restart) bool { return !in.decommissioned(n.host) && !in.serves(n) }), r.fault)
	})
}

// groupRestart restarts nodes all together, as an orchestrator does that ignores the state of the cluster. Some of them
// may be only just starting. It lasts until all serve again.
type groupRestart struct {
	fault *Fault
	nodes []restart
	next  clock.Instant
}

func restartTogether(in *Injector, f *Fault) {
	if f.Event.Target.Kind == spec.TargetClients {
		in.startDeploy(f, 0, len(f.Hosts))
		return
	}
	in.World.Note(f.Event.Verb() + " " + in.names(f.Hosts))
	r, targets := &groupRestart{fault: f, next: in.now().Add(pollEvery)}, f.Hosts
	f.Hosts = nil
	for _, h := range targets {
		if !in.Alive(h) {
			in.skip(f, reports.TargetMissing, in.World.Name(h)+" was down")
			continue
		}
		r.nodes, f.Hosts = append(r.nodes, in.beginRestart(h, f, orchestratorDelay)), append(f.Hosts, h)
	}
	if len(r.nodes) > 0 {
		in.open(f)
		in.restarts = append(in.restarts, r)
	}
}
