package load

import (
	"errors"
	"math"
	"sync/atomic"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
)

const (
	// rateUnlimited and above mean "as fast as possible" in the OpenMessaging Benchmark's workloads.
	rateUnlimited = 10_000_000
	// searchStartRate is where the search for a sustainable rate begins, as in that benchmark.
	searchStartRate = 10_000
	// backlogNegligible is the number of messages by which consumers may trail and still keep up.
	backlogNegligible = 1000
)

// rateSearch looks for the highest rate that producers and consumers both sustain (producerRate: 0).
type rateSearch struct {
	rate       atomic.Int64
	overloaded bool // at some time
}

// adjust takes the last period's rate, the lower of publishing and consuming, and each subscription's backlog.
func (s *rateSearch) adjust(achieved float64, backlog int64) {
	rate := float64(s.rate.Load())
	switch {
	case achieved < 0.95*rate || float64(backlog) > max(backlogNegligible, rate/10):
		rate, s.overloaded = 0.9*min(achieved, rate), true
	case s.overloaded:
		rate *= 1.02
	default:
		rate *= 2
	}
	s.rate.Store(int64(max(math.Ceil(rate), 10)))
}

// searchSchedule is one producer's part of the rate that is being tried. It gives up on what could not be sent in time.
type searchSchedule struct {
	search *rateSearch
	pacer  *loadgen.Pacer
	due    time.Duration
}

// Due implements loadgen.Schedule for a caller that asks once for each record.
func (s *searchSchedule) Due(int64) time.Duration {
	interval := time.Duration(s.pacer.Senders * int64(time.Second) / s.search.rate.Load())
	s.due = max(s.due+interval, s.pacer.Clock.Now()-s.pacer.Start-periodLength/10)
	return s.due
}

// backlogTest pauses the consumers after the warm-up until a backlog has built up, then lets them drain it.
type backlogTest struct {
	full, empty int64 // messages of all subscriptions
	paused      atomic.Pointer[chan struct{}]
	phase       backlogPhase
}

type backlogPhase uint8

const (
	backlogWaiting backlogPhase = iota
	backlogBuilding
	backlogDraining
	backlogDone
)

func (b *backlogTest) configure(w *Workload) {
	b.full = (w.ConsumerBacklogSizeGB << 30) / int64(w.MessageSize)
	b.empty = backlogNegligible
	if w.BacklogDrainRatio > 0 {
		b.empty = max(b.empty, int64((1-w.BacklogDrainRatio)*float64(b.full)))
	}
	if b.full == 0 {
		b.phase = backlogDone
	}
}

// wait blocks a consumer while the backlog builds.
func (b *backlogTest) wait() {
	if gate := b.paused.Load(); gate != nil {
		<-*gate
	}
}

func (b *backlogTest) resume() {
	if gate := b.paused.Swap(nil); gate != nil {
		close(*gate)
	}
}

// advance is called every period after the warm-up. It reports when the backlog has just been drained.
func (b *backlogTest) advance(backlog int64) (drained bool, err error) {
	switch {
	case b.phase == backlogWaiting:
		gate := make(chan struct{})
		b.paused.Store(&gate)
		b.phase = backlogBuilding
	case b.phase == backlogBuilding && backlog >= b.full:
		b.resume()
		b.phase, b.full = backlogDraining, backlog
	case b.phase == backlogDraining && backlog <= b.empty:
		b.phase = backlogDone
		return true, nil
	case b.phase == backlogDraining && backlog > 2*b.full:
		return false, errors.New("the backlog has doubled since the consumers resumed: they are slower than producerRate")
	}
	return false, nil
}
