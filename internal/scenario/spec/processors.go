package spec

import (
	"cmp"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
)

// CoresMax is the bound of the key cores.
const CoresMax = 1024

// MeterOf returns the processor time of a broker's work on a machine, at the usual speed and a light load.
func MeterOf(m *Machine) *cpucost.Meter {
	return cpucost.NewMeter(cpucost.Measured(), cpucost.MeasuredPath(), m.TLS)
}

// ProcessorsOf returns a broker's cores and threads at full size.
func ProcessorsOf(m *Machine) *sim.Processors {
	p, _ := ProcessorsInModel(m, cpucost.FullSize)
	return p
}

// ProcessorsInModel returns them as a scale model has them, and what adapts their times to the load. Only Apache Kafka has pools
// of threads, and stops to collect garbage.
func ProcessorsInModel(m *Machine, model cpucost.Model) (*sim.Processors, *cpucost.BrokerAdapter) {
	path := cpucost.MeasuredPath()
	p := &sim.Processors{Cores: int(m.Cores), SpeedPPM: int64(m.CPUSpeed) * 1_000_000 / int64(usualSpeed)}
	p.Handoff = &sim.Distribution{Quantiles: path.Handoffs}
	adapter := cpucost.NewBrokerAdapter(MeterOf(m), model, p)
	if m.Settings.Behavior.IsKafka() {
		p.NetworkThreads = int(m.Settings.NetworkThreads)
		p.IOThreads = int(m.Settings.IOThreads)
		p.Heap = path.Heap(cpucost.JVM{HeapBytes: int64(m.Heap), Cores: m.physicalCores(), Speed: speedOf(m.CPUSpeed)}, model)
	}
	return p, adapter
}

// physicalCores counts the virtual cores that share a core once.
func (m *Machine) physicalCores() int64 { return max(m.Cores/max(m.Size.ThreadsPerCore, 1), 1) }

func speedOf(given Hundredths) float64 {
	return float64(cmp.Or(given, usualSpeed)) / float64(usualSpeed)
}

// libraryCosts are those of the Java client for every library that was not measured.
func libraryCosts(l clientconfig.Library) *cpucost.Library {
	if l.Family == clientconfig.Librdkafka {
		return &cpucost.MeasuredPath().Librdkafka
	}
	return &cpucost.MeasuredPath().Java
}

// BrokerDrainTime returns how long a broker's thread takes to wake up and empty a socket.
func BrokerDrainTime(m *Machine) time.Duration {
	return cpucost.MeasuredPath().DrainTime(MeterOf(m).Served.ReadKiB, speedOf(m.CPUSpeed))
}

// ConsumerDrainTime is BrokerDrainTime for a consumer.
func ConsumerDrainTime(c *Consumer) time.Duration {
	return cpucost.MeasuredPath().DrainTime(libraryCosts(c.Settings.Library).Consumer.KiB, speedOf(c.CPUSpeed))
}

// ProducerCost returns the time of the sender thread of a producer that looks at so many partitions for each request.
func ProducerCost(p *Producer, partitions int64, model cpucost.Model) *cpucost.ClientAdapter {
	costs := libraryCosts(p.Settings.Library).Producer.Knowing(partitions)
	return costs.Adapter(speedOf(p.CPUSpeed), model.Scale, model.Batches, model.Batches)
}

// ConsumerCost is ProducerCost for the thread that polls, without the application's processing_time.
func ConsumerCost(c *Consumer, partitions int64, model cpucost.Model) *cpucost.ClientAdapter {
	costs := libraryCosts(c.Settings.Library).Consumer.Knowing(partitions)
	return costs.Adapter(speedOf(c.CPUSpeed), model.Scale, model.Fetches, model.Reads)
}

// Traffic is what a broker handles in a second.
type Traffic struct {
	Requests          float64
	Produced, Fetched float64 // bytes that it receives, as a leader and as a follower
	Sent              float64
}

// ProcessorShare returns how busy some traffic keeps a broker's cores or one of its pools of threads, whichever is the busiest,
// and the key that enlarges that. It is a lower bound: it knows no partitions, records or compression, and takes the times
// of a saturated broker.
func ProcessorShare(m *Machine, x Traffic) (share float64, key string) {
	p, meter := ProcessorsOf(m), MeterOf(m).Saturated()
	bytes, request := meter.Bytes(int64(x.Produced), int64(x.Fetched), int64(x.Sent)), meter.Exchange(true)
	consider := func(name string, threads int, ofBytes, ofRequest time.Duration) {
		cores := float64(min(cmp.Or(threads, p.Cores), p.Cores)) * float64(p.SpeedPPM) / 1e6 * (1 - m.stress.float())
		if busy := (ofBytes.Seconds() + x.Requests*ofRequest.Seconds()) / cores; busy > share {
			share, key = busy, name
		}
	}
	consider("brokers.cores", p.Cores, bytes.Total(), request.Total())
	consider("num.network.threads", p.NetworkThreads, bytes.Network, request.Network)
	consider("num.io.threads", p.IOThreads, bytes.IO, request.IO)
	return share, key
}
