package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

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

// DeleteShareGroupOffsets (key 92, version 0): a share group without members forgets how far it is in
// topics, as if it had never read them. The answer comes when the share coordinators have forgotten it,
// too (KIP-932).
//
// Authorisation: DELETE on the group, READ on each topic.

// DeleteShareGroupOffsets answers when nobody remembers, or at once.
func (m *Manager) DeleteShareGroupOffsets(c *step.Context, r *conn.Request) {
	var req kmsg.DeleteShareGroupOffsetsRequest
	if !m.decode(c, r, &req) {
		return
	}
	t := &shareOffsetDeletion{to: parked{r.ID, r.Version}, resp: kmsg.NewPtrDeleteShareGroupOffsetsResponse()}
	for _, of := range req.Topics {
		out := kmsg.NewDeleteShareGroupOffsetsResponseTopic()
		out.Topic = of.Topic
		topic := m.image.Topic(of.Topic)
		switch {
		case !m.mayTopic(r, acl.Read, of.Topic):
			out.ErrorCode, out.ErrorMessage = errcode.TopicAuthorizationFailed, textOf(errcode.TopicAuthorizationFailed)
		case topic == nil:
			out.ErrorCode, out.ErrorMessage = errcode.UnknownTopicOrPartition, textOf(errcode.UnknownTopicOrPartition)
		default:
			out.TopicID = topic.ID
		}
		t.resp.Topics = append(t.resp.Topics, out)
	}
	s, err := m.toAdminister(r, req.GroupID, acl.Delete)
	switch {
	case err != nil:
	case s.groups[req.GroupID] == nil:
		err = modern.Refuse(kerr.GroupIDNotFound, "Group %s not found.", req.GroupID)
	case !s.groups[req.GroupID].isShare():
		err = notShare(req.GroupID)
	}
	if err != nil {
		t.answer(m, c, nil, err)
		return
	}
	m.start(c, s.groups[req.GroupID], t)
}

// shareOffsetDeletion is a DeleteShareGroupOffsets on its way.
type shareOffsetDeletion struct {
	to   parked
	resp *kmsg.DeleteShareGroupOffsetsResponse
}

func (t *shareOffsetDeletion) begin(d *share.Draft, env *share.Env) ([]modern.TopicPartition, *modern.Error) {
	if len(d.Members) > 0 {
		return nil, errShareMembers
	}
	var ids []meta.TopicID
	for i := range t.resp.Topics {
		topic := &t.resp.Topics[i]
		switch {
		case topic.ErrorCode != errcode.None:
		case slices.Contains(d.Topics(), topic.TopicID):
			ids = append(ids, topic.TopicID)
		default:
			nothing := "There is no offset information to delete."
			topic.TopicID, topic.ErrorCode, topic.ErrorMessage = meta.TopicID{}, errcode.UnknownTopicOrPartition, &nothing
		}
	}
	return d.Delete(env, ids), nil
}

func (t *shareOffsetDeletion) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	p.Delete(c, k, token)
}

func (t *shareOffsetDeletion) end(d *share.Draft, env *share.Env, e *errand) {
	for i := range t.resp.Topics {
		topic := &t.resp.Topics[i]
		if topic.ErrorCode != errcode.None {
			continue
		}
		at := slices.IndexFunc(e.results, func(r persister.Result) bool {
			return r.ErrorCode != errcode.None && e.partitions[r.Token.A].Topic == topic.TopicID
		})
		if at < 0 {
			if !e.overtaken {
				d.EndDelete(env, topic.TopicID)
			}
			continue
		}
		topic.ErrorCode, topic.ErrorMessage = e.results[at].ErrorCode, textOf(e.results[at].ErrorCode)
	}
}

func (t *shareOffsetDeletion) answer(m *Manager, c *step.Context, _ *errand, err *modern.Error) {
	if err != nil {
		t.resp.Topics = nil
		t.resp.ErrorCode, t.resp.ErrorMessage = failure(err)
	}
	m.responder.Respond(c, t.to.id, t.resp)
}
