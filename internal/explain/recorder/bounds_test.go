package recorder

// Goal: what is recorded stays bounded however long a run lasts, and keeps what matters.

import (
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/netsim"
)

func TestTrackKeepsTheLongestStallWhole(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var track Track
		var longest history.Span
		now := history.Origin
		for _, samples := range rapid.SliceOfN(rapid.IntRange(6, 60), 1, 50).Draw(t, "stalls") {
			since := now
			for range samples {
				step := history.Span{From: now, To: now.Add(stepWaiting)}
				now = step.To
				track.observe(nil, since, step, sample{Wait: waitOn(NodeDown, netsim.HostID(int(now/1e6)%7))})
			}
			if stall := (history.Span{From: since, To: now}); stall.Length() > longest.Length() {
				longest = stall
			}
			now = now.Add(time.Second)
		}
		track.close()
		sum := time.Duration(0)
		for _, p := range track.Within(longest) {
			sum += p.Time
		}
		if n := len(track.Episodes()); n > episodesMax || (sum-longest.Length()).Abs() > time.Microsecond {
			t.Fatalf("%d episodes; the parts of a stall of %v add up to %v", n, longest.Length(), sum)
		}
	})
}

func TestSeriesKeepsItsMeanWhenItIsThinned(t *testing.T) {
	var s Series
	busy, now := time.Duration(0), history.Origin
	for second := range 24 * 3600 {
		span := history.Span{From: now, To: now.Add(time.Second)}
		if now = span.To; second >= 12*3600 {
			busy += time.Second / 2
		}
		s.addBusy(span, busy)
	}
	late := history.Span{From: history.Origin.Add(13 * time.Hour), To: history.Origin.Add(23 * time.Hour)}
	if len(s.Shares) > pointsMax || s.Shares[0] != 0 || math.Abs(s.Mean(late)-0.5) > 0.001 {
		t.Errorf("%d points of %v, the first %v, the later ones %v", len(s.Shares), s.Step, s.Shares[0], s.Mean(late))
	}
}

func TestFullProfileStillTakesLongWaits(t *testing.T) {
	p, step := Profile{index: map[RowKey]int32{}}, history.Span{From: history.Origin, To: history.Origin.Add(stepWaiting)}
	for i := range int32(2 * rowsMax) {
		p.add(RowKey{Wait: waitOn(Latency, 0), Entry: i}, step, sample{due: step.To})
	}
	p.add(RowKey{Wait: waitOn(LeaderUnfenced, 0)}, step, sample{due: step.To.Add(-time.Second)})
	last := &p.Rows[len(p.Rows)-1]
	if waited, samples := last.Between(time.Second/2, time.Minute); len(p.Rows) > rowsMax || last.Reason != LeaderUnfenced || samples != 1 || waited == 0 {
		t.Errorf("%d rows, the last: %+v", len(p.Rows), last)
	}
}

func TestHostKeepsItsNewestEvents(t *testing.T) {
	var h Host
	for i := range clock.Instant(10 * eventsMax) {
		h.add(Event{At: i, Kind: Killed})
	}
	if e, _ := h.Last(clock.Never, Killed); len(h.Events) > eventsMax || !h.Truncated || e.At != 10*eventsMax-1 {
		t.Errorf("%d events, the last at %v", len(h.Events), e.At)
	}
}
