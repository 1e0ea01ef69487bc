//go:build unix

package runner

import (
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func liveHeap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

// BenchmarkRecording runs the same simulation with and without the recorder, and reports the ratio of their CPU times
// and the memory that the recording holds at the end. The two runs take turns every virtual second, so that a busy
// machine slows both alike.
func BenchmarkRecording(b *testing.B) {
	for _, c := range []struct {
		name     string
		scenario *spec.Scenario
	}{
		{"small", troubled(b, 12, 500, "1m")},
		{"3000-partitions", troubled(b, 3000, 2000, "20s")},
		{"2-hours", troubled(b, 6, 2, "2h")},
	} {
		b.Run(c.name, func(b *testing.B) {
			var spent [2]time.Duration
			var held float64
			for b.Loop() {
				runs := interleave(b, c.scenario, &spent)
				held = liveHeap()
				*runs[0].recorder = *runs[1].recorder // which is empty
				held -= liveHeap()
				runtime.KeepAlive(runs)
			}
			b.ReportMetric(float64(spent[0])/float64(spent[1]), "cpu-ratio")
			b.ReportMetric(held/1e6, "MB-held")
		})
	}
}

// interleave adds the CPU times of a run with the recorder and of one without to spent.
func interleave(b *testing.B, s *spec.Scenario, spent *[2]time.Duration) (runs [2]*run) {
	timed := func(i int, work func(*run)) {
		before := cpuTime(b)
		work(runs[i])
		spent[i] += cpuTime(b) - before
	}
	for i := range runs {
		var err error
		if runs[i], err = newRun(s, Options{Seed: 1, unrecorded: i == 1}); err != nil {
			b.Fatal(err)
		}
	}
	for second := range int((spec.WarmUp + s.Duration) / time.Second) {
		for turn := range runs {
			timed((second+turn)%2, func(r *run) { r.until(r.World.Now().Add(time.Second)) })
		}
	}
	for i := range runs {
		timed(i, func(r *run) { r.outcome() })
	}
	return runs
}
