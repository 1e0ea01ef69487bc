package program

import (
	"context"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: in whichever order the copies of a requeued record are read, a pending copy stands for the record, or else the newest.
func TestCopyThatStandsForARequeuedRecord(t *testing.T) {
	p := newPlay(t, Config{})
	in := p.topics.partition("in", [16]byte{}, 0)
	for pending, want := range map[int64]int64{0: 3, 1: 1, 2: 2, 3: 3} {
		w := &pairing{Checker: p.Checker, committed: func(_ *partition, offset int64) bool { return offset != pending }}
		for _, order := range [][]int64{{1, 2, 3}, {3, 2, 1}, {2, 1, 3}} {
			var q requeues
			for _, n := range order {
				w.addRequeued(&q, &workEntry{partition: in.index, at: stored{offset: n}, millis: n})
			}
			if q.original.at.offset != 1 || q.current.at.offset != want {
				t.Errorf("%v, of which %d is pending: the original is %d, and the copy %d", order, pending, q.original.at.offset, q.current.at.offset)
			}
		}
	}
}

// Goal: a record that is filtered out does not hide the lowest number of results of the other records.
func TestFewestResultsOfAFilter(t *testing.T) {
	p := newPlay(t, Config{Work: []Work{{From: "in", To: "out", Match: byKey, MaxResults: 3}}})
	p.connect(p.Process("program-1")).consume(list{"1=a", "2=b", "3=c"}, "1=x", "3=x", "3=y")
	if w := p.finish().Work[0]; w.FewestResults != 1 {
		t.Errorf("%+v", w)
	}
}

// Goal: results without an id leave a run undecided, unless they are older than the run.
func TestResultsWithoutAnID(t *testing.T) {
	config := func(earlier bool) Config {
		sink := End{Name: "rows", Kind: ListingSink, List: func(_ context.Context, visit func([]byte, bool)) error {
			visit([]byte("no key"), earlier)
			return nil
		}}
		return Config{Ends: []End{sink}, Work: []Work{{From: "in", To: "rows", Match: byKey}}}
	}
	consume := func(_ *play, _ *Process, c *peer) { c.consume(list{"1=a"}) }
	runStories(t, []story{
		{"of the run", config(false), consume, "incomplete 1 inconclusive", "have no key"},
		{"older", config(true), consume, "committed_not_processed 1 fail", "1 missing"},
	})
}

// Goal: a request to an endpoint is no result of other work, and belongs to the process that runs.
func TestRequestsToAnEndpoint(t *testing.T) {
	p := newPlay(t, Config{Ends: []End{{Name: "billing", Kind: EndpointSink}}, Work: []Work{
		{From: "in", To: "billing", Match: byValue}, {From: "in", To: "out", Match: byValue, MaxResults: 1},
	}})
	first := p.Process("program-1")
	p.connect(first).consume(list{"a"})
	first.End(Killed, p.now)
	p.connect(p.Process("program-1"))
	p.Received("billing", &record.Record{Value: []byte("a")}, p.now)
	if used := p.usedTopics(); slices.Contains(used, "billing") {
		t.Errorf("the final read looks for the topics %q", used)
	}
	if r := p.finish(); r.Work[0].Recovered != 1 || *r.Work[1].Missing != 0 {
		t.Errorf("%s: %+v", findingsOf(r), r.Work)
	}
}

// Goal: the cause of an accepted record's missing or repeated result names only what has happened to that record.
func TestCausesAtASource(t *testing.T) {
	config := Config{Ends: []End{{Name: "api", Kind: RequestSource}}, Work: []Work{{From: "api", To: "out", Match: byValue}}}
	losing := func(fail func(c *peer)) func(*play, *Process, *peer) {
		return func(p *play, _ *Process, c *peer) {
			p.offer(true, "a", "b")
			fail(c.writerOf("out"))
			c.produce("b")
			p.await(nil)
		}
	}
	closedAt := func(req kmsg.Request) func(*peer) {
		return func(c *peer) {
			c.send(req)
			c.conn.ClosedByBroker(c.now)
		}
	}
	const lost, refused = "accepted_without_result 1 fail", ", request_refused 1 warning"
	runStories(t, []story{
		{"an unreadable write", config, losing(closedAt(&kmsg.ProduceRequest{Acks: -1})), lost + refused, "Produce requests. Respond only"},
		{"another request", config, losing(closedAt(kmsg.NewPtrFindCoordinatorRequest())), lost + refused, "carried the result. Respond only"},
		{"an abort", config, losing(func(c *peer) {
			c.producer, c.txn = 7, true
			c.produce("a")
			c.endTransaction(false)
			c.mark(false)
		}), lost, "a transaction that was not committed"},
		{"a repeat without a crash", config, func(p *play, _ *Process, c *peer) {
			p.offer(true, "a")
			c.produce("1=a", "2=a")
		}, "repeated 1 warning", "look for a retry"},
	})
}

// Goal: a fault meets work only if the program was busy, so a fault of an idle program proves nothing.
func TestFaultOfAnIdleProgram(t *testing.T) {
	for _, idle := range []bool{false, true} {
		p := newPlay(t, Config{})
		c := p.connect(p.Process("program-1"))
		c.produce("a")
		if idle {
			p.now = p.now.Add(2 * workGap)
		}
		fault := p.BeginFault(p.now)
		fault.Heal(p.now)
		p.now = p.now.Add(2 * workGap)
		c.produce("b")
		if fault.MetWork() == idle {
			t.Errorf("idle %v: met work %v", idle, fault.MetWork())
		}
	}
}

// Goal: the caller learns of a write before its response, and an instance that has worked stays known for that after a restart.
func TestWhatTheCallerLearnsOfAWrite(t *testing.T) {
	var written list
	p := newPlay(t, Config{Writes: func(topic string, _ int64) { written = append(written, topic) }})
	c := p.connect(p.Process("program-1"))
	respond := c.attempt(c.batch("a"))
	if !slices.Equal(written, list{"out"}) {
		t.Errorf("writes to %q", written)
	}
	respond(0)
	if restarted, other := p.Process("program-1").WasEverReady(), p.Process("program-2").WasEverReady(); !restarted || other {
		t.Errorf("the restarted instance was ready: %v; the other instance: %v", restarted, other)
	}
}

// Goal: a sink with a stale result gives no count of missing records, and neither does a source whose name is that of a fetched topic.
func TestEndsThatCannotBeCounted(t *testing.T) {
	stale := End{Name: "rows", Kind: ListingSink, List: func(_ context.Context, visit func([]byte, bool)) error {
		visit([]byte("a"), true)
		visit([]byte("b"), false)
		return nil
	}}
	for to, end := range map[string]End{"rows": stale, "out": {Name: "in", Kind: RequestSource}} {
		p := newPlay(t, Config{Ends: []End{end}, Work: []Work{{From: "in", To: to, Match: byValue}}})
		p.connect(p.Process("program-1")).consume(list{"a", "b"}, "a", "b")
		if r := p.finish(); r.Work[0].Missing != nil {
			t.Errorf("%s: %d missing, and %s", end.Name, *r.Work[0].Missing, findingsOf(r))
		}
	}
}

// Goal: a second result that a broker has acknowledged and lost is not blamed on the program.
func TestLostResultIsNotAbandoned(t *testing.T) {
	var a abandonment
	a.add(&workEntry{content: 1, isAttempt: true, attempt: attempt{sent: 3, outcome: acknowledged}})
	a.add(&workEntry{content: 1, isAttempt: true, attempt: attempt{sent: 2, concluded: 4, errorCode: 7, outcome: unacknowledged}})
	if failed, found := a.find(); found {
		t.Errorf("%+v", failed)
	}
}

// Goal: a transaction is not advised against repeats whose effect lies outside Kafka.
func TestCureOfRepeatsOutsideKafka(t *testing.T) {
	twice := func(p *play, first *Process, c *peer) {
		p.fill("a")
		for generation := range int32(2) {
			c.join("g", generation+1)
			c.fetch(0, 1)
			if len(p.config.Ends) > 0 {
				p.Received("billing", &record.Record{Value: []byte("a")}, p.now)
			} else {
				c.conn.process.Processed("in", 0, 0)
			}
			if generation == 0 {
				first.End(Killed, p.now)
				c = p.connect(p.Process("program-1"))
			}
		}
		c.commit("g", 1)
	}
	endpoint := Config{Ends: []End{{Name: "billing", Kind: EndpointSink}}, Work: []Work{{From: "in", To: "billing", Match: byValue}}}
	runStories(t, []story{
		{"an endpoint", endpoint, twice, "repeated_after_crash 1 warning", "make the effect idempotent"},
		{"listed positions", Config{}, twice, "repeated_after_crash 1 warning", "make the effect idempotent"},
	})
}

// Goal: a malformed record does not excuse foreign results in a topic, which no other run shares.
func TestForeignResultsBesideAMalformedRecord(t *testing.T) {
	config := Config{Work: []Work{{From: "in", To: "out", Match: byValue}}}
	runStories(t, []story{{"a topic", config, func(p *play, _ *Process, c *peer) {
		p.work[0].plantedMalformed = 1
		c.receive("a")
		c.produce("x")
	}, "incomplete 1 inconclusive", "belongs to a record"}})
}

// Goal: stale results prove no progress, and a result without an id does not exempt an aggregate from its checks.
func TestMismatchedWork(t *testing.T) {
	stale := workCount{workCheck: new(workCheck), results: 1, stale: tally{count: 1}}
	sum := workCount{workCheck: &workCheck{Work: Work{Aggregate: Sum}, resultsWithoutID: 1}}
	if !stale.mismatched() || sum.mismatched() {
		t.Errorf("stale results: %v; an aggregate: %v", stale.mismatched(), sum.mismatched())
	}
}

// Goal: work counts as finished with a result or an accepted request, but neither with a fetch nor with a command of a source.
func TestFinishedWork(t *testing.T) {
	for kind, wantOfOffers := range map[EndKind]uint64{RequestSource: 1, CommandSource: 0} {
		p := newPlay(t, Config{Ends: []End{{Name: "api", Kind: kind}}, Work: []Work{{From: "api", To: "out", Match: byValue}}})
		c := p.connect(p.Process("program-1"))
		p.fill("a")
		c.fetch(0, 1)
		p.offer(true, "a")
		p.offer(false, "b", "c")
		if got := p.FinishedWork(); got != wantOfOffers {
			t.Errorf("kind %d: %d pieces of work are finished, want %d", kind, got, wantOfOffers)
		}
		if c.produce("a"); p.FinishedWork() <= wantOfOffers {
			t.Errorf("kind %d: a result is no finished work", kind)
		}
	}
}
