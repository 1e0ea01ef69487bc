package estimate

import (
	"math"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
)

// requests is the work of a second that follows the load, in the whole cluster.
type requests struct {
	batches                          float64
	followerFetches, consumerFetches float64
	reads                            float64 // partitions with records in the responses
}

func (r requests) fetches() float64 { return r.followerFetches + r.consumerFetches }

// events counts as totals does.
func (r requests) events() float64 { return 2*r.batches + 3*r.followerFetches + 2*r.consumerFetches }

func requestsOf(s *plan.Cluster) requests {
	load, network := totalsOf(s), &s.Network
	seconds := max(load.seconds, 1)
	near, far := 2*network.SameZone.Latency, 2*network.CrossZone.Latency
	if len(s.Zones) == 1 || len(network.Links) > 0 {
		far = near
	}
	var followed, read float64 // partitions, once for each follower and each group
	for i := range s.Topics {
		t := &s.Topics[i]
		followed += float64(t.Partitions * (t.ReplicationFactor - 1))
		read += float64(t.Partitions) * readersOf(s, t.Name)
	}
	brokers := float64(len(brokersOf(s)))
	fetchers := min(followed, brokers*(brokers-1)*float64(s.Brokers.Settings.ReplicaFetchers))
	consumers := min(read, brokers*float64(len(s.Consumers)))
	copied, consumed := load.copiedBatches/seconds, load.readBatches/seconds
	return requests{
		batches:         load.sentBatches / seconds,
		followerFetches: polls(fetchers, copied, far),
		consumerFetches: polls(consumers, consumed, near),
		reads:           polls(followed, copied, far) + polls(read, consumed, near),
	}
}

// polls is how many long polls of some pollers find batches in a second. Each takes a round trip, and then waits for a batch
// unless one has come meanwhile.
func polls(pollers, batchesPerSecond float64, roundTrip time.Duration) float64 {
	if pollers == 0 || batchesPerSecond == 0 {
		return 0
	}
	trip, gap := roundTrip.Seconds(), pollers/batchesPerSecond
	return pollers / (trip + gap*math.Exp(-trip/gap))
}

// Model says for how much of the full size a plan's records and requests stand.
func Model(s *plan.Cluster) cpucost.Model {
	n := float64(s.Modelled.Scale)
	if n <= 1 {
		return cpucost.FullSize
	}
	ratio := func(full, model float64) float64 {
		if model == 0 {
			return n
		}
		// Tenths hide the differences in floating point between processors.
		return min(max(math.Round(10*full/model)/10, 1), n)
	}
	full, model := requestsOf(s.FullSize), requestsOf(s)
	return cpucost.Model{
		Scale: n, Batches: ratio(full.batches, model.batches), Fetches: ratio(full.fetches(), model.fetches()), Reads: ratio(full.reads, model.reads),
	}
}
