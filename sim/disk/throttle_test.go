package disk

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
)

func near(got, want time.Duration) bool { return (got - want).Abs() <= want/50 }

// write appends count blocks to a file, perhaps with a sync after each, and returns the time for
// all of them and for the slowest.
func (r *driver) write(count, bytes int, sync bool) (all, longest time.Duration) {
	file, block, start := r.file("log"), strings.Repeat("x", bytes), r.now
	for range count {
		before := r.now
		r.do(edge.DiskOp{Kind: edge.OpWrite, File: file, Offset: r.d.lookup("log").size, Data: data(block)})
		if sync {
			r.do(edge.DiskOp{Kind: edge.OpSync, File: file})
		}
		longest = max(longest, r.now.Sub(before))
	}
	return r.now.Sub(start), longest
}

// Goal: the lower of the configured and the throttled limit decides, and large transfers count as
// several operations.
func TestLimitsOfTheDevice(t *testing.T) {
	for _, c := range []struct {
		name     string
		iops     int64
		throttle Throttle
		bytes    int
		want     time.Duration
	}{
		{name: "IOPS", iops: 100, bytes: 100, want: 100 * time.Millisecond},
		{name: "four operations each", iops: 10, bytes: 1 << 20, want: 4 * time.Second},
		{name: "throttled IOPS", iops: 100, throttle: Throttle{OperationsPerSecond: 10}, bytes: 100, want: time.Second},
		{name: "a throttle above the limit", iops: 100, throttle: Throttle{OperationsPerSecond: 1000}, bytes: 100, want: 100 * time.Millisecond},
		{name: "throttled bandwidth", throttle: Throttle{BytesPerMilli: 1000}, bytes: 100_000, want: time.Second},
	} {
		cfg := constant()
		cfg.OperationsPerSecond = c.iops
		r := newDriver(cfg, 1)
		r.d.SetThrottle(0, c.throttle)
		if took, _ := r.write(10, c.bytes, true); !near(took, c.want) {
			t.Errorf("%s: ten synced writes took %v, want %v", c.name, took, c.want)
		}
		if slowed, want := r.d.Stats().Throttled > 0, strings.HasPrefix(c.name, "throttled"); slowed != want {
			t.Errorf("%s: throttled is %v, want %v", c.name, slowed, want)
		}
	}
}

// Goal: a throttle that begins or ends changes the speed of the transfer in progress.
func TestThrottleAppliesToQueuedWork(t *testing.T) {
	fast, slow := Throttle{BytesPerMilli: 1000}, Throttle{BytesPerMilli: 100}
	for _, c := range []struct {
		from, to Throttle
		want     time.Duration
	}{
		{fast, slow, 5500 * time.Millisecond}, // half is done, and the rest takes ten times as long
		{slow, fast, 1450 * time.Millisecond},
	} {
		r := newDriver(constant(), 1)
		r.d.SetThrottle(0, c.from)
		r.write(1, 1_000_000, false)
		r.submit(edge.DiskOp{Kind: edge.OpSync, File: r.file("log")})
		r.d.SetThrottle(r.now.Add(500*time.Millisecond), c.to)
		if r.drain(nil); !near(time.Duration(r.now), c.want) {
			t.Errorf("from %v to %v: the sync ended after %v, want %v", c.from, c.to, time.Duration(r.now), c.want)
		}
	}
}

// Goal: above the dirty limit writers go at the pace of the device, without long stalls.
func TestDirtyLimitPacesWriters(t *testing.T) {
	cfg := constant()
	cfg.BytesPerMilli, cfg.DirtyBytesMax = 1000, 2_000_000
	r := newDriver(cfg, 1)
	if took, _ := r.write(200, 10_000, false); took > 10*time.Millisecond {
		t.Errorf("writes up to the limit took %v", took)
	}
	if took, longest := r.write(800, 10_000, false); !near(took, 8*time.Second) || longest > 30*time.Millisecond {
		t.Errorf("8 MB at 1 MB/s took %v, and the slowest write %v", took, longest)
	}
}
