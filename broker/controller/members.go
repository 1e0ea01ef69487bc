package controller

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// The members of the quorum are its voters and observers, as far as this node has applied the log. They begin as the voters of the
// configuration, and each meta.VotersRecord replaces them (KIP-853). An observer is a learner of raft.
//
// A record takes effect when it is applied, as raft's own changes do. Three rules keep any two majorities overlapping:
//
//   - A record adds or removes at most one voter.
//   - The leader proposes such a record only after it has applied the one before (isChangingVoters). So a node that has two of them in
//     its log has also stored that the first is committed.
//   - A node campaigns only after it has applied all that it knows to be committed (mayCampaign).

// member is a node that replicates the log.
type member struct {
	meta.Controller
	isVoter bool
	lag     lag
	// hasMoved is set if the address is from an announcement, and not from the metadata.
	hasMoved bool
	// offered is the directory that a voter of a static quorum has reported. It is unknown if the voter lacks kraft.version 1.
	offered meta.ReplicaDirectory
}

// hasDirectory reports whether a directory may be the member's. In a static quorum any may.
func (m *member) hasDirectory(d meta.ReplicaDirectory) bool {
	return !m.Directory.IsKnown() || m.Directory == d
}

// members is sorted by id.
type members []member

func membersOf(q *meta.Quorum) (list members) {
	for _, v := range q.Voters {
		list = append(list, member{Controller: v, isVoter: true, lag: neverHeard})
	}
	for _, o := range q.Observers {
		list = append(list, member{Controller: o, lag: neverHeard})
	}
	slices.SortFunc(list, func(a, b member) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

// find returns nil if no member has the node id.
func (list members) find(id int32) *member {
	for i := range list {
		if list[i].ID == id {
			return &list[i]
		}
	}
	return nil
}

// findReplica returns nil unless a member has both the node id and the directory.
func (list members) findReplica(c *meta.Controller) *member {
	if m := list.find(c.ID); m != nil && m.Directory == c.Directory {
		return m
	}
	return nil
}

func (list members) voters() (voters []meta.Controller) {
	for i := range list {
		if list[i].isVoter {
			voters = append(voters, list[i].Controller)
		}
	}
	return voters
}

func (list members) confState() *pb.ConfState {
	state := new(pb.ConfState)
	for i := range list {
		if list[i].isVoter {
			state.Voters = append(state.Voters, raftID(list[i].ID))
		} else {
			state.Learners = append(state.Learners, raftID(list[i].ID))
		}
	}
	return state
}

// dynamicState is what a node of a dynamic quorum has besides its members.
type dynamicState struct {
	// isDynamic is set once this node knows that the quorum is dynamic, perhaps before it has applied a record that says so.
	isDynamic bool
	// isReplaced is set if the quorum has another directory under this node's id, whatever the configuration says.
	isReplaced    bool
	membersOffset uint64 // at which the members were adopted

	isAnnouncing   bool
	ledAt          clock.Instant // when this node last knew a leader
	reportedLeader int32         // in the response to an announcement, or nobody
}

// restoreMembers takes the members from the recovered checkpoint, or else from the configuration. The directories of a static quorum do
// not count yet.
func (k *Controller) restoreMembers() {
	q := &k.quorum
	q.reportedLeader = nobody
	q.isDynamic = k.image.Quorum.IsDynamic() || len(k.cfg.Voters) == 0
	if q.isDynamic {
		q.members = membersOf(&k.image.Quorum)
		k.setAddresses()
		return
	}
	q.members = membersOf(&meta.Quorum{Voters: k.cfg.Voters})
	for i := range q.members {
		m := &q.members[i]
		if k.cfg.StartsDynamic { // else the voter's directory was formatted without regard to the configured id
			m.offered = m.Directory
		}
		m.Directory = meta.ReplicaDirectory{}
	}
}

// Voters returns the voters as far as this node has applied the log, by id.
func (k *Controller) Voters() []Voter { return k.quorum.members.voters() }

// IsVoter reports whether this node is a voter, and not just a node that has a voter's id and another disk.
func (k *Controller) IsVoter() bool {
	m := k.quorum.members.find(k.cfg.NodeID)
	if m == nil || !m.isVoter {
		return false
	}
	if !m.Directory.IsKnown() {
		return !k.quorum.isReplaced
	}
	return m.Directory == k.cfg.Directory
}

func (k *Controller) isSoleVoter() bool { return k.IsVoter() && len(k.quorum.members.voters()) == 1 }

// mayCampaign reports whether this node is a voter that knows who the voters are.
func (k *Controller) mayCampaign() bool {
	q := &k.quorum
	mayMissVoters := q.isDynamic && q.node.BasicStatus().GetCommit() > uint64(k.applied)
	return k.IsVoter() && !mayMissVoters
}

// applyMembers changes raft's configuration to the quorum of the image, after an entry has been applied.
func (k *Controller) applyMembers(c *step.Context) {
	q := &k.quorum
	old := k.adoptMembers(c)
	change := func(kind pb.ConfChangeType, id int32) {
		q.node.ApplyConfChange(&pb.ConfChange{Type: kind.Enum(), NodeId: new(raftID(id))})
	}
	for _, m := range q.members { // the voters first, because raft refuses a configuration without one
		if was := old.find(m.ID); m.isVoter && (was == nil || !was.isVoter) {
			change(pb.ConfChangeAddNode, m.ID)
		}
	}
	for _, was := range old {
		// An observer with another disk begins again, so that the leader forgets how much the old disk had.
		if m := q.members.find(was.ID); m == nil || !m.isVoter && m.Directory != was.Directory {
			change(pb.ConfChangeRemoveNode, was.ID)
		}
	}
	for _, m := range q.members {
		if !m.isVoter {
			change(pb.ConfChangeAddLearnerNode, m.ID)
		}
	}
	k.observe(c) // a leader that is no voter any more has stepped down
}

// adoptMembers makes the quorum of the image this node's members, and returns the members before.
func (k *Controller) adoptMembers(c *step.Context) (old members) {
	q := &k.quorum
	old, q.members = q.members, membersOf(&k.image.Quorum)
	q.isDynamic, q.membersOffset = true, uint64(k.applied)
	for i := range q.members {
		m := &q.members[i]
		if was := old.find(m.ID); was != nil && (was.Directory == m.Directory || !was.Directory.IsKnown()) {
			m.lag = was.lag
		}
	}
	if k.active != nil {
		k.active.quorumChangedAt = c.Now
	}
	k.setAddresses()
	k.startAnnouncing(c)
	c.Logf(edge.Info, "metadata quorum: the voters are %v, and the observers %v, at offset %d",
		idsOf(k.image.Quorum.Voters), idsOf(k.image.Quorum.Observers), k.applied)
	return old
}

// setAddresses makes the calls to each other member go to its address in the metadata.
func (k *Controller) setAddresses() {
	for i := range k.quorum.members {
		k.setAddress(&k.quorum.members[i].Controller)
	}
}

func (k *Controller) setAddress(of *meta.Controller) {
	if of.ID != k.cfg.NodeID {
		k.sender.SetController(of.ID, caller.Address{Host: of.Host, Port: of.Port})
	}
}

func idsOf(list []meta.Controller) (ids []int32) {
	for i := range list {
		ids = append(ids, list[i].ID)
	}
	return ids
}
