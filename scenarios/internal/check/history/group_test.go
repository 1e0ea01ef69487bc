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
