package runner

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/explain/cause"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// newJointRun starts several clusters in one world, and returns the run of the first.
func newJointRun(s *spec.Scenario, o Options) (*run, error) {
	if _, err := spec.Parts(s); err != nil {
		return nil, err
	}
	joint := simcluster.NewJoint(plan.Compile(s))
	joint.Bug = o.mirrorBug
	all, starts := make([]*run, len(joint.Clusters)), make([]simcluster.Options, len(joint.Clusters))
	for i, c := range joint.Clusters {
		all[i], starts[i] = prepareRun(c, o)
	}
	for _, other := range all[1:] { // the first run releases the resources of all
		all[0].resources.temp = append(all[0].resources.temp, other.resources.temp...)
	}
	if err := joint.Start(starts); err != nil {
		return nil, err
	}
	for _, r := range all {
		r.begin(all)
	}
	return all[0], nil
}

// inAll returns a test of whether something holds in every cluster.
func (r *run) inAll(holds func(*run) bool) func() bool {
	return func() bool { return !slices.ContainsFunc(r.all, func(c *run) bool { return !holds(c) }) }
}

// mirrorsIdle reports whether every mirror has copied all that it can.
func (r *run) mirrorsIdle() bool {
	return r.Joint == nil || !slices.ContainsFunc(r.Joint.Mirrors, func(m *simcluster.Mirror) bool {
		owed, _ := m.Owed()
		return owed > 0 && m.WhyStopped() == "" || m.Writing()
	})
}

func (r *run) jointOutcome() *Outcome {
	several := &verdict.Several{Plan: r.Joint.Plan, Tracker: r.Joint.Tracker}
	for _, c := range r.all {
		c.evidence.Partial = r.evidence.Partial
		several.Results = append(several.Results, c.collect())
		several.Runs = append(several.Runs, &c.evidence)
	}
	for _, m := range r.Joint.Mirrors {
		behind := verdict.MirrorBehind{Mirror: m.Tracked()}
		behind.Stopped = m.WhyStopped()
		behind.Owed, behind.Undiscovered = m.Owed()
		several.Behind = append(several.Behind, behind)
	}
	out := &Outcome{Checkpoints: r.World.Trace().Checkpoints()}
	out.Result = verdict.DecideSeveral(several)
	out.Files = out.Result.Pictures
	out.Result.TempFileBytes = r.resources.tempBytes()
	if !r.options.unrecorded {
		var recordings []cause.Run
		for _, c := range r.all {
			recordings = append(recordings, c.recording())
		}
		out.Candidates = cause.ExplainSeveral(recordings, several, out.Result)
	}
	if r.pacer != nil {
		busiest := slices.MaxFunc(r.all, func(a, b *run) int { return cmp.Compare(a.evidence.Blur.Records, b.evidence.Blur.Records) })
		busiest.pacer.Describe(out.Result)
		for _, c := range r.all {
			c.pacer.CorrectRates(out.Result.Series)
		}
	}
	return out
}
