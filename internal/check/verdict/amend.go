package verdict

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/reports"
)

// Amendment is what became known after a run was decided, or in place of a result.
type Amendment struct {
	// Failures fail the run. They come before its other reasons, which may all follow from them.
	Failures []reports.Reason `json:"failures,omitempty"`
	// Doubts make the run inconclusive, unless it has failed.
	Doubts []reports.Reason `json:"doubts,omitempty"`
}

// Amend adds reasons to a result. Its verdict can only get worse, and a failure stays one.
func Amend(result *reports.Result, a Amendment) {
	if len(a.Failures) > 0 {
		result.Verdict = result.Verdict.With(reports.Fails)
	}
	if len(a.Doubts) > 0 {
		result.Verdict = result.Verdict.With(reports.Undecided)
	}
	result.TypedReasons = slices.Concat(a.Failures, result.TypedReasons, a.Doubts)
	result.Reasons = slices.Concat(textsOf(a.Failures), result.Reasons, textsOf(a.Doubts))
}

// Crash is the amendment for a run that panicked with a value.
func Crash(value any) Amendment {
	return Amendment{Failures: []reports.Reason{{Kind: reports.Crashed, Text: fmt.Sprint("the simulator crashed: ", value)}}}
}

func textsOf(reasons []reports.Reason) (texts []string) {
	for _, reason := range reasons {
		texts = append(texts, reason.Text)
	}
	return texts
}
