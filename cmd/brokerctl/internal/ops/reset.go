package ops

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// Reset says where a group's offsets go, and of which partitions.
type Reset struct {
	Target Position
	// Shift, if set, moves each committed offset by this many records instead.
	Shift *int64
	// Preview, if set, is the result of a dry run. The reset commits exactly its offsets, and fails if it is out of date.
	Preview []ResetRow
	// Topics limits the reset. Without any, it covers every partition that the group's description lists.
	Topics []ChosenTopic
	// Dry computes the new offsets and commits nothing.
	Dry bool
}

// ResetRow is the old and the new offset of one partition.
type ResetRow struct {
	Topic     string `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32  `json:"partition" head:"PARTITION" doc:"number of the partition"`
	Before    *int64 `json:"before" head:"BEFORE" doc:"committed offset before; null when there was none"`
	After     int64  `json:"after" head:"AFTER" doc:"committed offset afterwards"`
	Lag       int64  `json:"lag" head:"LAG" doc:"records from there to the end"`
	// Skipped and Replayed count the records that the group will never read, and will read again.
	// A partition without a commit counts from its first record, as its lag does.
	Skipped  int64 `json:"-"`
	Replayed int64 `json:"-"`
}

// ChosenTopic is a topic, or some partitions of it.
type ChosenTopic struct {
	Name       string
	Partitions []int32
}

// ChosenTopics reads words such as orders and orders:0,2-4.
func ChosenTopics(words []string) ([]ChosenTopic, error) {
	var chosen []ChosenTopic
	for _, word := range words {
		name, partitions, hasColon := strings.Cut(word, ":")
		if name == "" || hasColon && partitions == "" {
			return nil, problem.Input("%q is incomplete; write a topic such as orders, or its partitions such as orders:0,2-4", word)
		}
		numbers, err := PartitionNumbers(partitions)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, ChosenTopic{name, numbers})
	}
	return chosen, nil
}

// Has reports whether the choice covers a partition.
func (c ChosenTopic) Has(topic string, partition int32) bool {
	return c.Name == topic && (c.Partitions == nil || slices.Contains(c.Partitions, partition))
}

// The ends of errors to which the caller may add where to give the missing input.
var (
	ErrNeedsTopic  = errors.New("name a topic")
	ErrNeedsCommit = errors.New("choose another target, or only the partitions that have an offset")
)

// ResetOffsets moves the committed offsets of a group that has no members.
func (s *Session) ResetOffsets(group string, f Reset) ([]ResetRow, error) {
	if f.Preview != nil {
		f.Topics = topicsOf(f.Preview)
	}
	var lag survey.Group
	var rows []ResetRow
	err := s.confirm(func() (_ []Loss, err error) {
		lag, err = s.GroupLag(group)
		if err != nil && (problem.StatusOf(err) != problem.StatusMissing || len(f.Topics) == 0) {
			return nil, err
		}
		if len(lag.Members) > 0 {
			return nil, problem.Refused("group %q has %s that would overwrite the reset; brokerctl group describe %s lists what to stop first",
				group, plural.Of(len(lag.Members), "member"), textlayout.ShellWord(group))
		}
		rows, err = s.planReset(lag, f)
		f.Preview, f.Topics = rows, topicsOf(rows) // after a wait for the operator, commit exactly the offsets that were confirmed
		return []Loss{resetLoss(group, rows)}, err
	})
	if err != nil {
		return nil, err
	}
	if f.Dry {
		return rows, nil
	}
	commits := kadm.Offsets{}
	for _, row := range rows {
		commit := kadm.Offset{Topic: row.Topic, Partition: row.Partition, At: row.After, LeaderEpoch: -1}
		if before, _ := lag.Lag.Lookup(row.Topic, row.Partition); isReadersCommit(before.Commit) {
			commit.Metadata = ReaderMark
		}
		commits.Add(commit)
	}
	if lag.ProtocolType != survey.TypeShare {
		return rows, s.Commit("reset group", group, commits)
	}
	responses, err := s.admin.AlterShareGroupOffsets(s.ctx, group, commits)
	return rows, s.GroupProblem("reset group", group, cmp.Or(err, responses.Error()))
}

// topicsOf returns the partitions of rows that are grouped by topic.
func topicsOf(rows []ResetRow) (topics []ChosenTopic) {
	for _, row := range rows {
		if len(topics) == 0 || topics[len(topics)-1].Name != row.Topic {
			topics = append(topics, ChosenTopic{Name: row.Topic})
		}
		last := &topics[len(topics)-1]
		last.Partitions = append(last.Partitions, row.Partition)
	}
	return topics
}

func (s *Session) planReset(lag survey.Group, f Reset) ([]ResetRow, error) {
	bounds, err := s.resetBounds(lag, f)
	if err != nil {
		return nil, err
	}
	var targets map[TopicPartition]int64
	switch {
	case f.Preview != nil:
		targets, err = previewedTargets(bounds, lag, f.Preview)
	case f.Shift != nil:
		targets, err = shiftedTargets(bounds, lag, *f.Shift)
	default:
		targets, err = s.Resolve(bounds, f.Target)
	}
	if err != nil {
		return nil, err
	}
	rows := []ResetRow{}
	for _, b := range bounds {
		target, next := targets[b.TopicPartition], b.Start
		row := ResetRow{Topic: b.Topic, Partition: b.Partition, After: target, Lag: b.End - target}
		if before, ok := lag.Committed(b.Topic, b.Partition); ok {
			row.Before, next = &before, min(max(before, b.Start), b.End)
		}
		row.Skipped, row.Replayed = max(target-next, 0), max(next-target, 0)
		rows = append(rows, row)
	}
	return rows, nil
}

// resetBounds returns each partition to move once: the chosen ones, or all that the group's description lists.
func (s *Session) resetBounds(lag survey.Group, f Reset) ([]Bounds, error) {
	var out []Bounds
	seen := map[TopicPartition]bool{}
	for _, topic := range f.Topics {
		bounds, err := s.Bounds([]string{topic.Name}, topic.Partitions)
		if err != nil {
			return nil, err
		}
		for _, b := range bounds {
			if !seen[b.TopicPartition] {
				seen[b.TopicPartition] = true
				out = append(out, b)
			}
		}
	}
	if len(f.Topics) > 0 {
		return out, nil
	}
	for _, p := range lag.Lag.Sorted() {
		if err := cmp.Or(p.End.Err, p.Start.Err); err != nil {
			return nil, s.TopicProblem("read the offsets of topic", p.Topic, err, "")
		}
		out = append(out, Bounds{TopicPartition{p.Topic, p.Partition}, p.Start.Offset, p.End.Offset})
	}
	if len(out) == 0 {
		return nil, problem.Input("group %q has no committed offsets; %w", lag.Group, ErrNeedsTopic)
	}
	return out, nil
}

func shiftedTargets(bounds []Bounds, lag survey.Group, shift int64) (map[TopicPartition]int64, error) {
	targets := map[TopicPartition]int64{}
	for _, b := range bounds {
		from, ok := lag.Committed(b.Topic, b.Partition)
		if !ok {
			return nil, problem.Input("group %q has no committed offset to shift for %s; %w", lag.Group, b.TopicPartition, ErrNeedsCommit)
		}
		targets[b.TopicPartition] = from + min(max(shift, b.Start-from), b.End-from)
	}
	return targets, nil
}

// previewedTargets returns the offsets of a preview, if its counts are still true.
func previewedTargets(bounds []Bounds, lag survey.Group, preview []ResetRow) (map[TopicPartition]int64, error) {
	const outdated = "the preview is out of date: %s; nothing was changed, so preview the reset again"
	targets := map[TopicPartition]int64{}
	for _, row := range preview {
		at := TopicPartition{row.Topic, row.Partition}
		committed, hasCommit := lag.Committed(row.Topic, row.Partition)
		if hasCommit != (row.Before != nil) || hasCommit && committed != *row.Before {
			return nil, problem.Refused(outdated, fmt.Sprintf("the group's offset for %s has moved", at))
		}
		targets[at] = row.After
	}
	for _, b := range bounds {
		if target := targets[b.TopicPartition]; target < b.Start || target > b.End {
			return nil, problem.Refused(outdated, fmt.Sprintf("%s has no offset %d", b.TopicPartition, target))
		}
	}
	return targets, nil
}

func resetLoss(group string, rows []ResetRow) Loss {
	loss := Loss{Name: group, Action: fmt.Sprintf("resetting group %q", group)}
	var partitions []string
	skipped := int64(0)
	for _, row := range rows {
		if row.Skipped > 0 {
			partitions = append(partitions, TopicPartition{row.Topic, row.Partition}.String())
			skipped += row.Skipped
		}
	}
	if skipped > 0 {
		what := fmt.Sprintf("The group will skip %s that it has not read, in %s.", plural.Of(skipped, "record"), nameList(partitions))
		loss.Effects = []Effect{{What: what}}
	}
	return loss
}
