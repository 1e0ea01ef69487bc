package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// AlterShareGroupOffsets (key 91, version 0): where a share group without members goes on in
// partitions. Their states begin anew: what had been acknowledged behind that offset is delivered
// again. A group that does not exist is made. The answer comes when the share coordinators have it
// (KIP-932).
//
// Authorisation: READ on the group, READ on each topic.

// AlterShareGroupOffsets answers when the offsets are in force, or at once.
func (m *Manager) AlterShareGroupOffsets(c *step.Context, r *conn.Request) {
	var req kmsg.AlterShareGroupOffsetsRequest
	if !m.decode(c, r, &req) {
		return
	}
	t := &offsetAlteration{to: parked{r.ID, r.Version}, resp: kmsg.NewPtrAlterShareGroupOffsetsResponse(), starts: make(map[modern.TopicPartition]int64)}
	for i := range req.Topics {
		t.resp.Topics = append(t.resp.Topics, m.alterTopic(r, t, &req.Topics[i]))
	}
	s, err := m.toAdminister(r, req.GroupID, acl.Read)
	if err != nil {
		t.answer(m, c, nil, err)
		return
	}
	g := s.groups[req.GroupID]
	switch {
	case g == nil:
		g = m.newGroup(c, s, req.GroupID)
		g.modern = newModernGroup(ofShares)
	case !g.isShare():
		t.answer(m, c, nil, notShare(req.GroupID))
		return
	}
	m.start(c, g, t)
}

// toAdminister finds the shard of a share group for a request about its offsets. The group may not exist.
func (m *Manager) toAdminister(r *conn.Request, id string, right acl.Operation) (*shard, *modern.Error) {
	s, code := m.find(id)
	switch {
	case m.image.FeatureLevel(config.ShareVersion) == 0:
		code = errcode.UnsupportedVersion
	case !m.mayGroup(r, right, id):
		code = errcode.GroupAuthorizationFailed
	case id == "":
		code = errcode.InvalidGroupID
	}
	if code != errcode.None {
		return nil, &modern.Error{Code: code}
	}
	return s, nil
}

func notShare(id string) *modern.Error {
	return modern.Refuse(kerr.GroupIDNotFound, "Group %s is not a share group.", id)
}

// alterTopic takes in the offsets of a topic and prepares the answer.
func (m *Manager) alterTopic(r *conn.Request, t *offsetAlteration, of *kmsg.AlterShareGroupOffsetsRequestTopic) kmsg.AlterShareGroupOffsetsResponseTopic {
	out := kmsg.NewAlterShareGroupOffsetsResponseTopic()
	out.Topic = of.Topic
	partitions := 0
	if topic := m.image.Topic(of.Topic); topic != nil {
		out.TopicID, partitions = topic.ID, len(topic.Partitions)
	}
	allowed := m.mayTopic(r, acl.Read, of.Topic)
	for _, p := range of.Partitions {
		op := kmsg.NewAlterShareGroupOffsetsResponseTopicPartition()
		op.Partition = p.Partition
		switch {
		case !allowed:
			op.ErrorCode, op.ErrorMessage = errcode.TopicAuthorizationFailed, textOf(errcode.TopicAuthorizationFailed)
		case p.Partition < 0 || int(p.Partition) >= partitions:
			op.ErrorCode, op.ErrorMessage = errcode.UnknownTopicOrPartition, textOf(errcode.UnknownTopicOrPartition)
		default:
			t.starts[modern.TopicPartition{Topic: out.TopicID, Partition: p.Partition}] = p.StartOffset
		}
		out.Partitions = append(out.Partitions, op)
	}
	return out
}

// offsetAlteration is an AlterShareGroupOffsets on its way.
type offsetAlteration struct {
	to     parked
	resp   *kmsg.AlterShareGroupOffsetsResponse
	starts map[modern.TopicPartition]int64
	epoch  int32
}

func (t *offsetAlteration) begin(d *share.Draft, env *share.Env) (list []modern.TopicPartition, err *modern.Error) {
	if len(d.Members) > 0 {
		return nil, errShareMembers
	}
	for p := range t.starts { //lint:maporder they are sorted below
		list = append(list, p)
	}
	slices.SortFunc(list, modern.TopicPartition.Compare)
	if len(list) > 0 {
		d.Initialize(env, list)
	}
	t.epoch = d.StateEpoch()
	return list, nil
}

func (t *offsetAlteration) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	p.Initialize(c, k, t.epoch, t.starts[modern.TopicPartition{Topic: k.Topic, Partition: k.Partition}], token)
}

func (t *offsetAlteration) end(d *share.Draft, env *share.Env, e *errand) {
	if failed, _ := e.failed(); !e.overtaken {
		d.EndInitialize(env, e.partitions, func(p modern.TopicPartition) bool { return !share.Contains(failed, p) })
	}
	for i := range t.resp.Topics {
		topic := &t.resp.Topics[i]
		for k := range topic.Partitions {
			p := &topic.Partitions[k]
			if at, asked := slices.BinarySearchFunc(e.partitions, modern.TopicPartition{Topic: topic.TopicID, Partition: p.Partition}, modern.TopicPartition.Compare); asked && p.ErrorCode == errcode.None {
				if r := &e.results[at]; r.ErrorCode != errcode.None {
					p.ErrorCode, p.ErrorMessage = failure(&modern.Error{Code: r.ErrorCode, Message: r.Message})
				}
			}
		}
	}
}

func (t *offsetAlteration) answer(m *Manager, c *step.Context, _ *errand, err *modern.Error) {
	if err != nil {
		t.resp.Topics = nil
		t.resp.ErrorCode, t.resp.ErrorMessage = failure(err)
	}
	m.responder.Respond(c, t.to.id, t.resp)
}

// errShareMembers is for what must not happen while members are at work.
var errShareMembers = &modern.Error{Code: errcode.NonEmptyGroup}

// textOf returns what Kafka says beside a code where a request is about the offsets of a share group.
func textOf(code int16) *string {
	text := ""
	switch code { // those for which kerr has other words
	case errcode.InvalidGroupID:
		text = "The group id is invalid."
	case errcode.TopicAuthorizationFailed:
		text = "Topic authorization failed."
	case errcode.GroupAuthorizationFailed:
		text = "Group authorization failed."
	default:
		text = kerr.ErrorForCode(code).(*kerr.Error).Description
	}
	return &text
}

// failure returns the code and the text of an error.
func failure(err *modern.Error) (int16, *string) {
	if err.Message != "" {
		return err.Code, &err.Message
	}
	return err.Code, textOf(err.Code)
}
