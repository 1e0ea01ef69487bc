package simfault

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

func init() {
	verbs.Define(&spec.AuthFault{}, verb{
		inject: refuseLogins,
		heal: func(in *Injector, f *Fault) {
			if in.World.Network().Admit(netsim.RefusalID(f.number)) == 0 {
				f.Notes = append(f.Notes, "no login was tried")
			}
		},
		details: func(e *plan.Event) []string {
			keys := e.Action.(*spec.AuthFault)
			return options{strings.ReplaceAll(keys.Reason, "_", " ")}.add(keys.InterBroker, "between brokers too")
		},
	})
}

// refuseLogins has an effect even if no client reconnects: that the open connections carry on is the result.
func refuseLogins(in *Injector, f *Fault) {
	from, to := f.Hosts, in.Brokers
	if f.Event.Target.Kind != spec.TargetClients {
		from, to = in.callers(f.Event.Action.(*spec.AuthFault).InterBroker), in.brokersAmong(f.Hosts)
	}
	why := edge.CertificateRejected
	if f.Event.Action.(*spec.AuthFault).Reason == "credentials_rejected" {
		why = edge.CredentialsRejected
	}
	in.World.Network().Refuse(netsim.RefusalID(f.number), from, to, why)
	f.effects = int64(len(f.Hosts))
}

// callers are the workload's clients or those of a test, and perhaps the brokers.
func (in *Injector) callers(brokers bool) []netsim.HostID {
	hosts := slices.Concat(in.Producers, in.Consumers)
	for i := 0; in.Joint != nil && i < len(in.Joint.Mirrors); i++ {
		hosts = append(hosts, in.Joint.Mirrors[i].Host)
	}
	if outside := slices.IndexFunc(in.Hosts, func(h simcluster.Host) bool { return h.Name == simcluster.ExternalZone && h.Role.IsTool() }); outside >= 0 {
		hosts = append(hosts, netsim.HostID(outside))
	}
	if brokers {
		hosts = append(hosts, in.Brokers...)
	}
	return hosts
}

func (in *Injector) brokersAmong(hosts []netsim.HostID) []netsim.HostID {
	return slices.DeleteFunc(slices.Clone(hosts), func(h netsim.HostID) bool { return in.Hosts[h].Role != simcluster.RoleBroker })
}
