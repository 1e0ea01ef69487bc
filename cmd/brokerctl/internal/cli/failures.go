package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// fail records that a part of a command has failed. The command goes on and prints what it has. Main then prints each
// failure, and exits with the status of the first. A nil error is no failure.
func (s *session) fail(err error) {
	if err == nil {
		return
	}
	err = s.client.Explain(err)
	if !slices.ContainsFunc(s.failures, func(other error) bool { return other.Error() == err.Error() }) {
		s.failures = append(s.failures, err)
	}
}

// incomplete records that the output lacks something, and why.
func (s *session) incomplete(lacks string, cause error) {
	cause = s.client.Explain(cause)
	s.fail(&problem.Problem{Status: problem.StatusOf(cause), Err: fmt.Errorf("the output lacks %s: %w", lacks, cause)})
}

// partly lets a command go on if only some brokers have failed. It returns any other error.
func (s *session) partly(what string, err error) error {
	shards, ok := problem.Shards(err)
	if !ok || shards.AllFailed {
		return err
	}
	for _, shard := range shards.Errs {
		broker := "a broker that is down"
		if shard.Broker.NodeID >= 0 {
			broker = fmt.Sprintf("broker %d", shard.Broker.NodeID)
		}
		s.incomplete(what+" of "+broker, shard.Err)
	}
	return nil
}

// checkCoordinators records a failure if a partition of a coordinators' topic has no leader. No broker lists what such a partition holds.
func (s *session) checkCoordinators(topic, what string) {
	topics, err := s.admin.ListTopicsWithInternal(s.ctx, topic)
	if err != nil { // the user may not describe the topic
		return
	}
	leaderless := 0
	for _, p := range topics[topic].Partitions {
		if p.Leader < 0 {
			leaderless++
		}
	}
	if leaderless > 0 {
		s.incomplete(what, problem.Refused("%s has %s without a leader; see brokerctl cluster health", topic, plural.Of(leaderless, "partition")))
	}
}

// listOffsets lists offsets of all partitions of some topics, and records a failure for each topic of which some are missing.
func (s *session) listOffsets(list offsetLister, topics kadm.TopicDetails) (kadm.ListedOffsets, error) {
	listed, err := list(s.ctx, topics.Names()...)
	if _, isOfLeaders := problem.Shards(err); err != nil && !isOfLeaders {
		return nil, err
	}
	for _, topic := range topics.Sorted() {
		var missing []int32
		cause := topic.Err
		for _, p := range topic.Partitions.Sorted() {
			if _, err := ops.ListedOffset(listed, ops.TopicPartition{Topic: p.Topic, Partition: p.Partition}); err != nil {
				missing, cause = append(missing, p.Partition), cmp.Or(cause, err)
			}
		}
		if cause != nil {
			s.incomplete("the offsets of "+topic.Topic+":"+ops.Runs(missing), cause)
		}
	}
	return listed, nil
}

// watchedWriter keeps the first error of stdout, which cobra ignores when it prints help.
type watchedWriter struct {
	io.Writer
	err error
}

func (w *watchedWriter) Write(data []byte) (int, error) {
	n, err := w.Writer.Write(data)
	w.err = cmp.Or(w.err, err)
	return n, err
}

// inFlags adds to an error of package ops the flag that gives the missing input.
func inFlags(err error) error {
	switch {
	case errors.Is(err, ops.ErrNeedsRetention):
		return fmt.Errorf("%w (--retention)", err)
	case errors.Is(err, ops.ErrNeedsTopic), errors.Is(err, ops.ErrNeedsCommit):
		return fmt.Errorf("%w (--topic)", err)
	}
	return err
}
