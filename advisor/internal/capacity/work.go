package capacity

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/keepup"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Work such as a rebuild takes hours. Its time is in proportion to its data, so a run does all of the work on a small part of the data,
// and the rest is projected at the rate of that run. Unlike a window at the start of the work, such a run has the end too, when few
// partitions are left and the others are back in the ISR. The page cache shrinks with the data: otherwise it would hold all old
// records, and absorb all writes.

// The lengths of the work in a run, in seconds.
const (
	// The data is chosen so that the work takes workSeconds. Work that takes less than workSecondsMin is repeated with more data.
	workSeconds, workSecondsMin = 30, 15
	// After rateSeconds the rate is known well enough to repeat work that would outlast workSecondsMax with less data.
	rateSeconds, workSecondsMax = 15, 100
	// hopelessSeconds of work that gains nothing, or leaves the clients ever further behind, end a run.
	hopelessSeconds = 45
	// wholeSecondsMax bounds work that is not shortened.
	wholeSecondsMax = 1800
	// After attemptsMax runs, work is repeated only if every run has been too short. Each such repeat has at least twice the data.
	attemptsMax = 3
)

// work is a rebuild, a backfill, a reassignment or a backlog of uploads. Its amounts are bytes at full size.
type work struct {
	// bytes is the old data.
	bytes float64
	// inflow is what the load adds to the work in a second, and gainMax an estimate of the most that the work can gain on the load.
	inflow, gainMax float64
	// gainUsual chooses the data of the first run, if it is above half of gainMax.
	gainUsual float64
	// bytesMin is the least old data with which single fetches do not decide the rate.
	bytesMin float64
	// prepare returns a run with a share of the old data, whose work gains about so many bytes a second and lasts at most some seconds.
	prepare func(share, gain float64, seconds int) (setup, error)
	// from is the second in which the work begins.
	from int
	// left is the work that remains in a second. It is 0 once the work is done.
	left func(x *run, second int) float64
	// correct may be nil. It replaces a guess of bytes and inflow by what a run with a share of the old data has shown.
	correct func(x *run, share float64)
}

// progress is how the work has gone in one run.
type progress struct {
	// window is the middle of the work, in which it has gained so many bytes a second.
	window span
	gain   float64
	// done is the second in which the work has ended, or 0.
	done int
}

func (w *work) progress(x *run) (p progress) {
	const begun, nearlyDone = 0.9, 0.02
	end, most := x.now(), 0.0
	for second := w.from; second <= end; second++ {
		most = max(most, w.left(x, second))
		if second > w.from && w.left(x, second) == 0 {
			p.done, end = second, second
		}
	}
	p.window = span{w.from, end}
	if p.done == 0 { // the start is left out, in which the broker or the group joins
		p.window.from += (end - w.from) / 3
	} else {
		for p.window.from+1 < end && w.left(x, p.window.from+1) > begun*most {
			p.window.from++
		}
		p.window.from = min(p.window.from+1, end-1)
		for p.window.to-1 > p.window.from && w.left(x, p.window.to) < nearlyDone*most {
			p.window.to--
		}
	}
	if p.window.to > p.window.from {
		p.gain = (w.left(x, p.window.from) - w.left(x, p.window.to)) / p.window.seconds()
	}
	return p
}

// gains reports whether the work gains more than the noise of the load.
func (w *work) gains(p progress) bool { return p.done > 0 || p.gain > 0.01*w.inflow }

// attempt is the plan of one run.
type attempt struct {
	share, gain float64
	isLast      bool
}

// attemptRun is an attempt with its run, and with the work and the result as they were after that run.
type attemptRun struct {
	attempt attempt
	run     *run
	work    work
	result  Result
}

// isTooLong reports whether unfinished work should be repeated with less data. The records of the load cannot be left out.
func (w *work) isTooLong(x *run, t attempt) bool {
	p := w.progress(x)
	if t.isLast || p.done > 0 || !w.gains(p) {
		return false
	}
	const leavesTimeForTail = 0.6 // the last partitions go more slowly
	elapsed, remaining := float64(x.now()-w.from), w.left(x, x.now())/p.gain
	endsBeforeARepeat := remaining < workSeconds && elapsed+remaining/leavesTimeForTail < workSecondsMax
	return elapsed+remaining > leavesTimeForTail*workSecondsMax && !endsBeforeARepeat &&
		t.share*w.bytes > 1.5*max(p.gain*workSeconds, w.bytesMin)
}

func (w *work) proceeds(x *run, t attempt) bool {
	elapsed := x.now() - w.from
	if elapsed <= 0 {
		return true
	}
	p := w.progress(x)
	isFarBehind := x.medianDelay(x.last(5)) > x.calmDelay+2*keepup.DelayMax
	isHopeless := elapsed >= hopelessSeconds && (!w.gains(p) || isFarBehind && x.trend(p.window) > 0)
	return p.done == 0 && elapsed < workSecondsMax && !isHopeless && (elapsed < rateSeconds || !w.isTooLong(x, t))
}

// runWork fills in a result. It fails the drill if the clients do not keep up, and returns false if the work never ends.
func (a *assessor) runWork(r *Result, w *work, budget float64) (ends bool, err error) {
	t := attempt{gain: cmp.Or(a.Gain, max(w.gainUsual, w.gainMax/2))}
	var longer *attemptRun // the latest run that had too much data
	for number := 1; ; number++ {
		t.share, t.isLast = min(1, max(t.gain*workSeconds, w.bytesMin)/w.bytes), number >= attemptsMax || a.Whole
		x, err := a.runAttempt(r, w, &t, budget)
		if err != nil {
			return false, err
		}
		if w.correct != nil {
			w.correct(x, t.share)
		}
		p := w.progress(x)
		isShort := t.share < 1 && p.done > 0 && p.done-w.from < workSecondsMin
		isTooShort := isShort && (!t.isLast || longer == nil)
		switch {
		case w.isTooLong(x, t):
			longer = &attemptRun{attempt: t, run: x, work: *w, result: *r}
		case isTooShort:
		case isShort: // a quota lets a short burst through, so the unfinished run says more
			*r, *w = longer.result, longer.work
			w.judge(r, longer.run, longer.attempt)
			return true, nil
		case t.share < 1 && p.done > 0 && p.gain <= 0:
			return false, errors.New("the work in the run was too short to tell its rate")
		default:
			w.judge(r, x, t)
			return w.gains(p), nil
		}
		if isTooShort { // a few seconds tell only that the rate is at least so high
			p.gain = max(p.gain, 2*t.gain)
		}
		t.gain = p.gain
	}
}

func (a *assessor) runAttempt(r *Result, w *work, t *attempt, budget float64) (*run, error) {
	seconds, proceed := workSecondsMax, func(x *run) bool { return w.proceeds(x, *t) }
	if a.Whole {
		t.share, seconds = 1, wholeSecondsMax
		proceed = func(x *run) bool { return x.now() <= w.from || x.now() < w.from+seconds && w.left(x, x.now()) > 0 }
	}
	u, err := w.prepare(t.share, t.gain, seconds)
	if err != nil {
		return nil, err
	}
	u.proceed, u.purpose = proceed, fmt.Sprint(w.from, w.bytes, w.inflow, *t, a.Whole)
	u.scale = scaleFor(u.scenario, (MovedBytes(u.scenario)+2*min(w.gainMax, w.bytes/workSeconds))/max(budget, workModelBytes))
	x, err := a.simulate(r, u)
	if err == nil && x.now() <= w.from {
		return nil, errors.New("the run ended before its work began")
	}
	return x, err
}

func (w *work) judge(r *Result, x *run, t attempt) {
	p := w.progress(x)
	whole := span{w.from, cmp.Or(p.done, x.now())}
	x.measure(r, p.window)
	r.P99Millis = x.p99Millis(whole)
	r.Bytes, r.SimulatedSeconds, r.inflow = int64(w.bytes), whole.seconds(), w.inflow
	r.Projected = t.share < 1 || p.done == 0
	stretch := math.Inf(1)
	if w.gains(p) {
		r.BytesPerSecond, r.Seconds = math.Round(p.gain), r.SimulatedSeconds
		if r.Projected { // the old data that the run has left out, or has not reached
			r.Seconds += math.Round((w.bytes - w.simulatedBytes(x, t) + w.left(x, whole.to)) / max(p.gain, 1))
		}
		stretch = r.Seconds / r.SimulatedSeconds
	}
	// The work takes what is free, so a busy resource says nothing about the clients.
	r.isStrained = r.P99Millis > 1000*x.calmDelay/2
	if !x.keepsUpDuring(whole, stretch) {
		x.failBehind(r, whole)
	}
}

// simulatedBytes is the old data of a run, which whole batches and the least size of a history make differ from its plan.
func (w *work) simulatedBytes(x *run, t attempt) float64 {
	if t.share == 1 {
		return w.bytes
	}
	return max(0, w.left(x, w.from)-w.inflow*float64(w.from-x.loadFrom))
}

// keepsUpDuring projects the clients' delay to work that takes so many times as long. A backlog that builds up in a part of the run
// would build up for that much longer.
func (x *run) keepsUpDuring(whole span, stretch float64) bool {
	const slice = 5
	highest := 0.0
	for to := min(whole.from+slice, whole.to); to <= whole.to; to++ {
		highest = max(highest, x.medianDelay(span{max(whole.from, to-slice), to}))
	}
	backlog := highest - x.calmDelay
	if stretch > 1 && backlog > 0 && x.risesSteadily(whole) {
		backlog *= stretch
	}
	growth := x.trend(whole) * whole.seconds() * min(stretch, 1e6)
	return x.failedShare(whole) <= keepup.FailedShareMax && max(backlog, growth) <= keepup.DelayMax
}

// risesSteadily tells a backlog that builds up from the constant delay behind large fetches.
func (x *run) risesSteadily(whole span) bool {
	const seconds, trendMin = 9, 0.1
	for to := whole.from + seconds; to <= whole.to; to++ {
		if x.trend(span{to - seconds, to}) > trendMin && x.delay(to) > x.calmDelay {
			return true
		}
	}
	return false
}

// oneFetcher is about the most bytes a second that a replica fetcher or a consumer reads.
const oneFetcher = 200e6

// gainMaxOf is the most that one broker can copy in a second.
func gainMaxOf(s *spec.Scenario, broker spec.Node) float64 {
	return min(oneFetcher, bandwidthOf(s, broker))
}

// bandwidthOf is the most bytes a second that both the disks and the network of a broker move.
func bandwidthOf(s *spec.Scenario, broker spec.Node) float64 {
	m := s.Cluster.Machine(broker)
	limits := []float64{math.Inf(1), float64(m.Interface) / 8, float64(m.Disks.Bandwidth) * float64(m.Disks.Count)}
	limits = append(limits, float64(s.Cluster.Network.CrossZone.Bandwidth)/4)
	return slices.Min(slices.DeleteFunc(limits, func(limit float64) bool { return limit <= 0 }))
}

// setHistory gives a topic so many bytes of records like those of its load. It leaves out a history that a model could not divide.
func setHistory(s *spec.Scenario, t *spec.Topic, bytes float64, stated spec.History) {
	const recordMin, recordUsual, recordMax = 32, 1 << 10, 256 << 10
	size := float64(cmp.Or(stated.MessageSize, recordUsual))
	if written := s.WrittenTo(t.Name); written.Records > 0 {
		size = written.Bytes / written.Records
	}
	size = max(recordMin, min(size, recordMax, float64(t.Settings.MaxMessageBytes)/2))
	if bytes < size*float64(t.Partitions) {
		return
	}
	age := min(time.Minute, time.Duration(min(wholeOf(t).retention(), 3600)*float64(time.Second))/2)
	if age >= time.Second {
		t.History = spec.History{Size: spec.Size(bytes), MessageSize: spec.Size(size), Age: age}
	}
}

// shrinkCaches keeps a share of the page cache and of the dirty limit. The cache still holds the newest seconds of a broker's traffic,
// from which the clients that keep up read, and the dirty limit a few fetches.
func shrinkCaches(s *spec.Scenario, share, traffic float64) {
	const cacheSeconds, dirtySeconds, cachePerReplica, dirtyMin = 5, 0.5, 1 << 20, 64 << 20
	if share == 1 {
		return
	}
	replicas := slices.Max(heldBy(s, func(t *spec.Topic) float64 { return float64(t.Partitions) }))
	cache, dirty := math.Inf(1), math.Inf(1)
	for _, n := range brokersOf(s) {
		disks := s.Cluster.Machine(n).Disks
		cache, dirty = min(cache, float64(disks.PageCache)), min(dirty, float64(disks.DirtyLimit))
	}
	cache = min(cache, max(share*cache, cacheSeconds*traffic+cachePerReplica*replicas, 2*dirtyMin))
	dirty = min(dirty, cache, max(share*dirty, dirtySeconds*traffic, dirtyMin))
	s.Cluster.Disks.PageCache, s.Cluster.Disks.DirtyLimit = spec.Size(cache), spec.Size(dirty)
	s.Cluster.Brokers.Overrides = slices.Clone(s.Cluster.Brokers.Overrides)
	for i := range s.Cluster.Brokers.Overrides {
		disks := &s.Cluster.Brokers.Overrides[i].Disks
		if disks.PageCache != nil || disks.DirtyLimit != nil {
			disks.PageCache, disks.DirtyLimit = &s.Cluster.Disks.PageCache, &s.Cluster.Disks.DirtyLimit
		}
	}
}
