package share

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// write is what a share coordinator is to keep of a share-partition at once. While one is under way
// all that happens goes into the next.
type write struct {
	runs    []inflight.Run // which change when they are kept
	waiting []waiter
	// changed runs have changed already, as when members have had them for too long, and may have changed
	// again: the coordinator goes by what tells of more deliveries.
	changed []inflight.Run
}

// waiter is an answer that waits for a write.
type waiter struct {
	q  *request
	at int // of request.answers
}

// acknowledge takes what a member says of one partition.
func (m *Manager) acknowledge(c *step.Context, q *request, id partitionID, list []inflight.Acknowledgement, renews bool) {
	q.answers = append(q.answers, answer{partitionID: id})
	a := &q.answers[len(q.answers)-1]
	t := m.partitions.Resolve(id.topic)
	in := m.responder.Get(q.id)
	switch {
	case t == nil:
		a.acknowledged.code = errcode.UnknownTopicID
		return
	case !valid(list, q.version, renews):
		a.acknowledged.code = errcode.InvalidRequest
		return
	case in != nil && !m.gate.May(in.Session, acl.Read, acl.Topic, t.Name):
		a.acknowledged.code = errcode.TopicAuthorizationFailed
		return
	case id.index < 0 || int(id.index) >= len(t.Partitions):
		a.acknowledged.code = errcode.UnknownTopicOrPartition
		return
	case len(list) == 0:
		return
	}
	k := m.parts[persister.Key{Group: q.session.key.group, Topic: id.topic, Partition: id.index}]
	if k == nil {
		if _, _, a.acknowledged.code = m.locate(id.topic, id.index); a.acknowledged.code == errcode.None {
			a.acknowledged.code = errcode.UnknownTopicOrPartition // nobody has been given anything of it
		}
		return
	}
	terms := m.terms(c, q.session.key.group)
	runs, err := k.records.Acknowledge(q.session.key.member, list, &terms, nil)
	if err != nil {
		a.acknowledged = refused(err)
		return
	}
	m.stats.count(list)
	switch {
	case len(runs) == 0:
	case m.cfg.Bugs.Has(bugs.AcceptBeforeKept):
		m.keep(c, k, runs, nil)
	default:
		q.writes++
		m.keep(c, k, runs, &waiter{q, len(q.answers) - 1})
	}
}

// terms are those of a group's acknowledgements.
func (m *Manager) terms(c *step.Context, group string) inflight.Terms {
	set := m.settings(group)
	return inflight.Terms{Deliveries: int16(set.DeliveryCountLimit), MayRenew: set.RenewAcknowledgeEnable,
		DeadLetters: set.DeadLetters.Topic != "" && m.image.FeatureLevel(config.ShareVersion) >= deadLettersVersion,
		Renewed:     c.Now.Add(time.Duration(set.RecordLockDurationMillis) * time.Millisecond)}
}

// valid says whether ranges are in order, each with one type for all or one for each of its offsets.
func valid(list []inflight.Acknowledgement, version int16, renews bool) bool {
	last, kinds := int64(-1), inflight.Reject
	if version >= renewVersion {
		kinds = inflight.Renew
	}
	for i := range list {
		a := &list[i]
		if a.First > a.Last || a.First < last || len(a.Types) == 0 || len(a.Types) > 1 && a.Last-a.First != int64(len(a.Types)-1) {
			return false
		}
		for _, kind := range a.Types {
			if kind < inflight.Gap || kind > kinds || kind == inflight.Renew && !renews {
				return false
			}
		}
		last = a.Last
	}
	return true
}

// keep has a share coordinator keep runs. w, if any, is told of the end.
func (m *Manager) keep(c *step.Context, k *part, runs []inflight.Run, w *waiter) {
	k.unsent.runs = append(k.unsent.runs, runs...)
	if w != nil {
		k.unsent.waiting = append(k.unsent.waiting, *w)
	}
	m.send(c, k)
}

// send begins with the next write unless one is under way.
func (m *Manager) send(c *step.Context, k *part) {
	if k.keeping || len(k.unsent.runs)+len(k.unsent.changed) == 0 {
		return
	}
	k.keeping, k.sent, k.unsent = true, k.unsent, write{}
	m.persister.Write(c, k.key, k.state(k.sent.changed, k.sent.runs), m.token(tokenWrite, k))
}

// state is what a share coordinator is to know: how far the group is, and what has become of runs.
func (k *part) state(lists ...[]inflight.Run) persister.State {
	s := persister.State{StateEpoch: k.stateEpoch, LeaderEpoch: k.leaderEpoch, StartOffset: k.records.Start(), DeliveryCompleteCount: k.records.Done()}
	for _, runs := range lists {
		for _, r := range runs {
			s.Batches = append(s.Batches, persister.Batch{First: r.First, Last: r.Last, State: int8(r.State), DeliveryCount: r.Deliveries})
		}
	}
	return s
}

// written ends a write.
func (m *Manager) written(c *step.Context, k *part, f failure) {
	waiting := k.sent.waiting
	k.keeping = false
	if k.phase == gone {
		delete(m.serials, k.serial)
		m.tell(c, waiting, f)
		return
	}
	k.records.Settle(k.sent.runs, f.code == errcode.None)
	k.letters.add(k.sent.changed)
	if f.code == errcode.None {
		k.letters.add(k.sent.runs)
	}
	switch {
	case f.fences():
		m.tell(c, waiting, f)
		m.drop(c, k, f)
		return
	case f.code != errcode.None:
		m.lock(c, k, c.Now) // the time of some may be over
	}
	m.send(c, k)
	m.wake(c, k) // who has waited comes first
	m.tell(c, waiting, f)
	if !k.keeping {
		m.idle(c, k.group)
	}
}

// tell answers those who have waited for a write.
func (m *Manager) tell(c *step.Context, waiting []waiter, f failure) {
	for _, x := range waiting {
		x.q.answers[x.at].acknowledged = f
		if x.q.writes--; x.q.writes == 0 {
			m.proceed(c, x.q)
		}
	}
}

// expire takes back what members have had for too long.
func (m *Manager) expire(c *step.Context, k *part) {
	terms := m.terms(c, k.group.name)
	runs, next := k.records.Expire(c.Now, &terms, nil)
	if next != clock.Never {
		c.Timers.Set(locksTimer(k), next)
	}
	if len(runs) == 0 {
		return
	}
	for _, r := range runs {
		k.expired += uint64(r.Last - r.First + 1)
	}
	k.unsent.changed = append(k.unsent.changed, runs...)
	m.send(c, k)
	m.wake(c, k)
}
