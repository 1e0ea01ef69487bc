package capacity

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/keepup"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// The drills of this file ask whether a state can last. Their times are in seconds.
const (
	// groupsReady outlasts group.initial.rebalance.delay.ms, so that no group begins with a backlog.
	groupsReady = 5
	// loadReady is how long the producers take to connect.
	loadReady = 2
	// calmSeconds without a backlog pass a drill, and trendSeconds of a growing one fail it.
	calmSeconds, trendSeconds = 12, keepup.RecentSeconds
	// stalledSeconds outlasts the timeouts after which clients find a new leader or coordinator.
	stalledSeconds = 75
	// timeoutTrend is the growth of a delay from which clients may be waiting for such a timeout.
	timeoutTrend = 0.5
	// watchSeconds ends a run that has neither calmed down nor failed.
	watchSeconds = 120
)

// Horizon is how far ahead the growth of the load counts.
const Horizon = 6 * month

const (
	month = 30 * 24 * time.Hour
	// growthMin is tested if the scenario states less growth, or none.
	growthMin = 1.2
)

// grownBy returns the factor by which the load has grown after some time.
func grownBy(s *spec.Scenario, after time.Duration) float64 {
	if s.Workload.Growth == nil {
		return 1
	}
	return math.Pow(1+float64(*s.Workload.Growth)/1e6, float64(after)/float64(month))
}

// runPeak prefers a large model or the full size, where the latency is right and a connection that is too slow shows.
func (a *assessor) runPeak(r *Result, budget float64) error {
	r.Title = "the peak load"
	s := a.atPeak(1)
	budgetMin := largeModelBytes
	if a.SmallPeak {
		budgetMin = workModelBytes
	}
	x, window, err := a.runHealthy(r, s, max(budget, budgetMin))
	if err == nil {
		from, to, perSecond := &x.samples[window.from], &x.samples[window.to], x.scale/window.seconds()/a.Headroom
		a.crossZone = &CrossZone{
			Clients:     float64(to.ClientCrossZoneBytes-from.ClientCrossZoneBytes) * perSecond,
			Replication: float64(to.NodeCrossZoneBytes-from.NodeCrossZoneBytes) * perSecond,
		}
	}
	return err
}

func (a *assessor) runGrowth(r *Result, budget float64) error {
	factor := grownBy(a.stated, Horizon)
	r.Title = fmt.Sprintf("the load grows by %.0f%% in %d months", 100*(factor-1), Horizon/month)
	if factor < growthMin {
		factor = growthMin
		r.Title = fmt.Sprintf("the load grows by %.0f%%", 100*(factor-1))
	}
	_, _, err := a.runHealthy(r, a.atPeak(factor), budget)
	if uploadsOf(a.atPeak(1)).shortfall == "" { // otherwise StoreOutage has that risk
		uploadsOf(a.atPeak(factor)).judge(r)
	}
	return err
}

func (a *assessor) runHealthy(r *Result, s *spec.Scenario, budget float64) (*run, span, error) {
	const from = groupsReady + loadReady
	s, err := withTimeline(s, r.Drill, from+watchSeconds+1)
	if err != nil {
		return nil, span{}, err
	}
	return a.runUntilSteady(r, s, from, budget)
}

func (a *assessor) runZoneLost(r *Result, budget float64) error {
	const lostAt = groupsReady + loadReady
	s, target := a.atPeak(1), "$zone_nodes"
	r.Title = "a zone is lost at the peak"
	if len(s.Cluster.BrokersByZone()) == 1 || s.Cluster.ManagedBy == spec.ByCompose {
		r.Title, target = "a broker is lost at the peak", "$broker"
	}
	if len(brokersOf(s)) == 1 {
		return drill.NotApplicable("there is only one broker")
	}
	from := lostAt + fencingSeconds(s)
	event := fmt.Sprintf("{ at: %ds, for: %ds, fault: kill, target: { nodes: %s } }", lostAt, from+watchSeconds+1-lostAt, target)
	s, err := withTimeline(s, r.Drill, from+watchSeconds+2, event)
	if err != nil {
		return err
	}
	x, window, err := a.runUntilSteady(r, s, from, budget)
	if err != nil || !r.KeepsUp {
		return err
	}
	r.Seconds = float64(window.from - lostAt)
	if trend := x.trend(window); !x.isCalm(window) && trend < 0 {
		r.Projected, r.SimulatedSeconds = true, float64(window.to-lostAt)
		r.Seconds = math.Round(r.SimulatedSeconds - x.medianDelay(x.last(5))/trend)
	}
	return nil
}

// fencingSeconds is how long the controller takes to move the partitions of a broker that has died.
func fencingSeconds(s *spec.Scenario) int {
	return int(min(s.Cluster.Brokers.Settings.SessionTimeoutMillis, 120_000)/1000) + 1
}

func brokersOf(s *spec.Scenario) (brokers []spec.Node) {
	for _, n := range s.Cluster.Nodes() {
		if !n.Controller {
			brokers = append(brokers, n)
		}
	}
	return brokers
}

// runUntilSteady watches the clients from a second on, and returns the span that has decided the drill.
func (a *assessor) runUntilSteady(r *Result, s *spec.Scenario, from int, budget float64) (*run, span, error) {
	u := setup{scenario: s, scale: scaleFor(s, MovedBytes(s)/budget), loadFrom: groupsReady, purpose: fmt.Sprint("steady from ", from)}
	u.proceed = func(x *run) bool { return !x.isSteady(from) }
	x, err := a.simulate(r, u)
	if err != nil {
		return nil, span{}, err
	}
	return x, x.judgeSteady(r), nil
}

// isSteady reports whether a longer run would not change the verdict.
func (x *run) isSteady(from int) bool {
	watched := x.now() - from
	if watched >= calmSeconds && x.isCalm(x.last(calmSeconds)) {
		return true
	}
	if watched < trendSeconds {
		return false
	}
	trend, recentTrend := x.trend(x.last(trendSeconds)), x.trend(x.last(trendSeconds/2))
	mayBeTimeout := max(trend, recentTrend) > timeoutTrend
	isLosing := min(trend, recentTrend) > 0 || x.failedShare(x.last(calmSeconds)) > keepup.FailedShareMax
	return isLosing && (!mayBeTimeout || watched >= stalledSeconds) || watched >= watchSeconds
}

// judgeSteady decides a lasting state by its last calm seconds, or else by the course of its backlog.
func (x *run) judgeSteady(r *Result) span {
	window, course := x.last(calmSeconds), x.last(calmSeconds)
	isCalm := x.isCalm(window)
	if !isCalm {
		window, course = x.last(trendSeconds), x.last(3*trendSeconds)
	}
	x.measure(r, window)
	r.isStrained = !isCalm || len(r.Resources) > 0 && r.Resources[0].UsedPercent >= closePercent
	state := keepup.State{Delays: x.delaysIn(course), CalmDelay: x.calmDelay, FailedShare: x.failedShare(window)}
	if isCalm { // clients that catch up fill a resource of any cluster
		state.Resources = r.Resources
	}
	switch why := state.Shortfall(); {
	case state.Exhausted() != nil:
		r.KeepsUp = false
		r.fail(DiskBehind, strings.ToUpper(why[:1])+why[1:]+".")
	case why != "":
		x.failBehind(r, window)
	}
	return window
}
