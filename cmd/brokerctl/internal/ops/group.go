package ops

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/text/plural"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// Lags describes groups by name.
func (s *Session) Lags(groups []string) (survey.Groups, error) {
	return survey.Lags(s.ctx, s.client.Client, groups)
}

// GroupLag describes one group; one that does not exist is an error with the
// nearest name.
func (s *Session) GroupLag(name string) (survey.Group, error) {
	var lag survey.Group
	err := s.WithCoordinator(func() error {
		lags, err := s.Lags([]string{name})
		lag = lags[name]
		return cmp.Or(err, lag.Error())
	})
	if err != nil {
		return lag, s.GroupProblem("describe group", name, err)
	}
	// A group that nobody has heard of is described as dead.
	if lag.State == survey.StateDead {
		return lag, s.GroupProblem("describe group", name, kerr.GroupIDNotFound)
	}
	return lag, nil
}

// OffsetWarnings explains the committed offsets that lie outside their partitions' logs, which the lag does not show.
func OffsetWarnings(group survey.Group) (warnings []string) {
	var behind, ahead []string
	deleted := int64(0)
	for _, p := range group.Lag.Sorted() {
		at := TopicPartition{p.Topic, p.Partition}.String()
		switch {
		case p.Err != nil || p.Commit.At < 0:
		case p.Commit.At < p.Start.Offset:
			behind = append(behind, at)
			deleted += p.Start.Offset - p.Commit.At
		case p.Commit.At > p.End.Offset:
			ahead = append(ahead, at)
		}
	}
	if len(behind) > 0 {
		const text = "The log starts after the committed offset in %s. The lag leaves out up to %s, deleted before the group read that far."
		warnings = append(warnings, fmt.Sprintf(text, nameList(behind), plural.Of(deleted, "record")))
	}
	if len(ahead) > 0 {
		const text = "The committed offset is beyond the end of the log in %s. The log may have lost its end. " +
			"Reset the offset, or the group can skip new records."
		warnings = append(warnings, fmt.Sprintf(text, nameList(ahead)))
	}
	return warnings
}

// coordinatorPollInterval is how often a command looks whether a coordinator has
// come up.
const coordinatorPollInterval = 100 * time.Millisecond

// WithCoordinator repeats a request while the coordinator of a group or of a transaction
// comes up: the first one of a cluster creates its topic, and after an election
// a coordinator reads it again. It also waits for a transaction that is being ended. The client does not wait for that by itself.
func (s *Session) WithCoordinator(request func() error) error {
	ctx, cancel := s.Limited()
	defer cancel()
	for {
		err := request()
		cause := problem.Cause(err)
		if !errors.Is(cause, kerr.CoordinatorNotAvailable) && !errors.Is(cause, kerr.CoordinatorLoadInProgress) && !errors.Is(cause, kerr.NotCoordinator) &&
			!errors.Is(cause, kerr.ConcurrentTransactions) {
			return err
		}
		if !wait.Sleep(ctx, coordinatorPollInterval) {
			return err
		}
	}
}

// Commit writes offsets for a group that has no members.
func (s *Session) Commit(attempted, group string, offsets kadm.Offsets) error {
	err := s.WithCoordinator(func() error {
		responses, err := s.admin.CommitOffsets(s.ctx, group, offsets)
		return cmp.Or(err, responses.Error())
	})
	if errors.Is(err, kerr.UnknownMemberID) {
		err = kerr.NonEmptyGroup
	}
	if err != nil {
		return s.GroupProblem(attempted, group, err)
	}
	return nil
}

// GroupProblem says why something failed for a group. It returns nil for nil.
func (s *Session) GroupProblem(attempted, name string, err error) error {
	if errors.Is(err, kerr.GroupIDNotFound) {
		// Only for the suggestion: without it the error is still said.
		if all, listErr := s.admin.ListGroups(s.ctx); listErr == nil {
			return problem.Missing("group %q does not exist%s", name, problem.Nearest(name, all.Groups(), "brokerctl group list shows those that do"))
		}
	}
	return Refusal(fmt.Sprintf("%s %q", attempted, name), err, "")
}
