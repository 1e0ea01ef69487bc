package program

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// If the number of a record's results is a range, no count shows that one of them is lost. Only the program's requests do.

// resultsVary reports whether a record that has a result may lack another one unnoticed.
func (w *workCheck) resultsVary() bool { return w.MaxResults > max(1, w.MinResults) }

// abandonment looks for a result of one id that the program has tried to send, and has given up.
type abandonment struct {
	content uint64 // of the entries that are being added; equal results come together
	stored  bool
	latest  attempt // of that content

	unstored       attempt // the attempt that failed last, of all results that are not stored
	lastSent       attempt
	severalSenders bool
}

// add takes a stored result, or an attempt to store a result.
func (a *abandonment) add(e *workEntry) {
	if e.content != a.content {
		a.closeContent()
		a.content = e.content
	}
	if !e.isAttempt {
		a.stored = true
		return
	}
	if a.lastSent.sent > 0 && a.lastSent.process != e.attempt.process {
		a.severalSenders = true
	}
	if e.attempt.sent > a.latest.sent {
		a.latest = e.attempt
	}
	if e.attempt.sent > a.lastSent.sent {
		a.lastSent = e.attempt
	}
}

func (a *abandonment) closeContent() {
	failed := !a.stored && a.latest.outcome == unacknowledged // the check for lost records covers the acknowledged ones
	if failed && a.latest.retryableFrom() > a.unstored.retryableFrom() {
		a.unstored = a.latest
	}
	a.stored, a.latest = false, attempt{}
}

// find comes after the last entry. A retry may differ from the first attempt, as in a timestamp. So a result counts as
// abandoned only if nothing that could be its retry has followed, and no other process has worked on the record.
func (a *abandonment) find() (failed attempt, found bool) {
	a.closeContent()
	mayBeRetried := a.lastSent.sent > a.unstored.retryableFrom()
	return a.unstored, a.unstored.sent > 0 && !mayBeRetried && !a.severalSenders
}

// isInDoubt comes after find. It reports whether a failed result was never stored, and no other process has taken the record over.
// What the sender has sent since may be a retry in another form, or only the record's next result.
func (a *abandonment) isInDoubt() bool {
	return a.unstored.sent > 0 && a.lastSent.process == a.unstored.process
}

// retryableFrom is when the program may have taken an attempt for failed. Without an error, it may have timed out at once.
func (a *attempt) retryableFrom() uint64 {
	if a.errorCode != 0 {
		return a.concluded
	}
	return a.sent
}

// DoubtFailedResults makes a run inconclusive in which a record may have lost one of its results.
func DoubtFailedResults(checked *reports.Program) {
	for _, w := range checked.Work {
		if w.InDoubt == 0 {
			continue
		}
		doubt := reports.Finding{Kind: reports.FindingIncomplete, Severity: reports.Undecided, Count: 1, Text: fmt.Sprintf(
			"the program may have lost a result of %s of %s: a send failed, and that result was never stored. Check every send for errors. "+
				"If a retry differs from the first attempt, as in a timestamp, state one number of results, or verify the results yourself.",
			plural.Of(w.InDoubt, "record"), w.From)}
		checked.Findings = slices.Insert(checked.Findings, 0, doubt)
	}
}
