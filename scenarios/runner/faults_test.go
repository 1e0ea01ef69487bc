package runner

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// glimpse is what a test sees of a world at a moment.
type glimpse struct {
	t *testing.T
	*run
}

func (g glimpse) host(name string) netsim.HostID {
	h, ok := g.World.Host(name)
	if !ok {
		g.t.Fatalf("no host %s", name)
	}
	return h
}

func (g glimpse) state(name string) sim.State { return g.World.State(g.host(name)) }

// stat is a counter of the network or of broker-1's disk.
func (g glimpse) stat(of func(netsim.Stats) int64) int64 { return of(g.World.Network().Stats()) }

// Goal: every verb of the timeline, with each of its keys, does what it says while
// it lasts and not afterwards. Method: one short run each, looked into at 14 s
// within the event, which begins at 10 s, and at 25 s after it.
func TestEveryVerbIsCarriedOut(t *testing.T) {
	up := func(names ...string) func(glimpse) bool {
		return func(g glimpse) bool {
			for _, name := range names {
				if g.state(name) != sim.Running {
					return false
				}
			}
			return true
		}
	}
	is := func(name string, s sim.State) func(glimpse) bool {
		return func(g glimpse) bool { return g.state(name) == s }
	}
	// calm runs on to 38 s, when connections have recovered: every record of the last second is acknowledged quickly.
	calm := func(g glimpse) bool {
		g.until(history.Origin.Add(38 * time.Second))
		last := g.sampler.Series[len(g.sampler.Series)-1]
		return last.Acked >= 45 && last.ProduceMax < 40 && last.UnderReplicated == 0
	}
	halts := func(g glimpse) int {
		n, _ := g.World.Halts(g.host("reader-1"))
		m, _ := g.World.Halts(g.host("reader-2"))
		return n + m
	}
	active := func(g glimpse) bool {
		return g.faults.Begun[0].From <= g.World.Now() && !g.faults.Begun[0].Over(g.World.Now())
	}
	done := func(result func(glimpse) bool) func(glimpse) bool {
		return func(g glimpse) bool { return result(g) && !active(g) }
	}
	rebooted := func(g glimpse) bool {
		return g.World.Boots(g.host("broker-2")) == 2 || g.state("broker-2") != sim.Running
	}
	level := func(want int16) func(glimpse) bool {
		return func(g glimpse) bool { return g.Image().FeatureLevel("transaction.version") == want }
	}
	ledBy := func(id int32) func(glimpse) bool {
		return func(g glimpse) bool { return g.PartitionNamed("orders", 0).Leader == id }
	}
	twoReplicas := func(g glimpse) bool { return slices.Equal(g.PartitionNamed("orders", 0).Replicas, []int32{2, 3}) }
	grown := func(g glimpse) bool { return g.PartitionNamed("orders", 4) != nil }
	altered := func(g glimpse) bool {
		return slices.Contains(g.Image().TopicConfig("orders"), spec.KV{Name: "segment.ms", Value: "9000"})
	}
	trimmed := func(g glimpse) bool { return g.LeaderNamed("orders", 0).StartOffset() == 20 }
	stormTopics := func(g glimpse) bool {
		return slices.ContainsFunc(g.Image().Topics, func(t *meta.Topic) bool { return strings.HasPrefix(t.Name, spec.StormPrefix) })
	}
	retransmits := func(g glimpse) bool {
		return g.stat(func(s netsim.Stats) int64 { return s.Retransmissions }) > 0
	}
	slow := func(least time.Duration) func(glimpse) bool {
		return func(g glimpse) bool {
			return time.Duration(g.History.Produce.Sum(phase.During).Most()) >= least
		}
	}
	ops := func(g glimpse) bool { return g.World.Disk(g.host("broker-1")).Stats().Errors > 0 }
	type verbCase struct {
		timeline      string
		during, later func(glimpse) bool
	}
	cases := map[string]verbCase{
		"kill":          {"{ at: 10s, for: 8s, fault: kill, target: { node: broker-1 } }", is("broker-1", sim.Exited), up("broker-1")},
		"restart after": {"{ at: 10s, fault: kill, target: { node: broker-1 }, restart_after: 8s }", is("broker-1", sim.Exited), up("broker-1")},
		"for good":      {"{ at: 10s, fault: kill, target: { node: broker-1 } }", is("broker-1", sim.Exited), is("broker-1", sim.Exited)},
		"power loss":    {"{ at: 10s, for: 8s, fault: power_loss, target: { node: controller-1 } }", is("controller-1", sim.Off), up("controller-1")},
		"restart": {"{ at: 10s, operator: restart, target: { zone: b } }", rebooted, func(g glimpse) bool {
			return g.World.Boots(g.host("broker-2")) == 2 && g.World.Boots(g.host("controller-2")) == 2 && up("broker-2", "controller-2")(g)
		}},
		"pause":       {"{ at: 10s, for: 8s, fault: pause, target: { node: broker-1 } }", is("broker-1", sim.Paused), up("broker-1")},
		"zone":        {"{ at: 10s, for: 8s, fault: zone_outage, target: { zone: b } }", is("broker-2", sim.Off), up("broker-2", "controller-2")},
		"zone killed": {"{ at: 10s, for: 8s, fault: zone_outage, target: { zone: b }, mode: kill }", is("controller-2", sim.Exited), up("broker-2")},
		"zone cut":    {"{ at: 10s, for: 8s, fault: zone_outage, target: { zone: b }, mode: network }", retransmits, up("broker-2")},
		"partition":   {"{ at: 10s, for: 8s, fault: partition, between: [[a], [b, c]] }", retransmits, calm},
		"to":          {"{ at: 10s, for: 8s, fault: partition, between: [[a], [b, c]], direction: to }", retransmits, calm},
		"from":        {"{ at: 10s, for: 8s, fault: partition, shape: isolate, target: { node: broker-2 }, direction: from }", retransmits, calm},
		"halves":      {"{ at: 10s, for: 8s, fault: partition, shape: halves }", retransmits, calm},
		"majority":    {"{ at: 10s, for: 8s, fault: partition, shape: majority }", retransmits, calm},
		"bridge":      {"{ at: 10s, for: 8s, fault: partition, shape: bridge }", retransmits, calm},
		"ring":        {"{ at: 10s, for: 8s, fault: partition, shape: majorities-ring }", retransmits, calm},
		"latency":     {"{ at: 10s, for: 8s, fault: link, zones: [a, b], latency: 300ms }", slow(300 * time.Millisecond), calm},
		"jitter":      {"{ at: 10s, for: 8s, fault: link, between: [[broker-1], [broker-2, broker-3]], jitter: 400ms }", slow(100 * time.Millisecond), calm},
		"loss":        {"{ at: 10s, for: 8s, fault: link, zones: [a, b], loss: 20% }", func(g glimpse) bool { return g.stat(func(s netsim.Stats) int64 { return s.FramesLost }) > 0 }, calm},
		"duplicate":   {"{ at: 10s, for: 8s, fault: link, zones: [a, b], duplicate: 100%, bandwidth: 200kbit }", slow(100 * time.Millisecond), calm},
		"reorder":     {"{ at: 10s, for: 8s, fault: link, zones: [a, b], latency: 50ms, reorder: 100% }", slow(100 * time.Millisecond), calm},
		"bandwidth":   {"{ at: 10s, for: 8s, fault: link, between: [[broker-1], [broker-2, broker-3]], bandwidth: 20kbit }", slow(300 * time.Millisecond), calm},
		"poison pill": {"{ at: 10s, fault: poison_pill, partition: orders/1 }", func(g glimpse) bool { return halts(g) > 0 }, func(g glimpse) bool { return halts(g) > 1 }},
		"resets":      {"{ at: 10s, fault: reset_connections, target: brokers }", func(g glimpse) bool { return g.stat(func(s netsim.Stats) int64 { return s.Resets }) > 10 }, calm},
		"hold": {"{ at: 10s, for: 8s, fault: hold_rpc, api: Fetch, from: { node: broker-2 }, to: { node: broker-1 } }",
			func(g glimpse) bool { return g.stat(func(s netsim.Stats) int64 { return s.FramesHeld }) > 0 },
			func(g glimpse) bool { return !strings.HasPrefix(g.faults.Begun[0].Notes[0], "0 ") }},
		"slow disk": {"{ at: 10s, for: 8s, fault: disk, target: { node: broker-1 }, latency: 250ms }", slow(250 * time.Millisecond), calm},
		"full disk": {"{ at: 10s, for: 8s, fault: disk, target: { node: broker-1 }, full: true }", ops, up("broker-1")},
		"bad disk":  {"{ at: 10s, for: 8s, fault: disk, target: { node: broker-1 }, error: 50% }", ops, up("broker-1")},
		"bit flip": {"{ at: 10s, fault: disk, target: { node: broker-1 }, bitflip: 5 }", func(g glimpse) bool {
			return g.World.Disk(g.host("broker-1")).Stats().BitsFlipped == 5 && g.faults.Begun[0].Notes[simfault.FlipsNamedMax] == "broker-1: 2 more"
		}, func(g glimpse) bool { return g.World.Disk(g.host("broker-1")).Stats().BitsFlipped == 5 }},
		"truncate": {"{ at: 10s, fault: disk, target: { node: broker-1 }, truncate: 7B }", func(g glimpse) bool {
			return g.World.Disk(g.host("broker-1")).Stats().FilesTruncated == 1 && len(g.faults.Begun[0].Notes) == 1
		}, func(g glimpse) bool { return g.World.Disk(g.host("broker-1")).Stats().FilesTruncated == 1 }},
		"lost disk": {"{ at: 9s, for: 9s, fault: kill, target: { node: broker-1 } }, { at: 10s, fault: disk, target: { node: broker-1 }, lose: true }", func(g glimpse) bool {
			_, there := g.World.Disk(g.host("broker-1")).Contents("orders-0/00000000000000000000.log")
			return !there
		}, up("broker-1")},
		"restored disk": {"{ at: 9s, for: 9s, fault: kill, target: { node: broker-1 } }, { at: 12s, operator: restore_backup, target: { node: broker-1 }, age: 10s }", func(g glimpse) bool {
			return logBytes(g, "broker-1") < logBytes(g, "broker-2")/2
		}, up("broker-1")},
		"bump": {"{ at: 10s, fault: clock, target: { node: broker-1 }, bump: -1h }", wallOff(time.Hour), wallOff(time.Hour)},
		"strobe": {"{ at: 10s, for: 8s, fault: clock, target: { node: broker-1 }, strobe: 1h, period: 3s }", wallOff(time.Hour), func(g glimpse) bool {
			return !wallOff(time.Hour)(g)
		}},
		"drift": {"{ at: 10s, for: 8s, fault: clock, target: { node: broker-1 }, drift: -500ms }", wallOff(time.Second), wallOff(4 * time.Second)},
		"lookups": {"{ at: 10s, for: 8s, fault: dns, target: { zone: a }, fail: true }, { at: 11s, fault: reset_connections, target: { zone: a } }",
			func(g glimpse) bool { return g.sampler.Series[13].Acked < 40 }, slow(4 * time.Second)},
		"new address": {"{ at: 10s, fault: dns, target: { node: broker-1 }, change_ip: true }", retransmits, up("broker-1")},
		"stress":      {"{ at: 10s, for: 8s, fault: stress, target: brokers, cpu: 99.9% }", slow(50 * time.Millisecond), calm},
		"corrupt": {"{ at: 10s, for: 8s, fault: link, zones: [a, b], corrupt: 20% }",
			func(g glimpse) bool { return g.stat(func(s netsim.Stats) int64 { return s.FramesLost }) > 0 }, calm},
		"added": {"{ at: 10s, operator: add_brokers, zones: [b, b] }", up("broker-4", "broker-5"), func(g glimpse) bool {
			return g.faults.Begun[0].Over(g.World.Now()) && g.Image().Broker(5) != nil
		}},
		"all replaced": {"{ at: 9s, operator: add_brokers, zones: [a, b, c] }, { at: 10s, operator: decommission, target: { node: broker-1 } }, { at: 11s, operator: decommission, target: { node: broker-2 } }, { at: 12s, operator: decommission, target: { node: broker-3 } }",
			up("broker-4", "broker-5", "broker-6"), func(g glimpse) bool {
				return is("broker-1", sim.Exited)(g) && is("broker-2", sim.Exited)(g) && is("broker-3", sim.Exited)(g) && len(g.Image().Brokers) == 3
			}},
		"not added yet": {"{ at: 10s, for: 8s, fault: kill, target: brokers }, { at: 22s, operator: add_brokers, zones: [b] }",
			is("broker-4", sim.Exited), up("broker-1", "broker-2", "broker-3", "broker-4")},
		"decommissioned": {"{ at: 9s, operator: add_brokers, zones: [c] }, { at: 10s, operator: decommission, target: { node: broker-3 } }, { at: 20s, fault: kill, target: brokers, restart_after: 1s }",
			func(g glimpse) bool { return !g.faults.Begun[1].Over(g.World.Now()) || g.Image().Broker(3) == nil },
			func(g glimpse) bool {
				return is("broker-3", sim.Exited)(g) && up("broker-1", "broker-2", "broker-4")(g)
			}},
		"quota": {"{ at: 10s, operator: alter_quota, quota: { client: writer, producer_byte_rate: 500B } }, { at: 15s, operator: alter_quota, quota: { client: writer } }",
			func(g glimpse) bool { return g.History.Producers[0].Throttled.Total() > 0 }, func(g glimpse) bool { return len(g.Image().ClientQuotas) == 0 }},
		"recreated": {"{ at: 10s, operator: recreate_topic, topic: orders, partitions: 5, gap: 6s }",
			func(g glimpse) bool { return g.Image().Topic("orders") == nil },
			func(g glimpse) bool {
				return len(g.Image().Topic("orders").Partitions) == 5 && g.faults.Begun[0].Over(g.World.Now())
			}},
		"levels": {"{ at: 10s, operator: downgrade, features: { transaction.version: 1 } }", level(1), done(level(1))},
		"levels back": {"{ at: 10s, operator: downgrade, features: { transaction.version: 1 } }, { at: 15s, operator: upgrade, features: { transaction.version: 2 } }",
			level(1), done(level(2))},
		"leader moved": {"{ at: 10s, operator: move_leader, partition: orders/0, to: { follower_of: orders/0 } }",
			func(g glimpse) bool { return ledBy(g.Hosts[g.faults.Begun[0].Hosts[0]].NodeID)(g) }, done(calm)},
		"reassigned":       {"{ at: 10s, operator: reassign, partition: orders/0, to: { nodes: [broker-2, broker-3] } }", twoReplicas, done(twoReplicas)},
		"partitions added": {"{ at: 10s, operator: add_partitions, topic: orders, partitions: 5 }", grown, done(grown)},
		"config altered":   {"{ at: 10s, operator: alter_config, topic: orders, config: { segment.ms: 9000 } }", altered, done(altered)},
		"records deleted":  {"{ at: 10s, operator: delete_records, partition: orders/0, offset: 20 }", trimmed, done(trimmed)},
		"storm": {"{ at: 10s, for: 8s, operator: admin_storm, rate: 5/s, partitions: 1 }", stormTopics,
			done(func(g glimpse) bool { return !stormTopics(g) })},
		"offsets reset": {"{ at: 12s, operator: reset_offsets, group: readers, to_earliest: true }",
			func(g glimpse) bool { return g.History.Committed(firstKey) == 0 },
			done(func(g glimpse) bool { return g.History.Groups[0].Redelivered > 400 })},
		"rolling restart": {"{ at: 10s, operator: rolling_restart, target: { zone: a } }", func(g glimpse) bool {
			return g.state("broker-1") != sim.Running
		}, up("broker-1", "controller-1")},
	}
	for _, v := range spec.VerbTable() { // one without a case must at least have an effect, and leave a calm cluster
		const special = spec.MovesClients | spec.NeedsOwnProgram | spec.NeedsTiering | spec.NeedsDisks | spec.ElectsLeaders
		if v.Traits().Has(special) || v.Name == "delete_topic" {
			// These need another scenario, and have their own tests.
			continue
		}
		if !slices.ContainsFunc(slices.Collect(maps.Values(cases)), func(c verbCase) bool { return strings.Contains(c.timeline, ": "+v.Name+",") }) {
			cases[v.Name] = verbCase{v.Example, func(g glimpse) bool { return len(g.faults.Begun) > 0 }, calm}
		}
	}
	for name, c := range cases {
		text := small
		if name == "offsets reset" { // which needs an empty group
			text = strings.Replace(small, "group: readers", "group: readers\n      pauses: [{ at: 10s, for: 6s }]", 1)
		}
		if name == "resize_disk" {
			text = strings.Replace(small, "cluster:\n", "cluster:\n  disks: { capacity: 1TB }\n", 1)
		}
		s := loadText(t, text, safe, "["+c.timeline+"]", "{}")
		t.Run(name, func(t *testing.T) {
			testtier.LongUnless(t, name == "pause")
			t.Parallel()
			r := prepare(t, s, 3)
			g := glimpse{t, r}
			r.until(history.Origin.Add(14 * time.Second))
			if !c.during(g) {
				t.Error("nothing of it is to be seen while it lasts")
			}
			r.until(history.Origin.Add(25 * time.Second))
			if !c.later(g) {
				t.Error("it is still to be seen afterwards")
			}
			r.faults.CheckEffects()
			if len(r.faults.Missed) > 0 || len(r.faults.Begun) == 0 {
				t.Errorf("%d done, missed: %+v", len(r.faults.Begun), r.faults.Missed)
			}
		})
	}
}

// logBytes is what the segments of a broker hold.
func logBytes(g glimpse, name string) (sum int64) {
	g.World.Disk(g.host(name)).Walk(func(f disk.FileInfo) {
		if strings.HasSuffix(f.Path, ".log") && strings.HasPrefix(f.Path, "orders-") {
			sum += f.Size
		}
	})
	return sum
}

// wallOff tells whether broker-1's wall clock is off by about d, either way.
func wallOff(d time.Duration) func(glimpse) bool {
	return func(g glimpse) bool {
		own := g.World.Clock(g.host("broker-1")).Wall(g.World.Now())
		other := g.World.Clock(g.host("broker-2")).Wall(g.World.Now())
		off := time.Duration(own-other) * time.Millisecond
		return off.Abs() > d/2
	}
}

// Goal: the end of one fault does not undo another of the same kind that goes on.
func TestOverlappingFaults(t *testing.T) {
	r := prepare(t, load(t, safe, `[
  { at: 2s, for: 20s, fault: disk, target: { node: broker-1 }, latency: 5ms },
  { at: 3s, for: 5s, fault: disk, target: { node: broker-1 }, latency: 50ms },
  { at: 4s, for: 20s, fault: kill, target: { follower_of: orders/0 } },
  { at: 5s, for: 5s, fault: disk, target: brokers, latency: 1ms }]`, "{}"), 3)
	r.until(history.Origin.Add(12 * time.Second))
	latency := time.Duration(0)
	for i := range r.faults.Begun {
		if s := r.faults.Begun[i]; !s.Over(r.World.Now()) && s.Event.Fault == "disk" {
			latency = max(latency, s.Event.Latency())
		}
	}
	if latency != 5*time.Millisecond {
		t.Errorf("the slow disk that goes on adds %s", latency)
	}
	for _, s := range r.faults.Begun {
		if s.Event.Fault == "kill" && r.World.State(s.Hosts[0]) != sim.Exited {
			t.Error("the end of a slow disk has started a killed broker")
		}
	}
}

// Goal: a fault lasts until its own end, whatever ends earlier or was to happen meanwhile.
// Method: each is looked at long after that, and the run must know that it met something.
func TestFaultsLast(t *testing.T) {
	testtier.Long(t)
	down := func(names ...string) func(glimpse) bool {
		return func(g glimpse) bool {
			return !slices.ContainsFunc(names, func(name string) bool { return g.state(name) != sim.Exited })
		}
	}
	for name, c := range map[string]struct {
		timeline string
		lasts    func(glimpse) bool
	}{
		"a strobe within another": {"{ at: 2s, for: 20s, fault: clock, target: { node: broker-1 }, strobe: 1h, period: 3s }, { at: 3s, for: 5s, fault: clock, target: { node: broker-1 }, strobe: 2h }",
			wallOff(time.Hour)},
		"killed as it was to start": {"{ at: 2s, for: 5s, fault: kill, target: { node: broker-1 } }, { at: 7s, for: 15s, fault: kill, target: { node: broker-1 } }",
			down("broker-1")},
		"killed in a rolling restart": {"{ at: 2s, operator: rolling_restart, target: { node: broker-1 } }, { at: 5s, for: 15s, fault: zone_outage, mode: kill, target: { zone: a } }",
			down("broker-1", "controller-1")},
		"killed in a zone without power": {"{ at: 2s, fault: kill, target: { leader_of: orders/0 } }, { at: 5s, for: 5s, fault: power_loss, target: brokers }",
			func(g glimpse) bool { return g.World.State(g.faults.Begun[0].Hosts[0]) == sim.Exited }},
		"killed after a crash": {"{ at: 8s, fault: poison_pill, partition: orders/1 }, { at: 12s, fault: kill, target: { clients: reader } }",
			func(g glimpse) bool {
				return down("reader-1", "reader-2")(g) && g.History.Groups[0].Presence.Over(g.World.Now())
			}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := prepare(t, load(t, safe, "["+c.timeline+"]", "{}"), 3)
			r.until(history.Origin.Add(18 * time.Second))
			if !c.lasts(glimpse{t, r}) {
				t.Error("it is over before its end")
			}
			if r.faults.Effects(r.faults.Begun[1]) == 0 {
				t.Error("it is said to have had no effect")
			}
		})
	}
}

// Goal: what cannot be carried out makes a run inconclusive and says why.
func TestFaultsThatDoNothing(t *testing.T) {
	for name, c := range map[string]struct{ timeline, want string }{
		"nobody to hold": {"{ at: 5s, for: 30s, fault: kill, target: controllers }, { at: 20s, for: 5s, fault: hold_rpc, api: BrokerHeartbeat, from: one, to: active_controller }",
			"hold_rpc at 20s was skipped: active_controller matched no node"},
		"a slow disk of nobody": {"{ at: 5s, fault: kill, target: { leader_of: orders/0 } }, { at: 6s, for: 5s, fault: disk, target: { nodes: [broker-1, broker-2, broker-3] }, error: 0.0001% }",
			"disk at 6s had no effect: the disk of broker-1, broker-2, broker-3 did no I/O that the fault could affect"},
		"a link that nobody uses": {"{ at: 5s, for: 1us, fault: link, between: [[broker-1], [broker-2]], latency: 1s }", "link at 5s had no effect: no packet took that path"},
		"a cut that nobody sees":  {"{ at: 5s, for: 1us, fault: partition, between: [[broker-1], [broker-2]] }", "partition at 5s had no effect: no packet took that path"},
		"a lookup that nobody needs": {"{ at: 5s, for: 1s, fault: dns, target: { node: broker-1 }, fail: true }",
			"dns at 5s had no effect: broker-1 made no DNS lookup"},
		"nothing to hold": {"{ at: 5s, for: 1s, fault: hold_rpc, api: AlterPartition, from: { node: broker-1 }, to: active_controller }",
			"no faults were injected"},
		"killed already": {"{ at: 5s, for: 5s, fault: kill, target: { nodes: [broker-1, broker-2, broker-3] } }, { at: 6s, for: 1s, fault: pause, target: one }",
			"pause at 6s had no effect: broker-"},
		"no connections": {"{ at: 5s, for: 5s, fault: kill, target: { nodes: [broker-1, broker-2, broker-3] } }, { at: 6s, fault: reset_connections, target: one }",
			"had no connection"},
		"two restarts": {"{ at: 5s, operator: rolling_restart }, { at: 6s, operator: rolling_restart }",
			"rolling_restart at 6s was skipped: another rolling restart was still in progress"},
		"nothing to cancel": {"{ at: 2s, operator: reassign, partition: orders/0 }",
			"the cluster rejected the operator's change to orders [0]: NO_REASSIGNMENT_IN_PROGRESS"},
		"moved already": {"{ at: 2s, operator: move_leader, partition: orders/0, to: { leader_of: orders/0 } }",
			"move_leader at 2s was skipped: orders/0 already had the requested assignment"},
		"never moved": {"{ at: 2s, fault: kill, target: { node: broker-1 } }, { at: 15s, operator: reassign, partition: orders/0, to: { nodes: [broker-2, broker-1] } }",
			"reassign of orders/0 to [2 1] had not completed by the end of the run"},
		"nobody to take over": {"{ at: 2s, operator: add_brokers, zones: [a] }, { at: 10s, fault: kill, target: { node: broker-4 } }, { at: 12s, operator: decommission, target: { node: broker-1 } }",
			"decommission of broker-1: the broker still held"},
		"never back": {"{ at: 2s, fault: kill, target: { node: broker-1 } }, { at: 5s, operator: rolling_restart, target: { node: broker-1 } }",
			"the rolling restart of broker-1 was still waiting for broker-1 at the end of the run"},
	} {
		t.Run(name, func(t *testing.T) {
			testtier.LongUnless(t, name == "nothing to hold")
			t.Parallel()
			res := runSeed(t, load(t, safe, "["+c.timeline+"]", "{}"), 1)
			if !strings.Contains(strings.Join(res.ReasonTexts(), "\n"), c.want) || res.Verdict == "pass" {
				t.Errorf("%s, reasons: %q", res.Verdict, res.ReasonTexts())
			}
		})
	}
}

// Goal: a fault reads well in a report, whatever its verb.
func TestFaultsRead(t *testing.T) {
	testtier.Long(t)
	s := load(t, safe, `[
  { at: 1s, for: 1s, fault: partition, between: [[a], [b, c]], direction: to },
  { at: 3s, for: 1s, fault: link, zones: [a, b], latency: 20ms, loss: 1.5%, bandwidth: 10Mbit },
  { at: 5s, fault: clock, target: { node: broker-1 }, bump: -5m },
  { at: 5s, for: 1s, fault: clock, target: { node: broker-1 }, drift: 50us },
  { at: 7s, for: 1s, fault: hold_rpc, api: AlterPartition, from: { leader_of: orders/0 }, to: active_controller },
  { at: 9s, for: 1s, fault: zone_outage, target: { zone: b }, mode: kill },
  { at: 11s, for: 1s, fault: dns, target: { clients: [writer] }, fail: true },
  { at: 13s, fault: dns, target: { node: broker-1 }, change_ip: true },
  { at: 15s, for: 1s, fault: stress, target: { node: broker-2 }, cpu: 80% },
  { at: 17s, fault: kill, target: { clients: reader-2 } }]`, "{}")
	s.Workload.Producers[0].Count = 12
	s.Cluster.Network.DNSCache = 0 // or nobody looks up a name while the name service is silent
	want := []string{
		"partition a ← b, c ()", "link a ↔ b (latency +20ms, loss 1.5%, 10 Mbit/s)", "clock broker-1 (bump -5m0s)", "clock broker-1 (drift 50µs/s)",
		"hold_rpc AlterPartition leader_of orders/0 → active_controller (no effect)", "zone_outage zone b (kill)",
		"dns writer-1 to writer-12 (lookups get no response)", "dns broker-1 (new address)", "stress broker-2 (cpu 80%)",
		"kill reader-2 (permanent)",
	}
	res := runSeed(t, s, 1)
	for i, f := range res.Faults {
		if got := f.Name + " " + f.Target + " (" + f.Detail + ")"; got != want[i] {
			t.Errorf("got %q, want %q", got, want[i])
		}
	}
}
