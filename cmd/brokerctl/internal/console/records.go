package console

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// recordQuery is the form above the records.
type recordQuery struct {
	// From is newest, oldest, offset or time. At is the offset or the time.
	From, At  string
	Partition string
	Filter    string
}

func recordQueryOf(query url.Values) recordQuery {
	return recordQuery{
		From: cmp.Or(query.Get("from"), "newest"), At: strings.TrimSpace(query.Get("at")),
		Partition: strings.TrimSpace(query.Get("partition")), Filter: query.Get("filter"),
	}
}

type recordsView struct {
	topicFrame
	Query recordQuery
	Rows  []recordRow
	// At is the time of the query, as the console has understood it. It is zero for other queries.
	At       time.Time
	Searched int
	// Unavailable counts the partitions whose records are left out because no leader responds.
	Unavailable int
	// Next is the URL of the next page, if there is one.
	Next    string
	Problem string
	// Follow is set while the page adds new records as they come.
	Follow *following
}

// recordRow is a record, or a mark where a tab that follows a topic has missed records.
type recordRow struct {
	Record *recordView
	Gap    *gap
}

func rowsOf(records []recordView) []recordRow {
	rows := make([]recordRow, len(records))
	for i := range records {
		rows[i].Record = &records[i]
	}
	return rows
}

func (c *Console) recordsPage(r *http.Request, s *state) (view, error) {
	heading, err := s.topicFrame(r, "records")
	if err != nil {
		return nil, err
	}
	query := r.URL.Query()
	v := &recordsView{topicFrame: heading, Query: recordQueryOf(query)}
	v.Static = true
	if query.Has("follow") {
		v.Query.From, v.Follow = "newest", &following{URL: s.followURL(v, s.number)}
	}
	if err := c.browse(s, v, r.URL); err != nil {
		v.Problem = c.client.Explain(err).Error()
	}
	return v, nil
}

// browse fills in one page of records.
func (c *Console) browse(s *state, v *recordsView, page *url.URL) error {
	if s.err != nil {
		return s.err
	}
	topic, cursor := v.Topic.Name, page.Query().Get("cursor")
	bounds, err := s.readable(v)
	if err != nil {
		return err
	}
	if v.Query.From == "time" {
		if v.At, err = ops.ParseMoment(isoTime(v.Query.At), c.monitor.now()); err != nil {
			return err
		}
	}
	result, err := c.scans.get(cacheKey{s.number, fmt.Sprintf("browse %s %q %s", topic, v.Query, cursor)}, func() (*scanResult, error) {
		spans, err := c.startingSpans(bounds, v, cursor)
		if err != nil {
			return nil, err
		}
		return c.scan(s, v, spans)
	})
	if err != nil {
		return err
	}
	v.Rows, v.Searched = rowsOf(result.records), result.searched
	if len(result.rest) > 0 && v.Follow == nil {
		v.Next = withParameter(page, "cursor", formatCursor(result.rest))
	}
	return nil
}

// readable returns the bounds of the partitions that the query covers, and counts those that have none.
func (s *state) readable(v *recordsView) ([]ops.Bounds, error) {
	numbers := s.snapshot.Metadata.Topics[v.Topic.Name].Partitions.Numbers()
	if v.Query.Partition != "" {
		only, err := partitionNumber(v.Query.Partition, len(numbers))
		if err != nil {
			return nil, err
		}
		numbers = []int32{only}
	}
	var bounds []ops.Bounds
	for _, number := range numbers {
		start, end, known := s.snapshot.Offsets(v.Topic.Name, number)
		if !known {
			v.Unavailable++
			continue
		}
		bounds = append(bounds, ops.Bounds{TopicPartition: ops.TopicPartition{Topic: v.Topic.Name, Partition: number}, Start: start, End: end})
	}
	return bounds, nil
}

// startingSpans returns what is left to search: from the query's position, or what the previous page's cursor says.
func (c *Console) startingSpans(bounds []ops.Bounds, v *recordsView, cursor string) ([]ops.Span, error) {
	q := v.Query
	if cursor != "" {
		return parseCursor(cursor, bounds)
	}
	position := ops.Position{From: ops.FromStart}
	var err error
	switch q.From {
	case "offset":
		if position.Number, err = strconv.ParseInt(q.At, 10, 64); err != nil || position.Number < 0 {
			return nil, problem.Input("offset %q: write a whole number from 0", q.At)
		}
		position.From = ops.FromZero
	case "time":
		position = ops.Position{From: ops.FromTime, At: v.At}
	}
	if len(bounds) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(c.ctx, c.client.Timeout())
	defer cancel()
	starts, err := ops.NewSession(ctx, c.client, nil).Resolve(bounds, position)
	spans := make([]ops.Span, len(bounds))
	for i, b := range bounds {
		spans[i] = ops.Span{Partition: b.Partition, From: starts[b.TopicPartition], To: b.End}
	}
	return spans, err
}

// isoTime accepts a time as the pages show it, with a space between date and time.
func isoTime(text string) string {
	if strings.HasPrefix(text, "-") {
		return text
	}
	return strings.Replace(strings.TrimSuffix(text, " UTC"), " ", "T", 1)
}

func (c *Console) scan(s *state, v *recordsView, spans []ops.Span) (*scanResult, error) {
	c.readSlots <- struct{}{}
	defer func() { <-c.readSlots }()
	ctx, cancel := context.WithTimeout(c.ctx, c.client.Timeout())
	defer cancel()
	search := scan{
		Fetcher:  ops.Fetcher{Client: c.client.Client, Topic: s.snapshot.Metadata.Topics[v.Topic.Name]},
		backward: v.Query.From == "newest", filter: bytes.ToLower([]byte(v.Query.Filter)),
		recordBytes: v.Topic.Stored.Bytes.Value / max(v.Topic.Stored.Records.Value, 1),
	}
	result, err := search.run(ctx, spans)
	return result, s.readProblem(v.Topic.Name, err)
}

// formatCursor writes spans as partition.from.to, joined by underscores.
func formatCursor(spans []ops.Span) string {
	words := make([]string, len(spans))
	for i, s := range spans {
		words[i] = fmt.Sprintf("%d.%d.%d", s.Partition, s.From, s.To)
	}
	return strings.Join(words, "_")
}

// parseCursor reads spans and cuts them to what the partitions hold now.
func parseCursor(cursor string, bounds []ops.Bounds) ([]ops.Span, error) {
	given := map[int32]ops.Span{}
	for word := range strings.SplitSeq(cursor, "_") {
		var s ops.Span
		if _, err := fmt.Sscanf(word, "%d.%d.%d", &s.Partition, &s.From, &s.To); err != nil {
			return nil, problem.Input("the link's cursor is damaged; search again")
		}
		given[s.Partition] = s
	}
	var spans []ops.Span
	for _, b := range bounds {
		if s, ok := given[b.Partition]; ok {
			spans = append(spans, ops.Span{Partition: b.Partition, From: max(s.From, b.Start), To: min(s.To, b.End)})
		}
	}
	return spans, nil
}
