package capacity

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Goal: only a repeat with another verdict gives a note, and a drill is repeated only if its round trip is assumed and could matter.
func TestRoundTripNote(t *testing.T) {
	const busy, idle = "workload.producers.app.rate=100000/s", "workload.producers.app.rate=100/s"
	passed, behind := Result{Status: Passed, P99Millis: 10}, Result{Status: Failed, Failure: FallsBehind}
	exhausted := Result{Status: Failed, Failure: FallsBehind, Resources: []reports.ResourceUse{{UsedPercent: 98}}}
	for name, c := range map[string]struct {
		settings       string
		options        Options
		result         Result
		repeats, fails bool
		want           string
	}{
		"a failure turns": {settings: idle, result: behind, repeats: true,
			want: "fails with the assumed round trip of 2 ms between zones, but passes with 0.28 ms"},
		"a pass turns": {settings: busy + " cluster.brokers.machine=m5.4xlarge", result: passed, repeats: true, fails: true,
			want: "passes with the assumed round trip of 0.94 ms between zones, but fails with 3.5 ms"},
		"one zone": {settings: "cluster.zones=1", result: behind, repeats: true, want: "--set cluster.network.same_zone.latency=25us"},

		"a failure stays":       {result: behind, repeats: true, fails: true},
		"a pass stays":          {settings: busy, result: passed, repeats: true},
		"a near limit on p99":   {settings: idle, options: Options{MaxP99: 17 * time.Millisecond}, result: passed, repeats: true},
		"a far limit on p99":    {settings: idle, options: Options{MaxP99: 18 * time.Millisecond}, result: passed},
		"much headroom":         {settings: idle, options: Options{Headroom: 1000}, result: passed, repeats: true},
		"a light load":          {settings: idle, result: passed},
		"the default is stated": {settings: "cluster.network.cross_zone=1ms", result: behind},
		"a p99 is stated":       {settings: "cluster.network.cross_zone.p99=1500us", result: behind},
		"already the longest":   {settings: "workload.producers.app.rate=900000/s cluster.zones=1", result: passed},
		"an outage":             {result: Result{Status: Failed, Failure: Stops}},
		"a resource runs out":   {result: exhausted, repeats: true, fails: true},
		"a slow disk":           {result: Result{Status: Failed, Failure: DiskBehind}},
		"undecided":             {settings: busy, result: Result{Status: Undecided}},
	} {
		s, repeats := load(t, shop, strings.Fields(c.settings)...), false
		before := string(spec.Marshal(s))
		cluster := formula{sample: func(run *spec.Scenario, second int) runner.Sample {
			if assumedLinkOf(run) != nil || run.Seed != 7 {
				t.Fatalf("%s: the repeat has the seed %d and the network %+v", name, run.Seed, run.Cluster.Network)
			}
			repeats = true
			if c.fails {
				return runner.Sample{ProducerDelay: seconds(float64(second) / 4)}
			}
			return runner.Sample{}
		}}
		c.result.Drill, c.result.Seed = Peak, 7
		got := RoundTripNote(lab.New(lab.Options{Engine: cluster.run, Stopped: func() bool { return false }}), s, c.options, &c.result)
		if repeats != c.repeats || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: repeated: %v, with the note %q", name, repeats, got)
		}
		if string(spec.Marshal(s)) != before {
			t.Errorf("%s: the scenario has changed", name)
		}
	}
}

// Goal: under a light load, a rebuild is repeated only if a longer round trip could take it past its limit.
func TestLongRebuildMayDependOnTheRoundTrip(t *testing.T) {
	s := load(t, shop, "workload.producers.app.rate=100/s")
	for share, want := range map[float64]bool{0.5: false, 0.6: true} {
		r := &Result{Drill: Rebuild, Seconds: share * RebuildMax.Seconds()}
		if got := assumedLinkOf(s).mayFailIfFarther(s, Options{}, r); got != want {
			t.Errorf("at %v of the limit: %v", share, got)
		}
	}
}

// Goal: a pass is repeated once its load, with any growth, fills a fifth of a window: 3 × 64 KiB / 3.5 ms / 5 is 11.2 MB/s.
func TestBusyConnectionMayDependOnTheRoundTrip(t *testing.T) {
	s := load(t, shop)
	for d, want := range map[Drill]bool{Peak: false, Growth: true} {
		if got := assumedLinkOf(s).mayFailIfFarther(s, Options{}, &Result{Drill: d}); got != want {
			t.Errorf("%s at 10 MB/s: %v", d, got)
		}
	}
}

// Goal: the repeat of a reassignment has the scenario's moves, and an interrupted repeat gives no note.
func TestRoundTripOfAReassignment(t *testing.T) {
	const move = "timeline: [{ at: 1s, operator: reassign, partition: orders/0, to: { nodes: [broker-1, broker-2, broker-3, broker-4] } }]"
	s := load(t, shop+move, "cluster.brokers=4")
	hasRun := false
	cluster := formula{sample: func(*spec.Scenario, int) runner.Sample {
		hasRun = true
		return runner.Sample{}
	}}
	l := lab.New(lab.Options{Engine: cluster.run, Stopped: func() bool { return hasRun }})
	if note := RoundTripNote(l, s, Options{}, &Result{Drill: Reassign, Status: Failed}); !hasRun || note != "" {
		t.Errorf("repeated: %v, with the note %q", hasRun, note)
	}
}

// Goal: each kind of connection can be the busiest. A case gives the bytes of the load that the cluster moves in one round trip.
func TestRoundTripsNeeded(t *testing.T) {
	const follower, producers = "cluster.brokers.config.replica.socket.receive.buffer.bytes=2000", "workload.producers.app.count=2"
	for settings, want := range map[string]float64{
		follower: 3 * 2000,
		follower + " cluster.brokers.config.num.replica.fetchers=8":         6 * 2000,
		producers + " workload.producers.app.config.send.buffer.bytes=2000": 2 * 3 * 2000,
		producers + " workload.producers.app.config.batch.size=2000":        2 * 6 * 2000,
		"workload.consumers.billing.config.receive.buffer.bytes=2000":       6 * 2000,
		"workload.consumers.billing.config.receive.buffer.bytes=-1":         3 * 65536,
	} {
		s := load(t, shop, strings.Fields(settings)...)
		if got := LoadOf(s).Written / roundTripsNeeded(s); math.Abs(got-want) > 1 {
			t.Errorf("%s: %.0f bytes, want %.0f", settings, got, want)
		}
	}
}

// mskOfTheChart is the set-up of docs/test-result.png in github.com/aws-samples/performance-testing-framework-for-apache-kafka,
// as a user would state it: with MSK's default properties, today's clients and no round trip.
const mskOfTheChart = `
name: msk
duration: 8s
cluster:
  release: "3.6"
  zones: 3
  controllers: 3
  brokers: { count: 3, config: { num.network.threads: 5, num.replica.fetchers: 2 } }
  disks: { capacity: 5334GiB }
topics:
  t: { partitions: 72, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: p, count: 6, topic: t, rate: 1/s, message_size: 1024B, config: { acks: all, linger.ms: 5, batch.size: 262114 } }]
  consumers: [{ name: "c{1..2}", group: "g{1..2}", count: 6, topic: t }]
`

// Goal: the highest loads that AWS's chart shows as carried are no overloads, and a quarter more, which the chart does not reach, is one.
func TestPublishedLoads(t *testing.T) {
	testtier.Long(t)
	for _, c := range []struct {
		machine, rate string
		want          Status
	}{
		{"m5.large", "56MiB/s", Passed}, {"m5.xlarge", "96MiB/s", Passed}, {"m5.2xlarge", "192MiB/s", Passed},
		{"m5.large", "70MiB/s", Failed},
	} {
		s := load(t, mskOfTheChart, "cluster.brokers.machine="+c.machine, "workload.producers.p.rate="+c.rate)
		r := assess(t, runner.Run, s, Options{Seed: 1, Drills: []Drill{Peak}}).Results[0]
		t.Logf("%s at %s: %s in a 1/%d model, p99 %.0f ms, %+v", c.machine, c.rate, r.Status, r.Scale, r.P99Millis, r.Saturated())
		if r.Status != c.want {
			t.Errorf("want %s. %s %s", c.want, r.Why, r.Evidence)
		}
	}
}
