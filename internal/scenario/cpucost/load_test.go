package cpucost

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/sim"
)

// Goal: a curve is straight between its points, and promises no gain outside them.
func TestCurve(t *testing.T) {
	curve := Curve{{Use: 200, Time: 1000}, {Use: 400, Time: 600}, {Use: 800, Time: 500}}
	for use, want := range map[int64]int64{0: 1000, 200: 1000, 250: 900, 400: 600, 600: 550, 800: 500, 1000: 500} {
		if got := curve.At(use); got != want {
			t.Errorf("at %d the time is %d, want %d", use, got, want)
		}
	}
	if got := Curve(nil).At(whole); got != whole {
		t.Errorf("without points the time is %d", got)
	}
}

// Goal: a busy broker saves on requests and partitions, as a leader and as a follower by their own curves. It saves nothing on bytes
// and records, and the savings end with the load.
func TestBusyBroker(t *testing.T) {
	c, path := Measured(), *MeasuredPath()
	path.BusyBroker, path.BusyFollower = Curve{{Use: 0, Time: whole}, {Use: 1, Time: 500}}, Curve{{Use: 0, Time: whole}, {Use: 1, Time: 250}}
	light := NewMeter(c, &path, false)
	busy := light.Saturated()
	of := func(term Term) time.Duration { return c[term].Total() }
	for name, x := range map[string]struct {
		step
		want time.Duration
	}{
		"a produce request": {
			step{request, 5 << 10, edge.Work{Appends: 2, Records: 700, AppendedBytes: 5 << 10}},
			(of(Request)+2*of(Append))/2 + 700*of(Record) + 5*of(KiBIn),
		},
		"a fetch": {
			step{request, 0, edge.Work{Fetches: 1, Watched: 9, Woken: 8, Reads: 2}},
			(of(Request) + of(Fetch) + 9*of(Watched) + 8*of(Woken) + 2*of(Read)) / 2,
		},
		"a follower's copy": {
			step{response, 5 << 10, edge.Work{Copies: 3, Followed: 9}},
			(of(FollowerFetch)+9*of(FollowerWatched)+3*of(Copy))/4 + 5*of(KiBCopied),
		},
	} {
		if got := x.timeOn(&busy, FullSize); (got - x.want).Abs() > x.want/1000 {
			t.Errorf("%s takes %v, want %v", name, got, x.want)
		}
	}
	cfg := sim.HostConfig{Processors: &sim.Processors{}}
	adapter := NewBrokerAdapter(light, FullSize, cfg.Processors)
	if adapter.Adapt(whole, &cfg); cfg.Processors.Served != busy.Served || cfg.Processors.Own != busy.Own {
		t.Errorf("under load: %+v", cfg.Processors)
	}
	if adapter.Adapt(0, &cfg); cfg.Processors.Served != light.Served {
		t.Errorf("after the load: %+v", cfg.Processors)
	}
}

// Goal: a busy client saves on requests and partitions only.
func TestBusyClient(t *testing.T) {
	client := Client{Request: 200, Partition: 30, Record: 4, KiB: 6, Busy: Curve{{Use: 100, Time: whole}, {Use: 300, Time: 500}}}
	var cfg sim.HostConfig
	client.Adapter(1, 1, 1, 1).Adapt(300, &cfg)
	if want := (sim.Cost{Frame: 50, Send: 50, Partition: 15, Record: 4, KiB: 6, Delays: true}); cfg.Cost != want {
		t.Errorf("%+v", cfg.Cost)
	}
}

// Goal: known partitions lengthen each request, and a socket is drained after the median wake-up and one read.
func TestKnownPartitionsAndDrainTime(t *testing.T) {
	if got := (Client{Request: 100, Known: 3}).Knowing(50).Request; got != 250 {
		t.Errorf("a request takes %d", got)
	}
	if got := (&Path{Handoffs: []time.Duration{1, 20, 900}}).DrainTime(10, 2); got != 20+64*10/2 {
		t.Errorf("draining takes %d", got)
	}
}
