package operator

import (
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// ElectionOf returns the script of a preferred_election or an unclean_election.
func ElectionOf(e *plan.Event) *Election {
	script := &Election{Unclean: e.Has(spec.ElectsUncleanly), Topic: e.Topic()}
	if topic, index, ok := spec.ParsePartition(e.Partition()); ok {
		script.Topic, script.Partitions = topic, []int32{index}
	}
	return script
}
