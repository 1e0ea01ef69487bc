package ops

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/text/plural"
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

// amountIn returns an amount of records in some partitions.
func amountIn(bounds []Bounds, records int64, text string) Amount {
	amount := Amount{Text: text, Records: records}
	if recordsIn(bounds) == 0 {
		amount.Text = noRecords
	}
	for _, b := range bounds {
		amount.Items = append(amount.Items, "partition "+b.String())
	}
	return amount
}

func shareOf(records int64, of []Bounds) Amount {
	share := "none"
	if records > 0 {
		share = "up to " + plural.Number(records)
	}
	return amountIn(of, records, fmt.Sprintf("At the moment that is %s of %s.", share, plural.Of(recordsIn(of), "record")))
}

func (s *Session) countAll(topics []string) (Amount, error) {
	bounds, err := s.Bounds(topics, nil)
	records := recordsIn(bounds)
	return amountIn(bounds, records, fmt.Sprintf("At the moment that is up to %s.", plural.Of(records, "record"))), err
}

// countGroups returns, for each topic, the groups that read it or have offsets for it.
func (s *Session) countGroups(topics []string) map[string]Amount {
	limited, cancel := s.counting()
	defer cancel()
	listed, listErr := limited.admin.ListGroups(limited.ctx)
	groups, err := limited.Lags(listed.Groups())
	amounts := map[string]Amount{}
	for _, topic := range topics {
		var names []string
		isComplete := listErr == nil && err == nil
		for _, name := range slices.Sorted(maps.Keys(groups)) {
			group := groups[name]
			isComplete = isComplete && group.Error() == nil
			if len(group.Lag[topic]) > 0 {
				names = append(names, name)
			}
		}
		var amount Amount
		if len(names) > 0 {
			amount = Amount{Text: fmt.Sprintf("Groups that read the topic: %s.", nameList(names)), Items: itemsOf("group", names...)}
		}
		if !isComplete {
			amount = amount.plus(Amount{Text: "The cluster did not report all groups.", Items: []string{unknownGroups}})
		}
		amounts[topic] = amount
	}
	return amounts
}

// identityOf tells a topic from one that is created later with the same name.
func identityOf(topic kadm.TopicDetail) Amount {
	return Amount{Items: []string{fmt.Sprintf("another topic of this name (id %s)", topic.ID)}}
}

func (s *Session) countOlder(topics []string, millis int64) (Amount, error) {
	bounds, err := s.Bounds(topics, nil)
	if err != nil {
		return Amount{}, err
	}
	kept, err := s.resolveMoment(bounds, time.UnixMilli(max(time.Now().UnixMilli()-millis, 0)))
	older := int64(0)
	for _, b := range bounds {
		older += max(kept[b.TopicPartition]-b.Start, 0)
	}
	return shareOf(older, bounds), err
}

// countAbove counts the records of the partitions that exceed a size.
func (s *Session) countAbove(topics []string, size int64) (Amount, error) {
	bounds, err := s.Bounds(topics, nil)
	if err != nil {
		return Amount{}, err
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
	remoteSizes := map[TopicPartition]int64{}
	for replica, usage := range ReadRemoteUsage(s.ctx, s.client.Client, partitions) {
		at := TopicPartition{replica.Topic, replica.Partition}
		remoteSizes[at] = max(remoteSizes[at], usage.RemoteBytes)
	}
	remoteOnly, _ := s.remoteOnly(topics, bounds) // a broker without tiered storage refuses the request
	var records, largestLocal, largestRemote int64
	lacksRemoteSize := false
	for _, b := range bounds {
		local, isKnown := sizes[b.TopicPartition]
		remote := remoteSizes[b.TopicPartition]
		isRemoteUnknown := remote == 0 && remoteOnly[b.TopicPartition] > 0
		if local+remote > size || !isKnown || isRemoteUnknown {
			records += b.End - b.Start
		}
		if local+remote > largestLocal+largestRemote {
			largestLocal, largestRemote = local, remote
		}
		lacksRemoteSize = lacksRemoteSize || isRemoteUnknown
	}
	text := fmt.Sprintf("The largest partition has %s on disk", show.Bytes(largestLocal))
	if largestRemote > 0 {
		text += fmt.Sprintf(" and %s in the object store", show.Bytes(largestRemote))
	}
	if lacksRemoteSize {
		text += ". The limit also counts the records in the object store, whose size the brokers do not report"
	}
	return shareOf(records, bounds).plus(Amount{Text: text + "."}), nil
}

func (s *Session) countRemoteOnly(topics []string) (Amount, error) {
	bounds, err := s.Bounds(topics, nil)
	if err != nil {
		return Amount{}, err
	}
	remoteOnly, err := s.remoteOnly(topics, bounds)
	records := int64(0)
	for _, n := range remoteOnly {
		records += n
	}
	return shareOf(records, bounds), err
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

func (s *Session) countLeaderless(topics []string) (Amount, error) {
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
		return Amount{Text: "At the moment every partition has a leader."}, err
	}
	text := fmt.Sprintf("That may happen at once to the partitions without a leader: %s.", nameList(leaderless))
	return Amount{Text: text, Items: itemsOf("leaderless partition", leaderless...)}, err
}
