package program

import (
	"encoding/binary"
	"testing"
	"time"
)

func selected(text string) Selector {
	s, _ := ParseSelector(text)
	return s
}

// consume fetches some new records as the group g, and commits them after it has produced some results.
func (c *peer) consume(records []string, results ...string) {
	c.fill(records...)
	c.join("g", 1)
	c.fetch(0, c.end("in"))
	for _, r := range results {
		c.produce(r)
	}
	c.commit("g", c.end("in"))
}

func serviceStory(name string, w Work, records, results []string, findings, summary string) story {
	w.From, w.To = "in", "out"
	return story{name, Config{Work: []Work{w}}, func(_ *play, _ *Process, c *peer) { c.consume(records, results...) }, findings, summary}
}

type list = []string

// Goal: filters, fan-outs, dead-letter topics and orders pass when they are right, and fail when they are not.
func TestKindsOfWork(t *testing.T) {
	filter := Work{Match: byKey, MaxResults: 1, ExactlyOnce: true}
	fanOut := Work{Match: byKey, MinResults: 2, MaxResults: 2, ExactlyOnce: true}
	ordered := Work{Match: byValue, Order: OrderOfPartition}
	keyed := Work{Match: byValue, Order: OrderOfKey}
	deadLetters := Config{Work: []Work{{From: "in", To: "out", Match: byValue, In: byKey,
		Others: []Output{{Topic: "dlq", In: byKey}, {Topic: "unused"}}}}}
	runStories(t, []story{
		serviceStory("a filter", filter, list{"1=a", "2=b"}, list{"2=B"}, "", "2 done"),
		serviceStory("a filter's loss is unknown", filter, list{"1=a", "2=b"}, list{"2=B"}, "", "missing unknown"),
		serviceStory("the loss of a shared id is unknown", Work{Match: byKey}, list{"1=a", "1=b"}, list{"1=A", "1=A"}, "", "missing unknown"),
		serviceStory("a filter repeats", filter, list{"1=a", "2=b"}, list{"2=B", "2=B"}, "repeated 1 fail", "1 repeated"),
		serviceStory("a filter passes nothing", filter, list{"1=a"}, nil, "incomplete 1 inconclusive", "did no work"),
		serviceStory("a fan-out", fanOut, list{"1=a"}, list{"1=x", "1=y"}, "", "1 done"),
		serviceStory("a fan-out of equal results", fanOut, list{"1=a"}, list{"1=x", "1=x"}, "", "1 done"),
		serviceStory("a fan-out is cut short", fanOut, list{"1=a"}, list{"1=x"}, "committed_not_processed 1 fail", "fewer than 2 results"),
		serviceStory("an undeclared fan-out", Work{Match: byKey}, list{"1=a"}, list{"1=x", "1=y"}, "repeated 1 warning", "their results differ"),
		{"a repeat does not stand in for a missing result", Config{Work: []Work{{From: "in", To: "out", Match: byKey, MinResults: 3, MaxResults: 3}}},
			func(_ *play, _ *Process, c *peer) {
				c.consume(list{"1=a"}, "1=x")
				c.consume(nil, "1=x", "1=y")
			}, "committed_not_processed 1 fail, duplicated_by_resend 1 warning, repeated 1 warning", "fewer than 3"},
		{"a refused result is named", Config{Work: []Work{{From: "in", To: "out", Match: byValue}}}, func(p *play, _ *Process, c *peer) {
			p.refusal = 10
			c.fill("a", "b")
			c.join("g", 1)
			c.fetch(0, 2)
			c.attempt(c.batch("a"))(-1)
			c.produce("b")
			c.commit("g", 2)
		}, "committed_not_processed 1 fail", "MESSAGE_TOO_LARGE"},
		serviceStory("in order", ordered, list{"a", "b", "c"}, list{"a", "b", "c"}, "", "0 out of order"),
		serviceStory("a replay in order", ordered, list{"a", "b", "c"}, list{"b", "a", "b", "c"}, "repeated 1 warning", "0 out of order"),
		serviceStory("out of order", ordered, list{"a", "b", "c"}, list{"a", "c", "b"}, "work_reordered 1 fail", "offset 2 was done before offset 1"),
		serviceStory("keys overtake each other", keyed, list{"1=a", "2=b", "1=c"}, list{"b", "a", "c"}, "", "0 out of order"),
		serviceStory("a key is out of order", keyed, list{"1=a", "2=b", "1=c"}, list{"c", "b", "a"}, "work_reordered 1 fail", "of the same key"),
		serviceStory("no keys to order by", keyed, list{"a"}, list{"a"}, "incomplete 1 inconclusive", "have none"),
		{"processed out of order", Config{Work: []Work{{From: "in", Order: OrderOfPartition}}}, func(_ *play, process *Process, c *peer) {
			c.consume(list{"a", "b"})
			process.Processed("in", 0, 1)
			process.Processed("in", 0, 0)
		}, "work_reordered 1 fail", "1 out of order"},
		{"a dead-letter record is a result", deadLetters, func(p *play, _ *Process, c *peer) {
			c.consume(list{"a", "b"}, "a=A")
			p.store("dlq", c.batch("b"))
		}, "", "in to out or dlq or unused: 2 done"},
		{"a record is in neither topic", deadLetters, func(p *play, _ *Process, c *peer) {
			c.consume(list{"a", "b", "c"}, "a=A")
			p.store("dlq", c.batch("c"))
		}, "skipped_between_processed 1 fail", "fetched in/0 offset 1, went on to offset 2"},
	})
}

// Goal: the last result of each key is compared with what its source records make up.
func TestAggregates(t *testing.T) {
	count := Work{Match: byKey, Aggregate: Count}
	sum := Work{Match: selected("json:to"), Aggregate: Sum, Of: selected("json:amount"), Value: selected("json:total")}
	payments := list{`{"to": "ann", "amount": 0.1}`, `{"to": "ann", "amount": 0.2}`}
	long := func(n uint64) string { return string(binary.BigEndian.AppendUint64(nil, n)) }
	runStories(t, []story{
		serviceStory("a count", count, list{"a=x", "b=x", "a=x"}, list{"a=1", "b=" + long(1), "a=2"}, "", "2 right · 0 wrong"),
		serviceStory("a count is too high", count, list{"a=x"}, list{"a=1", "a=2"}, "wrong_aggregate 1 fail", `"a" is 2, and should be 1`),
		serviceStory("a key is missing", count, list{"a=x", "b=x"}, list{"a=1"}, "wrong_aggregate 1 fail", `"b" is 0, and should be 1`),
		serviceStory("a count is no number", count, list{"a=x"}, list{"a=four"}, "incomplete 1 inconclusive", "is no number"),
		serviceStory("other keys", count, list{"a=x"}, list{"key-a=1"}, "incomplete 1 inconclusive", `is "key-a"`),
		{"it has only joined its group", Config{Work: []Work{{From: "in", To: "out", Aggregate: Count}}}, func(p *play, _ *Process, c *peer) {
			p.fill("x")
			c.join("g", 1)
		}, "incomplete 1 inconclusive", "input left"},
		serviceStory("a total", Work{Aggregate: Count}, list{"x", "y", "z"}, list{"a=1", "a=2", "b=1"}, "", "1 right"),
		serviceStory("a wrong total", Work{Aggregate: Count}, list{"x"}, list{"a=1", "b=1"}, "wrong_aggregate 1 fail", "total over all keys is 2"),
		serviceStory("a sum", sum, payments, list{`ann={"total": 0.3}`}, "", "1 right"),
		serviceStory("a wrong sum", sum, payments, list{`ann={"total": 0.2}`}, "wrong_aggregate 1 fail", "is 0.2"),
		serviceStory("the last value", Work{Match: byKey, Aggregate: Last}, list{"a=x", "a=y"}, list{"a=y"}, "", "1 right"),
		serviceStory("a stale value", Work{Match: byKey, Aggregate: Last}, list{"a=x", "a=y"},
			list{"a=y", "a=x"}, "wrong_aggregate 1 fail", `should be "y"`),
	})
}

// Goal: what the program lists as sent must be in the log, unless the end of the run has cut it off.
func TestListedAsSent(t *testing.T) {
	send := func(c *peer, values ...string) {
		for _, v := range values {
			c.conn.process.Sent("out", []byte(v))
			c.produce(v)
		}
	}
	runStories(t, []story{
		{"all are stored", Config{}, func(_ *play, _ *Process, c *peer) { send(c, "a", "b") }, "", "2 listed · 0 missing"},
		{"one never reaches the wire", Config{}, func(p *play, process *Process, c *peer) {
			send(c, "a")
			process.Sent("out", []byte("b"))
			p.await(nil)
			process.End(Stopped, p.now)
		}, "not_sent 1 fail", `"b", by program-1`},
		{"one is in the client at the shutdown", Config{}, func(p *play, process *Process, c *peer) {
			send(c, "a")
			p.await(nil)
			process.Sent("out", []byte("b"))
			process.End(Stopped, p.now)
		}, "", "0 missing"},
		{"one is listed again after a crash", Config{}, func(p *play, process *Process, _ *peer) {
			process.Sent("out", []byte("a"))
			process.End(Killed, p.now)
			send(p.connect(p.Process("program-1")), "a")
		}, "", "0 missing"},
		{"one is aborted", Config{}, func(_ *play, _ *Process, c *peer) {
			send(c, "a")
			c.producer, c.txn = 7, true
			send(c, "b")
			c.endTransaction(false)
			c.mark(false)
		}, "not_sent 1 fail", "1 missing"},
		{"they are listed in another form", Config{}, func(_ *play, process *Process, c *peer) {
			process.Sent("out", []byte("b'a'"))
			c.produce("a")
		}, "incomplete 1 inconclusive", "exactly as they are sent"},
	})
}

// Goal: a diagnosis is given where the frames show it.
func TestDiagnoses(t *testing.T) {
	once := Config{Work: []Work{{From: "in", ExactlyOnce: true}}}
	restart := func(p *play, process *Process, from int64) {
		process.End(Stopped, p.now)
		next := p.connect(p.Process("program-1"))
		next.subscribe(2)
		next.fetch(from, from+1)
		next.conn.process.Processed("in", 0, from)
	}
	runStories(t, []story{
		{"a sequence number is used twice", Config{}, func(_ *play, _ *Process, c *peer) {
			c.producer = 7
			c.produce("a")
			c.sequence = 0
			c.attempt(c.batch("b"))(0)
		}, "sequence_reused 1 fail", "reused a sequence number"},
		{"a commit is one short", once, func(p *play, process *Process, c *peer) {
			c.subscribe(1)
			c.work(5, func(offset int64) int64 { return offset })
			restart(p, process, 4)
		}, "commits_one_short 1 fail, commits_one_short 1 warning", "offset 4 again"},
		{"the last commit is left out", once, func(p *play, process *Process, c *peer) {
			c.subscribe(1)
			c.work(4, always)
			c.work(1, never)
			restart(p, process, 4)
		}, "repeated_after_revocation 1 fail", "Commit before the consumer closes"},
		{"a restart ignores the commit", once, func(p *play, process *Process, c *peer) {
			c.subscribe(1)
			c.work(4, always)
			restart(p, process, 0)
		}, "repeated 1 fail", "although program-1 had committed up to offset 4"},
		{"the shutdown causes a rebalance", once, func(p *play, process *Process, c *peer) {
			c.subscribe(1)
			c.work(1, never)
			p.BeginShutdown(p.now.Add(time.Millisecond))
			restart(p, process, 0)
		}, "", "0 repeated"},
		{"a copy was deleted before the final read", Config{}, func(p *play, process *Process, c *peer) {
			c.produce("a")
			process.End(Killed, p.now)
			p.connect(p.Process("program-1")).produce("a")
			p.logs["out"] = p.logs["out"][1:]
		}, "duplicated_by_resend 1 warning", "out/0 offset 0 and out/0 offset 1"},
	})
}
