package program

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/system/extsort"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// A record has no id on the wire, so a duplicate is a record with the same key, value and headers as another. A program
// may send such records on purpose, as heartbeats are. So a second send counts as a copy only with evidence:
//
//   - It is a certain retry if it has the timestamp of an earlier send that was not acknowledged.
//   - It is a likely retry if an earlier send was not acknowledged, or not in time.
//   - It is a likely resend if the process that sent the earlier one has ended, or has fetched its input again.
//
// The likely ones count unless the topic shows that the program repeats records on purpose: some process has sent one
// again after a prompt acknowledgement.

// contentEntry is a send or a stored record, sorted so that all with the same content come together, sends first.
type contentEntry struct {
	content   uint64
	order     uint64 // the sequence of a send, the offset of a stored record
	producer  int64  // stored: see stored.producer
	topic     uint32
	partition uint32
	stored    bool
	preview   preview
	send
}

type send struct {
	conn, concluded, overtakenAt               uint64 // in the checker's sequence
	createdMillis, sentMillis, concludedMillis int64
	process, rewinds, transaction              uint32
	outcome                                    outcome
	offset                                     int64 // if it was acknowledged
	idempotent, reusesSequence                 bool
}

func compareContents(a, b contentEntry) int {
	if a.content != b.content {
		return cmp.Compare(a.content, b.content)
	}
	return cmp.Or(cmp.Compare(a.topic, b.topic), compareBools(a.stored, b.stored), cmp.Compare(a.order, b.order), cmp.Compare(a.partition, b.partition))
}

// copies is what is known of one content of one topic.
type copies struct {
	first, last contentEntry // sends
	sends       int64
	acked       int64 // with an offset or without
	assumed     int64

	inFlight    []send          // unacknowledged in the end, but the program did not know that yet
	byTimestamp map[int64]int64 // unacknowledged sends that no certain retry has followed
	unanswered  int64           // unacknowledged sends that no retry has followed

	certain, likely, resent int64
	notIdempotent           bool // some send was not

	stored int64
	places []contentEntry // the first stored copies
}

// topicCopies sums up the contents of a topic.
type topicCopies struct {
	certain, likely, likelyResent tally
	renumbered                    tally // certain retries of an idempotent producer
	identical                     int64
	undecided                     int64 // of likely, those sent without idempotence
	onPurpose                     bool
	reordered                     tally
}

const (
	// retryGapMillis is the shortest timeout after which a program is assumed to send a record again.
	retryGapMillis = 100
	// lateAckMillis is the time after which an acknowledgement may meet a client that has timed out, as after a pause.
	lateAckMillis = 1000
	// unacknowledgedMax bounds what is remembered of one content.
	unacknowledgedMax = 1 << 16
)

func (r *report) checkContents(lost *tally) {
	topics := make([]topicCopies, len(r.topics.all))
	order := extsort.New(compareOrders, extsort.Options{})
	defer order.Close()
	r.out.Failed = new(int64)
	var g copies
	var key contentEntry
	for e := range r.contents.Sorted() {
		if e.content != key.content || e.topic != key.topic {
			r.countCopies(&g, topics, lost, order)
			g, key = copies{places: g.places[:0]}, e
		}
		state := r.transactions.states[e.transaction]
		switch {
		case !e.stored && (state == transactionCommitted || state == transactionCommitting):
			r.classifySend(&g, &e, &topics[e.topic])
			if state == transactionCommitted {
				r.countDeletedCopy(&g, e)
			}
		case e.stored && r.stateOf(r.topics.partitions[e.partition], e.producer, int64(e.order)) == transactionCommitted:
			if g.stored++; len(g.places) < examplesMax {
				g.places = append(g.places, e)
			}
		}
	}
	r.countCopies(&g, topics, lost, order)
	r.checkOrder(order, topics)
	r.sortErr = cmp.Or(r.sortErr, order.Err())
	r.reportCopies(topics)
}

// countDeletedCopy counts an acknowledged copy that is gone from the start of its log: Kafka Streams deletes what it has
// read of a repartition topic.
func (r *report) countDeletedCopy(g *copies, e contentEntry) {
	log := &r.topics.partitions[e.partition].log
	e.order = uint64(e.offset)
	known := slices.ContainsFunc(g.places, func(o contentEntry) bool { return o.partition == e.partition && o.order == e.order })
	if e.outcome != acknowledged || !log.read || e.offset >= log.start || known {
		return
	}
	g.stored++
	if len(g.places) < examplesMax {
		g.places = append(g.places, e)
	}
}

func (r *report) classifySend(g *copies, e *contentEntry, topic *topicCopies) {
	for len(g.inFlight) > 0 && (g.inFlight[0].concluded < e.order || g.inFlight[0].conn != e.conn) {
		if g.byTimestamp == nil {
			g.byTimestamp = map[int64]int64{}
		}
		if len(g.byTimestamp) < unacknowledgedMax {
			g.byTimestamp[g.inFlight[0].createdMillis]++
		}
		g.inFlight, g.unanswered = g.inFlight[1:], g.unanswered+1
	}
	previous := &g.last
	sender := r.processes[previous.process]
	switch {
	case g.sends == 0:
		g.first = *e
	case previous.process != e.process && sender.ending != 0 && sender.endedSequence < e.order:
		g.resent++
	case previous.process != e.process: // two instances may well send the same
	case e.createdMillis > 0 && g.byTimestamp[e.createdMillis] > 0:
		if g.byTimestamp[e.createdMillis]--; g.byTimestamp[e.createdMillis] == 0 {
			delete(g.byTimestamp, e.createdMillis)
		}
		g.certain, g.unanswered = g.certain+1, max(0, g.unanswered-1)
	case e.wasDeduplicated(previous):
		g.certain++
	case g.unanswered > 0:
		g.likely, g.unanswered = g.likely+1, g.unanswered-1
	case r.timedOut(previous, e):
		g.likely++
	case previous.rewinds != e.rewinds:
		g.resent++
	default:
		topic.onPurpose = true
	}
	switch e.outcome {
	case unacknowledged:
		if len(g.inFlight) < unacknowledgedMax {
			g.inFlight = append(g.inFlight, e.send)
		}
	case assumed:
		g.acked, g.assumed = g.acked+1, g.assumed+1
	default:
		g.acked++
	}
	g.sends, g.last, g.notIdempotent = g.sends+1, *e, g.notIdempotent || !e.idempotent
}

// wasDeduplicated reports whether the broker has recognized a send as a retry of an earlier one.
func (e *contentEntry) wasDeduplicated(earlier *contentEntry) bool {
	bothAcknowledged := e.outcome == acknowledged && earlier.outcome == acknowledged
	return e.idempotent && bothAcknowledged && e.partition == earlier.partition && e.offset == earlier.offset
}

// timedOut reports whether the program may have given up on a send before its acknowledgement arrived.
func (r *report) timedOut(earlier, later *contentEntry) bool {
	sentWhileWaiting := later.sentMillis-earlier.sentMillis >= retryGapMillis && later.sentMillis < earlier.concludedMillis
	createdWhileWaiting := r.duringRun(earlier.createdMillis) && later.createdMillis-earlier.createdMillis >= retryGapMillis &&
		later.createdMillis < earlier.concludedMillis
	isSameRecord := r.duringRun(earlier.createdMillis) && later.createdMillis == earlier.createdMillis
	wasLate := earlier.concludedMillis-earlier.sentMillis >= lateAckMillis
	reconnected := (isSameRecord || wasLate) && later.conn > earlier.concluded
	return sentWhileWaiting || createdWhileWaiting || reconnected
}

func (r *report) countCopies(g *copies, topics []topicCopies, lost *tally, order extsort.Sorter[orderEntry]) {
	if g.sends == 0 {
		return // another client's record
	}
	p, topic := r.topics.partitions[g.first.partition], &topics[g.first.topic]
	stored := min(g.stored, g.sends)
	if missing := min(g.assumed, g.acked-stored); missing > 0 && p.log.complete() && p.topic.read {
		r.addLoss(lost, p, g.last.reusesSequence, missing, func() string { return fmt.Sprintf("%s, sent to %s", g.first.preview, p) })
	} else if missing > 0 {
		r.out.Unverified += missing
	}
	intended := g.sends - g.certain - g.likely - g.resent
	if g.acked == 0 && stored == 0 && p.log.complete() {
		*r.out.Failed += intended
	}
	example := func() string {
		var places []string
		for _, e := range g.places {
			places = append(places, fmt.Sprintf("%s offset %d", r.topics.partitions[e.partition], e.order))
		}
		return fmt.Sprintf("%s at %s", g.first.preview, strings.Join(places, " and "))
	}
	certain := max(0, stored-(g.sends-g.certain))
	likely := max(0, stored-(intended+g.resent)) - certain
	resent := max(0, stored-intended) - certain - likely
	if g.notIdempotent {
		topic.certain.add(certain, example)
		topic.likely.add(likely, example)
		topic.undecided += likely
	} else {
		topic.renumbered.add(certain, example)
		resent += likely // the broker drops an idempotent client's own retries, so the application has sent it again
	}
	topic.likelyResent.add(resent, example)
	topic.identical += max(0, min(stored, intended)-1)
	if intended == 1 && stored > 0 && g.first.transaction == 0 && g.places[0].partition == p.index {
		order.Add(orderEntry{partition: p.index, offset: int64(g.places[0].order), sequence: cmp.Or(g.first.overtakenAt, g.first.order),
			firstConn: g.first.conn, lastConn: g.last.conn, retried: g.certain+g.likely > 0, preview: g.first.preview})
	}
}

// orderEntry is the first stored copy of a record that the program has sent.
type orderEntry struct {
	offset              int64
	sequence            uint64 // of its first send
	firstConn, lastConn uint64
	partition           uint32
	retried             bool
	preview             preview
}

func compareOrders(a, b orderEntry) int {
	return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
}

// checkOrder finds retries that landed behind a later record. Only records that shared a connection are compared:
// different producers have no order among them.
func (r *report) checkOrder(order extsort.Sorter[orderEntry], topics []topicCopies) {
	latest := map[uint64]uint64{} // the highest sequence that is stored so far, by connection
	var current *partition
	for e := range order.Sorted() {
		p := r.topics.partitions[e.partition]
		if p != current {
			current = p
			clear(latest)
		}
		if e.retried && max(latest[e.firstConn], latest[e.lastConn]) > e.sequence {
			topics[p.topic.index].reordered.add(1, func() string { return fmt.Sprintf("%s at %s offset %d", e.preview, p, e.offset) })
		}
		latest[e.firstConn], latest[e.lastConn] = max(latest[e.firstConn], e.sequence), max(latest[e.lastConn], e.sequence)
	}
}

func (r *report) reportCopies(topics []topicCopies) {
	var retried, renumbered, resent, reordered tally
	var identical, undecided int64
	for i := range topics {
		t, name := &topics[i], r.topics.all[i].name
		retried.merge(&t.certain)
		renumbered.merge(&t.renumbered)
		identical += t.identical
		if !t.onPurpose {
			retried.merge(&t.likely)
			resent.merge(&t.likelyResent)
			reordered.merge(&t.reordered)
			continue
		}
		identical, undecided = identical+t.likely.count+t.likelyResent.count, undecided+t.undecided
		reordered.merge(&t.reordered)
		if slices.ContainsFunc(r.work, func(w *workCheck) bool { return w.To == name && w.MaxResults == 1 && w.Aggregate == "" }) {
			continue // the check of the work counts these repeats
		}
		r.notChecked("whether the identical records in %s are duplicates: the program also sends equal records when nothing fails. Put a unique id in each record to check this.", name)
	}
	out, expect := r.out, r.config.Expect
	out.Duplicated, out.Reordered, out.Identical = new(retried.count+renumbered.count+resent.count), &reordered.count, &identical
	if undecided > 0 && *out.Duplicated == 0 {
		if out.Duplicated = nil; expect.NoDuplicates {
			r.undecided("up to %s may be duplicates: they followed a failed send, but the program also sends equal records when "+
				"nothing fails", plural.Of(undecided, "record"))
		}
	}
	if out.Acked > 0 && out.Unverified == out.Acked {
		out.Duplicated, out.Reordered, out.Identical = nil, nil, nil
	}
	advice := r.config.Advice.FailOnDuplicate
	if expect.NoDuplicates {
		advice = ""
	}
	r.find(reports.FindingDuplicatedByRetry, failsIf(expect.NoDuplicates), &retried,
		"the program stored %s twice by a retry without idempotence: the broker had stored the first attempt, but the client got no acknowledgement in time. "+
			"Set enable.idempotence=true, and leave retries to the client. %s", plural.Of(retried.count, "record"), advice)
	r.find(reports.FindingDuplicatedByRetry, failsIf(expect.NoDuplicates), &renumbered,
		"the program stored %s twice despite idempotence: the broker did not recognize a retry. That happens on Apache Kafka when a "+
			"restarted leader remembers only the last batch, or a batch has expired, and the client begins a new producer epoch. "+
			"Use a transaction, or let consumers drop duplicates by an id. %s", plural.Of(renumbered.count, "record"), advice)
	r.find(reports.FindingDuplicatedByResend, failsIf(expect.NoDuplicates), &resent,
		"the program stored %s twice by a new send, not by a retry. That follows a restart, a rebalance or a timeout, after which "+
			"a client may also begin a new producer epoch by itself. Idempotence does not cover it: use a transaction, or let "+
			"consumers drop duplicates by an id. %s", plural.Of(resent.count,
			"record"), advice)
	r.find(reports.FindingReordered, failsIf(expect.NoReordering), &reordered,
		"the program stored %s out of order: a retry was stored after records that were sent later. Set enable.idempotence=true, and leave retries to the client.",
		plural.Of(reordered.count, "record"))
}
