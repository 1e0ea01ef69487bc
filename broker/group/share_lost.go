package group

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// A share coordinator can lose what it was told, as any log can whose replicas have all lost their
// power before they had synced it. Nobody can read a partition then, while the group's log says that
// it has a state: with Apache Kafka the group stands still until an operator resets its offsets. Here
// whoever coordinates a group asks for the states when it begins to, and when the share coordinators
// of some have been elected; what is lost begins anew, as a consumer group does without its offsets.

// moved returns which partitions of __share_group_state have had an election; nil if none has.
func moved(old, image *meta.Image) (list []bool) {
	before, now := old.Topic(meta.ShareStateTopic), image.Topic(meta.ShareStateTopic)
	if now == nil || now == before {
		return nil
	}
	another := before == nil || before.ID != now.ID // the first, or an operator has deleted the one before
	list = make([]bool, len(now.Partitions))
	for i, p := range now.Partitions {
		list[i] = another || i >= len(before.Partitions) || before.Partitions[i].LeaderEpoch != p.LeaderEpoch
	}
	if !slices.Contains(list, true) {
		return nil
	}
	return list
}

// surveyMoved asks for the states whose share coordinators have been elected.
func (m *Manager) surveyMoved(c *step.Context, old, image *meta.Image) {
	list := moved(old, image)
	if list == nil {
		return
	}
	for _, index := range m.runtime.Shards(nil) {
		if m.runtime.Check(index) != errcode.None {
			continue // Loaded asks
		}
		for _, g := range m.shards[index].sorted() {
			m.survey(c, g, func(p modern.TopicPartition) bool {
				k := persister.Key{Group: g.id, Topic: p.Topic, Partition: p.Partition}
				return list[meta.CoordinatorPartition(k.String(), len(list))]
			})
		}
	}
}

// survey asks whether the share coordinators have the states of some of a group's partitions.
func (m *Manager) survey(c *step.Context, g *group, which func(modern.TopicPartition) bool) {
	if !g.isShare() {
		return
	}
	list := slices.DeleteFunc(slices.Clone(g.shard.store.share(g.id).Initialized), func(p modern.TopicPartition) bool {
		return g.isAsked(p) || !which(p)
	})
	if len(list) > 0 {
		m.ask(c, &errand{id: g.id, group: g, partitions: list, task: survey{}})
	}
}

type survey struct{ noTask }

func (survey) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	p.ReadSummary(c, k, 0, token)
}

func (survey) answer(m *Manager, c *step.Context, e *errand, err *modern.Error) {
	if err != nil {
		return
	}
	if e.overtaken { // some states are newer than the answers
		m.survey(c, e.group, func(p modern.TopicPartition) bool { return share.Contains(e.partitions, p) })
		return
	}
	known := e.group.shard.store.share(e.id)
	var lost []modern.TopicPartition
	for i, p := range e.partitions {
		// Each state has an epoch above 0.
		if r := &e.results[i]; r.ErrorCode == errcode.None && r.State.StateEpoch == 0 && share.Contains(known.Initialized, p) && !e.group.isAsked(p) {
			lost = append(lost, p)
		}
	}
	if len(lost) > 0 {
		mark.Hit("share-state-that-was-lost")
		c.Logf(edge.Warn, "group %s: the share coordinators lost the state of %d partitions; reinitializing them", e.id, len(lost))
		m.ask(c, &errand{id: e.id, group: e.group, partitions: lost, task: restoration{epoch: known.StateEpoch()}})
	}
}

// restoration gives partitions another first state.
type restoration struct {
	noTask
	epoch int32
}

func (t restoration) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	p.Initialize(c, k, t.epoch, startByReset, token)
}
