package share

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// request is a ShareFetch or a ShareAcknowledge. First of all its acknowledgements are kept; a
// ShareFetch then gets records, or waits for some.
type request struct {
	id      conn.RequestID
	version int16
	session *session // nil if it has none, or never will
	epoch   int32    // that the session has while no other request of it has come
	final   bool     // the session ends with it
	writes  int      // of acknowledgements that are under way
	answers []answer

	// Of a ShareFetch.
	fetches    bool
	reads      bool // it wants records, too
	deadline   clock.Instant
	minBytes   int
	maxBytes   int
	maxRecords int
	batchSize  int
	exact      bool // record_limit (KIP-1206)
	number     uint32
	refusal    failure // with which it ends when its time is over
	records    []edge.Slice
	acquired   []inflight.Run
	throttled  int32 // for how many milliseconds the client is to be silent
}

// answer is what a request is told of a partition.
type answer struct {
	partitionID
	failure              // of the fetch
	acknowledged failure // of the acknowledgement
	from, to     int     // of request.records
	first, last  int     // of request.acquired
	reader       *reader // nil if it is about the acknowledgement only
}

// read is what has been read for a request of one partition.
type read struct {
	r        *reader
	offset   int64
	from, to int // of request.records
}

// place is where a batch lies in request.records.
type place struct {
	slice    int
	from, to int32
}

const (
	// readStep is how many bytes are read at a time: how many batches hold the records that a member
	// wants is known only when they are there.
	readStep = 64 << 10
	// readsMax bounds the steps for one partition.
	readsMax = 1 << 10
)

// serve answers a ShareFetch if there is enough for it or its time is over, and has it wait
// otherwise. If only is set nothing else has changed since it was served last.
func (m *Manager) serve(c *step.Context, q *request, only *reader) {
	s := q.session
	if s == nil || s.over || s.epoch != q.epoch {
		if q.refusal.code == errcode.None {
			q.refusal = failure{code: errcode.InvalidShareSessionEpoch} // its client has given up on it
		}
		m.answerFetch(c, q)
		return
	}
	set := m.settings(s.key.group)
	if q.minBytes > 1 {
		only = nil
	}
	if only != nil {
		m.look(c, q, only, set)
	}
	for i, n := 0, len(s.readers); i < n && only == nil && i < len(s.readers); i++ {
		m.look(c, q, s.readers[(s.turn+i)%len(s.readers)], set)
	}
	if bytes := size(q.records); q.news() || bytes > 0 && bytes >= q.minBytes || q.minBytes <= 0 || c.Now >= q.deadline {
		m.take(c, q, set)
		m.answerFetch(c, q)
		return
	}
	q.giveBack(0)
	m.reads, q.answers = m.reads[:0], slices.DeleteFunc(q.answers, func(a answer) bool { return a.reader != nil })
	m.park(c, q, q.deadline)
	for _, r := range s.readers {
		if k := r.part; k != nil && k.phase == active && (only == nil || only == r) {
			m.await(k.replica)
		}
	}
}

// wake serves those who wait for a share-partition of which there may be something to give now. Who
// was served last is asked last.
func (m *Manager) wake(c *step.Context, k *part) {
	if k.phase == seeking {
		m.seek(c, k)
		return
	}
	m.post(c, k)
	set, first := m.settings(k.group.name), k.turn
	for i := 0; i < len(k.readers); i++ {
		r := k.readers[(first+i)%len(k.readers)]
		if r.session.waiting == nil {
			continue
		}
		if _, ok := k.next(set); !ok {
			m.await(k.replica)
			return
		}
		m.serve(c, r.session.waiting, r)
	}
}

// park has a ShareFetch wait.
func (m *Manager) park(c *step.Context, q *request, until clock.Instant) {
	if q.number != 0 {
		return
	}
	if m.lastWait++; m.lastWait == 0 {
		m.lastWait++
	}
	q.number = m.lastWait
	m.requests[q.number] = q
	if q.session != nil {
		q.session.waiting = q
	}
	if r := m.responder.Get(q.id); r != nil {
		r.Parked = q.number
	}
	c.Timers.Set(fetchTimer(q), until)
}

func fetchTimer(q *request) timer.ID {
	return timer.ID{Owner: step.OwnerShare, Kind: timerFetch, A: q.number}
}

// EndWait answers a ShareFetch whose client has gone with nothing.
func (m *Manager) EndWait(c *step.Context, parked uint32) {
	if q := m.requests[parked]; q != nil {
		m.answerFetch(c, q)
	}
}

func size(records []edge.Slice) (bytes int) {
	for i := range records {
		bytes += records[i].Len()
	}
	return bytes
}

// news says that a member has to be told at once of an error that it does not know yet.
func (q *request) news() bool {
	return slices.ContainsFunc(q.answers, func(a answer) bool { return a.reader != nil && a.code != a.reader.code })
}

// giveBack releases what has been read, from a slice on.
func (q *request) giveBack(from int) {
	for i := range q.records[from:] {
		q.records[from+i].Buffer.Release()
		q.records[from+i] = edge.Slice{}
	}
	q.records = q.records[:from]
}

// look reads what may be there for a member of one partition.
func (m *Manager) look(c *step.Context, q *request, r *reader, set *config.ShareGroups) {
	if why := m.resolve(c, q, r); why.code != errcode.None {
		q.answers = append(q.answers, answer{partitionID: r.partitionID, failure: why, reader: r})
		return
	}
	k := r.part
	if k.phase != active {
		return
	}
	next, ok := k.next(set)
	if !ok {
		return
	}
	x := read{r: r, offset: next, from: len(q.records)}
	limit, records := k.limit(set), int64(0)
	for range readsMax {
		held := len(q.records)
		room := q.maxBytes - size(q.records)
		if !ok || held > 0 && room <= 0 || records >= int64(q.maxRecords) {
			break
		}
		got := k.replica.Log().Read(c, next, max(min(room, readStep), 0), limit, true, q.records)
		if got.Err != nil && next == x.offset {
			q.answers = append(q.answers, answer{partitionID: r.partitionID, failure: unread(got.Err), reader: r})
		}
		if got.Bytes == 0 {
			break
		}
		q.records = got.Slices
		if held > 0 && got.Bytes > room { // the first batch of an answer may be as large as it likes (KIP-74)
			q.giveBack(held)
			break
		}
		records += got.Next - next
		next, ok = k.nextFrom(got.Next, set) // what others have is not read
	}
	if x.to = len(q.records); x.to > x.from {
		m.reads = append(m.reads, x)
	}
}

// next is where to read on for the group, if there is anything that may be given now.
func (k *part) next(set *config.ShareGroups) (offset int64, ok bool) {
	k.records.Forget(k.replica.StartOffset())
	return k.nextFrom(k.records.Next(), set)
}

// nextFrom is next once all below an offset has been read.
func (k *part) nextFrom(from int64, set *config.ShareGroups) (offset int64, ok bool) {
	offset = k.records.NextFrom(from)
	full := offset >= k.records.End() && int64(k.records.Len()) >= set.PartitionRecordLocksMax
	return offset, offset < k.limit(set) && !full
}

// limit is the first offset that the group may not read yet.
func (k *part) limit(set *config.ShareGroups) int64 {
	if set.IsolationLevel == readCommitted {
		return k.replica.Log().LastStableOffset()
	}
	return k.replica.HighWatermark()
}

// readCommitted is the isolation level that leaves out open and aborted transactions.
const readCommitted = 1

// resolve finds the share-partition of a reader, or says why there is none.
func (m *Manager) resolve(c *step.Context, q *request, r *reader) failure {
	in := m.responder.Get(q.id)
	may := func(topic string) bool { return in == nil || m.gate.May(in.Session, acl.Read, acl.Topic, topic) }
	if k := r.part; k != nil {
		if k.phase != gone {
			if may(k.replica.Key().Topic) {
				return failure{}
			}
			return failure{code: errcode.TopicAuthorizationFailed}
		}
		if r.part = nil; k.failure.code != errcode.None {
			return k.failure
		}
	}
	p, topic, code := m.locate(r.topic, r.index)
	if r.known = r.known || topic != ""; r.known && code == errcode.UnknownTopicID {
		code = errcode.UnknownTopicOrPartition // deleted
	}
	switch {
	case topic != "" && !may(topic):
		return failure{code: errcode.TopicAuthorizationFailed}
	case code != errcode.None:
		return failure{code: code}
	}
	r.part = m.open(c, r.session.group, p)
	r.part.readers = append(r.part.readers, r)
	return failure{}
}

// take gives the member what has been read, as far as it is available and wanted.
func (m *Manager) take(c *step.Context, q *request, set *config.ShareGroups) {
	kept, wanted := 0, q.maxRecords
	if q.throttled = m.owes(c, q); q.throttled > 0 {
		wanted = 0
	}
	for i := range m.reads {
		x := &m.reads[i]
		k := x.r.part
		if wanted <= 0 {
			break
		}
		m.parse(q, x, k, set)
		d := inflight.Demand{
			Member: q.session.key.member, Until: c.Now.Add(time.Duration(set.RecordLockDurationMillis) * time.Millisecond),
			From: x.offset, Max: wanted, BatchSize: max(q.batchSize, 1), Exact: q.exact,
			InFlightMax: int(set.PartitionRecordLocksMax), Deliveries: int16(set.DeliveryCountLimit),
		}
		a := answer{partitionID: x.r.partitionID, reader: x.r, first: len(q.acquired), from: kept}
		n := 0
		q.acquired, n = k.records.Acquire(&d, m.fetched, q.acquired)
		if a.last = len(q.acquired); a.last == a.first {
			continue
		}
		wanted -= n
		kept = m.trim(q, kept, q.acquired[a.first].First, q.acquired[a.last-1].Last)
		a.to = kept
		m.partitions.CountConsumed(k.replica.Partition, size(q.records[a.from:a.to]))
		q.answers = append(q.answers, a)
		m.lock(c, k, d.Until)
		k.turn = slices.Index(k.readers, x.r) + 1
		q.session.turn = slices.Index(q.session.readers, x.r) + 1
	}
	q.giveBack(kept)
	m.reads = m.reads[:0]
}

// lock has members lose in time what they do not acknowledge.
func (m *Manager) lock(c *step.Context, k *part, until clock.Instant) {
	if at, set := c.Timers.Pending(locksTimer(k)); !set || until < at {
		c.Timers.Set(locksTimer(k), until)
	}
}

// parse finds the batches of what has been read.
func (m *Manager) parse(q *request, x *read, k *part, set *config.ShareGroups) {
	m.fetched, m.places, m.aborted = m.fetched[:0], m.places[:0], m.aborted[:0]
	for i := x.from; i < x.to; i++ {
		s := q.records[i]
		at := s.From
		for b, rest := record.Split(s.Bytes()); b != nil; b, rest = record.Split(rest) {
			m.fetched = append(m.fetched, inflight.Fetched{First: b.BaseOffset(), Last: b.LastOffset()})
			m.places = append(m.places, place{i, at, at + int32(len(b))})
			at += int32(len(b))
		}
	}
	if set.IsolationLevel != readCommitted {
		return
	}
	m.aborted = k.replica.Log().Aborted(m.aborted, m.fetched[0].First, m.fetched[len(m.fetched)-1].Last+1)
	for i := 0; i < len(m.fetched) && len(m.aborted) > 0; i++ {
		p := m.places[i]
		b := record.Batch(q.records[p.slice].Buffer.Bytes()[p.from:p.to])
		m.fetched[i].Aborted = b.Attributes().Transactional() && !b.Attributes().Control() &&
			slices.ContainsFunc(m.aborted, func(t log.AbortedTxn) bool {
				return t.ProducerID == b.ProducerID() && t.FirstOffset <= b.BaseOffset() && b.BaseOffset() <= t.LastOffset
			})
	}
}

// trim keeps the batches with the records from first to last, moved to where the slices end that
// have been kept before.
func (m *Manager) trim(q *request, kept int, first, last int64) int {
	i, j := 0, len(m.fetched)-1
	for m.fetched[i].Last < first {
		i++
	}
	for m.fetched[j].First > last {
		j--
	}
	from, to := m.places[i], m.places[j]
	for at := from.slice; at <= to.slice; at++ {
		s := q.records[at]
		q.records[at] = q.records[kept] // to be given back
		if at == from.slice {
			s.From = from.from
		}
		if at == to.slice {
			s.To = to.to
		}
		q.records[kept] = s
		kept++
	}
	return kept
}
