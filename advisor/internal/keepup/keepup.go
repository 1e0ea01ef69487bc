// Package keepup has the rule by which simrun limit, check and size decide that a cluster keeps up with its load.
// A short run can pass although its state cannot last, because the page cache and the clients' buffers absorb an overload for a while.
package keepup

import (
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	// FailedShareMax leaves room for the rare records that are too large. Failed records leave the backlog, and so hide an overload.
	FailedShareMax = 0.005
	// DelayMax is the longest lasting delay, in seconds above that of a calm cluster.
	DelayMax = 5
	// RecentSeconds is the end of a state, in which its backlog must be small or shrink.
	RecentSeconds = 30
	// trendMin is the least change of a delay in a second that is not noise. It equals the share of the load that is not served.
	trendMin = 0.005
	// A resource has nothing to spare from fullPercent on. From behindPercent on a disk falls behind, whatever fills it.
	fullPercent, behindPercent = 98, 105
)

// State is a part of a run in which the cluster does not change.
type State struct {
	// Delays has how many seconds the clients were behind in each second. Up to CalmDelay, their own settings explain that.
	Delays    []float64
	CalmDelay float64
	// FailedShare is the share of their records that producers gave up.
	FailedShare float64
	Resources   []reports.ResourceUse
	// TakesWhatIsFree is set if some clients go as fast as they can, so that a resource is busy at any load.
	TakesWhatIsFree bool
	// MayHideBacklog is set if Delays could miss a backlog, such as the followers'. A full resource then counts as one.
	MayHideBacklog bool
}

// Shortfall returns a phrase on why the state cannot last, or "" if the cluster keeps up.
func (s *State) Shortfall() string {
	switch use := s.Exhausted(); {
	case use != nil && use.Resource == reports.ResourceDisk && use.UsedPercent > 100:
		return fmt.Sprintf("the disk of %s gets %.0f%% of the writes that it can take, so producers will fall behind once the page cache is full",
			use.Node, use.UsedPercent)
	case use != nil:
		return fmt.Sprintf("%s has no headroom in its %s (%.0f%% used)", use.Node, use.Resource.Text(), use.UsedPercent)
	case s.FailedShare > FailedShareMax:
		return fmt.Sprintf("producers give up %.1f%% of their records", 100*s.FailedShare)
	}
	return s.backlog()
}

// Exhausted returns the first resource whose use cannot last although no delay may show it, or nil.
func (s *State) Exhausted() *reports.ResourceUse {
	for i, use := range s.Resources {
		isBehind := use.Resource == reports.ResourceDisk && use.UsedPercent > 100
		isFull := s.MayHideBacklog && use.Resource != reports.ResourceDiskSpace && use.UsedPercent >= fullPercent
		isBusyAtAnyLoad := s.TakesWhatIsFree && use.UsedPercent < behindPercent
		if (isBehind || isFull) && !isBusyAtAnyLoad {
			return &s.Resources[i]
		}
	}
	return nil
}

// backlog accepts a delay that shrinks, or that is small and level.
func (s *State) backlog() string {
	recent := s.Delays[max(0, len(s.Delays)-RecentSeconds):]
	trend := Trend(s.Delays)
	isShrinking := Median(recent[len(recent)/2:]) < Median(recent[:len(recent)/2]) // a backlog that has come to rest stays for good
	if trend == 0 {
		trend = Trend(recent)
		isShrinking = trend < 0
	}
	switch {
	case trend > 0:
		return fmt.Sprintf("the latency grows by %.0f ms every second", 1000*trend)
	case !isShrinking && Median(recent) >= s.CalmDelay+DelayMax:
		return fmt.Sprintf("the clients stay %.0f s behind", Median(recent))
	}
	return ""
}

// Trend is by how many seconds some delays change in a second. It is 0 unless they move the same way through all their thirds.
func Trend(delays []float64) float64 {
	third := len(delays) / 3
	if third < 2 {
		return 0
	}
	delays = delays[len(delays)-3*third:]
	early, middle, late := Median(delays[:third]), Median(delays[third:2*third]), Median(delays[2*third:])
	first, second := (middle-early)/float64(third), (late-middle)/float64(third)
	if first*second <= 0 || min(math.Abs(first), math.Abs(second)) < trendMin {
		return 0
	}
	return (first + second) / 2
}

// Median returns 0 for no delays.
func Median(delays []float64) float64 {
	if len(delays) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(delays))[len(delays)/2]
}

// CalmDelay is the highest delay of a scenario's clients without a backlog, in a model of 1/scale.
func CalmDelay(s *spec.Scenario, scale float64) float64 {
	var producerWait, consumerWait float64
	for _, p := range s.Workload.Producers {
		producerWait = max(producerWait, float64(p.Settings.LingerMillis)/1000+p.Transaction.Every.Seconds())
	}
	for _, c := range s.Workload.Consumers {
		consumerWait = max(consumerWait, c.ProcessingTime.Seconds()*scale+float64(c.Settings.FetchMaxWaitMillis)/1000)
	}
	return 0.5 + 2*producerWait + consumerWait
}
