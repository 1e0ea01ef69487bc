package size

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// depth says how far a drill has to go. All drills of a cluster reach one depth before any goes deeper, because most clusters
// that fail do so in a cheap run.
type depth int

const (
	firstSeed   depth = iota // in a small model
	allSeeds                 // in a small model
	largeModels              // for the narrow passes
)

// The seed decides where the replicas lie, and so which brokers take over the partitions of a lost one. The busiest broker then
// has up to half as much work again in one seed as in another, so a drill that comes near a limit gets more seeds.
const (
	seedsUsual, seedsNearLimit        = 3, 8
	nearLimitPercent, nearLimitMillis = 60, 1000
	// repeatsMax is how many narrow passes of a drill are repeated in a large model, which costs about seven times as much.
	repeatsMax = seedsUsual
	// batchSeeds run side by side. The number does not depend on the cores, because the work of a search decides when it ends.
	batchSeeds = 2
)

// exam is one drill on one cluster, with all its seeds and throttles.
type exam struct {
	options capacity.Options
	// seeds has those that the drill may use, in their order.
	seeds   []uint64
	subject subject
	// scenario is that of the subject with the drill's own throttle and with those of the other drills. Both may be nil.
	scenario                 *spec.Scenario
	throttle, otherThrottles []reports.Change
	// lowerThrottles are still to be tried, and unthrottled is the failure for which they were chosen.
	lowerThrottles []capacity.Cure
	unthrottled    *capacity.Result
	// passes has the seeds that have passed on scenario.
	passes      []*pass
	isNearLimit bool
	// end is the result of a drill that has failed, is undecided or does not apply.
	end *capacity.Result
}

// pass is a seed with which a drill has passed.
type pass struct {
	seed uint64
	// first is the result in the small model, and last is that of the largest model so far.
	first *capacity.Result
	last  *capacity.Assessment
}

func (z *sizer) newExam(on subject, d capacity.Drill, rigor rigor, factor float64) *exam {
	o := capacity.Options{
		Drills: []capacity.Drill{d}, Headroom: factor, Exact: z.Exact, Retained: on.retained, RebuildMax: z.MaxRebuild, StopAtFailure: true,
	}
	if slices.Contains(lastingDrills, d) {
		o.MaxP99 = z.simulatedP99Max()
	}
	e := &exam{options: o, subject: on, scenario: on.scenario, seeds: []uint64{z.Seed}}
	if rigor == severalSeeds && d.LosesBrokers() {
		for i := range uint64(seedsNearLimit - 1) {
			e.seeds = append(e.seeds, z.Seed+1+i)
		}
		if seed, hasFailed := z.failedSeeds[d]; hasFailed {
			e.beginWith(seed)
		}
	}
	return e
}

func (e *exam) drill() capacity.Drill { return e.options.Drills[0] }

func (e *exam) beginWith(seed uint64) {
	e.seeds = append([]uint64{seed}, lists.Without(e.seeds, []uint64{seed})...)
}

// deepen runs a drill until it has passed at some depth, or has ended.
func (z *sizer) deepen(e *exam, to depth) error {
	for e.end == nil {
		seeds, isRepeat := e.nextRuns(to)
		if len(seeds) == 0 {
			return nil
		}
		o := e.options
		o.Models = capacity.OnlySmall
		if isRepeat {
			o.Models = capacity.OnlyLarge
		}
		if len(e.passes) > 0 {
			o.Gain = e.passes[0].first.BytesPerSecond
		}
		batch, err := z.simulator.assessSeeds(e.scenario, o, seeds)
		if err != nil {
			return err
		}
		for _, a := range batch {
			doubtNarrowPass(&a.Results[0], z.MaxRebuild)
		}
		bad := slices.IndexFunc(batch, func(a *capacity.Assessment) bool { return a.Status() != capacity.Passed })
		if bad < 0 {
			e.keep(seeds, batch)
			continue
		}
		r := &batch[bad].Results[0]
		if r.Status == capacity.Failed || r.Narrow {
			z.failedDrill, z.failedSeeds[r.Drill] = r.Drill, seeds[bad]
		}
		e.beginWith(seeds[bad])
		if err := z.lowerThrottle(e, r); err != nil {
			return err
		}
	}
	return nil
}

// nextRuns returns no seed if the drill has passed at a depth. The run that is most likely to fail goes alone.
func (e *exam) nextRuns(to depth) (seeds []uint64, isRepeat bool) {
	done, wanted := len(e.passes), seedsUsual
	if e.isNearLimit {
		wanted = seedsNearLimit
	}
	wanted = min(wanted, len(e.seeds))
	switch {
	case done == 0:
		return e.seeds[:1], false
	case to >= allSeeds && done < wanted:
		return e.seeds[done:min(done+batchSeeds, wanted)], false
	case to < largeModels:
		return nil, false
	}
	narrow := lists.Filter(e.passes, func(p *pass) bool { return p.first.NeedsRepeat })
	slices.SortStableFunc(narrow, func(a, b *pass) int { return cmp.Compare(strainOf(b.first), strainOf(a.first)) })
	for i, p := range narrow[:min(len(narrow), repeatsMax)] {
		if p.last.Results[0].NeedsRepeat {
			if seeds = append(seeds, p.seed); i == 0 {
				break
			}
		}
	}
	return seeds, true
}

// strainOf orders the passes of one drill: by the clients' latency during long work, and else by the time that they take to catch up.
func strainOf(r *capacity.Result) float64 {
	if r.Drill.IsWork() {
		return r.P99Millis
	}
	return r.Seconds
}

func (e *exam) keep(seeds []uint64, batch []*capacity.Assessment) {
	for i, a := range batch {
		e.isNearLimit = e.isNearLimit || isNearLimit(&a.Results[0])
		if known := lists.First(e.passes, func(p *pass) bool { return p.seed == seeds[i] }); known != nil {
			known.last = a
		} else {
			e.passes = append(e.passes, &pass{seed: seeds[i], first: &a.Results[0], last: a})
		}
	}
}

// isNearLimit leaves out the disk and the inbound network of a broker that is rebuilt, which it fills on any machine.
func isNearLimit(r *capacity.Result) bool {
	return r.P99Millis > nearLimitMillis || slices.ContainsFunc(r.Resources, func(u reports.ResourceUse) bool {
		isFilled := r.Drill == capacity.Rebuild && (u.Resource == reports.ResourceDisk || u.Resource == reports.ResourceNetworkIn)
		return !isFilled && u.UsedPercent >= nearLimitPercent
	})
}

// lowerThrottle begins a rebuild or a backfill that starves the clients again with a lower rate. An operator would do the same,
// and would not buy larger machines. If no throttle can help, the drill ends.
func (z *sizer) lowerThrottle(e *exam, r *capacity.Result) error {
	if e.throttle == nil {
		e.unthrottled = r
		e.lowerThrottles = lists.Filter(capacity.Cures(e.subject.scenario, r), func(c capacity.Cure) bool { return c.IsDynamic })
	}
	takesTooLong := r.KeepsUp
	if len(e.lowerThrottles) == 0 || takesTooLong || z.simulator.isStopped() {
		e.end = z.endOf(e, r)
		return nil
	}
	e.throttle, e.lowerThrottles = e.lowerThrottles[0].Changes, e.lowerThrottles[1:]
	return e.restart()
}

// adoptThrottles begins a drill again if another drill has changed its throttle. The recommended cluster has all throttles at once,
// so each drill must pass with all of them.
func (e *exam) adoptThrottles(all []*exam) error {
	if !e.lacksThrottles(all) {
		return nil
	}
	e.otherThrottles = e.throttlesOfOthers(all)
	return e.restart()
}

func (e *exam) lacksThrottles(all []*exam) bool {
	return e.end == nil && !slices.Equal(e.otherThrottles, e.throttlesOfOthers(all))
}

func (e *exam) throttlesOfOthers(all []*exam) (changes []reports.Change) {
	for _, other := range all {
		if other != e {
			changes = append(changes, other.throttle...)
		}
	}
	return changes
}

func (e *exam) restart() (err error) {
	e.passes, e.isNearLimit = nil, false
	e.scenario, err = withChanges(e.subject.scenario, slices.Concat(e.throttle, e.otherThrottles))
	return err
}

// blameQuota returns the drill to which a failure belongs. If a group falls behind under the quota of its backfill, and no resource
// has run out, then the cluster is too small for that backfill.
func blameQuota(failed *exam, all []*exam) *exam {
	backfill := lists.First(all, func(e *exam) bool { return e.drill() == capacity.Backfill && e.throttle != nil })
	if backfill == nil || len(failed.otherThrottles) == 0 || failed == backfill {
		return failed
	}
	if failed.end.SlowGroup != backfill.unthrottled.Group || exhaustedIn(failed.end) != nil {
		return failed
	}
	r := *backfill.unthrottled
	r.Why += fmt.Sprintf(" A quota cures that, but the group then falls behind when %s.", failed.end.Title)
	backfill.end, failed.end, failed.passes = &r, nil, nil
	return backfill
}

// endOf prefers the resource that has run out under a throttle. Work without a throttle fills the disk of any machine.
func (z *sizer) endOf(e *exam, last *capacity.Result) *capacity.Result {
	switch {
	case z.simulator.isStopped():
		return last
	case last == e.unthrottled:
		return withoutThrottle(last)
	case last.Narrow:
		narrow := *last
		narrow.Resources = e.unthrottled.Resources
		return &narrow
	case last.Status != capacity.Failed:
		return e.unthrottled
	}
	r := *e.unthrottled
	if !last.KeepsUp && last.Saturated() != nil {
		r = *last
	}
	r.Why += " No throttle that simrun tried cures that."
	return &r
}

// withoutThrottle says why no throttle was tried on a rebuild that starves the clients.
func withoutThrottle(r *capacity.Result) *capacity.Result {
	if r.Drill != capacity.Rebuild || r.Status != capacity.Failed || r.KeepsUp || !r.OutlastsRebuildMax() {
		return r
	}
	explained := *r
	explained.Why += " No throttle was tried, because the rebuild exceeds --max-rebuild even at full speed."
	return &explained
}

// result returns the drill's end, or else the seed that has taken longest. It returns nil if the drill has not run.
func (e *exam) result() *capacity.Result {
	if e.end != nil || len(e.passes) == 0 {
		return e.end
	}
	final := lists.Filter(e.passes, func(p *pass) bool { return !p.last.Results[0].NeedsRepeat })
	if len(final) == 0 {
		final = e.passes
	}
	longest := slices.MaxFunc(final, func(a, b *pass) int { return cmp.Compare(a.last.Results[0].Seconds, b.last.Results[0].Seconds) })
	r := longest.last.Results[0]
	r.CloseCall = slices.ContainsFunc(final, func(p *pass) bool { return p.last.Results[0].CloseCall })
	return &r
}

// roomToGrow is the least of all seeds of a drill that has passed.
func (e *exam) roomToGrow() float64 {
	return slices.MinFunc(e.passes, func(a, b *pass) int { return cmp.Compare(a.last.RoomToGrow, b.last.RoomToGrow) }).last.RoomToGrow
}
