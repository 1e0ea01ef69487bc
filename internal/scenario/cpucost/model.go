package cpucost

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/sim"
)

// Model is how a scale model differs from the full size. Its cores are Scale times slower, which is right for bytes and records.
// Requests without records are as many as at full size. The others stand for several, but fewer than Scale.
type Model struct {
	Scale float64
	// These are for how many of the full size a produced batch, a fetch with records and a partition in its response stand.
	Batches, Fetches, Reads float64
}

// FullSize is no scale model.
var FullSize = Model{Scale: 1, Batches: 1, Fetches: 1, Reads: 1}

// modelMeter charges each request as one, and the rest once it is known to carry records.
type modelMeter struct {
	Meter
	restOfProduce, restOfFetch, restOfWatched sim.CPUTime
	restOfResponse                            time.Duration
}

// scale turns the Meter, which is that of the full size, into that of a scale model.
func (s *modelMeter) scale(model Model) {
	full := s.Meter
	standingFor := func(count float64, t sim.CPUTime) sim.CPUTime { return times(t, count/model.Scale) }
	s.restOfProduce = standingFor(model.Batches-1, full.Exchange(true))
	s.restOfFetch = standingFor(model.Fetches-1, full.Exchange(true))
	s.restOfWatched = standingFor(model.Fetches-1, full.watched)
	s.restOfResponse = standingFor(model.Fetches-1, full.Exchange(false)).Total()
	add(&s.restOfFetch, standingFor(model.Fetches-1, full.fetch), 1)
	add(&s.restOfWatched, standingFor(model.Fetches-1, full.woken), 1)
	for _, c := range [...]*sim.FrameCost{&s.Served, &s.Own} {
		c.Read, c.Handle, c.Write = scaled(c.Read, 1/model.Scale), scaled(c.Handle, 1/model.Scale), scaled(c.Write, 1/model.Scale)
		c.WritePartition = scaled(c.WritePartition, model.Reads/model.Scale)
	}
	s.connection, s.fetch = standingFor(1, full.connection), standingFor(1, full.fetch)
	s.watched, s.woken = standingFor(1, full.watched), standingFor(1, full.woken)
	s.followed = scaled(full.followed, model.Fetches/model.Scale)
	s.append = standingFor(model.Batches, full.append)
	s.read, s.copy = standingFor(model.Reads, full.read), scaled(full.copy, model.Reads/model.Scale)
}

// Step implements sim.Meter. Any response to a broker's own request counts as that of a fetch with records.
func (s *modelMeter) Step(ev *edge.Event, received int, e *edge.Effects) sim.CPUTime {
	t, w := s.Meter.Step(ev, received, e), &e.Work
	switch {
	case ev.Kind != edge.EventFrame:
	case !ev.Inbound:
		t.Other += s.restOfResponse
	case w.Appends > 0:
		add(&t, s.restOfProduce, 1)
	}
	add(&t, s.restOfFetch, w.Answers)
	add(&t, s.restOfWatched, w.AnswersWatched)
	return t
}

func times(t sim.CPUTime, factor float64) sim.CPUTime {
	return sim.CPUTime{Network: scaled(t.Network, factor), IO: scaled(t.IO, factor), Other: scaled(t.Other, factor)}
}

// JVM is a broker's process.
type JVM struct {
	HeapBytes int64
	// Cores are physical. What the collector gains from a second thread on a core was not measured, and does not count.
	Cores int64
	// Speed is that of a core. 1 is the usual speed.
	Speed float64
}

const (
	// collectorThreadsMax is the number of cores up to which G1 has a thread for each. Further threads gain less, and do not count.
	collectorThreadsMax = 8
	// youngShareMin is G1's default of G1NewSizePercent.
	youngShareMin = 0.05
	// pauseGoal is the MaxGCPauseMillis of kafka-run-class.sh.
	pauseGoal = 20 * time.Millisecond
)

// Heap returns the garbage collection of a JVM.
func (p *Path) Heap(jvm JVM, model Model) *sim.Heap {
	threads := float64(min(jvm.Cores, collectorThreadsMax))
	pauseFactor := (1 - p.ParallelShare + p.ParallelShare*float64(p.PauseThreads)/threads) / jvm.Speed
	allocated := func(term Term, count float64) int64 { return int64(float64(p.Allocated[term]) * count) }
	heap := &sim.Heap{
		YoungBytes: max(int64(float64(jvm.HeapBytes)*p.YoungShare), 1), YoungBytesMin: int64(float64(jvm.HeapBytes) * youngShareMin),
		Frame: allocated(Request, model.Fetches), KiB: allocated(KiBIn, model.Scale),
		Append: allocated(Append, model.Batches), Record: allocated(Record, model.Scale),
		Fetch: allocated(Fetch, model.Fetches), Watched: allocated(Watched, model.Fetches), Woken: allocated(Woken, model.Fetches),
		Read: allocated(Read, model.Reads), Copy: allocated(Copy, model.Reads),
	}
	for _, pause := range p.Pauses {
		heap.Pause.Quantiles = append(heap.Pause.Quantiles, scaled(pause, pauseFactor))
	}
	heap.Watchers = sim.Watchers{
		Copy: scaled(p.WatcherCopy, float64(p.PauseThreads)/threads/jvm.Speed), Room: max(pauseGoal-heap.Pause.Quantiles[0], 0),
		FetchPermille: int64(1000 * model.Fetches), ReadPermille: int64(1000 * model.Reads),
	}
	return heap
}

// Adapter returns the time of a client's thread on a core of some speed. In a scale model, each of its requests stands for so many
// requests, and each partition in them for so many partitions. Their time would be too long a delay, so it only keeps the thread busy.
func (c *Client) Adapter(speed, scale, requests, partitions float64) *ClientAdapter {
	half := scaled(c.Request/2, requests/speed)
	return &ClientAdapter{Curve: c.Busy, Light: sim.Cost{
		Frame: half, Send: half, Partition: scaled(c.Partition, partitions/speed),
		Record: scaled(c.Record, scale/speed), KiB: scaled(c.KiB, scale/speed), Delays: scale == 1,
	}}
}
