package programdrill

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

func drillsNamed(t *testing.T, names ...string) []*drill.Drill {
	t.Helper()
	drills, err := drill.Select(Standard(), names)
	if err != nil {
		t.Fatal(err)
	}
	return drills
}

// Goal: a second instance runs only in the drills that need it, and an added instance gets time for four slow starts.
func TestInstancesOfADrill(t *testing.T) {
	const start = 10 * time.Second
	p := Program{From: "in", To: out}
	if err := p.Learn(trialOf(func(seen *reports.Program) { seen.StartSeconds = start.Seconds() })); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]struct {
		instances int64
		longer    time.Duration
	}{"kill-after-fetch": {1, 0}, "pause": {2, 0}, addInstance: {2, 4 * start}} {
		d := drillsNamed(t, name)[0]
		s, err := spec.Load(p.Scenario(d), name)
		if err != nil {
			t.Fatal(err)
		}
		if s.Program.Instances != want.instances || s.Duration != d.Duration+want.longer {
			t.Errorf("%s runs %d instances for %v", name, s.Program.Instances, s.Duration)
		}
	}
}

// Goal: a drill that does not apply to the program needs no result for a pass.
func TestSkippedDrillIsNoDoubt(t *testing.T) {
	p := Program{To: out, Verify: "compare", trial: trialOf(nil).Program}
	drills := drillsNamed(t, noFault, "input-leader")
	r := p.Report([]Outcome{{Drill: drills[0], Results: []*reports.Result{trialOf(nil)}}, {Drill: drills[1]}})
	if r.Verdict != reports.Pass || r.Seeds != 1 {
		t.Errorf("got %s with %d seeds: %+v", r.Verdict, r.Seeds, r.Rows)
	}
}

// Goal: the trial run waits for a first commit only if the program has one to make, and keeps the user's selector.
func TestTrialScenario(t *testing.T) {
	const position = "{partition}-{offset}"
	for _, c := range []struct {
		Program
		waits bool
		match string
	}{
		{Program{From: "in", To: out}, true, position},
		{Program{From: "in", To: out, Match: "json:id"}, true, "json:id"},
		{Program{From: "in", To: out, OwnOffsets: true}, false, position},
		{Program{From: "http://127.0.0.1:{port}/", To: out}, false, "value"},
	} {
		s, err := spec.Load(c.TrialScenario(), "trial")
		if err != nil {
			t.Fatal(err)
		}
		if (s.Program.FirstCommit == firstCommitWait) != c.waits || s.Program.Work[0].Match != c.match {
			t.Errorf("%+v: %+v", c, s.Program)
		}
	}
}

// Goal: without results, a drill checks the work of a program if, and only if, the program lists its positions.
func TestWorkWithoutResults(t *testing.T) {
	for listed := range 2 {
		p := &Program{From: "in", Verify: "compare"}
		if err := p.Learn(trialOf(func(seen *reports.Program) { seen.Work = seen.Work[:listed] })); err != nil {
			t.Fatal(err)
		}
		if work := loadDrill(t, p, noFault).Program.Work; len(work) != listed {
			t.Errorf("got %+v, want %d entries", work, listed)
		}
	}
}

// Goal: a program without input gets its fault earlier, because it may soon have sent everything.
func TestFaultOfAProducerComesEarly(t *testing.T) {
	producer, relay := &Program{To: out}, &Program{From: "in", To: out}
	if producer.firstFault() >= relay.firstFault() {
		t.Errorf("a producer's fault is at %v, and a relay's at %v", producer.firstFault(), relay.firstFault())
	}
}
