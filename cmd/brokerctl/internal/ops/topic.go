package ops

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/text/plural"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// LookupTopics finds topics by name, or all when none is named. A topic that does
// not exist is an error with the nearest name.
func (s *Session) LookupTopics(names []string) ([]kadm.TopicDetail, error) {
	found, err := s.admin.ListTopicsWithInternal(s.ctx, names...)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if err := found[name].Err; err != nil {
			return nil, s.TopicProblem("topic", name, err, "")
		}
	}
	return found.Sorted(), nil
}

// TopicProblem says why something failed for a topic.
func (s *Session) TopicProblem(attempted, name string, err error, brokerWords string) error {
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		// Only for the suggestion: without it the error is still said.
		if all, listErr := s.admin.ListTopics(s.ctx); listErr == nil {
			return problem.Missing("topic %q does not exist%s", name, problem.Nearest(name, all.Names(), "brokerctl topic list shows those that do"))
		}
	}
	return Refusal(fmt.Sprintf("%s %q", attempted, name), err, brokerWords)
}

// Growth gives a topic a larger total of partitions.
type Growth struct {
	Topic string
	Total int
}

// AddPartitions grows topics, and returns how many of them it has changed before any error.
// The cluster validates all changes first, and with dry does nothing else.
func (s *Session) AddPartitions(growths []Growth, dry bool) (changed int, err error) {
	for _, g := range growths {
		if err := s.sendGrowth(g, true); err != nil {
			return 0, err
		}
	}
	if err := s.confirm(func() ([]Loss, error) { return s.growthLosses(growths) }); err != nil {
		return 0, err
	}
	if dry {
		return len(growths), nil
	}
	for i, g := range growths {
		if err := s.sendGrowth(g, false); err != nil {
			return i, err
		}
	}
	return len(growths), nil
}

func (s *Session) growthLosses(growths []Growth) (losses []Loss, err error) {
	var names []string
	totals := map[string]int{}
	for _, g := range growths {
		names, totals[g.Topic] = append(names, g.Topic), g.Total
	}
	topics, err := s.LookupTopics(names)
	if err != nil {
		return nil, err
	}
	groups := s.countGroups(names)
	for _, topic := range topics {
		effects := s.growthEffects(topic, totals[topic.Topic], groups[topic.Topic])
		losses = append(losses, topicLoss("adding partitions to", topic.Topic, effects...))
	}
	return losses, nil
}

// growthEffects returns nothing for an ordinary topic that has neither records nor groups.
func (s *Session) growthEffects(topic kadm.TopicDetail, total int, groups Amount) (effects []Effect) {
	if isInternal(topic.Topic) {
		const what = "Brokers look for each entry in a partition that depends on the number of partitions, so they lose the existing entries."
		return []Effect{{What: what}}
	}
	records := s.count((*Session).countAll, topic.Topic)
	if records.Records > 0 || slices.Contains(records.Items, unknownRecords) {
		const what = "Keys will move to other partitions. Consumers can then read a key's new records before its old ones, " +
			"and compaction and tombstones do not remove its old values."
		effects = append(effects, Effect{what, records})
	}
	if len(groups.Items) > 0 {
		const what = "A group with auto.offset.reset=latest skips the records that are written to a new partition before the group finds it."
		effects = append(effects, Effect{what, groups})
	}
	if len(effects) == 0 {
		return nil
	}
	const what = "The topic will have %s (until now: %s). Partitions cannot be removed."
	size := fmt.Sprintf(what, plural.Of(total, "partition"), plural.Number(int64(len(topic.Partitions))))
	return append([]Effect{{size, identityOf(topic)}}, effects...)
}

func (s *Session) sendGrowth(g Growth, validateOnly bool) error {
	update := s.admin.UpdatePartitions
	if validateOnly {
		update = s.admin.ValidateUpdatePartitions
	}
	responses, err := update(s.ctx, g.Total, g.Topic)
	if err != nil {
		return err
	}
	for _, r := range responses.Sorted() {
		if r.Err != nil {
			return s.TopicProblem("add partitions to topic", r.Topic, r.Err, r.ErrMessage)
		}
	}
	return nil
}

// NewTopicConfig joins the properties of a new topic with its retention, such as 36h, and compaction.
func NewTopicConfig(pairs [][2]string, retention string, compaction bool) (map[string]*string, error) {
	policy := Policy{Compact: compaction, Delete: !compaction}
	if retention != "" {
		text, err := retentionText(retention)
		if err != nil {
			return nil, problem.Input("retention: %w", err)
		}
		pairs = append(pairs, [2]string{RetentionMillis, text})
		policy.Delete = policy.Delete || text != "-1"
	}
	if compaction {
		pairs = append(pairs, [2]string{CleanupPolicy, policy.String()})
	}
	out := map[string]*string{}
	for _, pair := range pairs {
		if _, twice := out[pair[0]]; twice {
			return nil, problem.Input("%s is given twice", pair[0])
		}
		out[pair[0]] = &pair[1]
	}
	return out, nil
}
