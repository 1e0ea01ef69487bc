package simfault

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

func init() {
	verbs.Define(&spec.ScaleClients{}, verb{
		operate: func(in *Injector, f *Fault) {
			in.World.Note(f.Event.Verb() + " " + f.Event.Target.Text)
			in.open(f)
			d := &deploy{fault: f, next: in.now(), scale: f.Event.Action.(*spec.ScaleClients)}
			if d.scale.TargetLag > 0 {
				d.autoscaler = &autoscaler{ScaleClients: d.scale}
				f.To = f.From // it is part of everyday life, to which the thresholds outside faults apply
				d.scale = nil
			}
			in.deploys = append(in.deploys, d)
		},
		subject: func(_ *Injector, f *Fault) string { return f.Event.Target.Clients[0] },
		details: func(e *plan.Event) []string { return []string{fmt.Sprint("to ", e.Action.(*spec.ScaleClients).Count)} },
	})
}

// beginScaling starts and stops processes once the earlier deploys of the entry have replaced theirs. It reports whether it has.
func (d *deploy) beginScaling(in *Injector) bool {
	entry := in.clientsAndSpares(d.fault.Event.Target.Clients)
	for _, other := range in.deploys {
		sameEntry := slices.ContainsFunc(other.fault.Hosts, func(h netsim.HostID) bool { return slices.Contains(entry, h) })
		if other != d && sameEntry && len(other.batch)+len(other.waiting) > 0 {
			return false
		}
	}
	running, count := in.clients(d.fault.Event.Target.Clients), int(d.scale.Count)
	if len(running) == count {
		in.skip(d.fault, reports.NoEffect, fmt.Sprintf("%s already had %d clients", d.fault.Event.Target.Clients[0], count))
	}
	d.scale = nil
	d.fault.Hosts = slices.Clone(running[min(count, len(running)):])
	for _, h := range d.fault.Hosts {
		d.batch = append(d.batch, &replacement{old: h, successor: h, retires: true})
	}
	for _, h := range entry {
		if in.Hosts[h].Spare && len(running)+len(d.batch) < count {
			in.Hosts[h].Spare = false
			in.World.Start(h, 0)
			d.fault.Hosts = append(d.fault.Hosts, h)
			d.batch = append(d.batch, &replacement{old: h, successor: h, stopping: true, launched: true})
		}
	}
	return true
}

// autoscaler follows Kubernetes' HorizontalPodAutoscaler with KEDA's measure, the lag of a group's committed offsets.
type autoscaler struct {
	*spec.ScaleClients
	next   clock.Instant
	wanted []int64 // the counts of the last cooldown
}

const (
	autoscaleEvery = 15 * time.Second
	// scaleNotesMax bounds the steps that a report lists.
	scaleNotesMax = 20
)

// decide returns the next scaling, or nil.
func (a *autoscaler) decide(in *Injector, f *Fault) *spec.ScaleClients {
	running := in.clients(f.Event.Target.Clients)
	if in.now() < a.next || len(running) == 0 {
		return nil
	}
	a.next = in.now().Add(autoscaleEvery)
	g, current := in.History.GroupOf(in.Hosts[running[0]].Number), int64(len(running))
	var lag int64
	for at := range in.History.PartitionsOf(g) {
		lag += max(0, in.History.Partition(at).AckedEnd-max(0, in.History.Committed(g.Key(at))))
	}
	if len(a.wanted) == 0 {
		a.wanted = []int64{current}
	}
	needed := min(max((lag+a.TargetLag-1)/a.TargetLag, a.MinCount), a.Count)
	a.wanted = append(a.wanted[max(0, len(a.wanted)-int(a.Cooldown/autoscaleEvery)):], needed)
	// By default, one step adds four pods or doubles them.
	count := max(min(needed, max(2*current, current+4)), min(current, slices.Max(a.wanted)))
	if count == current {
		return nil
	}
	if len(f.Notes) < scaleNotesMax {
		f.Notes = append(f.Notes, fmt.Sprintf("%d at %s", count, in.now().Sub(history.Origin).Round(time.Second)))
	}
	return &spec.ScaleClients{Count: count}
}
