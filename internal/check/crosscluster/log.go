package crosscluster

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// log is one partition of one cluster. It knows which record stands at each offset.
type log struct {
	*history.Partition
	cluster *Cluster
	at      lin.Partition
	number  int64
	inflows []*flow

	acked    set   // what producers wrote here
	unplaced int64 // acknowledged records that have no offset
	// owedHistory has the ids of the history that a new mirror must copy.
	owedHistory span
	// truncations is in the order of time. An offset that was cut off has another id when it is written again.
	truncations []history.Truncation
	copies      []copied // by offset
	// sent has the ids in each batch of a mirror that may still turn up at an unknown offset.
	sent map[lin.BatchID][]span
	acks ackTimes
	// cutAcks has the acks as they were before each truncation.
	cutAcks []ackTimes
	// resent counts the copies that stand here twice because their batch was retried, which the cluster's checker counts too.
	resent int64
	placed map[lin.BatchID]bool // of sent
}

// copied is a stretch of a log that a mirror wrote.
type copied struct {
	offsets span
	firstID int64
}

// ackTimes is in the order of offsets.
type ackTimes []ackTime

type ackTime struct {
	offsets span
	at      clock.Instant
}

// ackTimesMax bounds the acknowledgements whose time a log keeps. The times of older ones are interpolated.
const ackTimesMax = 512

var everything = span{0, offsetMax}

func (l *log) name() string { return l.cluster.Plan.Qualified(l.cluster.Name(l.at)) }

func (l *log) topic() *history.Topic { return &l.cluster.Topics[l.at.Topic] }

// followTruncation must precede every use of the log.
func (l *log) followTruncation() {
	cut := l.Truncation
	if cut.At == 0 || len(l.truncations) > 0 && l.truncations[len(l.truncations)-1] == cut {
		return
	}
	l.truncations = append(l.truncations, cut)
	l.cutAcks = append(l.cutAcks, slices.Clone(l.acks))
	l.acks = slices.DeleteFunc(l.acks, func(a ackTime) bool { return a.offsets.from >= cut.From })
	l.copies = slices.DeleteFunc(l.copies, func(c copied) bool { return c.offsets.from >= cut.From })
	if last := len(l.copies) - 1; last >= 0 {
		l.copies[last].offsets.to = min(l.copies[last].offsets.to, cut.From)
	}
}

// appendIDs adds the ids of the records that stood at some offsets at an instant.
func (l *log) appendIDs(ids []span, offsets span, then clock.Instant) []span {
	for _, c := range l.copies[l.firstCopyBehind(offsets.from):] {
		common := c.offsets.within(offsets)
		if common.length() == 0 {
			break
		}
		ids = l.appendOwnIDs(ids, span{offsets.from, common.from}, len(l.truncations), then)
		first := c.firstID + common.from - c.offsets.from
		ids = append(ids, span{first, first + common.length()})
		offsets.from = common.to
	}
	return l.appendOwnIDs(ids, offsets, len(l.truncations), then)
}

func (l *log) firstCopyBehind(offset int64) int {
	return sort.Search(len(l.copies), func(i int) bool { return l.copies[i].offsets.to > offset })
}

// appendOwnIDs is appendIDs for originals, with regard to the first truncations only.
func (l *log) appendOwnIDs(ids []span, offsets span, truncations int, then clock.Instant) []span {
	if truncations > 0 && offsets.length() > 0 {
		cut := l.truncations[truncations-1]
		if cut.At > then {
			cut.From = offsetMax
		}
		ids = l.appendOwnIDs(ids, offsets.within(span{0, cut.From}), truncations-1, then)
		offsets.from = max(offsets.from, cut.From)
	}
	if offsets.length() == 0 {
		return ids
	}
	prefix := (l.number<<truncationBits | int64(min(truncations, truncationsMax))) << offsetBits
	return append(ids, span{prefix | offsets.from, prefix | offsets.to})
}

// contents has the ids at some offsets now, also of offsets that hold no acknowledged record.
func (l *log) contents(offsets span) set {
	ids := l.appendIDs(nil, offsets, clock.Never)
	slices.SortFunc(ids, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	all := set{}
	for _, s := range ids {
		all.add(s)
	}
	return all
}

// place records where a mirror's batch stands, unless that is known.
func (l *log) place(batch lin.BatchID, offset int64) {
	at := l.firstCopyBehind(offset)
	if at < len(l.copies) && l.copies[at].offsets.from <= offset {
		return
	}
	again := l.placed[batch]
	l.placed[batch] = true
	for _, s := range l.sent[batch] {
		if again {
			l.resent += s.length()
		}
		if at > 0 && l.copies[at-1].offsets.to == offset && l.copies[at-1].firstID+l.copies[at-1].offsets.length() == s.from {
			l.copies[at-1].offsets.to += s.length()
		} else {
			l.copies = slices.Insert(l.copies, at, copied{span{offset, offset + s.length()}, s.from})
			at++
		}
		offset += s.length()
	}
}

// observe learns from a reader where a batch stands, which the mirror may learn later or never.
func (l *log) observe(r *Read) {
	if _, open := l.sent[r.Batch]; open && r.Fetched >= l.Truncation.At {
		l.place(r.Batch, r.Offset-int64(r.FirstIndex))
	}
}

// repeats counts the copies of records that the log holds already.
func (l *log) repeats() (records int64) {
	all := set{}
	for _, c := range l.copies {
		records += all.add(span{c.firstID, c.firstID + c.offsets.length()})
	}
	return records
}

func (l *log) noteAck(offsets span, now clock.Instant) {
	if len(l.acks) == ackTimesMax {
		for i := range ackTimesMax / 4 {
			l.acks[i] = l.acks[2*i]
		}
		l.acks = slices.Delete(l.acks, ackTimesMax/4, ackTimesMax/2)
	}
	if len(l.acks) == 0 || l.acks[len(l.acks)-1].offsets.to <= offsets.from {
		l.acks = append(l.acks, ackTime{offsets, now})
	}
}

// of is when the record at an offset was acknowledged.
func (acks ackTimes) of(offset int64) clock.Instant {
	i := sort.Search(len(acks), func(i int) bool { return acks[i].offsets.to > offset })
	switch {
	case len(acks) == 0:
		return history.Origin
	case i == len(acks):
		return acks[i-1].at
	case i == 0 || acks[i].offsets.from <= offset:
		return acks[i].at
	}
	before, after := acks[i-1], acks[i]
	each := after.at.Sub(before.at) / time.Duration(after.offsets.from-before.offsets.to+1)
	return before.at.Add(each * time.Duration(offset-before.offsets.to+1))
}

// ackedAt is the same for the id of one of the log's originals, which may have been cut off since.
func (l *log) ackedAt(id int64) clock.Instant {
	if truncations := int(id >> offsetBits & truncationsMax); truncations < len(l.cutAcks) && id >= l.owedHistory.to {
		return l.cutAcks[truncations].of(id & offsetMax)
	}
	return l.writtenAt(id & offsetMax)
}
