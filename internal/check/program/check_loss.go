package program

import (
	"cmp"
	"fmt"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// positionEntry says that a record is stored at an offset, or was acknowledged at it.
type positionEntry struct {
	offset         int64
	content        uint64
	producer       int64 // stored: see stored.producer
	partition      uint32
	epoch          int32  // stored
	transaction    uint32 // acked
	acked          bool
	reusesSequence bool    // acked
	preview        preview // acked
}

func comparePositions(a, b positionEntry) int {
	if a.partition != b.partition || a.offset != b.offset {
		return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
	}
	return compareBools(a.acked, b.acked)
}

// compareBools puts false first.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// checkPositions walks through the logs. It looks for each acknowledged record at its offset, and shows each stored one
// to the groups that read its partition.
func (r *report) checkPositions(lost *tally) []*groupRead {
	reads, sweeps := r.newGroupReads()
	last := positionEntry{offset: -1} // the last stored record
	for e := range r.positions.Sorted() {
		p := r.topics.partitions[e.partition]
		if !e.acked {
			if last = e; p.log.read && r.stateOf(p, e.producer, e.offset) == transactionCommitted {
				for _, s := range sweeps[p] {
					s.visit(e.offset, e.epoch)
				}
			}
			continue
		}
		how := ""
		switch occupied := last.partition == e.partition && last.offset == e.offset; {
		case !p.log.read || !occupied && e.offset < p.log.start:
			r.out.Unverified++
		case e.offset >= p.log.end:
			how = fmt.Sprintf("the log ends at %d", p.log.end)
		case !occupied && p.log.offsets < p.log.end-p.log.start: // compaction
			r.out.Unverified++
		case !occupied || last.content != e.content:
			how = "another record is there"
		case e.transaction > 0 && r.transactions.states[e.transaction] == transactionCommitted && r.stateOf(p, last.producer, e.offset) == transactionAborted:
			how = "its transaction was committed for the program, and is aborted in the log"
		}
		// The program expects nothing of a transaction that it has not committed.
		if how != "" && r.transactions.states[e.transaction] == transactionCommitted {
			r.addLoss(lost, p, e.reusesSequence, 1, func() string { return fmt.Sprintf("%s at %s offset %d: %s", e.preview, p, e.offset, how) })
		}
	}
	return reads
}

// addLoss counts lost records, and notes how they were sent.
func (r *report) addLoss(lost *tally, p *partition, reusedSequence bool, n int64, example func() string) {
	if reusedSequence {
		r.lostToSequence.add(n, example)
		return
	}
	lost.add(n, example)
	switch p.acks {
	case 0:
		r.lostWithAcks0 = true
	case 1:
		r.lostWithAcks1 = true
	}
}

func (r *report) reportLoss(lost *tally) {
	out := r.out
	if out.Lost = new(lost.count + r.lostToSequence.count); *out.Lost == 0 && out.Unverified > 0 && out.Unverified == out.Acked {
		out.Lost = nil
	}
	if out.Unverified > 0 && r.finalReadErr == nil {
		r.notChecked("%s of the program: deletion, retention or compaction came before the final read.",
			plural.Of(out.Unverified, "acknowledged record"))
	}
	cause := "It used acks=all, so the cluster has lost them: look at the topic's min.insync.replicas, replication.factor and unclean.leader.election.enable."
	switch {
	case r.lostWithAcks0:
		cause = "With acks=0 the client reports success without a response from the broker. Use acks=all."
	case r.lostWithAcks1:
		cause = "With acks=1 the leader acknowledges before its followers have the record, and a new leader may not have it. Use acks=all."
	}
	r.find(reports.FindingLost, failsIf(!r.config.Expect.AllowLoss), lost, "the program lost %s: acknowledged, and not in the log. %s",
		plural.Of(lost.count, "record"), cause)
	r.find(reports.FindingSequenceReused, failsIf(!r.config.Expect.AllowLoss), &r.lostToSequence,
		"the program lost %s: the client reused a sequence number for different records, and the broker dropped them as duplicates. "+
			"That is a bug in the client library's idempotent producer.", plural.Of(r.lostToSequence.count, "record"))
}
