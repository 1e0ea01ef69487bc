package console

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// foldEffects makes one problem of each dead broker, whose detail counts the findings that it explains. The other findings follow.
func foldEffects(metadata kadm.Metadata, dead, others []ops.Finding) []ops.Finding {
	absent := map[string][]string{}
	metadata.Topics.EachPartition(func(p kadm.PartitionDetail) {
		absent[fmt.Sprintf("%s/%d", p.Topic, p.Partition)] = absentBrokers(p, dead)
	})
	effects := map[string][]ops.Finding{}
	for _, broker := range dead {
		effects[broker.Where] = []ops.Finding{}
	}
	isAlive := func(broker string) bool { return effects[broker] == nil }
	problems := slices.Clone(dead)
	for _, finding := range others {
		causes := absent[finding.Where]
		if id, isController := strings.CutPrefix(finding.Where, controllerPrefix); isController {
			causes = []string{"broker " + id} // a node with both roles has one id
		}
		if len(causes) == 0 || slices.ContainsFunc(causes, isAlive) {
			problems = append(problems, finding)
			continue
		}
		for _, broker := range causes {
			effects[broker] = append(effects[broker], finding)
		}
	}
	for i, broker := range dead {
		problems[i].Detail = strings.Join(append([]string{broker.Detail}, describeEffects(effects[broker.Where])...), " · ")
	}
	return problems
}

const controllerPrefix = "controller "

// absentBrokers names the brokers whose replicas do not serve a partition. A live replica that is in sync only waits for an election.
func absentBrokers(p kadm.PartitionDetail, dead []ops.Finding) (names []string) {
	for _, id := range p.Replicas {
		isDead := slices.ContainsFunc(dead, func(f ops.Finding) bool { return f.Where == brokerName(id) })
		if p.Leader < 0 && isDead || !slices.Contains(p.ISR, id) || slices.Contains(p.OfflineReplicas, id) {
			names = append(names, brokerName(id))
		}
	}
	return names
}

// describeEffects writes one phrase for each kind of finding, in the findings' order.
func describeEffects(findings []ops.Finding) (phrases []string) {
	partitions := map[string]int{}
	for _, finding := range findings {
		partitions[finding.Problem]++
	}
	for _, finding := range findings {
		if strings.HasPrefix(finding.Where, controllerPrefix) {
			phrases = append(phrases, finding.Problem+": "+finding.Detail)
		} else if n := partitions[finding.Problem]; n > 0 {
			phrases = append(phrases, finding.Problem+": "+plural.Of(n, "partition"))
			delete(partitions, finding.Problem)
		}
	}
	return phrases
}
