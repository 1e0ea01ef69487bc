package supervisor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/internal/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
	"github.com/windtunnel/windtunnel/scenarios/internal/verdict"
	"github.com/windtunnel/windtunnel/scenarios/internal/wait"
)

func checkerConfig(s *plan.Plan, start time.Time) (program.Config, error) {
	x := &s.Expect.Program
	config := program.Config{
		Start:  start,
		Expect: program.Expect{NoDuplicates: x.Duplicated == "none", NoReordering: x.Reordered == "none", AllowSkipped: x.Skipped == "allowed", AllowLoss: x.Lost == "allowed"},
		Advice: program.Advice{
			AllowSkipped:    "If this is intended, set expect.program.skipped: allowed.",
			FailOnDuplicate: "With expect.program.duplicated: none this fails the run.",
			DeclareWork:     "Declare its results in program.work, or list each record in the file SIMRUN_PROCESSED.",
		},
	}
	if s.Program == nil {
		return config, nil
	}
	for _, w := range s.Program.Work {
		work := program.Work{From: w.From, To: w.To, ExactlyOnce: w.Guarantee == "exactly_once"}
		var err1, err2 error
		if w.To != "" {
			work.Match, err1 = program.ParseSelector(w.Match)
		}
		if w.In != "" {
			work.In, err2 = program.ParseSelector(w.In)
		}
		if err := cmp.Or(err1, err2); err != nil {
			return config, fmt.Errorf("program.work from %s: %w", w.From, err)
		}
		config.Work = append(config.Work, work)
	}
	return config, nil
}

const (
	backlogEvery = 200 * time.Millisecond
	// A program that has committed everything is stopped once it has made no progress for quietTime, so that work which
	// it commits too early can still finish, but no later than afterglow: it may produce for ever.
	quietTime = time.Second
	afterglow = 10 * time.Second
	// commitWait is how long a program gets to commit what it has fetched: more than auto.commit.interval.ms by default.
	commitWait = 7 * time.Second
)

// awaitCaughtUp returns when the workload and the timeline are done and the program has consumed everything, or has
// made no progress for the scenario's settle time.
func (s *Supervisor) awaitCaughtUp(ctx context.Context, l Load) {
	select {
	case <-l.Produced:
	case <-ctx.Done():
		return
	}
	s.Say("waiting for your program to catch up")
	var progress uint64
	var least program.Backlog
	active, advanced, behind := time.Now(), time.Now(), time.Now()
	for ; ctx.Err() == nil; wait.Sleep(ctx, backlogEvery) {
		limited, cancel := context.WithTimeout(ctx, 5*time.Second)
		b, err := s.checker.Backlog(limited, s.Admin)
		cancel()
		if now := s.checker.Progress(); now != progress {
			progress, active = now, time.Now()
		}
		if l.Events() > s.triggers.count() { // one that waits for its moment may never come
			active, advanced, behind = time.Now(), time.Now(), time.Now()
			continue
		}
		if err == nil && b != least { // its own produces must not keep a stuck consumer alive
			least, advanced = b, time.Now()
		}
		fetched := err == nil && b.Unfetched == 0 && !b.Joining && (progress > 0 || b.Consumes)
		if !fetched || b.Uncommitted > 0 {
			behind = time.Now()
		}
		switch quiet := time.Since(active); {
		case fetched && b.Uncommitted == 0 && (quiet >= quietTime || time.Since(behind) >= afterglow || !b.Consumes),
			fetched && quiet >= commitWait:
			s.checker.ExpectFinished()
			s.mu.Lock()
			s.notes = append(s.notes, "simrun stopped the program after it had caught up, so its exit status does not count.")
			s.mu.Unlock()
			return
		case time.Since(advanced) >= s.Scenario.Settle && (quiet >= s.Scenario.Settle || time.Since(advanced) >= stallFactor*s.Scenario.Settle),
			s.now() >= s.Scenario.Duration+catchUpMax:
			s.giveUp(b, err)
			return
		}
	}
}

const (
	// stallFactor is how many settle times a program may be busy without its backlog changing.
	stallFactor = 5
	// catchUpMax ends the wait for a program that feeds its own input.
	catchUpMax = 30 * time.Minute
)

func (s *Supervisor) giveUp(b program.Backlog, err error) {
	why := fmt.Sprintf("%d offsets were not fetched and %d not committed", b.Unfetched, b.Uncommitted)
	switch {
	case err != nil:
		why = err.Error()
	case b.Joining:
		why = "its group was not assigned any partition"
	case !b.Consumes:
		why = "it neither produced nor fetched a record; it finds the brokers in KAFKA_BOOTSTRAP_SERVERS"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.doubts = append(s.doubts, reports.Reason{Kind: reports.NotSettled,
		Text: fmt.Sprintf("the program did not catch up (settle is %v): %s", s.Scenario.Settle, why)})
}

// Check does the final read of the program's topics, once its last requests have arrived.
func (s *Supervisor) Check() *reports.Program {
	ctx, cancel := context.WithTimeout(s.ctx, 2*drainTime)
	defer cancel()
	for slices.ContainsFunc(s.instances, func(i *instance) bool { return s.Network.Connected(i.name) }) && wait.Sleep(ctx, 10*time.Millisecond) {
	}
	for _, i := range s.instances {
		s.Network.Reset(i.name) // of a process that has outlived the program
	}
	_ = s.checker.ReadCluster(s.ctx, s.Admin) // Finish reports the error
	return s.checker.Finish()
}

// AddReasons gives the verdict what is known of the program.
func (s *Supervisor) AddReasons(run *verdict.Run, checked *reports.Program) {
	s.mu.Lock()
	defer s.mu.Unlock()
	run.RootCauses, run.Doubts = append(run.RootCauses, s.failures...), append(run.Doubts, s.doubts...)
	for _, finding := range checked.Findings {
		switch finding.Severity {
		case reports.Fails:
			run.RootCauses = append(run.RootCauses, reports.Reason{Kind: reports.ProgramFailed, Text: finding.Text})
		case reports.Undecided:
			run.Doubts = append(run.Doubts, reports.Reason{Kind: reports.CheckerUndecided, Text: finding.Text})
		}
	}
	if checked.Acked+checked.Fetched > 0 || len(s.doubts)+len(s.failures) > 0 {
		return
	}
	const idle = "no record was acknowledged to it, and it fetched none. It finds the brokers in KAFKA_BOOTSTRAP_SERVERS."
	if s.Scenario.NeedsProgram() == nil {
		checked.NotChecked = append(checked.NotChecked, "your program: "+idle)
		return
	}
	run.Doubts = append(run.Doubts, reports.Reason{Kind: reports.MinimumNotReached, Text: "the run proves nothing about your program: " + idle})
}
