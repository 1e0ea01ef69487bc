package sim

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// launching returns a world whose only server was killed and has just been launched again.
func launching(seed uint64) *World {
	cfg := echoWorld(seed, 1, 0, 0)
	cfg.Hosts[0].StartTime = StartTime{Min: 3 * time.Second, Max: 5 * time.Second}
	w := New(cfg)
	w.Run(clock.Instant(time.Second))
	w.Kill(0)
	w.Start(0, 0)
	w.Run(w.Now())
	return w
}

// Goal: every boot but the one at time zero takes the start time, which the seed varies.
func TestStartTime(t *testing.T) {
	least, most := time.Hour, time.Duration(0)
	for seed := range uint64(50) {
		w := launching(seed)
		if w.Boots(0) != 1 || !w.Launching(0) || w.State(0) != Exited {
			t.Fatalf("seed %d: %d boots, %v, launching %v", seed, w.Boots(0), w.State(0), w.Launching(0))
		}
		w.Start(0, 0) // does not shorten it
		for w.State(0) != Running {
			w.StepOne()
		}
		took := w.Now().Sub(w.StartedAt(0))
		least, most = min(least, took), max(most, took)
	}
	if least < 3*time.Second || least > 3300*time.Millisecond || most > 5*time.Second || most < 4700*time.Millisecond {
		t.Errorf("starts took %v to %v, want about 3s to 5s", least, most)
	}
}

// Goal: a process that is still starting can be stopped like any other.
func TestStopWhileLaunching(t *testing.T) {
	for _, c := range []struct {
		name  string
		stop  func(*World)
		boots int
	}{
		{"kill", func(w *World) { w.Kill(0) }, 1},
		{"power loss", func(w *World) { w.PowerLoss(0) }, 1},
		{"shutdown", func(w *World) { w.Shutdown(0, 0) }, 1},
		{"restart", func(w *World) { w.Shutdown(0, 10*time.Second) }, 2},
	} {
		w := launching(1)
		c.stop(w)
		if w.Run(clock.Instant(13 * time.Second)); w.Boots(0) != 1 {
			t.Errorf("%s: the stopped launch has booted", c.name)
		}
		if w.Run(clock.Instant(time.Minute)); w.Boots(0) != c.boots {
			t.Errorf("%s: %d boots, want %d", c.name, w.Boots(0), c.boots)
		}
	}
}
