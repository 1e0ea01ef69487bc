package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Goal: each way to describe a network becomes the distribution and the rates that
// it says, in both directions.
func TestTopology(t *testing.T) {
	const ms = time.Millisecond
	s := load(t, safe, "[]", "{}")
	s.Cluster.Network = spec.Network{
		SameZone:  spec.Link{Latency: ms, Jitter: 2 * ms, Loss: 50},
		CrossZone: spec.Link{Latency: 3 * ms, P99: 9 * ms, Bandwidth: 8000},
		Links: []spec.ZoneLink{
			{Between: []string{"a", "c"}, Link: spec.Link{Delays: []time.Duration{40 * ms, 41 * ms}}},
			{Between: []string{"b", "b"}, Link: spec.Link{Latency: 5 * ms}},
		},
		Interface: 80_000,
	}
	p := plan.Compile(s).Only()
	got := simcluster.New(p).Topology(p)
	far := netsim.Link{Latency: netsim.Measured([]time.Duration{40 * ms, 41 * ms})}
	want := netsim.Topology{
		Loopback:  got.Loopback,
		SameZone:  netsim.Link{Latency: netsim.Uniform(ms, 3*ms), LossPPM: 50},
		CrossZone: netsim.Link{Latency: netsim.Lognormal(3*ms, 9*ms), BytesPerSecond: 1000},
		ZoneLinks: []netsim.ZoneLink{{From: "a", To: "c", Link: far}, {From: "c", To: "a", Link: far},
			{From: "b", To: "b", Link: netsim.Link{Latency: netsim.Uniform(5*ms, 5*ms)}}},
		Hosts: got.Hosts,
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(netsim.Latency{})); diff != "" {
		t.Error(diff)
	}
	for _, h := range got.Hosts {
		if h.EgressBytesPerSecond != 10_000 || h.IngressBytesPerSecond != 10_000 {
			t.Errorf("%s sends %d B/s and receives %d", h.Name, h.EgressBytesPerSecond, h.IngressBytesPerSecond)
		}
		kind, _, _ := strings.Cut(h.Name, "-")
		want := map[string][2]int64{"writer": {131072, 32768}, "reader": {131072, 65536}}[kind]
		if got := [2]int64{h.SendBufferBytes, h.ReceiveBufferBytes}; got != want {
			t.Errorf("%s has socket buffers of %v bytes, want %v", h.Name, got, want)
		}
		if ours := h.Name == "auditor" || h.Name == "admin"; h.Unmetered != ours {
			t.Errorf("%s is unmetered: %v, want %v", h.Name, h.Unmetered, ours)
		}
	}
}

// Goal: a consumer says no rack that its configuration does not say, as Java's: where the
// brokers look for a near replica it reads from the leader all the same (KIP-392).
func TestRacks(t *testing.T) {
	s := load(t, safe, "[]", "{}")
	r := prepare(t, s, 1)
	for i := range r.Hosts {
		h := &r.Hosts[i]
		if h.Role != simcluster.RoleConsumer {
			continue
		}
		for racks, want := range map[bool]string{false: "", true: h.Zone} {
			s.Workload.Consumers[0].Racks = racks
			if got := r.ConsumerConfig(h, client.Identity{}).Settings.ClientRack; got != want {
				t.Errorf("%s with racks %v: client.rack is %q, want %q", h.Name, racks, got, want)
			}
		}
	}
}
