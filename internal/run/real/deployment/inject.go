package deployment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/run/real/realfault"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// Person is the operator at the terminal.
type Person interface {
	// Ask shows a text, and returns when the person has pressed Enter.
	Ask(ctx context.Context, text string) error
	Tell(text string)
}

// injector runs a timeline with the user's commands. It implements timeline.Cluster.
type injector struct {
	rehearsal *Rehearsal
	*realfault.Outside
}

// NewTimeline returns the timeline of the rehearsal's load, not yet started.
func (r *Rehearsal) NewTimeline(run realfault.Run) *timeline.Timeline {
	return timeline.New(timeline.Config{
		Plan: run.Plan, Seed: run.Seed, Journal: run.Journal, Loading: run.Loading, Say: run.Say,
		Cluster: &injector{r, realfault.NewOutside(run, r.members)},
	})
}

func (in *injector) Check(e *plan.Event) error {
	return support.CheckEvent(in.Plan, e, support.Deployment)
}

func (*injector) BackUp(context.Context, *plan.Event, int) error { return errors.ErrUnsupported }

// ActionOf does all that comes before the command, so that the fault's window in the history opens with the command.
func (in *injector) ActionOf(e *plan.Event, _ int) (timeline.Action, error) {
	v := verbOf(e)
	if action := in.Action(e); v == "" && action != nil {
		return action, nil
	}
	resolved, err := in.Resolve(in.Loading, &e.Target)
	if err != nil || v == "" {
		return nil, errors.Join(err, in.Check(e))
	}
	var names []string
	for _, n := range resolved {
		names = append(names, n.Name)
	}
	nodes, target := in.rehearsal.layout.processesOf(resolved), strings.Join(names, ",")
	if e.Has(spec.OneAtATime) {
		return func(context.Context) (string, func() error, error) { return target, nil, in.roll(e, nodes) }, nil
	}
	f, err := in.announce(v, in.rehearsal.rackOf(e), nodes)
	if err != nil {
		return nil, err
	}
	return func(context.Context) (string, func() error, error) {
		heal, err := in.apply(e, f)
		if isLasting := err == nil && heal == nil && !e.Has(spec.Restarts); isLasting {
			in.rehearsal.noteLasting(reports.Fault{Name: e.Verb(), Target: target})
		}
		return target, heal, err
	}, nil
}

// announce checks a fault against the state that the cluster has now, and writes the fault to the journal.
func (in *injector) announce(v verb, rack string, nodes []Node) (*fault, error) {
	r := in.rehearsal
	r.guarding.Lock()
	defer r.guarding.Unlock()
	f := &fault{Verb: v, Zone: rack, Nodes: lists.Filter(nodes, func(n Node) bool { return !r.isUnder(n.ID, v, kill, stop) })}
	if len(f.Nodes) == 0 {
		return nil, timeline.NoEffect("its nodes were already down, or had that fault")
	}
	f.silent = lists.Filter(f.Nodes, func(n Node) bool { return r.hasFault(n.ID) })
	if len(f.silent) > 0 && !v.endsProcess() {
		return nil, timeline.NoEffect(listNodes(f.silent) + " had another fault, which would hide this one")
	}
	if len(f.Nodes) < len(nodes) {
		f.Zone = ""
	}
	isByHand := !r.Commands.has(v, f.Zone != "")
	if isByHand && r.Person == nil {
		return nil, fmt.Errorf("a part of the zone had another fault, and there is no command node.%s for the rest", v)
	}
	if err := in.checkNow(f); err != nil {
		return nil, err
	}
	if isByHand {
		if err := in.askPerson(f); err != nil {
			return nil, err
		}
	}
	if err := r.add(f); err != nil {
		r.abort(err)
		return nil, err
	}
	return f, nil
}

// askPerson returns nil when the person is about to inject a fault. After the end of the load the fault would prove nothing.
func (in *injector) askPerson(f *fault) error {
	person, left := in.rehearsal.Person, in.Plan.Duration-in.Journal.Now()
	ctx, cancel := context.WithTimeout(in.Loading, left)
	defer cancel()
	question := fmt.Sprintf("Press Enter within %s, and then at once %s %s.", quantity.LengthText(left.Round(time.Second)), f.Verb, f.target())
	if person.Ask(ctx, question) == nil {
		return nil
	}
	person.Tell(fmt.Sprintf("The load has ended. Do not %s %s.", f.Verb, f.target()))
	return errors.New("nobody pressed Enter before the end of the load")
}

func (in *injector) checkNow(f *fault) error {
	r := in.rehearsal
	topics, err := r.guard.protectedTopics(in.Loading)
	if err != nil {
		return err
	}
	var l loss
	for _, n := range r.Cluster.Nodes {
		isOut := !r.observer.serves(n.ID, time.Time{})
		if f.hits(n.ID) && isOut && !r.hasFault(n.ID) && r.awaitNodes([]Node{n}, probesMissed*probeLimit) != nil {
			return timeline.NoEffect(n.String() + " was not in service") // so its silence would prove nothing
		}
		if f.hits(n.ID) || r.hasFault(n.ID) || isOut {
			l.nodes = append(l.nodes, n.ID)
		}
	}
	return r.Cluster.checkLoss(topics, l)
}

// apply injects the fault of an event, and returns what heals it, unless the fault lasts for the rest of the run or is over.
func (in *injector) apply(e *plan.Event, f *fault) (heal func() error, err error) {
	began, err := in.inject(f)
	switch length := e.End() - e.At; {
	case err != nil:
		return nil, err
	case e.Has(spec.Restarts):
		return nil, in.finishRestart(e, f, began)
	case length > 0:
		return func() error { return in.finish(e, f, began, length) }, nil
	}
	if _, err := in.awaitEffect(e, f, began); err != nil {
		return nil, errors.Join(err, in.undo(f))
	}
	return nil, nil
}

// inject runs a fault's command. If that fails, nothing is known of the nodes, so the run ends.
func (in *injector) inject(f *fault) (began time.Time, err error) {
	began, err = time.Now(), in.Loading.Err()
	if r := in.rehearsal; err == nil && r.Commands.has(f.Verb, f.Zone != "") {
		if err = r.Commands.run(f.Verb, f); err != nil {
			r.abort(err)
		}
	}
	return began, err
}

// awaitEffect returns since when the cluster shows a fault. It also waits after an interruption, because a command's effect may come
// late, and would then outlast the healing.
func (in *injector) awaitEffect(e *plan.Event, f *fault, began time.Time) (since time.Time, err error) {
	r := in.rehearsal
	err = r.await(r.Commands.Timeout-time.Since(began), func() error {
		var isOut bool
		if since, isOut = r.observer.outSince(f.Nodes, began); !isOut {
			return errors.New(f.target() + " stayed in service")
		}
		if open := lists.Filter(f.silent, acceptsConnections); len(open) > 0 {
			return errors.New(listNodes(open) + " had another fault already, and did not close its port")
		}
		return nil
	})
	if err != nil {
		waited := quantity.LengthText(time.Since(began).Round(time.Second))
		return since, timeline.NoEffect(fmt.Sprintf("in the %s after %s, %v", waited, f.Verb, err) + in.othersOut(began))
	}
	// A node that stops cleanly, or is cut off from the others, may still respond while its clients wait.
	if until := r.observer.servedUntil(f.Nodes); (f.Verb == kill || f.Verb == pause) && until.After(began) {
		in.Journal.NoteUnaffected(e, until)
	}
	if f.Verb == kill {
		r.noteOpenPorts(lists.Filter(f.Nodes, acceptsConnections))
	}
	if since.Sub(in.Journal.Origin()) > in.Plan.Duration {
		return since, timeline.NoEffect("the cluster showed it only after the end of the load")
	}
	return since, nil
}

// othersOut returns a clause about the nodes that have gone out of service without a fault, or "".
func (in *injector) othersOut(since time.Time) string {
	r := in.rehearsal
	others := r.Cluster.where(func(n Node) bool {
		_, isOut := r.observer.outSince([]Node{n}, since)
		return isOut && !r.hasFault(n.ID)
	})
	if len(others) == 0 {
		return ""
	}
	return ", but " + listNodes(others) + " did not; does the command use the variables of its node?"
}

// finish lets a fault last for its length, counted from its effect, and heals it.
func (in *injector) finish(e *plan.Event, f *fault, began time.Time, length time.Duration) error {
	since, err := in.awaitEffect(e, f, began)
	if err == nil {
		wait.Sleep(in.Loading, length-time.Since(since))
		back := lists.Filter(f.Nodes, func(n Node) bool { return in.rehearsal.observer.serves(n.ID, since) })
		if len(back) > 0 && f.Verb != stop && !in.rehearsal.isVoid(f) {
			err = timeline.NoEffect(listNodes(back) + " was in service again before simrun healed the fault; does a supervisor restart it?")
		}
	}
	return errors.Join(err, in.undo(f))
}

func (in *injector) undo(f *fault) error {
	err := in.rehearsal.undo(f)
	if err != nil {
		in.rehearsal.abort(err)
	}
	return err
}

// finishRestart starts nodes that have stopped, and returns when they serve.
func (in *injector) finishRestart(e *plan.Event, f *fault, began time.Time) error {
	if err := in.finish(e, f, began, time.Since(began)+e.DownFor()); err != nil {
		return err
	}
	return in.rehearsal.awaitNodes(f.Nodes, in.rehearsal.Commands.Recovery)
}

// roll restarts one node after the other.
func (in *injector) roll(e *plan.Event, nodes []Node) error {
	r := in.rehearsal
	for i := range nodes {
		if i > 0 && !wait.Sleep(in.Loading, e.Gap()) {
			return in.Loading.Err()
		}
		f, err := in.announce(stop, "", slices.Clone(nodes[i:i+1]))
		if err != nil {
			return err
		}
		if _, err := in.apply(e, f); err != nil || in.Loading.Err() != nil {
			return errors.Join(err, in.Loading.Err())
		}
		if e.WaitFor() == spec.WaitForReady {
			continue
		}
		if err := errors.Join(in.Admin.AwaitInSync(in.Loading, r.Commands.Recovery), r.await(r.Commands.Recovery, r.checkInSync)); err != nil {
			return err
		}
	}
	return nil
}
