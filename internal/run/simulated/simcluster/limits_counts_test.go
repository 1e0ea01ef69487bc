package simcluster

import (
	"math"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/footprint"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a process that a later scale-up adds leaks nothing before it runs.
func TestSpareProcessLeaksNothing(t *testing.T) {
	const scaleUp = "timeline: [{ at: 7s, operator: scale, target: { clients: [till] }, count: 8 }]"
	expectShortage(t, limited{producer: leak, rest: scaleUp}.runFor(t, 0), reports.ResourceOpenFiles, (openFilesDefault-idleFiles)/10)
}

// Goal: a broker's connections are counted with and without a limit, and with a limit each accepted connection counts once.
func TestConnectionsAreCounted(t *testing.T) {
	if held := (limited{}).runFor(t, 2*time.Second).limits.brokers[0].now.Broker.Held; held[footprint.Connection] == 0 {
		t.Error("no connection is counted without a limit")
	}
	for _, b := range (limited{config: "max.connections: 99"}).runFor(t, 2*time.Second).limits.brokers {
		var accepted int64
		for _, count := range b.accepted {
			accepted += count
		}
		if got := b.now.Broker.Held[footprint.Connection]; got != accepted || got == 0 {
			t.Errorf("%d connections are counted, and %d were accepted", got, accepted)
		}
	}
}

// Goal: records that a log held before the run do not count as the run's writes.
func TestSegmentsAfterHistory(t *testing.T) {
	const withHistory = "segment.bytes: 10000000 }, history: { size: 40MB, message_size: 10000"
	c, perSecond := limited{brokers: "open_files: 1000", topic: withHistory, producer: "message_size: 10000"}.runFor(t, 4*time.Second), 0.0
	for i := range c.limits.brokers {
		for _, g := range c.limits.segmentGrowths(&c.limits.brokers[i]) {
			perSecond += g.PerSecond
		}
	}
	if math.Abs(perSecond-0.01) > 0.001 {
		t.Errorf("%g segments a second, want 0.01", perSecond)
	}
}
