package linearizability

import (
	"slices"
	"testing"
)

// ackedWithoutOffset returns a checker to which batch 1, of two records, has been acknowledged without its offset.
func ackedWithoutOffset() *Checker {
	c := NewChecker(Config{Asserted: allAsserted})
	c.Invoke(Partition{}, NewBatchID(1, 1), 2, true, 0)
	c.Acked(Partition{}, NewBatchID(1, 1), -1, 0)
	return c
}

// Goal: operations that begin after such an acknowledgement lie above the batch, also if a truncation hands out their floors.
func TestFloorsOfAnUnplacedBatch(t *testing.T) {
	for _, truncates := range []bool{false, true} {
		c, p, later := ackedWithoutOffset(), Partition{}, NewBatchID(2, 1)
		c.InvokeRead(1, p, 0)
		c.Invoke(p, later, 1, true, 0)
		c.ReadBatch(0, p, 0, 2, NewBatchID(1, 1), 0, 0)
		if truncates {
			c.Truncated(p, 2, testCause, 0)
		}
		got := []bool{c.FilledBefore(later, -1), c.FilledBefore(later, 0), c.FilledBefore(later, 2), c.FilledBefore(NewBatchID(3, 1), 0)}
		if !slices.Equal(got, []bool{false, true, false, false}) {
			t.Errorf("with a truncation %t: filled before the later batch: %v", truncates, got)
		}
		c.HighWatermark(1, p, 0, -1, true, 0)
		if findings := c.Finish().Findings.List; !slices.ContainsFunc(findings, func(f Finding) bool { return f.Kind == StaleRead }) {
			t.Errorf("with a truncation %t: the stale read is not among %v", truncates, findings)
		}
	}
}

// Goal: a second acknowledgement does not excuse a read that missed the batch after the first.
func TestUnplacedBatchAckedTwice(t *testing.T) {
	c, p := ackedWithoutOffset(), Partition{}
	c.InvokeRead(1, p, 0)
	c.HighWatermark(1, p, 0, -1, true, 0)
	c.Acked(p, NewBatchID(1, 1), -1, 0)
	c.ReadBatch(0, p, 0, 2, NewBatchID(1, 1), 0, 0)
	c.Drained(0, p, 2, 0)
	if report := c.Finish(); report.Verdict != Violation {
		t.Errorf("%v, want a violation", report.Verdict)
	}
}
