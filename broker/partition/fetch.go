package partition

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// Fetch is one fetch request of a consumer or a follower. The first part is the
// request, as broker/internal/api decoded it; the second is the answer.
type Fetch struct {
	Request       conn.RequestID
	Session       *security.Session // who asks
	Version       int16
	ReplicaID     int32 // a follower's broker id; -1 for consumers
	ReplicaEpoch  int64 // its broker epoch (KIP-903); -1 if unknown
	MaxWaitMillis int32
	MinBytes      int32
	MaxBytes      int32
	ReadCommitted bool
	SessionID     int32
	SessionEpoch  int32
	Rack          string // of the consumer (KIP-392)
	Asks          []FetchAsk
	Forgotten     []FetchForgotten

	ErrorCode      int16 // of the whole request; then there are no results
	OutSessionID   int32 // 0: no session
	ThrottleMillis int32 // for how long the client is to be silent
	Results        []FetchResult
	Records        []edge.Slice // whole batches of all results
	Aborted        []log.AbortedTxn

	session   *session
	expect    int32 // session epoch, unless another fetch comes between
	full      bool  // every partition is in the response
	bytes     int
	reached   int  // what min.bytes is compared with
	immediate bool // something that must not wait: an error, a truncation, a redirection
	loading   bool // a cold read is under way
	isRemote  bool // it has waited for the object store, so deadline is that of remote.fetch.max.wait.ms
	loads     log.FetchLoads
	arrived   clock.Instant
	deadline  clock.Instant
	slot      uint32 // in fetchTable while parked
	woken     bool
}

// FetchAsk is one partition that is new in a request or has changed.
type FetchAsk struct {
	Topic            string       // up to version 12
	TopicID          meta.TopicID // from version 13
	Partition        int32
	LeaderEpoch      int32 // current_leader_epoch; -1: unknown (KIP-320)
	LastFetchedEpoch int32 // -1: none (KIP-595)
	Offset           int64
	LogStartOffset   int64 // a follower's
	MaxBytes         int32
}

// FetchForgotten is a partition that leaves a session.
type FetchForgotten struct {
	Topic     string
	TopicID   meta.TopicID
	Partition int32
}

// FetchResult is one partition of an answer.
type FetchResult struct {
	Topic            string
	TopicID          meta.TopicID
	Partition        int32
	ErrorCode        int16
	HighWatermark    int64 // -1 on an error, as the two below
	LastStableOffset int64
	LogStartOffset   int64
	DivergingEpoch   int32 // -1: the follower's log does not diverge
	DivergingEnd     int64
	LeaderID         int32 // whom to ask instead (KIP-951); -1
	LeaderEpoch      int32
	PreferredReplica int32 // whom to fetch from (KIP-392); -1
	From, To         int   // the batches' place in Fetch.Records
	AbortedFrom      int   // the aborted transactions' place in Fetch.Aborted, for read_committed
	AbortedTo        int
	Bytes            int

	part *sessionPart
	more bool // there is more to read than was taken
}

// look examines one partition of a fetch and appends what may be read of it. The
// result is the last of f.Results, made in its place because it is large.
func (m *Manager) look(c *step.Context, f *Fetch, sp *sessionPart) *FetchResult {
	f.Results = slices.Grow(f.Results, 1)[:len(f.Results)+1]
	r := &f.Results[len(f.Results)-1]
	*r = FetchResult{}
	r.Topic, r.TopicID, r.Partition, r.part = sp.topic, sp.key.id, sp.key.index, sp
	r.DivergingEpoch, r.DivergingEnd, r.HighWatermark, r.LastStableOffset, r.LogStartOffset = -1, -1, -1, -1, -1
	r.LeaderID, r.LeaderEpoch, r.PreferredReplica = -1, -1, -1
	r.From, r.To, r.AbortedFrom, r.AbortedTo = len(f.Records), len(f.Records), len(f.Aborted), len(f.Aborted)
	p := sp.p
	if r.ErrorCode = m.fetchCheck(f, sp); r.ErrorCode != errcode.None {
		m.hintFetch(r)
		return r
	}
	// One reading of each bound serves all that follows (KAFKA-9807): what is
	// returned lies below the bound that is reported.
	mark, start, end := p.log.HighWatermark(), p.log.StartOffset(), p.log.EndOffset()
	r.HighWatermark, r.LastStableOffset, r.LogStartOffset = mark, min(mark, p.lastStableOffset()), start
	if m.diverges(sp, r) {
		return r
	}
	if f.ReplicaID < 0 {
		if r.PreferredReplica = m.preferredReplica(p, f, sp.offset); r.PreferredReplica >= 0 {
			return r
		}
	}
	if sp.offset < start || sp.offset > end {
		r.ErrorCode, r.HighWatermark, r.LastStableOffset, r.LogStartOffset = errcode.OffsetOutOfRange, -1, -1, -1
		return r
	}
	if f.ReplicaID >= 0 && sp.positionUnread {
		// Only a fetch that passed every check says what the follower holds.
		m.takePosition(c, f, sp)
	}
	m.read(c, f, sp, r, readLimit(f, end, r))
	return r
}

// takePosition takes in where a follower stands, once its incarnation is known here. Until
// then the controller may have taken it out of an ISR in which this leader still sees it.
func (m *Manager) takePosition(c *step.Context, f *Fetch, sp *sessionPart) {
	r := sp.p.follower(f.ReplicaID)
	if r.brokerEpoch != f.ReplicaEpoch && m.image.Broker(f.ReplicaID).Epoch != f.ReplicaEpoch {
		return
	}
	sp.positionUnread = false
	m.replicaFetched(c, sp.p, r, replicaPosition{
		fetchOffset: sp.offset, startOffset: sp.followerStart, brokerEpoch: f.ReplicaEpoch, session: followerSession(f)})
}

// followerSession is the session that speaks for a follower while its partitions
// do not change; a fetch without one always names them all.
func followerSession(f *Fetch) *session {
	if f.session.parts == nil {
		return nil
	}
	return f.session
}

// readLimit is the offset that a fetch may read up to: consumers see what is
// committed, followers all that is written.
func readLimit(f *Fetch, end int64, r *FetchResult) int64 {
	switch {
	case f.ReplicaID >= 0:
		return end
	case f.ReadCommitted:
		return r.LastStableOffset
	}
	return r.HighWatermark
}

// read takes batches below the limit, as far as the response has room. The first
// batch of a response is returned whole, however large (KIP-74).
func (m *Manager) read(c *step.Context, f *Fetch, sp *sessionPart, r *FetchResult, limit int64) {
	if sp.offset >= limit {
		return
	}
	isRemote := sp.p.log.IsRemote(sp.offset)
	if isRemote && f.ReplicaID >= 0 && !sp.p.log.Remote().ServesFollowers() {
		r.ErrorCode, r.LastStableOffset = errcode.OffsetMovedToTieredStorage, -1
		return
	}
	if f.ReplicaID >= 0 && m.holdsBack(c, sp.p, f.ReplicaID) {
		r.more = true
		return
	}
	room := min(int(f.MaxBytes)-f.bytes-f.loads.Bytes(), int(sp.maxBytes))
	if room <= 0 && f.bytes+f.loads.Bytes() > 0 {
		r.more = true
		return
	}
	if isRemote {
		f.loads.RemoteWaitMillis, _ = m.cfg.RemoteFetchWait(int64(f.MaxWaitMillis))
	}
	got := sp.p.log.ReadForFetch(c, &f.loads, sp.offset, max(room, 0), limit, f.bytes == 0, f.Records)
	switch {
	case got.Err != nil:
		r.ErrorCode = readError(got.Err)
		if isRemote {
			r.HighWatermark, r.LastStableOffset, r.LogStartOffset = -1, -1, -1
		}
	case got.Loading:
		f.loading, r.more = true, true
		if isRemote && !f.isRemote {
			f.isRemote, f.deadline = true, waitFrom(c.Now, int32(f.loads.RemoteWaitMillis))
		}
	default:
		f.Records = got.Slices
		if f.ReadCommitted {
			f.Aborted = sp.p.log.Aborted(f.Aborted, sp.offset, got.Next)
			r.AbortedTo = len(f.Aborted)
		}
		r.To, r.Bytes, r.more = len(got.Slices), got.Bytes, true
		f.bytes += got.Bytes
		f.reached += got.Bytes
		if isRemote && mark.If(f.reached < int(f.MinBytes), "remote-read-below-min-bytes") {
			// Kafka's DelayedRemoteFetch does not wait for fetch.min.bytes. A longer wait would let the read expire, again and again.
			f.reached = int(f.MinBytes)
		}
		if got.Full {
			// As much as the client wants of it is there, though batches are not
			// cut in order to return exactly that.
			f.reached += max(room-got.Bytes, 0)
		}
	}
}

// fetchCheck decides whether the fetcher may read the partition here at all.
func (m *Manager) fetchCheck(f *Fetch, sp *sessionPart) int16 {
	if m.gate != nil && !m.admitsFetch(f, sp.topic) {
		return errcode.TopicAuthorizationFailed
	}
	p := sp.p
	if p == nil {
		if f.session.byID && sp.topic == "" {
			return errcode.UnknownTopicID
		}
		return m.absent(sp.topic, sp.key.index)
	}
	if code := p.checkEpoch(sp.leaderEpoch); code != errcode.None {
		return code
	}
	// Consumers that know about racks may read from any replica (KIP-392).
	leaderOnly := f.ReplicaID >= 0 || f.Version < 11
	if p.role != Leader && leaderOnly {
		return errcode.NotLeaderForPartition
	}
	if !p.log.Usable() {
		return errcode.NotLeaderForPartition // being truncated: again in a moment
	}
	if f.ReplicaID >= 0 {
		return m.checkReplica(p, f)
	}
	return errcode.None
}

// admitsFetch asks the gate, with every look and of whoever asks now: an incremental
// session outlives an ACL, and its id may be guessed by others. To say that one
// is a follower takes the right to act for the cluster, since what a follower
// asks for counts as replicated (CVE-2018-1288). Of an id that nobody knows
// there is nothing to hide.
func (m *Manager) admitsFetch(f *Fetch, topic string) bool {
	switch {
	case topic == "":
		return true
	case f.ReplicaID >= 0:
		return m.gate.MayCluster(f.Session, acl.ClusterAction)
	}
	return m.gate.May(f.Session, acl.Read, acl.Topic, topic)
}

// checkEpoch fences those who follow an older leader, and asks those who know of
// a newer one to wait (KIP-320). -1 is a client that does not know.
func (p *Partition) checkEpoch(asked int32) int16 {
	switch {
	case asked == -1 || asked == p.leaderEpoch:
		return errcode.None
	case asked < p.leaderEpoch:
		return errcode.FencedLeaderEpoch
	}
	return errcode.UnknownLeaderEpoch
}

// checkReplica accepts a follower's fetch only from a registered broker to which the
// partition is assigned, and not from a former incarnation of it: the fetch offset
// counts as replication (CVE-2018-1288, KIP-903).
func (m *Manager) checkReplica(p *Partition, f *Fetch) int16 {
	b := m.image.Broker(f.ReplicaID)
	if b == nil || f.ReplicaEpoch < b.Epoch {
		return errcode.NotLeaderForPartition
	}
	if p.follower(f.ReplicaID) == nil {
		// Assigned by an image that has not come here yet.
		return errcode.UnknownLeaderEpoch
	}
	return errcode.None
}

// diverges compares the fetcher's last epoch with this log: where it ends here
// earlier than there, the fetcher must truncate (KIP-595). The answer is the
// largest epoch not above the one asked, with its end (KIP-279).
func (m *Manager) diverges(sp *sessionPart, r *FetchResult) bool {
	if sp.lastEpoch < 0 {
		return false
	}
	epoch, end := sp.p.log.EndOffsetForEpoch(sp.lastEpoch)
	if epoch < 0 || end < 0 {
		// Nothing here is as old as that.
		r.ErrorCode, r.HighWatermark, r.LastStableOffset, r.LogStartOffset = errcode.OffsetOutOfRange, -1, -1, -1
		return true
	}
	if epoch < sp.lastEpoch || end < sp.offset || forgotten(sp) {
		r.DivergingEpoch, r.DivergingEnd = epoch, end
		return true
	}
	return false
}

// forgotten says that a follower ends where this log starts, in an epoch of which
// nothing is left here: whether it has the records that have been deleted, or others
// that were never committed, nobody can tell. It must not come into the ISR with them,
// lest it shows them as the leader.
func forgotten(sp *sessionPart) bool {
	l := sp.p.log
	start := l.StartOffset()
	return sp.offset == start && sp.followerStart >= 0 && sp.followerStart < start && sp.lastEpoch < l.EpochAt(start)
}

// hintFetch names the leader to those who asked the wrong broker.
func (m *Manager) hintFetch(r *FetchResult) {
	if r.ErrorCode == errcode.NotLeaderForPartition || r.ErrorCode == errcode.FencedLeaderEpoch {
		r.LeaderID, r.LeaderEpoch = m.hint(r.Topic, r.Partition)
	}
}

// preferredReplica is Kafka's RackAwareReplicaSelector: of the replicas in the
// consumer's rack that have the offset, the leader or else the one that has
// most. Only those in the ISR and not fenced are offered (KAFKA-14372). -1 says
// to read here.
func (m *Manager) preferredReplica(p *Partition, f *Fetch, offset int64) int32 {
	if p.role != Leader || f.Rack == "" || f.Version < 11 || m.cfg.ReplicaSelector != config.SelectRackAware {
		return -1
	}
	if own := m.image.Broker(m.brokerID); own != nil && own.Rack == f.Rack {
		return -1
	}
	best, bestEnd := int32(-1), int64(-1)
	for i := range p.followers {
		r := &p.followers[i]
		b := m.image.Broker(r.id)
		if b == nil || b.Fenced || b.Rack != f.Rack || !p.inISR(r.id) {
			continue
		}
		if r.endOffset < offset || r.startOffset > offset {
			continue
		}
		if r.endOffset > bestEnd || r.endOffset == bestEnd && r.id < best {
			best, bestEnd = r.id, r.endOffset
		}
	}
	return best
}
