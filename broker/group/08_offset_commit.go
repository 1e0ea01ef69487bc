package group

import (
	"slices"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// OffsetCommit (key 8, versions 2 to 10): a member, or a consumer that belongs
// to no group, stores how far it has read. The answer comes when the offsets are
// in the log below the high watermark.
//
//   - 2 to 4 may bring an expiry of their own, which newer ones cannot (KIP-211).
//   - 6 and later: the leader epoch. 7 and later: static members.
//   - 9: an unknown group is GROUP_ID_NOT_FOUND instead of ILLEGAL_GENERATION, and
//     members of consumer groups may commit.
//   - 10: topic ids instead of names (KIP-848).

const (
	groupNotFoundVersion = 9
	commitTopicIDVersion = 10
)

// OffsetCommit answers when the offsets are committed, or at once.
func (m *Manager) OffsetCommit(c *step.Context, r *conn.Request) {
	req := &m.commit
	if !m.decode(c, r, req) {
		return
	}
	refused := errcode.None
	if !m.mayGroup(r, acl.Read, req.Group) {
		refused = errcode.GroupAuthorizationFailed
	}
	m.commitOffsets(c, r, req, refused, nil)
}

// commitOffsets serves OffsetCommit, and TxnOffsetCommit, for which txn is not nil. What
// refuses the whole of it is known already.
func (m *Manager) commitOffsets(c *step.Context, r *conn.Request, req *wire.OffsetCommitRequest, refused int16, txn *txnCommit) {
	resp, known := m.commitResponse(r, req, refused)
	w := op{kind: opCommit, request: parked{r.ID, r.Version}, commit: resp, txn: txn}
	if known == 0 {
		m.answerCommit(c, &w)
		return
	}
	s, code := m.find(req.Group)
	var g *group
	if code == errcode.None {
		g, code = m.mayCommit(c, s, req, txn != nil)
	}
	if code == errcode.None && m.runtime.Full(s.index) {
		code = errcode.CoordinatorNotAvailable
	}
	if code != errcode.None {
		failCommit(resp, code)
		m.answerCommit(c, &w)
		return
	}
	m.records.Reset()
	m.putCommit(c, req, resp)
	if m.records.Len() == 0 {
		m.answerCommit(c, &w)
		return
	}
	if txn != nil {
		txn.partitions = accepted(resp)
	}
	m.write(c, s, g, w)
}

// accepted are the partitions without an error.
func accepted(resp *kmsg.OffsetCommitResponse) (list []topicPartition) {
	for i := range resp.Topics {
		for _, p := range resp.Topics[i].Partitions {
			if p.ErrorCode == errcode.None {
				list = append(list, topicPartition{resp.Topics[i].Topic, p.Partition})
			}
		}
	}
	return list
}

// commitResponse prepares the answer: topics that do not exist, or may not be
// read, already bear their error, as do partitions that a topic does not have, and the request is
// given the names that belong to its ids, or the ids that belong to its names: an offset is one of a
// topic, and not of another one that is given the name later. It returns how many topics are known.
func (m *Manager) commitResponse(r *conn.Request, req *wire.OffsetCommitRequest, refused int16) (resp *kmsg.OffsetCommitResponse, known int) {
	resp = kmsg.NewPtrOffsetCommitResponse()
	for i := range req.Topics {
		t := &req.Topics[i]
		code := errcode.None
		if req.Version >= commitTopicIDVersion {
			if topic := m.image.TopicByID(t.TopicID); topic != nil {
				t.Topic = topic.Name
			} else {
				code = errcode.UnknownTopicID
			}
		}
		switch {
		case refused != errcode.None:
			code = refused
		case code != errcode.None:
		case !m.mayTopic(r, acl.Read, t.Topic):
			code = errcode.TopicAuthorizationFailed
		case m.image.Topic(t.Topic) == nil:
			code = errcode.UnknownTopicOrPartition
		}
		partitions := 0
		if code == errcode.None {
			known++
			topic := m.image.Topic(t.Topic)
			t.TopicID, partitions = topic.ID, len(topic.Partitions)
		}
		out := kmsg.NewOffsetCommitResponseTopic()
		out.Topic, out.TopicID = t.Topic, t.TopicID
		out.Partitions = slices.Grow(out.Partitions, len(t.Partitions))
		for _, p := range t.Partitions {
			part := kmsg.NewOffsetCommitResponseTopicPartition()
			part.Partition, part.ErrorCode = p.Partition, code
			if code == errcode.None && (p.Partition < 0 || int(p.Partition) >= partitions) {
				part.ErrorCode = errcode.UnknownTopicOrPartition
			}
			out.Partitions = append(out.Partitions, part)
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp, known
}

// mayCommit decides whether the request speaks for the group. A commit without
// a generation is one of a consumer that chooses its partitions itself, and
// makes its group if need be, or of a producer that does not know KIP-447.
func (m *Manager) mayCommit(c *step.Context, s *shard, req *wire.OffsetCommitRequest, transactional bool) (*group, int16) {
	g := s.groups[req.Group]
	if g == nil {
		switch {
		case req.Generation < 0:
			return m.newGroup(c, s, req.Group), errcode.None
		case req.Version >= groupNotFoundVersion:
			return nil, errcode.GroupIDNotFound
		}
		return nil, errcode.IllegalGeneration
	}
	if g.isShare() {
		return nil, errcode.GroupIDNotFound
	}
	if req.Generation < 0 && g.empty() {
		return g, errcode.None
	}
	if req.Generation < 0 && req.MemberID == "" && !req.InstanceID.Valid {
		if transactional {
			return g, errcode.None
		}
		// Somebody else's group: members are at work.
		return nil, errcode.UnknownMemberID
	}
	if m.cfg.Bugs.Has(bugs.AcceptStaleGeneration) {
		return g, errcode.None
	}
	if g.isConsumer() || g.isStreams() {
		return g, m.mayCommitAt(g, req, transactional)
	}
	if code := g.validate(req.MemberID, req.InstanceID.Pointer()); code != errcode.None {
		return nil, code
	}
	if req.Generation != g.generation {
		return nil, errcode.IllegalGeneration
	}
	if transactional {
		// The producer speaks, not the member: it shows no sign of life, and the state of
		// the group is not asked for.
		return g, errcode.None
	}
	if g.state == CompletingRebalance {
		// The member has its new generation but not its assignment, so that the
		// partitions may be somebody else's by now.
		return nil, errcode.RebalanceInProgress
	}
	m.heardFrom(c, g, g.member(req.MemberID))
	return g, errcode.None
}

// mayCommitAt decides whether a member of a consumer group or streams group may commit at an epoch. An older
// one than its own will do for partitions that it has had since then (KIP-1251): the offsets are on
// their way while the member moves on.
func (m *Manager) mayCommitAt(g *group, req *wire.OffsetCommitRequest, transactional bool) int16 {
	mb, worker := g.shard.store.consumer(g.id).Member(req.MemberID), g.shard.store.streams(g.id).Member(req.MemberID)
	classic, epoch := mb != nil && mb.Classic != nil, int32(0)
	stale := errcode.StaleMemberEpoch
	if transactional && req.Version < commitTopicIDVersion || classic {
		stale = errcode.IllegalGeneration // which older producers and the classic protocol know
	}
	switch {
	case mb != nil:
		epoch = mb.Epoch
	case worker != nil:
		epoch = worker.Epoch
	default:
		return errcode.UnknownMemberID
	}
	switch {
	case !transactional && !classic && req.Version < groupNotFoundVersion:
		return errcode.UnsupportedVersion
	case req.Generation == epoch:
		return errcode.None
	case req.Generation > epoch:
		return stale
	}
	for i := range req.Topics {
		topic := m.image.Topic(req.Topics[i].Topic)
		for _, p := range req.Topics[i].Partitions {
			if topic == nil {
				continue // it has its error already
			}
			var since int32
			var ok bool
			if mb != nil {
				since, ok = mb.Since(consumer.TopicPartition{Topic: topic.ID, Partition: p.Partition})
			} else {
				since, ok = g.shard.store.streams(g.id).Since(worker, topic.Name, p.Partition)
			}
			if !ok || since > req.Generation {
				return stale
			}
		}
	}
	return errcode.None
}

// putCommit collects the records of what may be committed and notes in the
// response what may not.
func (m *Manager) putCommit(c *step.Context, req *wire.OffsetCommitRequest, resp *kmsg.OffsetCommitResponse) {
	for i := range req.Topics {
		t := &req.Topics[i]
		for k := range t.Partitions {
			p, out := &t.Partitions[k], &resp.Topics[i].Partitions[k]
			if out.ErrorCode != errcode.None {
				continue
			}
			entry := committed{
				offset: p.Offset, leaderEpoch: p.LeaderEpoch, metadata: p.Metadata.String, topicID: meta.TopicID(t.TopicID),
				timestamp: int64(c.Wall), expires: -1,
			}
			if int64(utf8.RuneCountInString(entry.metadata)) > m.cfg.OffsetMetadataMaxBytes { // Kafka counts characters, too
				out.ErrorCode = errcode.OffsetMetadataTooLarge
				continue
			}
			if req.RetentionMillis >= 0 {
				entry.expires = int64(c.Wall) + req.RetentionMillis
			}
			m.records.putOffset(req.Group, topicPartition{t.Topic, p.Partition}, &entry)
		}
	}
}

func (m *Manager) commitDecided(c *step.Context, w *op, code int16) {
	if code == errcode.MessageTooLarge {
		code = errcode.InvalidCommitOffsetSize
	}
	if code != errcode.None {
		failCommit(w.commit, code)
	}
	m.answerCommit(c, w)
}

func (m *Manager) answerCommit(c *step.Context, w *op) {
	if w.txn != nil {
		m.responder.Respond(c, w.request.id, asTxnCommitResponse(w.commit, w.request.version))
		return
	}
	m.responder.Respond(c, w.request.id, w.commit)
}

// failCommit gives all that has no error yet the same one.
func failCommit(resp *kmsg.OffsetCommitResponse, code int16) {
	for i := range resp.Topics {
		for k := range resp.Topics[i].Partitions {
			if p := &resp.Topics[i].Partitions[k]; p.ErrorCode == errcode.None {
				p.ErrorCode = code
			}
		}
	}
}
