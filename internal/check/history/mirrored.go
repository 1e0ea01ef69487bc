package history

import (
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// The checkers of a cluster see what a mirror writes there. The counts, latencies and stalls are those of the workload alone.

// CopySent is Sent for a mirror's batch.
func (h *History) CopySent(b *Batch) {
	h.Sent(b)
	h.Counts.Offered -= int64(b.Count)
}

// CopyAcked is Acked for a mirror's batch.
func (h *History) CopyAcked(b *Batch, ack Ack) {
	h.checkAck(h.Partition(b.Partition), b, ack)
	if !ack.Overruled && ack.Base >= 0 {
		h.Appended(b.Partition, ack.Base+int64(b.Count))
	}
}

// CopyGivenUp records that a mirror's batch will get no acknowledgement.
func (h *History) CopyGivenUp(b *Batch, definite bool) {
	h.giveUp(b, Failure{Definite: definite, Late: true})
}

// SyncSent records that a mirror is about to commit an offset for a group.
func (h *History) SyncSent(g *Group, c Commit) { h.commitSent(g, c) }

// SyncReturned records the outcome of a commit from outside the group, as CommitReturned does.
func (h *History) SyncReturned(g *Group, c Commit, outcome lin.Verdict) {
	h.noteCommitFromOutside(g)
	h.commitReturned(g, c, outcome)
}

// Retained counts a partition's history and acknowledged records, without those that retention or an operator has deleted.
func (p *Partition) Retained() int64 { return max(0, p.Preloaded.End+p.sent.acked-p.LogStart) }
