package history

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/phase"
)

func at(d time.Duration) clock.Instant { return clock.Instant(d) }

// A stall that begins a moment before a fault and lasts through it is the
// fault's, and what outlasts a fault is held against the time without, but for the
// recovery that a scenario expects.
func TestStallBelongsToFault(t *testing.T) {
	faults := &Faults{Windows: []*Window{
		{From: at(60 * time.Second), To: at(90 * time.Second)},
		{From: at(80 * time.Second), To: at(100 * time.Second)},
		{From: at(200 * time.Second), To: clock.Never},
	}}
	cases := []struct {
		name                string
		since, now, recover time.Duration
		inFault, outside    time.Duration
	}{
		{"without a fault", 10 * time.Second, 11 * time.Second, 0, 0, time.Second},
		{"begun before it", 59990 * time.Millisecond, 75 * time.Second, 0, 15010 * time.Millisecond, 10 * time.Millisecond},
		{"outlasting both", 70 * time.Second, 104 * time.Second, 0, 34 * time.Second, 4 * time.Second},
		{"within the recovery", 70 * time.Second, 104 * time.Second, 3 * time.Second, 34 * time.Second, time.Second},
		{"begun after the heal", 104 * time.Second, 118 * time.Second, 0, 14 * time.Second, 14 * time.Second},
		{"a slow request after the heal", 104 * time.Second, 104500 * time.Millisecond, 0, 0, 500 * time.Millisecond},
		{"in one that lasts", 201 * time.Second, 230 * time.Second, 0, 29 * time.Second, 0},
	}
	for _, c := range cases {
		faults.Recovery = c.recover
		var s Stall
		s.Wait(at(c.since))
		s.Done(at(c.now), faults)
		if s.InFault != c.inFault || s.Outside != c.outside || s.Longest != c.now-c.since {
			t.Errorf("%s: %s in faults, %s outside, %s at all", c.name, s.InFault, s.Outside, s.Longest)
		}
	}
}

// Stalls that follow each other closely are one outage, which begins with its fault. One after a healthy period is
// another, whatever the order in which partitions report them.
func TestOutages(t *testing.T) {
	span := func(from, to time.Duration) Span { return Span{at(from * time.Second), at(to * time.Second)} }
	stalls := []Span{span(10, 20), span(61, 66), span(74, 78), span(87, 90), span(100, 102), span(360, 361)}
	want := []Span{span(60, 90), span(100, 102), span(360, 361)}
	rapid.Check(t, func(t *rapid.T) {
		faults := &Faults{Windows: []*Window{{From: at(60 * time.Second), To: at(240 * time.Second)}}}
		for _, x := range rapid.Permutation(stalls).Draw(t, "order") {
			s := Stall{ofClients: true}
			s.Wait(x.From)
			s.Done(x.To, faults)
		}
		if got := faults.Outages(); !slices.Equal(got, want) || faults.LongestOutage() != want[0] {
			t.Errorf("outages %v, want %v", got, want)
		}
	})
}

// An outage begins when a slow command can first have had its effect, but never later than its first stall.
func TestOutageAfterASlowCommand(t *testing.T) {
	span := func(from, to time.Duration) Span { return Span{at(from * time.Second), at(to * time.Second)} }
	for stall, want := range map[Span]Span{
		span(76, 80): span(75, 80), span(84, 90): span(75, 90), span(85, 90): span(85, 90),
		span(62, 80): span(62, 80), span(59, 80): span(60, 80),
	} {
		faults := &Faults{Windows: []*Window{{From: at(60 * time.Second), To: at(240 * time.Second), Delay: 15 * time.Second}}}
		if faults.AddStall(stall); faults.LongestOutage() != want {
			t.Errorf("the stall %v gives the outage %v, want %v", stall, faults.LongestOutage(), want)
		}
	}
}

// What a fault does is not put down to one that has been in force for long and harmed
// nobody, nor to one that strikes meanwhile; a fault without a length has effects, too.
func TestRecoveryIsFromTheFaultThatStruck(t *testing.T) {
	for _, c := range []struct{ since, now, want time.Duration }{
		{59990 * time.Millisecond, 80 * time.Second, 20 * time.Second},
		{60100 * time.Millisecond, 80 * time.Second, 20 * time.Second},
		{5 * time.Second, 20 * time.Second, 10 * time.Second},
		{599 * time.Second, 605 * time.Second, 5 * time.Second},
		{601 * time.Second, 605 * time.Second, 5 * time.Second},
		{time.Second, 5 * time.Second, 0},
		{70 * time.Second, 70500 * time.Millisecond, 0},
	} {
		faults := &Faults{Windows: []*Window{
			{From: at(10 * time.Second), To: at(500 * time.Second)},
			{From: at(60 * time.Second), To: at(90 * time.Second)},
			{From: at(70 * time.Second), To: at(75 * time.Second)},
			{From: at(600 * time.Second), To: at(600 * time.Second)},
		}}
		s := Stall{ofClients: true}
		s.Wait(at(c.since))
		s.Done(at(c.now), faults)
		if got := faults.LongestOutage().Length(); got != c.want {
			t.Errorf("from %s to %s: recovery %s, want %s", c.since, c.now, got, c.want)
		}
	}
}

// Records of two producers are due at 10 s and at 20 s, and the later one is acknowledged first:
// the partition has taken nothing for 20 s by then. The other one waits for 5 s more.
func TestWhoWaitsLongest(t *testing.T) {
	faults := &Faults{Planned: clock.Never}
	p, at := &availability{}, func(second int64) clock.Instant { return clock.Instant(second * int64(time.Second)) }
	for _, due := range []int64{10, 20} {
		p.due(at(due))
		p.pending++
	}
	p.due(at(20))
	p.acked(&Batch{}, at(30), faults)
	if p.Produce.Longest != 20*time.Second || p.Produce.From != at(10) {
		t.Errorf("%v from %v on", p.Produce.Longest, p.Produce.From)
	}
	if p.acked(&Batch{}, at(35), faults); p.Produce.last != at(35) || p.Produce.waiting || p.Produce.Outside != 20*time.Second {
		t.Errorf("%+v", p.Produce)
	}
	// One is given up at 50 s, and another one that was due before that is sent behind a third.
	p.missed(at(40), at(50), faults)
	for _, due := range []int64{70, 45} {
		p.due(at(due))
		p.pending++
	}
	p.due(at(70))
	if p.acked(&Batch{}, at(80), faults); p.Produce.Longest != 40*time.Second || p.Produce.From != at(40) {
		t.Errorf("%v from %v on", p.Produce.Longest, p.Produce.From)
	}
}

// Goal: a record counts for every fault that its wait overlaps, outside too if it had stalled there, and once in the whole run.
func TestWaitCountsForTheFaultsThatItOverlaps(t *testing.T) {
	span := func(from, to time.Duration) Span { return Span{at(from * time.Millisecond), at(to * time.Millisecond)} }
	faults := &Faults{Planned: clock.Never, Windows: []*Window{
		{From: at(10 * time.Second), To: at(20 * time.Second)},
		{From: at(30 * time.Second), To: at(30 * time.Second)},
	}}
	for name, c := range map[string]struct {
		wait            Span
		during, outside int64
	}{
		"over before the fault":     {span(9000, 9999), 0, 1},
		"in flight":                 {span(9998, 10_001), 1, 0},
		"stalled before the fault":  {span(2000, 11_000), 1, 1},
		"outlasting the fault":      {span(19_000, 25_000), 1, 0},
		"between the faults":        {span(21_000, 29_000), 0, 1},
		"across an instant's fault": {span(29_900, 31_000), 1, 0},
	} {
		var l phase.Latency
		l.RecordWait(faults.PhaseOfWait(c.wait), c.wait.Length(), 1)
		outside := l.Sum(phase.Before, phase.After).TotalCount() // what a threshold reads
		if got := l.Report(); got.During.Count != c.during || outside != c.outside || got.Outside.Count != 1-c.during ||
			got.Whole.Count != 1 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
