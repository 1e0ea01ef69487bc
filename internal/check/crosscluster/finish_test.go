package crosscluster_test

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/crosscluster"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// Method: each test begins with four records in the main cluster, acknowledged a second apart, and scripts what becomes of them.

type script = historytest.Mirrored

var partition = history.At(0, 0)

const (
	transactional       = "workload.producers.shop.transaction={ every: 1s }"
	mirrorReadCommitted = "mirrors.mm2.config.consumer.isolation.level=read_committed"
	groupReadCommitted  = "workload.consumers.reader.config.isolation.level=read_committed"
	severalInFlight     = "mirrors.mm2.config.producer.max.in.flight.requests.per.connection=5"
	compacted           = "topics.orders.config={ cleanup.policy: compact }"
	keyed               = "workload.producers.shop.keys={ distribution: uniform, cardinality: 10 }"
)

func fourRecords(t *testing.T, changes ...string) *script {
	t.Helper()
	s := historytest.NewMirrored(t, changes...)
	for second := range 4 {
		s.Main.At(float64(1 + second)).Write(0)
	}
	s.Main.At(10)
	return s
}

func finish(s *script) *crosscluster.Report {
	s.Main.At(100)
	s.ReadBack()
	return s.Tracker.Finish([]*lin.Report{s.Main.Checkers.Log.Current().Finish(), s.Standby.Checkers.Log.Current().Finish()})
}

func kindsOf(findings []reports.Finding) string {
	var kinds []string
	for _, f := range findings {
		kinds = append(kinds, f.Kind)
	}
	return strings.Join(kinds, " ")
}

// writeInTransaction adds the record at offset 4, in a transaction that ends.
func writeInTransaction(s *script, commit bool) {
	s.Main.Tracked.TransactionBegun(0)
	s.Main.Write(0)
	s.Main.Tracked.TransactionEnding(0, commit)
	s.Main.Tracked.TransactionBegun(0)
}

// Goal: a record is lost if the cluster that its clients use cannot serve it. Only the records of a lost cluster count as gone.
func TestLostRecords(t *testing.T) {
	for name, c := range map[string]struct {
		play       func(*script)
		lost, gone int64
	}{
		"nothing happens":                   {func(*script) {}, 0, 0},
		"a cluster in use loses originals":  {func(s *script) { s.Copy(0, 1, 2, 3); s.Main.Lose(0, 2) }, 2, 0},
		"a cluster that clients left does":  {func(s *script) { s.Copy(0, 1, 2); s.Main.Lose(0, 2); s.FailOver() }, 1, 0},
		"the standby loses copies":          {func(s *script) { s.Copy(0, 1, 2, 3); s.Standby.Lose(0, 2) }, 0, 0},
		"the standby loses its own record":  {func(s *script) { s.Copy(0); s.FailOver(); s.Standby.Write(0); s.Standby.Lose(0, 2) }, 1, 0},
		"a cluster is lost with all copied": {func(s *script) { s.Copy(0, 1, 2, 3); s.LoseMain() }, 0, 0},
		"a cluster is lost with one copied": {func(s *script) { s.Copy(0); s.LoseMain() }, 3, 3},
		"both clusters are lost":            {func(s *script) { s.Copy(0, 1); s.LoseMain(); s.Standby.Partition(partition).Gone = true }, 4, 4},
		"retention had deleted one":         {func(s *script) { s.Main.Partition(partition).LogStart = 1; s.LoseMain() }, 3, 3},
		"a fifth record was committed":      {func(s *script) { writeInTransaction(s, true); s.LoseMain() }, 5, 5},
		"a fifth record was aborted":        {func(s *script) { writeInTransaction(s, false); s.LoseMain() }, 4, 4},
		"a fifth is in an open transaction": {func(s *script) { s.Main.Tracked.TransactionBegun(0); s.Main.Write(0); s.LoseMain() }, 4, 4},
		"another record takes a lost offset": {func(s *script) {
			s.Copy(0, 1, 2, 3)
			s.Main.Lose(0, 1)
			s.Main.At(11).Write(0)
			s.LoseMain()
		}, 1, 1},
		"a deposed leader acknowledged a fifth": {func(s *script) {
			s.Main.Tracked.Acked(s.Main.Send(0, 10), history.Ack{Base: 4, Overruled: true})
			s.LoseMain()
		}, 5, 4},
	} {
		s := fourRecords(t)
		c.play(s)
		if r := finish(s); r.Lost != c.lost || r.Gone.Count != c.gone {
			t.Errorf("%s: %d lost and %d gone, want %d and %d", name, r.Lost, r.Gone.Count, c.lost, c.gone)
		}
	}
}

// Goal: the report says where and when the lost records were acknowledged, and which mirror had not copied them.
func TestDescriptionOfLostRecords(t *testing.T) {
	s := fourRecords(t)
	s.Copy(0)
	s.LoseMain()
	r := finish(s)
	want := crosscluster.Records{
		Count: 3, Acked: history.Span{From: historytest.Instant(2), To: historytest.Instant(4)}, Cluster: s.Main.Tracked, Topic: "orders",
		Obstacle: crosscluster.Obstacle{Fate: crosscluster.NotCopiedYet, Mirror: s.Mirror, Count: 3},
	}
	if r.Gone != want || r.LostWithin != 2*time.Second {
		t.Errorf("%+v within %s, want %+v within 2s", r.Gone, r.LostWithin, want)
	}
}

// Goal: a record that the mirror has passed and its target lacks is always counted. It is a finding against the mirror unless
// something else explains it.
func TestRecordsThatAMirrorPassed(t *testing.T) {
	const dropped = crosscluster.DroppedByMirror
	skipOne := func(s *script) { s.Copy(0, 2) }
	for name, c := range map[string]struct {
		changes  []string
		play     func(*script)
		uncopied int64
		findings string
	}{
		"the mirror lags":                   {nil, func(s *script) { s.Copy(0, 1) }, 0, ""},
		"the mirror skips a record":         {nil, skipOne, 1, dropped},
		"the mirror finds nothing to copy":  {nil, func(s *script) { s.Copy(0); s.Mirror.Passed(partition, 4) }, 3, dropped},
		"auto.offset.reset moves it":        {nil, func(s *script) { s.Copy(0); s.Mirror.Jumped(partition, 3); s.Copy(3) }, 2, ""},
		"it skips a record after the reset": {nil, func(s *script) { s.Mirror.Jumped(partition, 1); s.Copy(1, 3) }, 2, dropped},
		"the source was truncated":          {nil, func(s *script) { skipOne(s); s.Main.Lose(0, 1) }, 1, ""},
		"the target was truncated":          {nil, func(s *script) { s.Copy(0, 1); s.Standby.Lose(0, 1) }, 1, ""},
		"the mirror has stopped":            {nil, func(s *script) { skipOne(s); s.Mirror.Stopped = "a task has failed" }, 1, ""},
		"several batches are in flight":     {[]string{severalInFlight}, skipOne, 1, ""},
		"the target may lose writes":        {[]string{"mirrors.mm2.config.producer.acks=1"}, skipOne, 1, ""},
		"it reads committed transactions":   {[]string{transactional, mirrorReadCommitted}, skipOne, 1, ""},
		"it reads all transactions":         {[]string{transactional}, skipOne, 1, dropped},
		"read_committed, no transactions":   {[]string{mirrorReadCommitted}, skipOne, 1, dropped},
		"compaction removed the record":     {[]string{compacted, keyed}, skipOne, 0, ""},
		"the record was aborted": {nil, func(s *script) {
			writeInTransaction(s, false)
			s.Main.Write(0)
			s.Copy(0, 1, 2, 3, 5)
		}, 0, ""},
	} {
		s := fourRecords(t, c.changes...)
		c.play(s)
		if r := finish(s); r.Uncopied.Count != c.uncopied || kindsOf(r.Findings) != c.findings {
			t.Errorf("%s: %d uncopied and %q, want %d and %q", name, r.Uncopied.Count, kindsOf(r.Findings), c.uncopied, c.findings)
		}
	}
}

// Goal: a record that a restarted mirror copies again counts as a repeat.
func TestRepeatedCopies(t *testing.T) {
	s := fourRecords(t)
	s.Copy(0, 1, 2, 1, 2, 3)
	if r := finish(s); r.Repeats != 2 || r.Lost != 0 || r.Uncopied.Count != 0 || s.Mirror.Copied != 6 {
		t.Errorf("%d copied, and %+v", s.Mirror.Copied, r)
	}
}

// Goal: each record that a group is owed has one fate, whichever cluster delivers it.
// Method: the group has received the first four records. It fails over after two more were written.
func TestAccountOfAGroup(t *testing.T) {
	copyAll := func(s *script) { s.Copy(0, 1, 2, 3, 4, 5) }
	for name, c := range map[string]struct {
		before, after       func(*script)
		want                reports.Account
		redelivered, missed int64
		findings            string
	}{
		"it resumes at its offset": {
			before: copyAll, after: func(s *script) { s.Standby.Read(0, 4) }, want: reports.Account{Delivered: 6},
		},
		"it resumes before its offset": {
			before: copyAll, after: func(s *script) { s.Standby.Read(0, 1) }, want: reports.Account{Delivered: 6}, redelivered: 3,
		},
		"it resumes behind its offset": {
			before: copyAll, after: func(s *script) { s.Standby.Read(0, 5) }, want: reports.Account{Delivered: 5, Skipped: 1}, missed: 1,
			findings: crosscluster.TranslatedTooFar,
		},
		"auto.offset.reset starts it late": {
			before: copyAll, after: func(s *script) { s.Standby.ReadAfterReset(0, 5) },
			want: reports.Account{Delivered: 5, Skipped: 1}, missed: 1,
		},
		"repeated copies mislead the translation": {
			before: func(s *script) { s.Copy(0, 1, 2, 3, 4, 3, 5) }, after: func(s *script) { s.Standby.Read(0, 6) },
			want: reports.Account{Delivered: 5, Skipped: 1}, missed: 1,
		},
		"the mirror has yet to copy a record": {
			before: func(s *script) { s.Copy(0, 1, 2, 3, 4) }, after: func(s *script) { s.Standby.Read(0, 4) },
			want: reports.Account{Delivered: 5, Unread: 1},
		},
		"a stopped mirror never copies it": {
			before: func(s *script) { s.Copy(0, 1, 2, 3, 4); s.Mirror.Stopped = "its worker stays down" },
			after:  func(s *script) { s.Standby.Read(0, 4) }, want: reports.Account{Delivered: 5, Skipped: 1}, missed: 1,
		},
		"the record is lost with its cluster": {
			before: func(s *script) { s.Copy(0, 1, 2, 3, 4); s.LoseMain() }, after: func(s *script) { s.Standby.Read(0, 4) },
			want: reports.Account{Delivered: 5, Lost: 1},
		},
	} {
		s := fourRecords(t)
		s.Main.Read(0, 0)
		s.Main.Write(0)
		s.Main.Write(0)
		c.before(s)
		move := s.FailOver().Moves[0]
		c.after(s)
		r := finish(s)
		g := r.Groups[0]
		c.want.Acked = 6
		if g.Account != c.want || kindsOf(r.Findings) != c.findings {
			t.Errorf("%s: %+v and %q, want %+v and %q", name, g.Account, kindsOf(r.Findings), c.want, c.findings)
		}
		if g.Redelivered != c.redelivered || move.Redelivered != c.redelivered || g.Missed.Count != c.missed || move.Skipped != c.missed {
			t.Errorf("%s: %+v and %+v, want %d redelivered and %d missed", name, g, move, c.redelivered, c.missed)
		}
	}
}

// Goal: records that a group had left out before its failover, as it could with one cluster, are not blamed on the failover.
func TestRecordsThatAGroupDeclined(t *testing.T) {
	s := fourRecords(t)
	s.Main.ReadAfterReset(0, 3)
	s.Copy(0, 1, 2, 3)
	s.FailOver()
	s.Main.Write(0)
	s.Copy(4)
	s.Standby.Read(0, 4)
	r := finish(s)
	if g := r.Groups[0]; g.Account != (reports.Account{Acked: 5, Delivered: 2, Skipped: 3}) || g.Missed.Count != 0 || r.Findings != nil {
		t.Errorf("%+v, %+v", g, r.Findings)
	}
}

// Goal: a mirror with read_uncommitted turns an aborted record into a plain one, which breaks the promise of read_committed.
func TestAbortedRecordInTheStandby(t *testing.T) {
	for name, c := range map[string]struct {
		changes  []string
		commit   bool
		findings string
	}{
		"the group reads committed records": {[]string{transactional, groupReadCommitted}, false, crosscluster.AbortedAndCopied},
		"the transaction commits":           {[]string{transactional, groupReadCommitted}, true, ""},
		"the group reads all records":       {[]string{transactional}, false, ""},
	} {
		s := fourRecords(t, c.changes...)
		writeInTransaction(s, c.commit)
		s.Copy(0, 1, 2, 3, 4)
		s.FailOver()
		s.Standby.Read(0, 0)
		if got := kindsOf(finish(s).Findings); got != c.findings {
			t.Errorf("%s: %q, want %q", name, got, c.findings)
		}
	}
}

// Goal: the recovery point has the committed records that the standby lacked at the failover, even if the mirror copies them later.
func TestRecoveryPoint(t *testing.T) {
	s := fourRecords(t)
	writeInTransaction(s, false)
	s.Copy(0, 1)
	failover := s.FailOver()
	s.Copy(2, 3)
	finish(s)
	missing := failover.Missing
	if missing.Count != 2 || missing.Acked != (history.Span{From: historytest.Instant(3), To: historytest.Instant(4)}) {
		t.Errorf("%+v, want the two records of seconds 3 and 4", missing)
	}
}

// Goal: a topic counts for the recovery point if only its producers move, or only its consumers. So does a record without an offset.
func TestRecoveryPointOfSomeClients(t *testing.T) {
	for _, client := range []string{"shop", "reader"} {
		s := fourRecords(t, "timeline.0.target={ clients: "+client+" }")
		s.Main.Tracked.Acked(s.Main.Send(0, 10), history.Ack{Base: 4, Overruled: true})
		failover := &crosscluster.Failover{Event: &s.Standby.Plan.Timeline[0], From: s.Main.Tracked, To: s.Standby.Tracked}
		if failover.Measure(); failover.Missing.Count != 5 {
			t.Errorf("%s moves: %d records are missing, want 5", client, failover.Missing.Count)
		}
	}
}

// Goal: a mirror is blamed for a group's late start only if the group's offsets came from the mirror.
func TestWhichOffsetsAreTranslated(t *testing.T) {
	for offsets, want := range map[string]string{
		"synced": crosscluster.TranslatedTooFar, "checkpoints": crosscluster.TranslatedTooFar, "reset": "",
	} {
		s := fourRecords(t, "timeline.0.offsets="+offsets)
		s.Copy(0, 1, 2, 3)
		s.FailOver()
		s.Standby.Read(0, 1)
		if r := finish(s); kindsOf(r.Findings) != want || r.Groups[0].Missed.Count != 1 {
			t.Errorf("%s: %q and %d missed, want %q and 1", offsets, kindsOf(r.Findings), r.Groups[0].Missed.Count, want)
		}
	}
}

// Goal: with acks=0 no response names an offset, and the records of a lost cluster are lost all the same.
func TestLossWithoutAcks(t *testing.T) {
	s := fourRecords(t, "workload.producers.shop.config={ acks: 0, enable.idempotence: false }")
	s.Tracker.Sample(s.Main.Now())
	s.Copy(0)
	s.LoseMain()
	if r := finish(s); r.Lost != 3 {
		t.Errorf("%d records are lost, want 3", r.Lost)
	}
}

// Goal: a mirror still owes a record that it has read, until the target acknowledges the copy.
func TestRecordInFlight(t *testing.T) {
	s := fourRecords(t)
	s.Copy(0, 1, 2)
	s.Mirror.Read(&crosscluster.Read{Partition: partition, Offset: 3, Count: 1})
	s.Mirror.Passed(partition, 4)
	if backlogs := s.Mirror.Backlogs(); len(backlogs) != 1 || backlogs[0].Records != 1 {
		t.Errorf("the mirror owes %+v, want one record", backlogs)
	}
}

// Goal: a mirror's lag counts the records that it has yet to copy, and its delay is the age of the oldest one.
func TestLagOfAMirror(t *testing.T) {
	s := fourRecords(t)
	s.Copy(0)
	if lag := s.Tracker.Sample(s.Main.Now()); lag != 3 || s.Mirror.PeakLag != 3 || s.Mirror.PeakDelay != 8*time.Second {
		t.Errorf("a lag of %d with a peak of %d, and a delay of %s; want 3, 3 and 8s", lag, s.Mirror.PeakLag, s.Mirror.PeakDelay)
	}
	s.LoseMain()
	if backlogs := s.Mirror.Backlogs(); len(backlogs) != 1 || !backlogs[0].IsGone {
		t.Errorf("the mirror owes %+v of a lost cluster", backlogs)
	}
}

// Goal: deleted copies count if their originals remain, unless the target's retention is only a little ahead.
func TestDeletedEarly(t *testing.T) {
	for _, c := range []struct{ sourceStart, targetStart, byOperator, retention, want int64 }{
		{0, 4, 0, -1, 4}, {4, 4, 0, -1, 0}, {1, 2, 0, -1, 0}, {1, 2, 2, -1, 1}, {1, 2, 0, 1000, 1},
	} {
		s := fourRecords(t)
		s.Copy(0, 1, 2, 3)
		s.Main.Partition(partition).LogStart = c.sourceStart
		s.Standby.Partition(partition).LogStart = c.targetStart
		s.Standby.Partition(partition).Deleted = c.byOperator
		s.Mirror.Target.Topics[0].Settings.RetentionMillis = c.retention
		if got := s.Mirror.DeletedEarly(); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

// Goal: every early deletion counts if the target keeps at most half as many bytes as the source.
func TestTargetThatKeepsFewerBytes(t *testing.T) {
	for _, c := range []struct{ source, target, want int64 }{{-1, 100, 2}, {200, 100, 2}, {200, 0, 2}, {199, 100, 0}, {0, 100, 0}} {
		s := fourRecords(t)
		s.Copy(0, 1, 2, 3)
		s.Standby.Partition(partition).LogStart = 2
		s.Mirror.Source.Topics[0].Settings.RetentionBytes, s.Mirror.Target.Topics[0].Settings.RetentionBytes = c.source, c.target
		if got := s.Mirror.DeletedEarly(); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

// Goal: a record has one end-to-end latency, that of its first delivery, even if a failover delivers it again.
func TestRedeliveryAfterAFailoverHasNoLatency(t *testing.T) {
	s := fourRecords(t)
	s.Main.Read(0, 0)
	s.Main.Write(0)
	s.Copy(0, 1, 2, 3, 4)
	s.FailOver()
	s.Standby.Read(0, 1)
	if measured := s.Standby.Counts.Second.Delivered; measured != 1 {
		t.Errorf("%d deliveries were measured, want only the new one", measured)
	}
}

// Goal: only the repeats before the first new record of a delivery lose their latency.
func TestLeadingRepeats(t *testing.T) {
	s := fourRecords(t)
	s.Main.Read(0, 0)
	s.Main.Write(0)
	s.Copy(2, 0, 4, 1)
	s.FailOver()
	if got := s.Standby.Tracked.Delivered(&history.Delivery{Count: 4, Fetched: s.Standby.Now()}); got != 2 {
		t.Errorf("%d leading repeats, want 2", got)
	}
}
