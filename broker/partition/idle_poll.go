package partition

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// PollRenewer is asked before a long poll gets an empty response. If its client would only send the same request
// again, the renewer makes the client act as if it had, and returns how long the two frames would have taken.
type PollRenewer func(conn.RequestID) (roundTrip time.Duration, ok bool)

// renewalMax is how long one fetch is renewed at most. Timeouts for idle connections and sessions thus see traffic.
const renewalMax = 10 * time.Second

// SetPollRenewer lets idle fetches wait again instead of being answered and repeated. Only a simulator can have one.
func (m *Manager) SetPollRenewer(r PollRenewer) { m.renewer = r }

// renewIfIdle starts the wait of a fetch again if it has expired with nothing to report.
func (m *Manager) renewIfIdle(c *step.Context, f *Fetch) {
	s := f.session
	if m.renewer == nil || c.Now < f.deadline || f.MaxWaitMillis <= 0 || c.Now.Sub(f.arrived) >= renewalMax {
		return
	}
	if f.full || f.loading || len(f.Results) > 0 || len(s.dirty) > 0 || s.id == 0 || s.epoch != f.expect {
		return
	}
	if roundTrip, ok := m.renewer(f.Request); ok {
		s.lastUsed = c.Now
		s.countFetch(c)
		f.deadline = waitFrom(c.Now.Add(roundTrip), f.MaxWaitMillis)
	}
}

// WouldRepeat reports whether a call is a follower's fetch that it would send again unchanged after an empty
// response, and when that new fetch would time out.
func (m *Manager) WouldRepeat(now clock.Instant, call edge.Token) (deadline clock.Instant, ok bool) {
	if call.Owner != step.OwnerFetcher || call.Kind != tokenFetch {
		return 0, false
	}
	f := m.fetcherOf(unpackFetcherID(call.B))
	unchanged := len(f.changed) == 0 && len(f.forgotten) == 0 && f.sessionEpoch != sessionEpochInitial
	ok = unchanged && f.inFlight && f.generation == call.A && f.writing == 0 && !f.failing && m.registered()
	_, millis := m.cfg.FollowerTimeout()
	return now.Add(time.Duration(millis) * time.Millisecond), ok
}
