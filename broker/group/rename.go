package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// A static member may hear of its new member id only when the log has it: else
// the next coordinator knows the id before, and fences the member for good. So a
// join phase in which one has come back ends after a write of the group as the
// log has it, with the new id:
//
//	completeJoin -> renameReturned -> renameDecided -> completeJoin
//
// Kafka does so only for a group that stays stable (KAFKA-13435).

// renameReturned writes the ids that another coordinator may not find and tells
// whether there is anything to wait for.
func (m *Manager) renameReturned(c *step.Context, g *group) (waits bool) {
	if g.renaming {
		return true
	}
	returned := g.returned()
	if len(returned) == 0 {
		return false
	}
	versions := g.versions()
	v := *versions[len(versions)-1]
	v.Members = slices.Clone(v.Members)
	for i := range v.Members {
		out := &v.Members[i]
		if out.InstanceID == nil || returned[*out.InstanceID] == nil {
			continue
		}
		mb := returned[*out.InstanceID]
		if v.Leader != nil && *v.Leader == out.MemberID {
			leader := mb.id
			v.Leader = &leader
		}
		out.MemberID = mb.id
	}
	mark.Hit("fenced-by-its-former-id")
	g.renaming = true
	m.records.Reset()
	m.records.putGroup(g.id, &v)
	m.write(c, g.shard, g, op{kind: opRename})
	return true
}

// versions are the group's metadata as another coordinator may find it: what the log
// has, and what is on its way there, of which the end may be lost.
func (g *group) versions() (list []*kmsg.GroupMetadataValue) {
	if logged := g.shard.store.groups[g.id]; logged != nil && logged.metadata != nil {
		list = append(list, logged.metadata)
	}
	return append(list, g.writing...)
}

// returned are the static members, by instance id, that wait to hear of another id
// than some version has for them.
func (g *group) returned() map[string]*member {
	waiting, returned := make(map[string]*member), make(map[string]*member)
	for _, mb := range g.members {
		if mb.instance != nil && mb.join.waiting() {
			waiting[*mb.instance] = mb
		}
	}
	if len(waiting) == 0 {
		return nil
	}
	for _, v := range g.versions() {
		for i := range v.Members {
			known := &v.Members[i]
			if known.InstanceID == nil {
				continue
			}
			if mb := waiting[*known.InstanceID]; mb != nil && mb.id != known.MemberID {
				returned[*known.InstanceID] = mb
			}
		}
	}
	return returned
}

// renameDecided goes on with the join phase. If the write failed, whoever has come
// back is sent away without an id and comes once more.
func (m *Manager) renameDecided(c *step.Context, g *group, code int16) {
	g.renaming = false
	if g.state != PreparingRebalance {
		return
	}
	returned := g.returned()
	if code == errcode.None || len(returned) == 0 {
		m.completeJoin(c, g)
		return
	}
	for _, mb := range g.members {
		if mb.instance != nil && returned[*mb.instance] == mb {
			m.answerJoinError(c, &mb.join, "", metadataCode(code))
			m.heardFrom(c, g, mb)
		}
	}
	c.Timers.Set(groupTimer(timerJoin, g), c.Now.Add(max(g.rebalanceTimeout(), joinAgainMin)))
}
