package ops

import (
	"fmt"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/twmb/franz-go/pkg/kadm"
)

// Finding is one thing that is wrong.
type Finding struct {
	Problem string `json:"problem" head:"PROBLEM" doc:"what is wrong: broker unreachable, controller silent, no controller, no leader, under min.insync.replicas, replica offline or not in sync"`
	Where   string `json:"where" head:"WHERE" doc:"the broker, the controller, or topic/partition"`
	Detail  string `json:"detail" head:"DETAIL" doc:"more about it"`
}

// Assess finds what is wrong with a cluster from its metadata, the worst first.
// minimums are min.insync.replicas by topic as far as they are known.
func Assess(metadata kadm.Metadata, minimums map[string]int) []Finding {
	var noLeader, belowMinimum, notInSync []Finding
	for _, topic := range metadata.Topics.Sorted() {
		for _, p := range topic.Partitions.Sorted() {
			where := fmt.Sprintf("%s/%d", topic.Topic, p.Partition)
			inSync := fmt.Sprintf("in sync %s of %s", show.IDs(p.ISR), show.IDs(p.Replicas))
			switch minimum := minimums[topic.Topic]; {
			case p.Leader < 0:
				noLeader = append(noLeader, Finding{"no leader", where, inSync})
			case len(p.ISR) < minimum:
				belowMinimum = append(belowMinimum, Finding{"under min.insync.replicas", where, fmt.Sprintf("%s, %d required", inSync, minimum)})
			case len(p.OfflineReplicas) > 0:
				notInSync = append(notInSync, Finding{"replica offline", where, "offline " + show.IDs(p.OfflineReplicas).String()})
			case len(p.ISR) < len(p.Replicas):
				notInSync = append(notInSync, Finding{"replica not in sync", where, inSync})
			}
		}
	}
	out := append(append(noLeader, belowMinimum...), notInSync...)
	if metadata.Controller < 0 {
		out = append([]Finding{{"no controller", "cluster", "metadata cannot change without a majority"}}, out...)
	}
	return out
}
