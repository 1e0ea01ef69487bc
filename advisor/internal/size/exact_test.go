package size

import (
	"flag"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

var freshSeed = flag.Uint64("fresh-seed", 0, "the first seed of the tests that simulate whole searches; 0 skips those tests")

// slowPrices have machines so small that a load which fills them is cheap to simulate.
const slowPrices = `name: slow machines
date: 2026-01-01
services:
  slow:
    volume: { gib_month: 0.1, bandwidth: 30MiB, bandwidth_max: 100MiB, mibps_month: 0.1 }
    machines:
      - { name: s, monthly: 50, cores: 2, memory: 1GiB, network: 200Mbit }
      - { name: m, monthly: 95, cores: 2, memory: 1GiB, network: 320Mbit }
      - { name: l, monthly: 180, cores: 4, memory: 2GiB, network: 600Mbit }
`

// Goal: a size that scale models and projections have passed also passes at full size, with all of its data and with other seeds.
func TestRecommendedSizePassesExactRuns(t *testing.T) {
	if *freshSeed == 0 {
		t.Skip("it takes minutes for each case; make size-check runs it")
	}
	cases := []struct {
		name string
		load Load
	}{
		{"fan-out", Load{Bytes: 6e6, RecordBytes: 4000, Groups: new(5), Partitions: 12}},
		{"writes", Load{Bytes: 16e6, RecordBytes: 4000, Groups: new(1), Partitions: 18}},
		{"two-zones", Load{Bytes: 9e6, Groups: new(2), Partitions: 12, Zones: 2}},
		{"one-zone", Load{Bytes: 10e6, RecordBytes: 2000, Groups: new(3), Partitions: 24, Zones: 1}},
		{"small-records", Load{Bytes: 8e6, RecordBytes: 400, Groups: new(3), Partitions: 12}},
	}
	seeds := []uint64{*freshSeed, *freshSeed + 1}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			c.load.Retention = 4 * time.Minute
			text, _, err := c.load.Scenario(nil, c.name)
			smallSegments := changeList{{Path: "topics.events.config.segment.bytes", Value: "16777216"}}
			s := must(withChanges(must(spec.Load(must(text, err), c.name)), smallSegments))
			l := realSimulator().Lab
			r := must(Find(l, s, Options{Seed: 1, Prices: must(price.Parse([]byte(slowPrices), "prices")), IsNew: true, NoSavings: true}))
			if t.Logf("seeds %d\n%s", seeds, r); r.Recommended == nil {
				t.Fatal("there is no size")
			}
			for _, seed := range seeds {
				sized := must(spec.Load(r.Text, c.name))
				for _, drill := range []capacity.Drill{capacity.DiskSpace, capacity.Peak, capacity.ZoneLost, capacity.Rebuild, capacity.Backfill} {
					exact := must(capacity.Assess(l, sized, capacity.Options{
						Seed: seed, Headroom: 1 + r.Headroom, Exact: true, Whole: true, Retained: capacity.Kept(s),
						Drills: []capacity.Drill{drill},
					}))
					d := exact.Results[0]
					t.Logf("seed %d, %s: %s, %.0f s", seed, d.Drill, d.Status, d.Seconds)
					if d.Status != capacity.Passed || d.Scale > 1 || d.Drill.IsWork() && d.Projected {
						t.Errorf("seed %d: %+v", seed, d.Why)
					}
				}
			}
		})
	}
}
