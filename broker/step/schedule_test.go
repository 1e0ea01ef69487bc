package step

import (
	"math"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Goal: with Kafka's rule a task runs on a grid that begins with the process, whenever it
// is armed; with ours it runs one delay after it is armed.
func TestNextRun(t *testing.T) {
	const s = time.Second
	boot := clock.Instant(100 * s)
	fresh, old := Schedule{FixedRate: true, Boot: boot}, Schedule{FixedRate: true, Boot: boot, Uptime: 1000*time.Hour + 7*s}
	for _, test := range []struct {
		name     string
		schedule Schedule
		task     Task
		armed    time.Duration // after the boot
		want     clock.Instant
	}{
		{"ours", Schedule{}, Every(10 * s), 13 * s, boot.Add(23 * s)},
		{"before the first run", fresh, Task{30 * s, 10 * s}, 13 * s, boot.Add(30 * s)},
		{"between two runs", fresh, Every(10 * s), 13 * s, boot.Add(20 * s)},
		{"armed by its own run", fresh, Every(10 * s), 20 * s, boot.Add(30 * s)},
		{"long-running", old, Every(10 * s), 0, boot.Add(3 * s)},
		{"once, long ago", old, Task{30 * s, 0}, 0, clock.Never},
		{"the longest period", old, Task{30 * s, math.MaxInt64}, 0, clock.Never},
		{"the longest delay", old, Every(math.MaxInt64), 0, clock.Never},
	} {
		c := Context{Now: boot.Add(test.armed), Schedule: test.schedule}
		if got := c.NextRun(test.task); got != test.want {
			t.Errorf("%s: runs at %v, want %v", test.name, got, test.want)
		}
	}
}
