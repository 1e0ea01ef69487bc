package program

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/system/extsort"
)

// pairing gives each source record of the final read its results. Records that share an id are compared by number.
type pairing struct {
	*Checker
	counts []*workCount
	// committed reports whether no group would get a record again.
	committed func(p *partition, offset int64) bool
	readers   map[*partition][]*group
	paired    extsort.Sorter[pairedEntry]
	orders    extsort.Sorter[orderedEntry]
}

// pairedEntry is a source record and what has become of it, or else a commit.
type pairedEntry struct {
	work, partition uint32
	offset, millis  int64
	preview         preview // of its id

	short   bool  // it has too few results
	aborted bool  // its transaction was aborted, and it has results
	results int64 // if its id is its own
	extra   int64
	equal   int64 // results that equal another one

	attempts  attempts // if its id is its own
	abandoned bool     // the program has given up one of several results, whose attempt is attempts.last
	inDoubt   bool     // see abandonment.isInDoubt

	isCommit bool
	passing  commitRange
}

func comparePaired(a, b pairedEntry) int {
	return cmp.Or(cmp.Compare(a.work, b.work), cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset),
		compareBools(b.isCommit, a.isCommit))
}

func pairedOf(e *workEntry) pairedEntry {
	return pairedEntry{work: e.work, partition: e.partition, offset: e.at.offset, millis: e.millis, preview: e.preview}
}

// sameID is the results and source records of one id.
type sameID struct {
	key                       workEntry
	results, sources, aborted int64
	equal                     int64
	unaccepted, earlier       int64 // the source records and the results that are exempt
	lastContent               uint64
	first                     workEntry     // source record, or result if there is none
	firstPaired               pairedEntry   // which gets the extra results
	spare                     []pairedEntry // done, and not committed
	streams                   []streamSpan
	aggregate                 aggregateOfID
	attempts                  attempts
	abandonment               abandonment
	requeues                  requeues
	forwards                  []*topic // outside the work
}

// spareMax bounds the pending source records that are remembered for one id.
const spareMax = 1 << 12

// pairWork returns a pairing that must be closed.
func (c *Checker) pairWork(committed func(*partition, int64) bool) *pairing {
	w := &pairing{Checker: c, committed: committed, readers: c.consumers(),
		paired: extsort.New(comparePaired, extsort.Options{}), orders: extsort.New(compareOrdered, extsort.Options{})}
	for _, check := range c.work {
		w.counts = append(w.counts, &workCount{workCheck: check, lastDone: map[*partition]int64{}})
	}
	var g *sameID
	for e := range c.results.Sorted() {
		if g == nil || e.work != g.key.work || e.id != g.key.id {
			w.closeID(g)
			g = &sameID{key: e, first: e}
		}
		w.add(g, &e)
	}
	w.closeID(g)
	for _, count := range w.counts {
		count.closeAggregate()
	}
	return w
}

func (w *pairing) close() {
	w.paired.Close()
	w.orders.Close()
}

func (w *pairing) add(g *sameID, e *workEntry) {
	p := w.topics.partitions[e.partition]
	if e.isAttempt && !e.attempt.isOutside && p.topic.name == w.counts[e.work].From {
		g.requeues.sent++
		return
	}
	if e.isAttempt {
		g.attempts.add(e, &w.transactions)
		if e.attempt.isResult {
			g.abandonment.add(e)
		} else if !slices.Contains(g.forwards, p.topic) {
			g.forwards = append(g.forwards, p.topic)
		}
		return
	}
	if g.first.isAttempt {
		g.first = *e
	}
	switch state := w.stateOf(p, e.at.producer, e.at.offset); {
	case state == transactionAborted && e.source:
		if g.aborted++; g.sources == 0 {
			g.first, g.firstPaired = *e, pairedOf(e)
		}
	case state != transactionCommitted:
	case e.at.exempt && e.source:
		g.unaccepted++
	case e.at.exempt:
		g.earlier++
	case w.counts[e.work].Aggregate != "":
		g.aggregate.add(e)
		if e.source && g.aggregate.refetched == nil && len(w.deliveries(p, e.at.offset, w.readers[p])) > max(1, len(w.readers[p])) {
			g.aggregate.refetched = new(*e)
		}
	case e.source && g.requeues.sent > 0:
		w.addRequeued(&g.requeues, e)
	case e.source:
		w.addSource(g, e)
	default:
		if g.results > 0 && e.content == g.lastContent {
			g.equal++
		}
		g.results, g.lastContent = g.results+1, e.content
		g.abandonment.add(e)
		g.streams = addToStream(g.streams, e)
	}
}

// addSource gives a source record its share of its id's results. Where there are too few, a committed record takes those
// of an uncommitted one: nothing says whose they are, and only so is a missing result certain.
func (w *pairing) addSource(g *sameID, e *workEntry) {
	count, p := w.counts[e.work], w.topics.partitions[e.partition]
	g.sources++
	entry, committed := pairedOf(e), w.committed(p, e.at.offset)
	// A filter has shown that it passes a record if it has tried to send a result.
	entry.short = g.results < g.sources*count.MinResults || g.results == 0 && g.attempts.count > 0
	if entry.short && committed && len(g.spare) > 0 {
		entry.short, g.spare[0].short = false, true
		w.emit(g, g.spare[0])
		g.spare = g.spare[1:]
	}
	if !entry.short && g.results > 0 {
		count.lastDone[p] = max(count.lastDone[p], e.at.offset)
	}
	if g.sources == 1 {
		g.first, g.firstPaired = *e, entry
	} else {
		count.sharedIDs++
	}
	if !entry.short && !committed && len(g.spare) < spareMax {
		g.spare = append(g.spare, entry)
	} else {
		w.emit(g, entry)
	}
}

// emit passes a source record on, except that the first of an id waits until its extra results are known.
func (w *pairing) emit(g *sameID, entry pairedEntry) {
	if comparePaired(entry, g.firstPaired) == 0 {
		g.firstPaired = entry
	} else {
		w.paired.Add(entry)
	}
}

func (w *pairing) closeID(g *sameID) {
	if g == nil {
		return
	}
	count := w.counts[g.key.work]
	if count.Aggregate != "" {
		count.closeAggregateOfID(g)
		return
	}
	w.closeRequeued(g)
	count.results += g.results
	w.countFlows(g, count)
	if g.sources+g.aborted == 0 {
		if g.results == 0 && g.attempts.count > 0 {
			count.abandoned += g.unaccepted
		}
		if g.results > 0 && g.unaccepted == 0 {
			count.unmatched, count.strayID = count.unmatched+g.results, cmp.Or(count.strayID, g.first.preview.String())
		}
		return
	}
	if g.earlier > 0 {
		count.stale.add(g.sources, g.first.preview.String)
	}
	count.sharedIDs += g.unaccepted
	for _, entry := range g.spare {
		w.emit(g, entry)
	}
	first := g.firstPaired
	first.extra = max(0, g.results-(g.sources+g.unaccepted)*count.MaxResults)
	first.aborted = g.sources == 0 && first.extra > 0
	if g.sources == 1 {
		first.results, first.equal = g.results, g.equal
		g.attempts.closeContent()
		first.attempts = g.attempts
		if failed, found := g.abandonment.find(); found && count.resultsVary() {
			first.attempts.last, first.abandoned = failed, true
		}
		first.inDoubt = g.abandonment.isInDoubt()
		w.addOrdered(g, count)
	}
	if g.sources > 0 || first.aborted {
		w.paired.Add(first)
	}
}

func (w *pairing) countFlows(g *sameID, count *workCount) {
	count.withResult += min(1, g.sources, g.results)
	last := w.forwardedTo(&g.attempts)
	for _, t := range g.forwards {
		f := count.flowTo(t)
		f.related = f.related || g.sources > 0
		switch {
		case g.sources == 0:
		case g.results > 0:
			f.withResult++
		case t == last:
			f.withoutResult++
		}
	}
}

// weigh decides about a record with several results. If the record was fetched again, its equal results are repeats, and
// an abandoned result may be a repeat too.
func (w *workCheck) weigh(e *pairedEntry, fetches func() int) {
	if e.abandoned && fetches() < 2 {
		e.short = true
	}
	if e.equal == 0 || w.MaxResults == 1 || e.results-e.equal == 1 && w.MinResults > 1 || fetches() < 2 {
		return
	}
	e.short = e.results-e.equal < w.MinResults
	e.extra = max(e.extra, e.equal)
}

// consumers returns the groups that read each partition.
func (c *Checker) consumers() map[*partition][]*group {
	out := map[*partition][]*group{}
	for _, g := range c.ownGroups() {
		for p := range g.partitions {
			if g.consumes(p) {
				out[p] = append(out[p], g)
			}
		}
	}
	return out
}

// committedBy is the offset before which none of some groups would get a record again.
func committedBy(groups []*group, p *partition) (offset int64) {
	for i, g := range groups {
		if resumes := g.resumesAt(p); i == 0 || resumes < offset {
			offset = resumes
		}
	}
	return offset
}

// hasCommitted reports whether the program has tried to commit anything for the group.
func (g *group) hasCommitted() bool {
	for _, gp := range g.partitions {
		if gp.requested >= 0 {
			return true
		}
	}
	return false
}
