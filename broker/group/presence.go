package group

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// fenceAgain is how soon a member is put out that could not be.
const fenceAgain = 500 * time.Millisecond

// presence is a member as its coordinator knows it: by its timers.
type presence struct {
	group    *group
	id       string
	serial   uint64          // names the timers
	revoking []consumer.Held // for which a timer runs
	tasks    []streams.Held  // of a streams group, the same
	// owes says that a timer runs for a member that speaks the classic protocol: it has been told
	// to join again, or has joined and not asked for its partitions.
	owes bool
}

func (p *presence) revokes() bool { return len(p.revoking)+len(p.tasks) > 0 }

func memberTimer(kind uint8, p *presence) timer.ID {
	return timer.ID{Owner: step.OwnerGroup, Kind: kind, B: p.serial}
}

// attend sets a member's timers by what the log says of it.
func (m *Manager) attend(c *step.Context, g *group, id string) {
	p, mb, worker := g.modern.present[id], g.shard.store.consumer(g.id).Member(id), g.shard.store.streams(g.id).Member(id)
	if mb == nil && worker == nil && g.shard.store.share(g.id).Member(id) == nil {
		g.modern.streams.Forget(id)
		if p != nil {
			m.endPresence(c, p)
		}
		return
	}
	if p == nil {
		m.serial++
		p = &presence{group: g, id: id, serial: m.serial}
		g.modern.present[id], m.present[p.serial] = p, p
		m.renew(c, p)
	}
	if mb != nil {
		p.revoking = mustRevoke(c, p, p.revoking, mb.Revoking, mb.RebalanceTimeoutMillis)
	}
	if worker != nil {
		p.tasks = mustRevoke(c, p, p.tasks, worker.Revoking, worker.RebalanceTimeoutMillis)
	}
}

// mustRevoke gives a member time for what it has to give back, if that has changed.
func mustRevoke[T comparable](c *step.Context, p *presence, before, now []T, timeoutMillis int32) []T {
	switch {
	case slices.Equal(before, now):
	case len(now) == 0:
		c.Timers.Cancel(memberTimer(timerRevoke, p))
	default:
		c.Timers.Set(memberTimer(timerRevoke, p), c.Now.Add(duration(timeoutMillis)))
	}
	return now
}

func (m *Manager) renew(c *step.Context, p *presence) {
	c.Timers.Set(memberTimer(timerMember, p), c.Now.Add(m.sessionOf(p)))
}

// sessionOf returns a member's session timeout.
func (m *Manager) sessionOf(p *presence) time.Duration {
	settings := m.settings(p.group)
	timeout := settings.ConsumerGroups.SessionTimeoutMillis
	switch p.group.modern.kind {
	case ofShares:
		timeout = settings.ShareGroups.SessionTimeoutMillis
	case ofStreams:
		timeout = settings.StreamsGroups.SessionTimeoutMillis
	}
	if mb := p.group.shard.store.consumer(p.group.id).Member(p.id); mb != nil && mb.Classic != nil {
		timeout = int64(mb.Classic.SessionTimeoutMillis)
	}
	return clock.Span(timeout, time.Millisecond)
}

// tooLate is a member whose session or time to give partitions back has ended.
func (m *Manager) tooLate(c *step.Context, serial uint64) {
	p := m.present[serial]
	if p == nil {
		return
	}
	if p.group.overdue {
		m.putOff(c, p)
		return
	}
	p.group.modern.waiting = append(p.group.modern.waiting, &heartbeat{late: p})
	m.serve(c, p.group)
}

// isLate tells whether that is still so when its turn has come, or whether the member has to give back
// the same as it had to then.
func (m *Manager) isLate(c *step.Context, p *presence, same bool) bool {
	_, lives := c.Timers.Pending(memberTimer(timerMember, p))
	_, mayRevoke := c.Timers.Pending(memberTimer(timerRevoke, p))
	_, mayOwe := c.Timers.Pending(memberTimer(timerOwed, p))
	return !lives || p.revokes() && !mayRevoke && same || p.owes && !mayOwe
}

// putOff looks at a member again whom the log could not lose.
func (m *Manager) putOff(c *step.Context, p *presence) {
	if m.present[p.serial] != p {
		return
	}
	for _, t := range [...]struct {
		kind uint8
		runs bool
	}{{timerMember, true}, {timerRevoke, p.revokes()}, {timerOwed, p.owes}} {
		if _, running := c.Timers.Pending(memberTimer(t.kind, p)); t.runs && !running {
			c.Timers.Set(memberTimer(t.kind, p), c.Now.Add(fenceAgain))
		}
	}
}

func (m *Manager) endPresence(c *step.Context, p *presence) {
	c.Timers.Cancel(memberTimer(timerMember, p))
	c.Timers.Cancel(memberTimer(timerRevoke, p))
	c.Timers.Cancel(memberTimer(timerOwed, p))
	delete(m.present, p.serial)
	delete(p.group.modern.present, p.id)
}

func (m *Manager) endPresences(c *step.Context, g *group) {
	for _, p := range g.modern.present { //lint:maporder each is ended without regard to the others
		m.endPresence(c, p)
	}
}
