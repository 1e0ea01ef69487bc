package share

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// phase is where a share-partition stands.
type phase uint8

// The phases. Legal transitions: each to the next, except that a group of which something has been
// kept begins there and does not seek; and any to gone.
const (
	loading phase = iota // its share coordinator is asked what it has kept
	seeking              // where share.auto.offset.reset says that the group begins
	active
	gone
)

// part is a share-partition: a partition as one group reads it.
type part struct {
	key         persister.Key
	group       *group
	replica     *replica
	serial      uint64
	leaderEpoch int32
	stateEpoch  int32
	phase       phase
	failure     failure // why it has never been active
	since       int64   // the timestamp that is sought
	begin       int64   // what has been found, or how far has been sought
	records     inflight.Records
	readers     []*reader
	turn        int // of readers: who is asked first when there is something
	sent        write
	keeping     bool // sent is under way
	unsent      write
	letters     letters
	expired     uint64
}

// replica is a partition that this broker leads and groups read.
type replica struct {
	*partition.Partition
	parts   []*part
	awaited bool
}

// leadsOn tells whether the broker leads the partition still, and takes in the epoch. Each election
// raises that by one: if it is higher by no more, nobody else has led meanwhile, and what members
// have they keep.
func (k *part) leadsOn(partitions *partition.Manager) bool {
	p := k.replica.Partition
	if partitions.Get(p.Key()) != p || p.Role() != partition.Leader || p.LeaderEpoch() > k.leaderEpoch+1 {
		return false
	}
	k.leaderEpoch = p.LeaderEpoch()
	return true
}

func inOrder(parts []*part) []*part {
	slices.SortFunc(parts, func(a, b *part) int { return cmp.Compare(a.serial, b.serial) })
	return parts
}

// open begins to serve a group in a partition.
func (m *Manager) open(c *step.Context, g *group, p *partition.Partition) *part {
	key := persister.Key{Group: g.name, Topic: p.TopicID(), Partition: p.Key().Index}
	if k := m.parts[key]; k != nil {
		if !m.isForsaken(c, k) {
			return k
		}
		m.drop(c, k, failure{})
	}
	number := p.Log().Number()
	r := m.replicas[number]
	if r == nil {
		r = &replica{Partition: p}
		m.replicas[number] = r
	}
	m.serial++
	k := &part{key: key, group: g, replica: r, serial: m.serial, leaderEpoch: p.LeaderEpoch()}
	r.parts = append(r.parts, k)
	g.parts = append(g.parts, k)
	m.parts[key], m.serials[k.serial] = k, k
	m.persister.Read(c, key, k.leaderEpoch, m.token(tokenRead, k))
	return k
}

// isForsaken says that all who read a share-partition are silent, that nobody has records of it, and that nothing
// is being kept. So nothing is lost if its state is read again, which may be that of another group by now.
func (m *Manager) isForsaken(c *step.Context, k *part) bool {
	_, locked := c.Timers.Pending(locksTimer(k))
	return k.phase == active && !k.keeping && !locked && len(k.letters.runs) == 0 &&
		!slices.ContainsFunc(k.readers, func(r *reader) bool { return r.session.waiting != nil || !m.isSilent(c, r.session) })
}

func (m *Manager) token(kind uint8, k *part) edge.Token {
	return edge.Token{Owner: step.OwnerShare, Kind: kind, B: k.serial}
}

// kept handles what a share coordinator has said.
func (m *Manager) kept(c *step.Context, r *persister.Result) {
	k := m.serials[r.Token.B]
	switch f := keeping(r.ErrorCode, r.Message); {
	case k == nil:
	case r.Token.Kind == tokenWrite:
		m.written(c, k, f)
	case k.phase == gone:
	case f.code != errcode.None:
		m.drop(c, k, f)
	case r.Token.Kind == tokenBegin:
		k.phase = active
		m.wake(c, k)
	case r.State.StartOffset < 0:
		k.phase, k.stateEpoch = seeking, r.State.StateEpoch
		k.since = m.settings(k.group.name).AutoOffsetReset.Timestamp(int64(c.Wall))
		m.seek(c, k)
	default:
		k.stateEpoch = r.State.StateEpoch
		runs, limit := make([]inflight.Run, 0, len(r.State.Batches)), m.terms(c, k.group.name).Deliveries
		for _, b := range r.State.Batches {
			runs = append(runs, inflight.Run{First: b.First, Last: b.Last, State: inflight.State(b.State), Deliveries: b.DeliveryCount, Rejected: b.DeliveryCount < limit})
		}
		m.start(c, k, r.State.StartOffset, runs)
	}
}

// seek finds where a group begins of which nothing has been kept, and has that kept: if it began
// with the latest record, and this leader went before a member has acknowledged one, the next would
// begin later, and leave out what came between.
func (m *Manager) seek(c *step.Context, k *part) {
	p := k.replica
	lags := p.HighWatermark() < p.EpochStart() // behind what an earlier leader has shown, perhaps (KIP-207)
	switch k.since {
	case partition.TimestampLatest:
		if lags {
			m.await(k.replica)
			return
		}
		k.begin = p.HighWatermark()
	case partition.TimestampEarliest:
		k.begin = p.StartOffset()
	default:
		r := p.Log().OffsetForTime(c, k.since, p.HighWatermark(), k.begin)
		switch {
		case r.Err != nil:
			m.drop(c, k, unread(r.Err))
			return
		case r.Loading:
			k.begin = r.Next
			m.await(k.replica)
			return
		case r.Found:
			k.begin = r.Offset
		case lags:
			m.await(k.replica)
			return
		default:
			k.begin = p.HighWatermark()
		}
	}
	k.phase = loading
	k.records.Begin(k.begin, nil)
	m.persister.Write(c, k.key, k.state(), m.token(tokenBegin, k))
}

// start gives the first records, unless the group has been given some that the log has lost, because no
// replica in sync was left. What has been kept of those says nothing of others that come in their place
// since this broker leads, and must not be taken for it by the next leader either: the state begins
// anew. Kafka's group would wait until the log is as long again, and pass over what has been written.
func (m *Manager) start(c *step.Context, k *part, begin int64, runs []inflight.Run) {
	last := begin - 1
	if n := len(runs); n > 0 {
		last = max(last, runs[n-1].Last)
	}
	if last < k.replica.Log().AppendEnd() {
		k.records.Begin(begin, runs)
		k.letters.add(runs)
		k.phase = active
		m.wake(c, k)
		return
	}
	end := k.replica.EpochStart()
	c.Logf(edge.Warn, "group %s: %v lost records up to %d that the group had received; continuing at %d", k.key.Group, k.replica.Key(), last, min(begin, end))
	runs = slices.DeleteFunc(runs, func(r inflight.Run) bool { return r.First >= end })
	for i := range runs {
		runs[i].Last = min(runs[i].Last, end-1)
	}
	k.records.Begin(min(begin, end), runs)
	k.letters.add(runs)
	m.persister.Initialize(c, k.key, k.stateEpoch, k.records.Start(), edge.Token{Owner: step.OwnerShare})
	m.persister.Write(c, k.key, k.state(runs), m.token(tokenBegin, k))
}

// await has the partitions tell when there may be more to read.
func (m *Manager) await(r *replica) {
	if !r.awaited {
		r.awaited = true
		m.partitions.Await(r.Partition, edge.Token{Owner: step.OwnerShare, A: r.Log().Number()})
	}
}

// drop ends a share-partition at this broker. Members find out where it is now, or begin with it anew.
func (m *Manager) drop(c *step.Context, k *part, why failure) {
	if k.phase != active {
		k.failure = why
	}
	k.phase = gone
	c.Timers.Cancel(locksTimer(k))
	c.Timers.Cancel(lettersTimer(k))
	delete(m.parts, k.key)
	k.replica.parts = without(k.replica.parts, k)
	if len(k.replica.parts) == 0 {
		delete(m.replicas, k.replica.Log().Number())
	}
	k.group.parts = without(k.group.parts, k)
	m.forget(k.group)
	if !k.keeping {
		delete(m.serials, k.serial)
	}
	unsent, readers := k.unsent, k.readers
	k.unsent, k.readers = write{}, nil
	m.tell(c, unsent.waiting, why)
	for _, r := range readers {
		if q := r.session.waiting; q != nil {
			m.serve(c, q, r)
		}
	}
}

func without[T comparable](list []T, x T) []T {
	if i := slices.Index(list, x); i >= 0 {
		return slices.Delete(list, i, i+1)
	}
	return list
}

// forget lets go of a group for which there is nothing to do.
func (m *Manager) forget(g *group) {
	if g.sessions == 0 && len(g.parts) == 0 {
		delete(m.groups, g.name)
	}
}

// idle gives up what nobody reads any more: meanwhile the group may be given another start.
func (m *Manager) idle(c *step.Context, g *group) {
	if g.sessions > 0 {
		return
	}
	for _, k := range slices.Clone(g.parts) {
		if !k.keeping && len(k.letters.runs) == 0 {
			m.drop(c, k, failure{})
		}
	}
	m.forget(g)
}

func locksTimer(k *part) timer.ID {
	return timer.ID{Owner: step.OwnerShare, Kind: timerLocks, B: k.serial}
}

// locate finds the partition that a reader is for, or says why it cannot be read here.
func (m *Manager) locate(id meta.TopicID, index int32) (*partition.Partition, string, int16) {
	t := m.partitions.Resolve(id)
	if t == nil {
		return nil, "", errcode.UnknownTopicID
	}
	if index < 0 || int(index) >= len(t.Partitions) {
		return nil, t.Name, errcode.UnknownTopicOrPartition
	}
	p := m.partitions.Get(log.Partition{Topic: t.Name, Index: index})
	if p == nil || p.Role() != partition.Leader || !p.Log().Usable() {
		return nil, t.Name, errcode.NotLeaderForPartition
	}
	return p, t.Name, errcode.None
}
