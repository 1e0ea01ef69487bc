package fit

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Goal: a fit is always named, a kinder one is a warning, and so is each figure in which the model stays too kind.
func TestTo(t *testing.T) {
	model := importer.Usage{Cores: 1, NetworkBytes: 100e6, ProduceRequests: 2000, ProduceMillis: 2}
	for _, c := range []struct {
		measured         importer.Usage
		fallsBehind      bool
		speed            float64
		summary, warning string
	}{
		{measured: importer.Usage{}, summary: "nothing with which to check"},
		{
			measured: importer.Usage{Cores: 1.05, NetworkBytes: 110e6, ProduceRequests: 1500, ProduceMillis: 5},
			summary: "Simulated (and measured) at that peak: 1.00 (1.05) cores on the busiest broker, 100 MB/s (110 MB/s) on the network, " +
				"2,000 (1,500) Produce requests/s, 2.0 (5.0) ms for one in the median. cpu_speed needs no fit.",
		},
		{measured: importer.Usage{Cores: 2}, speed: 0.41, summary: "Fitted: cpu_speed × 0.41, with which the model takes 1.87 cores."},
		{measured: importer.Usage{Cores: 0.8}, speed: 1.25, warning: "× 1.25, with which the model takes 0.86 cores. That makes every"},
		{measured: importer.Usage{Cores: 0.2}, speed: 2, warning: "kinder"},
		{measured: importer.Usage{Cores: 9}, speed: 0.25, warning: "3.4 times the model's processor time"},
		{measured: importer.Usage{Cores: 0.8, ProduceRequests: 1300}, summary: "extra requests"},
		{measured: importer.Usage{Cores: 0.8, ProduceRequests: 1400}, speed: 1.25, warning: "kinder"},
		{measured: importer.Usage{Cores: 2, ProduceRequests: 1000}, speed: 0.41},
		{measured: importer.Usage{Cores: 0.19}, summary: "almost idle"},
		{measured: importer.Usage{NetworkBytes: 120e6}, summary: "lack the brokers' processor time", warning: "only 83% of the measured bytes"},
		{measured: importer.Usage{ProduceMillis: 6}, warning: "takes 6 ms in your brokers and 2.0 ms in the model"},
		{measured: importer.Usage{Cores: 0.5}, fallsBehind: true, summary: "not fitted", warning: "fall behind"},
	} {
		fit, err := To(c.measured, func(speed float64) (Prediction, error) {
			p := Prediction{Usage: model, KeepsUp: !c.fallsBehind}
			p.Cores /= math.Pow(speed, 0.7)
			return p, nil
		})
		summary, warnings := strings.Join(fit.Summary, " "), strings.Join(fit.Warnings, " ")
		hasTexts := strings.Contains(summary, c.summary) && strings.Contains(warnings, c.warning) && (warnings == "") == (c.warning == "")
		if err != nil || fit.Speed != c.speed || !hasTexts {
			t.Errorf("%+v: got %+v, %v", c.measured, fit, err)
		}
	}
}

// Goal: faster processors are no fit if they explain little of the difference.
func TestUselessSpeedIsDropped(t *testing.T) {
	fit, err := To(importer.Usage{Cores: 1}, func(speed float64) (Prediction, error) {
		return Prediction{Usage: importer.Usage{Cores: 1.5 + 1/speed}, KeepsUp: true}, nil
	})
	if err != nil || fit.Speed != 0 || fit.Warnings != nil || !strings.Contains(fit.Summary[1], "hardly lower") {
		t.Errorf("got %+v, %v", fit, err)
	}
}

const loaded = `
name: loaded
duration: 1h
cluster: { zones: 3, controllers: 3, brokers: { count: 3, cores: %d, cpu_speed: %g } }
topics: { t: { partitions: 6, replication.factor: 3, history: 1TB } }
workload:
  producers: [{ name: p, count: 2, topic: t, rate: %d/s, message_size: %dB, keys: uniform,
    config: { linger.ms: 100, batch.size: 1000000 } }]
  consumers: [{ name: c, group: g, count: 6, topic: t, config: { auto.offset.reset: earliest } }]
`

// Goal: a prediction has the bytes and the requests that arithmetic gives. A share of a core is no slower processor, and the shorter
// run of a large load gives the same rates.
func TestPredict(t *testing.T) {
	testtier.Long(t)
	predict := func(cores int, cpuSpeed, fitted float64, rate, bytes int) Prediction {
		s, err := spec.Load(fmt.Appendf(nil, loaded, cores, cpuSpeed, rate, bytes), "loaded.yaml")
		if err != nil {
			t.Fatal(err)
		}
		p, err := Predict(t.Context(), s, fitted, runner.Run)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	near := func(what string, got, want, tolerance float64) {
		if !(math.Abs(got/want-1) <= tolerance) {
			t.Errorf("%s: got %g, want %g", what, got, want)
		}
	}
	p := predict(1, 1, 1, 2000, 1000)
	near("bytes to the leader, two followers and a group", p.NetworkBytes, 4*2e6, 0.1)
	near("requests of two producers to three brokers", p.ProduceRequests, 2*3*10, 0.1)
	near("cores with half a core", predict(1, 0.5, 1, 2000, 1000).Cores, p.Cores, 0.25)
	near("cores at half the speed", predict(1, 0.5, 0.5, 2000, 1000).Cores, 2*p.Cores, 0.25)
	if !p.KeepsUp || p.ProduceMillis < 2 || p.ProduceMillis > 20 || predict(1, 0.01, 0.01, 4000, 1000).KeepsUp {
		t.Errorf("got %+v, or a hundredth of a core keeps up", p)
	}
	long, short := predict(8, 1, 1, 50_000, 32), predict(8, 1, 1, 170_000, 32)
	near("bytes in 2 s against 10 s", short.NetworkBytes, 3.4*long.NetworkBytes, 0.1)
	near("requests in 2 s against 10 s", short.ProduceRequests, long.ProduceRequests, 0.1)
	if !short.KeepsUp || short.Cores < long.Cores || short.Cores > 3.4*long.Cores {
		t.Errorf("in 2 s: %+v; in 10 s: %+v", short, long)
	}
}

// Goal: a prediction counts the cores that the real broker would use, whatever speed a fit has given to the simulated cores.
func TestPredictedCores(t *testing.T) {
	use := reports.ResourceUse{Resource: reports.ResourceCores, Node: "broker-1", UsedPercent: 25}
	aQuarterBusy := func(*spec.Scenario, runner.Options) (*runner.Outcome, error) {
		healthy := reports.Headroom{Phase: reports.HeadroomHealthy, Resources: []reports.ResourceUse{use}}
		return &runner.Outcome{Result: &reports.Result{Headroom: []reports.Headroom{healthy}}}, nil
	}
	for _, c := range []struct {
		name             string
		cpuSpeed, fitted float64
		rate             int
		want             float64
	}{
		{"eight cores", 1, 1, 2000, 2},
		{"eight half cores", 0.5, 1, 2000, 1},
		{"eight cores that a fit has slowed down", 0.5, 0.5, 2000, 2},
		{"a load that lasts half of the measured time", 1, 1, 100_000, 4},
	} {
		s, err := spec.Load(fmt.Appendf(nil, loaded, 8, c.cpuSpeed, c.rate, 100), "loaded.yaml")
		if err != nil {
			t.Fatal(err)
		}
		p, err := Predict(t.Context(), s, c.fitted, aQuarterBusy)
		if err != nil || p.Cores != c.want {
			t.Errorf("%s: got %g cores, want %g: %v", c.name, p.Cores, c.want, err)
		}
	}
}

// Goal: a load that would take too long is refused, and not scaled.
func TestPredictRefusesHugeLoads(t *testing.T) {
	for _, load := range [][2]int{{2_000_001, 32}, {10_001, 100_000}} {
		s, err := spec.Load(fmt.Appendf(nil, loaded, 8, 1.0, load[0], load[1]), "loaded.yaml")
		if err == nil {
			_, err = Predict(t.Context(), s, 1, nil)
		}
		if !strings.Contains(fmt.Sprint(err), "not simulated at full size") {
			t.Errorf("%v: %v", load, err)
		}
	}
}
