package liveness

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	"github.com/windtunnel/windtunnel/reports"
)

// failAs gives up a record of a producer.
func failAs(s *historytest.Script, producer, partition int32, due float64) {
	b := s.At(due).Send(partition, due)
	b.Producer = producer
	s.Failed(b, history.Failure{Reason: "expired", Definite: true})
}

// stuckClients lists the stuck clients with their entries, how many of those are stuck, and since when.
func stuckClients(s *historytest.Script) (text string) {
	for _, x := range (&Checker{History: s.History, Cluster: Outside{s.History}, Settled: s.Now()}).Check().Stuck {
		text += fmt.Sprintf("%s of %s ×%d since %v;", x.Client, x.Name, x.Clients, x.SinceSeconds)
	}
	return text
}

// Goal: every producer of every entry is checked, and one that works hides none that does not.
func TestEveryProducer(t *testing.T) {
	const two = "workload.producers=[{ name: shop, count: 2, topic: orders, rate: 1/s }, { name: bank, count: 2, topic: orders, rate: 1/s }]"
	for want, script := range map[string]func(*historytest.Script){
		"shop-2 of shop ×1 since 50;": func(s *historytest.Script) { failAs(s, 1, 0, 50); failAs(s, 1, 0, 70) },
		"bank-2 of bank ×2 since 45;": func(s *historytest.Script) {
			failAs(s, 3, 0, 45)
			failAs(s, 2, 0, 50)
			failAs(s, 2, 0, 70)
			failAs(s, 3, 0, 70)
		},
		"shop-1 of shop ×1 since 50;": func(s *historytest.Script) { failAs(s, 1, 0, 41); failAs(s, 0, 0, 50); failAs(s, 0, 0, 70) },
		"bank-1 of bank ×2 since 30;": func(s *historytest.Script) { s.At(20).ProducerKilled(2); s.At(30).ProducerKilled(3) },
		"":                            func(s *historytest.Script) { s.At(20).ProducerKilled(0); s.ProducerKilled(2) },
		// Its records are too far apart in each partition, so only all of them together show it.
		"shop-1 of shop ×1 since 50.5;": func(s *historytest.Script) {
			s.At(50).Write(0)
			s.Read(0, 0)
			s.Commit(0, 1)
			failAs(s, 0, 0, 50.5)
			failAs(s, 0, 1, 70.5)
		},
	} {
		s := historytest.New(t, fault, two)
		s.Fault(10, 40)
		if script(s); stuckClients(s) != want {
			t.Errorf("%q, want %q", stuckClients(s), want)
		}
	}
}

// Goal: transactions that are meant to outlast their timeout are stuck however short the load is.
func TestTransactionsTooLong(t *testing.T) {
	s := historytest.New(t, fault, "workload.producers.shop.transaction={ every: 5s }", "workload.producers.shop.config={ transaction.timeout.ms: 1000 }")
	s.Fault(10, 40)
	s.At(41).TransactionBegun(history.Transaction{})
	s.At(46).TransactionEnded(history.Transaction{Failed: true, Overdue: true}, false)
	if got := stuckClients(s); got != "shop-1 of shop ×1 since 41;" {
		t.Errorf("%q", got)
	}
}

// Goal: without a fault, nothing excuses a group that commits explicitly and has never done so.
func TestNoCommitWithoutAFault(t *testing.T) {
	s := historytest.New(t, "workload.consumers.reader.config={ enable.auto.commit: false }")
	s.At(1).Write(0)
	s.Read(0, 0)
	if got := stuckClients(s.At(200)); got != " of readers ×0 since 1;" {
		t.Errorf("%q", got)
	}
}

// Goal: a group's obstacle is a leader that still rejects its copies or its changelog, and no other failed write.
func TestRejectedOutput(t *testing.T) {
	const shop, copier, changelogWriter = 0, 2, 4 // the last two are of the second member
	for name, c := range map[string]struct {
		producer           int32
		at                 float64
		invalid, recovered bool
		want               reports.Obstacle
	}{
		"changelog":        {changelogWriter, 81, true, false, reports.ObstacleRejected},
		"copies":           {copier, 199, true, false, reports.ObstacleRejected},
		"long ago":         {changelogWriter, 80, true, false, ""},
		"accepted since":   {changelogWriter, 199, true, true, ""},
		"a timeout":        {changelogWriter, 199, false, false, ""},
		"another producer": {shop, 199, true, false, ""},
	} {
		s := historytest.New(t, "workload.consumers.reader.count=2")
		s.At(1).Write(0)
		s.Read(0, 0)
		b := s.At(c.at).Send(1, c.at)
		b.Producer = c.producer
		s.Failed(b, history.Failure{Definite: true, Invalid: c.invalid})
		if c.recovered {
			clear(s.Producer(c.producer).Failing)
		}
		checker := Checker{History: s.At(200).History, Cluster: Outside{s.History}, Settled: s.Now()}
		if got, isStuck := checker.stuckGroup(s.Groups[0]); !isStuck || got.Obstacle != c.want {
			t.Errorf("%s: %+v, want a stuck group with the obstacle %q", name, got, c.want)
		}
	}
}

// Goal: deleted records explain a missing commit only for a group that copies, and only once a reset has taken it past them.
// The group is stuck in every case.
func TestInputThatExpiresBeforeItsCopy(t *testing.T) {
	const noReset = -1
	for _, c := range []struct {
		copies, readsAgain bool
		logStart, resetTo  int64
		other, want        reports.Obstacle
	}{
		{copies: true, logStart: 2, resetTo: 2, want: reports.ObstacleOffsetDeleted},
		{copies: true, logStart: 2, resetTo: 2, other: reports.ObstacleUnavailable, want: reports.ObstacleUnavailable},
		{copies: false, logStart: 2, resetTo: 2},
		{copies: true, logStart: 1, resetTo: 2},
		{copies: true, logStart: 2, resetTo: 1},
		{copies: true, logStart: 2, resetTo: noReset},
		{copies: true, logStart: 3, resetTo: 2, readsAgain: true},
	} {
		s, at := historytest.New(t), history.At(0, 0)
		s.At(1).Write(0)
		s.Write(0)
		s.Read(0, 0)
		if c.resetTo != noReset {
			s.At(50).Positioned(0, at, c.resetTo, history.FromReset)
		}
		if c.readsAgain {
			s.Write(0)
			s.Read(0, 2)
		}
		s.Groups[0].Copies, s.Partition(at).LogStart = c.copies, c.logStart
		checker := Checker{History: s.At(300).History, Cluster: obstructed{Outside{s.History}, c.other}, Settled: s.Now()}
		if r := checker.Check(); len(r.Stuck) != 1 || r.Stuck[0].Obstacle != c.want {
			t.Errorf("%+v: %+v", c, r.Stuck)
		}
	}
}

// Goal: too few retries explain a stuck partition only if several of its records have failed, and lately for that reason,
// while other transactions commit. The producer is stuck in every case.
func TestRetriesRunOutInOnePartition(t *testing.T) {
	for _, c := range []struct {
		failures    []float64
		prematureAt float64
		committedAt float64
		want        reports.Obstacle
	}{
		{[]float64{50, 60, 80}, 80, 61, reports.ObstacleTooFewRetries}, {[]float64{50, 61, 80}, 61, 79, reports.ObstacleTooFewRetries},
		{[]float64{50, 60, 80}, 60, 79, ""}, {[]float64{50, 60, 80}, 0, 79, ""}, {[]float64{50, 80}, 80, 79, ""},
		{[]float64{50, 60, 80}, 80, 60, ""},
	} {
		s := historytest.New(t)
		s.Producer(0).CommittedAt = historytest.Instant(c.committedAt)
		for _, at := range c.failures {
			s.Failed(s.At(at).Send(0, at), history.Failure{Definite: true, Premature: at == c.prematureAt})
		}
		checker := Checker{History: s.History, Cluster: Outside{s.History}, Settled: s.Now()}
		if result, got := checker.checkProducer(0); result != stuck || got.Obstacle != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
