package program

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/system/extsort"
	"github.com/windtunnel/windtunnel/reports"
)

// story is what a program does, and what must be said of it: its findings, and a part of its summary.
type story struct {
	name     string
	config   Config
	play     func(p *play, process *Process, c *peer)
	findings string
	summary  string
}

func findingsOf(r *reports.Program) string {
	var all []string
	for _, f := range r.Findings {
		all = append(all, fmt.Sprintf("%s %d %s", f.Kind, f.Count, f.Severity))
	}
	return strings.Join(all, ", ")
}

func runStories(t *testing.T, stories []story) {
	for _, s := range stories {
		t.Run(s.name, func(t *testing.T) {
			p := newPlay(t, s.config)
			process := p.Process("program-1")
			s.play(p, process, p.connect(process))
			r := p.finish()
			text := strings.Join(strings.Fields(reports.ProgramText(r)), " ")
			if got := findingsOf(r); got != s.findings || !strings.Contains(text, s.summary) {
				t.Errorf("findings %q, want %q and a summary with %q:\n%s", got, s.findings, s.summary, reports.ProgramText(r))
			}
		})
	}
}

// Goal: loss, duplicates and reordering are found, and a producer that has none is not accused.
func TestProducers(t *testing.T) {
	runStories(t, []story{
		{"a new leader lacks a record", Config{}, func(p *play, _ *Process, c *peer) {
			c.acks = 1
			c.produce("a")
			c.produce("b", "c")
			p.logs["out"] = p.logs["out"][:1]
			c.produce("d")
		}, "lost 2 fail", "With acks=1 the leader"},
		{"acks=0 never arrives", Config{}, func(p *play, _ *Process, c *peer) {
			c.acks = 0
			c.attempt(c.batch("a"))
			c.attempt(c.batch("b"))
			p.store("out", c.batch("b"))
		}, "lost 1 fail", `"a", sent to out/0`},
		{"retention and compaction are not loss", Config{}, func(p *play, _ *Process, c *peer) {
			for _, v := range []string{"a", "b", "c", "d"} {
				c.produce(v)
			}
			p.logs["out"] = []record.Batch{p.logs["out"][1], p.logs["out"][3]}
		}, "", "0 lost · 0 duplicated · 0 reordered · 2 unverified"},
		{"a deleted topic is unknown", Config{}, func(p *play, _ *Process, c *peer) {
			c.produce("a")
			c.call(kmsg.NewPtrDeleteTopicsRequest(), &kmsg.DeleteTopicsResponse{Topics: []kmsg.DeleteTopicsResponseTopic{{Topic: new("out")}}})
			delete(p.logs, "out")
		}, "", "lost unknown · duplicated unknown"},
		{"a retry of the same batch", Config{Expect: Expect{NoDuplicates: true}}, func(p *play, process *Process, c *peer) {
			b := c.batch("a", "b")
			c.unanswered(b)
			p.connect(process).produceBatch(b)
		}, "duplicated_by_retry 2 fail", `"a" at out/0 offset 0 and out/0 offset 2`},
		{"a retry with a new timestamp", Config{}, func(p *play, process *Process, c *peer) {
			c.unanswered(c.batch("a"))
			p.connect(process).produce("a")
		}, "duplicated_by_retry 1 warning", "1 duplicated"},
		{"an idempotent retry", Config{}, func(p *play, process *Process, c *peer) {
			c.producer = 7
			b := c.batch("a")
			c.unanswered(b)
			p.connect(process).attempt(b)(0)
		}, "", "1 acked"},
		{"the application gives up before the acknowledgement", Config{}, func(p *play, _ *Process, c *peer) {
			c.producer = 7
			first := c.batch("a")
			respond := c.attempt(first)
			p.now = p.now.Add(time.Second)
			second := c.batch("a")
			again := c.attempt(second)
			p.now = p.now.Add(time.Second)
			respond(p.store("out", first))
			again(p.store("out", second))
		}, "duplicated_by_resend 1 warning", "1 duplicated"},
		{"a restart sends everything again", Config{}, func(p *play, process *Process, c *peer) {
			c.produce("a", "b")
			process.End(Killed, p.now)
			p.connect(p.Process("program-1")).produce("a", "b", "c")
		}, "duplicated_by_resend 2 warning", "2 duplicated"},
		{"a rewind sends the same results again", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a")
			for range 2 {
				c.fetch(0, 1)
				c.produce("A")
			}
		}, "duplicated_by_resend 1 warning", "1 duplicated"},
		{"heartbeats and a retry", Config{}, func(p *play, process *Process, c *peer) {
			c.produce("ping", "ping")
			b := c.batch("ping")
			c.unanswered(b)
			c = p.connect(process)
			c.produceBatch(b)
			c.produce("ping")
		}, "duplicated_by_retry 1 warning", "1 duplicated · 0 reordered · 3 identical"},
		{"heartbeats that may be retries", Config{Expect: Expect{NoDuplicates: true}}, func(p *play, process *Process, c *peer) {
			c.produce("ping")
			c.produce("ping")
			c.unanswered(c.batch("ping"))
			p.connect(process).produce("ping")
		}, "incomplete 1 inconclusive", "duplicated unknown"},
		{"two instances send the same", Config{Expect: Expect{NoDuplicates: true}}, func(p *play, _ *Process, c *peer) {
			c.produce("a")
			p.connect(p.Process("program-2")).produce("a")
		}, "", "0 duplicated · 0 reordered · 1 identical"},
		{"a retry is overtaken", Config{}, func(p *play, _ *Process, c *peer) {
			a, b := c.batch("a"), c.batch("b")
			first, second := c.attempt(a), c.attempt(b)
			first(-1)
			second(p.store("out", b))
			c.produceBatch(a)
		}, "reordered 1 warning", "max.in.flight"},
		{"a batch shows after its successors", Config{}, func(_ *play, _ *Process, c *peer) {
			c.producer = 7
			batches := []record.Batch{c.batch("a", "b"), c.batch("c"), c.batch("d")}
			c.attempt(batches[1])(-1)
			c.attempt(batches[2])(-1)
			for _, b := range batches {
				c.produceBatch(b)
			}
		}, "", "0 reordered"},
		{"a renumbered retry", Config{Expect: Expect{NoDuplicates: true}}, renumberRetry, "duplicated_by_retry 1 fail", "despite idempotence"},
		{"a renumbered retry is counted", Config{}, renumberRetry, "duplicated_by_retry 1 warning", " 1 duplicated"},
		{"only a retry is out of order", Config{}, func(p *play, _ *Process, c *peer) {
			a, b := c.batch("a"), c.batch("b")
			c.attempt(a)(-1)
			c.produceBatch(b)
			p.store("out", a)
		}, "", "0 reordered"},
		{"the end of a batch is not below the log start", Config{Expect: Expect{NoDuplicates: true}}, func(p *play, _ *Process, c *peer) {
			c.producer = 7
			c.produce("deleted")
			b := c.batch("a", "b")
			offset := p.store("out", b)
			c.attempt(b)(-1)
			c.attempt(b)(offset)
			p.logs["out"] = p.logs["out"][1:]
		}, "", "0 duplicated"},
		{"two producers have no order", Config{}, func(p *play, process *Process, c *peer) {
			a := c.batch("a")
			c.attempt(a)(-1)
			p.connect(process).produce("b")
			c.produceBatch(a)
		}, "", "0 reordered"},
		{"a refused record", Config{}, func(_ *play, _ *Process, c *peer) { c.attempt(c.batch("a"))(-1) }, "", "1 failed"},
	})
}

func TestTransactions(t *testing.T) {
	begin := func(c *peer) { c.producer, c.txn = 7, true; c.produce("a") }
	runStories(t, []story{
		{"aborted and sent again", Config{Expect: Expect{NoDuplicates: true}}, func(_ *play, _ *Process, c *peer) {
			begin(c)
			c.endTransaction(false)
			c.mark(false)
			c.produce("a")
			c.endTransaction(true) // whose marker is still in flight
		}, "", "1 committed · 1 aborted · 0 left open"},
		{"left open", Config{}, func(p *play, process *Process, c *peer) {
			begin(c)
			process.End(Exited, p.now)
		}, "open_transaction 1 fail", "1 left open"},
		{"killed while open", Config{}, func(p *play, process *Process, c *peer) {
			begin(c)
			process.End(Killed, p.now)
		}, "open_transaction 1 warning", "1 left open"},
		{"committed, and aborted in the log", Config{}, func(_ *play, _ *Process, c *peer) {
			begin(c)
			c.endTransaction(true)
			c.mark(false)
		}, "lost 1 fail", "is aborted in the log"},
	})
}

func TestConsumers(t *testing.T) {
	runStories(t, []story{
		{"a reset to the end", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b")
			c.join("g", 1)
			c.fetch(c.listEnd(), 9)
		}, "skipped_by_reset 2 fail", "in/0 offsets 0 to 1"},
		{"an allowed reset", Config{Expect: Expect{AllowSkipped: true}}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b")
			c.join("g", 1)
			c.fetch(c.listEnd(), 9)
		}, "skipped_by_reset 2 warning", "2 skipped"},
		{"a commit beyond the fetch", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c", "d")
			c.join("g", 1)
			c.fetch(0, 1)
			c.commit("g", 3)
		}, "committed_not_fetched 2 fail", "2 skipped · 0 redelivered · 1 lag"},
		{"a rebalance rewinds into a batch", Config{}, func(p *play, _ *Process, c *peer) {
			p.store("in", c.batch("a", "b", "c"))
			c.join("g", 1)
			c.fetch(0, 3)
			c.commit("g", 1)
			c = p.connect(p.Process("program-2"))
			c.fetch(c.join("g", 2), 3)
		}, "", "0 skipped · 2 redelivered · 2 lag at the end · 1 rebalance"},
		{"an operator moves the group", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c")
			p.committed["g"] = 2
			c.fetch(c.join("g", 1), 3)
			c.commit("g", 3)
		}, "", "0 skipped"},
		{"a truncation replaces what was fetched", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b")
			c.join("g", 1)
			c.fetch(0, 2)
			p.logs["in"], p.epoch = p.logs["in"][:1], 1
			p.fill("c", "d")
			c.fetch(2, 3)
			c.commit("g", 3)
		}, "committed_not_fetched 1 fail", "1 skipped"},
		{"retention overtakes the group", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c", "d")
			c.join("g", 1)
			c.fetch(0, 1)
			p.logs["in"] = p.logs["in"][3:]
			c.fetch(3, 4)
		}, "skipped_by_seek 2 fail", "offsets 1 to 2, which are deleted"},
		{"no group", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b")
			c.fetch(1, 2)
		}, "", "skipped unknown · redelivered unknown"},
		{"two groups under one client id", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a")
			for _, group := range []string{"g", "h"} {
				c.join(group, 1)
				c.fetch(0, 1)
			}
		}, "", "skipped unknown · redelivered unknown"},
		{"the consumer protocol", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b")
			for _, epoch := range []int32{1, 1, 3} {
				c.call(&kmsg.ConsumerGroupHeartbeatRequest{Group: "g"}, &kmsg.ConsumerGroupHeartbeatResponse{MemberEpoch: epoch})
			}
			c.fetch(0, 1)
			c.commit("g", 1)
		}, "", "1 lag at the end · 1 rebalance"},
	})
}

func TestWork(t *testing.T) {
	work := func(match, in string, exactlyOnce bool) Config {
		w := Work{From: "in", To: "out", ExactlyOnce: exactlyOnce}
		w.Match, _ = ParseSelector(match)
		w.In, _ = ParseSelector(in)
		return Config{Work: []Work{w}}
	}
	consume := func(c *peer, records ...string) {
		c.fill(records...)
		c.join("g", 1)
		c.fetch(0, int64(len(records)))
	}
	runStories(t, []story{
		{"commit, then crash", Config{}, func(p *play, process *Process, c *peer) {
			consume(c, "a", "b", "c", "d")
			process.Processed("in", 0, 0)
			c.commit("g", 3)
			process.End(Killed, p.now)
		}, "committed_not_processed 2 fail", "1 done · 2 missing · 0 repeated · 1 pending"},
		{"write, then crash", work("key", "", true), func(p *play, process *Process, c *peer) {
			consume(c, "1=a", "2=b")
			c.produce("1=A")
			process.End(Killed, p.now)
			c = p.connect(p.Process("program-1"))
			c.join("g", 2)
			c.fetch(0, 2)
			c.produce("1=A again", "2=B")
			c.commit("g", 2)
		}, "repeated_after_crash 1 fail", "read-process-write without a transaction"},
		{"a revocation", work("{topic}/{offset}", "", false), func(p *play, _ *Process, c *peer) {
			consume(c, "a")
			c.produce("1=in/0")
			c = p.connect(p.Process("program-2"))
			c.join("g", 2)
			c.fetch(0, 1)
			c.produce("2=in/0")
		}, "repeated_after_revocation 1 warning", "program-1 lost in/0 in a rebalance"},
		{"a JSON field becomes the key", work("json:order.id", "key", true), func(_ *play, _ *Process, c *peer) {
			consume(c, `{"order": {"id": 7}}`, `{"order": {"id": "8"}}`)
			c.produce("7=x", "8=y")
			c.commit("g", 2)
		}, "", "2 done · 0 missing · 0 repeated"},
		{"an aborted result does not count", work("value", "", true), func(_ *play, _ *Process, c *peer) {
			consume(c, "a")
			c.producer, c.txn = 7, true
			c.produce("a")
			c.endTransaction(false)
			c.mark(false)
			c.commit("g", 1)
		}, "committed_not_processed 1 fail", "1 missing"},
		{"keys repeat", work("key", "", true), func(_ *play, _ *Process, c *peer) {
			consume(c, "k=a", "k=b", "k=c")
			c.produce("k=A")
			c.commit("g", 2)
		}, "committed_not_processed 1 fail", "1 done · 1 missing · 0 repeated · 1 pending"},
		{"the wrong match", work("key", "", false), func(_ *play, _ *Process, c *peer) {
			consume(c, "1=a")
			c.produce("order-1=A")
			c.commit("g", 1)
		}, "incomplete 1 inconclusive", `is "order-1"`},
		{"sources without a key", work("key", "", false), func(_ *play, _ *Process, c *peer) {
			consume(c, "1=a", "b")
			c.produce("1=A")
			c.commit("g", 2)
		}, "incomplete 1 inconclusive", "for lack of the key"},
		{"nothing was done", work("key", "", false), func(p *play, _ *Process, _ *peer) { p.fill("1=a") }, "incomplete 1 inconclusive", "did no work"},
		{"a gap without a group", Config{}, func(p *play, process *Process, c *peer) {
			p.fill("a", "b", "c", "d")
			c.fetch(0, 4)
			process.Processed("in", 0, 0)
			process.Processed("in", 0, 2)
		}, "no_result 1 fail", "1 missing · 0 repeated · 1 pending"},
	})
}

// Goal: the same program gets the same report with every version of every request, and with every codec.
func TestEveryVersionAndCodec(t *testing.T) {
	for version := range kmsg.NewPtrFetchRequest().MaxVersion() + 1 {
		p := newPlay(t, Config{})
		p.codec = record.Codec(version % 5)
		p.version = func(req kmsg.Request) int16 {
			switch kmsg.Key(req.Key()) {
			case kmsg.Metadata:
				return min(version+2, req.MaxVersion()) // topic ids are there before any other request uses them
			case kmsg.ListOffsets:
				return min(max(version, 1), req.MaxVersion())
			}
			return min(version, req.MaxVersion())
		}
		process := p.Process("program-1")
		c := p.connect(process)
		p.fill("a", "b")
		c.join("g", 1)
		from := c.listEnd()
		p.fill("c")
		moments := []MomentKind{c.fetch(from, 3).Kind, c.produce("x").Kind, c.commit("g", 3).Kind, c.commit("g", 3).Kind}
		b := c.batch("y")
		c.unanswered(b)
		p.connect(process).produceBatch(b)
		if got := findingsOf(p.finish()); got != "skipped_by_reset 2 fail, duplicated_by_retry 1 warning" ||
			!slices.Equal(moments, []MomentKind{AfterFetch, AfterProduce, AfterCommit, ""}) {
			t.Errorf("version %d: %s; moments %q", version, got, moments)
		}
	}
}

// backlog adds up what the program has still to do of the three records in the topic in.
func (p *play) backlog() (unfetched, uncommitted int64) {
	for _, at := range p.positionsIn(survey{"in": {0: 3}}) {
		unfetched += at.unfetched()
		uncommitted += at.uncommitted()
	}
	return unfetched, uncommitted
}

// Goal: what a former owner has prefetched does not count as fetched while the group waits for a killed member.
func TestBacklogAfterKill(t *testing.T) {
	p := newPlay(t, Config{})
	p.fill("a", "b", "c")
	first, owner := p.connect(p.Process("program-1")), p.Process("program-2")
	first.join("g", 1)
	first.fetch(0, 3)
	first.commit("g", 1)
	second := p.connect(owner)
	second.fetch(second.join("g", 2), 3)
	if unfetched, uncommitted := p.backlog(); unfetched != 0 || uncommitted != 2 {
		t.Errorf("while the owner runs: %d unfetched, %d uncommitted", unfetched, uncommitted)
	}
	owner.End(Killed, p.now)
	if unfetched, uncommitted := p.backlog(); unfetched != 2 || uncommitted != 0 {
		t.Errorf("after its kill: %d unfetched, %d uncommitted", unfetched, uncommitted)
	}
}

// Goal: without a final read nothing is reported as 0.
func TestNoFinalRead(t *testing.T) {
	p := newPlay(t, Config{})
	p.connect(p.Process("program-1")).produce("a")
	if r := p.Finish(); r.Verdict() != reports.Inconclusive || r.Acked != 1 || r.Lost != nil || r.Duplicated != nil || r.Skipped != nil {
		t.Error(reports.ProgramText(r))
	}
}

// Goal: with distinct values, the counts are the true ones whatever fails. Method: random outcomes and retries.
func TestCountsAreTrue(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		p := newPlay(t, Config{})
		defer p.Close()
		small := extsort.Options{Capacity: 16}
		p.positions, p.contents = extsort.New(comparePositions, small), extsort.New(compareContents, small)
		process := p.Process("program-1")
		c := p.connect(process)
		var lost, duplicated int64
		for n := range rapid.IntRange(1, 20).Draw(rt, "records") {
			b, copies := c.batch(fmt.Sprint(n)), int64(0)
			for _, failure := range rapid.SliceOfN(rapid.SampledFrom([]string{"refused", "unanswered", "error after storing"}), 0, 2).Draw(rt, "failures") {
				switch failure {
				case "unanswered":
					c.unanswered(b)
					c, copies = p.connect(process), copies+1
				case "error after storing":
					p.store("out", b)
					copies++
					fallthrough
				default:
					c.attempt(b)(-1)
				}
				if rapid.Bool().Draw(rt, "new timestamp") {
					b = c.batch(fmt.Sprint(n))
				}
			}
			if copies == 0 && rapid.Bool().Draw(rt, "lost") {
				c.attempt(b)(p.end("out"))
				lost++
				continue
			}
			c.produceBatch(b)
			duplicated += copies
		}
		if r := p.finish(); *r.Lost != lost || *r.Duplicated != duplicated || *r.Reordered != 0 {
			rt.Fatalf("want %d lost and %d duplicated:\n%s", lost, duplicated, reports.ProgramText(r))
		}
	})
}

// Goal: no frame makes the checker panic.
func FuzzFrames(f *testing.F) {
	for _, key := range decoded {
		req := key.Request()
		f.Add(kmsg.NewRequestFormatter().AppendRequest(nil, req, 0)[4:], req.ResponseKind().AppendTo(make([]byte, 4)))
	}
	f.Fuzz(func(t *testing.T, request, response []byte) {
		p := newPlay(t, Config{})
		c := p.connect(p.Process("program-1"))
		c.conn.Request(request, start)
		c.conn.Response(response, start)
		c.conn.Close(start)
		p.finish()
	})
}

// renumberRetry stores a batch of an idempotent producer, and then its retry under another sequence number.
func renumberRetry(p *play, _ *Process, c *peer) {
	c.producer = 7
	first, again := c.batch("a"), c.batch("a")
	p.store("out", first)
	c.attempt(first)(-1)
	c.produceBatch(again)
}
