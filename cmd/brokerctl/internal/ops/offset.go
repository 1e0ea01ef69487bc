package ops

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// TopicPartition names a partition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

func (p TopicPartition) String() string { return fmt.Sprintf("%s/%d", p.Topic, p.Partition) }

// ListedOffset returns a partition's offset, or why the list lacks it.
func ListedOffset(listed kadm.ListedOffsets, p TopicPartition) (int64, error) {
	found, ok := listed.Lookup(p.Topic, p.Partition)
	if !ok {
		whole, _ := listed.Lookup(p.Topic, -1) // where kadm puts the error of a whole topic
		return 0, cmp.Or(whole.Err, error(kerr.LeaderNotAvailable))
	}
	return found.Offset, found.Err
}

// Bounds are the offsets that a partition has.
type Bounds struct {
	TopicPartition
	Start, End int64
}

// Bounds reads the first and the next offset of partitions, all of the topics
// or the wanted ones.
func (s *Session) Bounds(topics []string, wanted []int32) ([]Bounds, error) {
	details, err := s.LookupTopics(topics)
	if err != nil {
		return nil, err
	}
	starts, err := s.admin.ListStartOffsets(s.ctx, topics...)
	if err != nil {
		return nil, err
	}
	ends, err := s.admin.ListEndOffsets(s.ctx, topics...)
	if err != nil {
		return nil, err
	}
	var out []Bounds
	for _, topic := range details {
		for _, p := range wanted {
			if _, ok := topic.Partitions[p]; !ok {
				return nil, problem.Missing("topic %q has no partition %d; it has %d, counted from 0", topic.Topic, p, len(topic.Partitions))
			}
		}
		for _, p := range topic.Partitions.Numbers() {
			if wanted != nil && !slices.Contains(wanted, p) {
				continue
			}
			at := TopicPartition{topic.Topic, p}
			start, startErr := ListedOffset(starts, at)
			end, endErr := ListedOffset(ends, at)
			if err := cmp.Or(startErr, endErr); err != nil {
				return nil, s.TopicProblem("read the offsets of topic", topic.Topic, err, "")
			}
			out = append(out, Bounds{at, start, end})
		}
	}
	return out, nil
}

const offsetForms = "start, end, N, +N (after the start), -N (before the end) or @time, where time is milliseconds or " +
	"seconds since 1970, 2026-01-31, 2026-01-31T15:04:05Z or -36h for 36 hours ago"

// Position is a place in every partition: a number counted from somewhere, or a time.
type Position struct {
	From   Origin
	Number int64
	At     time.Time // FromTime
}

// Origin is what a Position counts from.
type Origin uint8

// The origins.
const (
	FromZero Origin = iota
	FromStart
	FromEnd
	FromTime
)

// ParsePosition reads a text such as -10 or @2026-01-31.
func ParsePosition(text string, now time.Time) (Position, error) {
	if moment, ok := strings.CutPrefix(text, "@"); ok {
		at, err := ParseMoment(moment, now)
		return Position{From: FromTime, At: at}, err
	}
	switch text {
	case "start":
		return Position{From: FromStart}, nil
	case "end":
		return Position{From: FromEnd}, nil
	}
	number, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return Position{}, problem.Input("offset %q: write %s", text, offsetForms)
	}
	p := Position{Number: number}
	switch text[0] {
	case '+':
		p.From = FromStart
	case '-':
		p.From = FromEnd
	}
	return p, nil
}

// Resolve finds for each partition the offset that a position means, within what the
// partition has.
func (s *Session) Resolve(bounds []Bounds, p Position) (map[TopicPartition]int64, error) {
	if p.From == FromTime {
		return s.resolveMoment(bounds, p.At)
	}
	out := map[TopicPartition]int64{}
	for _, b := range bounds {
		offset := p.Number
		switch p.From {
		case FromStart:
			offset += b.Start
		case FromEnd:
			offset += b.End
		}
		out[b.TopicPartition] = min(max(offset, b.Start), b.End)
	}
	return out, nil
}

// resolveMoment finds the first record of each partition at or after a moment;
// the end where there is none.
func (s *Session) resolveMoment(bounds []Bounds, at time.Time) (map[TopicPartition]int64, error) {
	var topics []string
	for _, b := range bounds {
		topics = lists.AppendNew(topics, b.Topic)
	}
	listed, err := s.admin.ListOffsetsAfterMilli(s.ctx, at.UnixMilli(), topics...)
	if err != nil {
		return nil, err
	}
	out := map[TopicPartition]int64{}
	for _, b := range bounds {
		offset, err := ListedOffset(listed, b.TopicPartition)
		if err != nil {
			return nil, s.TopicProblem("look up a time in topic", b.Topic, err, "")
		}
		out[b.TopicPartition] = offset
		if offset < 0 {
			out[b.TopicPartition] = b.End
		}
	}
	return out, nil
}

// momentLayouts are the dates that are understood, in UTC unless they say
// otherwise.
var momentLayouts = []string{time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly}

// The digits of a Unix time between 2001 and 2286.
const (
	secondsDigits = 10
	millisDigits  = 13
)

// unixMoment reads a Unix time. It refuses a number that is more likely a date without dashes, such as 20270105.
func unixMoment(text string, number int64) (time.Time, error) {
	asDate, err := time.Parse("2006010215", text)
	isDateAndHour := err == nil && asDate.Year() >= 2000
	switch {
	case number == 0, len(text) == millisDigits:
		return time.UnixMilli(number), nil
	case len(text) == secondsDigits && !isDateAndHour:
		return time.Unix(number, 0), nil
	}
	return time.Time{}, problem.Input("time %q is ambiguous: write a date as 2026-01-31, or milliseconds since 1970 with 13 digits", text)
}

// ParseMoment reads a date, a time, a Unix time or a duration before now such as -36h.
func ParseMoment(text string, now time.Time) (time.Time, error) {
	if ago, ok := strings.CutPrefix(text, "-"); ok {
		duration, err := quantity.ParseDuration(ago)
		if err != nil {
			return time.Time{}, problem.Input("time %q: %w", text, err)
		}
		return now.Add(-duration), nil
	}
	if number, err := strconv.ParseInt(text, 10, 64); err == nil {
		return unixMoment(text, number)
	}
	for _, layout := range momentLayouts {
		if at, err := time.ParseInLocation(layout, text, time.UTC); err == nil {
			return at, nil
		}
	}
	return time.Time{}, problem.Input("time %q: write 2026-01-31, 2026-01-31T15:04:05Z, milliseconds since 1970, or -36h for 36 hours ago", text)
}
