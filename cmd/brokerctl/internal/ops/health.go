package ops

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/twmb/franz-go/pkg/kadm"
)

// Finding is one thing that is wrong.
type Finding struct {
	Problem string `json:"problem" head:"PROBLEM" doc:"what is wrong: broker down, broker unreachable, controller silent, no controller, object store failing, topic unavailable, no leader, under min.insync.replicas, replica offline or not in sync"`
	Where   string `json:"where" head:"WHERE" doc:"the broker, the controller, or topic/partition"`
	Detail  string `json:"detail" head:"DETAIL" doc:"more about it"`
}

// DownBrokers finds the brokers that hold replicas and are missing from metadata, which lists only live ones. They
// come before all other findings, being their cause.
func DownBrokers(metadata kadm.Metadata) (findings []Finding) {
	replicas := map[int32]int{}
	metadata.Topics.EachPartition(func(p kadm.PartitionDetail) {
		for _, id := range p.Replicas {
			replicas[id]++
		}
	})
	for _, b := range metadata.Brokers {
		delete(replicas, b.NodeID)
	}
	for _, id := range slices.Sorted(maps.Keys(replicas)) {
		detail := fmt.Sprintf("stopped or fenced; it holds %d replicas", replicas[id])
		if replicas[id] == 1 {
			detail = strings.TrimSuffix(detail, "s")
		}
		findings = append(findings, Finding{"broker down", fmt.Sprintf("broker %d", id), detail})
	}
	return findings
}

// brokerList names brokers so that their ids cannot be read as counts.
func brokerList(ids []int32) string {
	if len(ids) == 1 {
		return fmt.Sprintf("broker %d", ids[0])
	}
	return "brokers " + show.IDs(ids).String()
}

func inSyncText(p kadm.PartitionDetail) string {
	text := fmt.Sprintf("%d of %d in sync", len(p.ISR), len(p.Replicas))
	if len(p.ISR) > 0 {
		text += " (" + brokerList(p.ISR) + ")"
	}
	return text
}

// Assess finds what is wrong with a cluster's controller and partitions from its metadata, the worst first.
// minimums are min.insync.replicas by topic as far as they are known.
func Assess(metadata kadm.Metadata, minimums map[string]int) []Finding {
	var noLeader, belowMinimum, notInSync []Finding
	for _, topic := range metadata.Topics.Sorted() {
		if topic.Err != nil {
			noLeader = append(noLeader, Finding{"topic unavailable", topic.Topic, topic.Err.Error()})
		}
		for _, p := range topic.Partitions.Sorted() {
			where := fmt.Sprintf("%s/%d", topic.Topic, p.Partition)
			inSync := inSyncText(p)
			switch minimum := minimums[topic.Topic]; {
			case p.Leader < 0:
				noLeader = append(noLeader, Finding{"no leader", where, inSync})
			case len(p.ISR) < minimum:
				belowMinimum = append(belowMinimum, Finding{"under min.insync.replicas", where, fmt.Sprintf("%s, %d required", inSync, minimum)})
			case len(p.OfflineReplicas) > 0:
				notInSync = append(notInSync, Finding{"replica offline", where, "offline on " + brokerList(p.OfflineReplicas)})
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
