package console

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// Following a topic needs no consumer. Each poll notes the end offsets, and a tab asks for the
// records between the last poll that it has seen and the latest. Tabs share these reads, and
// an idle topic costs none.

// positions are the end offsets of all partitions at one poll.
type positions map[ops.TopicPartition]int64

// addPositions appends a snapshot's end offsets. A partition whose end is not known keeps
// its earlier position, so that no record is passed over during an election.
func addPositions(recent []positions, snapshot *survey.Snapshot) []positions {
	var previous positions
	if len(recent) > 0 {
		previous = recent[len(recent)-1]
	}
	next := make(positions, len(previous))
	for topic, detail := range snapshot.Metadata.Topics {
		for number := range detail.Partitions {
			key := ops.TopicPartition{Topic: topic, Partition: number}
			if _, end, known := snapshot.Offsets(topic, number); known {
				next[key] = end
			} else {
				next[key] = previous[key]
			}
		}
	}
	return append(slices.Clone(recent[max(len(recent)-positionsKept, 0):]), next)
}

type following struct {
	// URL returns the records that come after those on the page. It is empty once the topic is gone.
	URL string
}

// gap marks the place of records that a tab has missed.
type gap struct {
	Text string
	// URL leads to the records, if they can still be read.
	URL string
}

func (s *state) followURL(v *recordsView, poll int) string {
	query := url.Values{"after": {strconv.Itoa(poll)}, "id": {s.topicID(v.Topic.Name)}}
	query.Set("partition", v.Query.Partition)
	query.Set("filter", v.Query.Filter)
	return topicURL(v.Topic.Name) + "/follow?" + query.Encode()
}

// topicID tells a topic from a later one of the same name.
func (s *state) topicID(topic string) string { return s.snapshot.Metadata.Topics[topic].ID.String() }

// followPage has the records that were written since the poll in the parameter after, the newest first.
func (c *Console) followPage(r *http.Request, s *state) (view, error) {
	query, name := r.URL.Query(), r.PathValue("topic")
	v := &recordsView{Query: recordQueryOf(query), Follow: &following{}}
	v.topicFrame = topicFrame{frame{Template: "records", Title: name, Section: "topics", Static: true}, topicRow{Name: name}}
	v.Query.From = "newest"
	if s.snapshot.TopicErrors[name] != nil { // the topic exists, but its partitions are unknown for now
		v.Follow.URL, v.Problem = r.URL.RequestURI(), "The topic cannot be read."
		return v, nil
	}
	heading, err := s.topicFrame(r, "records")
	if err != nil || query.Has("id") && query.Get("id") != s.topicID(name) {
		v.addGap("The topic was deleted.", "")
		return v, nil
	}
	v.Topic = heading.Topic
	bounds, err := s.readable(v)
	if err != nil {
		return nil, err
	}
	seen, _ := strconv.Atoi(query.Get("after")) // anything else counts as long ago
	oldest := s.number - len(s.positions) + 1
	if seen < oldest || seen > s.number {
		seen = oldest
		v.addGap("This tab fell behind, so records may be missing here.", "")
	}
	for ; seen < s.number && s.err == nil; seen++ {
		c.addWritten(v, s, seen, v.spansBetween(s.positions[seen-oldest], s.positions[seen+1-oldest], bounds))
	}
	v.Follow.URL = s.followURL(v, seen)
	return v, nil
}

// spansBetween returns what was written between two polls and can be read. It marks what cannot be read.
func (v *recordsView) spansBetween(from, to positions, bounds []ops.Bounds) (spans []ops.Span) {
	lost := int64(0)
	for number := range int32(v.Topic.Partitions.All) {
		at := ops.TopicPartition{Topic: v.Topic.Name, Partition: number}
		only, err := partitionNumber(v.Query.Partition, v.Topic.Partitions.All)
		if isChosen := err != nil || only == number; isChosen {
			lost += max(to[at]-from[at], 0)
		}
	}
	for _, b := range bounds {
		span := ops.Span{Partition: b.Partition, From: max(from[b.TopicPartition], b.Start), To: min(to[b.TopicPartition], b.End)}
		spans = append(spans, span)
	}
	spans = nonEmpty(spans)
	if lost -= offsetsIn(spans); lost > 0 {
		v.addGap(fmt.Sprintf("Not shown here: %s that were deleted, or have no leader.", plural.Of(lost, "record")), "")
	}
	return spans
}

// addWritten puts the records of one poll at the top of the page, above a mark for those that do not fit.
func (c *Console) addWritten(v *recordsView, s *state, poll int, spans []ops.Span) {
	if len(spans) == 0 {
		return
	}
	key := cacheKey{poll, fmt.Sprintf("follow %s %q", v.Topic.Name, v.Query)}
	result, err := c.scans.get(key, func() (*scanResult, error) { return c.scan(s, v, spans) })
	if err != nil {
		v.addGap(fmt.Sprintf("Not shown here: %s; %v.", plural.Of(offsetsIn(spans), "record"), c.client.Explain(err)), v.linkTo(spans))
		return
	}
	if len(result.rest) > 0 {
		v.addGap(fmt.Sprintf("Not shown here: %s that arrived too fast.", plural.Of(offsetsIn(result.rest), "record")), v.linkTo(result.rest))
	}
	v.Rows = slices.Concat(rowsOf(result.records), v.Rows)
}

func (v *recordsView) addGap(text, link string) {
	v.Rows = slices.Insert(v.Rows, 0, recordRow{Gap: &gap{text, link}})
}

func (v *recordsView) linkTo(spans []ops.Span) string {
	return topicURL(v.Topic.Name) + "/records?" + url.Values{"cursor": {formatCursor(spans)}, "filter": {v.Query.Filter}}.Encode()
}

func offsetsIn(spans []ops.Span) (count int64) {
	for _, s := range spans {
		count += s.To - s.From
	}
	return count
}
