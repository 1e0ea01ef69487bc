package ops

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/plural"
)

// The methods in this file write the Amount of an Effect. Their numbers of records are differences of offsets, so they
// include transaction markers and compacted records. Brokers also delete only whole segments. Each number is thus an upper bound.

const noRecords = "At the moment there are no records."

func recordsIn(bounds []Bounds) (records int64) {
	for _, b := range bounds {
		records += b.End - b.Start
	}
	return records
}

func shareText(records int64, of []Bounds) string {
	switch {
	case recordsIn(of) == 0:
		return noRecords
	case records == 0:
		return fmt.Sprintf("At the moment that is none of %s.", plural.Of(recordsIn(of), "record"))
	}
	return fmt.Sprintf("At the moment that is up to %s of %s.", plural.Number(records), plural.Of(recordsIn(of), "record"))
}

func (s *Session) countAll(topics []string) (string, error) {
	bounds, err := s.Bounds(topics, nil)
	if recordsIn(bounds) == 0 {
		return noRecords, err
	}
	return fmt.Sprintf("At the moment that is up to %s.", plural.Of(recordsIn(bounds), "record")), err
}

func (s *Session) countOlder(topics []string, millis int64) (string, error) {
	bounds, err := s.Bounds(topics, nil)
	if err != nil {
		return "", err
	}
	kept, err := s.resolveMoment(bounds, time.UnixMilli(max(time.Now().UnixMilli()-millis, 0)))
	older := int64(0)
	for _, b := range bounds {
		older += max(kept[b.TopicPartition]-b.Start, 0)
	}
	return shareText(older, bounds), err
}

// countAbove counts the records of the partitions that exceed a size.
func (s *Session) countAbove(topics []string, size int64) (string, error) {
	bounds, err := s.Bounds(topics, nil)
	if err != nil {
		return "", err
	}
	var partitions kadm.TopicsSet
	for _, b := range bounds {
		partitions.Add(b.Topic, b.Partition)
	}
	dirs, err := s.admin.DescribeAllLogDirs(s.ctx, partitions)
	if err != nil {
		return s.countAll(topics)
	}
	sizes := map[TopicPartition]int64{}
	for _, dir := range dirs.Sorted() {
		dir.Topics.Each(func(p kadm.DescribedLogDirPartition) {
			at := TopicPartition{p.Topic, p.Partition}
			sizes[at] = max(sizes[at], p.Size)
		})
	}
	remoteOnly, _ := s.remoteOnly(topics, bounds) // a broker without tiered storage refuses the request
	var records, largest int64
	for _, b := range bounds {
		bytes, isKnown := sizes[b.TopicPartition]
		if bytes > size || !isKnown || remoteOnly[b.TopicPartition] > 0 {
			records += b.End - b.Start
		}
		largest = max(largest, bytes)
	}
	return fmt.Sprintf("%s The largest partition has %s on disk.", shareText(records, bounds), show.Bytes(largest)), nil
}

func (s *Session) countRemoteOnly(topics []string) (string, error) {
	bounds, err := s.Bounds(topics, nil)
	if err != nil {
		return "", err
	}
	remoteOnly, err := s.remoteOnly(topics, bounds)
	records := int64(0)
	for _, n := range remoteOnly {
		records += n
	}
	return shareText(records, bounds), err
}

// remoteOnly counts, for each partition, the records that its leader has only in the object store.
func (s *Session) remoteOnly(topics []string, bounds []Bounds) (map[TopicPartition]int64, error) {
	localStarts, err := s.admin.ListLocalLogStartOffsets(s.ctx, topics...)
	if err != nil {
		return nil, err
	}
	records := map[TopicPartition]int64{}
	for _, b := range bounds {
		localStart, err := ListedOffset(localStarts, b.TopicPartition)
		if err != nil {
			return nil, err
		}
		records[b.TopicPartition] = max(localStart-b.Start, 0)
	}
	return records, nil
}

func (s *Session) countLeaderless(topics []string) (string, error) {
	details, err := s.LookupTopics(topics)
	var leaderless []string
	for _, topic := range details {
		for _, p := range topic.Partitions.Sorted() {
			if p.Leader < 0 {
				leaderless = append(leaderless, TopicPartition{p.Topic, p.Partition}.String())
			}
		}
	}
	if len(leaderless) == 0 {
		return "At the moment every partition has a leader.", err
	}
	return fmt.Sprintf("That may happen at once to the partitions without a leader: %s.", nameList(leaderless)), err
}
