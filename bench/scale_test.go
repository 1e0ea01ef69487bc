package bench

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

var release = flag.String("release", "", "the directory of the release's simrun, for the benchmarks that compare with it")

const megabyte = 1e6

const clusterOf = `cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { count: %d, config: { min.insync.replicas: 2 } }
`

// production is 30 brokers, 3,000 partitions in 200 topics, 100 producers of 500 records of 1 kB a second each, and
// 50 groups of three. It spells everything out, so that the release reads it too.
func production(duration, timeline string) string {
	var s strings.Builder
	fmt.Fprintf(&s, "name: production\nduration: %s\n"+clusterOf+"topics:\n", duration, 30)
	for t := range 200 {
		fmt.Fprintf(&s, "  t%d: { partitions: 15, replication.factor: 3, config: { min.insync.replicas: 2 } }\n", t)
	}
	s.WriteString("workload:\n  producers:\n")
	for p := range 100 {
		fmt.Fprintf(&s, "    - { name: p%d, zone: %c, topic: t%d, executor: constant-arrival-rate, rate: 500/s, message_size: 1000B, "+
			"keys: { distribution: uniform, cardinality: 10000 } }\n", p, 'a'+p%3, 2*p)
	}
	s.WriteString("  consumers:\n")
	for g := range 50 {
		fmt.Fprintf(&s, "    - { name: c%d, group: g%[1]d, count: 3, topic: [t%d, t%d, t%d, t%d], config: { auto.offset.reset: earliest } }\n",
			g, 4*g, 4*g+1, 4*g+2, 4*g+3)
	}
	return s.String() + timeline
}

const productionOutage = "timeline: [{ at: 15s, for: 20s, fault: zone_outage, target: { zone: b } }]\n"

// size is a cluster under a small, constant load on its first topic. Its other topics have one partition each.
type size struct{ brokers, partitions, topics, members, groups int }

func (z size) plus(times int, add size) size {
	return size{
		z.brokers + times*add.brokers, z.partitions + times*add.partitions, z.topics + times*add.topics,
		z.members + times*add.members, z.groups + times*add.groups,
	}
}

func (z size) scenario() string {
	var s strings.Builder
	fmt.Fprintf(&s, "name: growth\nduration: 60s\nsettle: 30s\n"+clusterOf, z.brokers)
	fmt.Fprintf(&s, "topics:\n  t0: { partitions: %d, replication.factor: 3 }\n", z.partitions)
	for t := 1; t < z.topics; t++ {
		fmt.Fprintf(&s, "  t%d: { partitions: 1, replication.factor: 3 }\n", t)
	}
	s.WriteString(`workload:
  producers:
    - name: p
      count: 6
      topic: t0
      executor: constant-arrival-rate
      rate: 200/s
      message_size: 256B
      keys: { distribution: uniform, cardinality: 100000 }
      config: { max.in.flight.requests.per.connection: 1 }
  consumers:
`)
	for g := range z.groups {
		fmt.Fprintf(&s, "    - { name: c%d, group: g%[1]d, count: %d, topic: t0, config: { auto.offset.reset: earliest } }\n", g, z.members)
	}
	return s.String() + "timeline: [{ at: 20s, for: 20s, fault: zone_outage, target: { zone: b } }]\n"
}

func reportCost(b *testing.B, r *reports.Result) {
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(r.CPUSeconds, "cpu-s")
	b.ReportMetric(float64(r.PeakRSSBytes)/megabyte, "peak-MB")
	b.ReportMetric(float64(r.TempFileBytes)/megabyte, "temp-MB")
}

// reportEstimate compares validate's estimate with the CPU time of a run. file is a path, or the name of a shipped scenario.
func reportEstimate(b *testing.B, file string, isFast bool, cpuSeconds float64) {
	read := scenarios.ReadShipped
	if filepath.IsAbs(file) {
		read = os.ReadFile
	}
	text, err := read(file)
	if err != nil {
		b.Fatal(err)
	}
	s, err := spec.Load(text, file)
	if err != nil {
		b.Fatal(err)
	}
	s.Fast = isFast
	b.ReportMetric(runner.Estimate(s).CPU.Seconds()/cpuSeconds, "estimate/cpu")
}

// BenchmarkGrowth adds partitions, brokers, topics, members or groups to a small cluster, and then ten times as many. A ratio of 10
// means that cost grows in proportion. The first cluster already counts as a large run, which is checked more cheaply.
func BenchmarkGrowth(b *testing.B) {
	small := size{brokers: 6, partitions: 256, topics: 1, members: 6, groups: 1}
	for _, c := range []struct {
		name string
		add  size
	}{
		{"partitions", size{partitions: 970}}, {"brokers", size{brokers: 27}}, {"topics", size{topics: 900}},
		{"members", size{members: 200}}, {"groups", size{groups: 10}},
	} {
		b.Run(c.name, func(b *testing.B) {
			grown := func(times int) string { return scenarioFile(b, small.plus(times, c.add).scenario()) }
			for b.Loop() {
				// The machine's speed drifts by more than the first step costs, so the three sizes take turns.
				var base, once, tenfold meanCost
				for range growthRounds {
					for range 3 {
						base.add(simrun(b, grown(0)))
						once.add(simrun(b, grown(1)))
					}
					tenfold.add(simrun(b, grown(10)))
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(once.cpu-base.cpu, "first-step-cpu-s")
				b.ReportMetric(tenfold.cpu, "cpu-s")
				b.ReportMetric(tenfold.peak/megabyte, "peak-MB")
				b.ReportMetric((tenfold.cpu-base.cpu)/(once.cpu-base.cpu), "added-cpu-ratio")
				b.ReportMetric((tenfold.peak-base.peak)/(once.peak-base.peak), "added-peak-ratio")
				reportEstimate(b, grown(10), false, tenfold.cpu)
			}
		})
	}
}

const growthRounds = 3

// meanCost is the mean of some runs.
type meanCost struct{ runs, cpu, peak float64 }

func (m *meanCost) add(r *reports.Result) {
	m.runs++
	m.cpu += (r.CPUSeconds - m.cpu) / m.runs
	m.peak += (float64(r.PeakRSSBytes) - m.peak) / m.runs
}

// BenchmarkScaleModel is a minute of the production shape through a zone outage, at the scale that --scale auto picks.
func BenchmarkScaleModel(b *testing.B) {
	for b.Loop() {
		reportCost(b, simrun(b, scenarioFile(b, production("60s", productionOutage)), "--scale", "1/20"))
	}
}

// BenchmarkPeak fails if a long run takes more memory or temporary space than its limit.
func BenchmarkPeak(b *testing.B) {
	measure := func(name string, peakMax, tempMax float64, args ...string) (peak float64) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				r := simrun(b, args...)
				reportCost(b, r)
				if peak = float64(r.PeakRSSBytes); peak > peakMax || float64(r.TempFileBytes) > tempMax {
					b.Errorf("%.0f MB of memory and %.0f MB of temporary files; the limits are %.0f and %.0f MB",
						peak/megabyte, float64(r.TempFileBytes)/megabyte, peakMax/megabyte, tempMax/megabyte)
				}
			}
		})
		return peak
	}
	const tempMax = 8000 * megabyte
	once := measure("zone-failure", 400*megabyte, tempMax, "zone-failure", "--exact")
	if once == 0 { // not selected
		once = 400 * megabyte
	}
	measure("zone-failure-2h", 1.25*once, tempMax, "zone-failure", "--exact", "--set", "duration=2h")
	measure("production-5m", 1500*megabyte, tempMax, scenarioFile(b, production("5m", "")))
	measure("billion-zone-outage", 1000*megabyte, tempMax, "billion-zone-outage")
	measure("billion-tiered", 1000*megabyte, tempMax, "billion-tiered")
}
