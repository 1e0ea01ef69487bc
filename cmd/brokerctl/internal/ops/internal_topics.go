package ops

import (
	"cmp"
	"fmt"
	"strings"
)

// internalContents says what the brokers keep in each internal topic.
var internalContents = map[string]string{
	OffsetsTopic:            "the committed offsets of all groups",
	TransactionsTopic:       "the state of all transactions",
	"__share_group_state":   "the progress of all share groups",
	"__remote_log_metadata": "the only list of the uploaded segments, without which no tiered record can be read",
}

// The topics whose leaders are the coordinators.
const (
	OffsetsTopic      = "__consumer_offsets"
	TransactionsTopic = "__transaction_state"
)

// isInternal goes by Kafka's naming convention, because Apache Kafka does not mark __remote_log_metadata as internal.
func isInternal(topic string) bool { return strings.HasPrefix(topic, "__") }

func internalEffect(topic string) Effect {
	contents := cmp.Or(internalContents[topic], "state of the cluster or of its tools")
	return Effect{What: fmt.Sprintf("%s is an internal topic. It holds %s.", topic, contents)}
}

// topicLoss returns the loss of a change to a topic. For an internal topic it also says what depends on the topic.
func topicLoss(verb, topic string, effects ...Effect) Loss {
	loss := Loss{Name: topic, Action: fmt.Sprintf("%s topic %q", verb, topic), Effects: effects}
	if isInternal(topic) && len(effects) > 0 {
		loss.Effects, loss.DestroysState = append(effects, internalEffect(topic)), true
	}
	return loss
}

// confirmIfInternal asks for the confirmation of a change that harms only internal topics.
func (s *Session) confirmIfInternal(verb, harm string, topics ...string) error {
	var losses []Loss
	for _, topic := range topics {
		if isInternal(topic) {
			losses = append(losses, topicLoss(verb, topic, Effect{What: harm}))
		}
	}
	return s.confirm(func() ([]Loss, error) { return losses, nil })
}

// ConfirmCreation must precede the creation of topics.
func (s *Session) ConfirmCreation(topics ...string) error {
	var ofBrokers []string
	for _, topic := range topics {
		if internalContents[topic] != "" {
			ofBrokers = append(ofBrokers, topic)
		}
	}
	const harm = "The brokers create this topic themselves. With other properties than theirs, retention deletes its contents."
	return s.confirmIfInternal("creating", harm, ofBrokers...)
}

// ConfirmWrite must precede the first record that is written to a topic.
func (s *Session) ConfirmWrite(topic string) error {
	if internalContents[topic] == "" {
		return nil
	}
	return s.confirmIfInternal("writing to", "A record can replace the brokers' own records, or keep the brokers from loading them.", topic)
}
