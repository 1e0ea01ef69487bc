package history_test

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Goal: of five records, a process finishes two and abandons three. Those are skipped if the group moves past them, and no member
// finishes them.
func TestNeverFinished(t *testing.T) {
	type script = *historytest.Script
	at := history.At(0, 0)
	for name, c := range map[string]struct {
		then func(script)
		want int64
	}{
		"not committed":     {func(s script) { s.Commit(0, 2) }, 0},
		"committed in part": {func(s script) { s.Commit(0, 3) }, 1},
		"committed":         {func(s script) { s.Commit(0, 5) }, 3},
		"reset to latest":   {func(s script) { s.ReadAfterReset(0, 5) }, 3},
		"received again":    {func(s script) { s.Read(0, 3); s.Commit(0, 5) }, 1},
		"finished by a former owner": {func(s script) {
			s.Commit(0, 5)
			s.WorkFinished(0, at, history.Offsets{From: 3, To: 4})
		}, 2},
		"finished before a repeat": {func(s script) {
			s.Read(0, 0)
			s.Commit(0, 5)
			s.WorkAbandoned(0, at, history.Offsets{From: 0, To: 5})
		}, 3},
		"another member has the rest": {func(s script) {
			s.Read(0, 2)
			s.Commit(0, 5)
			s.WorkAbandoned(0, at, history.Offsets{From: 3, To: 4})
		}, 1},
		"lost":          {func(s script) { s.Commit(0, 5); s.Lose(0, 2) }, 1},
		"topic deleted": {func(s script) { s.Topics[0].Deleted = 1 }, 3},
	} {
		s := historytest.New(t).At(1)
		s.Groups[0].FinishesLater = true
		for range 5 {
			s.Write(0)
		}
		s.Read(0, 0)
		s.WorkFinished(0, at, history.Offsets{From: 0, To: 2})
		s.WorkAbandoned(0, at, history.Offsets{From: 2, To: 5})
		c.then(s)
		if got, last := s.NeverFinished(s.Groups[0]); got != c.want || (last.At > 0) != (got > 0) {
			t.Errorf("%s: %d records, %+v; want %d", name, got, last, c.want)
		}
	}
}

// Goal: abandoned records that compaction has removed are not skipped, unless the next member resumes behind them.
func TestAbandonedAndCompacted(t *testing.T) {
	at := history.At(0, 0)
	for _, c := range []struct {
		resumedAt, want int64
		reader          int32
	}{{0, 0, 0}, {2, 2, 0}, {0, 5, 1}} {
		s := historytest.New(t, "topics.orders.config.cleanup.policy=compact", "workload.consumers.reader.count=2",
			"workload.producers.shop.keys={ distribution: uniform }").At(1)
		s.Groups[0].FinishesLater = true
		for range 5 {
			s.Write(0)
		}
		s.Read(0, 0)
		s.WorkAbandoned(0, at, history.Offsets{From: 0, To: 5})
		s.Positioned(0, at, c.resumedAt, history.FromCommit)
		s.CompactedAway(c.reader, at, 5, lin.Seen{})
		s.Commit(0, 5)
		if got, _ := s.NeverFinished(s.Groups[0]); got != c.want {
			t.Errorf("%+v: %d records were never finished", c, got)
		}
	}
}
