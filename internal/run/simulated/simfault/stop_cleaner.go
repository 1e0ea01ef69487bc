package simfault

import "github.com/windtunnel/windtunnel/internal/scenario/spec"

func init() {
	verbs.Define(&spec.StopCleaner{}, verb{inject: stopCleaners, heal: func(in *Injector, f *Fault) {
		for _, h := range f.Hosts {
			in.Hosts[h].CleanerFaults--
		}
	}})
}

func stopCleaners(in *Injector, f *Fault) {
	f.Hosts = in.brokersAmong(f.Hosts)
	for _, h := range f.Hosts {
		if f.Event.For > 0 {
			in.Hosts[h].CleanerFaults++
		} else {
			in.Hosts[h].CleanerDiedIn = in.World.Boots(h)
		}
		if in.Alive(h) {
			f.effects++
		}
	}
}
