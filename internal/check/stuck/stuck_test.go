package stuck

import (
	"testing"
	"time"
)

// Goal: the wait counts from the last progress or excuse, and clients that are still busy get twice the time.
func TestPatience(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	for name, c := range map[string]struct {
		Patience
		endsAt int64
	}{
		"idle":    {Patience{Advanced: at(5)}, 15},
		"excused": {Patience{Advanced: at(5), Excused: at(8)}, 18},
		"busy":    {Patience{Advanced: at(5), Active: at(24)}, 25},
	} {
		c.Settle = 10 * time.Second
		if c.Over(at(c.endsAt-1)) || !c.Over(at(c.endsAt)) {
			t.Errorf("%s: the wait does not end at %d s", name, c.endsAt)
		}
	}
}

// Goal: only records that were not fetched, or a commit that is due, prove that a consumer is stuck.
func TestCertain(t *testing.T) {
	for left, want := range map[Unfinished]bool{{}: false, {Unfetched: true}: true, {OwesCommit: true}: true} {
		if left.Certain() != want {
			t.Errorf("%+v: want %v", left, want)
		}
	}
}
