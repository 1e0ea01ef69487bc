package console

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

func (c *Console) createTopic(ch *change) (outcome, error) {
	name := ch.text("name")
	if name == "" {
		return outcome{}, problem.Input("give the topic a name")
	}
	partitions, err := ch.positive("partitions", 32)
	if err != nil {
		return outcome{}, err
	}
	replicas, err := ch.positive("replicas", 16)
	if err != nil {
		return outcome{}, err
	}
	pairs, err := ch.pairs("properties")
	if err != nil {
		return outcome{}, err
	}
	config, err := ops.NewTopicConfig(pairs, ch.text("retention"), ch.text("compaction") != "")
	if err != nil {
		return outcome{}, err
	}
	if err := ch.ConfirmCreation(name); err != nil {
		return outcome{}, err
	}
	created, err := ch.admin.CreateTopic(ch.ctx, int32(partitions), int16(replicas), config, name)
	if err != nil {
		return outcome{}, ch.TopicProblem("create topic", name, err, created.ErrMessage)
	}
	c.monitor.await(c.ctx, func(s *state) bool { return s.serves(name, 1) })
	return outcome{next: topicURL(name), notice: fmt.Sprintf("Created topic %s.", name)}, nil
}

// serves reports whether a topic has at least so many partitions, and the offsets of all are known.
func (s *state) serves(topic string, partitions int) bool {
	records := s.snapshot.Stored(topic).Records
	return records.Counted >= partitions && records.Missing == 0
}

func (c *Console) addPartitions(ch *change) (outcome, error) {
	want, err := ch.positive("partitions", 32)
	if err != nil {
		return outcome{}, err
	}
	topics, err := ch.LookupTopics([]string{ch.topic})
	if err != nil {
		return outcome{}, err
	}
	have := len(topics[0].Partitions)
	if int(want) <= have {
		return outcome{}, problem.Input("topic %q has %s, and none can be removed; write a larger total",
			ch.topic, plural.Of(have, "partition"))
	}
	if _, err := ch.AddPartitions([]ops.Growth{{Topic: ch.topic, Total: int(want)}}, false); err != nil {
		return outcome{}, err
	}
	c.monitor.await(c.ctx, func(s *state) bool { return s.serves(ch.topic, int(want)) })
	return ch.toSettings(fmt.Sprintf("The topic now has %s.", plural.Of(int(want), "partition"))), nil
}

func (ch *change) toSettings(notice string) outcome {
	return outcome{next: topicURL(ch.topic) + "/settings", notice: notice}
}

func (c *Console) setRetention(ch *change) (outcome, error) {
	return c.changeLifetime(ch, func(before ops.Lifetime) (ops.Lifetime, error) { return before.WithRetention(ch.text("retention")) })
}

func (c *Console) setCompaction(ch *change) (outcome, error) {
	return c.changeLifetime(ch, func(before ops.Lifetime) (ops.Lifetime, error) {
		return before.WithCompaction(ch.topic, ch.text("compaction"), ch.text("retention"))
	})
}

func (c *Console) changeLifetime(ch *change, edit func(before ops.Lifetime) (ops.Lifetime, error)) (outcome, error) {
	before, err := ch.LifetimeOf(ch.topic)
	if err != nil {
		return outcome{}, err
	}
	after, err := edit(before)
	if err != nil {
		return outcome{}, err
	}
	if err := ch.SetLifetime(ch.topic, before, after, false); err != nil {
		return outcome{}, err
	}
	c.monitor.await(c.ctx, func(s *state) bool {
		var rows []ops.ConfigRow
		for name, property := range s.configs[ch.topic] {
			rows = append(rows, ops.ConfigRow{Name: name, Value: property.Value})
		}
		now, err := ops.LifetimeFrom(ch.topic, rows)
		return err != nil || now == after
	})
	return ch.toSettings(fmt.Sprintf("Saved: %s.", after)), nil
}

// setConfig sets a property or, if the form has the field unset, returns it to its default.
func (c *Console) setConfig(ch *change) (outcome, error) {
	name, value := ch.text("name"), ch.text("value")
	if value == "" && !ch.form.Has("unset") {
		return outcome{}, problem.Input("give %s a value; to return it to its default, use Unset", name)
	}
	describe := func() (ops.ConfigRow, error) {
		rows, err := ch.DescribeConfig(kmsg.ConfigResourceTypeTopic, ch.topic)
		if err == nil {
			rows, err = ops.NamedConfigs(rows, []string{name})
		}
		if err != nil {
			return ops.ConfigRow{}, err
		}
		return rows[0], nil
	}
	before, err := describe()
	if err != nil {
		return outcome{}, err
	}
	alter := kadm.AlterConfig{Op: kadm.SetConfig, Name: name, Value: &value}
	notice := fmt.Sprintf("Set %s to %s.", name, secret.Value(name, value))
	if ch.form.Has("unset") {
		alter, notice = kadm.AlterConfig{Op: kadm.DeleteConfig, Name: name}, fmt.Sprintf("%s has its default again.", name)
	}
	if err := ch.AlterTopic(ch.topic, []kadm.AlterConfig{alter}, false); err != nil {
		return outcome{}, err
	}
	c.monitor.await(c.ctx, func(*state) bool {
		now, err := describe()
		return err != nil || now.Value == value || now.Source != before.Source || !slices.Equal(now.Synonyms, before.Synonyms)
	})
	return ch.toSettings(notice), nil
}

func (c *Console) deleteTopic(ch *change) (outcome, error) {
	deleted, err := ch.DeleteTopics(ch.topic)
	if err != nil {
		return outcome{}, err
	}
	if result := deleted[ch.topic]; result.Err != nil {
		return outcome{}, ch.TopicProblem("delete topic", ch.topic, result.Err, result.ErrMessage)
	}
	c.monitor.await(c.ctx, func(s *state) bool { return !s.snapshot.Metadata.Topics.Has(ch.topic) })
	return outcome{next: "/topics", notice: fmt.Sprintf("Deleted topic %s.", ch.topic)}, nil
}
