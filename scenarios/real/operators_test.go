package real

import (
	"net"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
	"github.com/twmb/franz-go/pkg/kadm"
)

// Faults that come closer together take no claim away: the stretches between them
// are as long as that needs.
func TestShortenKeepsClaims(t *testing.T) {
	s := scenariotest.Open(t, "../compaction.yaml")
	short, _ := Shorten(s, DefaultLimits())
	if diff := cmp.Diff(claimsMade(s), claimsMade(short)); diff != "" || !slices.Contains(claimsMade(s), lin.ClaimNoResurrectedKeys) {
		t.Errorf("shortened to %v it makes other claims, or no_resurrected_keys is not among them:\n%s", short.Duration, diff)
	}
}

// A tombstone says who it is as a value does.
func TestRecord(t *testing.T) {
	for _, want := range []identity{
		{1<<40 | 5, 3 * time.Second, lin.Partition{Topic: 2, Index: 7}, lin.Keyed{Key: 9, DueMillis: 3000, Tombstone: true}},
		{1<<40 | 6, time.Millisecond, lin.Partition{Topic: 2, Index: 7}, lin.Keyed{Key: 0, DueMillis: 1}},
		{1<<40 | 7, time.Millisecond, lin.Partition{Topic: 2, Index: 7}, lin.Keyed{Key: -1, DueMillis: 1}},
	} {
		r := newRecord(100, &want)
		got, err := readRecord(r, want.at)
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(identity{})); err != nil || diff != "" {
			t.Errorf("%v\n%s", err, diff)
		}
		if (r.Value == nil) != want.Tombstone || r.Partition != want.at.Index {
			t.Errorf("%+v is sent as %+v", want, r)
		}
	}
}

// What compaction may not take is missed: the newest record of a key; a tombstone
// whose time is not over; anything that is too young. What it may take is not.
func TestCompactionIsJudged(t *testing.T) {
	s := load(t, `
topics: { accounts: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2, cleanup.policy: compact, min.compaction.lag.ms: 2000, delete.retention.ms: 60000 } } }
workload:
  producers: [{ name: bank, topic: accounts, executor: constant-arrival-rate, rate: 1/s, message_size: 100B, keys: { distribution: uniform, cardinality: 5 }, config: { acks: all } }]
`)
	// Offsets 0 to 4, due a second after each other; 3 is a tombstone.
	keys, at := []int64{1, 2, 1, 3, 1}, lin.Partition{}
	for _, c := range []struct {
		name         string
		gone         []int64
		fetchedAfter time.Duration
		want         string // the kind of what is found
	}{
		{"all is there", nil, time.Minute, ""},
		{"older ones", []int64{0, 2}, time.Minute, ""},
		{"the newest", []int64{1}, time.Minute, lin.NewestRemoved.String()},
		{"a tombstone", []int64{3}, 30 * time.Second, lin.TombstoneRemoved.String()},
		{"an old tombstone", []int64{3}, 2 * time.Minute, ""},
		{"a young one", []int64{2}, 3500 * time.Millisecond, lin.CompactedTooYoung.String()},
	} {
		t.Run("without "+c.name, func(t *testing.T) {
			l := listening(s)
			var all []identity
			for offset, key := range keys {
				due := time.Duration(offset) * time.Second
				i := identity{lin.BatchID(1<<idShift | (offset + 1)), due, at, lin.Keyed{Key: key, DueMillis: due.Milliseconds(), Tombstone: offset == 3}}
				l.invoked(&i, true)
				l.answered(at, i.id, due, int64(offset), nil, false, false)
				all = append(all, i)
			}
			l.Checkers.Log.ReaderReset(0, at, 0, l.moment())
			for offset, i := range all {
				if !slices.Contains(c.gone, int64(offset)) {
					l.delivered(&reader{}, &delivery{identity: i, offset: int64(offset), producer: -1, seen: lin.Seen{FetchedMillis: c.fetchedAfter.Milliseconds(), Replica: 1}})
				}
			}
			l.Checkers.Log.Drained(0, at, int64(len(keys)), l.moment())
			expectFound(t, l, c.want)
		})
	}
}

// Who has no name service makes no new connection and keeps the old ones; who has
// another address is not heard on those and can be reached anew.
func TestNames(t *testing.T) {
	t.Parallel()
	ping := request(3, "ping")
	n := newProxied(t)
	old := n.dial("producer-1")
	answer := shut(n.network, &n.names, []string{"producer-1"})
	n.write(old, ping)
	if err := n.read(old, len(ping), readLimit); err != nil {
		t.Errorf("a connection that stood was hit: %v", err)
	}
	c, err := net.Dial("tcp", n.address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }() // it is being thrown away
	n.write(c, string(hello("producer-1")))
	if err := n.read(c, 1, 50*time.Millisecond); err == nil {
		t.Error("a connection was made without a name")
	}
	n.dial("producer-2")
	if met := answer(); met != 1 {
		t.Errorf("%d questions stayed without an answer, want 1", met)
	}
	if err := n.read(c, len(hello("producer-1")), questionTime+readLimit); err != nil {
		t.Errorf("the second question was not answered: %v", err)
	}
	if met := n.move([]string{"broker-1"}); met != 3 {
		t.Errorf("%d connections lost their address, want 3", met)
	}
	n.write(old, ping)
	if err := n.read(old, 1, 50*time.Millisecond); err == nil {
		t.Error("the old address was heard")
	}
	n.dial("producer-1")
}

// A replica goes to the zone that it was in, or else to one that has none yet, and
// there to whom has the least to do.
func TestSuccessor(t *testing.T) {
	zones := map[int32]string{2: "b", 3: "c", 4: "b", 5: "d", 6: "a"}
	load := map[int32]int{4: 1, 5: 7, 6: 9}
	leaving := &node{Node: scenarios.Node{ID: 1, Zone: "a"}}
	for _, c := range []struct {
		replicas, alive []int32
		want            int32 // 0 is nobody
	}{
		{[]int32{1, 2, 3}, []int32{2, 3, 4, 5, 6}, 6},
		{[]int32{1, 2, 3}, []int32{2, 3, 4, 5}, 5},
		{[]int32{1, 2, 3}, []int32{2, 3, 4}, 4},
		{[]int32{1, 2}, []int32{2, 3, 5}, 3},
		{[]int32{1, 2, 3}, []int32{2, 3}, 0},
	} {
		var brokers kadm.BrokerDetails
		for _, id := range c.alive {
			zone := zones[id]
			brokers = append(brokers, kadm.BrokerDetail{NodeID: id, Rack: &zone})
		}
		got, found := successorOf(leaving, c.replicas, brokers, load)
		if found != (c.want != 0) || found && got != c.want {
			t.Errorf("of %v, %d takes the replica that 1 has of %v; want %d", c.alive, got, c.replicas, c.want)
		}
	}
}

// TestOperators runs a cluster that changes, with a compacted topic: a broker joins
// and takes a partition, leaders move, names fail and change, a disk comes back old,
// and one of the first brokers goes.
func TestOperators(t *testing.T) {
	t.Parallel()
	s := scenariotest.Parse(t, `
name: operators
duration: 25s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 1, config: { broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500, log.cleaner.backoff.ms: 200 } }
topics:
  accounts: { partitions: 2, replication.factor: 3, config: { min.insync.replicas: 2, cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01, segment.ms: 1000 } }
workload:
  producers:
    - { name: bank, topic: accounts, executor: constant-arrival-rate, rate: 200/s, message_size: 100B, keys: { distribution: uniform, cardinality: 50 }, tombstones: 10%, config: { acks: all, metadata.max.age.ms: 500 } }
  consumers:
    - { name: table, group: table, topic: accounts, config: { auto.offset.reset: earliest, enable.auto.commit: false, metadata.max.age.ms: 500 } }
timeline:
  - { at: 1s, operator: add_brokers, zones: [a] }
  - { at: 4s, operator: reassign, partition: accounts/0, to: { nodes: [broker-4, broker-2, broker-3] } }
  - { at: 6s, operator: move_leader, partition: accounts/1, to: { node: broker-3 } }
  - { at: 8s, for: 1s, fault: dns, target: { zone: a }, fail: true }
  - { at: 8100ms, fault: reset_connections, target: { clients: [bank] } } # who connects anew needs a name
  - { at: 8s, fault: dns, target: { node: broker-2 }, change_ip: true }
  - { at: 12s, for: 1s, fault: stress, target: { node: broker-3 }, cpu: 50% }
  - { at: 14s, for: 4s, fault: kill, target: { node: broker-2 } }
  - { at: 16s, operator: restore_backup, target: { node: broker-2 }, age: 4s }
  - { at: 21s, operator: decommission, target: { node: broker-1 } }
`)
	res, err := Run(t.Context(), s, Options{Brokerd: builtBrokerd(), Dir: filepath.Join(t.TempDir(), "cluster"), Seed: 1, Progress: func(string) {}})
	if err != nil {
		t.Fatal(err)
	}
	if res.Verdict != reports.Pass || res.Records.Acked != 5000 || res.FaultsInjected != len(s.Timeline) || res.Records.Compacted == 0 {
		t.Errorf("%s: %d acked, %d compacted away, %d of %d faults, %v %v %v", res.Verdict, res.Records.Acked, res.Records.Compacted,
			res.FaultsInjected, len(s.Timeline), res.Reasons, res.Anomalies, res.ClientErrors)
	}
	for _, c := range res.Claims {
		if (c.Name == lin.ClaimNewestKept || c.Name == lin.ClaimCompactionLags) && !c.Held {
			t.Errorf("%s is not made or not held: %s", c.Name, c.Why)
		}
	}
}

// A fault that nothing came near was not injected, whatever it was aimed at.
func TestFaultsThatMeetNothing(t *testing.T) {
	s := scenariotest.Parse(t, `
name: calm
duration: 10s
cluster: { zones: [a, b], controllers: { count: 1 }, brokers: { per_zone: 1 } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s }] }
timeline:
  - { at: 0s, for: 1ms, fault: partition, between: [[a], [b]] }
  - { at: 0s, for: 1ms, fault: link, between: [[a], [b]], latency: 1ms }
  - { at: 0s, for: 1ms, fault: hold_rpc, api: Fetch, from: { node: broker-2 }, to: { node: broker-1 } }
  - { at: 0s, for: 1ms, fault: dns, target: { node: broker-2 }, fail: true }
  - { at: 0s, fault: dns, target: { node: broker-2 }, change_ip: true }
  - { at: 0s, fault: reset_connections, target: { node: broker-2 } }
  - { at: 0s, for: 1ms, fault: kill, target: { node: broker-2 } }
`)
	c := &cluster{net: newNetwork(1)}
	t.Cleanup(c.net.close)
	for _, n := range s.Cluster.Nodes() {
		c.nodes = append(c.nodes, &node{Node: n, boots: 1})
	}
	l := newRecorder(s)
	l.origin = time.Now()
	f := &faults{scenario: s, cluster: c, workload: &workload{}, recorder: l, loading: t.Context(), say: func(string) {}}
	f.startTimeline(t.Context(), 1).Wait()
	var missed []string
	for _, reason := range f.missed {
		missed = append(missed, reason.Text)
	}
	slices.Sort(missed)
	want := []string{
		"dns at 0s had no effect: broker-2 had no connection",
		"dns at 0s had no effect: broker-2 made no DNS lookup",
		"hold_rpc at 0s had no effect: node broker-2 sent node broker-1 no Fetch",
		"kill at 0s had no effect: broker-2 was not running",
		"link at 0s had no effect: no traffic crossed it",
		"partition at 0s had no effect: no traffic crossed it",
		"reset_connections at 0s had no effect: broker-2 had no connection",
	}
	if diff := cmp.Diff(want, missed); diff != "" || len(f.done) > 0 {
		t.Errorf("%d were carried out (-want +got):\n%s", len(f.done), diff)
	}
}
