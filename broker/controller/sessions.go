package controller

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// session is what only the active controller knows about a broker. A new
// controller gives everybody a fresh one, or a failover would fence the cluster.
type session struct {
	id      int32
	epoch   int64
	contact clock.Instant // last heartbeat or registration
	offset  int64         // the metadata offset that it has reported, -1 for none
	heard   lag           // by its heartbeats
	// tracked: Apache Kafka has a contact time for it, which only a heartbeat sets, and a new
	// controller for the brokers that are not fenced.
	tracked bool
	// shutdownOffset is the offset at which its last leadership was given away;
	// the others must have seen it before the broker may go. -1: not yet.
	shutdownOffset int64
}

// sessions are sorted by broker id.
type sessions []session

func (s *sessions) touch(id int32, epoch int64, now clock.Instant) *session {
	i, ok := slices.BinarySearchFunc(*s, id, func(e session, id int32) int { return cmp.Compare(e.id, id) })
	if !ok {
		*s = slices.Insert(*s, i, session{id: id, epoch: epoch, offset: -1, heard: neverHeard, shutdownOffset: -1})
	}
	e := &(*s)[i]
	if e.epoch != epoch {
		*e = session{id: id, epoch: epoch, offset: -1, heard: neverHeard, shutdownOffset: -1}
	}
	e.contact = now
	return e
}

func (s sessions) get(id int32) *session {
	i, ok := slices.BinarySearchFunc(s, id, func(e session, id int32) int { return cmp.Compare(e.id, id) })
	if !ok {
		return nil
	}
	return &s[i]
}

func (k *Controller) activateSessions(c *step.Context) {
	for _, b := range k.active.head.Brokers {
		k.active.sessions.touch(b.ID, b.Epoch, c.Now).tracked = !b.Fenced
	}
	if k.checksSessionsPeriodically() {
		k.startTask(c, timerSession, k.cfg.Broker.SessionCheckInterval())
	}
	k.sessionsChanged(c)
}

// checksSessionsPeriodically is Kafka's rule since 4.0. Before that a controller fenced a broker at the end of its session.
func (k *Controller) checksSessionsPeriodically() bool {
	return k.followsKafka() && !k.cfg.Broker.Release.Before("4.0")
}

// stoodStill gives the brokers back the time in which this node did nothing: suspended,
// or without a processor. Their heartbeats are waiting to be read, and all of them would
// be fenced before. What is shorter than their interval does no harm. Apache Kafka does
// not give the time back.
func (k *Controller) stoodStill(c *step.Context) {
	if k.followsKafka() {
		return
	}
	a := k.active
	lost := c.Now.Sub(a.ticked) - k.tickInterval()
	a.ticked = c.Now
	if lost < millis(k.cfg.Broker.HeartbeatIntervalMillis) {
		return
	}
	for i := range a.sessions {
		s := &a.sessions[i]
		s.contact = min(s.contact.Add(lost), c.Now)
	}
	k.sessionsChanged(c)
}

// alive tells whether a broker's session is valid; a fenced broker has none.
func (k *Controller) alive(b *meta.Broker, now clock.Instant) bool {
	s := k.active.sessions.get(b.ID)
	return !b.Fenced && s != nil && s.epoch == b.Epoch && now.Before(k.sessionEnd(s))
}

// holdsID reports whether a registered process still keeps a new one with its id out. Ours
// lets a successor in once the old process leads nothing. Apache Kafka waits for the end of
// the session, even after a clean shutdown.
func (k *Controller) holdsID(b *meta.Broker, now clock.Instant) bool {
	if !k.followsKafka() {
		return !b.InControlledShutdown && k.alive(b, now)
	}
	if k.cfg.Broker.ZooKeeper && b.Fenced {
		return false // a clean stop closes the ZooKeeper session, which removes the broker's registration
	}
	s := k.active.sessions.get(b.ID)
	return s != nil && s.epoch == b.Epoch && s.tracked && now.Before(k.sessionEnd(s))
}

func (k *Controller) sessionEnd(s *session) clock.Instant {
	return s.contact.Add(millis(k.cfg.Broker.SessionTimeoutMillis))
}

// sessionsChanged sets the timer to the end of the earliest session. It drops
// the sessions of brokers that are gone.
func (k *Controller) sessionsChanged(c *step.Context) {
	a := k.active
	a.sessions = slices.DeleteFunc(a.sessions, func(s session) bool { return a.head.Broker(s.id) == nil })
	if k.checksSessionsPeriodically() {
		return // checkSessions runs periodically
	}
	earliest := clock.Never
	for i := range a.sessions {
		if b := a.head.Broker(a.sessions[i].id); !b.Fenced {
			earliest = min(earliest, k.sessionEnd(&a.sessions[i]))
		}
	}
	id := timer.ID{Owner: step.OwnerController, Kind: timerSession}
	if earliest == clock.Never {
		c.Timers.Cancel(id)
		return
	}
	c.Timers.Set(id, earliest)
}

// sessionTimer fences the brokers whose sessions have ended, each with a batch
// of its own.
func (k *Controller) sessionTimer(c *step.Context) {
	if k.active == nil {
		return
	}
	if k.checksSessionsPeriodically() {
		k.checkSessions(c)
		return
	}
	k.stoodStill(c)
	for _, b := range k.active.head.Brokers {
		if k.expired(b, c.Now) {
			k.fenceExpired(c, b)
		}
	}
	k.sessionsChanged(c)
	k.drive(c)
}

func (k *Controller) expired(b *meta.Broker, now clock.Instant) bool {
	return !b.Fenced && !k.alive(b, now)
}

func (k *Controller) fenceExpired(c *step.Context, b *meta.Broker) {
	c.Logf(edge.Info, "controller: fencing broker %d, its session has timed out", b.ID)
	t := k.begin(c)
	t.fence(b)
	k.propose(t)
}

// sessionRecheck is when Apache Kafka looks for expired sessions again after it has fenced a broker.
const sessionRecheck = 10 * time.Millisecond

// checkSessions is Apache Kafka's periodic task, which fences one broker in each run.
func (k *Controller) checkSessions(c *step.Context) {
	brokers := k.active.head.Brokers
	i := slices.IndexFunc(brokers, func(b *meta.Broker) bool { return k.expired(b, c.Now) })
	if i < 0 {
		k.setTimer(c, timerSession, k.cfg.Broker.SessionCheckInterval())
		return
	}
	k.setTimer(c, timerSession, sessionRecheck)
	k.fenceExpired(c, brokers[i])
	k.drive(c)
}
