package crosscluster

import (
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Failover is one move of clients. The driver sets its times.
type Failover struct {
	Event    *plan.Event
	Number   int // of the event in the file
	From, To *Cluster
	// Stalled is since when From had not served one of the clients, and Began if it still served all.
	Stalled, Began, Launched clock.Instant
	Done                     clock.Instant // Never until all clients work in To
	// Abandoned counts the records without an outcome in the producers that were killed.
	Abandoned int64
	Moves     []*Move

	// Missing is the recovery point: the records that From had acknowledged, and that To lacked when the failover was done.
	Missing  Records
	measured bool
}

// Records describes some acknowledged records.
type Records struct {
	Count int64
	Acked history.Span
	// Topic has the most of them, in Cluster.
	Cluster  *Cluster
	Topic    string
	Obstacle Obstacle
}

func (t *Tracker) describe(records set) Records {
	r, most := Records{Count: records.count(), Acked: t.ackedDuring(records), Obstacle: t.obstacleOf(records)}, int64(0)
	for _, c := range t.Clusters {
		for topic, logs := range c.logs {
			count := int64(0)
			for _, l := range logs {
				count += l.originals().and(records).count()
			}
			if count > most {
				most, r.Cluster, r.Topic = count, c, c.Topics[topic].Name
			}
		}
	}
	return r
}

// Move is what a failover did to one group.
type Move struct {
	Group                string
	Redelivered, Skipped int64
	// WithoutOffset names the topics in which auto.offset.reset chose where the group started.
	WithoutOffset []string
	// Resumed counts the partitions of copies in which it started at a committed offset, and ResumedAtZero those with offset 0.
	Resumed, ResumedAtZero int

	translated bool // a mirror has made those offsets
	ahead      set  // what lay ahead of the group when it left
}

func (m *Move) noteStart(l *log, offset int64, committed bool) {
	switch name := l.topic().Name; {
	case !committed && !slices.Contains(m.WithoutOffset, name):
		m.WithoutOffset = append(m.WithoutOffset, name)
	case committed && len(l.inflows) > 0:
		m.Resumed++
		if offset == 0 {
			m.ResumedAtZero++
		}
	}
}

// Keys are the options of the failover's event.
func (f *Failover) Keys() *spec.FailOver { return f.Event.Action.(*spec.FailOver) }

// Translates reports whether the groups are meant to start at a mirror's offsets.
func (f *Failover) Translates() bool {
	return f.Keys().Offsets == spec.FromSynced || f.Keys().Offsets == spec.FromCheckpoints
}

// Begin records a failover.
func (t *Tracker) Begin(f *Failover) {
	f.From.Left, f.To.Left = true, false
	t.Failovers = append(t.Failovers, f)
}

// GroupLeft records that a group's consumers have stopped in the old cluster.
func (f *Failover) GroupLeft(of *history.Group) {
	g := f.From.groups[of.Number]
	old, next := g.seatIn(f.From), g.seatIn(f.To)
	native := !next.away
	old.away, next.away = true, false
	clear(next.next)
	if !of.Presence.Begun(f.From.Now()) {
		return
	}
	behind, ahead := old.split()
	if g.move == nil {
		g.declined.addAll(behind)
	}
	// An offset that the group or an operator may have committed there is not the mirror's.
	translated := f.Translates() && g.move == nil && !native && !f.From.Faults.Any(plan.With(spec.SkipsRecords))
	g.move = &Move{Group: g.name, translated: translated, ahead: ahead}
	f.Moves = append(f.Moves, g.move)
}

// Measure takes the recovery point, once.
func (f *Failover) Measure() {
	if f.measured {
		return
	}
	f.measured = true
	t := f.From.tracker
	t.update()
	owed, held, unplaced := set{}, set{}, int64(0)
	for _, l := range t.logs {
		if l.cluster == f.To {
			held.addAll(l.contents(everything))
		} else if l.cluster == f.From && f.concerns(l.topic().Name) {
			owed.addAll(l.contents(everything))
			owed.addAll(l.acked)
			unplaced += max(0, l.unplaced)
		}
	}
	f.Missing = t.describe(owed.and(t.allAcked()).without(held, t.uncommitted(), t.compacted))
	f.Missing.Count += unplaced
}

// concerns reports whether a client that moves writes or reads a topic of the old cluster.
func (f *Failover) concerns(topic string) bool {
	load, moved := &f.From.Plan.Workload, f.Event.Target.Clients
	return slices.ContainsFunc(load.Producers, func(p spec.Producer) bool { return slices.Contains(moved, p.Name) && p.Writes(topic) }) ||
		slices.ContainsFunc(load.Consumers, func(c spec.Consumer) bool {
			return slices.Contains(moved, c.Name) && (c.CopyTo == topic || slices.Contains(c.Topics, topic))
		})
}

// Outage lasts from the first stall that the failover has ended until all clients worked again.
func (f *Failover) Outage() history.Span {
	own := history.Span{From: f.Stalled, To: min(f.Done, f.To.Now())}
	for _, o := range f.To.Faults.Outages() {
		if o.From <= own.To && o.To >= f.Began {
			return history.Span{From: min(o.From, own.From), To: max(o.To, own.To)}
		}
	}
	return own
}

// Untranslated names the mirrored topics in which a group had no offset.
func (f *Failover) Untranslated(m *Move) []string {
	return slices.DeleteFunc(slices.Clone(m.WithoutOffset), func(topic string) bool {
		return !slices.ContainsFunc(f.To.Plan.Inflows, func(flow spec.Inflow) bool { return flow.Copy == topic })
	})
}
