package streams

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// Request is a StreamsGroupHeartbeat, and who sent it.
type Request struct {
	*kmsg.StreamsGroupHeartbeatRequest
	ClientID   string
	ClientHost string // as Java prints an address
	// Missing is set by Heartbeat: topics that the group needs, which are to be created.
	Missing []kmsg.CreateTopicsRequestTopic
}

// owned returns the tasks that the member says it has, sorted; told is false if it does not say.
func (r *Request) owned() (list []Held, told bool) {
	for role, of := range [...][]kmsg.TaskIDs{r.ActiveTasks, r.StandbyTasks, r.WarmupTasks} {
		for _, t := range of {
			for _, p := range t.Partitions {
				list = append(list, Held{Task: Task{Role(role), assignor.Task{Subtopology: t.SubtopologyID, Partition: p}}})
			}
		}
	}
	slices.SortFunc(list, func(a, b Held) int { return a.Compare(b.Task) })
	return list, r.ActiveTasks != nil && r.StandbyTasks != nil && r.WarmupTasks != nil
}

// Heartbeat takes in what a member says of itself, and moves it on towards the target assignment,
// after the group has a new one if it needs it.
func (d *Draft) Heartbeat(env *Env, r *Request) (*kmsg.StreamsGroupHeartbeatResponse, *modern.Error) {
	if r.MemberEpoch < modern.JoinEpoch {
		return d.leave(env, r)
	}
	before, err := d.admit(env, r)
	if err != nil {
		return nil, err
	}
	topology, err := d.topologyOf(r)
	if err != nil {
		return nil, err
	}
	plan, err := env.Live.Plan(&env.Topics, topology)
	if err != nil {
		return nil, err
	}
	if err := r.checkTasks(plan); err != nil {
		return nil, err
	}
	offsets := env.Live.Offsets[r.MemberID]
	if r.TaskOffsets != nil || r.TaskEndOffsets != nil {
		if offsets, err = offsets.updated(r.TaskOffsets, r.TaskEndOffsets); err != nil {
			return nil, err
		}
		env.Live.Offsets[r.MemberID] = offsets
	}
	// From here on nothing is refused.
	resp := kmsg.NewPtrStreamsGroupHeartbeatResponse()
	resp.Status = []Status{}
	if len(d.Members) == 0 && env.Settings.InitialRebalanceDelayMillis > 0 {
		env.Live.Delayed = true
	}
	had := new(Current)
	var endpoint *Endpoint
	if before != nil {
		had, endpoint = &before.Current, before.Endpoint
		if before.ID != r.MemberID {
			d.replace(env.Live, before, r.MemberID)
		}
	}
	d.subscribe(env, r, before, topology, plan)
	if epoch := d.Member(r.MemberID).TopologyEpoch; epoch < topology.Epoch {
		tell(resp, StaleTopology, "The member's topology epoch %d is behind the group's topology epoch %d.", epoch, topology.Epoch)
	}
	d.assignIfDue(env, plan, resp)
	m := d.reconcile(r)
	resp.MemberID, resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.ID, m.Epoch, int32(env.Settings.HeartbeatIntervalMillis)
	resp.TaskOffsetIntervalMillis, resp.AcceptableRecoveryLag = int32(env.Settings.TaskOffsetIntervalMillis), env.Settings.AcceptableRecoveryLag
	changed := !slices.Equal(had.Assigned, m.Assigned)
	// Who tells other tasks than it was given may not have heard of them. Apache Kafka 4.4 leaves it without
	// until the next rebalance.
	owned, told := r.owned()
	astray := told && !slices.EqualFunc(owned, m.Assigned, func(a, b Held) bool { return a.Task == b.Task })
	if r.MemberEpoch == modern.JoinEpoch || changed || astray {
		has := Describe(m.Assigned, Held.At)
		resp.ActiveTasks, resp.StandbyTasks, resp.WarmupTasks = has.ActiveTasks, has.StandbyTasks, has.WarmupTasks
	}
	if !sameEndpoint(endpoint, m.Endpoint) || changed && m.Endpoint != nil {
		env.Live.EndpointEpoch++
	}
	if resp.EndpointInformationEpoch = env.Live.EndpointEpoch; resp.EndpointInformationEpoch != r.EndpointInformationEpoch {
		resp.PartitionsByUserEndpoint = d.endpoints(env)
	}
	r.Missing = plan.Missing
	d.tellProblems(env, r, m, plan, resp)
	return resp, nil
}

// admit finds whom a heartbeat is from; nil if it is a new member, and the member that it
// takes the place of if that is static and has left for a while.
func (d *Draft) admit(env *Env, r *Request) (*Member, *modern.Error) {
	m, joins := d.Member(r.MemberID), r.MemberEpoch == modern.JoinEpoch
	owned, told := r.owned()
	if r.InstanceID != nil {
		static := d.Static(*r.InstanceID)
		switch {
		case static != nil && joins && static.Epoch != modern.LeaveStaticEpoch:
			return nil, modern.UnreleasedInstance(*r.InstanceID, r.MemberID, static.ID)
		case static != nil && joins:
			return static, nil
		case joins:
		case static == nil:
			return nil, modern.UnknownInstance(*r.InstanceID)
		case static.ID != r.MemberID:
			return nil, modern.FencedInstance(*r.InstanceID, r.MemberID, static.ID)
		}
	}
	switch {
	case m == nil && joins && int64(len(d.Members)) >= env.Settings.SizeMax:
		return nil, modern.Refuse(kerr.GroupMaxSizeReached, "The streams group has reached its maximum capacity of %d members.", env.Settings.SizeMax)
	case m == nil && !joins:
		return nil, modern.UnknownMember(r.MemberID, d.ID)
	case m != nil && m.State > UnreleasedTasks && (!told || len(owned) > 0):
		return nil, modern.Refuse(kerr.FencedMemberEpoch, "The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.")
	case m == nil || joins || r.MemberEpoch == m.Epoch:
		return m, nil
	case r.MemberEpoch > m.Epoch:
		return nil, modern.FencedEpoch("streams", r.MemberEpoch, m.Epoch)
	}
	// The answer with the newer epoch may have been lost. Then the member cannot have
	// anything that it was not given before.
	if r.MemberEpoch == m.PreviousEpoch && told && !slices.ContainsFunc(owned, func(h Held) bool { return !has(m.Assigned, h.Task) }) {
		return m, nil
	}
	return nil, modern.FencedEpoch("streams", r.MemberEpoch, m.Epoch)
}

// topologyOf returns the group's topology, which is the member's if there is none yet.
func (d *Draft) topologyOf(r *Request) (*Topology, *modern.Error) {
	if r.Topology == nil {
		if d.Topology == nil {
			return nil, modern.Refuse(kerr.FencedMemberEpoch, "The topology of group %s is not known. The member must abandon all its tasks and rejoin.", d.ID)
		}
		return d.Topology, nil
	}
	t, err := newTopology(r.Topology)
	switch {
	case err != nil:
		return nil, err
	case d.Topology == nil:
		return t, nil
	case d.Topology.Epoch <= t.Epoch && !d.Topology.equal(t):
		return nil, modern.Refuse(kerr.InvalidRequest, "Topology updates are not supported yet.")
	}
	return d.Topology, nil
}

// checkTasks refuses tasks that the topology does not have, once it is known how many these are.
func (r *Request) checkTasks(plan *Plan) *modern.Error {
	if plan.Problem != nil {
		return nil
	}
	for _, list := range [...][]kmsg.TaskIDs{r.ActiveTasks, r.StandbyTasks, r.WarmupTasks} {
		for _, t := range list {
			i := slices.IndexFunc(plan.Tasks, func(s assignor.Subtopology) bool { return s.ID == t.SubtopologyID })
			if i < 0 {
				return modern.Refuse(kerr.InvalidRequest, "Subtopology %s does not exist in the topology.", t.SubtopologyID)
			}
			for _, p := range t.Partitions {
				if n := plan.Tasks[i].Tasks; p < 0 || p >= n {
					return modern.Refuse(kerr.InvalidRequest, "Task %d for subtopology %s is invalid. Number of tasks for this subtopology: %d", p, t.SubtopologyID, n)
				}
			}
		}
	}
	return nil
}

// replace gives a static member's place to another one, with all that it had.
func (d *Draft) replace(live *Live, m *Member, id string) {
	d.deleteMember(m.ID)
	live.Forget(m.ID)
	d.put(KeyMember, id, m.Subscription)
	had := target(m.Target)
	d.put(KeyTarget, id, &had)
	d.put(KeyCurrent, id, &Current{State: m.State, Assigned: m.Assigned, Revoking: m.Revoking})
}

// subscription is what the member has said until now, with what the request changes.
func (r *Request) subscription(m *Member) *Subscription {
	s := &Subscription{RebalanceTimeoutMillis: -1, TopologyEpoch: noEpoch}
	if m != nil {
		*s = *m.Subscription
	}
	s.ClientID, s.ClientHost = r.ClientID, r.ClientHost
	if r.InstanceID != nil {
		s.InstanceID = r.InstanceID
	}
	if r.RackID != nil {
		s.RackID = r.RackID
	}
	if r.RebalanceTimeoutMillis != -1 {
		s.RebalanceTimeoutMillis = r.RebalanceTimeoutMillis
	}
	if r.Topology != nil {
		s.TopologyEpoch = r.Topology.Epoch
	}
	if r.ProcessID != nil {
		s.ProcessID = *r.ProcessID
	}
	if r.UserEndpoint != nil {
		s.Endpoint = &Endpoint{r.UserEndpoint.Host, r.UserEndpoint.Port}
	} else if r.MemberEpoch == modern.JoinEpoch {
		s.Endpoint = nil
	}
	if r.ClientTags != nil {
		s.Tags = nil
		for _, t := range r.ClientTags {
			s.Tags = append(s.Tags, config.KV{Name: t.Key, Value: t.Value})
		}
		slices.SortFunc(s.Tags, func(a, b config.KV) int { return strings.Compare(a.Name, b.Name) })
	}
	return s
}

// subscribe writes what has changed of a member, and raises the group's epoch if that, the topics or the
// assignor's settings ask for another assignment.
func (d *Draft) subscribe(env *Env, r *Request, before *Member, topology *Topology, plan *Plan) {
	after := r.subscription(before)
	changed := before == nil || !after.equal(before.Subscription)
	if changed || before.ID != r.MemberID {
		d.put(KeyMember, r.MemberID, after)
	}
	if before != nil && r.InstanceID != nil { // a static member may come back from elsewhere
		changed = !after.sameWork(before.Subscription)
	}
	if d.Topology != topology {
		d.put(KeyTopology, "", topology)
	}
	next := d.Basis
	if d.Epoch == 0 {
		next = firstBasis
	}
	next.ValidatedEpoch, next.Settings = noEpoch, env.Settings.OfAssignor()
	if plan.Problem == nil {
		next.ValidatedEpoch = topology.Epoch
	}
	if changed || d.TopicsHash != env.Live.hash || d.ValidatedEpoch != next.ValidatedEpoch || !slices.Equal(d.Settings, next.Settings) {
		d.raise(env.Live.hash, next)
	}
}

func (s *Subscription) equal(o *Subscription) bool {
	return s.sameWork(o) && modern.Same(s.InstanceID, o.InstanceID) && s.ClientID == o.ClientID && s.ClientHost == o.ClientHost &&
		s.RebalanceTimeoutMillis == o.RebalanceTimeoutMillis && sameEndpoint(s.Endpoint, o.Endpoint)
}

// sameWork says that an assignor would not do anything else.
func (s *Subscription) sameWork(o *Subscription) bool {
	return s.TopologyEpoch == o.TopologyEpoch && modern.Same(s.RackID, o.RackID) && s.ProcessID == o.ProcessID && slices.Equal(s.Tags, o.Tags)
}

func sameEndpoint(a, b *Endpoint) bool { return a == b || a != nil && b != nil && *a == *b }

// leave is a member that goes, or a static one that means to come back.
func (d *Draft) leave(env *Env, r *Request) (*kmsg.StreamsGroupHeartbeatResponse, *modern.Error) {
	m := d.Member(r.MemberID)
	if r.InstanceID != nil {
		if m = d.Static(*r.InstanceID); m == nil {
			return nil, modern.UnknownInstance(*r.InstanceID)
		} else if m.ID != r.MemberID {
			return nil, modern.FencedInstance(*r.InstanceID, r.MemberID, m.ID)
		}
	}
	if m == nil {
		return nil, modern.UnknownMember(r.MemberID, d.ID)
	}
	if r.ShutdownApplication {
		env.Live.shutdown(m.ID)
	}
	if r.MemberEpoch == modern.LeaveStaticEpoch {
		away := m.Current
		away.Epoch, away.Revoking, away.Assigned = modern.LeaveStaticEpoch, nil, slices.Clone(away.Assigned)
		for i := range away.Assigned {
			away.Assigned[i].Epoch = 0
		}
		d.put(KeyCurrent, m.ID, &away)
	} else {
		d.Remove(env.Live, m)
	}
	resp := kmsg.NewPtrStreamsGroupHeartbeatResponse()
	resp.MemberID, resp.MemberEpoch, resp.Status = r.MemberID, r.MemberEpoch, []Status{}
	return resp, nil
}

func (l *Live) shutdown(by string) {
	if l.ShutdownBy == "" {
		l.ShutdownBy = by
	}
}
