package program

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// Results have an order only within a stream: a partition of their topic, or the lines of one process. A record has
// overtaken an earlier one if its last result comes before that one's first. So a replay, which repeats both in order,
// is not mistaken for it.

// streamSpan is where an id has its first and last result in a stream.
type streamSpan struct {
	stream      uint32
	first, last int64
}

// streamsMax bounds the streams that are remembered for one id.
const streamsMax = 64

func addToStream(spans []streamSpan, result *workEntry) []streamSpan {
	i := slices.IndexFunc(spans, func(s streamSpan) bool { return s.stream == result.stream })
	switch {
	case i >= 0:
		spans[i].first, spans[i].last = min(spans[i].first, result.position), max(spans[i].last, result.position)
	case len(spans) < streamsMax:
		spans = append(spans, streamSpan{result.stream, result.position, result.position})
	}
	return spans
}

// orderedEntry is the results of a source record in one stream.
type orderedEntry struct {
	work, partition uint32
	key             uint64 // 0 for the order of a partition
	offset          int64
	streamSpan
}

func compareSequences(a, b orderedEntry) int {
	return cmp.Or(cmp.Compare(a.work, b.work), cmp.Compare(a.partition, b.partition), cmp.Compare(a.key, b.key), cmp.Compare(a.stream, b.stream))
}

func compareOrdered(a, b orderedEntry) int {
	return cmp.Or(compareSequences(a, b), cmp.Compare(a.offset, b.offset))
}

func (w *pairing) addOrdered(g *sameID, count *workCount) {
	source := &g.first
	e := orderedEntry{work: source.work, partition: source.partition, offset: source.at.offset}
	if count.Order == OrderOfKey {
		e.key = source.content
	}
	if count.Order == "" || count.Order == OrderOfKey && e.key == 0 || len(g.streams) == 0 {
		return
	}
	count.ordered++
	earliest := slices.MinFunc(g.streams, func(a, b streamSpan) int { return cmp.Compare(a.first, b.first) })
	for _, e.streamSpan = range g.streams {
		if count.To == "" && e.stream != earliest.stream {
			e.first = -1 // another process had done it before
		}
		w.orders.Add(e)
	}
}

func (w *pairing) checkOrders() {
	var latest orderedEntry // of the earlier records of a sequence, the one whose first result came last
	started := false
	for e := range w.orders.Sorted() {
		switch {
		case !started || compareSequences(e, latest) != 0 || e.first > latest.first:
			started, latest = true, e
		case e.last < latest.first:
			w.counts[e.work].overtaking.add(1, func() string {
				return fmt.Sprintf("%s offset %d was done before offset %d", w.topics.partitions[e.partition], e.offset, latest.offset)
			})
		}
	}
}

func (r *report) reportOrder(w *workCount, out *reports.ProgramWork) {
	switch {
	case w.Order == "":
		if r.config.Expect.NoReordering {
			r.notChecked("the order in which the program did its work on %s. Its entry in work has no order.", w.From)
		}
		return
	case w.sharedIDs > 0:
		r.undecided("the order of the work on %s could not be checked: %d of its records have the same %s as another. Match by something unique.",
			w.From, w.sharedIDs, w.Match)
	case w.ordered == 0 && w.results > 0 && w.Order == OrderOfKey:
		r.undecided("the order of the work on %s could not be checked by key: its records have none", w.From)
	default:
		out.Reordered = &w.overtaking.count
	}
	where := "among the processed positions"
	if w.To != "" {
		where = "in " + w.targets()
	}
	r.find(reports.FindingWorkReordered, reports.Fails, &w.overtaking,
		"the program did its work on %s out of order: %s overtook an earlier one of the same %s %s.",
		w.From, plural.Of(w.overtaking.count, "record"), w.Order, where)
}
