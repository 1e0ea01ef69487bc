package group

import (
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// What is special about streams groups (KIP-1071): a new group waits for members before it is assigned
// anything, and the coordinator creates the topics between the parts of an application.

// TopicCreator creates topics that streams groups need.
type TopicCreator interface {
	// CreateTopics asks the controller for topics in the name of a client, but not for those for which it is
	// being asked, nor within a time for those that it has refused. It returns why, by their names.
	CreateTopics(c *step.Context, client *conn.Request, topics []kmsg.CreateTopicsRequestTopic, again time.Duration) (refused map[string]string)
}

// SetTopicCreator names who creates topics; call it before the first heartbeat of a streams group.
func (m *Manager) SetTopicCreator(t TopicCreator) { m.topics = t }

// isStreams says that the group is a streams group, or that somebody wants to make one.
func (g *group) isStreams() bool { return g.modern != nil && g.modern.kind == ofStreams }

// handleStreams is handle for a streams group.
func (m *Manager) handleStreams(c *step.Context, g *group, draft *streams.Draft, w *heartbeat) (kmsg.Response, *modern.Error) {
	settings, live := m.settings(g).StreamsGroups, g.modern.streams
	env := &streams.Env{Topics: modern.Topics{Image: m.image, Hashes: m.topicHashes}, Now: int64(c.Wall), Settings: &settings, Live: live}
	switch {
	case w.late != nil:
		if mb := draft.Member(w.late.id); mb != nil && m.isLate(c, w.late, slices.Equal(w.late.tasks, mb.Revoking)) {
			c.Logf(edge.Info, "group %s: removed member %s: its session expired, or it did not revoke its tasks in time", g.id, mb.ID)
			draft.Remove(live, mb)
		}
		return nil, nil
	case w.assign:
		draft.EndDelay(env)
		return nil, nil
	}
	resp, err := draft.Heartbeat(env, w.streams)
	if _, waits := c.Timers.Pending(groupTimer(timerDelay, g)); live.Delayed && !waits {
		c.Timers.Set(groupTimer(timerDelay, g), c.Now.Add(clock.Span(settings.InitialRebalanceDelayMillis, time.Millisecond)))
	}
	if err != nil {
		return nil, err
	}
	return resp, nil
}

// delayEnds lets a streams group have its first assignment.
func (m *Manager) delayEnds(c *step.Context, g *group) {
	g.modern.waiting = append(g.modern.waiting, &heartbeat{assign: true})
	m.serve(c, g)
}

// answerStreams completes the answer to a heartbeat: what the group lacks is created, if whoever needs
// it may do so.
func (m *Manager) answerStreams(c *step.Context, w *heartbeat, answer kmsg.Response, err *modern.Error) kmsg.Response {
	if err != nil {
		return &kmsg.StreamsGroupHeartbeatResponse{ErrorCode: err.Code, ErrorMessage: err.Text(), Status: []streams.Status{}, AcceptableRecoveryLag: -1}
	}
	resp := answer.(*kmsg.StreamsGroupHeartbeatResponse)
	missing := w.streams.Missing
	i := slices.IndexFunc(resp.Status, func(s streams.Status) bool { return s.StatusCode == streams.MissingInternalTopics })
	if len(missing) == 0 || i < 0 {
		return resp
	}
	var hidden []string
	for _, t := range missing {
		if !m.gate.MayCluster(w.session, acl.Create) && !m.gate.May(w.session, acl.Create, acl.Topic, t.Topic) {
			hidden = append(hidden, t.Topic)
		}
	}
	detail := &resp.Status[i].StatusDetail
	if len(hidden) > 0 {
		*detail += "; Unauthorized to CREATE on topics " + strings.Join(hidden, ", ") + "."
		return resp
	}
	refused := m.topics.CreateTopics(c, &conn.Request{ClientID: w.streams.ClientID, Session: w.session}, missing, 2*duration(resp.HeartbeatIntervalMillis))
	var why []string
	for _, t := range missing {
		if text, ok := refused[t.Topic]; ok {
			why = append(why, t.Topic+" ("+text+")")
		}
	}
	if len(why) > 0 {
		*detail += "; Creation failed: " + streams.SomeOf(why, "more") + "."
	}
	return resp
}
