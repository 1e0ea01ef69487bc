package reports

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// answer is the verdict in words.
type answer struct {
	Sentence string
	More     []string
}

func (r *Result) answer() answer {
	reasons := r.PlainReasons()
	if r.Verdict == Pass {
		return answer{r.passSentence(), append(reasons, r.longStall()...)}
	}
	if len(reasons) == 0 {
		return answer{}
	}
	if r.Verdict == Fail && r.thresholdOf(r.Reasons[0]) == nil {
		for i := range r.Causes {
			if c := &r.Causes[i]; c.Effect != "" && r.DecidesVerdict(c) {
				return answer{c.Effect, reasons}
			}
		}
	}
	return answer{reasons[0], reasons[1:]}
}

// passSentence includes a permitted loss, which a PASS would otherwise hide.
func (r *Result) passSentence() string {
	made, held := r.claimTally()
	text := fmt.Sprintf("The run passed %d of %s", held, plural.Of(int64(made), "guarantee"))
	if n := len(r.Thresholds); n > 0 {
		text += fmt.Sprintf(" and %d of %s", r.thresholdTally(), plural.Of(int64(n), "threshold"))
	}
	if r.Records.Lost > 0 {
		text += ", but lost " + plural.Of(r.Records.Lost, "acknowledged record")
	}
	return text + "."
}

// longStallMin is the length, in seconds, from which a PASS explains a stall.
const longStallMin = 5

// longStall says what the longest stall waited for. It is empty if there was no long one.
func (r *Result) longStall() []string {
	c := r.causeOfStall(longStallMin)
	if c == nil || c.Effect == "" || len(c.Parts) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s The largest part was %s: %s.", c.Effect, secondsText(c.Parts[0].Seconds), c.Parts[0].Text)}
}

// PlainReasons returns Reasons, with a sentence in place of each missed threshold.
func (r *Result) PlainReasons() []string {
	reasons := slices.Clone(r.Reasons)
	for i, reason := range reasons {
		if t := r.thresholdOf(reason); t != nil {
			reasons[i] = r.missSentence(t)
		}
	}
	return reasons
}

// firstReason is the reason that every report shows, in a list that is empty for a run without reasons.
func (r *Result) firstReason() []string { return r.PlainReasons()[:min(len(r.Reasons), 1)] }

// thresholdOf returns the missed threshold that a reason is about. A stored result links the two only by the threshold's name.
func (r *Result) thresholdOf(reason string) *Threshold {
	for i := range r.Thresholds {
		t := &r.Thresholds[i]
		ofScenario := reason == t.Name+" ("+t.Phase+") was "+t.Measured
		ofLoadTest := reason == t.Name+": measured "+t.Measured
		if t.missed() && (ofScenario || ofLoadTest) {
			return t
		}
	}
	return nil
}
