package history_test

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	lin "github.com/windtunnel/windtunnel/linearizability"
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

// Goal: a commit from outside recreates a group only if its offsets can have expired by then.
func TestCommitToAnExpiredGroup(t *testing.T) {
	owned := []lin.Partition{history.At(0, 0)}
	for keptUntil, want := range map[float64]lin.Verdict{10: lin.Ok, 40: lin.Ok, 41: lin.Violation, 100: lin.Violation} {
		s := historytest.New(t, "cluster.brokers.config={ offsets.retention.minutes: 1 }").At(1)
		s.Assigned(0, 6, owned)
		commit := history.Commit{Partition: owned[0], Generation: 6, Token: 1}
		s.CommitSent(commit)
		s.CommitReturned(commit, lin.Ok)
		s.KeptUntil = kept(historytest.Instant(keptUntil))
		commit.Generation, commit.Token = -1, 2
		s.At(100).CommitSent(commit)
		s.CommitReturned(commit, lin.Ok)
		s.Released(0, owned)
		s.Assigned(0, 2, owned)
		if got := s.Checkers.Owners.Finish().Verdict; got != want {
			t.Errorf("a member until %v s: %v, want %v", keptUntil, got, want)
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
	for _, c := range []struct {
		divergence, epochStart int64
		isReset                bool
		want                   int64
	}{{2, 2, false, 0}, {2, 3, false, 0}, {3, 4, false, 0}, {2, 4, true, 0}, {2, 4, false, 2}} {
		s := historytest.New(t, "workload.consumers.reader.config={ auto.offset.reset: earliest }").At(1)
		for range 5 {
			s.Write(0)
		}
		s.Read(0, 0)
		s.At(2).Lose(0, 3)
		s.Elected(history.At(0, 0), c.divergence, c.epochStart)
		for range 3 {
			s.At(3).Write(0)
		}
		if c.isReset {
			s.ReadAfterReset(0, 4)
		} else {
			s.Read(0, 4)
		}
		if got := s.Skipped(s.Groups[0]); got.Records != 2 || got.OfOlderEpoch != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

// Goal: a group that was empty for a moment may lose an offset only under the consumer protocol, and only if the commit is old.
func TestExpiryInABrieflyEmptyGroup(t *testing.T) {
	owned := []lin.Partition{history.At(0, 0)}
	for _, c := range []struct {
		protocol string
		emptyAt  float64
		want     lin.Verdict
	}{{"consumer", 100, lin.Ok}, {"consumer", 50, lin.Violation}, {"classic", 100, lin.Violation}} {
		s := historytest.New(t, "cluster.brokers.config={ offsets.retention.minutes: 1 }",
			"workload.consumers.reader.config={ group.protocol: "+c.protocol+" }").At(1)
		s.Assigned(0, 1, owned)
		commit := history.Commit{Partition: owned[0], Generation: 1, Token: 1}
		s.CommitSent(commit)
		s.CommitReturned(commit, lin.Ok)
		s.KeptUntil = kept(historytest.Instant(c.emptyAt))
		s.At(c.emptyAt).Released(0, owned)
		s.At(c.emptyAt+1).Assigned(0, 2, owned)
		s.OffsetRequested(0, owned[0])
		s.OffsetFetched(history.FetchedOffset{Partition: owned[0], OK: true, Offset: -1})
		if got := s.Checkers.Offsets.Finish(0).Verdict; got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// Goal: a group's longest work is that of its largest poll.
func TestLongestWork(t *testing.T) {
	s := historytest.New(t, "workload.consumers.reader.processing_time=1s", "workload.consumers.reader.count=2")
	s.At(1).Write(0)
	s.Write(0)
	s.Read(0, 0)
	s.At(10).Write(0)
	s.Read(0, 2)
	if got := s.LongestWork(s.Groups[0]); got != 2*time.Second {
		t.Error(got)
	}
}

// Goal: a group has to read a batch that a second election has brought back.
func TestReturnedBatchIsUnread(t *testing.T) {
	s := historytest.New(t).At(1)
	batch := s.Send(0, 1)
	s.Ack(batch)
	s.Lose(0, 1)
	s.Returned(batch.Partition, batch.ID, history.Offsets{To: 1})
	if got := s.Unread(s.Groups[0]); got != 1 {
		t.Errorf("%d unread", got)
	}
}

// Goal: a rejection is remembered for its producer and its partition, also after a later timeout.
func TestRejectionIsRemembered(t *testing.T) {
	s := historytest.New(t).At(1)
	s.Failed(s.Send(0, 1), history.Failure{Reason: "invalid", Definite: true, Invalid: true})
	s.At(2).Fail(0, 2)
	p, want := s.Producer(0), historytest.Instant(1)
	if p.InvalidAt != want || p.InvalidReason != "invalid" || p.Failing[history.At(0, 0)].InvalidAt != want {
		t.Errorf("%+v", p)
	}
}

// Goal: records of an older epoch that were deleted before the group came to them are not blamed on the election.
func TestDeletedInAnOlderEpoch(t *testing.T) {
	s := historytest.New(t).At(1)
	s.Elected(history.At(0, 0), 0, 1)
	s.Write(0)
	s.LogStarts(history.At(0, 0), 1, lin.RetentionReason)
	if got := s.Skipped(s.Groups[0]); got.Records != 1 || got.OfOlderEpoch != 0 {
		t.Errorf("%+v", got)
	}
}

// Goal: an assignment of an older epoch is no second owner if its member's session has run out. Any other assignment is.
func TestAssignmentAfterItsSession(t *testing.T) {
	owned := []lin.Partition{history.At(0, 0)}
	for _, c := range []struct {
		protocol   string
		generation int32
		keptUntil  float64
		want       lin.Verdict
	}{{"consumer", 4, 10, lin.Ok}, {"consumer", 4, 11, lin.Violation}, {"consumer", 5, 10, lin.Violation}, {"classic", 4, 10, lin.Violation}} {
		s := historytest.New(t, "workload.consumers.reader.count=2", "workload.consumers.reader.config={ group.protocol: "+c.protocol+" }")
		s.KeptUntil = kept(historytest.Instant(50), historytest.Instant(c.keptUntil))
		s.At(9).Assigned(0, 5, owned)
		s.At(10).Assigned(1, c.generation, owned)
		if got := s.Checkers.Owners.Finish().Verdict; got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// Goal: an offset may expire although an expelled member still tries to commit, and may not if that commit was stored.
func TestRefusedCommitRenewsNoOffset(t *testing.T) {
	owned := []lin.Partition{history.At(0, 0)}
	for outcome, want := range map[lin.Verdict]lin.Verdict{lin.Violation: lin.Ok, lin.Ok: lin.Violation} {
		s := historytest.New(t, "cluster.brokers.config={ offsets.retention.minutes: 1 }").At(1)
		s.Assigned(0, 2, owned)
		commit := history.Commit{Partition: owned[0], Generation: 2, Token: 1}
		s.CommitSent(commit)
		s.CommitReturned(commit, lin.Ok)
		s.KeptUntil = kept(historytest.Instant(10))
		commit.Token++
		s.At(100).CommitSent(commit)
		s.CommitReturned(commit, outcome)
		s.Released(0, owned)
		s.Assigned(0, 1, owned)
		s.OffsetRequested(0, owned[0])
		s.OffsetFetched(history.FetchedOffset{Partition: owned[0], OK: true, Offset: -1})
		if offsets, owners := s.Checkers.Offsets.Finish(0).Verdict, s.Checkers.Owners.Finish().Verdict; offsets != want || owners != want {
			t.Errorf("after the outcome %v: %v and %v", outcome, offsets, owners)
		}
	}
}

// Goal: under the consumer protocol, an old commit does not expire while its group has a member.
func TestOldCommitOfAGroupWithAMember(t *testing.T) {
	owned := []lin.Partition{history.At(0, 0)}
	s := historytest.New(t, "cluster.brokers.config={ offsets.retention.minutes: 1 }",
		"workload.consumers.reader.config={ group.protocol: consumer }").At(1)
	s.Assigned(0, 6, owned)
	commit := history.Commit{Partition: owned[0], Generation: 6, Token: 1}
	s.CommitSent(commit)
	s.CommitReturned(commit, lin.Ok)
	s.KeptUntil = kept(historytest.Instant(101))
	commit.Generation, commit.Token = -1, 2
	s.At(100).CommitSent(commit)
	s.CommitReturned(commit, lin.Ok)
	s.At(102).Released(0, owned)
	s.KeptUntil = kept(historytest.Instant(150))
	s.Assigned(0, 2, owned)
	if got := s.Checkers.Owners.Finish().Verdict; got != lin.Violation {
		t.Errorf("an earlier generation of a kept group: %v", got)
	}
}

// Goal: a later generation is no sign of a forgotten group, so the checker still knows which commits are too old.
func TestLaterGenerationKeepsTheOwners(t *testing.T) {
	owned := []lin.Partition{history.At(0, 0)}
	s := historytest.New(t).At(1)
	s.Assigned(0, 6, owned)
	s.Released(0, owned)
	s.At(30).Assigned(0, 7, nil)
	if !s.Checkers.Owners.Superseded(s.Groups[0].Key(owned[0]), 5) {
		t.Error("generation 6 is forgotten")
	}
}

// Goal: a streak, also a merged one, knows the latest time at which a producer gave up too early.
func TestPrematureFailuresOfAStreak(t *testing.T) {
	s := historytest.New(t)
	s.Failed(s.At(5).Send(0, 5), history.Failure{Definite: true, Premature: true})
	s.Failed(s.At(9).Send(0, 9), history.Failure{Definite: true})
	streak, want := s.Producer(0).Failing[history.At(0, 0)], historytest.Instant(5)
	merged := history.Streak{PrematureAt: historytest.Instant(2)}
	merged.Merge(streak)
	if streak.PrematureAt != want || s.Producer(0).PrematureAt != want || merged.PrematureAt != want || merged.LastDue != streak.LastDue {
		t.Errorf("streak %+v, merged %+v", streak, merged)
	}
}

// kept is a History.KeptUntil that knows the first readers.
func kept(until ...clock.Instant) func(int32) clock.Instant {
	return func(reader int32) clock.Instant { return append(until, 0)[min(int(reader), len(until))] }
}
