package programdrill

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// varyingCaveat stands beside the verdict if --results is a range.
const varyingCaveat = "not checked: that each record has all of its results (give --results one number)"

func resultsVary(res *reports.Result) bool {
	return slices.ContainsFunc(res.Program.Work, func(w reports.ProgramWork) bool { return w.ResultsVary })
}

// fewestResults is the lowest number of results that a record had in some runs, or 0 if no run says.
func fewestResults(runs ...*reports.Result) (fewest int64) {
	for _, res := range runs {
		for _, w := range res.Program.Work {
			if w.FewestResults > 0 {
				fewest = min(cmp.Or(fewest, w.FewestResults), w.FewestResults)
			}
		}
	}
	return fewest
}

// whyResultsAreFewer is empty unless a record of a drill had fewer results than any record had without a fault. That is a
// doubt and no risk, because the range allows a rare record with few results.
func whyResultsAreFewer(outcomes []Outcome) string {
	i := slices.IndexFunc(outcomes, func(o Outcome) bool { return o.Name == noFault })
	if i < 0 {
		return ""
	}
	usual := fewestResults(outcomes[i].Results...)
	for _, o := range outcomes {
		if fewest := fewestResults(o.Results...); fewest > 0 && fewest < usual {
			return fmt.Sprintf("the drill %q left a record with only %s, but each record had at least %d without a fault. "+
				"If no record may have fewer, let --results begin at %[3]d, and the drills show the cause.",
				o.Title, plural.Of(fewest, "result"), usual)
		}
	}
	return ""
}
