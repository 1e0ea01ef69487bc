package capacity

import (
	"fmt"
	"math"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Goal: in a model, the slowest group and the followers are as many seconds behind as at full size.
func TestDelaysOfAModel(t *testing.T) {
	rate := spec.Throughput{Records: 100}
	x := &run{scale: 10, stored: 1e6, groups: []group{{name: "slow", Throughput: rate}, {name: "fast", Throughput: rate}}}
	x.samples = []runner.Sample{{Unread: map[string]int64{"slow": 75, "fast": 15}, FollowerBytes: 350_000}}
	if _, groups, followers, slowest := x.delays(0); groups != 7 || followers != 3 || slowest != "slow" {
		t.Errorf("%s is %g s behind, and the followers %g s", slowest, groups, followers)
	}
}

// Goal: no drill runs on a load that is guessed or missing.
func TestAppliesOnlyToAKnownLoad(t *testing.T) {
	for _, setting := range []string{"guessed=[load]", "workload.producers=[{ name: app, topic: orders, vus: 1 }]"} {
		if Applies(load(t, shop, setting)) == nil {
			t.Errorf("the drills apply with %s", setting)
		}
	}
	if Applies(&spec.Scenario{}) == nil {
		t.Error("the drills apply without a producer")
	}
}

// Goal: tiny records get a smaller model than their bytes alone would, and usual records do not.
func TestCostOfTinyRecords(t *testing.T) {
	usual, tiny := load(t, shop), load(t, shop, "workload.producers.app.message_size=40B")
	if bytes := LoadOf(usual); MovedBytes(usual) != bytes.Stored+bytes.Read || MovedBytes(tiny) != 8e6 {
		t.Errorf("usual records cost %.0f, and tiny ones %.0f", MovedBytes(usual), MovedBytes(tiny))
	}
}

// Goal: in a drill, compression removes only the bytes that the scenario says it does.
func TestUnknownCompressibilityIsNone(t *testing.T) {
	const app = "workload.producers.app."
	for setting, want := range map[string]spec.PPM{"name=unknown": 0, app + "compressibility=50%": 500_000} {
		a := &assessor{Options: Options{Headroom: 1}, stated: load(t, shop, app+"config.compression.type=lz4", setting)}
		s := load(t, string(spec.Marshal(a.atPeak(1))))
		if got := s.Workload.Producers[0].Compressibility; got == nil || *got != want {
			t.Errorf("%s: %v", setting, got)
		}
	}
}

// Goal: the data of a backfill's first run grows with the brokers and the consumers that take part in it.
func TestBackfillGain(t *testing.T) {
	for _, c := range []struct {
		brokers, consumers, partitions int
		want                           float64
	}{{3, 30, 60, 150e6}, {30, 30, 60, 1500e6}, {30, 2, 60, 200e6}, {30, 30, 6, 300e6}} {
		s := load(t, shop, fmt.Sprint("cluster.brokers=", c.brokers), "cluster.disks.bandwidth=100MB",
			fmt.Sprint("workload.consumers.billing.count=", c.consumers), fmt.Sprint("topics.orders.partitions=", c.partitions))
		if got := backfillGain(s, groupsOf(s)[0]); got != c.want {
			t.Errorf("%+v: %g bytes a second", c, got)
		}
	}
}

// Goal: no backfill is faster than the disks, which also write the three replicas and read the records that arrive meanwhile.
func TestBackfillWithinTheDisks(t *testing.T) {
	for _, c := range []struct {
		bandwidth string
		bytes     int64
		seconds   float64
	}{{"20MB", 83e9, 1000}, {"1GB", 83e9, 100}, {"0B", 83e9, 100}, {"6MB", 83e9, 0}, {"6MB", 2e9, 100}} {
		s := load(t, shop, "cluster.disks={ count: 2, page_cache: 1GB, bandwidth: "+c.bandwidth+" }", "topics.orders.history=null")
		r := Result{Bytes: c.bytes, Seconds: 100, inflow: 10e6}
		if ends := boundByDisks(&r, s); ends != (c.seconds > 0) || math.Abs(r.Seconds-c.seconds) > c.seconds/100 {
			t.Errorf("%+v: %g s", c, r.Seconds)
		}
	}
}

// Goal: a rate keeps its value when it is too high to be stated for a minute.
func TestRateOf(t *testing.T) {
	for _, perMinute := range []float64{90, 6 * quantity.RateCountMax} {
		if r := RateOf(perMinute); math.Round(float64(r.Count)/r.Per.Minutes()) != perMinute || r.Count > quantity.RateCountMax {
			t.Errorf("%g a minute became %+v", perMinute, r)
		}
	}
}

// Goal: a few seconds have no trend, and a group that falls behind is named for its cure.
func TestGroupThatFallsBehind(t *testing.T) {
	x := newRun(load(t, shop), setup{scale: 1})
	for second := range int64(10) {
		x.samples = append(x.samples, runner.Sample{Unread: map[string]int64{"billing": 10_000 * second}})
	}
	var r Result
	x.failBehind(&r, x.last(9))
	if r.SlowGroup != "billing" || x.trend(x.last(8)) != 0 || x.trend(x.last(9)) < 0.9 {
		t.Errorf("%+v", r)
	}
}

// Goal: the history that a backfill prepares takes more room than the topic's own records, and does not fill disks that hold those
// records. Disks that are really too small still fail the drill DiskSpace.
func TestBackfillLeavesSpaceToItsOwnDrill(t *testing.T) {
	for capacity, wantSpace := range map[string]Status{"36MB": Passed, "21MB": Failed} {
		s := load(t, shop, "workload.producers.app.rate=100/s", "workload.producers.app.message_size=40B",
			"topics.orders.history={ size: 20MB, age: 1h }", "topics.orders.config={ retention.ms: 1h, segment.bytes: 1048576 }",
			"topics.orders.partitions=3", "cluster.disks.capacity="+capacity,
			"cluster.brokers={ count: 3, overrides: [{ nodes: [broker-2], disks: { capacity: "+capacity+" } }] }")
		a := assess(t, runner.Run, s, Options{Seed: 1, Drills: []Drill{Backfill, DiskSpace}})
		if space, backfill := a.Of(DiskSpace), a.Of(Backfill); space.Status != wantSpace || backfill.Status != Passed {
			t.Errorf("disks of %s: space %s (%s), backfill %s (%s)", capacity, space.Status, space.Why, backfill.Status, backfill.Why)
		}
	}
}

// Goal: a backfill lifts the limit on space in its own copy of a scenario, and the other drills still see each broker's own capacity.
func TestSpaceLimitIsRemovedOnlyInTheCopy(t *testing.T) {
	s := load(t, shop, "cluster.brokers={ count: 3, overrides: [{ nodes: [broker-2], disks: { capacity: 2TB } }] }")
	want, copied := *s.Cluster.Brokers.Overrides[0].Disks.Capacity, *s
	removeSpaceLimit(&copied)
	original, lifted := *s.Cluster.Brokers.Overrides[0].Disks.Capacity, *copied.Cluster.Brokers.Overrides[0].Disks.Capacity
	if original != want || lifted != 0 {
		t.Errorf("the scenario has a capacity of %v, and its copy of %v", original, lifted)
	}
}
