package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// DescribeShareGroupOffsets (key 90, versions 0 and 1): where share groups begin to read partitions, all
// that they have read or those that are named (KIP-932). Of what nobody has read the offset is -1. The
// share coordinators know it. 1 tells the lag, too: how many records have not been accepted, rejected or
// given up, for which the partitions' leaders are asked where they end (KIP-1226); -1 if that is not known.
//
// Authorisation: DESCRIBE on the group, DESCRIBE on each topic.

const (
	shareLagVersion           = 1
	latestOffsetVersion int16 = 7 // of the ListOffsets that leaders are sent
	latestOffset        int64 = -1
	unknownCount        int32 = -1
)

// shareOffsets is a DescribeShareGroupOffsets on its way.
type shareOffsets struct {
	to      parked
	resp    *kmsg.DescribeShareGroupOffsetsResponse
	waiting int // groups and leaders that are yet to be heard from, and one while the request is handled
}

// DescribeShareGroupOffsets answers when the share coordinators and leaders have.
func (m *Manager) DescribeShareGroupOffsets(c *step.Context, r *conn.Request) {
	var req kmsg.DescribeShareGroupOffsetsRequest
	if !m.decode(c, r, &req) {
		return
	}
	q := &shareOffsets{to: parked{r.ID, r.Version}, resp: kmsg.NewPtrDescribeShareGroupOffsetsResponse(), waiting: 1}
	q.resp.Groups = make([]kmsg.DescribeShareGroupOffsetsResponseGroup, len(req.Groups))
	for i := range req.Groups {
		out := &q.resp.Groups[i]
		out.GroupID = req.Groups[i].GroupID
		s, err := m.toAdminister(r, out.GroupID, acl.Describe)
		if err != nil {
			out.ErrorCode, out.ErrorMessage = err.Code, err.Text()
			continue
		}
		known := s.store.share(out.GroupID).Initialized
		var partitions []modern.TopicPartition
		if req.Groups[i].Topics == nil {
			partitions = slices.DeleteFunc(slices.Clone(known), func(p modern.TopicPartition) bool {
				topic := m.image.TopicByID(p.Topic)
				return topic == nil || !m.mayTopic(r, acl.Describe, topic.Name)
			})
		} else {
			partitions = m.namedOffsets(r, out, req.Groups[i].Topics, known)
		}
		q.waiting++
		m.goOn(c, &errand{task: &shareOffsetsOfGroup{query: q, out: out}, id: out.GroupID, partitions: partitions}, nil)
	}
	m.shareOffsetsKnown(c, q)
}

// namedOffsets answers for partitions that may not be seen, or that the group has never read, and returns
// the others.
func (m *Manager) namedOffsets(r *conn.Request, out *kmsg.DescribeShareGroupOffsetsResponseGroup, topics []kmsg.DescribeShareGroupOffsetsRequestGroupTopic,
	known []modern.TopicPartition,
) (list []modern.TopicPartition) {
	for _, of := range topics {
		topic := m.image.Topic(of.Topic)
		allowed := m.mayTopic(r, acl.Describe, of.Topic)
		var id meta.TopicID
		if topic != nil && allowed {
			id = topic.ID
		}
		for _, index := range of.Partitions {
			if p := (modern.TopicPartition{Topic: id, Partition: index}); share.Contains(known, p) {
				list = append(list, p)
				continue
			}
			if p := shareOffsetOf(out, of.Topic, id, index); !allowed {
				p.ErrorCode, p.ErrorMessage = errcode.TopicAuthorizationFailed, textOf(errcode.TopicAuthorizationFailed)
			}
		}
	}
	slices.SortFunc(list, modern.TopicPartition.Compare)
	return slices.Compact(list)
}

// shareOffsetOf finds the answer for a partition, or adds one that says that nothing is known.
func shareOffsetOf(out *kmsg.DescribeShareGroupOffsetsResponseGroup, topic string, id meta.TopicID, index int32) *kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition {
	i := slices.IndexFunc(out.Topics, func(t kmsg.DescribeShareGroupOffsetsResponseGroupTopic) bool { return t.Topic == topic })
	if i < 0 {
		i = len(out.Topics)
		out.Topics = append(out.Topics, kmsg.DescribeShareGroupOffsetsResponseGroupTopic{Topic: topic, TopicID: id})
	}
	t := &out.Topics[i]
	k := slices.IndexFunc(t.Partitions, func(p kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition) bool { return p.Partition == index })
	if k < 0 {
		k = len(t.Partitions)
		p := kmsg.NewDescribeShareGroupOffsetsResponseGroupTopicPartition()
		p.Partition, p.StartOffset = index, noOffset
		t.Partitions = append(t.Partitions, p)
	}
	return &t.Partitions[k]
}

// shareOffsetsOfGroup asks the share coordinators for one group.
type shareOffsetsOfGroup struct {
	noTask
	query *shareOffsets
	out   *kmsg.DescribeShareGroupOffsetsResponseGroup
}

func (t *shareOffsetsOfGroup) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	p.ReadSummary(c, k, 0, token)
}

// answer takes in what they have said, and asks leaders for the rest.
func (t *shareOffsetsOfGroup) answer(m *Manager, c *step.Context, e *errand, _ *modern.Error) {
	var leaders []*logEnds
	for i, r := range e.results {
		topic := m.image.TopicByID(e.partitions[i].Topic)
		if topic == nil {
			continue
		}
		p := shareOffsetOf(t.out, topic.Name, topic.ID, e.partitions[i].Partition)
		if r.ErrorCode != errcode.None {
			continue // as if nobody had read it, as in Kafka
		}
		p.StartOffset, p.LeaderEpoch = r.State.StartOffset, r.State.LeaderEpoch
		leader := topic.Partitions[p.Partition].Leader
		if t.query.to.version < shareLagVersion || p.StartOffset == noOffset || r.State.DeliveryCompleteCount == unknownCount || leader == meta.NoLeader {
			continue
		}
		at := slices.IndexFunc(leaders, func(l *logEnds) bool { return l.leader == leader })
		if at < 0 {
			at, leaders = len(leaders), append(leaders, &logEnds{leader: leader, query: t.query, out: t.out})
		}
		leaders[at].add(topic.Name, p.Partition, p.StartOffset+int64(r.State.DeliveryCompleteCount))
	}
	for _, l := range leaders {
		t.query.waiting++
		m.serial++
		m.logEnds[m.serial] = l
		m.sender.Send(c, caller.EncodeCall(l.leader, caller.ChannelVerification, l.request(), edge.Token{Owner: step.OwnerGroup, Kind: tokenLogEnds, B: m.serial}))
	}
	m.shareOffsetsKnown(c, t.query)
}

func (m *Manager) shareOffsetsKnown(c *step.Context, q *shareOffsets) {
	if q.waiting--; q.waiting == 0 {
		m.responder.Respond(c, q.to.id, q.resp)
	}
}

// logEnds is what a leader is asked: where its partitions end.
type logEnds struct {
	leader int32
	query  *shareOffsets
	out    *kmsg.DescribeShareGroupOffsetsResponseGroup
	done   map[topicPartition]int64 // how many offsets of a partition the group is done with
	topics []kmsg.ListOffsetsRequestTopic
}

func (l *logEnds) add(topic string, partition int32, done int64) {
	if l.done == nil {
		l.done = make(map[topicPartition]int64)
	}
	l.done[topicPartition{topic, partition}] = done
	if n := len(l.topics); n == 0 || l.topics[n-1].Topic != topic {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic = topic
		l.topics = append(l.topics, t)
	}
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = partition, latestOffset
	t := &l.topics[len(l.topics)-1]
	t.Partitions = append(t.Partitions, p)
}

func (l *logEnds) request() *kmsg.ListOffsetsRequest {
	req := kmsg.NewPtrListOffsetsRequest()
	req.SetVersion(latestOffsetVersion)
	req.ReplicaID, req.Topics = -1, l.topics
	return req
}

// logEndsKnown takes what a leader has answered, if it has.
func (m *Manager) logEndsKnown(c *step.Context, r *caller.Reply) {
	l := m.logEnds[r.Token.B]
	delete(m.logEnds, r.Token.B)
	resp := kmsg.NewPtrListOffsetsResponse()
	resp.SetVersion(latestOffsetVersion)
	if r.Status == caller.OK && resp.ReadFrom(r.Body) == nil {
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if done, asked := l.done[topicPartition{t.Topic, p.Partition}]; asked && p.ErrorCode == errcode.None {
					shareOffsetOf(l.out, t.Topic, meta.TopicID{}, p.Partition).Lag = p.Offset - done
				}
			}
		}
	}
	m.shareOffsetsKnown(c, l.query)
}
