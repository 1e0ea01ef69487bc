package linearizability

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: a checker that cannot remember everything says so, and accuses nobody of what it has
// forgotten. Method: a flawless history with a gap behind each record, as markers leave them;
// one of hours, and one that is too long.
func TestOverflowIsNoFinding(t *testing.T) {
	testtier.Long(t)
	at := Partition{Topic: 1}
	key := OffsetKey{Group: 1, Partition: at}
	for _, records := range []int64{100_000, intervalsMax + 1} {
		copies, shares, letters := NewCopyChecker(nil), NewShareChecker(noMarkers), &LetterChecker{}
		shares.Rules(key.Group, ShareRules{Limit: 5, Lock: 1})
		last := 2 * (records - 1)
		for offset := int64(0); offset <= last; offset += 2 {
			copies.Passed(key.Group, at, offset, offset+1)
			letters.Rejecting(key, offset, offset+1)
			letters.Letter(key, offset, false, 1)
			now := offset * lateNanos
			shares.Acquired(key, Acquisition{First: offset, Last: offset, Count: 1, Asked: now, Answered: now}, 1)
			shares.Confirmed(key, 0, offset, offset, Accepted, now, 1)
		}
		copies.Stands(key.Group, at, last, last+1, 1)
		if _, missing := shares.Missing(key, last, last+1); missing > 0 || shares.Open(key, last, last+1, 0) > 0 {
			t.Errorf("%d records: the share group is not done with the last one", records)
		}
		judged := func(findings Findings, inconclusive []string) {
			t.Helper()
			if findings.Total > 0 || len(inconclusive) > 0 != (records > intervalsMax) {
				t.Errorf("%d records: %d findings, undecided: %q", records, findings.Total, inconclusive)
			}
		}
		judged(copies.Finish())
		judged(shares.Finish())
		judged(letters.Finish(1))
	}
}

// Goal: the same of copies whose transactions are not remembered.
func TestCopiesOfForgottenTransactions(t *testing.T) {
	at, transactions := Partition{Topic: 1}, NewTransactionChecker()
	transactions.count = transactionsMax
	copies, id := NewCopyChecker(transactions), BatchID(1)
	transactions.Begun(id)
	copies.Sent(1, id, []Copy{{From: at, Count: 1}})
	copies.Stored(id)
	copies.Settle(1)
	copies.Stands(1, at, 0, 1, 1)
	if findings, inconclusive := copies.Finish(); findings.Total > 0 || len(inconclusive) == 0 {
		t.Errorf("%d findings, undecided: %q", findings.Total, inconclusive)
	}
}
