package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Lag is how far a group is behind in one partition when the scenario begins.
type Lag struct {
	Topic     string `key:"topic" need:"yes" doc:"A topic with history that the consumers read."`
	Partition int64  `key:"partition" need:"yes" min:"0" max:"9999" doc:"The partition's number."`
	Records   int64  `key:"records" need:"yes" min:"0" max:"200000000000" doc:"Records that the group has still to read, at most all of the partition's history. A record takes up to 80 bytes of history.size besides its value."`
}

// checkLag holds the lag of an entry of consumers to the history of its topics.
func (l *loader) checkLag(s *Scenario, c *Consumer, path string) *yamltree.Error {
	seen := map[Lag]bool{}
	for i, lag := range c.Lag {
		place, t := fmt.Sprintf("%s/lag[%d]", path, i), s.Topic(lag.Topic)
		partition := Lag{Topic: lag.Topic, Partition: lag.Partition}
		switch {
		case t == nil || !slices.Contains(c.Topics, lag.Topic):
			return l.Refuse(place+"/topic", "these consumers do not read this topic", nearest(lag.Topic, c.Topics))
		case lag.Partition >= t.Partitions:
			return l.Refuse(place+"/partition", fmt.Sprintf("%s has the partitions 0 to %d", t.Name, t.Partitions-1))
		case seen[partition]:
			return l.Refuse(place+"/partition", "this partition already has an entry")
		case t.History.Size == 0:
			return l.Refuse(place+"/topic", "a lag needs records to read; give this topic a history")
		}
		if h := t.InitialHistory(); lag.Records > int64(h.Size/h.MessageSize)/t.Partitions {
			return l.Refuse(place+"/records", fmt.Sprintf("each partition of %s begins with at most %d records; raise its history",
				t.Name, int64(h.Size/h.MessageSize)/t.Partitions))
		}
		seen[partition] = true
	}
	return nil
}

// checkLags checks the lag of every entry of consumers.
func (l *loader) checkLags(s *Scenario) *yamltree.Error {
	for i := range s.Workload.Consumers {
		if err := l.checkLag(s, &s.Workload.Consumers[i], fmt.Sprintf("workload/consumers[%d]", i)); err != nil {
			return err
		}
	}
	return nil
}

// PartitionBounds returns the running sums of PartitionShares, in parts per million.
func (p *Producer) PartitionBounds() (bounds []int64) {
	sum := int64(0)
	for _, text := range p.PartitionShares {
		share, _ := quantity.Percent(text) // the loader has checked it
		sum += share
		bounds = append(bounds, sum)
	}
	return bounds
}

func (l *loader) checkPartitionShares(p *Producer, topic *Topic, path string) *yamltree.Error {
	const whole, rounding = 1_000_000, 10_000
	path += "/partition_shares"
	switch shares := int64(len(p.PartitionShares)); {
	case shares == 0:
		return nil
	case p.replays():
		return l.Refuse(path, "a trace says where its records go; remove partition_shares")
	case len(p.Topics) > 1:
		return l.Refuse(path, "partition_shares is for one topic; write one entry for each topic")
	case shares != topic.Partitions:
		return l.Refuse(path, fmt.Sprintf("partition_shares lists %d partitions, and %s has %d", shares, topic.Name, topic.Partitions))
	}
	sum := int64(0)
	for i, text := range p.PartitionShares {
		share, problem := quantity.Percent(text)
		if problem != nil || share < 0 || share > whole {
			return l.Refuse(path, fmt.Sprintf("the share of partition %d must be from 0%% to 100%%, such as 12.5%%", i))
		}
		sum += share
	}
	if sum < whole-rounding || sum > whole+rounding {
		return l.Refuse(path, fmt.Sprintf("the shares add up to %s%%, not to 100%%", decimal(sum, 4)))
	}
	return nil
}

// largestPartitionShare is 0 without partition_shares.
func (p *Producer) largestPartitionShare() PPM {
	var most, before int64
	for _, bound := range p.PartitionBounds() {
		most, before = max(most, bound-before), bound
	}
	return PPM(most)
}

func (s *Scenario) guessWarnings() []string {
	if len(s.Guessed) == 0 {
		return nil
	}
	return []string{"Guessed: " + strings.Join(s.Guessed, ", ") + ". The verdict may not hold for your cluster. " +
		"Correct these in the scenario, then remove its key guessed."}
}
