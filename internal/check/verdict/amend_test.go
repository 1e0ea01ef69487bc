package verdict

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: an amendment never improves a verdict or turns a failure into a doubt, and both lists of reasons stay in step.
func TestAmend(t *testing.T) {
	failure := []reports.Reason{{Kind: reports.NotDeterministic, Text: "failure"}}
	doubt := []reports.Reason{{Kind: reports.ProcessDied, Text: "doubt"}}
	for _, c := range []struct {
		was       reports.Verdict
		amendment Amendment
		want      reports.Verdict
		reasons   []string
	}{
		{reports.Pass, Amendment{}, reports.Pass, nil},
		{reports.Pass, Amendment{Doubts: doubt}, reports.Inconclusive, []string{"doubt"}},
		{reports.Pass, Amendment{Failures: failure, Doubts: doubt}, reports.Fail, []string{"failure", "doubt"}},
		{reports.Inconclusive, Amendment{}, reports.Inconclusive, []string{"own"}},
		{reports.Inconclusive, Amendment{Failures: failure}, reports.Fail, []string{"failure", "own"}},
		{reports.Fail, Amendment{Doubts: doubt}, reports.Fail, []string{"own", "doubt"}},
	} {
		r := &reports.Result{Verdict: c.was}
		if c.was != reports.Pass {
			r.AddReason(reports.Reason{Kind: reports.NoProgress, Text: "own"})
		}
		Amend(r, c.amendment)
		if r.Verdict != c.want || !slices.Equal(r.Reasons, c.reasons) || !slices.Equal(textsOf(r.TypedReasons), c.reasons) {
			t.Errorf("%s with %v: %s, %q, %v", c.was, c.amendment, r.Verdict, r.Reasons, r.TypedReasons)
		}
	}
}
