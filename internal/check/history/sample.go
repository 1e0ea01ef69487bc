package history

import (
	"math"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// allPartitions is checks.porcupine: 100%, in parts per million.
const allPartitions = 1_000_000

// Sample is the history of a partition that porcupine checks as well.
type Sample struct {
	*lin.Recorder
	Partition lin.Partition
}

// ChecksEverything reports whether porcupine receives every partition, however long its history is.
func ChecksEverything(p *plan.Cluster) bool { return p.Checks.Porcupine == allPartitions }

// SampleWindows picks the partitions that porcupine checks as well: the first, and others at even distances.
// It adds the first partition that the configuration promises to be linearizable, unless it has already picked one.
func (h *History) SampleWindows() {
	share := int64(h.Plan.Checks.Porcupine)
	if share == 0 {
		return
	}
	n, hasLinearizable := int64(0), false
	for t := range h.Topics {
		if h.Plan.HoldsLetters(h.Topics[t].Name) {
			continue // no client writes to a dead-letter queue
		}
		asserted := lin.AssertedBy(h.Guarantees, h.Topics[t].Name)
		isLinearizable := asserted.NoLostAcks && asserted.NoDuplicates && asserted.NoReorder
		for p := range h.Topics[t].Partitions {
			if n*share/allPartitions != (n+1)*share/allPartitions || n == 0 || isLinearizable && !hasLinearizable {
				at := At(t, p)
				h.Checkers.Samples = append(h.Checkers.Samples, Sample{h.Checkers.Log.Current().Sample(at, h.SampleConfig(at)), at})
				hasLinearizable = hasLinearizable || isLinearizable
			}
			n++
		}
	}
}

// SampleConfig says how porcupine checks a partition.
func (h *History) SampleConfig(at lin.Partition) lin.WindowConfig {
	config := lin.WindowConfig{
		Start: h.Partition(at).Preloaded.End, WindowOperations: int(h.Plan.Checks.Window),
		Markers: h.Plan.Transactional(h.Topics[at.Topic].Name) || h.Real, // the records of a user's program count as markers
	}
	if ChecksEverything(h.Plan) {
		config.OperationsMax = math.MaxInt
	}
	return config
}
