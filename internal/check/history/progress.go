package history

import (
	"slices"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// This file records when each client last finished work, and what it has tried since. Package liveness draws the
// conclusions.

// Streak is a run of work that failed, without a success in between. The zero value is none.
type Streak struct {
	Count             int64
	FirstDue, LastDue clock.Instant // of the work
	FailedAt          clock.Instant // the last failure
	Reason            string        // of the last failure, as the application saw it
	Permanent         bool          // a retry cannot cure the last failure
	PermanentFrom     clock.Instant // nor any failure of work that was due since then
	InvalidAt         clock.Instant // the last failure with Failure.Invalid
	PrematureAt       clock.Instant // the last failure with Failure.Premature
}

func (s *Streak) add(due Due, now clock.Instant) {
	if s.Count == 0 || due.At < s.FirstDue {
		s.FirstDue = due.At
	}
	s.Count += int64(due.Count)
	s.LastDue = max(s.LastDue, due.At)
	s.FailedAt = now
}

// Merge adds the failures of another streak, which began later. It leaves Permanent, PermanentFrom and InvalidAt to the caller.
func (s *Streak) Merge(other *Streak) {
	s.Count += other.Count
	s.LastDue, s.PrematureAt = max(s.LastDue, other.LastDue), max(s.PrematureAt, other.PrematureAt)
	if other.FailedAt > s.FailedAt {
		s.FailedAt, s.Reason = other.FailedAt, other.Reason
	}
}

// ProducerProgress is that of one producer, across its restarts.
type ProducerProgress struct {
	AckedAt clock.Instant // the last acknowledgement; 0 without one
	LastDue clock.Instant // of any record that has an outcome
	// StoredDue is when the newest record was due that any reader has received. It is kept for topics with acks=0.
	StoredDue clock.Instant
	// Failing holds the partitions whose last records have failed. The index is -1 for records that never got a partition.
	Failing map[lin.Partition]*Streak

	CommittedAt clock.Instant // the last transaction that committed; 0 without one
	Aborting    Streak        // transactions since then that the application did not mean to abort
	TimedOut    bool          // the last of them outlasted transaction.timeout.ms

	InvalidAt     clock.Instant // the last failure with Failure.Invalid
	InvalidReason string
	PrematureAt   clock.Instant // the last failure with Failure.Premature
	// WaitingSince is when a producer that has arrived was last served in its old cluster; 0 once it has an acknowledgement here.
	WaitingSince clock.Instant

	// Busy is set if it still had records to send, or a transaction to end, when the run ended.
	Busy     bool
	KilledAt clock.Instant // it was killed for good before the end of its load; 0 otherwise
}

// ProducerKilled records that a producer will not run again.
func (h *History) ProducerKilled(number int32) {
	if p := h.Producer(number); p.KilledAt == 0 && h.Now() < h.Producers[number].To {
		p.KilledAt = h.Now()
	}
}

// Producer is the progress of the producer with a number. Those of consumers that copy follow the scenario's producers.
func (h *History) Producer(number int32) *ProducerProgress {
	for int(number) >= len(h.progress) {
		h.progress = append(h.progress, ProducerProgress{})
	}
	return &h.progress[number]
}

// ProducerName is the name of one of the scenario's producers: shop-2.
func (h *History) ProducerName(number int32) string {
	entry := h.Producers[number]
	return entry.Name + "-" + strconv.Itoa(int(number)-slices.Index(h.Producers, entry)+1)
}

func (h *History) noteAcked(b *Batch, now clock.Instant) {
	p := h.Producer(b.Producer)
	p.AckedAt = now
	if p.WaitingSince > 0 {
		h.endMove(&p.WaitingSince, &h.Partition(b.Partition).Produce)
	}
	p.LastDue = max(p.LastDue, b.Due[len(b.Due)-1].At)
	if len(p.Failing) > 0 {
		topic := h.current(b.Partition.Topic)
		delete(p.Failing, At(topic, b.Partition.Index))
		delete(p.Failing, At(topic, -1))
		if h.Topics[topic].Former >= 0 { // they failed before the topic was replaced
			delete(p.Failing, At(h.Topics[topic].Former, b.Partition.Index))
			delete(p.Failing, At(h.Topics[topic].Former, -1))
		}
	}
}

func (h *History) noteStored(d *Delivery) {
	if number := int(d.Batch.Producer()); number < len(h.Producers) && len(d.Due) > 0 {
		p := h.Producer(int32(number))
		p.StoredDue = max(p.StoredDue, d.Due[len(d.Due)-1].At)
	}
}

// ReadWhole reports whether the final read has seen every record that was stored in some topics.
func (h *History) ReadWhole(names []string) bool {
	for number := range h.Topics {
		t := &h.Topics[number]
		if !slices.Contains(names, t.Name) {
			continue
		}
		for index := range t.Partitions {
			if t.Compacted || t.Deleted > 0 || t.Partitions[index].expired || !h.Checkers.Log.Current().IsDrained(At(number, index)) {
				return false
			}
		}
	}
	return true
}

func (h *History) noteFailed(b *Batch, f Failure) {
	p, at := h.Producer(b.Producer), At(h.current(b.Partition.Topic), b.Partition.Index)
	if p.Failing == nil {
		p.Failing = map[lin.Partition]*Streak{}
	}
	if p.Failing[at] == nil {
		p.Failing[at] = new(Streak)
	}
	streak := p.Failing[at]
	for _, due := range b.Due {
		streak.add(due, h.Now())
	}
	if f.Invalid {
		streak.InvalidAt, p.InvalidAt, p.InvalidReason = h.Now(), h.Now(), f.Reason
	}
	if f.Premature {
		streak.PrematureAt, p.PrematureAt = h.Now(), h.Now()
	}
	streak.Reason = f.Reason
	if f.Permanent && !streak.Permanent {
		streak.PermanentFrom = b.Due[0].At
	}
	streak.Permanent = f.Permanent
	p.LastDue = max(p.LastDue, streak.LastDue)
}

// GroupProgress is when a group last got work done; 0 if it never did.
type GroupProgress struct {
	ReadAt      clock.Instant // it read a record for the first time, or again after an operator's reset
	CommittedAt clock.Instant // a committed offset advanced, or a share group accepted or rejected a record
	KilledAt    clock.Instant // its last member was killed for good while it was meant to run
}

// GroupKilled records that no member of a group will run again.
func (h *History) GroupKilled(g *Group) {
	if !g.Presence.Over(h.Now()) {
		g.Progress.KilledAt = h.Now()
	}
	g.Presence = g.Presence.Until(h.Now())
}

// Uncommitted is the work that a group has received from a partition since its last commit there. Since is 0 without any.
type Uncommitted struct {
	Since, Last clock.Instant // the first and the last delivery
	// Rounds counts those since the last heal that came RoundMin or more after the one counted before.
	Rounds int32
	// IsAbandoned is set once auto.offset.reset has moved the group past all of this work.
	IsAbandoned bool

	roundAt clock.Instant
	end     int64
}

// RoundMin separates two rounds of deliveries. A healthy group with Kafka's defaults commits in between.
const RoundMin = 20 * time.Second

func (u *Uncommitted) delivered(end int64, now clock.Instant, f *Faults) {
	if u.Since == 0 {
		u.restart(now)
	}
	if now.Sub(u.roundAt) >= RoundMin {
		if u.roundAt < f.LastHeal() {
			u.Rounds = 0
		}
		u.Rounds++
		u.roundAt = now
	}
	u.Last = now
	u.end = end
	u.IsAbandoned = false
}

func (u *Uncommitted) noteReset(offset int64) { u.IsAbandoned = offset >= u.end }

func (u *Uncommitted) restart(now clock.Instant) { u.Since, u.roundAt, u.Rounds = now, now, 1 }

// UncommittedBy counts the offsets that a consumer group has received and not committed.
func (h *History) UncommittedBy(g *Group) (offsets int64) {
	for at := range h.PartitionsOf(g) {
		if x := g.Partition(at); x.Uncommitted.Since != 0 {
			offsets += max(0, x.Frontier-h.Committed(g.Key(at)))
		}
	}
	return offsets
}

// noteCommitted records a stored offset. One that neither advances nor covers the last delivery finishes no work.
func (h *History) noteCommitted(key lin.OffsetKey, before, offset int64) {
	g := h.Groups[key.Group]
	u := &g.Partition(key.Partition).Uncommitted
	switch {
	case u.Since == 0:
		return
	case offset >= u.end:
		u.Since = 0
	case offset > before:
		u.restart(h.Now())
	default:
		return
	}
	if offset > before {
		g.Progress.CommittedAt = h.Now()
	}
}
