package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The properties that slow moves down (KIP-73): topics say which replicas, brokers how
// fast. They are those that kafka-reassign-partitions sets and takes back.
var (
	throttledReplicas = []string{"leader.replication.throttled.replicas", "follower.replication.throttled.replicas"}
	throttledRates    = []string{"leader.replication.throttled.rate", "follower.replication.throttled.rate"}
)

// copying is a partition whose records some brokers have and others get.
type copying struct {
	ops.TopicPartition
	from, to []int32
}

// copies are what a plan will have copied, and what is copied already.
func (s *session) copies(plan *reassignPlan) ([]copying, error) {
	moves, err := s.movesInProgress()
	if err != nil {
		return nil, err
	}
	without := func(ids, others []int32) []int32 {
		return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return slices.Contains(others, id) })
	}
	from := map[ops.TopicPartition][]int32{}
	var out []copying
	for _, m := range moves {
		at := ops.TopicPartition{Topic: m.Topic, Partition: m.Partition}
		from[at] = without(m.Replicas, m.Adding)
		if !slices.ContainsFunc(plan.Partitions, func(p move) bool { return at == ops.TopicPartition{Topic: p.Topic, Partition: p.Partition} }) {
			out = append(out, copying{at, from[at], m.Adding})
		}
	}
	for _, m := range plan.Partitions {
		at := ops.TopicPartition{Topic: m.Topic, Partition: m.Partition}
		sources, moving := from[at]
		if !moving {
			sources = m.Before
		}
		out = append(out, copying{at, sources, without(m.Replicas, sources)})
	}
	out = slices.DeleteFunc(out, func(c copying) bool { return len(c.to) == 0 })
	slices.SortFunc(out, func(a, b copying) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return out, nil
}

// throttle bounds what each broker sends and gets for the moves of a plan, and for
// those that go on already.
func (s *session) throttle(plan *reassignPlan, bytesPerSecond int64) error {
	copies, err := s.copies(plan)
	if err != nil {
		return err
	}
	var topics []string
	var brokers []int32
	replicas := map[string][]string{} // by property and topic
	note := func(property string, c copying, ids []int32) {
		for _, id := range ids {
			replicas[property+c.Topic] = append(replicas[property+c.Topic], fmt.Sprintf("%d:%d", c.Partition, id))
		}
		brokers = append(brokers, ids...)
	}
	for _, c := range copies {
		topics = append(topics, c.Topic)
		note(throttledReplicas[0], c, c.from)
		note(throttledReplicas[1], c, c.to)
	}
	for _, topic := range slices.Compact(topics) {
		if err := s.AlterTopic(topic, setEach(throttledReplicas, func(property string) string { return strings.Join(replicas[property+topic], ",") }), false); err != nil {
			return err
		}
	}
	slices.Sort(brokers)
	for _, id := range slices.Compact(brokers) {
		rates := setEach(throttledRates, func(string) string { return strconv.FormatInt(bytesPerSecond, 10) })
		if err := s.alterBroker(strconv.Itoa(int(id)), rates); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) alterBroker(id string, changes []kadm.AlterConfig) error {
	_, err := s.Alter([]ops.Resource{{Kind: kmsg.ConfigResourceTypeBroker, Name: id}}, changes, false)
	return err
}

func setEach(properties []string, value func(property string) string) (out []kadm.AlterConfig) {
	for _, property := range properties {
		out = append(out, kadm.AlterConfig{Op: kadm.SetConfig, Name: property, Value: kadm.StringPtr(value(property))})
	}
	return out
}

// preserveFlag lets a throttle stay that a command would lift.
type preserveFlag struct{ given bool }

func (f *preserveFlag) addTo(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.given, "preserve-throttles", false, "do not remove the throttle")
}

func (f *preserveFlag) orUnthrottle(s *session, topics []string) error {
	if f.given {
		return nil
	}
	return s.unthrottle(topics)
}

// unthrottle takes back what throttle has set once nothing moves any more: of some
// topics and of every broker, since nobody knows now which of them had a part in it.
func (s *session) unthrottle(topics []string) error {
	if moves, err := s.movesInProgress(); err != nil || len(moves) > 0 {
		return err
	}
	slices.Sort(topics)
	throttled, err := s.admin.DescribeTopicConfigs(s.ctx, slices.Compact(topics)...)
	if err != nil {
		return err
	}
	lifted := false
	for _, topic := range throttled {
		s.fail(ops.Refusal("remove the throttle of topic "+topic.Name, topic.Err, topic.ErrMessage))
		if set := ownOf(topic, throttledReplicas, kmsg.ConfigSourceDynamicTopicConfig); len(set) > 0 {
			lifted = true
			if err := s.AlterTopic(topic.Name, set, false); err != nil {
				return err
			}
		}
	}
	brokers, err := s.admin.ListBrokers(s.ctx)
	if err != nil {
		return err
	}
	if throttled, err = s.admin.DescribeBrokerConfigs(s.ctx, brokers.NodeIDs()...); err != nil {
		return err
	}
	for _, broker := range throttled {
		s.fail(ops.Refusal("remove the throttle of broker "+broker.Name, broker.Err, broker.ErrMessage))
		if set := ownOf(broker, throttledRates, kmsg.ConfigSourceDynamicBrokerConfig); len(set) > 0 {
			lifted = true
			if err := s.alterBroker(broker.Name, set); err != nil {
				return err
			}
		}
	}
	if lifted {
		s.note("the throttle was removed")
	}
	return nil
}

// ownOf deletes those of some properties that a resource has of its own.
func ownOf(r kadm.ResourceConfig, properties []string, source kmsg.ConfigSource) (out []kadm.AlterConfig) {
	for _, c := range r.Configs {
		if c.Source == source && slices.Contains(properties, c.Key) {
			out = append(out, kadm.AlterConfig{Op: kadm.DeleteConfig, Name: c.Key})
		}
	}
	return out
}
