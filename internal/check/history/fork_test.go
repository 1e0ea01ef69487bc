package history_test

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
)

// Goal: what a deposed leader commits counts as truncated only where unclean elections are on, and from the newest election on.
func TestForked(t *testing.T) {
	for isUnclean, want := range map[string]history.Truncation{"false": {}, "true": {At: 2, From: 5, End: 9}} {
		s, at := historytest.New(t, "topics.orders.config.unclean.leader.election.enable="+isUnclean), history.At(0, 0)
		s.Forked(at, history.Truncation{At: 2, From: 5, End: 7})
		s.Forked(at, history.Truncation{At: 1, From: 3, End: 9})
		if got := s.Partition(at).Truncation; got != want {
			t.Errorf("unclean elections %s: %+v, want %+v", isUnclean, got, want)
		}
	}
}
