package console

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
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
	fetcher
	// backward begins with the newest records.
	backward bool
	// filter is the lower-case text that a record must contain.
	filter []byte
	// recordBytes is the topic's average record size.
	recordBytes int64
}

type scanResult struct {
	records []recordView
	// searched counts the records that were read.
	searched int
	// rest is what the next page has to search.
	rest []span
}

// run reads a window at one end of every span, keeps the matches, and repeats with larger windows.
func (s *scan) run(ctx context.Context, spans []span) (*scanResult, error) {
	result := &scanResult{rest: nonEmpty(slices.Clone(spans))}
	began := time.Now()
	for width := int64(recordsPerPage); len(result.rest) > 0; width *= 4 {
		budget := min(scanRecordsMax/2, scanBytesMax/2/max(s.recordBytes, 1)) / int64(len(result.rest))
		width = max(min(width, budget), 1)
		if err := s.round(ctx, result, width); err != nil {
			return nil, err
		}
		if len(result.records) == recordsPerPage || result.searched >= scanRecordsMax || s.bytes >= scanBytesMax || time.Since(began) >= scanTimeMax {
			break
		}
	}
	return result, nil
}

func nonEmpty(spans []span) []span {
	return slices.DeleteFunc(spans, func(s span) bool { return s.from >= s.to })
}

// round searches width offsets of each span in result.rest, and removes from it what is done.
func (s *scan) round(ctx context.Context, result *scanResult, width int64) error {
	windows := slices.Clone(result.rest)
	for i := range windows {
		if w := &windows[i]; s.backward {
			w.from = max(w.from, w.to-width)
		} else {
			w.to = min(w.to, w.from+width)
		}
	}
	// One match more than fits is kept for each partition: it marks where the next page begins.
	matches := map[int32][]*kgo.Record{}
	err := s.read(ctx, windows, func(r *kgo.Record) {
		result.searched++
		kept := matches[r.Partition]
		if full := len(kept) > recordsPerPage; s.matches(r) && (s.backward || !full) {
			if full {
				kept = kept[1:]
			}
			matches[r.Partition] = append(kept, r)
		}
	})
	if err != nil {
		return err
	}
	if s.backward {
		for _, kept := range matches {
			slices.Reverse(kept)
		}
	}
	for len(result.records) < recordsPerPage {
		next := s.takeNext(matches)
		if next == nil {
			break
		}
		result.records = append(result.records, viewRecord(next))
	}
	for i, window := range windows {
		left := matches[window.partition]
		switch rest := &result.rest[i]; {
		case s.backward && len(left) > 0:
			rest.to = left[0].Offset + 1
		case s.backward:
			rest.to = window.from
		case len(left) > 0:
			rest.from = left[0].Offset
		default:
			rest.from = window.to
		}
	}
	result.rest = nonEmpty(result.rest)
	return nil
}

// takeNext removes and returns the first, by timestamp, of the partitions' next matches.
func (s *scan) takeNext(matches map[int32][]*kgo.Record) *kgo.Record {
	var next *kgo.Record
	for _, left := range matches {
		if len(left) == 0 {
			continue
		}
		if next == nil || (cmp.Or(left[0].Timestamp.Compare(next.Timestamp), cmp.Compare(left[0].Partition, next.Partition)) > 0) == s.backward {
			next = left[0]
		}
	}
	if next != nil {
		matches[next.Partition] = matches[next.Partition][1:]
	}
	return next
}

func (s *scan) matches(r *kgo.Record) bool {
	has := func(data []byte) bool { return bytes.Contains(bytes.ToLower(data), s.filter) }
	return len(s.filter) == 0 || has(r.Key) || has(r.Value) ||
		slices.ContainsFunc(r.Headers, func(h kgo.RecordHeader) bool { return has([]byte(h.Key + "=" + string(h.Value))) })
}
