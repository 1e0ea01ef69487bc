package history_test

import (
	"testing"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios/internal/check/history"
	"github.com/windtunnel/windtunnel/scenarios/internal/check/history/historytest"
)

// Goal: a generation may come twice only if the coordinator can have forgotten the group. The commit of a consumer that has left
// creates a forgotten group again, so that commit does not show that the group was kept.
func TestGenerationAfterACommitWithoutMembership(t *testing.T) {
	owned := []lin.Partition{history.At(0, 0)}
	for name, c := range map[string]struct {
		assigned int32   // the generation
		commits  []int32 // their generations
		want     lin.Verdict
	}{
		"only after leaving": {2, []int32{-1}, lin.Ok},
		"as a member":        {2, []int32{2}, lin.Violation},
		"in generation 0":    {0, []int32{0}, lin.Violation},
		"both":               {2, []int32{2, -1}, lin.Violation},
	} {
		s := historytest.New(t, "workload.consumers.reader.count=2").At(1)
		s.Assigned(0, c.assigned, owned)
		for i, generation := range c.commits {
			commit := history.Commit{Partition: owned[0], Generation: generation, Token: uint64(i + 1)}
			s.CommitSent(commit)
			s.CommitReturned(commit, lin.Ok)
		}
		s.Released(0, owned)
		s.At(30).Assigned(1, c.assigned, owned)
		if got := s.Checkers.Owners.Finish().Verdict; got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// Goal: a restart is blamed only for a partition that has no owner after it.
func TestUnownedAfterRestart(t *testing.T) {
	s := historytest.New(t).At(1)
	g, kept, revoked := s.Groups[0], history.At(0, 0), history.At(0, 1)
	if g.IsUnownedAfterRestart(revoked) {
		t.Error("no member has restarted")
	}
	s.ReaderRestarted(0)
	s.Assigned(0, 1, []lin.Partition{kept})
	if g.IsUnownedAfterRestart(kept) || !g.IsUnownedAfterRestart(revoked) {
		t.Error("only the second partition lacks an owner")
	}
}

// Goal: only the records between the divergence and the start of the new epoch count as those of an older epoch.
func TestSkippedInAnOlderEpoch(t *testing.T) {
	for epochStart, want := range map[int64]int64{2: 0, 3: 0, 4: 2} {
		s := historytest.New(t, "workload.consumers.reader.config={ auto.offset.reset: earliest }").At(1)
		for range 5 {
			s.Write(0)
		}
		s.Read(0, 0)
		s.At(2).Lose(0, 3)
		s.Elected(history.At(0, 0), 2, epochStart)
		for range 3 {
			s.At(3).Write(0)
		}
		s.Read(0, 4)
		if got := s.Skipped(s.Groups[0]); got.Records != 2 || got.OfOlderEpoch != want {
			t.Errorf("the epoch starts at %d: %+v", epochStart, got)
		}
	}
}
