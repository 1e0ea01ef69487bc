package capacity

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Goal: a backfill that the disks slow down reports the slower rate too, because a quota is derived from that rate.
func TestRateWithinTheDisks(t *testing.T) {
	s := load(t, shop, "cluster.disks={ count: 2, page_cache: 1GB, bandwidth: 20MB }", "topics.orders.history=null")
	r := Result{Bytes: 83e9, Seconds: 100, BytesPerSecond: 830e6, inflow: 10e6}
	if boundByDisks(&r, s); !isAbout(r.BytesPerSecond, 83e6) {
		t.Errorf("%g bytes a second", r.BytesPerSecond)
	}
}

// Goal: work that has gained nothing gets no throttle, which would only stop it.
func TestNoThrottleWithoutARate(t *testing.T) {
	r := &Result{Drill: Rebuild, Status: Failed, Failure: FallsBehind, inflow: 10e6}
	for _, cure := range Cures(load(t, shop), r) {
		if cure.IsDynamic {
			t.Errorf("%+v", cure)
		}
	}
}

// Goal: neither the retention's time nor its size removes anything from a topic that is only compacted.
func TestCompactedTopicHasNoRetention(t *testing.T) {
	s := load(t, shop, "workload.producers.app.keys=uniform", ofOrders+"cleanup.policy=compact", ofOrders+"retention.bytes=1000000")
	if st := storeOf(s, &s.Topics[0]); !math.IsInf(st.retention(), 1) || !math.IsInf(st.kept(st.peak), 1) || GrowsForEver(s, &s.Topics[0]) {
		t.Errorf("a retention of %g s keeps %g bytes", st.retention(), st.kept(st.peak))
	}
}

// Goal: a history is at most half as old as the retention, so that the brokers delete none of it during a drill.
func TestHistoryOutlastsADrill(t *testing.T) {
	for retention, want := range map[string]time.Duration{"1m": 30 * time.Second, "1d": time.Minute} {
		s := load(t, shop, "topics.orders.history=null", ofOrders+"retention.ms="+retention)
		a := &assessor{stated: s}
		if a.addHistory(s, 0, 1e9); s.Topics[0].History.Age != want {
			t.Errorf("with a retention of %s, the history is %s old", retention, s.Topics[0].History.Age)
		}
	}
	s := load(t, shop, "topics.orders.history=null", ofOrders+"retention.ms=10m")
	a := &assessor{stated: s, Options: Options{Whole: true}}
	if a.addHistory(s, 0, 1e9); s.Topics[0].History.Age != 10*time.Minute {
		t.Errorf("in a whole run, the history is %s old", s.Topics[0].History.Age)
	}
}

// Goal: work that gains ends early only if the clients are both far behind and still losing.
func TestHopelessWork(t *testing.T) {
	for name, c := range map[string]struct {
		delay    func(second float64) float64
		proceeds bool
	}{
		"far behind and losing": {func(second float64) float64 { return second / 2 }, false},
		"far behind and level":  {func(float64) float64 { return 30 }, true},
		"near and losing":       {func(second float64) float64 { return second / 6 }, true},
	} {
		x := &run{scale: 1, calmDelay: 1}
		for second := range hopelessSeconds + 1 {
			x.samples = append(x.samples, runner.Sample{ProducerDelay: seconds(c.delay(float64(second)))})
		}
		w := &work{bytes: 50, left: func(_ *run, second int) float64 { return float64(50 - second) }}
		if got := w.proceeds(x, attempt{share: 1}); got != c.proceeds {
			t.Errorf("%s: the run goes on: %t", name, got)
		}
	}
}

// Goal: a failure of the disks' space or of the uploads' quota is not run again with another round trip.
func TestRoundTripDoesNotConcernSpace(t *testing.T) {
	for _, r := range []Result{{Drill: DiskSpace}, {Drill: StoreOutage, Failure: OutageFills}, {Drill: Growth, Failure: UploadsBehind}} {
		r.Status = Failed
		if note := RoundTripNote(nil, load(t, shop), Options{}, &r); note != "" { // a repeat would need a lab
			t.Error(note)
		}
	}
}

// Goal: only the clients of a topic count for its round trips, and a buffer that the operating system sizes sets no limit.
func TestRoundTripsOfClients(t *testing.T) {
	const wide = ofBrokers + "socket.send.buffer.bytes=-1 " + ofBrokers + "socket.receive.buffer.bytes=-1 " +
		ofBrokers + "replica.socket.receive.buffer.bytes=-1 workload.producers.app.config.send.buffer.bytes=-1 " +
		"workload.producers.app.config.batch.size=1000000 topics.orders.partitions=60 workload.consumers.billing.count=4"
	// Four consumers have 12 connections with 64 KiB each. Without them, the producer's three connections move 1 MiB each.
	for topic, want := range map[string]float64{"orders": 10e6 / 12 / 65536, "idle": 10e6 / 3 / (1 << 20)} {
		s := load(t, shop, append(strings.Fields(wide), "topics.idle={ partitions: 1, replication.factor: 3 }",
			"workload.consumers.billing.topic="+topic)...)
		if got := roundTripsNeeded(s); !isAbout(got, want) {
			t.Errorf("the consumers read %s: %g round trips, want %g", topic, got, want)
		}
	}
}

// Goal: the cure for a tiered cluster's disks leaves the user's scenario as it is, and is never empty.
func TestMoreSpaceOfATieredCluster(t *testing.T) {
	s := tieredShop(t, ofOrders+"local.retention.ms=null", "cluster.disks.capacity=null")
	if got := moreSpace(s, &Result{})[0].Changes; len(got) != 1 || storeOf(s, &s.Topics[0]).hasRemotePart() {
		t.Errorf("disks of an unknown size get %v", got)
	}
	if got := moreSpace(tieredShop(t), &Result{})[0].Changes; len(got) == 0 {
		t.Error("the cure has no change")
	}
}

// Goal: without a selection of drills, a scenario's reassignment gets its drill.
func TestReassignmentIsAssessed(t *testing.T) {
	s := load(t, shop, "cluster.brokers=4", "timeline=[{ at: 1s, operator: reassign, topics: [orders], to: brokers }]")
	if a := assess(t, formula{sample: calm}.run, s, Options{}); a.Of(Reassign) == nil || a.Of(StoreOutage) != nil {
		t.Errorf("%+v", a.Results)
	}
}
