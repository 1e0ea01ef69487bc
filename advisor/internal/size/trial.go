package size

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// trial is a cluster with the results of its drills.
type trial struct {
	// candidate is nil for today's cluster, if the prices lack its machine.
	*candidate
	capacity.Assessment
	demand    *demand
	changes   changeList
	scenario  *spec.Scenario
	throttles []Throttle
	rigor     rigor
	// seeds is the fewest seeds with which it has passed a drill that loses brokers.
	seeds int
	// sliceBrokers is 0 unless the drills ran on a slice. ranWhole is set if one drill then ran on the whole cluster.
	sliceBrokers int
	ranWhole     bool
	exams        []*exam
	// lastExam is the drill that has ended the trial, or nil.
	lastExam *exam
}

// rigor says how thoroughly a cluster is tried.
type rigor int

const (
	oneSeed rigor = iota // in a small model, which is not enough to recommend a cluster
	severalSeeds
	onlyAtPeak // one seed of one drill
)

// The limit on the p99 applies to the drills of a lasting state. A rebuild or a backfill without a throttle fills any machine's
// network or disk, so its latency is reported, and is a matter of throttles rather than of the size.
var lastingDrills = []capacity.Drill{capacity.ZoneLost, capacity.Peak}

// try simulates a candidate until a drill does not pass.
func (z *sizer) try(c *candidate, d *demand, rigor rigor) *trial {
	d = d.of(c).on(c.Brokers)
	return z.tune(&trial{candidate: c, demand: d, changes: z.changesTo(c, d), rigor: rigor})
}

// tune runs a new trial. While the brokers' settings may be to blame, it tries wider ones.
func (z *sizer) tune(t *trial) *trial {
	const wideningsMax = 3
	for widenings := 0; ; widenings++ {
		s, err := withChanges(t.demand.scenario, t.changes)
		if err != nil {
			t.scenario = t.demand.scenario
			t.leaveUndecided(reasonOf(err))
			return t
		}
		t.scenario = s
		if t.checkSpace(z.factor); t.obstacle() == nil {
			z.runDrills(t, z.factor)
		}
		wider := t.widerSettings()
		if wider == nil || widenings == wideningsMax {
			return t
		}
		kept := lists.Filter(t.changes, func(old reports.Change) bool {
			return !slices.ContainsFunc(wider, func(c reports.Change) bool { return c.Path == old.Path })
		})
		t = &trial{candidate: t.candidate, demand: t.demand, changes: append(kept, wider...), rigor: t.rigor}
	}
}

// widerSettings returns more threads if those have run out, and more fetchers with larger buffers if nothing has.
func (t *trial) widerSettings() []reports.Change {
	if t.obstacle() == nil || t.obstacle().LacksSpace() {
		return nil
	}
	r := *t.obstacle()
	if r.Narrow {
		r.Status = capacity.Failed
	}
	cures := lists.Filter(capacity.Cures(t.scenario, &r), func(c capacity.Cure) bool { return !c.IsDynamic })
	switch saturated := r.Saturated(); {
	case len(cures) == 0:
	case saturated == nil:
		return cures[len(cures)-1].Changes
	case saturated.Resource == reports.ResourceNetworkThreads || saturated.Resource == reports.ResourceIOThreads:
		return cures[0].Changes
	}
	return nil
}

// runDrills runs the drills with the load multiplied by a factor. The lasting states come first: their runs are the cheapest, their
// failures rule out the most candidates, and long work must not be blamed for an overload that is there without it.
func (z *sizer) runDrills(t *trial, factor float64) {
	whole := subject{scenario: t.scenario, retained: t.demand.retained, share: 1}
	on := whole
	if !z.Exact {
		on = sliceOf(whole, t.demand)
	}
	drills := []capacity.Drill{capacity.ZoneLost, capacity.Peak, capacity.Rebuild, capacity.Backfill}
	if capacity.HasUploads(t.scenario) {
		drills = append(drills, capacity.StoreOutage)
	}
	if t.rigor == onlyAtPeak {
		drills = []capacity.Drill{capacity.Peak}
	}
	if t.demand.isUnreplicated() {
		drills = slices.DeleteFunc(drills, capacity.Drill.LosesBrokers)
	}
	var exams []*exam
	for _, one := range drills {
		e := z.newExam(on, one, t.rigor, factor)
		e.options.SmallPeak = t.demand.hasSmallPeak
		exams = append(exams, e)
	}
	t.exams = exams
	err := z.runExams(t, exams)
	if on.scenario != whole.scenario {
		t.sliceBrokers = len(brokersOf(on.scenario))
		isProved := err == nil && t.lastExam == nil && t.rigor == severalSeeds
		t.ranWhole = isProved && (!z.AssumesClients || isAffordable(whole.scenario))
	}
	if t.ranWhole { // a slice hides what a client needs for all partitions, and has fewer brokers that can be unlucky
		e := z.newExam(whole, drills[0], oneSeed, factor)
		e.options.MaxP99 = 0 // the slice has decided that in a larger model
		if err = e.adoptThrottles(exams); err == nil {
			err = z.deepen(e, firstSeed)
		}
		if e.end != nil {
			exams[0] = e
			t.lastExam = blameQuota(e, exams)
		}
	}
	for _, one := range capacity.Drills() {
		if e := lists.First(exams, func(e *exam) bool { return e.drill() == one }); e != nil && e.result() != nil {
			t.record(e)
		}
	}
	if err != nil {
		t.leaveUndecided(reasonOf(err))
	}
}

// isAffordable reports whether one drill of a whole cluster fits the time and the memory of a search.
func isAffordable(s *spec.Scenario) bool {
	const brokersMax, bytesMax = 90, 15e9
	return len(brokersOf(s)) <= brokersMax && capacity.MovedBytes(s) <= bytesMax
}

// runExams takes all drills through one depth after another. It begins each further depth with the drill that has failed last,
// on any cluster.
func (z *sizer) runExams(t *trial, exams []*exam) error {
	deepest := firstSeed
	if t.rigor == severalSeeds {
		deepest = largeModels
	}
	order := exams
	for to := firstSeed; to <= deepest; {
		for _, e := range order {
			if err := e.adoptThrottles(exams); err != nil {
				return err
			}
			if err := z.deepen(e, to); err != nil {
				return err
			}
			if e.end != nil && e.end.Status != capacity.Skipped {
				t.lastExam = blameQuota(e, exams)
				return nil
			}
		}
		if !slices.ContainsFunc(exams, func(e *exam) bool { return e.lacksThrottles(exams) }) { // a drill has only three throttles
			to++
		}
		hard := lists.Filter(order, func(e *exam) bool { return e.drill() == z.failedDrill })
		order = append(hard, lists.Without(order, hard)...)
	}
	return nil
}

// record takes over the result of a drill. The room to grow without a zone replaces that of the peak.
func (t *trial) record(e *exam) {
	r := e.result()
	if r.Drill == capacity.Backfill || r.Drill == capacity.StoreOutage { // a rebuild copies as much in a slice as in the whole cluster
		r.Bytes, r.BytesPerSecond = int64(float64(r.Bytes)/e.subject.share), r.BytesPerSecond/e.subject.share
	}
	t.Results = append(t.Results, *r)
	if r.Status != capacity.Passed {
		return
	}
	if r.Drill == capacity.Peak {
		t.CrossZone = e.passes[0].last.CrossZone
		if e.subject.share < 1 { // among a slice's few partitions, luck decides how many lie in their consumer's zone
			t.CrossZone = t.demand.traffic()
		}
	}
	if slices.Contains(lastingDrills, r.Drill) {
		t.RoomToGrow = e.roomToGrow()
	}
	if r.Drill.LosesBrokers() {
		t.seeds = min(cmp.Or(t.seeds, len(e.passes)), len(e.passes))
	}
	if e.throttle != nil {
		t.throttles = append(t.throttles, newThrottle(e.scenario, r, e.throttle))
	}
}

func newThrottle(s *spec.Scenario, r *capacity.Result, changes []reports.Change) Throttle {
	t := Throttle{Drill: r.Drill, Changes: changes}
	switch r.Drill {
	case capacity.Rebuild:
		t.Text = fmt.Sprintf("A rebuild needs a throttle: %s, and %s=* on each topic.",
			capacity.ThrottleRate+"="+fmt.Sprint(s.Cluster.Brokers.Settings.FollowerThrottledRate), capacity.ThrottledReplicas)
	case capacity.StoreOutage:
		t.Text = fmt.Sprintf("The uploads after an outage of the object store need a quota: %s=%d.",
			capacity.CopyQuota, s.Cluster.Brokers.Settings.Tiering.CopyQuota.BytesPerSecond)
	default:
		t.Text = fmt.Sprintf("A backfill of %s needs a quota: consumer_byte_rate=%d.", r.Group, s.Quotas[0].ConsumerByteRate)
	}
	return t
}

// simulatedP99Max leaves room for the error of the model.
func (z *sizer) simulatedP99Max() time.Duration {
	return time.Duration(float64(z.MaxP99) / max(z.P99Error, 1))
}

// reasonOf leaves out the place in a scenario that the user never sees.
func reasonOf(err error) string {
	if inFile := new(yamltree.Error); errors.As(err, &inFile) {
		return drill.Reason(inFile)
	}
	return err.Error()
}

func (t *trial) leaveUndecided(why string) {
	t.Results = append(t.Results, capacity.Result{Drill: capacity.Peak, Title: "the peak load", Status: capacity.Undecided, Why: why})
}

func (t *trial) passes() bool { return t.Status() == capacity.Passed }

// obstacle returns the first result that has failed, or else the first undecided one, or nil.
func (t *trial) obstacle() *capacity.Result {
	for _, status := range []capacity.Status{capacity.Failed, capacity.Undecided} {
		if i := slices.IndexFunc(t.Results, func(r capacity.Result) bool { return r.Status == status }); i >= 0 {
			return &t.Results[i]
		}
	}
	return nil
}

func (z *sizer) stage(what string) {
	if z.Stage != nil {
		z.Stage("simulating " + what)
	}
}
