package console

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// A scan ends when it has a page of records or has passed one of these limits. The page then offers to go on.
const (
	recordsPerPage = 50
	scanRecordsMax = 100_000
	scanBytesMax   = 32 << 20
	scanTimeMax    = 2 * time.Second
)

// scan searches spans of a topic for one page of records.
type scan struct {
	ops.Fetcher
	// backward begins with the newest records.
	backward bool
	// filter is the lower-case text that a record must contain.
	filter []byte
	// recordBytes is the topic's average record size.
	recordBytes int64
}

type scanResult struct {
	records []recordView
	// searched counts the records that were read, except those that the next page reads again.
	searched int
	// rest is what the next page has to search.
	rest []ops.Span
}

// lane is the search of one partition.
type lane struct {
	// unread is what has not been fetched yet.
	unread ops.Span
	// pending are the matches that are not on the page yet, in the page's order.
	pending []match
	// front is the last record that was read, in the page's order. Nothing in unread belongs before it.
	front *kgo.Record
	read  int
}

// match is a record that the filter accepts, and how many records of its partition come before it in the search.
type match struct {
	*kgo.Record
	rank int
}

// isBlocking reports whether the lane's next match is unknown.
func (l *lane) isBlocking() bool { return len(l.pending) == 0 && l.unread.From < l.unread.To }

// run merges the partitions' matches by time. Each round reads a window of the partitions whose next match is unknown,
// and the windows grow.
func (s *scan) run(ctx context.Context, spans []ops.Span) (*scanResult, error) {
	var lanes []*lane
	for _, span := range spans {
		lanes = append(lanes, &lane{unread: span})
	}
	result, began, read := &scanResult{}, time.Now(), 0
	for width := int64(recordsPerPage); len(result.records) < recordsPerPage; width *= 4 {
		blocking := lists.Filter(lanes, (*lane).isBlocking)
		isSpent := read >= scanRecordsMax || s.Bytes >= scanBytesMax || time.Since(began) >= scanTimeMax
		if len(blocking) == 0 || isSpent {
			break
		}
		budget := min(scanRecordsMax/2, scanBytesMax/2/max(s.recordBytes, 1)) / int64(len(blocking))
		width = max(min(width, budget), 1)
		count, err := s.round(ctx, blocking, width)
		if err != nil {
			return nil, err
		}
		read += count
		for len(result.records) < recordsPerPage {
			next := s.takeNext(lanes)
			if next == nil {
				break
			}
			result.records = append(result.records, viewRecord(next))
		}
	}
	for _, l := range lanes {
		rest, searched := s.restOf(l)
		result.rest, result.searched = append(result.rest, rest), result.searched+searched
	}
	result.rest = nonEmpty(result.rest)
	return result, nil
}

func nonEmpty(spans []ops.Span) []ops.Span {
	return slices.DeleteFunc(spans, func(s ops.Span) bool { return s.From >= s.To })
}

// round searches the next width offsets of each lane, and returns how many records it has read.
func (s *scan) round(ctx context.Context, lanes []*lane, width int64) (read int, err error) {
	var windows []ops.Span
	found := map[int32]*window{}
	for _, l := range lanes {
		span := l.unread
		if s.backward {
			span.From = max(span.From, span.To-width)
			l.unread.To = span.From
		} else {
			span.To = min(span.To, span.From+width)
			l.unread.From = span.To
		}
		windows, found[span.Partition] = append(windows, span), &window{}
	}
	if err := s.Read(ctx, windows, func(r *kgo.Record) { s.collect(found[r.Partition], r) }); err != nil {
		return 0, err
	}
	for _, l := range lanes {
		w := found[l.unread.Partition]
		if s.backward {
			slices.Reverse(w.matches)
		}
		for _, m := range w.matches {
			if s.backward {
				m.rank = w.read - 1 - m.rank
			}
			l.pending = append(l.pending, match{m.Record, l.read + m.rank})
		}
		l.front, l.read, read = cmp.Or(w.front, l.front), l.read+w.read, read+w.read
	}
	return read, nil
}

// window is what one round has read of one partition. The matches are in offset order.
type window struct {
	matches []match
	front   *kgo.Record
	read    int
}

// collect keeps one match more than fits on a page. That match marks where the next page begins.
func (s *scan) collect(w *window, r *kgo.Record) {
	if w.front == nil || !s.backward {
		w.front = r
	}
	isFull := len(w.matches) > recordsPerPage
	if (s.backward || !isFull) && s.matches(r) {
		if isFull {
			w.matches = w.matches[1:]
		}
		w.matches = append(w.matches, match{r, w.read})
	}
	w.read++
}

// takeNext removes and returns the next match of the page. It returns nil if there is none, or if a partition
// may have an earlier one that has not been read yet.
func (s *scan) takeNext(lanes []*lane) *kgo.Record {
	var next *lane
	for _, l := range lanes {
		if len(l.pending) > 0 && (next == nil || s.precedes(l.pending[0].Record, next.pending[0].Record)) {
			next = l
		}
	}
	if next == nil {
		return nil
	}
	record := next.pending[0].Record
	for _, l := range lanes {
		if l.isBlocking() && (l.front == nil || s.precedes(l.front, record)) {
			return nil
		}
	}
	next.pending = next.pending[1:]
	return record
}

// precedes reports whether a stands above b on the page.
func (s *scan) precedes(a, b *kgo.Record) bool {
	isLater := cmp.Or(a.Timestamp.Compare(b.Timestamp), cmp.Compare(a.Partition, b.Partition)) > 0
	return isLater == s.backward
}

// restOf returns what the next page has to search of a lane, and how many records this page has dealt with.
func (s *scan) restOf(l *lane) (rest ops.Span, searched int) {
	if len(l.pending) == 0 {
		return l.unread, l.read
	}
	rest, next := l.unread, l.pending[0]
	if s.backward {
		rest.To = next.Offset + 1
	} else {
		rest.From = next.Offset
	}
	return rest, next.rank
}

func (s *scan) matches(r *kgo.Record) bool {
	has := func(data []byte) bool { return bytes.Contains(bytes.ToLower(data), s.filter) }
	return len(s.filter) == 0 || has(r.Key) || has(r.Value) ||
		slices.ContainsFunc(r.Headers, func(h kgo.RecordHeader) bool { return has([]byte(h.Key + "=" + string(h.Value))) })
}
