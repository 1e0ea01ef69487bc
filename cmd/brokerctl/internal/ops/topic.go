package ops

import (
	"errors"
	"fmt"

	"github.com/windtunnel/windtunnel/internal/problem"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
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

// SetPartitions grows a topic to want partitions. With dry the cluster only checks the request.
func (s *Session) SetPartitions(topic string, want int, dry bool) error {
	const harm = "Brokers look for each entry in a partition that depends on the number of partitions, so they lose the existing entries."
	if err := s.confirmIfInternal("adding partitions to", harm, topic); err != nil {
		return err
	}
	update := s.admin.UpdatePartitions
	if dry {
		update = s.admin.ValidateUpdatePartitions
	}
	responses, err := update(s.ctx, want, topic)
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
