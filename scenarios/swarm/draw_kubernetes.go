package swarm

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
)

// kubernetes draws what surrounds a cluster in pods. The values leave it a way to recover before the run ends.
func (d *drawer) kubernetes() {
	c := &d.s.Cluster
	c.Network.DNSCache = pick(d, "dns cache", 0, 5*time.Second, scenarios.DefaultDNSCache)
	if !d.often("nat", 6) {
		c.Network.IdleTimeout = d.seconds("idle timeout", 4, 20)
	}
	if !d.often("liveness probe", 6) {
		c.Brokers.LivenessProbe.KillUnlessServingAfter = d.seconds("probe", 20, 40)
	}
	if !d.often("advertised addresses", 8) {
		set(&c.Brokers.Config, "advertised.listeners", "PLAINTEXT://POD_IP:9092")
	}
}

func (d *drawer) advertisesAddresses() bool {
	return slices.ContainsFunc(d.s.Cluster.Brokers.Config, func(kv scenarios.KV) bool { return kv.Name == "advertised.listeners" })
}

// restartOptions draws how nodes return from a restart, which is no later than an event of this length would end.
func (d *drawer) restartOptions(e *scenarios.Event, length time.Duration) {
	if d.flip("stays down") {
		e.DownFor = min(length, 5*time.Second)
	}
	e.ChangeIP = !d.often("new address", 4)
	if e.Operator == "rolling_restart" {
		e.WaitFor = pick(d, "wait for", scenarios.WaitForInSync, scenarios.WaitForReady)
	}
}
