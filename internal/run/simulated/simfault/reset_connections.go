package simfault

import "github.com/windtunnel/windtunnel/internal/scenario/spec"

func init() {
	verbs.Define(&spec.ResetConnections{}, verb{
		inject: func(in *Injector, f *Fault) {
			f.effects = int64(in.World.Network().ResetConnections(in.now(), f.Hosts, in.allHosts()))
		},
		whyNoEffect: noConnections,
	})
}

func noConnections(in *Injector, f *Fault) string { return in.listed(f.Hosts) + " had no connection" }
