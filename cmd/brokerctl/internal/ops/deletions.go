package ops

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// DeleteTopics deletes topics, all of which must exist.
func (s *Session) DeleteTopics(names ...string) (kadm.DeleteTopicResponses, error) {
	err := s.confirm(func() (losses []Loss, _ error) {
		topics, err := s.LookupTopics(names)
		if err != nil {
			return nil, err
		}
		groups := s.countGroups(names)
		for _, topic := range topics {
			amount := s.count((*Session).countAll, topic.Topic).plus(groups[topic.Topic]).plus(identityOf(topic))
			const what = "The topic will be deleted with all its records, and with the groups' offsets for it."
			losses = append(losses, topicLoss("deleting", topic.Topic, Effect{what, amount}))
		}
		return losses, nil
	})
	if err != nil {
		return nil, err
	}
	return s.admin.DeleteTopics(s.ctx, names...)
}

// DeleteRecords deletes the records of one topic before each partition's target. With dry it returns what the brokers would.
func (s *Session) DeleteRecords(bounds []Bounds, targets map[TopicPartition]int64, dry bool) (kadm.DeleteRecordsResponses, error) {
	request, planned, records := kadm.Offsets{}, map[int32]kadm.DeleteRecordsResponse{}, int64(0)
	for _, b := range bounds {
		if target := targets[b.TopicPartition]; target > b.Start {
			request.Add(kadm.Offset{Topic: b.Topic, Partition: b.Partition, At: target})
			planned[b.Partition] = kadm.DeleteRecordsResponse{Topic: b.Topic, Partition: b.Partition, LowWatermark: target}
			records += target - b.Start
		}
	}
	if records == 0 {
		return nil, nil
	}
	topic := bounds[0].Topic
	what := fmt.Sprintf("The oldest records of %s will be deleted.", plural.Of(len(planned), "partition"))
	// The targets are fixed, so records that arrive later are safe, unless the topic is replaced.
	err := s.confirm(func() ([]Loss, error) {
		current, err := s.LookupTopics([]string{topic})
		if err != nil {
			return nil, err
		}
		return []Loss{topicLoss("deleting records of", topic, Effect{what, shareOf(records, bounds).plus(identityOf(current[0]))})}, nil
	})
	if err != nil {
		return nil, err
	}
	if dry {
		return kadm.DeleteRecordsResponses{topic: planned}, nil
	}
	return s.admin.DeleteRecords(s.ctx, request)
}

// DeleteGroups deletes groups, all of which must exist.
func (s *Session) DeleteGroups(names ...string) (kadm.DeleteGroupResponses, error) {
	err := s.confirm(func() (losses []Loss, _ error) {
		for _, name := range names {
			group, err := s.GroupLag(name)
			if err != nil {
				return nil, err
			}
			effect := forgetEffect("The group will be deleted with all its committed offsets.", group.Lag.Sorted())
			losses = append(losses, Loss{Name: name, Action: fmt.Sprintf("deleting group %q", name), Effects: []Effect{effect}})
		}
		return losses, nil
	})
	if err != nil {
		return nil, err
	}
	return s.admin.DeleteGroups(s.ctx, names...)
}

// DeleteOffsets deletes a group's committed offsets for some of its partitions.
func (s *Session) DeleteOffsets(group survey.Group, partitions []kadm.GroupMemberLag, dry bool) error {
	if len(partitions) == 0 {
		return nil
	}
	var offsets kadm.TopicsSet
	for _, p := range partitions {
		offsets.Add(p.Topic, p.Partition)
	}
	isDeleted := func(p kadm.GroupMemberLag) bool {
		return offsets.Lookup(p.Topic, p.Partition) || group.Type() == survey.TypeShare && offsets[p.Topic] != nil
	}
	current, isStale := group, false
	err := s.confirm(func() (_ []Loss, err error) {
		if isStale {
			current, err = s.GroupLag(group.Group)
		}
		isStale = true
		deleted := lists.Filter(current.Lag.Sorted(), isDeleted)
		effect := forgetEffect(fmt.Sprintf("The committed offsets of %s will be deleted.", plural.Of(len(deleted), "partition")), deleted)
		return []Loss{{Name: group.Group, Action: fmt.Sprintf("deleting offsets of group %q", group.Group), Effects: []Effect{effect}}}, err
	})
	if err != nil || dry {
		return err
	}
	if group.Type() == survey.TypeShare {
		responses, err := s.admin.DeleteShareGroupOffsets(s.ctx, group.Group, offsets.Topics()...)
		return s.GroupProblem("delete offsets of group", group.Group, cmp.Or(err, responses.Error()))
	}
	responses, err := s.admin.DeleteOffsets(s.ctx, group.Group, offsets)
	return s.GroupProblem("delete offsets of group", group.Group, cmp.Or(err, responses.Error()))
}

// forgetEffect says what a group's consumers do once the offsets of some partitions are gone.
func forgetEffect(what string, partitions []kadm.GroupMemberLag) Effect {
	effect := Effect{What: what + " Its consumers then skip what they have not read, or read everything again (auto.offset.reset)."}
	unread := int64(0)
	for _, p := range partitions {
		unread += p.Lag
		if p.Commit.At >= 0 {
			effect.Amount.Items = append(effect.Amount.Items, "the offset for "+TopicPartition{p.Topic, p.Partition}.String())
		}
	}
	lag := Amount{Text: fmt.Sprintf("At the moment the lag is %s.", plural.Of(unread, "record")), Records: unread}
	if slices.ContainsFunc(partitions, func(p kadm.GroupMemberLag) bool { return p.Err != nil }) {
		lag = Amount{Items: []string{unknownRecords}}
	}
	effect.Amount = effect.Amount.plus(lag)
	return effect
}

// ConfirmAbort must precede the fencing of transactional producers. describe reads the current transaction of an id.
func (s *Session) ConfirmAbort(ids []string, describe func(id string) (kadm.DescribedTransaction, error)) error {
	return s.confirm(func() (losses []Loss, _ error) {
		for _, id := range ids {
			t, err := describe(id)
			if err != nil {
				return nil, err
			}
			amount := Amount{Text: "No transaction is open."}
			if topics := slices.Sorted(slices.Values(t.Topics.Topics())); len(topics) > 0 {
				amount = Amount{Text: fmt.Sprintf("The transaction has written to %s.", nameList(topics)), Items: itemsOf("topic", topics...)}
			}
			effect := Effect{"The producer will be fenced, and the records of its open transaction will be discarded.", amount}
			losses = append(losses, Loss{Name: id, Action: fmt.Sprintf("aborting transaction %q", id), Effects: []Effect{effect}})
		}
		return losses, nil
	})
}
