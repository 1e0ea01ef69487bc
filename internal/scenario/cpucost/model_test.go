package cpucost

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/sim"
)

// step is an event with its work. An event with a frame also has the frame's response or request.
type step struct {
	event edge.Event
	bytes int
	work  edge.Work
}

// timeOn returns how long the step takes on one core.
func (s step) timeOn(m *Meter, model Model) time.Duration {
	p := sim.Processors{SpeedPPM: 1_000_000}
	NewBrokerAdapter(m, model, &p)
	t, frames := p.Meter.Step(&s.event, s.bytes, &edge.Effects{Work: s.work}).Total(), p.Own
	if s.event.Inbound {
		frames = p.Served
	}
	if s.event.Kind == edge.EventFrame {
		t += frames.Read + frames.ReadKiB*time.Duration(s.bytes>>10) + frames.Handle
		t += frames.Write + frames.WritePartition*time.Duration(s.work.Reads)
	}
	return t * 1_000_000 / time.Duration(p.SpeedPPM)
}

var (
	request  = edge.Event{Kind: edge.EventFrame, Inbound: true}
	response = edge.Event{Kind: edge.EventFrame}
)

// Goal: however the path divides the work of a request, all measured terms are charged once.
func TestStepsAddUpToTheMeasuredTerms(t *testing.T) {
	c := Measured()
	for name, x := range map[string]struct {
		step
		terms map[Term]time.Duration
	}{
		"a produce request": {
			step{request, 5 << 10, edge.Work{Appends: 2, Records: 7, AppendedBytes: 5 << 10}},
			map[Term]time.Duration{Request: 1, Append: 2, Record: 7, KiBIn: 5},
		},
		"a fetch": {
			step{request, 0, edge.Work{Fetches: 1, Watched: 9, Woken: 8, Reads: 2}},
			map[Term]time.Duration{Request: 1, Fetch: 1, Watched: 9, Woken: 8, Read: 2},
		},
		"a follower's copy": {
			step{response, 5 << 10, edge.Work{Copies: 3, Followed: 9}},
			map[Term]time.Duration{FollowerFetch: 1, FollowerWatched: 9, Copy: 3, KiBCopied: 5},
		},
	} {
		var want time.Duration
		for term, count := range x.terms {
			want += count * c[term].Total()
		}
		if got := x.timeOn(NewMeter(c, MeasuredPath(), false), FullSize); (got - want).Abs() > want/1000 {
			t.Errorf("%s takes %v, want %v", name, got, want)
		}
	}
}

// Goal: on a model's slower cores a step takes as long as the work of the full size that it stands for.
func TestModelChargesWhatAStepStandsFor(t *testing.T) {
	const scale, batches, fetches = 50, 10, 4
	meter, model := NewMeter(Measured(), MeasuredPath(), true), Model{Scale: scale, Batches: batches, Fetches: fetches, Reads: fetches}
	answered := edge.Work{Fetches: 1, Watched: 9, Woken: 9, Reads: 2, Answers: 1, AnswersWatched: 9}
	for name, c := range map[string]struct {
		step
		standsFor time.Duration
	}{
		"a heartbeat":          {step{event: request}, 1},
		"a connection":         {step{event: edge.Event{Kind: edge.EventConnOpened}}, 1},
		"an idle fetch":        {step{event: request, work: edge.Work{Fetches: 1, Watched: 9, Woken: 9}}, 1},
		"a fetch with records": {step{event: request, work: answered}, fetches},
		"a produce request":    {step{event: request, work: edge.Work{Appends: 3}}, batches},
		"a follower's copy":    {step{event: response, work: edge.Work{Copies: 3, Followed: 9}}, fetches},
		"bytes from a disk":    {step{event: edge.Event{Kind: edge.EventDisk}, bytes: 1 << 20}, scale},
	} {
		if got, want := c.timeOn(meter, model), c.standsFor*c.timeOn(meter, FullSize); (got - want).Abs() > want/100 {
			t.Errorf("%s takes %v, want %v", name, got, want)
		}
	}
}

// Goal: a scale model collects its garbage as often as the full size, and a slower processor pauses for longer.
func TestHeapOfAModel(t *testing.T) {
	p := Path{YoungShare: 0.5, Pauses: []time.Duration{time.Millisecond}}
	p.Allocated = map[Term]int64{Request: 1, KiBIn: 1, Append: 1, Record: 1, Fetch: 3, Watched: 1, Woken: 2, Read: 1, Copy: 1}
	h := p.Heap(JVM{HeapBytes: 1000, Cores: 2, Speed: 0.5}, Model{Scale: 50, Batches: 10, Fetches: 4, Reads: 7})
	got := [...]int64{h.YoungBytes, h.Frame, h.KiB, h.Append, h.Record, h.Fetch, h.Watched, h.Woken, h.Read, h.Copy}
	if got != [...]int64{500, 4, 50, 10, 50, 12, 4, 8, 7, 7} || h.Pause.Quantiles[0] != 2*time.Millisecond {
		t.Error(got)
	}
}

// Goal: the cores share the parallel part of a pause, up to G1's eight threads.
func TestPauseFollowsTheCores(t *testing.T) {
	p := Path{Pauses: []time.Duration{16 * time.Millisecond}, ParallelShare: 0.75, PauseThreads: 2}
	for cores, want := range map[int64]time.Duration{1: 28, 2: 16, 4: 10, 8: 7, 48: 7} {
		if got := p.Heap(JVM{Cores: cores, Speed: 1}, FullSize).Pause.Quantiles[0]; got != want*time.Millisecond {
			t.Errorf("%d cores pause for %v", cores, got)
		}
	}
}

// Goal: a client's requests, partitions and records each cost what they stand for, on its own core.
func TestCostOfAClient(t *testing.T) {
	got := (&Client{Request: 200, Partition: 30, Record: 4, KiB: 6}).Adapter(2, 50, 10, 4).Light
	want := sim.Cost{Frame: 500, Send: 500, Partition: 60, Record: 100, KiB: 150}
	if got != want || !new(Client).Adapter(1, 1, 1, 1).Light.Delays {
		t.Errorf("%+v", got)
	}
}

// Goal: all the collector's threads copy the entries of waiting fetches, in the time that the shortest pause leaves of the goal.
func TestWatchersFollowTheCores(t *testing.T) {
	p := Path{Pauses: []time.Duration{4 * time.Millisecond, time.Second}, PauseThreads: 2, WatcherCopy: 400}
	heap := p.Heap(JVM{HeapBytes: 1000, Cores: 8, Speed: 0.5}, Model{Fetches: 2.5, Reads: 4})
	if want := (sim.Watchers{Copy: 200, Room: 12 * time.Millisecond, FetchPermille: 2500, ReadPermille: 4000}); heap.Watchers != want {
		t.Errorf("%+v", heap.Watchers)
	}
	if heap.YoungBytesMin != 50 {
		t.Error(heap.YoungBytesMin)
	}
}
