package runner

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: where capacity decides, a 1/20 model is within 25 % of the full run in unavailability, ISR
// recovery and lag recovery. Recoveries are sampled once a second, so a second of difference is none.
func BenchmarkScaleModels(b *testing.B) {
	files, _ := filepath.Glob("../testdata/scale/*.yaml")
	if len(files) < 3 {
		b.Fatalf("%d scenarios", len(files))
	}
	for _, file := range files {
		b.Run(filepath.Base(file), func(b *testing.B) {
			full, model := runAtScale(b, file, 1), runAtScale(b, file, 20)
			for i, name := range []string{"unavailability", "isr-recovery", "lag-recovery"} {
				b.ReportMetric(full[i], name+"-s")
				b.ReportMetric(model[i], name+"-model-s")
				if full[i] < 0 || model[i] < 0 || math.Abs(model[i]-full[i]) > max(full[i]/4, 1) {
					b.Errorf("%s is %.1f s in the model and %.1f s at full size", name, model[i], full[i])
				}
			}
		})
	}
}

// runAtScale returns the longest unavailability, and the times from the heal until all replicas are in sync and the lag is back.
func runAtScale(b *testing.B, file string, scale spec.Scale) (seconds [3]float64) {
	text, err := os.ReadFile(file)
	if err != nil {
		b.Fatal(err)
	}
	s, err := spec.Load(text, file)
	if err != nil {
		b.Fatal(err)
	}
	s.Scale = scale
	s.Expect.AfterHeal = []spec.Recovery{{Name: "in_sync_replicas", Reach: 1_000_000, ReachText: "100%", Within: s.Duration}}
	out, err := Run(s, Options{Seed: 1})
	if err != nil || out.Result.Verdict != reports.Pass {
		b.Fatalf("%v\n%s", err, reports.Text(out.Result, false))
	}
	r := out.Result
	for _, u := range r.Unavailability {
		seconds[0] = max(seconds[0], u.LongestSeconds)
	}
	isr, err := time.ParseDuration(strings.TrimPrefix(r.Thresholds[0].Measured, "after "))
	if err != nil {
		b.Fatal(err)
	}
	seconds[1], seconds[2] = isr.Seconds(), r.LagRecoverySeconds
	return seconds
}
