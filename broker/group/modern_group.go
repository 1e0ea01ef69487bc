package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// A consumer group, share group or streams group has all that matters in the log (the packages of these
// names have the rules), so that every change of it is a write, and its heartbeats are answered from what is committed.
//
// While a write of the group is in flight, its heartbeats wait; those that have come meanwhile
// are handled together and share the next write. So nobody is answered from a state that may
// not come about, and a thousand members that join at once need a few writes and not a thousand.
// They wait at most offsets.commit.timeout.ms: then all are sent away, and so is who comes until
// it is known how the write has ended.

const (
	// heartbeatsMax bounds the heartbeats of a group that wait.
	heartbeatsMax = 1 << 14
	// heartbeatBytesMax is how large a write may be before the next heartbeat has to wait for
	// another one, so that not too many of them come to more than a batch may have.
	heartbeatBytesMax = 1 << 18
)

// kind is what a modern group is.
type kind uint8

const (
	ofConsumers kind = iota
	ofShares
	ofStreams
)

// modernGroup is what is not in the log.
type modernGroup struct {
	kind    kind
	waiting []*heartbeat
	present map[string]*presence
	checked *meta.Image // with which the topics have been compared
	errands []*errand   // of a share group
	streams *streams.Live
}

func newModernGroup(k kind) *modernGroup {
	return &modernGroup{kind: k, present: make(map[string]*presence), streams: streams.NewLive()}
}

// heartbeat is one that waits for its turn; or a JoinGroup, if its request says so, a LeaveGroup,
// a member that has run out of time, or a step of an errand.
type heartbeat struct {
	to      parked
	session *security.Session
	req     consumer.Request
	share   *share.Request   // of a share group
	streams *streams.Request // of a streams group
	leave   *classicLeave
	late    *presence
	errand  *errand
	assign  bool // a streams group has waited long enough for its first assignment
}

// member returns who sends a heartbeat, and at which epoch.
func (w *heartbeat) member() (id string, epoch int32) {
	if w.share != nil {
		return w.share.MemberID, w.share.MemberEpoch
	}
	if w.streams != nil {
		return w.streams.MemberID, w.streams.MemberEpoch
	}
	return w.req.MemberID, w.req.MemberEpoch
}

// heartbeats are those that share a write.
type heartbeats struct {
	list    []*heartbeat
	answers []kmsg.Response // nil for a member that is put out
	errors  []*modern.Error
}

// draft is that of a group of any kind; the others are nil.
type draft struct {
	consumer *consumer.Draft
	share    *share.Draft
	streams  *streams.Draft
}

// newDraft returns a draft of what the log has, whose records go into m.records.
func (m *Manager) newDraft(g *group) draft {
	switch g.modern.kind {
	case ofShares:
		return draft{share: share.NewDraft(g.id, g.shard.store.share(g.id), &m.records.Records)}
	case ofStreams:
		return draft{streams: streams.NewDraft(g.id, g.shard.store.streams(g.id), &m.records.Records)}
	}
	return draft{consumer: consumer.NewDraft(g.id, g.shard.store.consumer(g.id), &m.records.Records)}
}

// isConsumer says that the log knows a consumer group, and not only whoever wants to make one. A classic group
// that is to become one may have taken the place of one without members, of which the log has not heard yet.
func (g *group) isConsumer() bool {
	return g.modern != nil && len(g.members) == 0 && g.shard.store.groups[g.id] != nil && g.shard.store.groups[g.id].consumer != nil
}

// busy says that a write is in flight that changes more than offsets.
func (g *group) busy() bool { return g.writes > g.commits }

// becomeModern turns a group without members into another kind. The log hears of it with the first member.
func (m *Manager) becomeModern(c *step.Context, g *group, k kind) {
	for len(g.pending) > 0 {
		m.removePending(c, g, g.pending[0].id)
	}
	g.modern = newModernGroup(k)
}

// becomeClassic turns a consumer group or streams group without members into a classic group, or returns the code
// for who wants to join one. The log forgets the old group when it hears of the new one.
func (m *Manager) becomeClassic(c *step.Context, g *group) int16 {
	switch {
	case g.isShare():
		return errcode.InconsistentGroupProtocol
	case g.busy():
		return errcode.CoordinatorNotAvailable // the last member may be about to leave
	case !g.empty():
		return errcode.InconsistentGroupProtocol
	}
	m.endPresences(c, g)
	g.modern = nil
	return errcode.None
}

// hear takes in a heartbeat. Whoever sends one lives, be it refused for something else.
func (m *Manager) hear(c *step.Context, g *group, w *heartbeat) {
	live := g.modern
	if w.leave == nil && w.errand == nil {
		if id, epoch := w.member(); epoch >= 0 && live.present[id] != nil {
			m.renew(c, live.present[id])
		}
	}
	if g.overdue || len(live.waiting) >= heartbeatsMax {
		m.answerHeartbeat(c, w, nil, &modern.Error{Code: errcode.CoordinatorNotAvailable})
		return
	}
	live.waiting = append(live.waiting, w)
	if g.isShare() && !g.busy() {
		m.initialize(c, g)
	}
	m.serve(c, g)
}

// serve handles what waits, if it need not wait any longer.
func (m *Manager) serve(c *step.Context, g *group) {
	live := g.modern
	if g.busy() {
		return
	}
	if !g.isConsumer() { // nor has it become one, if members wait to leave it
		live.waiting = slices.DeleteFunc(live.waiting, func(w *heartbeat) bool {
			if w.leave != nil {
				m.answerLeave(c, w, &modern.Error{Code: errcode.CoordinatorNotAvailable})
			}
			return w.leave != nil
		})
	}
	if len(live.waiting) > 0 && m.runtime.Full(g.shard.index) {
		m.sendAway(c, g, &modern.Error{Code: errcode.CoordinatorNotAvailable})
	}
	m.records.Reset()
	draft := m.newDraft(g)
	if err := m.adopt(c, g, draft.consumer); err != nil {
		m.records.Reset()
		m.sendAway(c, g, err)
	}
	adopted := m.records.Len() // which is in vain if all that waits is refused
	var change heartbeats
	classic := false
	for len(live.waiting) > 0 && (m.records.Len() == adopted || m.records.Bytes() < heartbeatBytesMax) {
		w := live.waiting[0]
		live.waiting = live.waiting[1:]
		resp, err := m.handle(c, g, draft, w)
		switch {
		case m.records.Len() > adopted:
		case w.late != nil:
			m.attend(c, g, w.late.id)
			continue
		default:
			m.answerHeartbeat(c, w, resp, err)
			continue
		}
		change.list, change.answers, change.errors = append(change.list, w), append(change.answers, resp), append(change.errors, err)
		if classic = adopted == 0 && live.kind == ofConsumers && m.mayDowngrade(draft.consumer); classic { // at most one change of kind in a write
			m.putClassic(c, g, draft.consumer)
			break
		}
	}
	if m.records.Len() > adopted {
		if len(g.versions()) > 0 && !classic {
			m.records.deleteMetadata(g.id) // of the classic group that it was
		}
		m.write(c, g.shard, g, op{kind: opHeartbeats, heartbeats: &change})
		return
	}
	m.records.Reset()
	m.tidyGroup(c, g)
}

// handle lets one heartbeat change the draft.
func (m *Manager) handle(c *step.Context, g *group, of draft, w *heartbeat) (kmsg.Response, *modern.Error) {
	switch g.modern.kind {
	case ofShares:
		return m.handleShare(c, g, of.share, w)
	case ofStreams:
		return m.handleStreams(c, g, of.streams, w)
	}
	draft, env := of.consumer, m.env(c, g, w.session)
	if p := w.late; p != nil {
		if mb := draft.Member(p.id); mb != nil && m.isLate(c, p, slices.Equal(p.revoking, mb.Revoking)) {
			c.Logf(edge.Info, "group %s: removed member %s: its session expired, or it did not revoke its partitions in time", g.id, p.id)
			draft.Remove(env, mb)
		}
		return nil, nil
	}
	if w.leave != nil {
		w.leave.from(draft, env)
		return nil, nil
	}
	resp, err := draft.Heartbeat(env, &w.req)
	if err == nil && !modern.IsLeaving(w.req.MemberEpoch) { // a leave does not look for new partitions
		g.modern.checked = m.image
	}
	return resp, err
}

// settings are those of one group.
func (m *Manager) settings(g *group) config.Groups {
	return m.cfg.Groups.Single(m.image.GroupConfig(g.id))
}

func (m *Manager) env(c *step.Context, g *group, who *security.Session) *consumer.Env {
	settings := m.settings(g).ConsumerGroups
	return &consumer.Env{
		Topics:    modern.Topics{Image: m.image, Checked: g.modern.checked, Hashes: m.topicHashes},
		NewTopics: m.newTopics, Now: int64(c.Wall),
		MayDescribe: func(topic string) bool { return m.gate.May(who, acl.Describe, acl.Topic, topic) },
		Settings:    &settings, Bugs: m.cfg.Bugs,
	}
}

// heartbeatsLanded takes in what a write has changed, if anything: perhaps long after those who
// have shared it were told that it had failed.
func (m *Manager) heartbeatsLanded(c *step.Context, g *group, w *heartbeats) {
	for _, hb := range w.list {
		switch {
		case hb.late != nil:
			m.attend(c, g, hb.late.id)
		case hb.leave != nil:
			for _, id := range hb.leave.ids {
				m.attend(c, g, id)
			}
		case hb.errand != nil, hb.assign:
		default:
			id, _ := hb.member()
			m.attend(c, g, id)
			if mb := g.shard.store.consumer(g.id).Member(id); mb != nil && hb.req.Classic != nil {
				m.owe(c, g.modern.present[mb.ID], mb) // a SyncGroup
			}
		}
	}
	m.migrated(c, g)
}

// heartbeatsDecided answers those who have shared a write.
func (m *Manager) heartbeatsDecided(c *step.Context, g *group, w *heartbeats, code int16) {
	for i, hb := range w.list {
		switch {
		case hb.late != nil:
			m.putOff(c, hb.late)
		case code != errcode.None:
			if hb.streams != nil && g != nil && g.isStreams() && g.shard.store.streams(g.id).Member(hb.streams.MemberID) == nil {
				g.modern.streams.Forget(hb.streams.MemberID)
			}
			m.answerHeartbeat(c, hb, nil, &modern.Error{Code: metadataCode(code)})
		default:
			m.answerHeartbeat(c, hb, w.answers[i], w.errors[i])
		}
	}
	switch {
	case g == nil || g.modern == nil:
	case code != errcode.None:
		g.modern.checked = nil // what was found has not been written
	case g.isShare():
		m.initialize(c, g)
	}
}

// sendAway ends what waits.
func (m *Manager) sendAway(c *step.Context, g *group, err *modern.Error) {
	waiting := g.modern.waiting
	g.modern.waiting = nil
	for _, w := range waiting {
		if w.late != nil {
			m.putOff(c, w.late)
			continue
		}
		m.answerHeartbeat(c, w, nil, err)
	}
}

// tidyGroup forgets a modern group that the log does not know, since whoever wanted to make it was
// refused. It goes back to the classic group that it was, if it was one.
func (m *Manager) tidyGroup(c *step.Context, g *group) {
	if g.busy() || len(g.modern.waiting) > 0 {
		return
	}
	stored := g.shard.store.groups[g.id]
	switch {
	case g.isConsumer(), stored != nil && (stored.share != nil || stored.streams != nil):
	case stored == nil && len(g.members) == 0 && g.writes == 0:
		m.forget(c, g)
	default:
		m.endPresences(c, g)
		g.modern = nil
		m.resume(c, g)
	}
}
