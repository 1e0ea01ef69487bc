package partition

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// replicaFetchVersion is the version of Fetch between brokers: what came later than this is of no
// use to them, and those that pass for Kafka 3.6 know no newer one.
const replicaFetchVersion int16 = 15

// fetcher copies its share of the partitions that one other broker leads: one fetch in
// flight, within an incremental session (KIP-227). As in Kafka's fetcher thread,
// the next fetch goes out when the batches of the last have been written, since
// its offsets tell the leader what is written here.
type fetcher struct {
	fetcherID
	parts []*Partition // sorted

	sessionID    int32
	sessionEpoch int32 // 0: the next fetch is a full one
	changed      []*Partition
	forgotten    []forgottenPart

	inFlight   bool
	generation uint32
	due        bool  // something may be sent; set by wake
	anyDue     *bool // Manager.fetchersDue
	writing    int   // partitions whose batches are being written
	backoff    clock.Instant
	failing    bool // the log has told of it

	req  wire.FetchRequest
	body []byte // of the last request, encoded
	resp wire.FetchResponse
}

type forgottenPart struct {
	id    meta.TopicID
	index int32
}

func (m *Manager) fetcherOf(id fetcherID) *fetcher {
	at, ok := slices.BinarySearchFunc(m.fetchers, id, (*fetcher).compare)
	if !ok {
		m.fetchers = slices.Insert(m.fetchers, at, &fetcher{fetcherID: id, anyDue: &m.fetchersDue})
	}
	return m.fetchers[at]
}

// wake has the fetcher asked for its next request before the event is over.
func (f *fetcher) wake() { f.due, *f.anyDue = true, true }

// change notes that a partition's place in the next request is not that in the
// last.
func (f *fetcher) change(p *Partition) {
	f.wake()
	if !p.fetch.changed {
		p.fetch.changed = true
		f.changed = append(f.changed, p)
	}
}

func (f *fetcher) setTimer(c *step.Context, at clock.Instant) {
	id := timer.ID{Owner: step.OwnerFetcher, Kind: timerFetcher, B: f.pack()}
	if pending, ok := c.Timers.Pending(id); !ok || at < pending {
		c.Timers.Set(id, at)
	}
}

// fetcherTimer ends delays that are over.
func (m *Manager) fetcherTimer(c *step.Context, id fetcherID) {
	f := m.fetcherOf(id)
	next := clock.Never
	if f.backoff > c.Now {
		next = f.backoff
	} else {
		f.backoff = 0
		f.wake()
	}
	for _, p := range f.parts {
		switch {
		case p.fetch.delayed == 0:
		case p.fetch.delayed <= c.Now:
			p.fetch.delayed = 0
			f.change(p)
		default:
			next = min(next, p.fetch.delayed)
		}
	}
	if next != clock.Never {
		f.setTimer(c, next)
	}
}

// fetchNext sends the next fetch if one may be sent and there is a partition to
// fetch.
func (m *Manager) fetchNext(c *step.Context, f *fetcher) {
	if f.inFlight && len(f.parts) == 0 {
		// As Kafka's, a fetcher that has nothing left to fetch ends with its connection. If
		// the leader has lost its power, nobody would say that the answer does not come any
		// more, and when it leads again its followers would wait for the timeout.
		f.inFlight = false
		f.resetSession()
		mark.Hit("silent-since-the-power-loss")
		m.sender.HangUp(c, f.leader, f.channel())
	}
	isBusy := f.inFlight || f.writing > 0 || f.backoff != 0
	if isBusy || mark.If(slices.ContainsFunc(f.changed, (*Partition).seeksLogStart), "log-start-outruns-a-follower") {
		f.due = false // until that is over
		return
	}
	if !m.registered() {
		return // and still due
	}
	m.throttleFetcher(c, f)
	f.due = false
	if !m.buildFetch(f) {
		return
	}
	f.inFlight = true
	f.generation++
	f.body = f.req.AppendTo(f.body[:0])
	m.callLeader(c, caller.Call{
		To: f.leader, Channel: f.channel(), Key: wire.KeyFetch, Version: replicaFetchVersion,
		Body:  f.body,
		Token: edge.Token{Owner: step.OwnerFetcher, Kind: tokenFetch, A: f.generation, B: f.pack()},
	})
}

// callLeader sends a follower's request.
func (m *Manager) callLeader(c *step.Context, call caller.Call) {
	_, millis := m.cfg.FollowerTimeout()
	call.Timeout = clock.Span(millis, time.Millisecond)
	call.ConnectTimeout = clock.Span(m.cfg.ReplicaSocketTimeoutMillis, time.Millisecond)
	m.sender.Send(c, call)
}

// registered says that this broker has its epoch and sees it in the image. A
// leader refuses fetches of any other epoch (KIP-903).
func (m *Manager) registered() bool {
	self := m.image.Broker(m.brokerID)
	return self != nil && self.Epoch == m.brokerEpoch
}

// buildFetch fills f.req: in a session with what has changed since the last
// request, else with everything. It is false when there is nothing to fetch.
func (m *Manager) buildFetch(f *fetcher) bool {
	r := &f.req
	r.Reset(replicaFetchVersion)
	r.ReplicaID, r.ReplicaEpoch = m.brokerID, m.brokerEpoch
	r.MaxWaitMillis = int32(m.cfg.ReplicaFetchWaitMaxMillis)
	r.MinBytes = int32(m.cfg.ReplicaFetchMinBytes)
	r.MaxBytes = int32(min(m.cfg.ReplicaFetchResponseMaxBytes, math.MaxInt32))
	r.SessionID, r.SessionEpoch = f.sessionID, f.sessionEpoch
	any := false
	if f.sessionEpoch == sessionEpochInitial {
		// The leader forgets the old session when it is named here.
		f.forgotten = f.forgotten[:0]
		for _, p := range f.parts {
			p.fetch.inSession = p.fetch.ready()
			if p.fetch.inSession {
				m.addFetch(r, p)
				any = true
			}
		}
	} else {
		for _, p := range f.changed {
			switch {
			case p.fetch.ready():
				p.fetch.inSession = true
				m.addFetch(r, p)
				// It may have left and come back since the last request; the
				// leader takes partitions in before it forgets any.
				f.forgotten = slices.DeleteFunc(f.forgotten, func(g forgottenPart) bool {
					return g == forgottenPart{p.id, p.key.Index}
				})
			case p.fetch.inSession:
				p.fetch.inSession = false
				f.forgotten = append(f.forgotten, forgottenPart{p.id, p.key.Index})
			}
		}
		any = slices.ContainsFunc(f.parts, func(p *Partition) bool { return p.fetch.inSession })
	}
	for _, p := range f.changed {
		p.fetch.changed = false
	}
	clear(f.changed)
	f.changed = f.changed[:0]
	if !any {
		// Nothing is left to fetch; the session, if any, is given up.
		f.sessionEpoch = sessionEpochInitial
		return false
	}
	for _, g := range f.forgotten {
		t := r.AddForgotten("", g.id)
		t.Partitions = append(t.Partitions, g.index)
	}
	f.forgotten = f.forgotten[:0]
	return true
}

// addFetch adds a partition at its present position.
func (m *Manager) addFetch(r *wire.FetchRequest, p *Partition) {
	n := len(r.Topics)
	var t *wire.FetchTopic
	if n > 0 && r.Topics[n-1].TopicID == p.id {
		t = &r.Topics[n-1]
	} else {
		t = r.AddTopic("", p.id)
	}
	a := t.AddPartition(p.key.Index)
	a.FetchOffset = p.log.EndOffset()
	a.CurrentLeaderEpoch = p.leaderEpoch
	a.LastFetchedEpoch = p.log.LatestEpoch()
	a.LogStartOffset = p.log.StartOffset()
	a.MaxBytes = int32(min(m.cfg.ReplicaFetchMaxBytes, math.MaxInt32))
	p.fetch.askedEpoch, p.fetch.askedAt = p.leaderEpoch, a.FetchOffset
}

// fetchReply handles a leader's answer, or that there was none.
func (m *Manager) fetchReply(c *step.Context, r *caller.Reply) {
	f := m.fetcherOf(unpackFetcherID(r.Token.B))
	if !f.inFlight || f.generation != r.Token.A {
		return
	}
	f.inFlight = false
	f.wake()
	if r.Status != caller.OK {
		m.fetchFailed(c, f, r.Status)
		return
	}
	resp, err := f.decode(c, r)
	if err != nil {
		m.fetchFailed(c, f, err)
		return
	}
	switch resp.ErrorCode {
	case errcode.None:
	case errcode.FetchSessionIDNotFound, errcode.InvalidFetchSessionEpoch, errcode.FetchSessionTopicIDError:
		// The session was evicted, or the leader restarted: a full fetch, at once
		// the first time, since that cannot fail in this way again.
		f.resetSession()
		return
	default:
		m.fetchFailed(c, f, kerr.ErrorForCode(resp.ErrorCode))
		return
	}
	if f.failing {
		f.failing = false
		c.Logf(edge.Info, "fetching from broker %d succeeds again", f.leader)
	}
	switch {
	case resp.SessionID == 0:
		f.resetSession()
	default:
		f.sessionID, f.sessionEpoch = resp.SessionID, nextEpoch(f.sessionEpoch)
	}
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			m.fetched(c, f, t.TopicID, &t.Partitions[j])
		}
	}
	// Nothing of the frame may be held here.
	resp.Reset(replicaFetchVersion)
}

func (f *fetcher) resetSession() { f.sessionID, f.sessionEpoch = 0, sessionEpochInitial }

// fetchFailed begins again with a full fetch after replica.fetch.backoff.ms. The log
// tells of the first of several failures: who looks for the reason why replicas are
// not in sync finds it there.
func (m *Manager) fetchFailed(c *step.Context, f *fetcher, why any) {
	if !f.failing {
		f.failing = true
		c.Logf(edge.Warn, "fetching from broker %d, the leader of %d local replicas, failed: %v; retrying", f.leader, len(f.parts), why)
	}
	f.resetSession()
	f.backoff = c.Now.Add(m.fetchBackoff())
	f.setTimer(c, f.backoff)
}

// fetched handles one partition of a response. One that was asked for in an
// older leader epoch, or that has moved since, is ignored: what it says of
// divergence is of another leader's time (KAFKA-13207).
func (m *Manager) fetched(c *step.Context, f *fetcher, id meta.TopicID, r *wire.FetchPartitionResponse) {
	p := m.replicaByID(id, r.Partition)
	if p == nil || p.fetch.fetcher != f || p.role != Follower || !p.fetch.inSession || !p.fetch.ready() ||
		p.fetch.askedEpoch != p.leaderEpoch || p.fetch.askedAt != p.log.EndOffset() {
		return
	}
	switch r.ErrorCode {
	case errcode.None:
		p.fetch.needsRestore = false
	case errcode.OffsetMovedToTieredStorage:
		m.beginRestore(c, p)
		return
	case errcode.OffsetOutOfRange:
		m.probe(c, p)
		return
	default:
		// FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER and
		// the like: one of us has not seen the newest image yet.
		m.delay(c, p)
		return
	}
	if r.DivergingEpoch.Epoch >= 0 {
		// The leader's high watermark in this response is about offsets that
		// hold something else here: truncate first (KAFKA-14704).
		if start := r.LogStartOffset; r.DivergingEpoch.EndOffset <= start && p.log.StartOffset() < start {
			// What they may have in common has been deleted there.
			m.restartAt(c, p, start)
		} else {
			m.truncateDiverging(c, p, r.DivergingEpoch.Epoch, r.DivergingEpoch.EndOffset)
		}
		f.change(p)
		return
	}
	p.fetch.leaderMark, p.fetch.leaderStart = r.HighWatermark, r.LogStartOffset
	if len(r.Slices) > 0 && !m.appendFetched(c, p, r.Slices) {
		m.delay(c, p)
		return
	}
	start := p.log.StartOffset()
	p.followLeader(c, m)
	if p.log.StartOffset() != start {
		f.change(p)
	}
}

// checkBatches checks what a leader sent, batch by batch, as far as the step's
// verdict does not know already, and cuts off what follows the last whole one: the
// fetch's limit may have torn it.
func checkBatches(c *step.Context, records []edge.Slice, leaderEpoch int32) ([]edge.Slice, error) {
	verdict, _ := c.Verdict.(*FetchVerdict)
	for i := range records {
		s := &records[i]
		end := verdict.soundUntil(s, leaderEpoch)
		for rest := s.Buffer.Bytes()[end:s.To]; len(rest) > 0; {
			batch, after, err := record.Next(rest)
			if err == record.ErrShort {
				if s.To = end; s.Len() == 0 {
					return records[:i], nil
				}
				return records[:i+1], nil
			}
			if err != nil {
				return nil, err
			}
			if err := batch.CheckSharedCRC(s.Buffer, int(end)); err != nil {
				return nil, err
			}
			if batch.LeaderEpoch() > leaderEpoch {
				return nil, fmt.Errorf("%w: batch of leader epoch %d from a leader of epoch %d",
					record.ErrInvalid, batch.LeaderEpoch(), leaderEpoch)
			}
			end += int32(len(batch))
			rest = after
		}
	}
	return records, nil
}
