package deployment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/run/real/realfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// verbOf returns the command that injects an event, or "" if the event touches no node.
func verbOf(e *plan.Event) verb {
	switch {
	case e.Target.Kind == spec.TargetClients:
		return ""
	case e.Has(spec.TakesDown):
		return kill
	case e.Has(spec.Restarts):
		return stop
	case e.Has(spec.Freezes):
		return pause
	case e.Has(spec.Isolates):
		return isolate
	}
	return ""
}

// rackOf returns the rack that an event hits as a whole, or "".
func (r *Rehearsal) rackOf(e *plan.Event) string {
	if e.Target.Kind != spec.TargetZone || e.Has(spec.OneAtATime) {
		return ""
	}
	return r.layout.racks[e.Target.Zone]
}

func isKnownBefore(t *spec.Target) bool {
	return t.Kind != spec.TargetActiveController && realfault.DrawnBrokers(t, 3) == 0
}

// nodesOf returns the nodes of a target that isKnownBefore the run.
func (r *Rehearsal) nodesOf(t *spec.Target) []Node {
	nodes, _ := realfault.NewOutside(realfault.Run{}, r.members).Resolve(context.Background(), t) // it sends no request
	return r.layout.processesOf(nodes)
}

func (r *Rehearsal) members() []plan.Node { return slices.Clone(r.Compiled.Nodes) }

func (r *Rehearsal) nodeEvents() (events []*plan.Event) {
	for i := range r.Compiled.Timeline {
		if e := &r.Compiled.Timeline[i]; verbOf(e) != "" {
			events = append(events, e)
		}
	}
	return events
}

// checkTimeline refuses the events that simrun cannot inject, or that could hurt the other users of the cluster.
func (r *Rehearsal) checkTimeline(ctx context.Context) error {
	events := r.nodeEvents()
	if len(events) == 0 {
		return nil
	}
	if err := r.checkTopicsAreVisible(ctx); err != nil {
		return err
	}
	topics, err := r.guard.protectedTopics(ctx)
	if err != nil {
		return err
	}
	var reasons []string
	for _, e := range events {
		err := r.checkTarget(e)
		if err == nil {
			err = r.Cluster.checkLoss(topics, r.lossAt(e, events))
		}
		if err != nil {
			reasons = lists.AppendNew(reasons, fmt.Sprintf("%s %s at %s: %v", e.Verb(), targetText(e), quantity.LengthText(e.At), err))
		}
	}
	if len(reasons) > 0 {
		return errors.New("these events cannot run on this cluster, so nothing was changed:\n  " + strings.Join(reasons, "\n  "))
	}
	return nil
}

func targetText(e *plan.Event) string {
	if e.Target.Kind == spec.TargetNone {
		return "all brokers"
	}
	return e.Target.Text
}

func (r *Rehearsal) checkTarget(e *plan.Event) error {
	t, v := &e.Target, verbOf(e)
	isZone := t.Kind == spec.TargetZone
	unplaced := r.Cluster.where(func(n Node) bool { return n.Rack == "" })
	namesController := t.Kind == spec.TargetActiveController || t.Kind == spec.TargetControllers ||
		slices.ContainsFunc(t.Nodes, func(name string) bool { return strings.HasPrefix(name, "controller-") })
	switch {
	case isZone && len(r.layout.racks) == 0:
		return errors.New("not every broker has a broker.rack, so the cluster has no zones; name nodes instead")
	case isZone && len(unplaced) > 0:
		return fmt.Errorf("no request reports the zone of %s; list it under controllers in the file of commands", listNodes(unplaced))
	case namesController && len(r.Cluster.voters()) == 0:
		return errors.New("the cluster does not describe its controllers; name brokers instead")
	case r.Person == nil && !r.Commands.has(v, r.rackOf(e) != ""):
		return fmt.Errorf("there is no command node.%s; add it to the file of --commands, or run simrun at a terminal and do it by hand", v)
	}
	return nil
}

// lossAt returns the nodes that can be out of service when an event has begun.
func (r *Rehearsal) lossAt(at *plan.Event, events []*plan.Event) (l loss) {
	var drawn []string // a second event on a role, such as leader_of, is expected to find the same node
	for _, e := range events {
		t, end := &e.Target, max(e.End(), e.At+e.DownFor())
		isPermanent := e.Has(spec.Permanent) && e.End() == e.At
		if e.At > at.At || end <= at.At && e.At < at.At && !isPermanent {
			continue
		}
		isRandom := !slices.Contains(roles, t.Kind)
		switch {
		case e.Has(spec.OneAtATime):
			l.anyBrokers++
		case isKnownBefore(t):
			for _, n := range r.nodesOf(t) {
				l.nodes = lists.AppendNew(l.nodes, n.ID)
			}
		case !isRandom && slices.Contains(drawn, t.Text):
		case t.Kind == spec.TargetActiveController && !r.Cluster.hasCombinedNode():
			l.anyVoters++
		default:
			l.anyBrokers += max(1, realfault.DrawnBrokers(t, len(r.Cluster.brokers())))
		}
		drawn = append(drawn, t.Text)
	}
	return l
}

var roles = []spec.TargetKind{spec.TargetLeaderOf, spec.TargetFollowerOf, spec.TargetCoordinatorOf, spec.TargetActiveController}

func (c *Cluster) hasCombinedNode() bool {
	return slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.IsBroker && n.IsController })
}

// Plan returns the lines that say what the rehearsal will do.
func (r *Rehearsal) Plan() []string {
	lines := []string{fmt.Sprintf("Plan for the cluster %s:", r.Cluster.ID)}
	add := func(rows [][]string) {
		lines = append(lines, "")
		for _, line := range textlayout.Table(rows, func(int) bool { return false }) {
			lines = append(lines, "  "+line)
		}
	}
	var rows [][]string
	for _, n := range r.Compiled.Nodes {
		node, zone := r.layout.named[n.Name], "zone "+n.Zone
		if node.Rack == "" {
			zone = "no zone"
		} else if node.Rack != n.Zone {
			zone += " is " + node.Rack
		}
		rows = append(rows, []string{n.Name, node.String(), zone})
	}
	add(rows)
	add(r.loadRows())
	if rows = r.eventRows(); len(rows) > 0 {
		add(rows)
	}
	if note := r.Note(); note != "" {
		lines = append(lines, "", note)
	}
	if r.isTimelineOnly {
		return append(lines, "", "The times count from the first records of your load test. Then simrun heals the cluster, and deletes nothing.")
	}
	return append(lines, "", "Then simrun heals the cluster, and deletes the topics and groups that begin with "+r.prefix)
}

func (r *Rehearsal) loadRows() (rows [][]string) {
	s := r.Scenario
	if r.isTimelineOnly {
		protection := "simrun protects it as any other topic"
		if len(r.loadTopics) > 0 {
			protection = "the faults may take it offline"
		}
		for _, name := range r.topicNames() {
			rows = append(rows, []string{"your load test writes", name, protection})
		}
		return rows
	}
	for i := range s.Topics {
		t := &s.Topics[i]
		rows = append(rows, []string{"create", t.Name, plural.Of(t.Partitions, "partition") + " of " + plural.Of(t.ReplicationFactor, "replica")})
	}
	load := "as many records as the cluster takes"
	if most := s.OffersMost(); most < math.MaxInt64 {
		load = "at most " + plural.Of(int64(most), "record")
	}
	return append(rows, []string{"send", load, "in " + quantity.LengthText(s.Duration)})
}

func (r *Rehearsal) eventRows() (rows [][]string) {
	events := slices.Clone(r.Compiled.Timeline)
	slices.SortStableFunc(events, func(a, b plan.Event) int { return cmp.Compare(a.At, b.At) })
	for i := range events {
		e := &events[i]
		when, what, how := "at "+quantity.LengthText(e.At), e.Verb()+" "+e.Change(), "admin requests"
		if e.End() > e.At {
			when += " for " + quantity.LengthText(e.End()-e.At)
		}
		switch v := verbOf(e); {
		case e.Target.Kind == spec.TargetClients:
			what, how = e.Verb()+" "+e.Target.Text, "simrun's own clients"
		case v != "" && r.Commands.has(v, r.rackOf(e) != ""):
			what, how = e.Verb()+" "+targetText(e), fmt.Sprintf("the commands %s and %s", v, v.undo())
		case v != "":
			what, how = e.Verb()+" "+targetText(e), "by hand"
		}
		rows = append(rows, []string{when, what, how})
	}
	return rows
}
