package metric

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

func atSecond(n int) clock.Instant { return clock.Instant(time.Duration(n) * time.Second) }

// stoppedClock is always at one instant.
type stoppedClock clock.Instant

func (c stoppedClock) Now() clock.Instant { return clock.Instant(c) }
func (stoppedClock) Event() uint64        { return 0 }

// Goal: a throughput is divided by the time in which its clients ran. Only a producer that has had all its records acknowledged ends early.
func TestThroughput(t *testing.T) {
	ran := func(from, to, lastResponse int, isCounted bool) *history.Clients {
		c := &history.Clients{From: atSecond(from), To: atSecond(to), LastResponse: atSecond(lastResponse), IsCounted: isCounted}
		c.Bytes[phase.Before] = 600
		return c
	}
	for name, c := range map[string]struct {
		clients []*history.Clients
		acked   int64
		want    int64
	}{
		"at a rate":                 {[]*history.Clients{ran(1, 11, 3, false)}, 10, 60},
		"beyond the run's end":      {[]*history.Clients{ran(0, 99, 3, false)}, 10, 30},
		"done early":                {[]*history.Clients{ran(1, 11, 3, true)}, 10, 300},
		"with a record left":        {[]*history.Clients{ran(1, 11, 3, true)}, 9, 60},
		"without a response":        {[]*history.Clients{ran(1, 11, 1, true)}, 10, 60},
		"one after another":         {[]*history.Clients{ran(5, 13, 0, false), ran(1, 5, 0, false)}, 10, 100},
		"one within another's time": {[]*history.Clients{ran(1, 13, 0, false), ran(4, 5, 0, false)}, 10, 100},
	} {
		h := &history.History{Faults: &history.Faults{}, Counts: history.Counts{Offered: 10, Acked: c.acked}}
		h.Clock = stoppedClock(atSecond(20))
		if got := (&query{History: h, period: history.Outside}).throughput(c.clients); got != known(c.want) {
			t.Errorf("%s: %+v, want %d", name, got, c.want)
		}
	}
}

// Goal: the latency has recovered in a second that has acknowledgements, with at most twice the p99 from before the fault.
func TestLatencyHasRecovered(t *testing.T) {
	h := &history.History{Produce: history.NewLatency()}
	h.Produce.Record(phase.Before, 10*time.Millisecond, 100)
	s, before := &Sampler{history: h}, h.Produce.Sum(phase.Before).Quantiles().P99
	r := NewRecovery(spec.Recovery{Name: produceLatency})
	for _, c := range []struct {
		second reports.SeriesPoint
		want   bool
	}{
		{reports.SeriesPoint{Acked: 1, ProduceP99: 2 * before}, true},
		{reports.SeriesPoint{Acked: 1, ProduceP99: 2.01 * before}, false},
		{reports.SeriesPoint{}, false},
	} {
		if got := s.holds(&r, Health{}, &c.second); got != c.want {
			t.Errorf("%+v: %t", c.second, got)
		}
	}
}
