package program

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/internal/system/extsort"
)

func copying(change func(*Config)) Config {
	c := Config{Work: []Work{{From: "in", To: "out", Match: byValue}}}
	if change != nil {
		change(&c)
	}
	return c
}

func exactlyOnce(c *Config) { c.Work[0].ExactlyOnce = true }

// receive fetches all of "in" as the group g, after it has added some records.
func (c *peer) receive(records ...string) {
	c.fill(records...)
	c.join("g", 1)
	c.fetch(0, c.end("in"))
}

// writerOf is another producer of the same process.
func (c *peer) writerOf(topic string) *peer {
	c.logs[topic] = slices.Clone(c.logs[topic])
	other := c.connect(c.conn.process)
	other.to = topic
	return other
}

func (c *peer) subscribeTo(group string, topics ...string) {
	subscription := (&kmsg.ConsumerMemberMetadata{Topics: topics}).AppendTo(nil)
	protocols := []kmsg.JoinGroupRequestProtocol{{Metadata: subscription}}
	c.call(&kmsg.JoinGroupRequest{Group: group, ProtocolType: "consumer", Protocols: protocols}, &kmsg.JoinGroupResponse{Generation: 1})
}

func (c *peer) sendOffsets(memberID string, offset int64) {
	partitions := []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: offset}}
	topics := []kmsg.TxnOffsetCommitRequestTopic{{Topic: "in", TopicID: idOf("in"), Partitions: partitions}}
	c.call(&kmsg.TxnOffsetCommitRequest{Group: "g", MemberID: memberID, ProducerID: c.producer, Topics: topics},
		kmsg.NewPtrTxnOffsetCommitResponse())
}

// Goal: a commit that does not wait for its result fails without a fault, and a safe commit never does.
func TestUnsafeCommits(t *testing.T) {
	inFlight := func(p *play, _ *Process, c *peer) {
		c.receive("a")
		b := c.batch("a")
		respond := c.attempt(b)
		c.commit("g", 1)
		respond(p.store("out", b))
	}
	through := func(topic, value string, subscribed ...string) func(*play, *Process, *peer) {
		return func(_ *play, _ *Process, c *peer) {
			c.subscribeTo("g", append(subscribed, "in")...)
			c.receive("a")
			c.writerOf(topic).produce(value)
			c.commit("g", 1)
			c.produce("a")
		}
	}
	const early = "committed_before_acknowledged 1 fail"
	runStories(t, []story{
		{"the result is in flight", copying(nil), inFlight, early, "committed in/0 offset 0"},
		{"an outbox", copying(func(c *Config) { c.Expect.AllowUnsafeCommits = true }), inFlight, "committed_before_acknowledged 1 warning", ""},
		{"a retry topic has the record", copying(nil), through("retry", "a", "retry"), "", "retry: retry"},
		{"an audit topic has the record", copying(nil), through("audit", "a"), early, ""},
		{"a stage without ids", copying(nil), through("repartition", "x", "repartition"), "", "may pass through repartition"},
		{"the second result is late", Config{Work: []Work{{From: "in", To: "out", Match: byKey, MinResults: 1, MaxResults: 9}}},
			func(_ *play, _ *Process, c *peer) {
				c.consume(list{"1=a"}, "1=x")
				c.produce("1=y")
			}, early, ""},
		{"the acknowledgement never comes", copying(nil), func(p *play, process *Process, c *peer) {
			c.receive("a")
			c.unanswered(c.batch("a"))
			p.connect(process).commit("g", 1)
		}, early, ""},
		{"parallel workers", copying(nil), func(_ *play, _ *Process, c *peer) {
			c.consume(list{"a", "b", "c", "d", "e"}, "e")
			c.produce("a", "b", "c", "d")
		}, "committed_before_acknowledged 4 fail", "finish out of order"},
		{"a successor finds the result", copying(nil), func(p *play, process *Process, c *peer) {
			c.receive("a")
			c.unanswered(c.batch("a"))
			process.End(Killed, p.now)
			p.connect(p.Process("program-1")).consume(nil)
		}, "", "1 done"},
		{"another group commits first", copying(nil), func(p *play, _ *Process, c *peer) {
			c.receive("a")
			other := p.connect(p.Process("program-2"))
			other.fetch(0, 1)
			other.commit("audit", 1)
			c.produce("a")
			c.commit("g", 1)
		}, "", "1 done"},
	})
}

// Goal: exactly the records that a commit has passed before their acknowledgement are counted, also when the sorts spill.
func TestUnsafeCommitsAreCounted(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		p := newPlay(t, copying(nil))
		defer p.Close()
		small := extsort.Options{Capacity: 4}
		p.results, p.commits = extsort.New(compareWork, small), extsort.New(compareCommits, small)
		c := p.connect(p.Process("program-1"))
		c.receive("0", "1", "2", "3", "4", "5")
		var committed, unsafe int
		for _, offset := range rapid.Permutation([]int{0, 1, 2, 3, 4, 5}).Draw(rt, "order") {
			committed = rapid.IntRange(committed, 6).Draw(rt, "commit")
			c.commit("g", int64(committed))
			c.produce(fmt.Sprint(offset))
			if offset < committed {
				unsafe++
			}
		}
		c.commit("g", 6)
		want := adviceIf(unsafe > 0, fmt.Sprintf("committed_before_acknowledged %d fail", unsafe))
		if got := findingsOf(p.finish()); got != want {
			rt.Fatalf("got %q, want %q", got, want)
		}
	})
}

// Goal: a transaction must hold both the results and the offsets, and its offsets must let the broker fence a zombie.
func TestTransactionalWork(t *testing.T) {
	begin := func(c *peer, producer int64, records ...string) {
		c.receive(records...)
		c.producer, c.txn = producer, true
	}
	runStories(t, []story{
		{"both are inside", copying(exactlyOnce), func(_ *play, _ *Process, c *peer) {
			begin(c, 7, "a")
			c.sendOffsets("m", 1)
			c.produce("a")
			c.endTransaction(true)
		}, "", "1 done"},
		{"the offsets are outside", copying(exactlyOnce), func(_ *play, _ *Process, c *peer) {
			begin(c, 7, "a")
			c.produce("a")
			c.endTransaction(true)
			c.commit("g", 1)
		}, "outside_transaction 1 fail", "commits the offsets outside"},
		{"the offsets come first", copying(nil), func(_ *play, _ *Process, c *peer) {
			begin(c, 7, "a")
			c.produce("a")
			c.commit("g", 1)
			c.endTransaction(true)
		}, "committed_before_acknowledged 1 fail", "commits the offsets outside"},
		{"the result is outside", copying(exactlyOnce), func(_ *play, _ *Process, c *peer) {
			begin(c, 7, "a")
			c.writerOf("out").produce("a")
			c.sendOffsets("m", 1)
			c.endTransaction(true)
		}, "outside_transaction 1 fail", "sends the results outside"},
		{"a refused send", copying(exactlyOnce), func(_ *play, _ *Process, c *peer) {
			begin(c, 7, "a", "b")
			c.produce("a")
			c.answer(kerr.NotEnoughReplicas.Code, "b")
			c.sendOffsets("m", 2)
			c.endTransaction(true)
		}, "committed_not_processed 1 fail", "committed that transaction all the same"},
		{"a zombie", copying(exactlyOnce), func(p *play, process *Process, c *peer) {
			begin(c, 7, "a")
			process.Pause(p.now)
			next := p.connect(p.Process("program-2"))
			begin(next, 8)
			for _, one := range []*peer{next, c} {
				one.produce("a")
				one.sendOffsets("", 1)
				one.endTransaction(true)
			}
		}, "unfenced_zombie 1 fail", "The paused instance program-1 committed a transaction for in/0"},
	})
}

// Goal: a start at the newest offset is named, although no group's own fetches show it. So is an error that the program has ignored.
func TestCausesWithLittleEvidence(t *testing.T) {
	startAtEnd := func(c *peer) {
		end := c.listEnd()
		c.fill("b")
		c.fetch(end, end+1)
		c.produce("b")
	}
	runStories(t, []story{
		{"no group", copyByValue, func(p *play, _ *Process, c *peer) {
			p.fill("a")
			startAtEnd(c)
		}, "no_result 1 fail", "started at the end of in/0"},
		{"two groups with one client.id", copyByValue, func(p *play, _ *Process, c *peer) {
			p.fill("a")
			c.subscribeTo("g", "in")
			c.subscribeTo("audit", "in")
			c.fetch(0, 1)
			startAtEnd(c)
			c.commit("g", 2)
			c.commit("audit", 2)
		}, "no_result 1 fail", "auto.offset.reset=earliest"},
		{"an error after the append", copyByValue, func(p *play, _ *Process, c *peer) {
			c.receive("a")
			c.answer(kerr.NotEnoughReplicasAfterAppend.Code, "a")
			p.store("out", c.batch("a"))
			c.commit("g", 1)
		}, "committed_before_acknowledged 1 fail", "got NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
	})
}

// Goal: a missing or wrong result gets one finding, with what the program did to its record.
func TestCausesFromHistories(t *testing.T) {
	diverted := func(_ *play, _ *Process, c *peer) {
		c.receive("a", "b")
		c.writerOf("rejected").produce("a")
		c.produce("b")
		c.commit("g", 2)
	}
	count := Config{Work: []Work{{From: "in", To: "out", Match: byKey, Aggregate: Count}}}
	byID := Work{Match: selected("json:id"), SkipWithoutID: true}
	runStories(t, []story{
		{"a lost result", copying(nil), func(p *play, _ *Process, c *peer) {
			c.receive("a", "b")
			c.acks = 0
			c.attempt(c.batch("a"))
			c.attempt(c.batch("b"))
			p.store("out", c.batch("b"))
			c.commit("g", 2)
		}, "lost 1 fail", "1 record of in has no result in out, because the program lost 1 record"},
		{"a result dies in a broken connection", copying(nil), func(p *play, _ *Process, c *peer) {
			c.receive("a", "b")
			c.acks = 0
			p.BeginFault(p.now)
			c.attempt(c.batch("b"))
			p.store("out", c.batch("b"))
			c.commit("g", 2)
		}, "lost 1 fail", "sends with acks=0"},
		{"the handler gives up", copying(nil), func(_ *play, _ *Process, c *peer) {
			c.receive("a", "b")
			c.fetch(0, 2)
			c.consume(nil, "b")
		}, "gave_up 1 fail", "tried in/0 offset 0 3 times"},
		{"a record still waits for its retry", copying(nil), func(_ *play, _ *Process, c *peer) {
			c.subscribeTo("g", "in", "retry")
			c.writerOf("retry").produce("a")
			c.consume(list{"a", "b"}, "b")
		}, "", "0 missing · 0 repeated · 1 pending"},
		{"a dead letter", copying(nil), diverted, "dead_lettered 1 fail", "sent them to rejected"},
		{"a declared dead letter", copying(func(c *Config) { c.Roles = map[string]Role{"rejected": RoleDeadLetters} }), diverted,
			"dead_lettered 1 warning", "2 done"},
		{"an audit topic excuses nothing", copying(func(c *Config) { c.Expect.AllowDeadLetters = true }), func(_ *play, _ *Process, c *peer) {
			c.writerOf("audit").produce("a", "b")
			c.consume(list{"a", "b"}, "b")
		}, "skipped_between_processed 1 fail", "1 missing"},
		{"a record is counted twice", count, func(p *play, process *Process, c *peer) {
			c.receive("k=a")
			c.produce("k=1")
			process.End(Killed, p.now)
			p.connect(p.Process("program-1")).consume(nil, "k=2")
		}, "wrong_aggregate 1 fail", "after program-1 was killed. The program uses no transaction"},
		{"a count stops", count, func(p *play, _ *Process, c *peer) {
			c.consume(list{"k=a"}, "k=1")
			p.fill("k=b")
			c.fetch(1, 2)
			p.await(nil)
		}, "stuck 1 fail, incomplete 1 inconclusive", "the aggregate lacks records"},
		{"the state is lost", count, func(p *play, process *Process, c *peer) {
			c.consume(list{"k=a", "k=b"}, "k=1", "k=2")
			process.End(Killed, p.now)
			p.fill("k=c")
			next := p.connect(p.Process("program-1"))
			next.fetch(next.join("g", 2), 3)
			next.produce("k=1.0")
			next.commit("g", 3)
		}, "wrong_aggregate 1 fail", "without the earlier state"},
		serviceStory("a malformed record", byID, list{"x", `{"id": 1}`}, list{"\x00\x00\x00\x00\x01{\"id\": 1}"}, "", "1 done"),
		serviceStory("only malformed records", byID, list{"x"}, nil, "incomplete 1 inconclusive", "did no work"),
	})
}

// Goal: a topic's role decides whether the program must read the topic, and whether its writes must end.
func TestRoles(t *testing.T) {
	unread := func(p *play, _ *Process, c *peer) {
		c.subscribeTo("g", "in", "state")
		c.writerOf("state").produce("s")
		c.consume(list{"a"}, "a")
		p.await(nil)
	}
	forEver := func(topic string) func(*play, *Process, *peer) {
		return func(p *play, _ *Process, c *peer) {
			c.consume(list{"a"}, "a")
			writer := c.writerOf(topic)
			p.await(func(second int) { writer.produce(fmt.Sprint(second)) })
		}
	}
	runStories(t, []story{
		{"a subscribed changelog", copying(nil), unread, "", "1 done"},
		{"a declared input", copying(func(c *Config) { c.Roles = map[string]Role{"state": RoleInput} }), unread, "not_fetching 1 fail",
			"state/0"},
		{"results for ever", copying(nil), forEver("out"), "never_rests 1 fail", "kept writing to out"},
		{"on purpose", copying(func(c *Config) { c.KeepsWriting = true }), forEver("out"), "never_rests 1 warning", "kept writing"},
		{"results for ever, without commits", copying(func(c *Config) { c.Work[0].MinResults = 0 }), func(p *play, _ *Process, c *peer) {
			c.subscribe(1)
			c.receive("a")
			p.await(func(second int) { c.produce(fmt.Sprint(second)) })
		}, "never_rests 1 fail, incomplete 1 inconclusive, stuck 1 warning", "kept writing to out"},
		{"heartbeats for ever", copying(nil), forEver("heartbeats"), "", "heartbeats: internal"},
	})
}

// Goal: a fault has met work if a record had to wait for it, and not if the program was idle.
func TestFaultMeetsWork(t *testing.T) {
	for _, waiting := range []bool{true, false} {
		p := newPlay(t, Config{})
		c := p.connect(p.Process("program-1"))
		fault := p.BeginFault(p.now)
		if waiting {
			p.fill("a")
		}
		fault.Heal(p.now)
		p.now = p.now.Add(time.Minute)
		c.receive("b")
		if fault.MetWork() != waiting {
			t.Errorf("with a waiting record: %v; met work: %v", waiting, fault.MetWork())
		}
	}
}

// Goal: a program that has long waited for a write is not idle, even if its next record comes long after the fault.
func TestFaultMeetsAHeldWrite(t *testing.T) {
	for state, want := range map[string]bool{"held": true, "acknowledged": false, "abandoned": false} {
		p := newPlay(t, Config{})
		c := p.connect(p.Process("program-1"))
		b := c.batch("a")
		switch respond := c.attempt(b); state {
		case "acknowledged":
			respond(p.store("out", b))
		case "abandoned":
			c.conn.Close(p.now)
		}
		p.now = p.now.Add(time.Minute)
		fault := p.BeginFault(p.now)
		fault.Heal(p.now)
		p.now = p.now.Add(time.Minute)
		p.connect(p.Process("program-1")).produce("b")
		if fault.MetWork() != want {
			t.Errorf("the write is %s; met work: %v", state, fault.MetWork())
		}
	}
}

// Goal: the explanation of a moment that never came names a moment that does come.
func TestWhyNoMoment(t *testing.T) {
	p := newPlay(t, Config{})
	c := p.connect(p.Process("program-1"))
	c.acks = 0
	c.attempt(c.batch("a"))
	for kind, want := range map[MomentKind]string{AfterProduce: "Use before_produce", AfterCommit: "Use after_fetch",
		BeforeProduce: "earlier"} {
		if got := p.WhyNoMoment(kind); !strings.Contains(got, want) {
			t.Errorf("%s: %s", kind, got)
		}
	}
}

// Goal: only a result that a successor makes after a kill, without a fetch, shows that the program has stored the record.
func TestRecoveredRecords(t *testing.T) {
	for _, c := range []struct {
		ending                Ending
		refetches, ownsResult bool
		want                  int64
	}{{Killed, false, false, 1}, {Stopped, false, false, 0}, {Killed, true, false, 0}, {Killed, false, true, 0}} {
		p := newPlay(t, copying(nil))
		process := p.Process("program-1")
		worker := p.connect(process)
		worker.consume(list{"a"})
		process.End(c.ending, p.now)
		if !c.ownsResult {
			worker = p.connect(p.Process("program-1"))
		}
		if c.refetches {
			worker.receive()
		}
		worker.produce("a")
		if got := p.finish().Work[0].Recovered; got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

// Goal: a result that another instance makes before the kill shows no store.
func TestResultBeforeTheKillIsNoRecovery(t *testing.T) {
	p := newPlay(t, copying(nil))
	process := p.Process("program-1")
	p.connect(process).consume(list{"a"})
	p.connect(p.Process("program-2")).produce("a")
	process.End(Killed, p.now)
	if got := p.finish().Work[0].Recovered; got != 0 {
		t.Errorf("got %d", got)
	}
}
