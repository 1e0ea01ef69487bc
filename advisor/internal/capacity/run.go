package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/keepup"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// run reads the samples of a run. Its times are whole seconds since the scenario began, and its amounts are those of the full size.
type run struct {
	samples []runner.Sample
	// usage and causes are empty while the run goes on.
	usage  []reports.Utilisation
	causes []reports.Cause

	scale    float64
	loadFrom int
	groups   []group
	stored   float64 // bytes a second, on all replicas
	// calmDelay is the highest delay of clients that keep up, in seconds.
	calmDelay float64
}

// span is the seconds after from, up to and including to.
type span struct{ from, to int }

func (s span) seconds() float64 { return float64(s.to - s.from) }

func newRun(s *spec.Scenario, u setup) *run {
	x := &run{scale: float64(u.scale), loadFrom: u.loadFrom, stored: LoadOf(s).Stored}
	x.groups = slices.DeleteFunc(groupsOf(s), func(g group) bool { return g.name == u.except || g.Records == 0 })
	x.calmDelay = keepup.CalmDelay(s, x.scale)
	return x
}

func (x *run) watch(proceed func(*run) bool) func([]runner.Sample) bool {
	return func(samples []runner.Sample) bool {
		x.samples = samples
		return proceed(x)
	}
}

func (x *run) now() int { return len(x.samples) - 1 }

func (x *run) last(seconds int) span { return span{max(x.now()-seconds, 0), x.now()} }

// delays returns how many seconds of the load the producers, the slowest group and the followers in the ISR are behind.
func (x *run) delays(second int) (producers, groups, followers float64, slowest string) {
	// A quiet topic's few records in flight would otherwise stand for many seconds.
	const recordsInFlight, bytesInFlight = 5, 50_000
	s := &x.samples[second]
	for _, g := range x.groups {
		if delay := float64(s.Unread[g.name]-recordsInFlight) * x.scale / g.Records; delay > groups {
			groups, slowest = delay, g.name
		}
	}
	return s.ProducerDelay.Seconds(), groups, max(0, float64(s.FollowerBytes-bytesInFlight)) * x.scale / max(x.stored, 1), slowest
}

// delay is how far the clients are behind, from end to end. A backlog moves from the producers to the groups, so only the sum has a trend.
func (x *run) delay(second int) float64 {
	producers, groups, followers, _ := x.delays(second)
	return max(producers, followers) + groups
}

func (x *run) delaysIn(s span) (delays []float64) {
	for second := s.from + 1; second <= s.to; second++ {
		delays = append(delays, x.delay(second))
	}
	return delays
}

func (x *run) medianDelay(s span) float64 { return keepup.Median(x.delaysIn(s)) }

// trend is 0 for a span in which single fetches would decide it.
func (x *run) trend(s span) float64 {
	const secondsMin = 9
	if s.seconds() < secondsMin {
		return 0
	}
	return keepup.Trend(x.delaysIn(s))
}

// failedShare is the share of the records in a span that producers gave up. Such records leave the backlog, and so hide an overload.
func (x *run) failedShare(s span) float64 {
	from, to := &x.samples[s.from], &x.samples[s.to]
	failed := float64(to.Failed - from.Failed)
	return failed / max(1, failed+float64(to.Acked-from.Acked))
}

// isCalm reports whether the clients have kept up throughout a span.
func (x *run) isCalm(s span) bool {
	for second := s.from; second <= s.to; second++ {
		if x.delay(second) > x.calmDelay {
			return false
		}
	}
	return x.failedShare(s) <= keepup.FailedShareMax && x.trend(s) <= 0
}

// failBehind fails a drill whose clients do not keep up in a span.
func (x *run) failBehind(r *Result, s span) {
	r.KeepsUp = false
	for _, c := range x.causes {
		if r.Evidence == "" && c.Kind != reports.CauseUnknown && c.ToSeconds > float64(s.from+s.to)/2 {
			r.Evidence = c.Evidence()
		}
	}
	worst := s.to
	for second := s.from; second <= s.to; second++ {
		if x.delay(second) > x.delay(worst) {
			worst = second
		}
	}
	producers, groups, followers, slowest := x.delays(worst)
	who := "Producers fall"
	if groups > max(producers, followers) {
		who, r.SlowGroup = "Group "+slowest+" falls", slowest
	} else if followers > producers {
		who = "Followers fall"
	}
	failure := FallsBehind
	if x.samples[s.from].Unavailable > 0 && x.samples[(s.from+s.to)/2].Unavailable > 0 && r.Saturated() == nil {
		failure = Stops
	}
	switch {
	case x.failedShare(s) > keepup.FailedShareMax:
		r.fail(failure, fmt.Sprintf("Producers give up %.1f%% of their records.", 100*x.failedShare(s)))
	case failure == Stops:
		r.fail(failure, "Writes stop, because some partitions have no leader, or fewer replicas than min.insync.replicas.")
	case x.trend(s) > 0:
		r.fail(failure, fmt.Sprintf("%s behind by %s every minute.", who, roughSeconds(60*x.trend(s))))
	default:
		r.fail(failure, fmt.Sprintf("%s %s behind.", who, roughSeconds(x.delay(worst))))
	}
}

func roughSeconds(seconds float64) string { return quantity.SecondsText(math.Ceil(seconds)) }

// measure fills in the latency and the use of the resources.
func (x *run) measure(r *Result, s span) {
	r.KeepsUp, r.P99Millis, r.Resources = true, x.p99Millis(s), nil
	for _, u := range x.usage {
		from, to := int(float64(s.from)/u.StepSeconds), min(int(float64(s.to)/u.StepSeconds), len(u.Percent))
		if u.Resource == reports.ResourceDiskSpace || from >= to {
			continue
		}
		sum := 0
		for _, percent := range u.Percent[from:to] {
			sum += percent
		}
		use := useOf(u.Resource, u.Node, float64(sum)/float64(to-from))
		if at := slices.IndexFunc(r.Resources, func(known reports.ResourceUse) bool { return known.Resource == u.Resource }); at < 0 {
			r.Resources = append(r.Resources, use)
		} else if use.UsedPercent > r.Resources[at].UsedPercent {
			r.Resources[at] = use
		}
	}
	slices.SortStableFunc(r.Resources, func(a, b reports.ResourceUse) int { return cmp.Compare(b.UsedPercent, a.UsedPercent) })
}

func useOf(resource reports.Resource, node string, percent float64) reports.ResourceUse {
	tenths := math.Round(10 * percent)
	return reports.ResourceUse{Resource: resource, Node: node, UsedPercent: tenths / 10, HeadroomPercent: (1000 - tenths) / 10}
}

func (x *run) p99Millis(s span) float64 {
	counts, total := map[int64]int64{}, int64(0)
	for _, sample := range x.samples[s.from+1 : s.to+1] {
		for micros, records := range sample.Latencies {
			counts[micros] += records
			total += records
		}
	}
	seen := int64(0)
	for _, micros := range slices.Sorted(maps.Keys(counts)) {
		if seen += counts[micros]; 100*seen >= 99*total {
			return float64(micros) / 1000
		}
	}
	return 0
}
