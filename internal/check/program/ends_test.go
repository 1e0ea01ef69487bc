package program

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func (p *play) offer(accepted bool, values ...string) {
	for _, v := range values {
		p.Offered("api", &record.Record{Value: []byte(v)}, accepted, p.now)
	}
}

// Goal: each accepted record of a source is owed a result, and no other record is.
func TestSources(t *testing.T) {
	from := func(kind EndKind) Config {
		return Config{Ends: []End{{Name: "api", Kind: kind}}, Work: []Work{{From: "api", To: "out", Match: byValue}}}
	}
	waits := int(settle.Seconds())
	runStories(t, []story{
		{"not accepted", from(RequestSource), func(p *play, _ *Process, c *peer) {
			p.offer(true, "a")
			p.offer(false, "b", "c")
			c.produce("a", "b")
			p.awaitWithin(0, 2, nil)
		}, "", "1 done · 0 missing · 0 repeated"},
		{"a late result", from(CommandSource), func(p *play, _ *Process, c *peer) {
			p.offer(true, "a", "b")
			c.produce("a")
			p.awaitWithin(waits-1, waits+1, func(second int) {
				if second == waits-1 {
					c.produce("b")
				}
			})
		}, "", "2 done"},
		{"it responds first", from(RequestSource), func(p *play, process *Process, c *peer) {
			p.offer(true, "a", "b")
			c.produce("a")
			c.attempt(c.batch("b"))
			c.conn.Close(p.now)
			process.End(Killed, p.now)
			p.awaitWithin(waits, waits+2, nil)
		}, "accepted_without_result 1 fail", "sent but never acknowledged. program-1 was killed"},
		{"it deletes first", from(CommandSource), func(p *play, _ *Process, c *peer) {
			p.offer(true, "a", "b")
			c.produce("b")
			p.await(nil)
		}, "accepted_without_result 1 fail", "no request to a broker carried the result. Delete or mark"},
		{"it ignores a refusal", from(RequestSource), func(p *play, _ *Process, c *peer) {
			p.refusal = kerr.InvalidRecord.Code
			p.offer(true, "a", "b")
			c.attempt(c.batch("a"))(-1)
			c.produce("b")
			p.await(nil)
		}, "accepted_without_result 1 fail", "INVALID_RECORD, and the program gave up. Check every send for errors. Respond only"},
		{"it had no time", from(RequestSource), func(p *play, _ *Process, c *peer) {
			p.offer(true, "a", "b")
			c.produce("a")
		}, "", "0 missing · 0 repeated · 1 pending"},
		{"a repeat", from(CommandSource), func(p *play, process *Process, c *peer) {
			p.offer(true, "a")
			c.produce("a")
			process.End(Killed, p.now)
			p.connect(p.Process("program-1")).produce("a")
		}, "duplicated_by_resend 1 warning, repeated_after_crash 1 warning", "simrun sent each record once"},
		{"a refused record with the same id", from(RequestSource), func(p *play, _ *Process, c *peer) {
			p.offer(false, "a")
			p.offer(true, "a")
			c.produce("a", "a")
		}, "", "missing unknown · 0 repeated"},
		{"only a refused record has a result", from(RequestSource), func(p *play, _ *Process, c *peer) {
			p.offer(false, "a")
			p.offer(true, "b")
			c.produce("a")
			p.await(nil)
		}, "accepted_without_result 1 fail", "1 missing"},
		{"only the malformed header excuses a record", from(RequestSource), func(p *play, _ *Process, c *peer) {
			p.offer(true, "a")
			c.produce("a")
			for _, name := range (list{"trace", spec.MalformedHeader}) {
				p.Offered("api", &record.Record{Value: []byte(name), Headers: []record.Header{{Key: []byte(name)}}}, true, p.now)
			}
			p.await(nil)
		}, "accepted_without_result 1 fail", "trace"},
		{"a topic has the source's name", from(RequestSource), func(p *play, _ *Process, c *peer) {
			p.offer(true, "a")
			c.produce("a")
			c.writerOf("api").produce("a")
		}, "incomplete 1 inconclusive", "another name"},
		{"nothing is accepted", from(RequestSource), func(p *play, _ *Process, _ *peer) { p.offer(false, "a") },
			"incomplete 1 inconclusive", "did no work"},
	})
}

// Goal: the lines of a sink count like records of a topic, and a sink that is unreadable, foreign or stale never passes.
func TestListingSinks(t *testing.T) {
	listing := func(name string, err error, lines list, findings, summary string) story {
		sink := End{Name: "rows", Kind: ListingSink, List: func(_ context.Context, visit func([]byte, bool)) error {
			for _, line := range lines {
				id, earlier := strings.CutPrefix(line, "earlier ")
				visit([]byte(id), earlier)
			}
			return err
		}}
		config := Config{Ends: []End{sink}, Work: []Work{{From: "in", To: "rows", Match: byValue}}}
		return story{name, config, func(_ *play, _ *Process, c *peer) { c.consume(list{"a", "b"}) }, findings, summary}
	}
	runStories(t, []story{
		listing("all", nil, list{"earlier x", "b", "a"}, "", "2 done · 0 missing · 0 repeated"),
		listing("one is missing", nil, list{"b", "y"}, "skipped_between_processed 1 fail", "no result in rows"),
		listing("one is repeated", nil, list{"a", "b", "b"}, "repeated 1 warning", "1 repeated"),
		listing("no line", nil, nil, "committed_not_processed 2 fail", "2 missing"),
		listing("other lines", nil, list{"no such table"}, "incomplete 1 inconclusive", `is "no such table"`),
		listing("stale", nil, list{"earlier a", "b"}, "results_unreadable 1 inconclusive", "before the program started"),
		listing("it fails", errors.New("status 1"), list{"a", "b"}, "results_unreadable 1 inconclusive", "could not be read: status 1"),
	})
}

// Goal: a request to an endpoint is a result, and a commit that comes before it is found without a fault.
func TestEndpointSinks(t *testing.T) {
	config := Config{Ends: []End{{Name: "billing", Kind: EndpointSink}}, Work: []Work{{From: "in", To: "billing", Match: byValue}}}
	calling := func(early bool) func(*play, *Process, *peer) {
		return func(p *play, _ *Process, c *peer) {
			p.fill("a")
			c.join("g", 1)
			c.fetch(0, 1)
			if early {
				c.commit("g", 1)
			}
			p.Received("billing", &record.Record{Value: []byte("a")}, p.now)
			c.commit("g", 1)
		}
	}
	runStories(t, []story{
		{"it calls first", config, calling(false), "", "1 done"},
		{"it commits in a transaction", config, func(p *play, _ *Process, c *peer) {
			c.receive("a")
			c.producer, c.txn = 7, true
			p.Received("billing", &record.Record{Value: []byte("a")}, p.now)
			c.sendOffsets("m", 1)
			c.endTransaction(true)
		}, "", "1 done"},
		{"it commits first", config, calling(true), "committed_before_acknowledged 1 fail", "too early"},
	})
}

// Goal: a program counts as halted only after the settle time, and not if it has gone on past the record without a result.
func TestHaltAtASource(t *testing.T) {
	for _, c := range []struct {
		result        string
		waited        time.Duration
		reports, want bool
	}{{"a", settle, true, true}, {"b", settle, true, false}, {"a", settle / 2, true, false}, {"a", settle, false, false}} {
		p := newPlay(t, Config{Ends: []End{{Name: "api", Kind: CommandSource}}, Work: []Work{{From: "api", To: "out", Match: byValue}}})
		p.offer(true, "a", "b")
		p.connect(p.Process("program-1")).produce(c.result)
		w, trial := p.WatchFinish(settle, p.now), p.newTrial()
		p.readInto(trial)
		review, err := p.reviewTrial(trial)
		trial.Close()
		w.review, w.ReportsHalt = review, c.reports
		w.decide(nil, nil, p.now)
		if step, _ := w.decide(nil, nil, p.now.Add(c.waited)); err != nil || step.Halted != c.want {
			t.Errorf("%+v: %+v, %v", c, step, err)
		}
	}
}
