package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// What the coordinator's runtime calls: Manager is a coordinator.Machine.
var (
	_ coordinator.Machine[op] = (*Manager)(nil)
	_ coordinator.Participant = (*Manager)(nil)
)

// opKind says what a write is for.
type opKind uint8

const (
	opCommit        opKind = iota + 1 // OffsetCommit, TxnOffsetCommit
	opMarker                          // the end of a transaction
	opAssign                          // the leader's SyncGroup
	opReplace                         // a static member that came back to a stable group
	opRename                          // static members that came back in a rebalance
	opEmpty                           // the group has emptied; perhaps a LeaveGroup waits
	opExpire                          // offsets or groups that are no more
	opDelete                          // DeleteGroups
	opDeleteOffsets                   // OffsetDelete
	opHeartbeats                      // of a modern group
)

// op is what waits for a write.
type op struct {
	kind       opKind
	group      uint64 // serial; 0 if it is about several
	request    parked
	commit     *kmsg.OffsetCommitResponse
	txn        *txnCommit               // of a TxnOffsetCommit
	marker     edge.Token               // of whoever wrote the marker
	metadata   *kmsg.GroupMetadataValue // the group's, if it is among the records
	leave      *kmsg.LeaveGroupResponse
	generation int32
	replaced   *replaced
	deletion   *deletion
	index      int // of the group in the deletion
	offsets    *offsetDeletion
	heartbeats *heartbeats
}

// Loading begins a shard's state anew.
func (m *Manager) Loading(_ *step.Context, index int32) {
	m.shards[index] = &shard{
		index: index, groups: make(map[string]*group), store: newStore(), since: m.image,
	}
	m.shards[index].store.bugs = m.cfg.Bugs
}

// Replay applies one record of the log.
func (m *Manager) Replay(c *step.Context, index int32, r coordinator.Record) {
	s := m.shards[index]
	if _, err := s.store.replay(r); err != nil {
		// One bad record must not take the whole partition's groups away.
		c.Logf(edge.Error, "skipping a record of %s-%d: %v", meta.OffsetsTopic, index, err)
	}
}

// ReplayMarker ends a transaction.
func (m *Manager) ReplayMarker(_ *step.Context, index int32, marker record.Marker) {
	m.shards[index].store.endTransaction(&marker)
}

// Loaded makes the groups of the log live. Their members are given a whole
// session to be heard from.
func (m *Manager) Loaded(c *step.Context, index int32) {
	s := m.shards[index]
	s.store.bugs = 0
	ids := slices.Sorted(maps.Keys(s.store.groups))
	for _, id := range ids {
		g := m.revive(c, s, id)
		if int64(len(g.members)) > m.cfg.GroupMaxSize || len(g.members) > 0 && g.leader == "" { // see putClassic
			m.rebalance(c, g)
		}
	}
	m.noteEarlyExpiry(s)
	m.forgetOrphans(c, s)
	for _, g := range s.sorted() {
		m.topicsGone(c, g)
		m.survey(c, g, func(modern.TopicPartition) bool { return true })
	}
	m.setExpiryTimer(c, index)
	if len(ids) > 0 {
		c.Logf(edge.Info, "coordinating %d groups of %s-%d", len(ids), meta.OffsetsTopic, index)
	}
}

// revive makes one group live from what the log says of it.
func (m *Manager) revive(c *step.Context, s *shard, id string) *group {
	g := m.newGroup(c, s, id)
	switch known := s.store.groups[id]; {
	case known.consumer != nil:
		m.becomeModern(c, g, ofConsumers)
		for _, mb := range known.consumer.Members {
			m.attend(c, g, mb.ID)
		}
		return g
	case known.share != nil:
		g.modern = newModernGroup(ofShares)
		for _, mb := range known.share.Members {
			m.attend(c, g, mb.ID)
		}
		return g
	case known.streams != nil:
		m.becomeModern(c, g, ofStreams)
		for _, mb := range known.streams.Members {
			m.attend(c, g, mb.ID)
		}
		return g
	}
	m.reviveClassic(c, g)
	return g
}

// reviveClassic gives a classic group what the log says of it.
func (m *Manager) reviveClassic(c *step.Context, g *group) {
	v := g.shard.store.groups[g.id].metadata
	if v == nil {
		g.since = unknownSince
		return
	}
	g.generation, g.protocolType, g.protocol = v.Generation, v.ProtocolType, v.Protocol
	g.since = unknownSince
	if v.Version >= 2 {
		g.since = clock.Wall(v.CurrentStateTimestamp)
	}
	if v.Leader != nil {
		g.leader = *v.Leader
	}
	for i := range v.Members {
		m.serial++
		mb := reviveMember(&v.Members[i], g.protocolName(), v.Version)
		mb.serial = m.serial
		g.enrol(mb)
		m.heardFrom(c, g, mb)
	}
	if len(g.members) > 0 {
		g.state = Stable
	}
}

func reviveMember(v *kmsg.GroupMetadataValueMember, protocolName string, version int16) *member {
	mb := &member{
		id: v.MemberID, instance: v.InstanceID, clientID: v.ClientID, clientHost: v.ClientHost,
		rebalanceTimeout: duration(v.RebalanceTimeoutMillis), sessionTimeout: duration(v.SessionTimeoutMillis),
		protocols: []protocol{{protocolName, v.Subscription}}, assignment: v.Assignment,
	}
	if version < 1 || v.RebalanceTimeoutMillis < 0 {
		mb.rebalanceTimeout = mb.sessionTimeout
	}
	return mb
}

// Unloaded forgets a shard; whoever waits for one of its groups looks elsewhere.
func (m *Manager) Unloaded(c *step.Context, index int32) {
	s := m.shards[index]
	for _, g := range s.sorted() {
		for _, mb := range g.members {
			m.answerJoinError(c, &mb.join, mb.id, errcode.NotCoordinator)
			m.answerSyncError(c, &mb.sync, errcode.NotCoordinator)
		}
		if g.modern != nil {
			m.sendAway(c, g, &modern.Error{Code: errcode.NotCoordinator})
		}
		m.forget(c, g)
	}
	c.Timers.Cancel(expiryTimer(index))
	delete(m.shards, index)
}

// Decided ends a write.
func (m *Manager) Decided(c *step.Context, index int32, w *op, code int16, unknown bool) {
	g := m.groups[w.group]
	switch w.kind {
	case opCommit:
		m.commitDecided(c, w, code)
	case opMarker:
		m.markers.MarkerWritten(c, w.marker, markerCode(code))
	case opAssign:
		if g != nil {
			m.assignDecided(c, g, w, code)
		}
	case opReplace:
		if g != nil {
			m.replaceDecided(c, g, w, code, unknown)
		}
	case opRename:
		if g != nil {
			m.renameDecided(c, g, code)
		}
	case opEmpty:
		m.emptyDecided(c, w, code)
	case opExpire:
		m.expireDecided(c, index, g)
	case opDelete:
		m.expireDecided(c, index, g)
		m.deletionDecided(c, w.deletion, w.index, code)
	case opDeleteOffsets:
		m.expireDecided(c, index, g)
		m.offsetDeletionDecided(c, w.offsets, code)
	case opHeartbeats:
		m.heartbeatsDecided(c, g, w.heartbeats, code)
	}
	if g = m.groups[w.group]; g == nil {
		return
	}
	g.overdue = g.overdue || unknown && g.busy()
	switch {
	case g.modern == nil:
	case g.overdue:
		m.sendAway(c, g, &modern.Error{Code: errcode.CoordinatorNotAvailable})
	default:
		m.serve(c, g)
	}
}

// Landed counts the writes of a group that are in flight.
func (m *Manager) Landed(c *step.Context, _ int32, w *op) {
	if g := m.groups[w.group]; g != nil {
		g.writes--
		if w.kind == opCommit {
			g.commits--
		}
		if w.txn != nil {
			g.committing = slices.DeleteFunc(g.committing, func(t *txnCommit) bool { return t == w.txn })
		}
		if w.metadata != nil {
			g.writing = slices.DeleteFunc(g.writing, func(v *kmsg.GroupMetadataValue) bool { return v == w.metadata })
		}
		if w.kind == opHeartbeats {
			m.heartbeatsLanded(c, g, w.heartbeats)
		}
		if g.overdue && !g.busy() {
			if g.overdue = false; g.modern != nil {
				m.serve(c, g)
			}
		}
	}
}

// write appends what is in m.records.
func (m *Manager) write(c *step.Context, s *shard, g *group, w op) {
	if g != nil {
		g.writes++
		w.group = g.serial
		if w.kind == opCommit {
			g.commits++
		}
		if w.txn != nil {
			g.committing = append(g.committing, w.txn)
		}
		if w.metadata = m.records.metadata; w.metadata != nil {
			g.writing = append(g.writing, w.metadata)
		}
	}
	m.records.metadata = nil
	if w.txn != nil {
		m.runtime.WriteTransactional(c, s.index, &m.records.Records, w.txn.producer, w)
	} else {
		m.runtime.Write(c, s.index, &m.records.Records, w)
	}
	m.records.Reset()
}

func expiryTimer(index int32) timer.ID {
	return timer.ID{Owner: step.OwnerGroup, Kind: timerExpiry, A: uint32(index)}
}
