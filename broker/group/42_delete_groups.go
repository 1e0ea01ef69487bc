package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// DeleteGroups (key 42, versions 0 to 3): removes groups without members, and
// what they have committed, also in transactions that are open. Of share groups the share coordinators
// have to forget the share-partitions first. The answer comes when all of it is in the log.

// deletion is a DeleteGroups whose writes are in flight.
type deletion struct {
	request parked
	resp    *kmsg.DeleteGroupsResponse
	waiting int // writes not yet decided, and one while the request is handled
}

// DeleteGroups answers when the groups are gone, or at once.
func (m *Manager) DeleteGroups(c *step.Context, r *conn.Request) {
	var req kmsg.DeleteGroupsRequest
	if !m.decode(c, r, &req) {
		return
	}
	d := &deletion{request: parked{r.ID, r.Version}, resp: kmsg.NewPtrDeleteGroupsResponse(), waiting: 1}
	asked := make(map[string]bool, len(req.Groups))
	for _, id := range req.Groups {
		if asked[id] {
			continue // answered once, as in Kafka
		}
		asked[id] = true
		out := kmsg.NewDeleteGroupsResponseGroup()
		out.Group = id
		s, g, code := m.mayDelete(id)
		if !m.mayGroup(r, acl.Delete, id) {
			code = errcode.GroupAuthorizationFailed
		}
		out.ErrorCode = code
		d.resp.Groups = append(d.resp.Groups, out)
		index := len(d.resp.Groups) - 1
		switch {
		case code != errcode.None:
		case g.isShare():
			d.waiting++
			m.start(c, g, &shareGroupDeletion{d, index})
		default:
			m.delete(c, s, g, d, index)
		}
	}
	m.deletionDecided(c, d, -1, errcode.None)
}

func (m *Manager) mayDelete(id string) (*shard, *group, int16) {
	s, code := m.find(id)
	if code != errcode.None {
		return nil, nil, code
	}
	g := s.groups[id]
	switch {
	case g == nil:
		return nil, nil, errcode.GroupIDNotFound
	case g.isShare():
		return s, g, errcode.None // that is decided when its turn has come
	case !g.empty():
		return nil, nil, errcode.NonEmptyGroup
	case g.writes > 0:
		// A commit in flight would outlive the deletion; the client tries again.
		return nil, nil, errcode.CoordinatorNotAvailable
	}
	return s, g, errcode.None
}

func (m *Manager) delete(c *step.Context, s *shard, g *group, d *deletion, index int) {
	w := op{kind: opDelete, deletion: d, index: index}
	m.records.Reset()
	for _, at := range s.store.allPartitions(g.id) {
		m.records.deleteOffset(g.id, at)
		if m.records.Len() == expireRecordsMax {
			d.waiting++
			m.write(c, s, g, w)
		}
	}
	if stored := s.store.groups[g.id]; stored != nil {
		m.records.deleteGroup(g.id, stored)
	}
	if m.records.Len() > 0 {
		d.waiting++
		m.write(c, s, g, w)
	}
	if g.writes == 0 {
		m.forget(c, g) // the log has never heard of it
	}
}

// deletionDecided notes how one write ended and answers with the last.
func (m *Manager) deletionDecided(c *step.Context, d *deletion, index int, code int16) {
	if code != errcode.None {
		d.resp.Groups[index].ErrorCode = metadataCode(code)
	}
	if d.waiting--; d.waiting == 0 {
		m.responder.Respond(c, d.request.id, d.resp)
	}
}

// shareGroupDeletion removes a share group.
type shareGroupDeletion struct {
	*deletion
	index int
}

func (t *shareGroupDeletion) begin(d *share.Draft, env *share.Env) ([]modern.TopicPartition, *modern.Error) {
	if len(d.Members) > 0 {
		return nil, errShareMembers
	}
	list := d.Delete(env, d.Topics())
	if len(list) == 0 {
		d.DeleteGroup()
	}
	return list, nil
}

func (t *shareGroupDeletion) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	p.Delete(c, k, token)
}

func (t *shareGroupDeletion) end(d *share.Draft, _ *share.Env, e *errand) {
	code := &t.resp.Groups[t.index].ErrorCode
	switch _, why := e.failed(); {
	case why != nil:
		*code = why.ErrorCode
	case len(d.Members) > 0: // somebody has joined meanwhile
		*code = errcode.NonEmptyGroup
	case e.overtaken:
		*code = errcode.CoordinatorNotAvailable
	default:
		d.DeleteGroup()
	}
}

func (t *shareGroupDeletion) answer(m *Manager, c *step.Context, _ *errand, err *modern.Error) {
	if err != nil {
		t.resp.Groups[t.index].ErrorCode = err.Code
	}
	m.deletionDecided(c, t.deletion, t.index, errcode.None)
}
