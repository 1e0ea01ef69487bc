package cause_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a delay that is planted in one place shows in that part of the p50, and the parts add up to the quantile.
func TestBreakdownFindsAPlantedDelay(t *testing.T) {
	const planted = 10 // ms
	for _, c := range []struct {
		part    reports.LatencyPart
		changes []string
	}{
		{reports.PartBatching, []string{producer + "config.linger.ms=10"}},
		{reports.PartClient, []string{producer + "cpu_speed=0.01", producer + "message_size=20kB"}},
		{reports.PartNetwork, []string{"cluster.network.same_zone=5ms", producer + "config.acks=1"}},
		{reports.PartBroker, []string{"cluster.brokers.cpu_speed=0.01", "cluster.brokers.cores=64", producer + "config.acks=1"}},
		{reports.PartReplication, []string{"cluster.brokers.overrides=[{ nodes: [broker-2], disks: { write_latency: 10ms } }]"}},
		{reports.PartDisk, []string{"cluster.disks={ flush: before_ack, sync_latency: 10ms }", producer + "config.acks=1"}},
		{reports.PartQueues, []string{
			"cluster.disks.write_latency=2ms", producer + "config={ acks: 1, linger.ms: 0, batch.size: 1 }", producer + "rate=600/s", "duration=1s",
		}},
	} {
		changes := append([]string{"duration=3s", producer + "config.linger.ms=0"}, c.changes...)
		r := simulate(t, scenariotest.Parse(t, apply(t, base, changes...)))
		if len(r.LatencyBreakdown) == 0 {
			t.Fatalf("%s: no breakdown", c.part)
		}
		b, total := r.LatencyBreakdown[0], 0.0
		for _, millis := range b.Millis {
			total += millis
		}
		if p50 := r.Latency.Produce.Outside.P50; math.Abs(total-p50) > 0.01 || b.Millis[c.part] < 0.6*p50 || b.Millis[c.part] < planted/2 {
			t.Errorf("%s: the p50 is %g ms, of which %v", c.part, p50, b.Millis)
		}
	}
}

// Goal: the waits in a fault, and the bursts of a fast run, are in no breakdown.
func TestBreakdownLeavesOut(t *testing.T) {
	slowDisk := "timeline=[{ at: 1s, for: 3s, fault: disk, target: { node: broker-1 }, latency: 50ms }]"
	r := simulate(t, scenariotest.Parse(t, apply(t, base, "duration=4s", slowDisk)))
	if len(r.LatencyBreakdown) != 2 || r.LatencyBreakdown[1].Quantile != "p99" || r.LatencyBreakdown[1].Millis[reports.PartDisk] > 1 {
		t.Errorf("with a fault: %+v", r.LatencyBreakdown)
	}
	if r = simulate(t, scenariotest.Parse(t, apply(t, base, "duration=4s", "fast=true"))); r.LatencyBreakdown != nil {
		t.Errorf("of a fast run: %+v", r.LatencyBreakdown)
	}
}

// Goal: the causes and the breakdown both show a leader's wait for the transaction coordinator, with a back-off and without one.
func TestWaitForTheTransactionCoordinator(t *testing.T) {
	farApart := []string{ // a minute has enough samples
		"duration=1m", producer + "rate=13/s", producer + "transaction=1ms", producer + "config.linger.ms=0", "cluster.network.same_zone=3ms",
	}
	for _, c := range []struct {
		wait     string
		changes  []string
		shareMin float64
	}{
		{"back-off of leaders", backToBack, 0.6},
		{"leaders waiting for the transaction coordinator", farApart, 0.2},
	} {
		r := simulate(t, scenariotest.Parse(t, apply(t, apply(t, base, c.changes...), always+"produce_latency=p50<1ms")))
		checkParts(t, r)
		millisMin := c.shareMin * r.Latency.Produce.Outside.P50
		isTheWait := func(p reports.CausePart) bool {
			return strings.HasPrefix(p.Text, c.wait) && 1000*p.Seconds >= millisMin
		}
		if !slices.ContainsFunc(r.Causes[0].Parts, isTheWait) || r.LatencyBreakdown[0].Millis[reports.PartTransaction] < millisMin {
			t.Errorf("want at least %g ms of %s:\n%s", millisMin, c.wait, reports.Text(r, false))
		}
	}
}
