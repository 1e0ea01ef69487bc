package history

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// commits tracks committed offsets. Each is a register: every attempt to commit writes a value that only it has (the
// token in the commit's metadata), and every OffsetFetch reads one.
type commits struct {
	offsets   map[lin.OffsetKey]int64         // the last acknowledged commit
	sentAt    map[lin.OffsetKey]clock.Instant // when a commit was last sent
	renewedAt map[lin.OffsetKey]clock.Instant // sentAt when a commit was last stored; a refused commit renews no offset
	retention time.Duration                   // a group that is empty for so long may lose its offsets
	zombies   map[uint64]uint64               // by token: the event in which a superseded generation sent the commit
	// oldTopic says, by token, when commits for a topic that is recreated were acknowledged; Never if they were not.
	oldTopic map[uint64]clock.Instant
	resets   map[uint64]*Group // by token: commits of an operator
	fetches  []offsetFetch     // in flight
}

func newCommits(retention time.Duration) commits {
	return commits{
		offsets: map[lin.OffsetKey]int64{}, sentAt: map[lin.OffsetKey]clock.Instant{}, retention: retention,
		renewedAt: map[lin.OffsetKey]clock.Instant{},
		zombies:   map[uint64]uint64{}, oldTopic: map[uint64]clock.Instant{}, resets: map[uint64]*Group{},
	}
}

// offsetFetch is a request for a committed offset.
type offsetFetch struct {
	reader    int32
	partition lin.Partition
	handle    int64
	sent      clock.Instant
}

// Commit is an attempt to commit the offset of one partition.
type Commit struct {
	Reader     int32 // unused for an operator's commit
	Partition  lin.Partition
	Offset     int64
	Generation int32
	Token      uint64
}

// CommitSent records that a member is about to send a commit.
func (h *History) CommitSent(c Commit) {
	g := h.GroupOf(c.Reader)
	h.commitSent(g, c)
	s := &g.Partition(c.Partition).skips
	s.committed(c.Reader, c.Offset)
	if h.Checkers.Owners.Superseded(g.Key(c.Partition), c.Generation) && !slices.Contains(s.heirs, c.Reader) {
		h.commits.zombies[c.Token] = h.Event()
	}
}

func (h *History) commitSent(g *Group, c Commit) {
	key := g.Key(c.Partition)
	h.commits.sentAt[key] = h.Now()
	h.Checkers.Offsets.CommitInvoked(key, lin.OffsetToken(c.Token), c.Offset, h.Event())
	if h.Topics[c.Partition.Topic].Next > 0 {
		h.commits.oldTopic[c.Token] = clock.Never
	}
}

// CommitReturned records the outcome of a member's commit: Ok if it was stored, Violation if the coordinator refused
// it before writing anything, and Inconclusive if it may still land.
func (h *History) CommitReturned(c Commit, outcome lin.Verdict) {
	g := h.GroupOf(c.Reader)
	if sent, zombie := h.commits.zombies[c.Token]; zombie {
		delete(h.commits.zombies, c.Token)
		if outcome == lin.Ok {
			h.Checkers.Owners.CommitAccepted(g.Key(c.Partition), c.Reader, c.Generation, sent)
		}
	}
	if outcome == lin.Ok && c.Generation < 0 { // the consumer has left its group
		h.noteCommitFromOutside(g)
	}
	h.commitReturned(g, c, outcome)
}

func (h *History) commitReturned(g *Group, c Commit, outcome lin.Verdict) {
	if outcome == lin.Ok {
		h.SetCommitted(g.Key(c.Partition), c.Offset)
		if h.Topics[c.Partition.Topic].Next > 0 {
			h.commits.oldTopic[c.Token] = h.Now()
		}
	}
	h.Checkers.Offsets.CommitReturned(g.Key(c.Partition), lin.OffsetToken(c.Token), outcome, h.Event())
}

// Committed is a group's last known committed offset; 0 without one.
func (h *History) Committed(key lin.OffsetKey) int64 { return h.commits.offsets[key] }

// SetCommitted records a group's committed offset.
func (h *History) SetCommitted(key lin.OffsetKey, offset int64) {
	h.noteCommitted(key, h.commits.offsets[key], offset)
	h.commits.offsets[key], h.commits.renewedAt[key] = offset, h.commits.sentAt[key]
}

// mayHaveExpired reports whether the group has been empty for offsets.retention.minutes since its last commit.
func (h *History) mayHaveExpired(key lin.OffsetKey) bool {
	return h.commits.renewedAt[key] <= h.Groups[key.Group].expiredBefore
}

// ResetSent records that an operator is about to commit an offset for a group.
func (h *History) ResetSent(g *Group, c Commit) {
	h.commitSent(g, c)
	h.commits.resets[c.Token] = g
}

// ResetReturned records the outcome of that commit, as CommitReturned does, and returns the group.
func (h *History) ResetReturned(c Commit, outcome lin.Verdict) *Group {
	g := h.commits.resets[c.Token]
	h.SyncReturned(g, c, outcome)
	return g
}

// OffsetRequested records that a member is about to send OffsetFetch.
func (h *History) OffsetRequested(reader int32, p lin.Partition) {
	handle := h.Checkers.Offsets.FetchInvoked(h.GroupOf(reader).Key(p))
	h.commits.fetches = append(h.commits.fetches, offsetFetch{reader, p, handle, h.Now()})
}

// FetchedOffset is the response to OffsetFetch for one partition.
type FetchedOffset struct {
	Reader    int32
	Partition lin.Partition
	OK        bool   // false for an error or a lost response
	Offset    int64  // -1 if none is committed
	Token     uint64 // of the commit that stored it
	Synced    bool   // a mirror made that commit
	// Coordinator is the broker that coordinates the group, and CoordinatorSince since when.
	Coordinator      int32
	CoordinatorSince clock.Instant
}

// OffsetFetched records that response.
func (h *History) OffsetFetched(o FetchedOffset) {
	i := slices.IndexFunc(h.commits.fetches, func(f offsetFetch) bool { return f.reader == o.Reader && f.partition == o.Partition })
	if i < 0 {
		return
	}
	g, fetch := h.GroupOf(o.Reader), h.commits.fetches[i]
	h.commits.fetches = slices.Delete(h.commits.fetches, i, i+1)
	key := g.Key(o.Partition)
	if !o.OK || !h.belongsToTopic(g, o, fetch.sent) {
		h.Checkers.Offsets.FetchFailed(key, fetch.handle)
		return
	}
	if o.Token == 0 && h.mayHaveExpired(key) {
		h.Checkers.Offsets.Expired(key)
	}
	x := g.Partition(o.Partition)
	x.rewound.reader = o.Reader
	if _, byOperator := h.commits.resets[o.Token]; byOperator || o.Synced {
		x.rewound.on, x.rewound.at = o.Offset < x.Frontier, o.Offset
		h.OperatorMoved(g, o.Partition, o.Offset)
	}
	h.Checkers.Offsets.FetchReturned(key, fetch.handle, lin.OffsetToken(o.Token), o.Offset, h.Event())
}

// OperatorMoved records that a group continues at an offset that an operator has chosen.
func (h *History) OperatorMoved(g *Group, p lin.Partition, offset int64) {
	x := g.Partition(p)
	x.skips.to, x.skips.byOperator = offset, offset
	h.endWaitIfCaughtUp(g, p)
	if x.position() < h.Partition(p).AckedEnd {
		h.startWait(g, p)
	}
}

// rewound is a group's position while it reads again what it had read before an operator moved it back.
type rewound struct {
	on     bool
	at     int64
	reader int32 // the member that got this position; others may still deliver what they had fetched
}

// read records that a member has read up to an offset, and reports whether that is progress.
func (r *rewound) read(reader int32, to, frontier int64) bool {
	if !r.on || reader != r.reader || to <= r.at {
		return false
	}
	r.at, r.on = to, to < frontier
	return true
}
