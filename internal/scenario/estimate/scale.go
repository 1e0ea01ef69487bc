package estimate

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// A scale model divides the load, but neither the requests that carry single records nor the polls of idle clients. Its
// brokers pay for each request as for those that it stands for, and its partitions go without records for longer.

const (
	// gapMax is the longest mean time between a busy partition's records. A stall is measured shorter by about as much.
	gapMax = time.Second
	// atBrokers is the share of a run's events that brokers handle.
	atBrokers = 0.6
)

// ProcessorShare is about how busy a broker's processor is under the load of a healthy cluster, at full size and in any model.
func ProcessorShare(s *plan.Cluster) float64 {
	s = s.FullSize
	load, brokers := totalsOf(s), brokersOf(s)
	_, connections := sizeOf(s)
	seconds := max(load.seconds, 1)
	share, _ := spec.ProcessorShare(&brokers[0].Machine, spec.Traffic{
		Requests: (requestsOf(s).events() + connections*idleEvents) * atBrokers,
		Produced: load.bytes / seconds,
		Fetched:  (load.storedBytes - load.bytes) / seconds,
		Sent:     load.sentBytes / seconds,
	})
	return share / float64(len(brokers))
}

// Gap is the longest mean time between two records of a partition that a model leaves nearly idle, and its topic. It is
// 0 if there is no such partition.
func Gap(s *plan.Cluster) (gap time.Duration, topic string) {
	for i := range s.Topics {
		t := &s.Topics[i]
		full, model := partitionRate(s.FullSize, t), partitionRate(s, t)
		if d := time.Duration(float64(time.Second) / max(model, 1e-6)); full*gapMax.Seconds() >= 1 && d > max(gap, gapMax) {
			gap, topic = d, t.Name
		}
	}
	return gap, topic
}

// partitionRate is the records that open loops offer to a partition of a topic in a second.
func partitionRate(s *plan.Cluster, t *spec.Topic) (rate float64) {
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		if p.Writes(t.Name) && !plan.Executes[*spec.ConstantVUs](p) && !plan.Executes[*spec.SharedIterations](p) {
			records, _ := offered(s, p)
			rate += records / max((s.LoadEnd(p)-p.StartAt).Seconds(), 1) / partitionsOf(p, t)
		}
	}
	return rate
}

// tightShare is the share of a link, a disk or a processor from which a load can saturate it after a fault.
const tightShare = 0.1

// Coarse reports whether a model has more bytes in flight than it should, and a link or a disk at which they can queue.
func Coarse(s *plan.Cluster) bool {
	full := s.FullSize
	if !full.SplitsRecords(s.Modelled.Scale) {
		return false
	}
	load, network, brokers := totalsOf(full), &full.Network, brokersOf(full)
	perBroker := load.handled / max(load.seconds, 1) / float64(len(brokers))
	machine := &brokers[0].Machine
	limits := []float64{float64(machine.Interface) / 8, float64(network.CrossZone.Bandwidth) / 8, float64(machine.Disks.Bandwidth)}
	limits = append(limits, float64(machine.Flow)/8)
	return full.AnyEvent(spec.LimitsCapacity) || slices.ContainsFunc(limits, func(limit float64) bool { return limit > 0 && perBroker > tightShare*limit })
}

func brokersOf(s *plan.Cluster) []plan.Node {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(n plan.Node) bool { return n.Controller || n.AddedBy > 0 })
}

// scales are those that BestScale tries, the smallest model first.
var scales = []spec.Scale{1000, 500, 200, 100, 50, 20, 10, 5, 2}

// BestScale is the smallest model of a plan, with an N below a bound, that does not overload its brokers, leaves no busy
// partition nearly idle, is not Coarse, and has enough records for every threshold on them. It is 1 if there is none.
func BestScale(s *plan.Cluster, below spec.Scale) spec.Scale {
	full, busy := s.Resized(1), ProcessorShare(s) > tightShare
	for _, n := range scales {
		model := s.Resized(n)
		if n >= below || model == nil || len(model.Modelled.TooSmall) > 0 || Coarse(model) {
			continue
		}
		if busy && full.SplitsRecords(n) { // busy brokers keep up because batches grow, which those of single records cannot
			continue
		}
		if gap, _ := Gap(model); gap == 0 {
			return n
		}
	}
	return 1
}
