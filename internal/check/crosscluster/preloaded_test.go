package crosscluster_test

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/crosscluster"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
)

// fourOldRecords has a history with one record for each hour.
func fourOldRecords(t *testing.T, startAt string) *script {
	t.Helper()
	s := historytest.NewMirrored(t, "topics.orders.history={ size: 4KB, age: 4h }", "mirrors.mm2.start_at="+startAt)
	s.Preload(4)
	s.Main.At(10)
	return s
}

// Goal: a new mirror owes its target the history that the source still has, and an old mirror owes none.
func TestHistoryOfANewMirror(t *testing.T) {
	for name, c := range map[string]struct {
		startAt string
		play    func(*script)
		missing int64
		span    time.Duration
	}{
		"an old mirror":  {"null", func(*script) {}, 0, 0},
		"nothing copied": {"0s", func(*script) {}, 4, 4 * time.Hour},
		"half copied":    {"0s", func(s *script) { s.Copy(0, 1) }, 2, 2 * time.Hour},
		"all copied":     {"0s", func(s *script) { s.Copy(0, 1, 2, 3) }, 0, 0},
		"deleted before the mirror began": {"0s", func(s *script) {
			s.Main.Partition(partition).LogStart = 3
			s.Mirror.Jumped(partition, 3)
		}, 1, time.Hour},
	} {
		s := fourOldRecords(t, c.startAt)
		c.play(s)
		missing := s.FailOver().Missing
		if missing.Count != c.missing || missing.Acked.Length().Round(time.Hour) != c.span || s.Mirror.OwesHistory() != (c.missing > 0) {
			t.Errorf("%s: %+v", name, missing)
		}
		if s.LoseMain(); s.Tracker.Sample(s.Main.Now()) != c.missing || finish(s).Lost != c.missing {
			t.Errorf("%s: the lag of the dead cluster, or its loss, is not %d", name, c.missing)
		}
	}
}

// Goal: history that a new mirror leaves out is found.
func TestHistoryThatIsLeftOut(t *testing.T) {
	s := fourOldRecords(t, "0s")
	s.Copy(0, 2, 3)
	if s.LoseMain(); kindsOf(finish(s).Findings) != crosscluster.DroppedByMirror {
		t.Error("the dropped record is no finding")
	}
	s = fourOldRecords(t, "0s")
	s.Mirror.Jumped(partition, 4)
	if s.LoseMain(); finish(s).Uncopied.Count != 4 {
		t.Error("the jump to the end has left out nothing")
	}
}
