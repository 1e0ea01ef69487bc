package invariant

import "testing"

// Goal: with flush: before_ack, a high watermark above what a replica has synced is a violation. The exceptions are records that
// are deleted, and a leader that serves nothing yet and has all of those records only in the object store.
func TestHighWatermarkAboveWhatIsSynced(t *testing.T) {
	const leader, follower, highWatermark = 0, 1, 4
	for name, c := range map[string]struct {
		unsynced          int32
		isUsable          bool
		start, localStart int64
		want              bool
	}{
		"the leader restores":          {unsynced: leader, localStart: 4},
		"the records are deleted":      {unsynced: follower, isUsable: true, start: 4, localStart: 4},
		"the leader serves":            {unsynced: leader, isUsable: true, localStart: 4, want: true},
		"a local record is not synced": {unsynced: leader, localStart: 3, want: true},
		"a follower has not synced":    {unsynced: follower, localStart: 4, want: true},
	} {
		checker, l := &Checker{byID: []*nodeState{{}, {}}}, &ledger{}
		checker.cfg.FlushBeforeAck = true
		l.on(checker.byID[c.unsynced]).written.peak = highWatermark
		v := &view{start: c.start, localStart: c.localStart, hw: highWatermark, maximalISR: []int32{c.unsynced}}
		v.usable = c.isUsable
		checker.belowISREnds(l, checker.byID[leader], v)
		if isViolated := checker.total > 0; isViolated != c.want {
			t.Errorf("%s: %v", name, checker.violations)
		}
	}
}
