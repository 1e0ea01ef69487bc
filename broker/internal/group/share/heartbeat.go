package share

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Request is a ShareGroupHeartbeat, and who sent it.
type Request struct {
	*kmsg.ShareGroupHeartbeatRequest
	ClientID   string
	ClientHost string // as Java prints an address
}

// Heartbeat takes in what a member says of itself, and gives it what the target assignment says,
// after the group has a new one if it needs it.
func (d *Draft) Heartbeat(env *Env, r *Request) (*kmsg.ShareGroupHeartbeatResponse, *modern.Error) {
	before, err := d.admit(env, r)
	if err != nil {
		return nil, err
	}
	resp := kmsg.NewPtrShareGroupHeartbeatResponse()
	resp.MemberID, resp.MemberEpoch = &r.MemberID, r.MemberEpoch
	if r.MemberEpoch == modern.LeaveEpoch {
		d.Remove(env, before)
		return resp, nil
	}
	changed := d.subscribe(env, r, before)
	if d.AssignmentDue(env.Now, env.Settings.AssignmentIntervalMillis) {
		d.assign(env)
	}
	had := d.Member(r.MemberID).Assigned
	d.reconcile(env, d.Member(r.MemberID), changed)
	m := d.Member(r.MemberID)
	resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.Epoch, int32(env.Settings.HeartbeatIntervalMillis)
	// Who tells all of itself is not sure that what it was told is all there is.
	if r.MemberEpoch == modern.JoinEpoch || r.SubscribedTopicNames != nil || !slices.Equal(had, m.Assigned) {
		resp.Assignment = assignmentOf(m.Assigned)
	}
	return resp, nil
}

// admit finds whom a heartbeat is from; nil if it is a new member.
func (d *Draft) admit(env *Env, r *Request) (*Member, *modern.Error) {
	m := d.Member(r.MemberID)
	switch {
	case r.MemberEpoch != modern.LeaveEpoch && m == nil && int64(len(d.Members)) >= env.Settings.SizeMax:
		return nil, modern.Refuse(kerr.GroupMaxSizeReached, "The share group has reached its maximum capacity of %d members.", env.Settings.SizeMax)
	case m == nil && r.MemberEpoch != modern.JoinEpoch:
		return nil, modern.UnknownMember(r.MemberID, d.ID)
	case m == nil || r.MemberEpoch == modern.JoinEpoch || r.MemberEpoch == modern.LeaveEpoch || r.MemberEpoch == m.Epoch || r.MemberEpoch == m.PreviousEpoch:
		return m, nil
	case r.MemberEpoch > m.Epoch:
		return nil, modern.FencedEpoch("share", r.MemberEpoch, m.Epoch)
	}
	return nil, modern.Refuse(kerr.FencedMemberEpoch, "The share group member has a smaller member epoch (%d) than the one known by the group coordinator (%d), "+
		"and it does not match the previous member epoch (%d). The member must abandon all its partitions and rejoin.", r.MemberEpoch, m.Epoch, m.PreviousEpoch)
}

// subscribe writes what a member says of itself, and raises the group's epoch if another assignment
// is due for that, for what has become of topics, or for share-partitions that can be read by now.
func (d *Draft) subscribe(env *Env, r *Request, before *Member) (raised bool) {
	was := new(Subscription)
	if before != nil {
		was = before.Subscription
	}
	after := &Subscription{RackID: was.RackID, ClientID: r.ClientID, ClientHost: r.ClientHost, Topics: was.Topics}
	if r.RackID != nil {
		after.RackID = r.RackID
	}
	if r.SubscribedTopicNames != nil {
		after.Topics = modern.Sorted(r.SubscribedTopicNames)
	}
	if before == nil || !after.equal(was) {
		d.put(KeyMember, r.MemberID, after)
	}
	raised = !slices.Equal(was.Topics, after.Topics)
	if !raised && env.Checked == env.Image {
		return false
	}
	if list := d.uninitialized(env); len(list) > 0 {
		d.Initialize(env, list)
	}
	raised = raised || env.Changed(d.TopicsHash, d.subscribed) || d.Epoch <= d.TargetEpoch && d.unassigned(env)
	if raised {
		d.raise(env)
	}
	return raised
}

func (s *Subscription) equal(o *Subscription) bool {
	return modern.Same(s.RackID, o.RackID) && s.ClientID == o.ClientID && s.ClientHost == o.ClientHost && slices.Equal(s.Topics, o.Topics)
}

// reconcile gives a member what the target says. With changed something else than before can be
// read, so that what cannot goes even if there is no new target yet.
func (d *Draft) reconcile(env *Env, m *Member, changed bool) {
	if m.Epoch == d.TargetEpoch && !changed {
		return
	}
	reads := topicIDs(env.Image, m)
	next := m.Current
	next.Assigned = slices.DeleteFunc(slices.Clone(m.Target), func(p TopicPartition) bool {
		_, ok := slices.BinarySearchFunc(reads, p.Topic, meta.TopicID.Compare)
		return !ok
	})
	if m.Epoch != d.TargetEpoch {
		next.Epoch, next.PreviousEpoch = d.TargetEpoch, m.Epoch
	}
	if next.Epoch != m.Epoch || !slices.Equal(next.Assigned, m.Assigned) {
		d.put(KeyCurrent, m.ID, &next)
	}
}

// assignmentOf is a list of partitions as heartbeats tell it.
func assignmentOf(list []TopicPartition) *kmsg.ShareGroupHeartbeatResponseAssignment {
	a := kmsg.NewShareGroupHeartbeatResponseAssignment()
	for len(list) > 0 {
		n := modern.SameTopic(list, modern.Plain)
		t := kmsg.NewShareGroupHeartbeatResponseAssignmentTopicPartition()
		t.TopicID = list[0].Topic
		for _, p := range list[:n] {
			t.Partitions = append(t.Partitions, p.Partition)
		}
		a.TopicPartitions, list = append(a.TopicPartitions, t), list[n:]
	}
	return &a
}
