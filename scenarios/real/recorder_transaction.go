package real

import (
	"encoding/binary"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
	"github.com/twmb/franz-go/pkg/kgo"
)

// passage is a range of offsets that a read_committed reader has moved over without receiving a record.
type passage struct {
	reader   int32
	from, to int64
}

// markerOf reads the end of a transaction: the key is a version and the type, 1 for a commit.
func markerOf(r *kgo.Record) lin.Marker {
	return lin.Marker{ProducerID: r.ProducerID, Epoch: r.ProducerEpoch, Commit: len(r.Key) >= 4 && binary.BigEndian.Uint16(r.Key[2:]) == 1}
}

// arrives records that a reader is at an offset, coming from another. franz-go does not show what it drops as aborted,
// but nothing else may be missing on the way: the final read finds out what was there. A member that has just been
// assigned the partition continues at its group's commit, and so behind nothing that the group has not read.
func (l *recorder) arrives(r *reader, p lin.Partition, from, offset int64) {
	if r.shares {
		return // it has no position
	}
	assigned := from < 0
	if assigned && r.earliest {
		from = max(l.GroupOf(r.number).Partition(p).Reached(), l.Partition(p).LogStart)
	}
	if assigned {
		l.Positioned(r.number, p, offset, history.FromReset)
	}
	// In a compacted topic a gap does not show that records were aborted.
	if r.committed && from >= 0 && from < offset && !l.Topics[p.Topic].Compacted && (l.guest || l.Scenario.Transactional(l.Topics[p.Topic].Name)) {
		l.withheld[p] = append(l.withheld[p], passage{r.number, from, offset})
		l.Passed(r.number, p, history.Offsets{From: from, To: offset})
		l.Positioned(r.number, p, offset, history.FromOther)
	}
}

// checkWithheld checks a record of the final read against the readers that moved over it.
func (l *recorder) checkWithheld(d *delivery) {
	for _, w := range l.withheld[d.at] {
		if w.from <= d.offset && d.offset < w.to {
			l.Checkers.Transactions.Withheld(w.reader, d.at, d.id, d.offset, l.Event())
		}
	}
}

// marked records that a reader has reached the end of a transaction.
func (l *recorder) marked(r *reader, p lin.Partition, from int64, record *kgo.Record) {
	defer l.observe()()
	l.arrives(r, p, from, record.Offset)
	l.MarkerRead(history.Marker{Marker: markerOf(record), Reader: r.number, Partition: p, Offset: record.Offset, Fetched: l.Now(), Seen: seenOf(record), FinalRead: r.auditor})
}

func transactionOf(first lin.BatchID) history.Transaction {
	return history.Transaction{Producer: producerOf(first), First: first}
}

// begun records that a producer begins a transaction with a record.
func (l *recorder) begun(first lin.BatchID) {
	defer l.observe()()
	l.TransactionBegun(transactionOf(first))
}

// commitAsked records that a producer is about to request a commit.
func (l *recorder) commitAsked(first lin.BatchID) {
	defer l.observe()()
	l.TransactionEnding(transactionOf(first), true)
}

// ended records that a producer knows the outcome of its transaction.
func (l *recorder) ended(first lin.BatchID, commit bool) {
	defer l.observe()()
	l.TransactionEnded(transactionOf(first), commit)
}

// copy records that a record is about to be sent that is the copy of another.
func (l *recorder) copy(r *reader, id lin.BatchID, from lin.Partition, offset int64) {
	defer l.observe()()
	l.Checkers.Copies.Sent(l.GroupOf(r.number).Number, id, []lin.Copy{{From: from, Offset: offset, Count: 1}})
}

type groupPartition struct {
	group string
	at    lin.Partition
}

// copiersCommitted records the committed offsets of the groups that copy.
func (l *recorder) copiersCommitted(offsets map[groupPartition]int64) {
	defer l.observe()()
	for key, offset := range offsets {
		l.SetCommitted(l.Group(key.group).Key(key.at), offset)
	}
	l.committedKnown = true
}
