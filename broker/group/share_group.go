package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// What is special about share groups (KIP-932): a partition can be assigned only when a share
// coordinator has a state for it.

// isShare says that the group is a share group, or that somebody wants to make one.
func (g *group) isShare() bool { return g.modern != nil && g.modern.kind == ofShares }

// handleShare is handle for a share group.
func (m *Manager) handleShare(c *step.Context, g *group, draft *share.Draft, w *heartbeat) (kmsg.Response, *modern.Error) {
	settings := m.settings(g).ShareGroups
	env := &share.Env{
		Topics: modern.Topics{Image: m.image, Checked: g.modern.checked, Hashes: m.topicHashes},
		Now:    int64(c.Wall), Settings: &settings,
	}
	if env.Checked != env.Image {
		draft.ForgetDeleted(env)
	}
	switch {
	case w.late != nil:
		if mb := draft.Member(w.late.id); mb != nil && m.isLate(c, w.late, true) {
			c.Logf(edge.Info, "group %s: removed member %s: its session expired", g.id, mb.ID)
			draft.Remove(env, mb)
		}
		return nil, nil
	case w.errand != nil:
		return nil, m.handleErrand(g, draft, env, w.errand)
	}
	resp, err := draft.Heartbeat(env, w.share)
	if err == nil && !modern.IsLeaving(w.share.MemberEpoch) { // a leave does not look for new partitions
		g.modern.checked = m.image
	}
	return resp, err
}

// Where a group begins to read a partition, if nobody says it.
const (
	startByReset int64 = -1 // as share.auto.offset.reset says
	startAtFirst int64 = 0
)

// initialize asks for the states of the partitions of which the group's log says that the share
// coordinators are to have one, unless they are being asked.
func (m *Manager) initialize(c *step.Context, g *group) {
	known := g.shard.store.share(g.id)
	list := slices.DeleteFunc(slices.Clone(known.Initializing), func(p modern.TopicPartition) bool {
		// One that has a state is there because an operator wanted to set its offset. He has heard that
		// this has failed.
		return share.Contains(known.Initialized, p) || g.isAsked(p)
	})
	if len(list) > 0 {
		m.ask(c, &errand{id: g.id, group: g, partitions: list, task: &initialization{known: known.Initialized, epoch: known.StateEpoch()}})
	}
}

// isAsked says that the share coordinators are being asked something about a partition, whose answer
// will still matter.
func (g *group) isAsked(p modern.TopicPartition) bool {
	return slices.ContainsFunc(g.modern.errands, func(e *errand) bool { return !e.overtaken && share.Contains(e.partitions, p) })
}

// noTask is one that does nothing and that nobody waits for.
type noTask struct{}

func (noTask) begin(*share.Draft, *share.Env) ([]modern.TopicPartition, *modern.Error) {
	return nil, nil
}
func (noTask) ask(*step.Context, *persister.Persister, persister.Key, edge.Token) {}
func (noTask) end(*share.Draft, *share.Env, *errand)                              {}
func (noTask) answer(*Manager, *step.Context, *errand, *modern.Error)             {}

// initialization gives partitions their first state, because members subscribe to them. A heartbeat has
// begun it, and another one will see how it has ended.
type initialization struct {
	noTask
	known []modern.TopicPartition // that the group reads already
	epoch int32
}

func (t *initialization) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	start := startByReset
	if share.HasTopic(t.known, k.Topic) {
		start = startAtFirst // it has come since, and nothing in it must be missed
	}
	p.Initialize(c, k, t.epoch, start, token)
}

// end takes the partitions of a topic all together or not at all, since what comes later is taken for new.
func (t *initialization) end(d *share.Draft, env *share.Env, e *errand) {
	if failed, _ := e.failed(); !e.overtaken {
		d.EndInitialize(env, e.partitions, func(p modern.TopicPartition) bool { return !share.HasTopic(failed, p.Topic) })
	}
}

// answer looks for states that are older than the group, which fence it: its predecessor of the same name
// was deleted while one of them was on its way.
func (t *initialization) answer(m *Manager, c *step.Context, e *errand, err *modern.Error) {
	var fenced []modern.TopicPartition
	for i, r := range e.results {
		if r.ErrorCode == errcode.FencedStateEpoch {
			fenced = append(fenced, e.partitions[i])
		}
	}
	if err == nil && len(fenced) > 0 {
		m.start(c, e.group, &overtaking{partitions: fenced})
	}
}

// overtaking lets the epoch of a group pass that of states, so that it can replace them.
type overtaking struct {
	noTask
	partitions []modern.TopicPartition
}

func (t *overtaking) begin(*share.Draft, *share.Env) ([]modern.TopicPartition, *modern.Error) {
	return t.partitions, nil
}

func (t *overtaking) ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token) {
	p.ReadSummary(c, k, 0, token)
}

func (t *overtaking) end(d *share.Draft, env *share.Env, e *errand) {
	for _, r := range e.results {
		d.Overtake(env, r.State.StateEpoch)
	}
}

// topicsGone forgets the share-partitions of topics that are no more, if the group has any.
func (m *Manager) topicsGone(c *step.Context, g *group) {
	if g.isShare() && slices.ContainsFunc(g.shard.store.share(g.id).Topics(), func(id meta.TopicID) bool { return m.image.TopicByID(id) == nil }) {
		m.start(c, g, noTask{}) // handleShare sees it
	}
}
