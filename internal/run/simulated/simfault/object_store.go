package simfault

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

func init() {
	verbs.Define(&spec.StoreFault{}, verb{
		inject: setStoreFaults,
		heal:   setStoreFaults,
		counter: func(in *Injector, f *Fault) (sum int64) {
			for _, h := range in.storeClients(f) {
				sum += in.World.StoreDisturbances(h)
			}
			return sum
		},
		whyNoEffect: func(*Injector, *Fault) string {
			return "it met no request to the object store. A leader uploads only closed segments: " +
				"lower segment.bytes or segment.ms, or make the fault longer"
		},
		subject: func(_ *Injector, f *Fault) string {
			if len(f.Hosts) == 0 {
				return "all brokers"
			}
			return ""
		},
		details: func(e *plan.Event) []string {
			keys := e.Action.(*spec.StoreFault)
			return options{keys.Effect}.add(keys.Hang, "requests hang").delay("latency", keys.Latency).share("rejected", keys.Error).
				add(keys.Bandwidth > 0, fmt.Sprintf("%g MB/s", float64(keys.Bandwidth)/8e6))
		},
	})
}

// storeClients returns the hosts that a fault of the store hits. A fault for all, or for a zone, also hits brokers that are added later.
func (in *Injector) storeClients(f *Fault) []netsim.HostID {
	switch t := &f.Event.Target; t.Kind {
	case spec.TargetNone, spec.TargetAll, spec.TargetBrokers:
		return in.Brokers
	case spec.TargetZone:
		return in.zone(t.Zone, false)
	}
	return f.Hosts
}

// setStoreFaults gives each host of a fault the worst of its active faults.
func setStoreFaults(in *Injector, changed *Fault) {
	for _, h := range in.storeClients(changed) {
		var worst sim.StoreFault
		for _, f := range in.Begun {
			keys, isOfStore := f.Event.Action.(*spec.StoreFault)
			if isOfStore && !f.Over(in.now()) && slices.Contains(in.storeClients(f), h) {
				worsen(&worst, keys)
			}
		}
		in.World.SetStoreFault(h, worst)
	}
}

func worsen(f *sim.StoreFault, by *spec.StoreFault) {
	f.Refuses = f.Refuses || by.Effect == spec.StoreOutage
	f.Hangs = f.Hangs || by.Hang
	f.LosesResponses = f.LosesResponses || by.Effect == spec.StoreNoResponse
	f.Latency = max(f.Latency, by.Latency)
	f.ThrottledPPM = max(f.ThrottledPPM, int64(by.Error))
	if rate := by.Bandwidth.BytesPerSecond(); rate > 0 {
		f.BytesPerSecond = min(rate, cmp.Or(f.BytesPerSecond, rate))
	}
}
