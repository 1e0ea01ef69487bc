package supervisor

import (
	"context"
	"errors"
	"reflect"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: the user's own check decides, and a check that cannot be run is no PASS.
func TestVerify(t *testing.T) {
	for want, verify := range map[reports.Verdict]func(context.Context, []string) error{
		reports.Pass:         func(context.Context, []string) error { return nil },
		reports.Fail:         func(context.Context, []string) error { return errors.New("found a row without an event") },
		reports.Inconclusive: nil,
	} {
		s, checked := feederAt(t, afterSettling).supervisor, new(reports.Program)
		s.Plan.Program.Verify, s.Verify, s.Say = "compare", verify, func(string) {}
		if s.verify(checked); checked.Verdict() != want {
			t.Errorf("got %s, want %s", checked.Verdict(), want)
		}
	}
}

// Goal: the id of a result that a command prints is its whole line. Other results keep the selector of their input.
func TestDefaultSelectorOfASink(t *testing.T) {
	p := &spec.Program{Sinks: []spec.Sink{{Name: "rows", Command: "list"}, {Name: "calls", Endpoint: "URL"}}}
	for to, hasOwn := range map[string]bool{"rows": true, "calls": false, "invoices": false} {
		work, err := workOf(p, &spec.Work{From: "orders", To: to, Match: "key"})
		if err != nil || work.To != to || reflect.ValueOf(work.In).IsZero() == hasOwn {
			t.Errorf("%s: %+v, %v", to, work, err)
		}
	}
}

// Goal: every output topic of an entry of work reaches the checker.
func TestWorkWithSeveralOutputs(t *testing.T) {
	work, err := workOf(new(spec.Program), &spec.Work{From: "orders", To: "accepted,rejected", Match: "key"})
	if err != nil || work.To != "accepted" || len(work.Others) != 1 || work.Others[0].Topic != "rejected" {
		t.Errorf("%+v, %v", work, err)
	}
}

// Goal: a result that may have been lost rules out a PASS, unless the user's own check decides.
func TestResultsInDoubtAreNoPass(t *testing.T) {
	for _, c := range []struct {
		inDoubt int64
		verify  string
		want    reports.Verdict
	}{{0, "", reports.Pass}, {1, "", reports.Inconclusive}, {1, "compare", reports.Pass}} {
		s, checked := feederAt(t, afterSettling).supervisor, &reports.Program{Work: []reports.ProgramWork{{InDoubt: c.inDoubt}}}
		s.Plan.Program.Verify, s.Verify, s.Say = c.verify, func(context.Context, []string) error { return nil }, func(string) {}
		if s.verify(checked); checked.Verdict() != c.want {
			t.Errorf("%+v: got %s", c, checked.Verdict())
		}
	}
}
