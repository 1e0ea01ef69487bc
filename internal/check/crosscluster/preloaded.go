package crosscluster

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// A topic's history is owed to the target of a new mirror, as acknowledged records are. It is owed to no group.

// oweHistory gives ids to the log's history.
func (l *log) oweHistory() {
	for _, ids := range l.appendOwnIDs(nil, span{0, l.Preloaded.End}, 0, clock.Never) {
		l.owedHistory = ids
	}
}

// forgetHistoryBelow leaves out the history that retention has deleted before a mirror began.
func (l *log) forgetHistoryBelow(offset int64) {
	l.owedHistory.from = min(l.owedHistory.from&^offsetMax|offset, l.owedHistory.to)
}

// originals has the log's acknowledged records, and the history that it owes.
func (l *log) originals() set {
	if l.owedHistory.length() == 0 {
		return l.acked
	}
	all := set{}
	all.add(l.owedHistory)
	all.addAll(l.acked)
	return all
}

// writtenAt is when the record at an offset was acknowledged, or about when a record of the history was written.
func (l *log) writtenAt(offset int64) clock.Instant {
	if offset >= l.Preloaded.End {
		return l.acks.of(offset)
	}
	newer := 1 - float64(offset)/float64(l.Preloaded.Records)
	age := l.cluster.Plan.Topics[l.at.Topic].InitialHistory().Age
	return history.Origin.Add(-time.Duration(newer * float64(age)))
}

// receiveHistory takes the copies of history from some ids that a group has received, and returns the rest. Those copies count only
// if they are read again: the group had passed their originals before it failed over.
func (t *Tracker) receiveHistory(g *group, ids span) span {
	old := ids.within(t.originOf(ids.from).owedHistory)
	if old.length() == 0 {
		return ids
	}
	if g.move != nil {
		copies := set{}
		copies.add(old)
		again := copies.and(g.declined).count()
		g.redelivered += again
		g.move.Redelivered += again
	}
	return span{old.to, ids.to}
}

// OwesHistory reports whether the mirror has history left to copy.
func (m *Mirror) OwesHistory() bool {
	for _, f := range m.flows {
		if f.position() < f.source.Preloaded.End {
			return true
		}
	}
	return false
}

// withOwedHistory adds the partitions that hold only history to those that the cluster's checker has seen writes to.
func (c *Cluster) withOwedHistory(written []lin.PartitionLoss) []lin.PartitionLoss {
	all := slices.Clip(written)
	for _, l := range slices.Concat(c.logs...) {
		if l.owedHistory.length() > 0 && !slices.ContainsFunc(written, func(p lin.PartitionLoss) bool { return p.Name == l.at }) {
			all = append(all, lin.PartitionLoss{Name: l.at})
		}
	}
	return all
}
