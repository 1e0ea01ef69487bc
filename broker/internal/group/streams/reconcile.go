package streams

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// assignIfDue gives the group another target, unless it is too early.
func (d *Draft) assignIfDue(env *Env, plan *Plan, resp *kmsg.StreamsGroupHeartbeatResponse) {
	switch {
	case env.Live.Delayed:
		tell(resp, AssignmentDelayed, "Assignment delayed due to the configured initial rebalance delay.")
	case d.Epoch <= d.TargetEpoch:
	case d.AssignmentDue(env.Now, env.Settings.AssignmentIntervalMillis):
		d.assign(env, plan)
	default:
		tell(resp, AssignmentDelayed, "Assignment delayed due to the configured assignment interval.")
	}
}

// EndDelay gives the group its first target when it has waited long enough for members. What has become of
// topics since the last heartbeat begins another epoch with the next.
func (d *Draft) EndDelay(env *Env) {
	env.Live.Delayed = false
	if len(d.Members) > 0 && d.Epoch > d.TargetEpoch && env.Live.last != nil {
		d.assign(env, env.Live.last)
	}
}

// reconcile moves a member on towards the target assignment: it gives back first, and is given tasks only
// when nobody else has them any more. It returns the member as it is then.
func (d *Draft) reconcile(r *Request) *Member {
	m, at := d.Member(r.MemberID), d.AssignmentEpoch()
	if m.reconciled(at) {
		return m
	}
	owned, told := r.owned()
	stillHas := func(list []Held) bool {
		return len(list) > 0 && (!told || slices.ContainsFunc(list, func(h Held) bool { return has(owned, h.Task) }))
	}
	epoch := m.Epoch
	if m.State == UnrevokedTasks {
		if stillHas(m.Revoking) {
			return m
		}
		epoch++
	}
	if next := d.approach(m, at, epoch, stillHas); !next.equal(&m.Current) {
		d.put(KeyCurrent, m.ID, &next)
	}
	return d.Member(r.MemberID)
}

// approach is the next step towards the target, which is of epoch at. Until a member has given back what it
// shall not have, its own epoch is the other one.
func (d *Draft) approach(m *Member, at, epoch int32, stillHas func([]Held) bool) Current {
	next := Current{State: Stable, PreviousEpoch: m.Epoch}
	var granted, spared, promoted []Held
	for _, t := range m.Target {
		if i, ok := search(m.Assigned, t); ok {
			next.Assigned = append(next.Assigned, m.Assigned[i])
			continue
		}
		grant := Held{Task: t}
		if t.Role == Active {
			grant.Epoch = at
		}
		had := m.replica(t)
		switch free := d.isFree(m, t); {
		case !free:
			next.State = UnreleasedTasks
		case t.Role != Active && (had != nil || has(m.Assigned, Task{Active, t.Task})):
			next.Assigned = append(next.Assigned, grant) // at once, since it has the state already
			if had != nil {
				spared = append(spared, *had)
			}
		default:
			granted = append(granted, grant)
		}
		if had != nil && t.Role == Active { // it keeps the state until the task is its own
			spared, promoted = append(spared, *had), append(promoted, *had)
		}
	}
	for _, h := range m.Assigned {
		if _, keeps := slices.BinarySearchFunc(m.Target, h.Task, Task.Compare); !keeps && !slices.Contains(spared, h) {
			next.Revoking = append(next.Revoking, h)
		}
	}
	if stillHas(next.Revoking) {
		next.State, next.Epoch, next.Assigned = UnrevokedTasks, epoch, append(next.Assigned, promoted...)
	} else {
		next.Epoch, next.Revoking, next.Assigned = at, nil, append(next.Assigned, granted...)
		for _, h := range promoted {
			if !slices.ContainsFunc(granted, func(g Held) bool { return g.Task.Task == h.Task.Task }) {
				next.Assigned = append(next.Assigned, h)
			}
		}
	}
	slices.SortFunc(next.Assigned, func(a, b Held) int { return a.Compare(b.Task) })
	return next
}

func has(list []Held, t Task) bool { _, ok := search(list, t); return ok }

// replica returns the copy of a task's state that a member has in another role than t's; nil if it has none.
func (m *Member) replica(t Task) *Held {
	for _, role := range [...]Role{Standby, Warmup} {
		if i, ok := search(m.Assigned, Task{role, t.Task}); ok && role != t.Role {
			return &m.Assigned[i]
		}
	}
	return nil
}

// isFree tells whether a member can be given a task. One that is active elsewhere cannot become active,
// and in one process two threads cannot have the same state.
func (d *Draft) isFree(m *Member, t Task) bool {
	for _, o := range d.Members {
		if o.Subscription == nil {
			continue
		}
		for role := range Warmup + 1 {
			other := Task{role, t.Task}
			switch {
			case !has(o.Assigned, other) && !has(o.Revoking, other):
			case role == Active && t.Role == Active:
				return false
			case o.ProcessID == m.ProcessID && (role == t.Role || !has(m.Assigned, other)):
				return false
			}
		}
	}
	return true
}

func (c *Current) equal(o *Current) bool {
	return c.Epoch == o.Epoch && c.PreviousEpoch == o.PreviousEpoch && c.State == o.State &&
		slices.Equal(c.Assigned, o.Assigned) && slices.Equal(c.Revoking, o.Revoking)
}
