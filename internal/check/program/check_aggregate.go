package program

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/selector"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// aggregated is what a source record adds to an aggregate, or what a result says that it is.
type aggregated struct {
	hash     uint64 // 0 if there is nothing, as in a tombstone
	number   float64
	isNumber bool
	preview  preview
}

func aggregatedOf(by Selector, r *record.Record) aggregated {
	text, ok := by.ID(r, selector.Position{})
	if !ok {
		return aggregated{}
	}
	a := aggregated{hash: xxh3.Hash(text) | 1, preview: previewOf(text)}
	a.number, a.isNumber = numberOf(text)
	return a
}

// numberOf reads a number in decimal, or as Kafka's Long, Integer and Double serializers write it.
func numberOf(text []byte) (float64, bool) {
	if n, err := strconv.ParseFloat(strings.TrimSpace(string(text)), 64); err == nil {
		return n, !math.IsNaN(n) && !math.IsInf(n, 0)
	}
	if !slices.ContainsFunc(text, func(b byte) bool { return b < ' ' || b > '~' }) {
		return 0, false
	}
	const exactMax = 1 << 53 // the bits of a Double other than 0 make a larger Long
	switch len(text) {
	case 4:
		return float64(int32(binary.BigEndian.Uint32(text))), true
	case 8:
		bits := binary.BigEndian.Uint64(text)
		if n := int64(bits); -exactMax < n && n < exactMax {
			return float64(n), true
		}
		n := math.Float64frombits(bits)
		return n, !math.IsNaN(n)
	}
	return 0, false
}

// aggregateOfID is the source records and the last result of one id.
type aggregateOfID struct {
	sources, results       int64
	sum                    float64
	lastSource, lastResult workEntry
	refetched              *workEntry // the first source record that a group fetched twice
}

// follows orders records by offset within a partition, and by time across partitions.
func follows(a, b *workEntry) bool {
	if a.partition == b.partition {
		return a.at.offset > b.at.offset
	}
	return a.millis > b.millis
}

func (a *aggregateOfID) add(e *workEntry) {
	last, count := &a.lastResult, &a.results
	if e.source {
		last, count = &a.lastSource, &a.sources
		a.sum += e.value.number
	}
	if *count++; *count == 1 || follows(e, last) {
		*last = *e
	}
}

// aggregateCount sums up the ids of an aggregate.
type aggregateCount struct {
	sources, right, matched int64 // source records, ids with the right value, and ids with a source record and a result
	want, have              float64
	behind, ahead           tally // ids with a value that further work could put right, and with one that is too high
	unreadable              tally
	refetched               *workEntry // of an id whose value such a record explains
}

// addsUpAll reports whether only the total over all ids is known.
func (w *workCheck) addsUpAll() bool { return w.Aggregate != "" && w.Match == (Selector{}) }

// lacksRecords reports whether the results can be compared, and show that some source records have had no effect yet.
func (w *workCount) lacksRecords() bool {
	return w.aggregate.behind.count > 0 && w.aggregate.unreadable.count == 0 && (w.aggregate.matched > 0 || w.addsUpAll())
}

func (w *workCount) closeAggregateOfID(g *sameID) {
	a, total := &g.aggregate, &w.aggregate
	if a.sources+a.results == 0 {
		return
	}
	total.sources, w.results = total.sources+a.sources, w.results+a.results
	if a.sources == 0 {
		w.strayID = cmp.Or(w.strayID, a.lastResult.preview.String())
	} else if a.results > 0 {
		total.matched++
	}
	have, want := a.lastResult.value, a.sum
	if w.Aggregate == Count {
		want = float64(a.sources)
	}
	id := g.key.preview.String()
	if w.addsUpAll() || w.Aggregate == Last && have.hash != a.lastSource.value.hash || w.Aggregate != Last && have.number > want {
		total.refetched = cmp.Or(total.refetched, a.refetched)
	}
	switch {
	case w.Aggregate == Last:
		w.compareLast(id, a.lastSource.value, have)
	case have.hash != 0 && !have.isNumber, have.hash == 0 && a.results > 0 && w.Value != byValue:
		total.unreadable.add(1, func() string { return id + " has " + have.preview.String() })
	case w.addsUpAll():
		total.want, total.have = total.want+want, total.have+have.number
	default:
		total.compare(id, want, have.number)
	}
}

func (w *workCount) compareLast(id string, want, have aggregated) {
	if want.hash == have.hash || want.isNumber && have.isNumber && want.number == have.number && math.Abs(want.number) < 1<<53 {
		w.aggregate.right++
		return
	}
	w.aggregate.behind.add(1, func() string { return fmt.Sprintf("%s is %s, and should be %s", id, have.preview, want.preview) })
}

func (total *aggregateCount) compare(id string, want, have float64) {
	const rounding = 1e-9 // a sum of fractions depends on its order
	example := func() string {
		return fmt.Sprintf("%s is %s, and should be %s", id, strconv.FormatFloat(have, 'f', -1, 64), strconv.FormatFloat(want, 'f', -1, 64))
	}
	switch {
	case math.Abs(have-want) <= min(rounding*max(1, math.Abs(want)), 0.5):
		total.right++
	case have < want:
		total.behind.add(1, example)
	default:
		total.ahead.add(1, example)
	}
}

func (w *workCount) closeAggregate() {
	if total := &w.aggregate; w.addsUpAll() {
		total.compare("the total over all keys", total.want, total.have)
	}
}

// reportAggregate needs the lag: a value that is behind is wrong only once the program has committed everything.
func (r *report) reportAggregate(w *workCount, out *reports.ProgramWork) {
	total := &w.aggregate
	finished := r.consumedAll(w.From)
	var wrong tally
	if finished || w.Aggregate == Count { // a sum can also fall
		wrong.merge(&total.ahead)
	}
	if finished {
		wrong.merge(&total.behind)
	}
	unfinished := total.ahead.count + total.behind.count - wrong.count
	switch {
	case w.needsIDs():
		r.reportWithoutID(w)
	case w.sourcesWithoutValue > 0:
		r.undecided("the sum over %s could not be checked: the %s of %s is no number",
			w.From, w.Of, plural.Of(w.sourcesWithoutValue, "record"))
	case total.unreadable.count > 0:
		r.undecided("the %s in %s could not be checked: the %s of a result is no number (%s)", w.Aggregate, w.To, w.Value, total.unreadable.examples[0])
	case total.sources == 0:
		r.undecided("%s has no record: the run proves nothing about its %s", w.From, w.Aggregate)
	case total.matched == 0 && w.results+w.resultsWithoutID > 0 && !w.addsUpAll():
		r.undecided("none of the program's results belongs to a record of %s%s", w.From, w.mismatch())
	default:
		out.Right, out.Wrong = &total.right, &wrong.count
		r.reportFinalValues(w, &wrong, unfinished)
	}
}

// consumedAll reports whether the program is known to have finished a source, and whatever it has passed on to itself.
func (r *report) consumedAll(source string) bool {
	if r.out.Lag != nil && *r.out.Lag > 0 {
		return false
	}
	if left := r.givenUp; left != nil {
		unfetched := slices.ContainsFunc(left.positions, func(p position) bool { return p.unfetched() > 0 })
		return left.unavailable == nil && left.joining == nil && !unfetched
	}
	consumers := r.consumers()
	for _, p := range r.topics.named(source).partitions {
		if !r.mustFinish && p.log.end > 0 && len(consumers[p]) == 0 {
			return false
		}
	}
	return true
}

func (r *report) reportFinalValues(w *workCount, wrong *tally, unfinished int64) {
	if wrong.count > 0 {
		r.find(reports.FindingWrongAggregate, reports.Fails, wrong, "the %s of %s ends with %s in %s: %s. %s",
			map[Aggregate]string{Count: "count", Sum: "sum", Last: "last value"}[w.Aggregate], w.From, plural.Of(wrong.count,
				"wrong value"), w.To, wrong.examples[0], r.whyWrongAggregate(w))
	}
	switch {
	case unfinished > 0 && (r.mustFinish || w.results == 0):
		r.undecided("the program did not finish its work on %s: it has input left, and %s in %s may still change",
			w.From, plural.Of(unfinished, "value"), w.To)
	case unfinished > 0:
		r.notChecked("%s in %s: the program had input left when it ended.", plural.Of(unfinished, "final value"), w.To)
	}
	if w.addsUpAll() {
		r.notChecked("the final value of each key in %s: without match, only their total is known.", w.To)
	}
}
