package controller

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

const (
	// ticksPerFetchTimeout divides controller.quorum.fetch.timeout.ms into the
	// leader's ticks. It sends a heartbeat each tick and, after as many ticks
	// without a majority, resigns.
	ticksPerFetchTimeout = 10
	messageBytesMax      = 1 << 20 // of entries in one append
	inflightMessagesMax  = 64
	// raftGroupMax bounds how many messages one request may carry.
	raftGroupMax = 1024
	// snapshotEntriesMax is how many entries a segment collects before the image
	// is written as a checkpoint and a new segment started; MetadataSnapshotBytesMax
	// bounds its size.
	snapshotEntriesMax = 4096
	// keptEntries stay in memory behind a checkpoint, so that a follower that is
	// a little late needs no snapshot.
	keptEntries = 1024
)

// The timers, as timer.ID.Kind.
const (
	timerElection uint8 = iota + 1
	timerTick           // leader: heartbeats
	timerSession        // active: the earliest broker session ends
	timerBalance        // active: leader.imbalance.check.interval.seconds
	timerUnclean        // active: unclean.leader.election.interval.ms
	timerFetch          // active: the earliest metadata fetch ends its wait
	timerTokens         // active: delegation.token.expiry.check.interval.ms
	timerIdle           // active: metadata.max.idle.interval.ms
	timerAnnounce       // in a dynamic quorum: see observers.go
)

// writing says what the disk does for the quorum: one write at a time, so that a crash
// can damage the last frame alone.
type writing uint8

const (
	writeNothing  writing = iota
	writeLog              // entries and hard state
	writeSnapshot         // a snapshot received from the leader
	writeRoll             // a checkpoint of our own
)

// quorum drives raft. Its own election timer is never ticked, because it is
// seeded from the operating system: only a leader ticks. A follower that has not
// heard from its leader for the fetch timeout forgets it, waits for a time from
// our own random numbers, and campaigns:
//
//	lease --fetch timeout--> campaign --election timeout--> (pre-)candidate
//	  ^----- a message from the leader -----'                    |
//	  ^-----------------------------------------------------------'
type quorum struct {
	node    *raft.RawNode
	storage *raft.MemoryStorage
	members members
	role    Role
	term    uint64
	vote    uint64
	leader  int32 // node id, -1 if unknown
	leased  bool  // the election timer runs for the lease
	// searching: this node is to hand over, and has yet to find a successor.
	searching bool
	// transferredIn is the term in which this node has last begun to hand over.
	transferredIn uint64
	dynamicState
	// campaigned is when the last round of our own began.
	campaigned clock.Instant
	// fresh: the log began with nothing in this directory, and nothing proves
	// yet that it is not a replaced disk that held promises. Until it has all
	// that was committed when a leader first wrote to it (target), the node votes
	// only for candidates whose logs are as empty: a new cluster. A dynamic quorum also
	// tells a replaced disk by its directory id (KIP-853).
	fresh     bool
	target    uint64
	protested bool // has been logged
	// orders are what raft wants written, in its order, and writing is what the first
	// inWriting of them wait for. Meanwhile raft goes on: only what promises something on
	// their strength waits with them, as their Responses. Heartbeats do not, so that a
	// slow disk costs nobody the leadership; but see isHeldByDisk.
	orders     []*pb.Message
	inWriting  int
	writing    writing
	writeBegan clock.Instant
	// snapshotEntries is snapshotEntriesMax; tests lower it.
	snapshotEntries uint64
	keptEntries     uint64
}

// raftID maps a node id, which may be 0, to raft's, which may not.
func raftID(node int32) uint64 { return uint64(node) + 1 }

func nodeID(id uint64) int32 { return int32(id) - 1 }

// start runs when the journal has been recovered.
func (k *Controller) start(c *step.Context) {
	q := &k.quorum
	v := k.journal.recover
	k.journal.clean(c)
	k.restoreMembers()
	q.storage = raft.NewMemoryStorage()
	s := v.segment
	must(q.storage.ApplySnapshot(&pb.Snapshot{
		Data: v.snapshot,
		Metadata: &pb.SnapshotMetadata{
			ConfState: q.members.confState(), Index: new(s.base.Index), Term: new(s.base.Term),
		},
	}))
	must(q.storage.Append(s.entries))
	q.fresh, k.journal.fresh = s.fresh, s.fresh
	hard := s.hard
	if hard == nil {
		hard = firstHardState()
	}
	last := s.base.Index + uint64(len(s.entries))
	hard.Commit = new(min(max(hard.GetCommit(), s.base.Index), last))
	must(q.storage.SetHardState(hard))
	node, err := raft.NewRawNode(&raft.Config{
		ID: raftID(k.cfg.NodeID), ElectionTick: ticksPerFetchTimeout, HeartbeatTick: 1,
		Storage: q.storage, Applied: s.base.Index, AsyncStorageWrites: true,
		MaxSizePerMsg: messageBytesMax, MaxInflightMsgs: inflightMessagesMax,
		CheckQuorum: !k.lacks(bugs.QuorumWithoutCheck, "3.7"), PreVote: !k.lacks(bugs.QuorumWithoutPreVote, "4.0"),
		DisableProposalForwarding: true, StepDownOnRemoval: true, Logger: silent{},
	})
	must(err)
	q.node, q.leader, q.term, q.vote = node, -1, hard.GetTerm(), hard.GetVote()
	k.applied = int64(s.base.Index)
	c.Logf(edge.Info, "metadata log: recovered up to offset %d, term %d", last, q.term)
	k.armElection(c, false)
	k.startAnnouncing(c)
	k.drive(c)
}

func must(err error) {
	if err != nil {
		panic(fmt.Sprintf("controller: raft storage: %v", err))
	}
}

func (k *Controller) setTimer(c *step.Context, kind uint8, after time.Duration) {
	c.Timers.Set(timer.ID{Owner: step.OwnerController, Kind: kind}, c.Now.Add(after))
}

func (k *Controller) cancelTimer(c *step.Context, kind uint8) {
	c.Timers.Cancel(timer.ID{Owner: step.OwnerController, Kind: kind})
}

func millis(ms int64) time.Duration { return clock.Span(ms, time.Millisecond) }

// armElection sets the election timer: to the whole fetch timeout after a
// message from the leader, to a random part of the election timeout otherwise.
func (k *Controller) armElection(c *step.Context, lease bool) {
	k.quorum.leased = lease
	if lease {
		k.setTimer(c, timerElection, millis(k.cfg.Broker.ControllerQuorumFetchTimeoutMillis))
		return
	}
	span := k.cfg.Broker.ControllerQuorumElectionTimeoutMillis
	after := time.Duration(0)
	if !k.isSoleVoter() {
		after = time.Duration(c.Random.Int64N(int64(millis(span)))) + millis(span)/10
	}
	k.setTimer(c, timerElection, after)
}

func (k *Controller) electionTimer(c *step.Context) {
	q := &k.quorum
	if q.role == Leader {
		return
	}
	if q.leased {
		must(q.node.ForgetLeader())
		k.armElection(c, false)
	} else if q.writing == writeLog || q.fresh && k.lastIndex() > firstIndex || !k.mayCampaign() {
		// The vote of the last round is being written; or we may lack what was committed; or we are no voter.
		k.armElection(c, false)
		if mark.If(k.isSoleVoter(), "sole-voter-on-a-slow-disk") { // its timer is due at once, and this step would never end
			k.prolongRound(c, millis(k.cfg.Broker.ControllerQuorumElectionTimeoutMillis))
		}
	} else {
		k.setAddresses()
		must(q.node.Campaign())
		q.campaigned = c.Now
		k.armElection(c, false)
		k.prolongRound(c, millis(k.cfg.Broker.ControllerQuorumElectionTimeoutMillis))
	}
	k.drive(c)
}

// prolongRound gives the voters more time before the next round may begin.
func (k *Controller) prolongRound(c *step.Context, by time.Duration) {
	election := timer.ID{Owner: step.OwnerController, Kind: timerElection}
	if at, ok := c.Timers.Pending(election); ok {
		c.Timers.Set(election, at.Add(by))
	}
}

func (k *Controller) tickInterval() time.Duration {
	return millis(k.cfg.Broker.ControllerQuorumFetchTimeoutMillis) / ticksPerFetchTimeout
}

func (k *Controller) tick(c *step.Context) {
	if k.quorum.role != Leader {
		return
	}
	k.setTimer(c, timerTick, k.tickInterval())
	if k.active != nil {
		k.stoodStill(c)
		k.maintainQuorum(c)
	}
	k.resumeAfterFailedTransfer()
	if !k.isHeldByDisk(c) {
		k.quorum.node.Tick()
	}
	if k.leaving {
		k.HandOver(c) // again: who was to take over may have died
	}
	k.drive(c)
}

// lastIndex is the end of the stable log.
func (k *Controller) lastIndex() uint64 {
	last, err := k.quorum.storage.LastIndex()
	must(err)
	return last
}

// lastOrdered is the end of the log with what is yet to be written.
func (k *Controller) lastOrdered() uint64 {
	for _, m := range slices.Backward(k.quorum.orders) {
		if n := len(m.GetEntries()); n > 0 {
			return m.GetEntries()[n-1].GetIndex()
		}
	}
	return k.lastIndex()
}

// observe looks for a change of role after every step of raft.
func (k *Controller) observe(c *step.Context) {
	q := &k.quorum
	s := q.node.BasicStatus()
	role, leader := Unattached, int32(-1)
	switch s.RaftState {
	case raft.StateLeader:
		role = Leader
	case raft.StateCandidate, raft.StatePreCandidate:
		role = Candidate
	default:
		if s.Lead != raft.None {
			role = Follower
		}
	}
	if s.Lead != raft.None {
		leader = nodeID(s.Lead)
	}
	term, vote := s.GetTerm(), s.GetVote()
	if term > math.MaxInt32 {
		panic(fmt.Sprintf("controller: term %d does not fit a controller epoch", term))
	}
	was := *q
	q.role, q.leader, q.term, q.vote = role, leader, term, vote
	if k.active != nil && (role != Leader || term != uint64(k.active.term)) {
		k.resign(c)
	}
	if was.role == role && was.term == term && was.leader == leader && was.vote == vote {
		return
	}
	switch {
	case role == Leader:
		if was.role != Leader || was.term != term {
			k.cancelTimer(c, timerElection)
			k.setTimer(c, timerTick, k.tickInterval())
		}
	case role == Follower:
		k.armElection(c, true)
	case role == Unattached && (was.role != Unattached || was.term != term || was.vote != vote):
		k.armElection(c, false)
		k.cancelTimer(c, timerTick)
	}
	if role != Leader {
		k.cancelTimer(c, timerTick)
	}
	if was.role != role || was.term != term {
		c.Logf(edge.Info, "metadata quorum: %s at term %d, leader %d", role, term, leader)
	}
}

// drive lets raft go on until it has nothing to say and the disk is busy or has nothing to do.
func (k *Controller) drive(c *step.Context) {
	q := &k.quorum
	for {
		k.observe(c)
		switch {
		case k.halted:
			return
		case q.node.HasReady():
			k.obey(c, q.node.Ready())
		case !k.write(c):
			return
		}
	}
}

// obey sends what may leave at once, queues what is to be written and applies what is
// committed and on our disk.
func (k *Controller) obey(c *step.Context, rd raft.Ready) {
	q := &k.quorum
	var remote, candidacy, apply []*pb.Message
	for _, m := range rd.Messages {
		switch {
		case m.GetTo() == raft.LocalAppendThread:
			q.orders = append(q.orders, m)
		case m.GetTo() == raft.LocalApplyThread:
			apply = append(apply, m)
		case m.GetType() == pb.MsgVote:
			candidacy = append(candidacy, m)
		default:
			remote = append(remote, m)
		}
	}
	if len(candidacy) > 0 {
		// Raft would ask before it has written its own vote and all entries that it boasts of.
		// After a crash it would stand for the same term with fewer, and a late answer to the
		// first request would count for it.
		order := q.orders[len(q.orders)-1]
		order.Responses = append(candidacy, order.Responses...)
	}
	k.send(c, remote)
	for _, m := range apply {
		for _, e := range m.GetEntries() {
			k.apply(c, e)
			if k.halted {
				return
			}
		}
		k.deliver(c, m.GetResponses())
		k.confirmVoters(c)
		k.committed(c)
	}
}

// deliver passes on what waited for a local operation, to raft itself and to others.
func (k *Controller) deliver(c *step.Context, responses []*pb.Message) {
	var remote []*pb.Message
	for _, m := range responses {
		if m.GetTo() == raftID(k.cfg.NodeID) {
			// Raft does not know this node any more if the node has left the quorum during the write.
			if err := k.quorum.node.Step(m); !errors.Is(err, raft.ErrStepPeerNotFound) {
				must(err)
			}
		} else {
			remote = append(remote, m)
		}
	}
	k.send(c, remote)
}

// write gives the disk its next work unless it has some: all orders up to a snapshot in
// one frame, or the snapshot. It reports whether raft may have more to say, because
// there was nothing that must be on disk.
func (k *Controller) write(c *step.Context) bool {
	q := &k.quorum
	if q.writing != writeNothing || k.roll(c) || len(q.orders) == 0 {
		return false
	}
	snapshot := q.orders[0].GetSnapshot()
	q.inWriting = 1
	for raft.IsEmptySnap(snapshot) && q.inWriting < len(q.orders) && raft.IsEmptySnap(q.orders[q.inWriting].GetSnapshot()) {
		q.inWriting++
	}
	promised, _, err := q.storage.InitialState()
	must(err)
	hard := promised
	var entries []*pb.Entry
	for _, m := range q.orders[:q.inWriting] {
		if m.Term != nil {
			hard = hardState(m)
		}
		entries = append(entries, m.GetEntries()...)
	}
	switch {
	case !raft.IsEmptySnap(snapshot):
		q.writing = writeSnapshot
		k.catchUp(snapshot, entries)
		k.journal.roll(c, q.fresh, snapshot, hard, entries)
	case raft.MustSync(hard, promised, len(entries)):
		q.writing, q.writeBegan = writeLog, c.Now
		k.catchUp(nil, entries)
		k.journal.append(c, q.fresh, hard, entries, k.cfg.Broker.Bugs)
	default:
		k.written(c)
		return true
	}
	return false
}

func hardState(m *pb.Message) *pb.HardState {
	return &pb.HardState{Term: new(m.GetTerm()), Vote: new(m.GetVote()), Commit: new(m.GetCommit())}
}

// persisted continues after the write that was waited for.
func (k *Controller) persisted(c *step.Context) {
	if k.quorum.writing == writeRoll {
		k.compact()
	} else {
		k.written(c)
	}
	k.quorum.writing = writeNothing
	k.drive(c)
}

// written lets raft's storage have what the disk has, and delivers what waited for it.
func (k *Controller) written(c *step.Context) {
	q := &k.quorum
	done := q.orders[:q.inWriting]
	q.orders, q.inWriting = slices.Clone(q.orders[q.inWriting:]), 0
	var responses []*pb.Message
	for _, m := range done {
		if s := m.GetSnapshot(); !raft.IsEmptySnap(s) {
			image, err := meta.DecodeImage(s.GetData())
			if err != nil {
				k.halt(c, "metadata log: snapshot from the leader: %v", err)
				return
			}
			must(q.storage.ApplySnapshot(s))
			k.image, k.applied = image, int64(s.GetMetadata().GetIndex())
			if image.Quorum.IsDynamic() {
				k.adoptMembers(c) // raft has taken its configuration from the snapshot
			}
		}
		must(q.storage.Append(m.GetEntries()))
		if m.Term != nil {
			must(q.storage.SetHardState(hardState(m)))
		}
		responses = append(responses, m.GetResponses()...)
	}
	if slices.ContainsFunc(responses, func(m *pb.Message) bool { return m.GetType() == pb.MsgVote }) {
		k.prolongRound(c, 2*c.Now.Sub(q.campaigned)) // the others may need as long for their votes as we for ours
	}
	k.deliver(c, responses)
}

// catchUp ends freshness with the frame that is about to be written, so that a
// restart finds both or neither: when a majority has elected this node, or when
// the log will have all that was ever committed. An entry of the leader's own
// term comes after all that earlier leaders committed, and of its own commits
// the leader tells.
func (k *Controller) catchUp(snapshot *pb.Snapshot, entries []*pb.Entry) {
	q := &k.quorum
	if !q.fresh {
		return
	}
	var last, term uint64
	if n := len(entries); n > 0 {
		last, term = entries[n-1].GetIndex(), entries[n-1].GetTerm()
	} else if s := snapshot.GetMetadata(); s.GetIndex() > 0 {
		last, term = s.GetIndex(), s.GetTerm()
	} else {
		last = k.lastIndex()
		var err error
		term, err = q.storage.Term(last)
		must(err)
	}
	q.fresh = q.role != Leader && (q.role != Follower || q.target == 0 || last < q.target || term != q.term)
}

// apply replays one committed entry.
func (k *Controller) apply(c *step.Context, e *pb.Entry) {
	offset := int64(e.GetIndex())
	if offset <= k.applied {
		panic(fmt.Sprintf("controller: entry %d applied after %d", offset, k.applied))
	}
	before := k.image
	if image := k.active.speculated(offset); image != nil {
		k.image = image
	} else {
		var records []meta.Record
		if len(e.GetData()) > 0 {
			var err error
			if records, err = meta.DecodeRecords(e.GetData()); err != nil {
				k.halt(c, "metadata log: offset %d: %v", offset, err)
				return
			}
		}
		k.image = k.image.Apply(records, offset, int32(e.GetTerm()))
	}
	k.applied = offset
	if !k.image.Quorum.Equal(&before.Quorum) {
		k.applyMembers(c)
	}
	// One that is handing over before it was active stays as it is: raft takes no proposals from it.
	if k.active == nil && k.quorum.role == Leader && e.GetTerm() == k.quorum.term && len(e.GetData()) == 0 &&
		k.quorum.node.BasicStatus().LeadTransferee == raft.None {
		k.activate(c)
	}
}

// roll starts a new segment when the live one has become long. Everything after the
// checkpoint moves to the new segment. It also does so after a change of the members: a new observer accepts
// only a snapshot that names it, and a node that starts again finds the voters in its checkpoint.
func (k *Controller) roll(c *step.Context) bool {
	q := &k.quorum
	after := uint64(k.applied) - k.journal.id.Index
	isLong := after >= q.snapshotEntries || k.journal.end >= k.cfg.Broker.MetadataSnapshotBytesMax
	if after == 0 || !isLong && q.membersOffset <= k.journal.id.Index {
		return false
	}
	snap, err := q.storage.CreateSnapshot(uint64(k.applied), q.members.confState(), k.image.AppendTo(nil))
	must(err)
	hard, _, err := q.storage.InitialState()
	must(err)
	var entries []*pb.Entry
	if last := k.lastIndex(); last > uint64(k.applied) {
		entries, err = q.storage.Entries(uint64(k.applied)+1, last+1, math.MaxUint64)
		must(err)
	}
	q.writing = writeRoll
	k.journal.roll(c, q.fresh, snap, hard, entries)
	return true
}

// compact forgets entries that are behind the checkpoint by more than some, or by more
// than may lie between two checkpoints: one that fences a broker may be large.
func (k *Controller) compact() {
	q := &k.quorum
	first, err := q.storage.FirstIndex()
	must(err)
	if k.journal.id.Index < first {
		return
	}
	behind, err := q.storage.Entries(first, k.journal.id.Index+1, math.MaxUint64)
	must(err)
	gone, bytes := len(behind), int64(0)
	for gone > 0 && uint64(len(behind)-gone) < q.keptEntries {
		if bytes += int64(len(behind[gone-1].GetData())); bytes > k.cfg.Broker.MetadataSnapshotBytesMax {
			break
		}
		gone--
	}
	if gone > 0 {
		must(q.storage.Compact(first + uint64(gone) - 1))
	}
}

// lacks reports whether the quorum does without a safeguard, which KRaft has had since a release (KAFKA-15489, KIP-996).
func (k *Controller) lacks(bug bugs.Bug, since string) bool {
	b := &k.cfg.Broker
	return b.Bugs.Has(bug) || b.FollowsKafkaBefore(since) && !b.ZooKeeper
}
