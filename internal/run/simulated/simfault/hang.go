package simfault

import (
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

func init() {
	verbs.Define(&spec.Hang{}, verb{
		inject: func(in *Injector, f *Fault) {
			f.Hosts = in.brokersAmong(f.Hosts)
			in.World.Network().Hold(netsim.HoldID(f.number), in.callers(f.Event.Action.(*spec.Hang).Followers), f.Hosts, netsim.AnyAPI)
		},
		heal:        func(in *Injector, f *Fault) { in.World.Network().Release(in.now(), netsim.HoldID(f.number)) },
		counter:     func(in *Injector, f *Fault) int64 { return in.World.Network().HoldMet(netsim.HoldID(f.number)) },
		whyNoEffect: func(in *Injector, f *Fault) string { return "no client sent a request to " + in.listed(f.Hosts) },
		details:     func(e *plan.Event) []string { return options{}.add(e.Action.(*spec.Hang).Followers, "followers too") },
	})
}
