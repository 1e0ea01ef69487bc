package verdict

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: each flaw of a run gives its verdict and exactly its reasons. Method: a scripted history of three records,
// with one flaw.

// inside is a cluster that reports what a test says.
type inside struct {
	violations Violations
	predicted  int64
	noLetters  string // why the dead-letter queues cannot be read
}

func (i *inside) ReadDeadLetters() string { return i.noLetters }
func (i *inside) Violations() Violations  { return i.violations }
func (i *inside) GoneAcked() history.Span { return history.Span{} }
func (i *inside) MissingData() Missing    { return Missing{} }

func (i *inside) Election(lin.Partition, clock.Instant) (Election, bool) { return Election{}, false }

func (i *inside) PredictedLoss(p lin.Partition) int64 { return i.predicted * int64(1-p.Index) }

// scripted is a run before its verdict.
type scripted struct {
	*historytest.Script
	run      Run
	inside   inside
	readBack []int32
}

const (
	fault    = "timeline=[{ at: 10s, for: 30s, fault: pause, target: one }]"
	acksOne  = "workload.producers.shop.config={ acks: 1, enable.idempotence: false }"
	never    = -1.0
	during   = "expect.during_fault."
	always   = "expect.thresholds."
	minimums = "expect.minimums."
)

func decide(t *testing.T, changes []string, flaw func(*scripted)) *reports.Result {
	s := &scripted{Script: historytest.New(t, changes...), inside: inside{violations: Violations{Checked: true}}, readBack: []int32{0, 1}}
	s.run = Run{History: s.History, Sampler: metric.NewSampler(s.History), Inside: &s.inside, Measures: metric.Inside}
	s.SampleWindows()
	s.Assigned(0, 1, []lin.Partition{history.At(0, 0), history.At(0, 1)})
	for range 3 {
		s.At(1).Write(0)
	}
	s.Read(0, 0)
	s.Commit(0, 3)
	if len(s.Plan.Timeline) > 0 {
		s.Fault(10, 40)
		s.run.FaultsInjected = 1
	}
	if flaw != nil {
		flaw(s)
	}
	s.At(100).ReadBack(s.readBack...)
	return Decide(&s.run, reports.Result{})
}

// stall lets partition 1 take no writes in a time.
func stall(from, to float64) func(*scripted) {
	return func(s *scripted) {
		b := s.At(from).Send(1, from)
		s.At(to).Ack(b)
		s.Read(1, s.Groups[0].Partitions[0][1].Frontier)
	}
}

// lose drops a record that no consumer has read, of which the elections explain so many.
func lose(predicted int64) func(*scripted) {
	return func(s *scripted) {
		s.At(5).Write(0)
		s.Lose(0, 1)
		s.inside.predicted = predicted
	}
}

func stuck(expected bool) func(*scripted) {
	return func(s *scripted) {
		s.run.Liveness.Stuck = []liveness.Stuck{{Stuck: reports.Stuck{Role: reports.StuckGroup, Name: "readers", Expected: expected}}}
	}
}

// verdictCase is a flaw in a scenario with some changes, with its verdict and the kinds of its reasons.
type verdictCase struct {
	changes []string
	flaw    func(*scripted)
	verdict reports.Verdict
	kinds   string
}

func checkVerdicts(t *testing.T, cases map[string]verdictCase) {
	t.Helper()
	for name, c := range cases {
		res := decide(t, c.changes, c.flaw)
		var kinds []string
		for _, r := range res.Reasons {
			kinds = append(kinds, string(r.Kind))
		}
		if got := strings.Join(slices.Compact(kinds), " "); res.Verdict != c.verdict || got != c.kinds {
			t.Errorf("%s: %s for %q, want %s for %q\n%s", name, res.Verdict, got, c.verdict, c.kinds, strings.Join(res.ReasonTexts(), "\n"))
		}
	}
}

func TestVerdicts(t *testing.T) {
	const fail, undecided, pass = reports.Fail, reports.Inconclusive, reports.Pass
	failure := []reports.Reason{{Kind: reports.NoProgress}}
	reason := []reports.Reason{{Kind: reports.NotSettled}}
	checkVerdicts(t, map[string]verdictCase{
		"no flaw":               {[]string{"expect.safety=[all_read, no_phantom_reads]"}, nil, pass, ""},
		"a loss":                {nil, lose(1), fail, "records_lost guarantee_violated"},
		"a permitted loss":      {[]string{acksOne}, lose(1), fail, "records_lost"},
		"an expected loss":      {[]string{acksOne, "expect.loss=some"}, lose(1), pass, ""},
		"more loss":             {[]string{acksOne, "expect.loss=predicted"}, lose(0), fail, "loss_mispredicted"},
		"less loss":             {[]string{acksOne, "expect.loss=predicted"}, lose(2), fail, "loss_mispredicted"},
		"no loss, but expected": {[]string{acksOne, "expect.loss=some"}, nil, undecided, "minimum_not_reached"},
		"no final read":         {nil, func(s *scripted) { s.readBack = []int32{1} }, undecided, "not_fully_read"},
		"records unaccounted": {nil, func(s *scripted) {
			s.Groups[0].Partitions[0][0] = history.GroupPartition{Frontier: 3}
		}, undecided, "records_unaccounted"},
		"a record unread":     {[]string{"expect.safety=all_read"}, func(s *scripted) { s.Write(1) }, fail, "guarantee_violated"},
		"a corrupt record":    {nil, func(s *scripted) { s.Corrupt(0, history.At(0, 0), 1, "garbage") }, fail, "invariant_violated"},
		"damage explains it":  {nil, func(s *scripted) { s.Corrupt(0, history.At(0, 0), 1, "garbage"); s.run.Damage = "a bit" }, fail, "injected_damage"},
		"damage without harm": {nil, func(s *scripted) { s.run.Damage = "a bit" }, pass, ""},
		"an invariant": {nil, func(s *scripted) { s.inside.violations = Violations{[]reports.Finding{{Kind: "x"}}, 1, true} },
			fail, "invariant_violated"},
		"no invariant checked": {nil, func(s *scripted) { s.inside.violations.Checked = false }, undecided, "checker_undecided"},
		"two owners": {nil, func(s *scripted) {
			s.Checkers.Owners.Assigned(s.Groups[0].Key(history.At(0, 0)), 7, 1, s.Event())
		}, fail, "guarantee_violated"},

		"a stall at its limit":     {[]string{fault, during + "produce_unavailability=max<=5s"}, stall(10, 15), pass, ""},
		"a stall above it":         {[]string{fault, during + "produce_unavailability=max<=5s"}, stall(10, 15.001), fail, "threshold_missed"},
		"a stall outside faults":   {[]string{fault, always + "produce_unavailability=max<=5s"}, stall(50, 56), fail, "threshold_missed"},
		"nothing to measure":       {[]string{fault, during + "produce_latency=p99<1s"}, nil, fail, "threshold_missed"},
		"a late outage is its own": {[]string{fault, always + "recovery_time=max<=6s"}, stall(50, 56), pass, ""},
		"a state returns in time":  {[]string{fault, "expect.after_heal.in_sync_replicas={ reach: 100%, within: 5s }"}, reached(45), pass, ""},
		"a state returns late":     {[]string{fault, "expect.after_heal.in_sync_replicas={ reach: 100%, within: 5s }"}, reached(46), fail, "threshold_missed"},
		"a state never returns":    {[]string{fault, "expect.after_heal.in_sync_replicas={ reach: 100%, within: 5s }"}, nil, fail, "threshold_missed"},

		"enough records":     {[]string{minimums + "acked=3", minimums + "delivered=3"}, nil, pass, ""},
		"too few acked":      {[]string{minimums + "acked=4"}, nil, undecided, "minimum_not_reached"},
		"redelivered only":   {[]string{minimums + "delivered=4"}, func(s *scripted) { s.Read(0, 0) }, undecided, "minimum_not_reached"},
		"too few elections":  {[]string{minimums + "elections=1"}, nil, undecided, "minimum_not_reached"},
		"too few rebalances": {[]string{minimums + "rebalances=1"}, nil, undecided, "minimum_not_reached"},
		"too few faults":     {[]string{fault}, func(s *scripted) { s.run.FaultsInjected = 0 }, undecided, "too_few_faults"},

		"a stuck client":         {nil, stuck(false), fail, "no_progress"},
		"stuck as expected":      {[]string{"expect.stuck=readers"}, stuck(true), pass, ""},
		"expected and not stuck": {[]string{"expect.stuck=shop"}, nil, undecided, "minimum_not_reached"},
		"stuck, so no recovery":  {[]string{fault, "expect.stuck=readers", always + "recovery_time=max<=1h"}, stuck(true), fail, "threshold_missed"},
		"recovery unproven":      {nil, func(s *scripted) { s.run.Liveness.Unproven = []string{"shop"} }, undecided, "recovery_unproven"},

		"the driver's failure":    {nil, func(s *scripted) { s.run.Failures = failure }, fail, "no_progress"},
		"the driver's root cause": {nil, func(s *scripted) { s.run.RootCauses = failure }, fail, "no_progress"},
		"the driver's doubt":      {nil, func(s *scripted) { s.run.Doubts = reason }, undecided, "not_settled"},
		"an event without effect": {nil, func(s *scripted) { s.run.Timeline = reason }, undecided, "not_settled"},
		"a failure and a doubt":   {nil, func(s *scripted) { stuck(false)(s); s.run.Doubts = reason }, fail, "no_progress not_settled"},
		"not started":             {nil, func(s *scripted) { s.run.NotStarted = "no topics" }, undecided, "not_started"},
		"not started, and broken": {nil, func(s *scripted) { s.run.NotStarted = "no topics"; s.Corrupt(0, history.At(0, 0), 1, "x") }, fail, "invariant_violated"},
		"interrupted":             {nil, func(s *scripted) { s.run.Partial = true }, undecided, "interrupted"},
		"stopped":                 {nil, func(s *scripted) { s.run.Partial, s.run.StoppedBy = true, &reason[0] }, undecided, "not_settled"},
		"a skipped fault leaves nothing to measure": {[]string{fault, during + "produce_latency=p99<1s"}, func(s *scripted) {
			s.run.FaultsInjected, s.run.Timeline = 0, []reports.Reason{{Kind: reports.EventSkipped}}
		}, undecided, "too_few_faults event_skipped"},
		"interrupted after a miss": {[]string{fault, during + "produce_unavailability=max<=5s"}, func(s *scripted) {
			stall(10, 20)(s)
			s.run.Partial = true
		}, fail, "threshold_missed interrupted"},
	})
}

func reached(seconds float64) func(*scripted) {
	return func(s *scripted) { s.run.Sampler.Recoveries[0].Reached = historytest.Instant(seconds) }
}

// Goal: the figures beside a PASS count what fell short, and a stall after a healthy period does not stretch the RTO.
func TestFiguresBesideAPass(t *testing.T) {
	res := decide(t, []string{fault}, func(s *scripted) {
		stall(11, 30)(s)
		s.At(35).Fail(0, 35)
		s.At(35.5).Write(0)
		stall(80, 82)(s)
		s.At(99.9).Write(1)
		s.Read(0, 0)
	})
	want := []reports.Shortfall{{Kind: reports.ShortfallFailed, Records: 1, Of: 8}, {Kind: reports.ShortfallUnread, Records: 1, Of: 7}}
	if diff := cmp.Diff(want, res.Shortfalls); diff != "" || res.Verdict != reports.Pass {
		t.Errorf("%s %q: %s", res.Verdict, res.ReasonTexts(), diff)
	}
	if n := res.Records; n.Delivered != 6 || n.Redelivered != 3 || n.Deliveries != 9 {
		t.Errorf("%+v", n)
	}
}

func TestRecoveryTime(t *testing.T) {
	for name, c := range map[string]struct {
		flaw func(*scripted)
		want float64
	}{
		"nothing stalls":          {nil, 0},
		"from the fault":          {stall(12, 30), 20},
		"a stall that follows on": {func(s *scripted) { stall(12, 30)(s); stall(39, 42)(s) }, 32},
		"a separate stall":        {func(s *scripted) { stall(12, 30)(s); stall(80, 82)(s) }, 20},
		"a longer separate stall": {func(s *scripted) { stall(12, 14)(s); stall(60, 90)(s) }, 30},
		"a stall without an end":  {func(s *scripted) { s.At(20).Write(1) }, never},
		"a stuck client":          {stuck(false), never},
	} {
		if got := decide(t, []string{fault}, c.flaw).RTOSeconds; got != c.want {
			t.Errorf("%s: RTO %v s, want %v", name, got, c.want)
		}
	}
}

// Goal: time after a fault is listed as not checked only if no threshold has counted it.
func TestAftermath(t *testing.T) {
	for name, c := range map[string]struct {
		threshold string
		flaw      func(*scripted)
		noted     bool
	}{
		"no threshold":                 {"description=none", stall(30, 45), true},
		"counted whole":                {during + "produce_unavailability=max<1m", stall(30, 45), false},
		"wholly after the fault":       {during + "produce_unavailability=max<1m", stall(50, 55), false},
		"counted outside the fault":    {always + "produce_unavailability=max<1m", stall(50, 55), false},
		"counted in the recovery time": {always + "recovery_time=max<1m", stall(50, 55), false},
	} {
		if res := decide(t, []string{fault, c.threshold}, c.flaw); (len(res.NotChecked) > 0) != c.noted {
			t.Errorf("%s: %q", name, res.NotChecked)
		}
	}
}

// Goal: a threshold on failed sends that passes in one phase does not hide the failed sends of the other phase.
func TestFailedSendsOfTheOtherPhase(t *testing.T) {
	const none = "produce_errors=count==0"
	for name, c := range map[string]struct {
		thresholds []string
		at         float64
		want       string
	}{
		"during a fault":  {[]string{always + none}, 25, "7 failed sends during faults"},
		"before a fault":  {[]string{during + none}, 1, "7 failed sends outside the faults"},
		"the same phase":  {[]string{during + none}, 25, ""},
		"in either phase": {[]string{during + none, always + none}, 25, ""},
	} {
		res := decide(t, append(c.thresholds, fault), func(s *scripted) {
			now := s.At(c.at).Now()
			s.Counts.ProduceErrors[s.Faults.PhaseOfWait(history.Span{From: now, To: now}).Phase] += 7
		})
		if got, _, _ := strings.Cut(strings.Join(res.NotChecked, ""), ","); got != c.want {
			t.Errorf("%s: %q", name, res.NotChecked)
		}
	}
}

// Goal: a group's objective is missed, or listed as not checked, while its partition has no leader.
func TestLeaderless(t *testing.T) {
	unled := func(s *scripted) {
		for second := 10.0; second <= 30; second++ {
			s.At(second).Led(history.At(0, 1), second == 30)
			s.run.Sampler.Sample(s.Now(), metric.Health{})
		}
	}
	res := decide(t, []string{fault, during + "fetch_unavailability=max<20s", during + "consumer_lag=max<5"}, unled)
	if len(res.ReasonTexts()) != 1 || !strings.HasSuffix(res.ReasonTexts()[0], "was 20s") ||
		len(res.NotChecked) != 1 || !strings.Contains(res.NotChecked[0], "orders-1 had no leader") {
		t.Errorf("%q, not checked: %q", res.ReasonTexts(), res.NotChecked)
	}
}

// Goal: a reason does not cite expect.minimums for a default.
func TestDefaultMinimumIsNotCited(t *testing.T) {
	res := decide(t, []string{fault}, func(s *scripted) { s.run.FaultsInjected = 0 })
	if !slices.Contains(res.ReasonTexts(), "no faults were injected, so the run proves nothing") {
		t.Error(res.ReasonTexts())
	}
}

// Goal: a guarantee about groups does not pass in a run without a group.
func TestGuaranteesWithoutAGroup(t *testing.T) {
	for groups, want := range [][]bool{{true, false, false}, {true, true, true}} {
		d := &decision{result: &reports.Result{Groups: make([]reports.Group, groups)}}
		for _, name := range []string{guarantee.ClaimNoReorder, guarantee.ClaimSingleOwner, guarantee.ClaimNoOffsetRewind} {
			d.result.Claims = append(d.result.Claims, reports.Claim{Name: name, Made: true, Held: true})
		}
		d.excludeUntested()
		if !slices.EqualFunc(d.result.Claims, want, func(c reports.Claim, isMade bool) bool { return c.Made == isMade }) {
			t.Errorf("with %d groups: %+v", groups, d.result.Claims)
		}
	}
}

// Goal: a violated guarantee counts, even in a run without a group of the workload.
func TestViolationWithoutAGroup(t *testing.T) {
	d := &decision{result: &reports.Result{Claims: []reports.Claim{{Name: guarantee.ClaimSingleOwner, Made: true}}}}
	if d.excludeUntested(); !d.result.Claims[0].Made {
		t.Error(d.result.Claims)
	}
}

// Goal: a phantom read is a finding if the scenario forbids it.
func TestPhantomReadIsAFinding(t *testing.T) {
	s := historytest.New(t, "expect.safety=[no_phantom_reads]")
	phantoms := lin.Findings{List: []lin.Finding{{Kind: lin.PhantomRead}}, Total: 1}
	d := &decision{Run: &Run{History: s.History}, result: new(reports.Result), log: &lin.Report{Phantoms: phantoms}}
	if d.noPhantomReads(); len(d.result.Anomalies) != 1 {
		t.Error(d.result.Anomalies)
	}
}

// Goal: records that no reader has seen in a compacted partition count as lost as far as the elections have lost them.
func TestUnseenLoss(t *testing.T) {
	for predicted, want := range map[int64]int64{0: 1, 3: 3, 9: 5} {
		d := &decision{
			Run: &Run{History: historytest.New(t).History, Inside: &inside{predicted: predicted}}, result: new(reports.Result),
			log: &lin.Report{Lost: 1, Compacted: 4, Partitions: []lin.PartitionLoss{{Lost: 1, Unseen: 4, Drained: true}}},
		}
		if d.countUnseenLoss(); d.log.Lost != want || d.log.Compacted != 5-want || (len(d.result.NotChecked) > 0) != (want > 1) {
			t.Errorf("%d predicted: %d lost and %d compacted, want %d lost", predicted, d.log.Lost, d.log.Compacted, want)
		}
	}
}

// Goal: a partition that nobody has written to needs no final read once its replicas are gone.
func TestEmptyPartitionIsGone(t *testing.T) {
	unread := func(isGone bool) func(*scripted) {
		return func(s *scripted) { s.readBack, s.Partition(history.At(0, 1)).Gone = []int32{0}, isGone }
	}
	all := []string{"checks.porcupine=100%"}
	checkVerdicts(t, map[string]verdictCase{
		"gone":        {all, unread(true), reports.Pass, ""},
		"only unread": {all, unread(false), reports.Inconclusive, "not_fully_read"},
	})
}

// Goal: a partition that was planned but never added is not gone.
func TestPartitionThatWasNeverAdded(t *testing.T) {
	if d := (&decision{Run: &Run{History: historytest.New(t).History}}); d.isGone(history.At(0, 2)) {
		t.Error("the third of two partitions is gone")
	}
}

// Goal: a violation that clients have seen counts, although the guarantee cannot be shown to hold from outside.
func TestViolationSeenFromOutside(t *testing.T) {
	d := &decision{Run: new(Run), result: &reports.Result{Claims: []reports.Claim{
		{Name: guarantee.ClaimNoOffsetRewind, Made: true}, {Name: guarantee.ClaimSingleOwner, Made: true, Held: true},
	}}}
	d.excludeUnseen()
	if violated, held := d.result.Claims[0], d.result.Claims[1]; !violated.Made || held.Made || len(d.result.NotChecked) != 1 {
		t.Error(d.result.Claims, d.result.NotChecked)
	}
}
