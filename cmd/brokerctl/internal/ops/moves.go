package ops

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// Assignments are the replicas that partitions end with.
type Assignments map[TopicPartition][]int32

// ConfirmMoves must precede a reassignment.
func (s *Session) ConfirmMoves(targets Assignments) error {
	return s.confirmAssignments("moving replicas of", targets, func(topic kadm.TopicDetail) []Effect {
		return append(strandedEffect(topic, targets), thinnedEffect(topic, targets)...)
	})
}

// ConfirmCancellation must precede the cancellation of reassignments, which returns partitions to their original replicas.
func (s *Session) ConfirmCancellation(originals Assignments) error {
	return s.confirmAssignments("cancelling the moves of", originals, func(topic kadm.TopicDetail) []Effect {
		return strandedEffect(topic, originals)
	})
}

func (s *Session) confirmAssignments(verb string, targets Assignments, effectsOn func(kadm.TopicDetail) []Effect) error {
	names := map[string]bool{}
	for p := range targets {
		names[p.Topic] = true
	}
	if len(names) == 0 {
		return nil
	}
	return s.confirm(func() (losses []Loss, _ error) {
		topics, err := s.LookupTopics(slices.Sorted(maps.Keys(names)))
		for _, topic := range topics {
			losses = append(losses, topicLoss(verb, topic.Topic, effectsOn(topic)...))
		}
		return losses, err
	})
}

// strandedEffect finds the partitions that keep only replicas which lack records. A move from a live leader to new
// replicas is safe, because the controller removes the old replicas only after the new ones are in sync.
func strandedEffect(topic kadm.TopicDetail, targets Assignments) []Effect {
	var stranded []int32
	for _, p := range topic.Partitions.Sorted() {
		target, moves := targets[TopicPartition{p.Topic, p.Partition}]
		keepsInSync := len(lists.Without(target, p.ISR)) < len(target)
		keepsReplica := len(lists.Without(target, p.Replicas)) < len(target)
		if moves && !keepsInSync && (keepsReplica || p.Leader < 0) {
			stranded = append(stranded, p.Partition)
		}
	}
	if len(stranded) == 0 {
		return nil
	}
	const what = "No in-sync replica of %s:%s stays. The records that the other replicas lack are lost, unless they catch up first."
	return []Effect{{What: fmt.Sprintf(what, topic.Topic, Runs(stranded))}}
}

// thinnedEffect finds the partitions that end with fewer complete copies than they have.
func thinnedEffect(topic kadm.TopicDetail, targets Assignments) []Effect {
	var thinned []int32
	var copies []int
	for _, p := range topic.Partitions.Sorted() {
		if target, moves := targets[TopicPartition{p.Topic, p.Partition}]; moves && len(target) < len(p.ISR) {
			thinned, copies = append(thinned, p.Partition), append(copies, len(target))
		}
	}
	if len(thinned) == 0 {
		return nil
	}
	const what = "In-sync replicas of %s:%s will be deleted. Afterwards the failure of %s can lose all records of a partition."
	return []Effect{{What: fmt.Sprintf(what, topic.Topic, Runs(thinned), plural.Of(slices.Min(copies), "disk"))}}
}
