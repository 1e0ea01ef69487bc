package history

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// TopicID is Kafka's id of a topic; zero is unknown.
type TopicID = [16]byte

// Incarnation links the two topics of a name that is deleted and created again. The checkers keep them apart: what
// happened to one neither excuses nor accuses the other.
type Incarnation struct {
	ID      TopicID
	Next    int32         // the topic that replaces this one; 0 is none
	Former  int32         // the topic that this one replaces; -1 is none
	Created clock.Instant // of a replacement
	Deleted clock.Instant // of a topic that is replaced
	// knownSince is, by broker id, since when that broker's metadata has the replacement; 0 if it does not.
	knownSince []clock.Instant
}

// Exists reports whether this incarnation has the topic's name now.
func (i *Incarnation) Exists() bool { return i.Deleted == 0 && (i.Former < 0 || i.Created > 0) }

// Recreated reports whether the topic's name has two incarnations.
func (i *Incarnation) Recreated() bool { return i.Next > 0 || i.Former >= 0 }

// KnownTo reports whether a broker that received a request by name at an instant must have meant this incarnation.
func (i *Incarnation) KnownTo(broker int32, at clock.Instant) bool {
	return i.Former < 0 && i.Deleted == 0 || broker >= 0 && int(broker) < len(i.knownSince) && i.knownSince[broker] > 0 && i.knownSince[broker] <= at
}

// linkRecreated links the topics behind the first count to those that they replace.
func (h *History) linkRecreated(count int) {
	for t := range h.Topics {
		h.Topics[t].Former = -1
		for i := range h.Topics[:min(t, count)] {
			if t >= count && h.Topics[i].Name == h.Topics[t].Name {
				h.Topics[i].Next, h.Topics[t].Former, h.Topics[t].Existing = int32(t), int32(i), 0
			}
		}
	}
}

// TopicIndex is the index of the topic with a name and an id; -1 if it is none of the scenario's.
func (h *History) TopicIndex(name string, id TopicID) int32 {
	if h.topicsByName == nil {
		h.topicsByName = make(map[string][]int32, len(h.Topics))
		for t := range h.Topics {
			h.topicsByName[h.Topics[t].Name] = append(h.topicsByName[h.Topics[t].Name], int32(t))
		}
	}
	for _, t := range h.topicsByName[name] {
		if x := &h.Topics[t]; !x.Recreated() || x.ID == id {
			return t
		}
	}
	return -1
}

// current is the replacement of a deleted topic, or else the topic itself.
func (h *History) current(topic int32) int32 {
	if h.Topics[topic].Deleted > 0 {
		return h.Topics[topic].Next
	}
	return topic
}

// ControllerSees records which topic has the name of one that is to be recreated, by the active controller's metadata.
// The id is zero if there is none.
func (h *History) ControllerSees(topic int32, id TopicID, partitions int) {
	old, next := &h.Topics[topic], &h.Topics[h.Topics[topic].Next]
	if old.ID == (TopicID{}) {
		old.ID = id
	}
	if old.ID != (TopicID{}) && old.Deleted == 0 && id != old.ID {
		h.topicDeleted(topic)
	}
	if id != (TopicID{}) && id != old.ID && next.Created == 0 {
		next.ID, next.Created = id, h.Now()
		h.resize(int(old.Next), partitions)
	}
}

// BrokerSees records which topic has the name of a replacement by one broker's metadata.
func (h *History) BrokerSees(broker, topic int32, id TopicID) {
	t := &h.Topics[topic]
	for int(broker) >= len(t.knownSince) {
		t.knownSince = append(t.knownSince, 0)
	}
	switch {
	case id != t.ID || t.Created == 0:
		t.knownSince[broker] = 0
	case t.knownSince[broker] == 0:
		t.knownSince[broker] = h.Now()
	}
}

// topicDeleted ends the groups' waits for a topic. Producers that could not write it wait for its replacement.
func (h *History) topicDeleted(t int32) {
	topic, now := &h.Topics[t], h.Now()
	for _, g := range h.Groups {
		if !g.Subscribed[t] {
			continue
		}
		g.addPausedTime(now)
		for p := range int32(topic.Existing) {
			h.endWait(g, At(t, p))
			if o := &g.Partitions[t][p].owner; o.reader == noOwner || o.killed {
				g.Unowned--
			}
		}
		g.ownersChanged(now, h.Faults)
	}
	for p := range topic.Partitions {
		if s := &topic.Partitions[p].Produce; s.waiting {
			h.Topics[topic.Next].Partitions[p].Produce.Wait(s.since)
			s.waiting = false
		}
	}
	topic.Deleted = now
}

// CloseDeleted takes the place of the final read of a deleted topic's partition, which the reader has read up to an
// offset: all its records are gone, as the operator intended.
func (h *History) CloseDeleted(reader int32, at lin.Partition, readTo int64) {
	p := h.Partition(at)
	end := max(p.AckedEnd, p.SeenEnd, p.reportedEnd, p.LogStart, p.Truncation.End, readTo)
	h.Checkers.Log.LogStart(at, end, lin.TopicDeletedReason, h.Event())
	h.Checkers.Log.Current().Drained(reader, at, end, h.Event())
}

// belongsToTopic reports whether a fetched offset was committed for this incarnation, or may have been. A coordinator
// that knows the new topic must not return an offset of the old one (KIP-516). But OffsetCommit names topics up to
// version 9, so a commit that was in flight when the new topic appeared may have been stored for it.
func (h *History) belongsToTopic(g *Group, o FetchedOffset, requested clock.Instant) bool {
	t := &h.Topics[o.Partition.Topic]
	if t.Next > 0 {
		return t.Deleted == 0
	}
	acked, old := h.commits.oldTopic[o.Token]
	if t.Former < 0 || !old {
		return true
	}
	if acked < t.Created && o.CoordinatorSince <= requested && t.KnownTo(o.Coordinator, requested) {
		h.Found(StaleOffset, o.Partition, o.Offset, fmt.Sprintf("group %s was to begin at offset %d, which it had committed for the deleted topic of that name", g.Name, o.Offset))
		return false
	}
	delete(h.commits.oldTopic, o.Token) // it belongs to this topic from now on
	key, s := g.Key(o.Partition), &g.Partition(o.Partition).skips
	h.Checkers.Offsets.CommitInvoked(key, lin.OffsetToken(o.Token), o.Offset, h.Event())
	h.Checkers.Offsets.CommitReturned(key, lin.OffsetToken(o.Token), lin.Inconclusive, h.Event()) // when it landed is unknown
	s.vouched = append(s.vouched, o.Offset)
	return true
}

// OldTopicCommits says, by token, when commits for topics that are recreated were acknowledged.
func (h *History) OldTopicCommits() map[uint64]clock.Instant { return h.commits.oldTopic }

// carryOver tracks positions that members carry from a deleted topic into its replacement, as Java's consumer does.
type carryOver struct {
	carried []carried
	vouched []int64 // such positions that were committed
	heirs   []int32 // members with the consumer protocol that were never assigned the partition; see inherit
}

type carried struct {
	reader int32
	at     int64
}

// trackCarried records that a member continues in a new topic where it was in the old one, or has another position now.
func (h *History) trackCarried(reader int32, p lin.Partition, offset int64, why PositionReason) {
	g := h.GroupOf(reader)
	if g == nil || h.Topics[p.Topic].Former < 0 {
		return
	}
	s := &g.Partition(p).skips
	had := slices.ContainsFunc(s.carried, func(c carried) bool { return c.reader == reader })
	s.dropCarried(reader)
	switch {
	case why == FromOldTopic:
		h.inherit(g, reader, p)
	case why == FromTruncation && had, why == FromCommit && slices.Contains(s.vouched, offset):
	default:
		return
	}
	if offset >= 0 {
		s.carried, s.to = append(s.carried, carried{reader, offset}), offset
		h.endWaitIfCaughtUp(g, p)
	}
}

// inherit gives a partition of a new topic to its owner in the old one, which cannot tell them apart. Nor can the
// coordinator of a classic group. With the consumer protocol (KIP-848) it can, and may assign the partition to another
// member at once while this one still reads and commits: that is no violation, since this one was never assigned it.
func (h *History) inherit(g *Group, reader int32, p lin.Partition) {
	old := At(h.Topics[p.Topic].Former, p.Index)
	was, x := &g.Partition(old).owner, g.Partition(p)
	if was.reader != reader || x.owner.reader == reader {
		return
	}
	heir := h.Readers[reader].consumerProtocol()
	if heir {
		x.skips.heirs = append(x.skips.heirs, reader)
	}
	if x.owner.reader != noOwner { // the other member learned of the new topic first
		return
	}
	h.Checkers.Owners.Released(g.Key(old), reader, h.Event())
	if !heir {
		h.Checkers.Owners.Assigned(g.Key(p), reader, was.generation, h.Event())
	}
	g.addPausedTime(h.Now())
	x.owner, was.reader = *was, noOwner
	if !x.owner.killed {
		g.Unowned--
	}
	g.ownersChanged(h.Now(), h.Faults)
}

func (c *carryOver) isCarried(offset int64) bool {
	return slices.Contains(c.vouched, offset) || slices.ContainsFunc(c.carried, func(x carried) bool { return x.at == offset })
}

// committed records that a member commits its position, from which other members may continue.
func (c *carryOver) committed(reader int32, offset int64) {
	if slices.Contains(c.carried, carried{reader, offset}) && !slices.Contains(c.vouched, offset) {
		c.vouched = append(c.vouched, offset)
	}
}

func (c *carryOver) dropCarried(reader int32) {
	c.carried = slices.DeleteFunc(c.carried, func(x carried) bool { return x.reader == reader })
}

// IsCarried reports whether an offset is a position from a deleted topic of the same name.
func (x *GroupPartition) IsCarried(offset int64) bool { return x.skips.isCarried(offset) }

// CarriedTo is the highest such position that a member has now; 0 if there is none.
func (x *GroupPartition) CarriedTo() (at int64) {
	for _, c := range x.skips.carried {
		at = max(at, c.at)
	}
	return at
}
