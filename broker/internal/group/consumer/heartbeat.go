package consumer

import (
	"bytes"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// Request is a ConsumerGroupHeartbeat, and who sent it. It must have a member id.
type Request struct {
	*kmsg.ConsumerGroupHeartbeatRequest
	ClientID   string
	ClientHost string         // as Java prints an address
	Classic    *ClassicMember // set if it is a JoinGroup in truth, see ClassicRequest
}

// full says that the member tells all that it knows, since it is not sure that what it was
// told is all there is.
func (r *Request) full() bool {
	return r.RebalanceTimeoutMillis != -1 && (r.SubscribedTopicNames != nil || r.SubscribedTopicRegex != nil) && r.Topics != nil
}

// owned returns the partitions that the member says it has, sorted; told is false if it does
// not say.
func (r *Request) owned() (list []TopicPartition, told bool) {
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			list = append(list, TopicPartition{Topic: t.TopicID, Partition: p})
		}
	}
	slices.SortFunc(list, TopicPartition.Compare)
	return list, r.Topics != nil
}

// Heartbeat takes in what a member says of itself, and moves it on towards the target
// assignment, after the group has a new one if it needs it.
func (d *Draft) Heartbeat(env *Env, r *Request) (*kmsg.ConsumerGroupHeartbeatResponse, *Error) {
	if modern.IsLeaving(r.MemberEpoch) {
		return d.leave(env, r)
	}
	before, err := d.admit(env, r)
	if err != nil {
		return nil, err
	}
	after := r.subscription(before)
	if err := checkRegex(d.Group, after.Regex); err != nil {
		return nil, err
	}
	if before != nil && before.ID != r.MemberID {
		d.replace(before, r.MemberID)
	}
	changed := d.subscribe(env, r.MemberID, before, after)
	if d.AssignmentDue(env.Now, env.Settings.AssignmentIntervalMillis) {
		d.assign(env)
	}
	had := d.Member(r.MemberID).Assigned
	d.reconcile(env, r, changed)
	m := d.Member(r.MemberID)
	resp := kmsg.NewPtrConsumerGroupHeartbeatResponse()
	resp.MemberID, resp.MemberEpoch, resp.HeartbeatIntervalMillis = &m.ID, m.Epoch, int32(env.Settings.HeartbeatIntervalMillis)
	if r.MemberEpoch == modern.JoinEpoch || r.full() || !slices.EqualFunc(had, m.Assigned, func(a, b Held) bool { return a.TopicPartition == b.TopicPartition }) {
		resp.Assignment = assignmentOf(m.Assigned)
	}
	return resp, nil
}

// admit finds whom a heartbeat is from; nil if it is a new member, and the member that it
// takes the place of if that is static and has left for a while.
func (d *Draft) admit(env *Env, r *Request) (*Member, *Error) {
	m := d.Member(r.MemberID)
	if r.InstanceID != nil {
		static := d.Static(*r.InstanceID)
		switch {
		case static == nil && r.MemberEpoch != modern.JoinEpoch:
			return nil, modern.UnknownInstance(*r.InstanceID)
		case static == nil:
		case static.ID == r.MemberID:
			// Also if it joins: it has not heard that it is in.
		case r.MemberEpoch != modern.JoinEpoch:
			return nil, modern.FencedInstance(*r.InstanceID, r.MemberID, static.ID)
		case static.Epoch != modern.LeaveStaticEpoch && static.Classic == nil && r.Classic == nil: // who restarts says so, but in the classic protocol
			return nil, modern.UnreleasedInstance(*r.InstanceID, r.MemberID, static.ID)
		}
		if static != nil {
			m = static
		}
	}
	owned, told := r.owned()
	switch {
	case r.Classic != nil && !d.Agrees(r.Classic):
		return nil, modern.Refuse(kerr.InconsistentGroupProtocol, "Member %s has no protocol in common with the other classic members of group %s.", r.MemberID, d.ID)
	case m == nil && (r.MemberEpoch != modern.JoinEpoch || len(owned) > 0): // who comes with partitions has been put out, and reads on
		return nil, modern.UnknownMember(r.MemberID, d.ID)
	case m == nil && int64(len(d.Members)) >= env.Settings.SizeMax:
		return nil, modern.Refuse(kerr.GroupMaxSizeReached, "The consumer group has reached its maximum capacity of %d members.", env.Settings.SizeMax)
	case m != nil && m.State > UnreleasedPartitions && (!told || len(owned) > 0):
		return nil, modern.Refuse(kerr.FencedMemberEpoch, "The consumer group member is in a unknown state. The member must abandon all its partitions and rejoin.")
	case m == nil || r.MemberEpoch == modern.JoinEpoch || r.MemberEpoch == m.Epoch:
		return m, nil
	case r.MemberEpoch > m.Epoch:
		return nil, modern.FencedEpoch("consumer", r.MemberEpoch, m.Epoch)
	}
	// The answer with the newer epoch may have been lost. Then the member cannot have
	// anything that it was not given before.
	if r.MemberEpoch == m.PreviousEpoch && told && !slices.ContainsFunc(owned, func(p TopicPartition) bool { return !m.holds(p) }) {
		return m, nil
	}
	return nil, modern.FencedEpoch("consumer", r.MemberEpoch, m.Epoch)
}

func search(list []Held, p TopicPartition) (int, bool) {
	return slices.BinarySearchFunc(list, p, func(h Held, p TopicPartition) int { return h.Compare(p) })
}

// holds says that the member is assigned a partition and need not give it back.
func (m *Member) holds(p TopicPartition) bool {
	_, ok := search(m.Assigned, p)
	return ok
}

// Since returns the epoch since which the member has a partition; false if it does not.
func (m *Member) Since(p TopicPartition) (epoch int32, ok bool) {
	for _, held := range [...][]Held{m.Assigned, m.Revoking} {
		if i, ok := search(held, p); ok {
			return held[i].Epoch, true
		}
	}
	return 0, false
}

// Owned returns the partitions that the member has, sorted: also those that it is to give back.
func (m *Member) Owned() []TopicPartition {
	list := make([]TopicPartition, 0, len(m.Assigned)+len(m.Revoking))
	for _, h := range slices.Concat(m.Assigned, m.Revoking) {
		list = append(list, h.TopicPartition)
	}
	slices.SortFunc(list, TopicPartition.Compare)
	return list
}

// subscription is what the member has said until now, with what the request changes.
func (r *Request) subscription(m *Member) *Subscription {
	s := &Subscription{RebalanceTimeoutMillis: -1}
	if m != nil {
		*s = *m.Subscription
	}
	s.ClientID, s.ClientHost, s.Classic = r.ClientID, r.ClientHost, r.Classic
	if r.InstanceID != nil {
		s.InstanceID = r.InstanceID
	}
	if r.RackID != nil {
		s.RackID = r.RackID
	}
	if r.RebalanceTimeoutMillis != -1 {
		s.RebalanceTimeoutMillis = r.RebalanceTimeoutMillis
	}
	if r.ServerAssignor != nil {
		s.Assignor = r.ServerAssignor
	}
	if r.SubscribedTopicNames != nil {
		s.Topics = modern.Sorted(r.SubscribedTopicNames)
	}
	if r.SubscribedTopicRegex != nil {
		s.Regex = *r.SubscribedTopicRegex
	}
	return s
}

// replace gives a static member's place to another one, with all that it had.
func (d *Draft) replace(m *Member, id string) {
	d.deleteMember(m.ID)
	d.put(KeyMember, id, m.Subscription)
	target := modern.Target(m.Target)
	d.put(KeyTarget, id, &target)
	d.put(KeyCurrent, id, &Current{State: m.State, Assigned: m.Assigned, Revoking: m.Revoking})
}

// subscribe writes what has changed of a member's subscription, and raises the group's epoch if
// that, or a change of the topics, asks for another assignment. It tells whether the member
// subscribes to something else.
func (d *Draft) subscribe(env *Env, id string, before *Member, after *Subscription) (changed bool) {
	was := &Subscription{}
	if before != nil {
		was = before.Subscription
	}
	assignor := ""
	if !modern.Same(was.Assignor, after.Assignor) {
		assignor = d.Assignor(env.Settings.Assignors)
	}
	if before == nil || !after.equal(was) {
		d.put(KeyMember, id, after)
	}
	changed = !slices.Equal(was.Topics, after.Topics) || was.Regex != after.Regex
	resolved := d.refreshRegexes(env, was.Regex != after.Regex)
	switch {
	case changed, resolved, assignor != "" && assignor != d.Assignor(env.Settings.Assignors),
		d.TopicsChanged(env):
		d.raise(env)
	case d.Epoch == 0:
		d.put(KeyGroup, "", &groupValue{epoch: modern.FirstEpoch})
		d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: modern.FirstEpoch})
	}
	return changed
}

func (s *Subscription) equal(o *Subscription) bool {
	return modern.Same(s.InstanceID, o.InstanceID) && modern.Same(s.RackID, o.RackID) && s.ClientID == o.ClientID && s.ClientHost == o.ClientHost &&
		slices.Equal(s.Topics, o.Topics) && s.Regex == o.Regex && s.RebalanceTimeoutMillis == o.RebalanceTimeoutMillis &&
		modern.Same(s.Assignor, o.Assignor) && s.Classic.equal(o.Classic)
}

func (m *ClassicMember) equal(o *ClassicMember) bool {
	return m == o || m != nil && o != nil && m.SessionTimeoutMillis == o.SessionTimeoutMillis &&
		slices.EqualFunc(m.Protocols, o.Protocols, func(a, b ClassicProtocol) bool { return a.Name == b.Name && bytes.Equal(a.Metadata, b.Metadata) })
}

// leave is a member that goes, or a static one that means to come back.
func (d *Draft) leave(env *Env, r *Request) (*kmsg.ConsumerGroupHeartbeatResponse, *Error) {
	m := d.Member(r.MemberID)
	if r.InstanceID != nil {
		switch m = d.Static(*r.InstanceID); {
		case m == nil:
			return nil, modern.UnknownInstance(*r.InstanceID)
		case m.ID != r.MemberID:
			return nil, modern.FencedInstance(*r.InstanceID, r.MemberID, m.ID)
		}
	}
	if m == nil {
		return nil, modern.UnknownMember(r.MemberID, d.ID)
	}
	if r.MemberEpoch == modern.LeaveStaticEpoch {
		away := m.Current
		away.Epoch, away.Revoking = modern.LeaveStaticEpoch, nil
		d.put(KeyCurrent, m.ID, &away)
	} else {
		d.Remove(env, m)
	}
	resp := kmsg.NewPtrConsumerGroupHeartbeatResponse()
	resp.MemberID, resp.MemberEpoch = &r.MemberID, r.MemberEpoch
	return resp, nil
}

// assignmentOf is a list of partitions as heartbeats tell it.
func assignmentOf(held []Held) *kmsg.ConsumerGroupHeartbeatResponseAssignment {
	a := kmsg.NewConsumerGroupHeartbeatResponseAssignment()
	for len(held) > 0 {
		n := modern.SameTopic(held, Held.at)
		t := kmsg.NewConsumerGroupHeartbeatResponseAssignmentTopic()
		t.TopicID = held[0].Topic
		for _, h := range held[:n] {
			t.Partitions = append(t.Partitions, h.Partition)
		}
		a.Topics, held = append(a.Topics, t), held[n:]
	}
	return &a
}
