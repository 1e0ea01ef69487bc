package simcluster

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/footprint"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
	"github.com/windtunnel/windtunnel/sim"
)

// limited has further keys for a scenario of 8 s. Each of its two brokers has two of the four partitions of receipts.
type limited struct{ brokers, config, topic, producer, consumers, rest string }

const (
	// leak leaves 10 connections a second on each broker, 5 from each of two processes.
	leak    = "new_clients: { rate: 10/s, leak: true }"
	oldLeak = "new_clients: { rate: 10/s, leak: true, age: 13s }"
	// smallHeap has room for about 316,000 producer ids. perRecord leaves 5 a second on each broker.
	smallHeap, perRecord = "heap: 256MB", "new_clients: { per: record }"
	// idleFiles are those of the JVM and of three segments.
	idleFiles = 121
)

func (l limited) runFor(t *testing.T, d time.Duration) *Cluster {
	t.Helper()
	c := New(plan.Compile(scenariotest.Parse(t, fmt.Sprintf(`name: limits
duration: 8s
cluster:
  zones: 1
  controllers: 1
  brokers: { count: 2, config: { offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 2, %s }, %s }
topics:
  receipts: { partitions: 4, replication.factor: 1, config: { %s } }
  audit: { partitions: 2, replication.factor: 1 }
workload:
  producers:
    - { name: till, topic: receipts, count: 2, rate: 10/s, keys: uniform, %s }
    - { name: other, topic: audit, rate: 1/s }
  consumers: [%s]
%s`, l.config, l.brokers, l.topic, l.producer, l.consumers, l.rest))).Only())
	if err := c.Start(Options{Seed: 1}); err != nil {
		t.Fatal(err)
	}
	c.World.Run(history.Origin.Add(d))
	return c
}

// expectShortage takes "" for a run that does not fail. The few simulated connections may bring a shortage a second forward.
func expectShortage(t *testing.T, c *Cluster, resource reports.Resource, seconds float64) {
	t.Helper()
	var res reports.Result
	fails := len(c.DescribeLimits(&res)) > 0
	s := cmp.Or(res.Shortage, new(reports.Shortage))
	if fails != (resource != "") || fails && (s.Resource != resource || s.Projected != (seconds > 8)) ||
		math.Abs(s.AtSeconds-seconds) > 1+0.02*seconds {
		t.Errorf("fails %v with %+v, want %q after %g s", fails, s, resource, seconds)
	}
}

// Goal: the heap runs out when arithmetic says, and only by producer ids that stay.
func TestProjectedProducerIDs(t *testing.T) {
	const lateCheck = "producer.id.expiration.ms: 40000000, producer.id.expiration.check.interval.ms: 30000000"
	expectShortage(t, limited{brokers: smallHeap, producer: perRecord, config: lateCheck}.runFor(t, 0), reports.ResourceHeap, 316_000/5)
	expectShortage(t, limited{brokers: smallHeap, producer: perRecord, config: "producer.id.expiration.ms: 3600000"}.runFor(t, 0), "", 0)
	expectShortage(t, limited{brokers: smallHeap, producer: perRecord + ", config: { enable.idempotence: false }"}.runFor(t, 0), "", 0)
}

// Goal: a leak reaches each limit when arithmetic says, and fails a run only if that is within 30 days.
func TestProjectedLeaks(t *testing.T) {
	const reader, files = "{ name: reader, group: g, topic: receipts, count: 2, ", openFilesDefault - idleFiles
	expectShortage(t, limited{producer: leak, consumers: reader + "}"}.runFor(t, 0), reports.ResourceOpenFiles, files/10)
	expectShortage(t, limited{producer: leak, config: "max.connections.per.ip: 500"}.runFor(t, 0), reports.ResourceConnectionsPerIP, 100)
	expectShortage(t, limited{producer: "new_clients: { rate: 120/h, leak: true }"}.runFor(t, 0), "", files*30)
	c := limited{consumers: reader + leak + " }"}.runFor(t, 0)
	expectShortage(t, c, reports.ResourceOpenFiles, files/10)
	// Each leaked consumer keeps a fetch session of two partitions, until the 1,000 slots are full.
	b := &c.limits.brokers[0].now
	for at, want := range map[time.Duration]int64{10 * time.Second: 200, time.Hour: 2000} {
		if got := b.UseAt(at).Held[footprint.SessionPartition] - b.Broker.Held[footprint.SessionPartition]; got != want {
			t.Errorf("%d partitions in fetch sessions after %v, want %d", got, at, want)
		}
	}
}

// Goal: a process's leak begins again with its restart, and one broker gets all connections while the other is down.
func TestLeaksAfterKills(t *testing.T) {
	c := limited{producer: leak}.runFor(t, 2*time.Second)
	expect := func(at time.Duration, want int64) {
		t.Helper()
		b := footprint.Broker{Limits: c.limits.brokers[0].now.Limits, Growths: c.limits.leaks(at)}
		if got := b.UseAt(at).Held[footprint.Connection]; got != want {
			t.Errorf("%d leaked connections after %v, want %d", got, at, want)
		}
	}
	expect(2*time.Second, 20)
	c.World.Kill(c.Producers[0])
	expect(2*time.Second, 10)
	c.World.Start(c.Producers[0], 0)
	c.World.Run(history.Origin.Add(3 * time.Second))
	expect(3*time.Second, 5+15)
	c.World.Kill(c.Brokers[1])
	expect(3*time.Second, 10+30)
	c.DownForGood = append(c.DownForGood, c.Producers[1])
	expect(3*time.Second, 10)
}

// Goal: segments that roll by time use up the files, unless the log is compacted or the scenario has no open_files.
func TestProjectedSegments(t *testing.T) {
	const files, everyMinute = "open_files: 2121", "segment.ms: 60000"
	expectShortage(t, limited{brokers: files, topic: everyMinute}.runFor(t, 3*time.Second), reports.ResourceOpenFiles, 1000*60)
	expectShortage(t, limited{brokers: files, topic: everyMinute + ", cleanup.policy: compact"}.runFor(t, time.Second), "", 0)
	expectShortage(t, limited{config: "max.connections: 99", topic: "segment.ms: 1000"}.runFor(t, time.Second), "", 0)
}

// Goal: segments roll by size at the rate of the full-size cluster, also in a scale model.
func TestSegmentsBySize(t *testing.T) {
	for _, rest := range []string{"", "scale: 1/2"} {
		l := limited{brokers: "open_files: 1000", topic: "segment.bytes: 10000000", producer: "message_size: 10000", rest: rest}
		c, perSecond := l.runFor(t, 4*time.Second), 0.0
		for i := range c.limits.brokers {
			for _, g := range c.limits.segmentGrowths(&c.limits.brokers[i]) {
				perSecond += g.PerSecond
			}
		}
		if math.Abs(perSecond-0.01) > 0.001 {
			t.Errorf("%q: %g segments a second, want 0.01", rest, perSecond)
		}
	}
}

// Goal: a broker halts at once with a full heap, at its next checkpoint without a file, and never at max.connections.
func TestHaltsAtALimit(t *testing.T) {
	for _, c := range []struct {
		limited
		resource reports.Resource
		runsFor  time.Duration
		halts    bool
	}{
		{limited{brokers: smallHeap, producer: "new_clients: { rate: 1000/s, age: 1h }"}, reports.ResourceHeap, -time.Second, true},
		{limited{brokers: "open_files: 256", producer: oldLeak}, reports.ResourceOpenFiles, 4 * time.Second, true},
		{limited{config: "max.connections: 1"}, reports.ResourceConnections, 4 * time.Second, false},
	} {
		cluster := c.runFor(t, c.runsFor)
		before, _ := cluster.World.Halts(cluster.Brokers[0])
		cluster.World.Run(history.Origin.Add(c.runsFor + 2*time.Second))
		if after, _ := cluster.World.Halts(cluster.Brokers[0]); before > 0 || (after > 0) != c.halts {
			t.Errorf("%s: %d halts, and %d two seconds later", c.resource, before, after)
		}
		expectShortage(t, cluster, c.resource, 0)
	}
}

// Goal: each limit keeps out whom it keeps out in Kafka. max.connections spares the other brokers (KIP-402).
func TestAdmission(t *testing.T) {
	const in, ignored, rejected = netsim.Admitted, netsim.Ignored, netsim.Rejected
	for l, want := range map[limited][3]netsim.Admission{ // of the leaking client, another client, and a broker
		{config: "max.connections: 10"}:                 {ignored, ignored, in},
		{config: "max.connections: 30"}:                 {in, in, in},
		{config: "max.connections.per.ip: 5"}:           {rejected, in, in},
		{brokers: "open_files: 256", producer: oldLeak}: {ignored, ignored, ignored},
	} {
		l.producer = cmp.Or(l.producer, leak)
		c := l.runFor(t, time.Second)
		for i, from := range []netsim.HostID{c.Producers[0], c.Producers[2], c.Brokers[1]} {
			if got := c.limits.admit(&c.limits.brokers[0], from); got != want[i] {
				t.Errorf("%+v: %s gets %v, want %v", l, c.Hosts[from].Name, got, want[i])
			}
		}
	}
}

// Goal: the broker that runs out first decides, unless it has been decommissioned.
func TestFirstShortage(t *testing.T) {
	for first := range 2 {
		c := limited{producer: leak}.runFor(t, 0)
		c.limits.brokers[first].last.Limits[footprint.Connections] = 1000
		expectShortage(t, c, reports.ResourceConnections, 100)
		c.Decommissioned = append(c.Decommissioned, c.Brokers[first])
		expectShortage(t, c, reports.ResourceOpenFiles, openFilesDefault/10)
	}
}

// Goal: a partition gets producer ids by its share of the records.
func TestProducerIDsOfAHotPartition(t *testing.T) {
	l := limited{brokers: smallHeap, producer: perRecord + ", partition_shares: [10%, 10%, 70%, 10%]"}
	expectShortage(t, l.runFor(t, 0), reports.ResourceHeap, 316_000/8)
}

// Goal: new clients cost a broker the work of its share of their connections, and only while they come.
func TestWorkOfNewClients(t *testing.T) {
	busy := func(c *Cluster) float64 { return c.World.Processor(c.World.Now(), c.Brokers[0]).Busy.Seconds() }
	const during = "start_at: 200ms, for: 500ms, "
	counted := limited{producer: during + "new_clients: { rate: 2000/s }"}.runFor(t, time.Second)
	charged := limited{producer: during}.runFor(t, time.Second)
	idle := busy(charged)
	charged.World.ChargeVisits(charged.Brokers[0], sim.Visits{Connections: 1000, Requests: 2000})
	if got, want := busy(counted)-idle, busy(charged)-idle; math.Abs(got-want) >= 0.05*want {
		t.Errorf("%g s of work, want %g s", got, want)
	}
}

// Goal: a leak reaches a limit at its time within the run. It stops growing after the duration, so a later shortage stays a projection.
func TestLeakWithinAndAfterTheRun(t *testing.T) {
	expectShortage(t, limited{producer: leak, config: "max.connections: 35"}.runFor(t, 4*time.Second), reports.ResourceConnections, 3)
	c := limited{producer: leak, config: "max.connections.per.ip: 45"}.runFor(t, 11*time.Second)
	expectShortage(t, c, reports.ResourceConnectionsPerIP, 9)
	if got := c.limits.admit(&c.limits.brokers[0], c.Producers[0]); got != netsim.Admitted {
		t.Errorf("a client with 40 leaked connections gets %v", got)
	}
}

// Goal: brokerd has no fixed heap and keeps few files open, but it has Kafka's limits on connections.
func TestLimitsOfBrokerd(t *testing.T) {
	m := scenariotest.Parse(t, `name: own
duration: 1s
cluster: { zones: 1, controllers: 1, behavior: windtunnel, brokers: { count: 1, config: { max.connections: 7 } } }
topics: { receipts: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: till, topic: receipts, rate: 1/s }] }
`)
	l := newLimits(New(plan.Compile(m).Only()))
	const none = footprint.Unlimited
	if got := l.brokers[0].now.Limits; got != (footprint.Amounts{none, none, 7, none}) || !l.isTight {
		t.Errorf("limits %v, enforced %v", got, l.isTight)
	}
}

// Goal: the report has the fullest broker's peak, and the simulator's own clients neither count nor are kept out.
func TestPeakUse(t *testing.T) {
	c := limited{producer: leak, config: "max.connections: 5"}.runFor(t, time.Second)
	c.limits.brokers[0].peak[footprint.OpenFiles] = 999
	var res reports.Result
	if c.DescribeLimits(&res); len(res.Limits) != 3 || res.Limits[1].Used != 999 || res.Limits[2].Used != 5 {
		t.Errorf("%+v", res.Limits)
	}
	for id, h := range c.Hosts {
		for i := range c.limits.brokers {
			b := &c.limits.brokers[i]
			if h.Role.IsTool() && (b.accepted[netsim.HostID(id)] > 0 || c.limits.admit(b, netsim.HostID(id)) != netsim.Admitted) {
				t.Errorf("%s counts against a limit", h.Name)
			}
		}
	}
}

// Goal: a nearly full heap pauses a broker for a full collection, which takes about 0.7 s for 800 MiB on two cores.
func TestPauseOfANearlyFullHeap(t *testing.T) {
	c := limited{brokers: "heap: 1GB, cores: 2", producer: "new_clients: { rate: 1000/s, age: 6040s }"}.runFor(t, 3*time.Second)
	p := c.World.Processor(c.World.Now(), c.Brokers[0])
	if pause := p.PausedUntil.Sub(p.PausedFrom); pause < 500*time.Millisecond || pause > time.Second {
		t.Errorf("%d pauses, the last of %v", p.Pauses, pause)
	}
}

// Goal: the leaks of two entries add up, each at its own rate.
func TestTwoLeaks(t *testing.T) {
	l := limited{producer: leak, consumers: "{ name: reader, group: g, topic: receipts, new_clients: { rate: 90/s, leak: true } }"}
	expectShortage(t, l.runFor(t, 0), reports.ResourceOpenFiles, openFilesDefault/100)
}

// Goal: each measurement finds the address with the most simulated connections.
func TestBusiestAddress(t *testing.T) {
	c := limited{config: "max.connections.per.ip: 99"}.runFor(t, time.Second)
	b := &c.limits.brokers[0]
	if got := b.now.Wanted[footprint.ConnectionsPerIP]; got == 0 || got != slices.Max(slices.Collect(maps.Values(b.accepted))) {
		t.Errorf("%d, of %v", got, b.accepted)
	}
}

// Goal: only leaked consumers keep fetch sessions, and the records of an entry with two topics are shared between those.
func TestWhatNewClientsLeaveBehind(t *testing.T) {
	c := limited{producer: leak + ", config: { enable.idempotence: false }",
		consumers: "{ name: reader, group: g, topic: receipts, new_clients: { rate: 9/s } }"}.runFor(t, 0)
	if got := c.limits.brokers[0].now.Growths; len(got) != 1 || got[0].Kind != footprint.Connection {
		t.Errorf("%+v", got)
	}
	m := c.limits.makers[0]
	m.Topics = []string{"receipts", "audit"}
	if replicas, share := c.limits.shareOf(&m, c.Node(c.Brokers[0]).Logs().Logs()); replicas != 3 || share != 0.5 {
		t.Errorf("%d replicas get %g of the records", replicas, share)
	}
}

// Goal: records from before the run are no writes, so they roll no segment.
func TestOldRecordsRollNoSegments(t *testing.T) {
	c := limited{brokers: "open_files: 1000"}.runFor(t, 2*time.Second)
	b := &c.limits.brokers[0]
	for _, one := range c.Node(b.host).Logs().Logs() {
		b.firstEnds[one.Partition()] = one.EndOffset()
	}
	if got := c.limits.segmentGrowths(b); len(got) > 0 {
		t.Errorf("%+v", got)
	}
}
