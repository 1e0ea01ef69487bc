package history_test

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// withApplication has two entries, of which only the first has some further keys. They share a group, unless the first has state.
func withApplication(t *testing.T, keys string) *historytest.Script {
	group := "g"
	if strings.HasPrefix(keys, "state") {
		group = "other"
	}
	return historytest.New(t, "topics.copies={ partitions: 2, replication.factor: 3 }",
		"workload.consumers=[{ name: first, group: g, topic: orders, "+keys+" }, { name: second, group: "+group+", topic: orders }]").At(1)
}

// Goal: one entry is enough for a group to write, or to finish its records later.
func TestWhatAGroupDoes(t *testing.T) {
	for keys, want := range map[string]struct{ writes, later bool }{
		"": {}, "sink: 1s": {later: true}, "copy_to: copies": {writes: true}, "state: 1MB": {writes: true},
	} {
		if g := withApplication(t, keys).Groups[0]; g.Writes != want.writes || g.FinishesLater != want.later {
			t.Errorf("%q: writes %v, finishes later %v", keys, g.Writes, g.FinishesLater)
		}
	}
}

// Goal: the latency of every producer counts, except that of a changelog. The workload has producer 0, the copies 1 and 2, and
// the state stores 3 and 4.
func TestLatencyLeavesOutOnlyChangelogs(t *testing.T) {
	for producer := range int32(6) {
		s := withApplication(t, "state: 1MB")
		b := s.Send(0, 0)
		b.Producer = producer
		s.Ack(b)
		if _, _, most := s.Produce.EndSecond(1); (most > 0) != (producer != 3) {
			t.Errorf("producer %d: a latency of %v", producer, most)
		}
	}
}

// Goal: abandoned records count from offset 0 and around a finished record, and the last process that left some is named.
func TestAbandonedRecordsOfTwoPartitions(t *testing.T) {
	s, all := withApplication(t, "sink: 1s"), history.Offsets{To: 3}
	s.WorkAbandoned(0, history.At(0, 0), all) // before any delivery
	s.WorkFinished(0, history.At(0, 0), all)
	for _, p := range []int32{1, 0} {
		for range 3 {
			s.Write(p)
		}
		s.Read(p, 0)
		s.Commit(p, 3)
		s.WorkFinished(0, history.At(0, p), history.Offsets{From: 1, To: 2})
		s.At(float64(3-p)).WorkAbandoned(0, history.At(0, p), all)
	}
	s.At(9).WorkAbandoned(1, history.At(0, 0), history.Offsets{From: 1, To: 2})
	s.ReadBack(0, 1)
	if records, last := s.NeverFinished(s.Groups[0]); records != 4 || last != (history.Abandonment{At: historytest.Instant(3)}) {
		t.Errorf("%d records, %+v", records, last)
	}
}

// Goal: a refused commit without membership does not excuse a generation that comes twice.
func TestRefusedCommitRenewsNoGroup(t *testing.T) {
	s, owned := withApplication(t, ""), []lin.Partition{history.At(0, 0)}
	s.Assigned(0, 2, owned)
	refused := history.Commit{Partition: owned[0], Generation: -1, Token: 1}
	accepted := history.Commit{Partition: owned[0], Generation: 2, Token: 2}
	s.CommitSent(refused)
	s.CommitReturned(refused, lin.Violation)
	s.CommitSent(accepted)
	s.CommitReturned(accepted, lin.Ok)
	s.Released(0, owned)
	s.At(30).Assigned(1, 2, owned)
	if got := s.Checkers.Owners.Finish().Verdict; got != lin.Violation {
		t.Error(got)
	}
}

// Goal: two outages stay apart although a new producer queues its record of the second outage only after that has ended.
func TestRecordThatIsQueuedAfterItsOutage(t *testing.T) {
	s, at := historytest.New(t, "timeline=[{ at: 10s, for: 10s, fault: pause, target: one }]"), history.At(0, 0)
	s.Fault(10, 20)
	s.At(15).Fail(0, 10)
	s.At(20).Writable(at, true)
	s.Fault(60, 70)
	s.At(60).Writable(at, false)
	s.At(70).Writable(at, true)
	s.Ack(s.Send(0, 60))
	if got := s.Faults.Outages(); len(got) != 2 || got[0].To != historytest.Instant(20) {
		t.Errorf("outages %v", got)
	}
}

// Goal: a partition that returns twice before any producer tries again was out until its last return.
func TestReturnsThatNoProducerTries(t *testing.T) {
	s, at := historytest.New(t, "timeline=[{ at: 10s, for: 20s, fault: pause, target: one }]"), history.At(0, 0)
	s.Fault(10, 30)
	s.At(15).Fail(0, 10)
	s.At(20).Writable(at, true)
	s.At(21).Writable(at, false)
	s.At(30).Writable(at, true)
	s.At(40).Write(0)
	if got := s.Faults.LongestOutage(); got.To != historytest.Instant(30) {
		t.Errorf("the outage is %v", got)
	}
}
