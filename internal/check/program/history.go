package program

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/selector"
)

// recordHistory is all that happened to one source record. Every finding about the record is derived from it.
//
// Two external sorts build the histories, so only one is in memory at a time. The first sort, by id, joins the record
// with its stored results and with the requests that sent them. The second, by offset, joins it with its commit.
type recordHistory struct {
	*pairedEntry
	source  *partition
	fetches []delivery // in order; a seek or a rebalance causes a further fetch
	// commit is the first commit after which no group would get the record again. It is nil if none was observed.
	commit *commitRange
}

// carriedID is the id of a source record, in a record that the program sends.
type carriedID struct {
	work        uint32
	id, content uint64
	isResult    bool // otherwise the record goes to a topic that the work does not name, such as a retry topic
}

// attempt is one request's try to store a record that carries an id.
type attempt struct {
	process, transaction uint32
	sent                 uint64 // the checker's sequence when the program sent the batch; 0 for a request to a sink
	concluded            uint64 // the checker's sequence when the program learned the outcome
	outcome              outcome
	errorCode            int16
	isResult             bool
	isOutside            bool // it is a request to a sink, which no transaction of Kafka can hold
}

// carriedIDs finds the ids in a record that the program sends.
func (c *Checker) carriedIDs(r *record.Record, to *topic) (ids []carriedID) {
	r = c.decode(r)
	for i, w := range c.work {
		if w.To == "" || w.Aggregate != "" || to.name == w.From && !slices.Contains(c.config.Loaded, w.From) {
			continue
		}
		output := w.outputOf(to.name)
		id, found := w.resultID(r, output)
		if found {
			ids = append(ids, carriedID{work: uint32(i), id: xxh3.Hash(id), content: resultContent(r), isResult: output >= 0})
		}
	}
	return ids
}

// resultID takes the index of the record's topic among the outputs, or -1.
func (w *workCheck) resultID(r *record.Record, output int) (id []byte, found bool) {
	if output >= 0 {
		id, found = w.outputs[output].In.ID(r, selector.Position{})
	}
	if !found && output != 0 && !w.Match.IsPosition() {
		return w.Match.ID(r, selector.Position{}) // a retry or dead-letter record is often the source record as it was
	}
	return id, found
}

func (c *Checker) addAttempts(b *sentBatch, index int, by *Process, concluded uint64) {
	for _, carried := range b.records[index].ids {
		c.results.Add(workEntry{
			work: carried.work, id: carried.id, content: carried.content, partition: b.partition.index, isAttempt: true,
			position: b.baseOffset + int64(index),
			attempt: attempt{
				process: by.index, transaction: b.transaction, sent: b.sequence, concluded: concluded,
				outcome: b.outcome, errorCode: b.errorCode, isResult: carried.isResult,
			},
		})
	}
}

// attempts sums up the attempts of one source record. A result is safe once the program has its acknowledgement, or
// commits its transaction. The times are values of the checker's sequence, and 0 stands for never.
type attempts struct {
	count, safe int64   // of results
	last        attempt // of a result
	first       attempt // the first result that was safe
	firstSafe   uint64
	allSafe     uint64 // when each of the different results was safe
	assumed     bool   // a result was sent with acks=0, so the order of its request and a commit is unknown
	unfenced    bool   // two processes committed a result, and a transaction's offsets had no group generation

	// The record was also stored in topics that the work does not name. These are the first and the last such write.
	firstForward, lastForward forward

	content     uint64 // of the results that are being added; equal results come together
	contentSafe uint64
}

// forward is a safe write of a source record to a topic that the work does not name.
type forward struct {
	partition uint32
	offset    int64
	safe      uint64
}

func (a *attempts) add(e *workEntry, ts *transactions) {
	one, safe := e.attempt, ts.safeAt(&e.attempt)
	if !one.isResult {
		a.addForward(forward{e.partition, e.position, safe})
		return
	}
	a.count++
	a.assumed = a.assumed || one.outcome == assumed
	if one.concluded > a.last.concluded {
		a.last = one
	}
	if safe == 0 {
		return
	}
	if e.content != a.content {
		a.closeContent()
	}
	a.content = e.content
	a.contentSafe = min(cmp.Or(a.contentSafe, safe), safe)
	a.unfenced = a.unfenced || a.safe > 0 && one.process != a.first.process && ts.facts[one.transaction].lacksGeneration
	a.safe++
	if a.firstSafe == 0 || safe < a.firstSafe {
		a.first, a.firstSafe = one, safe
	}
}

func (a *attempts) closeContent() {
	a.allSafe = max(a.allSafe, a.contentSafe)
	a.contentSafe = 0
}

func (a *attempts) addForward(f forward) {
	if f.safe > a.lastForward.safe {
		a.lastForward = f
	}
	if f.safe > 0 && (a.firstForward.safe == 0 || f.safe < a.firstForward.safe) {
		a.firstForward = f
	}
}

func (ts *transactions) safeAt(a *attempt) uint64 {
	switch state := ts.states[a.transaction]; {
	case a.outcome == unacknowledged:
		return 0
	case a.transaction == 0:
		return a.concluded
	case state == transactionCommitted, state == transactionCommitting:
		return ts.facts[a.transaction].commitRequested
	}
	return 0
}

// droppedAfterRefusal reports whether a broker has refused a result for good, and the sender has gone on running without
// further attempts. Without commits, only this shows that the program has moved on from the last record of a partition.
func (c *Checker) droppedAfterRefusal(a *attempts) bool {
	code := a.last.errorCode
	if a.safe > 0 || a.count >= failuresMin || code == 0 || kerr.IsRetriable(kerr.ErrorForCode(code)) {
		return false
	}
	return !c.processes[a.last.process].interrupted()
}

// commitRange is an accepted commit, with the offsets that it was the first of its group to pass.
type commitRange struct {
	commitRequest
	partition, group uint32
	from, to         int64
}

// commitRequest is an OffsetCommit request, or the EndTxn request of a transaction that has offsets.
type commitRequest struct {
	sequence             uint64
	nanos                int64
	process, transaction uint32
}

func (c *commitRequest) sentAt() time.Time { return time.Unix(0, c.nanos) }

func compareCommits(a, b commitRange) int {
	return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.from, b.from))
}

// addCommits puts each commit before the first source record that it has passed.
func (w *pairing) addCommits() {
	for c := range w.commits.Sorted() {
		for i, work := range w.work {
			if work.From == w.topics.partitions[c.partition].topic.name {
				w.paired.Add(pairedEntry{work: uint32(i), partition: c.partition, offset: c.from, isCommit: true, passing: c})
			}
		}
	}
}

// historyOf completes a record of the partition that is being walked through.
func (r *report) historyOf(e *pairedEntry, open *gap) *recordHistory {
	h := &recordHistory{pairedEntry: e, source: open.partition, fetches: r.deliveries(open.partition, e.offset, open.groups)}
	if slices.ContainsFunc(open.groups, func(g *group) bool { return open.commits[g.index].to <= e.offset }) {
		return h
	}
	for _, g := range open.groups {
		if c := open.commits[g.index]; h.commit == nil || c.sequence > h.commit.sequence {
			h.commit = &c
		}
	}
	return h
}

// lastFetch is the zero value if no process has fetched the record.
func (h *recordHistory) lastFetch() delivery {
	if len(h.fetches) == 0 {
		return delivery{}
	}
	return h.fetches[len(h.fetches)-1]
}

// seeks counts how often the record's last reader went back to exactly this record, without a rebalance.
func (h *recordHistory) seeks() (count int) {
	for i := 1; i < len(h.fetches); i++ {
		before, again := h.fetches[i-1], h.fetches[i]
		rebalanced := again.group != nil && again.group.assignedBetween(before.last, again.at)
		if again.from == h.offset && before.process == h.lastFetch().process && again.group == before.group && !rebalanced {
			count++
		}
	}
	return count
}

// repeatingFetches leaves out the further fetches by which the record's last reader replaced what it had prefetched,
// if another process made the first result.
func (h *recordHistory) repeatingFetches() []delivery {
	fetches := slices.Clone(h.fetches)
	for n := len(fetches); n > 2 && h.attempts.safe > 0 && fetches[n-2].process.index != h.attempts.first.process; n-- {
		fetches = slices.Delete(fetches, n-2, n-1)
	}
	return fetches
}

// retryOf returns the history of the record's last copy in a retry topic, or nil.
func (r *report) retryOf(h *recordHistory) *recordHistory {
	if t := r.forwardedTo(&h.attempts); t == nil || r.roleOf(t) != RoleRetry {
		return nil
	}
	copied := *h.pairedEntry
	copied.offset = h.attempts.lastForward.offset
	p := r.topics.partitions[h.attempts.lastForward.partition]
	return &recordHistory{pairedEntry: &copied, source: p, fetches: r.deliveries(p, copied.offset, r.consumers()[p])}
}

// awaitsRetry reports whether the program would still get the record from a retry topic, and does not loop on it.
func (r *report) awaitsRetry(h *recordHistory) bool {
	retry := r.retryOf(h)
	return retry != nil && !r.restless[retry.source.topic] && retry.offset >= committedBy(r.consumers()[retry.source], retry.source)
}
