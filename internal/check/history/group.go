package history

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// Group is what has been observed of a consumer group or a share group.
type Group struct {
	// FinishesLater is set if its members report when they have finished their records.
	FinishesLater bool

	Writes bool // its members copy their records, in transactions or not, or write a changelog
	Moves  bool // it fails over to or from another cluster
	// WaitingSince is when a group that has arrived was last served in its old cluster; 0 once it has a position here.
	WaitingSince clock.Instant

	Name       string
	Number     int32
	Members    []int32            // reader numbers
	Subscribed []bool             // by topic
	Partitions [][]GroupPartition // by topic and partition
	Presence   Presence
	Progress   GroupProgress
	Resets     Resets
	GroupKind
	membership

	Redelivered      int64           // records
	Repeats          int64           // records redelivered since the last new one
	Rejected         int64           // records that the applications of a share group chose to reject
	Unreadable       int64           // records that its applications could not deserialize, and skipped
	UnreadablePlaces []reports.Place // the first of those
	LatePolls        int64           // times that a member left because max.poll.interval.ms had passed
	LateAcks         int64           // records that members of a share group acknowledged after their locks had expired
	Fenced           bool            // static members have stopped, as the configuration permits
	// RefusedReset is set if a consumer has failed at an offset out of range, as its auto.offset.reset demands.
	RefusedReset bool
}

// GroupKind is how a group reads.
type GroupKind struct {
	Earliest      bool // every member starts at the first record
	Copies        bool // it writes what it reads to another topic, in transactions
	ReadCommitted bool
	Share         bool // KIP-932
	DeadLetters   bool // it has a dead-letter queue (KIP-1191)
}

// membership tracks a group's rebalances.
type membership struct {
	Unowned    int           // partitions without a living owner
	Paused     time.Duration // the time without an owner, summed over partitions
	Rebalances Tally
	Unstable   Stall // some partition has no owner

	pausedAt   clock.Instant // Paused covers the time up to then
	generation int32         // of the last assignment
	newest     int32         // the highest generation; a higher one is a rebalance
	formed     bool          // the group has been stable once
	leftAt     clock.Instant // until when members that own nothing any more were in the group
	// expiredBefore: offsets that were committed by then may have expired while the group was empty.
	expiredBefore clock.Instant
	// renewed is set if the coordinator may have forgotten the group before a client that is no member committed offsets for it.
	renewed      bool
	hasRestarted bool // some member has a new process
}

// GroupPartition is a group's progress in one partition.
type GroupPartition struct {
	initialCommit *int64 // nil unless the scenario gives the group a lag here

	Frontier    int64 // the end of what the group has read at least once
	Fetch       Stall
	Uncommitted Uncommitted
	skips       skips
	fates       fates
	unfinished  *unfinished // nil until a group with FinishesLater receives a record
	rewound     rewound
	owner       owner
	assigned    []int32 // in a share group: the living members that are assigned the partition
}

const noOwner = -1

// owner is the member that owns a partition.
type owner struct {
	reader     int32
	generation int32
	killed     bool
	worked     time.Duration // the owner's work.done when the current fetch stall began
}

// Partition is the group's progress in a partition.
func (g *Group) Partition(p lin.Partition) *GroupPartition {
	if int(p.Index) >= len(g.Partitions[p.Topic]) {
		g.extend(p.Topic, int(p.Index)+1)
	}
	return &g.Partitions[p.Topic][p.Index]
}

// extend makes room for partitions of a topic. A group has none for the topics that it does not touch: there may be
// thousands of both.
func (g *Group) extend(topic int32, count int) {
	list := slices.Grow(g.Partitions[topic], max(0, count-len(g.Partitions[topic])))
	for len(list) < count {
		list = append(list, GroupPartition{Fetch: Stall{ofClients: true}, owner: owner{reader: noOwner}})
	}
	g.Partitions[topic] = list
}

// Key is the checkers' name for the group's state in a partition.
func (g *Group) Key(p lin.Partition) lin.OffsetKey {
	return lin.OffsetKey{Group: g.Number, Partition: p}
}

// Assigned records a member's new partitions. A new generation ends every older ownership of a partition, whatever
// its owner believes, because the coordinator fences older generations. With the consumer protocol (KIP-848) a
// partition waits for its owner instead.
func (h *History) Assigned(reader, generation int32, partitions []lin.Partition) {
	g, now := h.GroupOf(reader), h.Now()
	if g.Share {
		h.assignShared(reader, partitions)
		return
	}
	h.noteExpiry(g)
	if before := g.generation; generation <= before && h.emptySince(g) >= 0 && h.mayBeForgotten(g) {
		h.Checkers.Owners.Forgotten(g.Number) // it may have reached the same generation again
		mark.If(g.renewed, "reset-of-a-forgotten-group")
		mark.If(generation < before, "group-begins-anew")
		mark.If(generation < before, "a-group-that-keeps-nothing")
		mark.If(generation == before, "as-far-as-before")
		if generation < before {
			g.newest = 0
		}
	}
	g.renewed = false
	g.addPausedTime(now)
	h.countGeneration(g, generation)
	for _, p := range partitions {
		if mark.If(h.isOvertaken(reader, generation, p), "assignment-outlasts-its-session") {
			continue
		}
		o := &g.Partition(p).owner
		if o.reader == reader || o.reader != noOwner && o.generation < generation && !h.mustRevoke(o.reader, reader) {
			h.Checkers.Owners.Released(g.Key(p), o.reader, h.Event())
		}
		h.Checkers.Owners.Assigned(g.Key(p), reader, generation, h.Event())
		if (o.reader == noOwner || o.killed) && h.Topics[p.Topic].Deleted == 0 {
			g.Unowned--
		}
		*o = owner{reader: reader, generation: generation, worked: h.Readers[reader].work.done(now)}
	}
	g.ownersChanged(now, h.Faults)
}

// isOvertaken reports whether an assignment was in flight for longer than its member's session, and another member has received the
// partition since. The coordinator has fenced the late member, which therefore never owns the partition.
func (h *History) isOvertaken(reader, generation int32, p lin.Partition) bool {
	mayBeExpelled := h.Readers[reader].consumerProtocol() && h.KeptUntil(reader) <= h.Now()
	return mayBeExpelled && h.Checkers.Owners.Superseded(h.GroupOf(reader).Key(p), generation)
}

// Rebalanced records a generation of a group whose assignments are unknown. Each after the first is a rebalance.
func (h *History) Rebalanced(g *Group, generation int32) {
	h.countGeneration(g, generation)
	g.formed = true
}

func (h *History) countGeneration(g *Group, generation int32) {
	if g.generation = generation; generation > g.newest {
		if g.formed {
			h.Count(&g.Rebalances)
		}
		g.newest = generation
	}
}

// mustRevoke reports whether the owner has to revoke a partition before the other reader may have it.
func (h *History) mustRevoke(owner, other int32) bool {
	return h.Readers[owner].consumerProtocol() && h.Readers[other].consumerProtocol() && h.KeptUntil(owner) > h.Now()
}

// emptySince is since when a group may have been empty; -1 if it has a member. Members may not know: they keep their
// partitions until they reach the coordinator.
func (h *History) emptySince(g *Group) clock.Instant {
	since := g.leftAt
	for _, partitions := range g.Partitions {
		for i := range partitions {
			if reader := partitions[i].owner.reader; reader != noOwner && since <= h.Now() {
				since = max(since, h.KeptUntil(reader))
			}
		}
	}
	if since > h.Now() {
		return -1
	}
	return since
}

// noteExpiry records which offsets of a group may have expired by now.
func (h *History) noteExpiry(g *Group) {
	since, now := h.emptySince(g), h.Now()
	if since < 0 {
		return
	}
	if now.Sub(since) >= h.commits.retention {
		g.expiredBefore = since
		mark.Hit("expired-while-it-believed-itself-a-member")
		mark.Hit("a-week-in-a-second")
	}
	// Under the consumer protocol the retention counts from the commit, however briefly the group was empty.
	countsFromCommit := slices.ContainsFunc(g.Members, func(member int32) bool { return h.Readers[member].consumerProtocol() })
	if mark.If(countsFromCommit && now.Sub(g.expiredBefore) > h.commits.retention, "old-commit-of-a-briefly-empty-group") {
		g.expiredBefore = now.Add(-h.commits.retention)
	}
}

// noteCommitFromOutside records a commit by a client that is no member. Such a commit creates a forgotten group again.
func (h *History) noteCommitFromOutside(g *Group) {
	wasKept := !h.mayBeForgotten(g)
	h.noteExpiry(g)
	g.renewed = h.mayBeForgotten(g)
	mark.If(wasKept && g.renewed, "commit-to-an-expired-group")
}

// mayBeForgotten reports whether the coordinator may have dropped a group that was empty: it had no offsets, or
// changed its protocol. A new group of the same name starts with the first generation.
func (h *History) mayBeForgotten(g *Group) bool {
	speaks := func(consumerProtocol bool) bool {
		return slices.ContainsFunc(g.Members, func(reader int32) bool { return h.Readers[reader].consumerProtocol() == consumerProtocol })
	}
	if mark.If(speaks(true) && speaks(false), "empty-and-of-another-kind") || g.renewed {
		return true
	}
	for t := range g.Partitions {
		if h.Topics[t].Deleted > 0 {
			continue // with its offsets
		}
		for p := range g.Partitions[t] {
			key := g.Key(At(t, p))
			if _, kept := h.commits.offsets[key]; kept && !h.mayHaveExpired(key) {
				return false
			}
		}
	}
	return true
}

// Released records that a member has revoked or lost partitions.
func (h *History) Released(reader int32, partitions []lin.Partition) {
	g, now := h.GroupOf(reader), h.Now()
	if g.Share {
		h.releaseShared(reader, partitions)
		return
	}
	g.addPausedTime(now)
	for _, p := range partitions {
		x := g.Partition(p)
		x.skips.dropCarried(reader)
		x.skips.heirs = slices.DeleteFunc(x.skips.heirs, func(heir int32) bool { return heir == reader })
		if x.owner.reader != reader {
			continue // a member of a later generation has it already
		}
		g.leftAt = max(g.leftAt, min(now, h.KeptUntil(reader)))
		h.Checkers.Owners.Released(g.Key(p), reader, h.Event())
		if !x.owner.killed && h.Topics[p.Topic].Deleted == 0 {
			g.Unowned++
		}
		x.owner.reader, x.owner.killed = noOwner, false
	}
	g.ownersChanged(now, h.Faults)
}

// ReaderKilled records that a consumer's process was killed. Its partitions have no living owner, though the
// coordinator does not know yet.
func (h *History) ReaderKilled(reader int32) {
	g, now := h.GroupOf(reader), h.Now()
	h.Readers[reader].work.stop(now)
	if g.Share {
		h.Checkers.Shares.Unanswered(g.Number, g.sharedWith(reader), 0)
		h.releaseShared(reader, nil)
	}
	g.addPausedTime(now)
	for _, p := range g.ownedBy(reader) {
		if o := &g.Partition(p).owner; !o.killed && h.Topics[p.Topic].Deleted == 0 {
			o.killed = true
			g.Unowned++
		}
	}
	g.ownersChanged(now, h.Faults)
}

// IsUnownedAfterRestart reports whether a member has restarted, and a partition has no owner now.
func (g *Group) IsUnownedAfterRestart(p lin.Partition) bool {
	return g.hasRestarted && g.Partition(p).owner.reader == noOwner
}

// ReaderRestarted records that a consumer has a new process. The old one's partitions and requests are over.
func (h *History) ReaderRestarted(reader int32) {
	g := h.GroupOf(reader)
	g.hasRestarted = true
	h.Released(reader, g.ownedBy(reader)) // in a share group none, which means all
	h.commits.fetches = slices.DeleteFunc(h.commits.fetches, func(f offsetFetch) bool {
		if f.reader == reader {
			h.Checkers.Offsets.FetchFailed(g.Key(f.partition), f.handle)
		}
		return f.reader == reader
	})
}

func (g *Group) ownedBy(reader int32) (out []lin.Partition) {
	for t := range g.Partitions {
		for p := range g.Partitions[t] {
			if g.Partitions[t][p].owner.reader == reader {
				out = append(out, At(t, p))
			}
		}
	}
	return out
}

// addPausedTime adds the time up to now in which partitions had no owner while the group was meant to run.
func (g *Group) addPausedTime(now clock.Instant) {
	for _, ran := range g.Presence {
		from, to := max(ran.From, g.pausedAt, Origin), min(ran.To, now)
		g.Paused += time.Duration(g.Unowned) * max(0, to.Sub(from))
	}
	g.pausedAt = now
}

// ownersChanged starts or ends the time in which the group is not stable.
func (g *Group) ownersChanged(now clock.Instant, f *Faults) {
	if g.Unowned > 0 {
		g.Unstable.Wait(max(now, Origin)) // forming before the scenario does not count
		return
	}
	g.formed = true
	g.excludeAbsence(&g.Unstable, now, f)
	g.Unstable.Done(now, f)
}

// excludeAbsence removes from a stall the time in which the scenario had the group stopped. The wait before that
// is a stall of its own.
func (g *Group) excludeAbsence(s *Stall, now clock.Instant, f *Faults) {
	if !s.waiting {
		return
	}
	from, running := g.Presence.Since(now)
	mark.If(!running || from > s.since, "paused-as-it-begins")
	if !running {
		from = now
	}
	for _, ran := range g.Presence {
		if since := max(s.since, s.last, ran.From); ran.To <= from && since < ran.To {
			s.record(since, ran.To, f)
			if !g.Presence.Over(now) { // stopping a group that is stalled does not end the outage
				s.prolongOutage(Span{since, ran.To}, from, f)
			}
		}
	}
	s.since, s.startedAt = max(s.since, from), from
}
