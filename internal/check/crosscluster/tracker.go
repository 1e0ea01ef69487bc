// Package crosscluster accounts for every record across several clusters: which clusters hold it, and which groups have
// received it from any of them. Each cluster's own history checks that cluster's logs. The package trusts no position, offset
// sync or checkpoint of a mirror, and decides no verdict.
//
// It keeps ranges of records. Their number grows with the faults, and with whatever interrupts the offsets of a mirrored
// log: transaction markers, compaction, or a second writer.
package crosscluster

import (
	"cmp"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Tracker follows one run.
type Tracker struct {
	Clusters  []*Cluster
	Mirrors   []*Mirror
	Failovers []*Failover
	// Overflowed is set once there are more than piecesMax ranges. The tracker has then stopped, and its figures prove nothing.
	Overflowed bool

	logs   []*log // by number
	groups []*group
	// aborted has the records of aborted transactions, and compacted those that a reader has found removed.
	aborted, compacted set
	scratch            []span
}

// piecesMax is about 100 MB of ranges.
const piecesMax = 4_000_000

// Cluster takes the observations of one cluster.
type Cluster struct {
	*history.History
	tracker *Tracker
	logs    [][]*log
	groups  []*group // by the history's numbers; nil for a group whose records all stay in this cluster
	// open has, by producer, the acknowledged records of the transaction that has not ended.
	open map[int32]*transaction
	// Left is set while the last failover that concerned the cluster has taken clients away.
	Left bool
}

type transaction struct {
	ids        []span
	committing bool
}

// Read is a run of consecutive records of one batch that a reader has fetched.
type Read = history.Delivery

func offsetsOf(r *Read) span { return span{r.Offset, r.Offset + int64(r.Count)} }

// New returns the tracker of a plan, given the histories of its clusters.
func New(p *plan.Plan, histories []*history.History) *Tracker {
	t := &Tracker{aborted: set{}, compacted: set{}}
	for _, h := range histories {
		c := &Cluster{History: h, tracker: t, logs: make([][]*log, len(h.Topics)), open: map[int32]*transaction{}}
		for topic := range h.Topics {
			for index := range h.Topics[topic].Partitions {
				at := history.At(topic, index)
				l := &log{Partition: h.Partition(at), cluster: c, at: at, number: int64(len(t.logs))}
				l.acked, l.sent, l.placed = set{}, map[lin.BatchID][]span{}, map[lin.BatchID]bool{}
				c.logs[topic] = append(c.logs[topic], l)
				t.logs = append(t.logs, l)
			}
		}
		t.Clusters = append(t.Clusters, c)
	}
	for i := range p.Mirrors {
		t.Mirrors = append(t.Mirrors, newMirror(t, &p.Mirrors[i]))
	}
	t.addGroups()
	return t
}

func (c *Cluster) log(at lin.Partition) *log {
	l := c.logs[at.Topic][at.Index]
	l.followTruncation()
	return l
}

// Acked records the acknowledgement of a batch of the workload.
func (c *Cluster) Acked(b *history.Batch, ack history.Ack) {
	l := c.log(b.Partition)
	switch {
	case c.tracker.Overflowed:
	case ack.Overruled || l.topic().NoAcks:
		l.unplaced += int64(b.Count)
	case ack.Base >= 0:
		ids := c.addAcked(l, span{ack.Base, ack.Base + int64(b.Count)})
		if open := c.open[b.Producer]; open != nil {
			open.ids = append(open.ids, ids...)
		}
	}
}

func (c *Cluster) addAcked(l *log, offsets span) []span {
	t := c.tracker
	l.noteAck(offsets, c.Now())
	t.scratch = l.appendOwnIDs(t.scratch[:0], offsets, len(l.truncations), clock.Never)
	for _, ids := range t.scratch {
		l.acked.add(ids)
	}
	return t.scratch
}

// TransactionBegun ends the producer's previous transaction, which is aborted unless the producer had asked to commit it.
func (c *Cluster) TransactionBegun(producer int32) {
	if before := c.open[producer]; before != nil {
		before.addUnlessCommitting(c.tracker.aborted)
	}
	c.open[producer] = new(transaction)
}

// TransactionEnding records which outcome a producer has asked for, or has got.
func (c *Cluster) TransactionEnding(producer int32, commit bool) {
	if open := c.open[producer]; open != nil {
		open.committing = commit
	}
}

func (x *transaction) addUnlessCommitting(to set) {
	for i := 0; i < len(x.ids) && !x.committing; i++ {
		to.add(x.ids[i])
	}
}

// uncommitted has the records of transactions that are aborted or still open.
func (t *Tracker) uncommitted() set {
	all := set{}
	all.addAll(t.aborted)
	for _, c := range t.Clusters {
		for _, open := range c.open {
			open.addUnlessCommitting(all)
		}
	}
	return all
}

// noteGap records the offsets that a reader has passed without a jump. Only in a compacted log did they hold records.
func (t *Tracker) noteGap(l *log, gap span) {
	if l.topic().Compacted && gap.length() > 0 && !t.Overflowed {
		for _, ids := range l.appendIDs(nil, gap, clock.Never) {
			t.compacted.add(ids)
		}
	}
}

// update follows what the histories have learned by themselves.
func (t *Tracker) update() {
	pieces := t.aborted.pieces() + t.compacted.pieces()
	for _, l := range t.logs {
		l.followTruncation()
		if l.topic().NoAcks {
			l.placeUnacknowledged()
		}
		pieces += len(l.copies) + len(l.sent) + l.acked.pieces()
	}
	for _, g := range t.groups {
		pieces += g.received.pieces()
	}
	t.Overflowed = t.Overflowed || pieces > piecesMax
}

// placeUnacknowledged takes whatever a log with acks=0 holds for acknowledged.
func (l *log) placeUnacknowledged() {
	fresh := span{l.Preloaded.End, max(l.AckedEnd, l.SeenEnd)}
	if len(l.acks) > 0 {
		fresh.from = l.acks[len(l.acks)-1].offsets.to
	}
	for _, ids := range l.appendIDs(nil, fresh, clock.Never) {
		if l.cluster.tracker.originOf(ids.from) == l {
			l.unplaced -= ids.length() - l.acked.add(ids)
		}
	}
	if fresh.length() > 0 {
		l.noteAck(fresh, l.cluster.Now())
	}
}

func (t *Tracker) originOf(id int64) *log { return t.logs[id>>(offsetBits+truncationBits)] }

// allAcked has the acknowledged records of all logs, and the history that new mirrors must copy.
func (t *Tracker) allAcked() set {
	all := set{}
	for _, l := range t.logs {
		all.addAll(l.originals())
	}
	return all
}

// ackedDuring is the time from the first acknowledgement of some records to the last; the zero Span without any.
func (t *Tracker) ackedDuring(records set) (during history.Span) {
	for _, list := range records {
		origin := t.originOf(list[0].from)
		first, last := origin.ackedAt(list[0].from), origin.ackedAt(list[len(list)-1].to-1)
		during = history.Span{From: min(cmp.Or(during.From, first), first), To: max(during.To, last)}
	}
	return during
}
