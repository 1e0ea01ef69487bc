package consumer

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// reconcile moves a member on towards the target assignment: it gives back first, and is
// given partitions only when nobody else has them any more. With changed it has just
// subscribed to something else, so that it must give back what it does not read any longer
// even if there is no new target yet.
func (d *Draft) reconcile(env *Env, r *Request, changed bool) {
	m := d.Member(r.MemberID)
	if !changed && m.reconciled(d.TargetEpoch) {
		return
	}
	owned, told := r.owned()
	stillOwns := func(held []Held) bool {
		return len(held) > 0 && (!told || slices.ContainsFunc(held, func(h Held) bool {
			_, ok := slices.BinarySearchFunc(owned, h.TopicPartition, TopicPartition.Compare)
			return ok
		}))
	}
	reads := d.topicIDs(env.Image, m)
	next := m.Current
	switch {
	case m.State == UnrevokedPartitions && stillOwns(m.Revoking), m.State == Stable && m.Epoch == d.TargetEpoch:
		next.Assigned, next.Revoking = keep(m.Assigned, m.Revoking, func(p TopicPartition) bool { return reads[p.Topic] })
		if !changed || len(next.Assigned) == len(m.Assigned) {
			return // it is as it was
		}
		next.PreviousEpoch = m.Epoch
		if stillOwns(next.Revoking) {
			next.State = UnrevokedPartitions
		} else {
			next.Revoking = nil
		}
	default:
		next = d.approach(env, m, reads, stillOwns)
	}
	if !next.equal(&m.Current) {
		d.put(KeyCurrent, m.ID, &next)
	}
}

// keep parts what a member has into what it keeps and what it must give back, behind what it
// had to already.
func keep(assigned, revoking []Held, keeps func(TopicPartition) bool) (kept, rest []Held) {
	rest = slices.Clone(revoking)
	for _, h := range assigned {
		if keeps(h.TopicPartition) {
			kept = append(kept, h)
		} else {
			rest = append(rest, h)
		}
	}
	slices.SortFunc(rest, func(a, b Held) int { return a.Compare(b.TopicPartition) })
	return kept, rest
}

// approach is the next step towards the target.
func (d *Draft) approach(env *Env, m *Member, reads map[meta.TopicID]bool, stillOwns func([]Held) bool) Current {
	target := slices.DeleteFunc(slices.Clone(m.Target), func(p TopicPartition) bool { return !reads[p.Topic] })
	next := Current{State: Stable, PreviousEpoch: m.Epoch}
	next.Assigned, next.Revoking = keep(m.Assigned, nil, func(p TopicPartition) bool {
		_, ok := slices.BinarySearchFunc(target, p, TopicPartition.Compare)
		return ok
	})
	if stillOwns(next.Revoking) {
		next.State, next.Epoch = UnrevokedPartitions, m.Epoch
		return next
	}
	next.Revoking, next.Epoch = nil, d.TargetEpoch
	kept := next.Assigned
	for _, p := range target {
		if _, ok := search(kept, p); ok {
			continue
		}
		if d.ownedByOther(m.ID, p) && !env.Bugs.Has(bugs.AssignUnreleased) {
			next.State = UnreleasedPartitions
			continue
		}
		next.Assigned = append(next.Assigned, Held{p, next.Epoch})
	}
	slices.SortFunc(next.Assigned, func(a, b Held) int { return a.Compare(b.TopicPartition) })
	return next
}

// ownedByOther tells whether a member has a partition that another one is waiting for.
func (g *Group) ownedByOther(id string, p TopicPartition) bool {
	return slices.ContainsFunc(g.Members, func(m *Member) bool {
		if m.ID == id {
			return false
		}
		_, assigned := search(m.Assigned, p)
		_, revoking := search(m.Revoking, p)
		return assigned || revoking
	})
}

func (c *Current) equal(o *Current) bool {
	return c.Epoch == o.Epoch && c.PreviousEpoch == o.PreviousEpoch && c.State == o.State &&
		slices.Equal(c.Assigned, o.Assigned) && slices.Equal(c.Revoking, o.Revoking)
}

// topicIDs are the topics that a member may have partitions of: it subscribes to them, and
// they exist.
func (d *Draft) topicIDs(image *meta.Image, m *Member) map[meta.TopicID]bool {
	ids := make(map[meta.TopicID]bool)
	for _, name := range d.topicsOf(m) {
		if t := image.Topic(name); t != nil {
			ids[t.ID] = true
		}
	}
	return ids
}
