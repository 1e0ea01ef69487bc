package crosscluster_test

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
)

// Goal: history that retention deletes ahead of a mirror that has begun is still owed.
func TestRetentionOvertakesANewMirror(t *testing.T) {
	s := fourOldRecords(t, "0s")
	s.Copy(0)
	s.Main.Partition(partition).LogStart = 3
	s.Mirror.Jumped(partition, 3)
	s.Copy(3)
	if missing := s.FailOver().Missing; missing.Count != 2 {
		t.Errorf("%+v", missing)
	}
}

// Goal: the lost history of each partition counts once, whether or not a producer has written to that partition.
func TestLossOfHistoryBesideNewRecords(t *testing.T) {
	for written := range int32(2) {
		s := historytest.NewMirrored(t, "topics.orders.partitions=2", "topics.orders.history={ size: 4KB, age: 4h }", "mirrors.mm2.start_at=0s")
		s.Preload(4)
		s.Main.At(10).Write(written)
		if written == 1 {
			s.Main.ReadBack(1)
		}
		s.LoseMain()
		if got, want := finish(s).Lost, int64(5-written); got != want {
			t.Errorf("after a write to partition %d, %d records are lost, want %d", written, got, want)
		}
	}
}

// Goal: a mirror's lag counts unless its target is both dead and left, and its delay only while the source lives.
func TestLagBehindTheHistory(t *testing.T) {
	for name, c := range map[string]struct {
		play  func(*script)
		lag   int64
		delay time.Duration
	}{
		"one is left":        {func(*script) {}, 1, 5 * time.Second},
		"all are copied":     {func(s *script) { s.Copy(4) }, 0, 0},
		"the target is dead": {func(s *script) { s.Standby.Partition(partition).Gone = true }, 1, 5 * time.Second},
		"the target is left": {func(s *script) { s.Standby.Tracked.Left = true }, 1, 5 * time.Second},
		"the source is dead": {(*script).LoseMain, 1, 0},
	} {
		s := fourOldRecords(t, "2s")
		s.Main.Write(0)
		s.Copy(0, 1, 2, 3)
		s.Main.At(15)
		c.play(s)
		lag, m := s.Tracker.Sample(s.Main.Now()), s.Mirror
		if took := m.HistoryCopiedAt.Sub(m.StartsAt()); lag != c.lag || m.PeakDelay != c.delay || took != 8*time.Second {
			t.Errorf("%s: a lag of %d, a delay of %v, and the history took %v", name, lag, m.PeakDelay, took)
		}
	}
}

// Goal: a group that had passed the history, and reads its copies after a failover, receives those records again.
func TestHistoryThatIsReadAgain(t *testing.T) {
	s := fourOldRecords(t, "0s")
	s.Main.Write(0)
	s.Main.Read(0, 4)
	s.Copy(0, 1, 2, 3, 4)
	s.FailOver()
	s.Standby.ReadAfterReset(0, 0)
	if s.LoseMain(); finish(s).Groups[0].Redelivered != 5 {
		t.Error("the five records do not count as redelivered")
	}
}

// Goal: uncopied history keeps its age after its log has lost newer records.
func TestAgeOfHistoryAfterATruncation(t *testing.T) {
	s := fourOldRecords(t, "0s")
	s.Main.Write(0)
	s.Main.Lose(0, 1)
	if missing := s.FailOver().Missing; missing.Acked.Length().Round(time.Hour) != 4*time.Hour {
		t.Errorf("%+v", missing)
	}
}
