package program

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/extsort"
	"github.com/windtunnel/windtunnel/reports"
)

// workCount sums up one Work.
type workCount struct {
	*workCheck
	done, missing, repeated, pending, unmatched int64
	sharedIDs                                   int64 // source records with the id of another
	lastDone                                    map[*partition]int64
	diagnoses                                   []*diagnosed
	strayID                                     string // of the first result without a source record
}

// diagnosed is the records that share a cause. The first one's diagnosis speaks for all.
type diagnosed struct {
	diagnosis
	tally
}

func (w *workCount) note(d diagnosis, n int64, example func() string) {
	i := slices.IndexFunc(w.diagnoses, func(o *diagnosed) bool { return o.kind == d.kind })
	if i < 0 {
		i, w.diagnoses = len(w.diagnoses), append(w.diagnoses, &diagnosed{diagnosis: d})
	}
	w.diagnoses[i].add(n, example)
}

// sameID is the results and source records of one id.
type sameID struct {
	key                       workEntry
	results, sources, aborted int64
	first                     workEntry // source record, or result if there is none
	spare                     []workEntry
}

// spareMax bounds the pending source records that are remembered for one id.
const spareMax = 1 << 12

// unmatchedEntry is a source record without a result, or with too many.
type unmatchedEntry struct {
	workEntry
	extra   int64 // results; 0 if it has none at all
	aborted bool
}

func compareUnmatched(a, b unmatchedEntry) int {
	return cmp.Or(cmp.Compare(a.work, b.work), cmp.Compare(a.partition, b.partition), cmp.Compare(a.at.offset, b.at.offset))
}

// checkWork pairs source records with results. Records that share an id are compared by number.
func (r *report) checkWork() {
	counts := make([]*workCount, len(r.work))
	for i, w := range r.work {
		counts[i] = &workCount{workCheck: w, lastDone: map[*partition]int64{}}
	}
	consumers := r.consumers()
	unmatched := extsort.New(compareUnmatched, extsort.Options{})
	defer unmatched.Close()
	var g sameID
	for e := range r.results.Sorted() {
		if e.work != g.key.work || e.id != g.key.id {
			r.closeID(&g, counts, unmatched)
			g = sameID{key: e, first: e}
		}
		p := r.topics.partitions[e.partition]
		switch state := r.stateOf(p, e.at.producer, e.at.offset); {
		case state == transactionAborted && e.source:
			if g.aborted++; g.sources == 0 {
				g.first = e
			}
		case state != transactionCommitted:
		case !e.source:
			g.results++
		default:
			g.addSource(e, counts[e.work], p, e.at.offset < committedBy(consumers[p], p), unmatched)
		}
	}
	r.closeID(&g, counts, unmatched)
	for e := range unmatched.Sorted() {
		r.countUnmatched(&e, counts[e.work], consumers)
	}
	r.sortErr = cmp.Or(r.sortErr, unmatched.Err())
	for _, w := range counts {
		r.reportWork(w)
	}
	for _, t := range r.topics.all {
		if t.fetched && !r.isSource(t.name) {
			r.notChecked("whether the program processed the records that it fetched from %s. %s", t.name, r.config.Advice.DeclareWork)
		}
	}
}

// consumers returns the groups that read each partition.
func (r *report) consumers() map[*partition][]*group {
	out := map[*partition][]*group{}
	for _, g := range r.ownGroups() {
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

// addSource gives a source record one of its id's results. Where there are too few, a committed record takes the result
// of an uncommitted one: nothing says whose it is, and only so is a missing result certain.
func (g *sameID) addSource(e workEntry, w *workCount, p *partition, committed bool, unmatched *extsort.Sorter[unmatchedEntry]) {
	if g.sources++; g.sources == 1 {
		g.first = e
	} else {
		w.sharedIDs++
	}
	switch {
	case g.sources <= g.results:
		w.done, w.lastDone[p] = w.done+1, max(w.lastDone[p], e.at.offset)
		if !committed && len(g.spare) < spareMax {
			g.spare = append(g.spare, e)
		}
	case committed && len(g.spare) > 0:
		unmatched.Add(unmatchedEntry{workEntry: g.spare[0]})
		g.spare = g.spare[1:]
	default:
		unmatched.Add(unmatchedEntry{workEntry: e})
	}
}

func (r *report) closeID(g *sameID, counts []*workCount, unmatched *extsort.Sorter[unmatchedEntry]) {
	extra := g.results - g.sources
	if extra <= 0 {
		return
	}
	if w := counts[g.key.work]; g.sources+g.aborted == 0 {
		w.unmatched, w.strayID = w.unmatched+extra, cmp.Or(w.strayID, g.first.preview.String())
		return
	}
	unmatched.Add(unmatchedEntry{workEntry: g.first, extra: extra, aborted: g.aborted > 0})
}

func (r *report) countUnmatched(e *unmatchedEntry, w *workCount, consumers map[*partition][]*group) {
	p := r.topics.partitions[e.partition]
	groups := consumers[p]
	example := func() string {
		if w.To == "" || w.Match.IsPosition() {
			return fmt.Sprintf("%s offset %d", p, e.at.offset)
		}
		return fmt.Sprintf("%s offset %d, %s %s", p, e.at.offset, w.Match, e.preview)
	}
	past := committedBy(groups, p)
	if len(groups) == 0 && !r.seen.shareGroups {
		past = w.lastDone[p] // without commits, only a later result shows that the program has moved on
	}
	switch {
	case e.aborted:
		w.repeated += e.extra
		w.note(diagnosis{reports.FindingAbortedProcessed, "It processed records of aborted transactions. Set isolation.level=read_committed."}, e.extra, example)
	case e.extra > 0:
		w.repeated += e.extra
		w.note(r.whyRepeated(w.Work, p, e.at.offset, groups), e.extra, example)
	case e.at.offset < past:
		w.missing++
		w.note(r.whyMissing(p, e.at.offset, groups), 1, example)
	default:
		w.pending++
	}
}

func (r *report) reportWork(w *workCount) {
	out := reports.ProgramWork{From: w.From, To: w.To, ExactlyOnce: w.ExactlyOnce}
	defer func() { r.out.Work = append(r.out.Work, out) }()
	if !r.comparable(w) {
		return
	}
	out.Done, out.Missing, out.Repeated, out.Pending, out.Unmatched = &w.done, &w.missing, &w.repeated, &w.pending, new(w.unmatched+w.resultsWithoutID)
	lacks := "no result in " + w.To
	if w.To == "" {
		lacks = "never been processed"
	}
	if w.done == 0 && *out.Unmatched > 0 {
		out.Missing, out.Repeated, out.Pending = nil, nil, nil
		r.undecided("none of the program's %s belongs to a record of %s%s", plural(*out.Unmatched, "result"), w.From, w.mismatch())
		return
	}
	for _, d := range w.diagnoses {
		switch have := map[bool]string{true: "has", false: "have"}[d.count == 1]; d.kind {
		case reports.FindingCommittedUnprocessed, reports.FindingNoResult:
			r.find(d.kind, reports.Fails, &d.tally, "%s of %s %s %s. %s", plural(d.count, "record"), w.From, have, lacks, d.text)
		default:
			r.find(d.kind, failsIf(w.ExactlyOnce), &d.tally, "the program did its work on %s more than once: %s. %s", w.From, plural(d.count, "extra result"), d.text)
		}
	}
	switch {
	case w.sourcesWithoutID > 0:
		r.undecided("%s of %s could not be checked, for lack of the %s that results are matched by", plural(w.sourcesWithoutID, "record"), w.From, w.Match)
	case w.done+w.missing == 0:
		r.undecided("the program did no work on %s, which has %s: the run proves nothing about it", w.From, plural(w.pending, "record"))
	case w.pending > 0 && r.mustFinish:
		r.undecided("the program did not finish its work on %s: it has neither processed nor committed %s", w.From, plural(w.pending, "record"))
	case w.pending > 0:
		r.notChecked("%s of %s that the program had neither processed nor committed when it ended.", plural(w.pending, "record"), w.From)
	}
	if w.sharedIDs > 0 {
		r.notChecked("which result belongs to which record of %s: %d have the same %s as another, so an extra result can hide a missing one. Match by something unique.",
			w.From, w.sharedIDs, w.Match)
	}
}

func (w *workCount) mismatch() string {
	switch {
	case w.To == "":
		return ": list the partition and offset of each record as the consumer got them"
	case w.strayID == "":
		return fmt.Sprintf(": the records of %s have no %s", w.To, w.In)
	}
	return fmt.Sprintf(": the %s of one in %s is %s, which is not the %s of any", w.In, w.To, w.strayID, w.Match)
}

// comparable reports whether the final read has all results of a Work, and says why if not.
func (r *report) comparable(w *workCount) bool {
	if r.finalReadErr != nil {
		return false
	}
	for _, name := range []string{w.From, cmp.Or(w.To, w.From)} {
		if !r.topics.named(name).read {
			r.undecided("the program's work on %s could not be checked: there is no topic %q", w.From, name)
			return false
		}
	}
	if w.To == "" || w.missing+w.pending == 0 && !w.ExactlyOnce {
		return true
	}
	for _, p := range r.topics.named(w.To).partitions {
		if p.log.read && !p.log.complete() {
			r.undecided("the program's work on %s could not be checked: retention or compaction has removed records of %s", w.From, w.To)
			return false
		}
	}
	return true
}
