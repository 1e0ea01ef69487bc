package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// OffsetFetch (key 9, versions 1 to 10): what a group has committed. A group, or
// a partition, of which nothing is known has offset -1 and no error. Only what
// is below the high watermark is shown.
//
//   - 2 and later: null topics ask for all. 2 to 7: one error for the group.
//   - 7: whoever must not read what a transaction is about to commit asks for stable
//     offsets; UNSTABLE_OFFSET_COMMIT tells it to try again (KIP-447).
//   - 8: several groups. 9: a member of a consumer group says who it is, and at which epoch.
//   - 10: topic ids instead of names (KIP-848).

const (
	fetchTopErrorVersion = 2
	fetchManyVersion     = 8
	fetchTopicIDVersion  = 10
	noOffset             = int64(-1)
)

// OffsetFetch answers at once.
func (m *Manager) OffsetFetch(c *step.Context, r *conn.Request) {
	var req kmsg.OffsetFetchRequest
	if !m.decode(c, r, &req) {
		return
	}
	resp := kmsg.NewPtrOffsetFetchResponse()
	if r.Version < fetchManyVersion {
		one := kmsg.NewOffsetFetchRequestGroup()
		one.Group = req.Group
		if req.Topics != nil {
			one.Topics = []kmsg.OffsetFetchRequestGroupTopic{}
		}
		for i := range req.Topics {
			t := kmsg.NewOffsetFetchRequestGroupTopic()
			t.Topic, t.Partitions = req.Topics[i].Topic, req.Topics[i].Partitions
			one.Topics = append(one.Topics, t)
		}
		found := m.fetchGroup(r, &one, req.RequireStable)
		fetchOne(resp, &found)
	} else {
		for i := range req.Groups {
			resp.Groups = append(resp.Groups, m.fetchGroup(r, &req.Groups[i], req.RequireStable))
		}
	}
	m.responder.Respond(c, r.ID, resp)
}

// fetchOne turns the result for a group into the form that versions before 8 have.
func fetchOne(resp *kmsg.OffsetFetchResponse, from *kmsg.OffsetFetchResponseGroup) {
	resp.ErrorCode = from.ErrorCode
	for i := range from.Topics {
		t := kmsg.NewOffsetFetchResponseTopic()
		t.Topic = from.Topics[i].Topic
		for _, p := range from.Topics[i].Partitions {
			out := kmsg.NewOffsetFetchResponseTopicPartition()
			out.Partition, out.Offset, out.LeaderEpoch = p.Partition, p.Offset, p.LeaderEpoch
			out.Metadata, out.ErrorCode = p.Metadata, p.ErrorCode
			t.Partitions = append(t.Partitions, out)
		}
		resp.Topics = append(resp.Topics, t)
	}
}

func (m *Manager) fetchGroup(r *conn.Request, req *kmsg.OffsetFetchRequestGroup, stable bool) kmsg.OffsetFetchResponseGroup {
	version := r.Version
	resp := kmsg.NewOffsetFetchResponseGroup()
	resp.Group = req.Group
	s, code := m.find(req.Group)
	if code == errcode.None {
		code = s.mayFetch(req)
	}
	if !m.mayGroup(r, acl.Describe, req.Group) {
		code = errcode.GroupAuthorizationFailed
	}
	if code != errcode.None && version >= fetchTopErrorVersion {
		resp.ErrorCode = code
		return resp
	}
	if req.Topics == nil && code == errcode.None {
		m.fetchAll(r, s, &resp, stable)
		return resp
	}
	for i := range req.Topics {
		t := &req.Topics[i]
		out := kmsg.NewOffsetFetchResponseGroupTopic()
		out.Topic, out.TopicID = t.Topic, t.TopicID
		name, partCode := t.Topic, code
		if version >= fetchTopicIDVersion {
			if topic := m.image.TopicByID(t.TopicID); topic != nil {
				name = topic.Name
			} else {
				partCode = errcode.UnknownTopicID
			}
		}
		if partCode == errcode.None && !m.mayTopic(r, acl.Describe, name) {
			partCode = errcode.TopicAuthorizationFailed
		}
		for _, p := range t.Partitions {
			at := topicPartition{name, p}
			if partCode != errcode.None {
				out.Partitions = append(out.Partitions, fetched(p, nil, partCode))
			} else {
				out.Partitions = append(out.Partitions, m.fetched(s, req.Group, at, stable))
			}
		}
		resp.Topics = append(resp.Topics, out)
	}
	return resp
}

// mayFetch checks a member of a consumer group or streams group, if the request names one: where it has been
// left behind, others may be about to commit.
func (s *shard) mayFetch(req *kmsg.OffsetFetchRequestGroup) int16 {
	g := s.groups[req.Group]
	if g == nil || !g.isConsumer() && !g.isStreams() || req.MemberID == nil && req.MemberEpoch < 0 {
		return errcode.None
	}
	var mb *consumer.Member
	if req.MemberID != nil {
		mb = s.store.consumer(g.id).Member(*req.MemberID)
		if worker := s.store.streams(g.id).Member(*req.MemberID); worker != nil && worker.Epoch == req.MemberEpoch {
			return errcode.None
		} else if worker != nil {
			return errcode.StaleMemberEpoch
		}
	}
	switch {
	case mb == nil:
		return errcode.UnknownMemberID
	case mb.Epoch != req.MemberEpoch && mb.Classic != nil:
		return errcode.IllegalGeneration
	case mb.Epoch != req.MemberEpoch:
		return errcode.StaleMemberEpoch
	}
	return errcode.None
}

// offset returns what a group has committed for a partition; false if that is nothing. What was committed
// for a topic that bore the same name before does not count.
func (m *Manager) offset(s *shard, group string, at topicPartition) (committed, bool) {
	entry, ok := s.store.offset(group, at)
	return entry, ok && !m.isOutlived(at.topic, &entry)
}

// isOutlived says that an offset was committed for a topic that is no more.
func (m *Manager) isOutlived(name string, entry *committed) bool {
	topic := m.image.Topic(name)
	return topic == nil || entry.topicID != meta.TopicID{} && entry.topicID != topic.ID
}

func (m *Manager) fetchAll(r *conn.Request, s *shard, resp *kmsg.OffsetFetchResponseGroup, stable bool) {
	for _, at := range s.store.partitions(resp.Group) {
		if !m.mayTopic(r, acl.Describe, at.topic) {
			continue // that it was read is nobody else's business
		}
		if _, ok := m.offset(s, resp.Group, at); !ok {
			continue
		}
		if n := len(resp.Topics); n == 0 || resp.Topics[n-1].Topic != at.topic {
			t := kmsg.NewOffsetFetchResponseGroupTopic()
			t.Topic, t.TopicID = at.topic, m.image.Topic(at.topic).ID
			resp.Topics = append(resp.Topics, t)
		}
		t := &resp.Topics[len(resp.Topics)-1]
		t.Partitions = append(t.Partitions, m.fetched(s, resp.Group, at, stable))
	}
}

// fetched is what there is for a partition.
func (m *Manager) fetched(s *shard, group string, at topicPartition, stable bool) kmsg.OffsetFetchResponseGroupTopicPartition {
	if stable && s.unstable(group, at) {
		return fetched(at.partition, nil, errcode.UnstableOffsetCommit)
	}
	entry, ok := m.offset(s, group, at)
	if !ok {
		return fetched(at.partition, nil, errcode.None)
	}
	return fetched(at.partition, &entry, errcode.None)
}

// unstable says that a transaction may still change the offset of a partition: it has
// committed one, or is about to. One that is on its way counts, since whoever reads the
// offset before it would go over the same records again that the transaction has read.
func (s *shard) unstable(group string, at topicPartition) bool {
	if s.store.isPending(group, at) {
		return true
	}
	g := s.groups[group]
	return g != nil && slices.ContainsFunc(g.committing, func(t *txnCommit) bool { return slices.Contains(t.partitions, at) })
}

// fetched is an answer for one partition; a nil entry is none.
func fetched(partition int32, entry *committed, code int16) kmsg.OffsetFetchResponseGroupTopicPartition {
	p := kmsg.NewOffsetFetchResponseGroupTopicPartition()
	p.Partition, p.ErrorCode = partition, code
	if entry == nil {
		empty := ""
		p.Offset, p.LeaderEpoch, p.Metadata = noOffset, -1, &empty
		return p
	}
	metadata := entry.metadata
	p.Offset, p.LeaderEpoch, p.Metadata = entry.offset, entry.leaderEpoch, &metadata
	return p
}
