package program

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/reports"
)

var oneToThree = Config{Work: []Work{{From: "in", To: "out", Match: byKey, MinResults: 1, MaxResults: 3}}}

// Goal: a second result that the program gives up is missing, unless another send may have taken its place.
func TestAbandonedResult(t *testing.T) {
	second := func(name, findings, summary string, send func(c *peer)) story {
		return story{name, oneToThree, func(p *play, _ *Process, c *peer) {
			p.refusal = kerr.InvalidRecord.Code
			c.receive("1=a")
			c.produce("1=x")
			send(c)
			c.commit("g", 1)
		}, findings, summary}
	}
	refuse := func(c *peer) { c.attempt(c.batch("1=y"))(-1) }
	timeOut := func(c *peer) {
		writer := c.writerOf("out")
		writer.attempt(c.batch("1=y"))
		writer.conn.Close(c.now)
	}
	const missing = "committed_not_processed 1 fail"
	runStories(t, []story{
		second("none", "", "has all of its results", func(*peer) {}),
		second("refused", missing, "too few results", refuse),
		second("refused twice", missing, "1 missing", func(c *peer) { refuse(c); refuse(c) }),
		second("no response", missing, "got no acknowledgement", timeOut),
		second("refused beside a third", missing, "INVALID_RECORD", func(c *peer) {
			third := c.batch("1=z")
			fail, succeed := c.attempt(c.batch("1=y")), c.attempt(third)
			fail(-1)
			succeed(c.store("out", third))
		}),
		second("stored without a response", "", "1 done", func(c *peer) { c.writerOf("out").unanswered(c.batch("1=y")) }),
		second("refused in two forms", missing, "1 missing", func(c *peer) { refuse(c); c.attempt(c.batch("1=y2"))(-1) }),
		second("and in the other order", missing, "1 missing", func(c *peer) { c.attempt(c.batch("1=y2"))(-1); refuse(c) }),
		second("retried while it is held", "", "1 done", func(c *peer) {
			held := c.writerOf("out")
			held.attempt(c.batch("1=y"))
			c.produce("1=y2")
			held.conn.Close(c.now)
		}),
		second("retried", "", "1 done", func(c *peer) { refuse(c); c.produce("1=y") }),
		second("retried with a new timestamp", "", "1 done", func(c *peer) { refuse(c); c.produce("1=y2") }),
		second("retried after a timeout", "", "1 done", func(c *peer) { timeOut(c); c.produce("1=y2") }),
		second("a repeat is refused", "", "1 done", func(c *peer) { c.fetch(0, 1); refuse(c) }),
		second("a zombie is refused", "", "1 done", func(c *peer) { refuse(c.connect(c.Process("program-2"))) }),
	})
}

// Goal: any range above 1 owes a refused result, also after a restart. A fixed number does not, nor a result that no request shows.
func TestScopeOfAbandonedResults(t *testing.T) {
	upTo := func(most int64) Config {
		return Config{Work: []Work{{From: "in", To: "out", Match: byKey, MinResults: 1, MaxResults: most}}}
	}
	refuse := func(p *play, _ *Process, _ *peer) {
		c := p.connect(p.Process("program-1"))
		c.receive("1=a")
		c.produce("1=x")
		c.attempt(c.batch("1=y"))(-1)
		c.commit("g", 1)
	}
	runStories(t, []story{
		{"one or two", upTo(2), refuse, "committed_not_processed 1 fail", "1 missing"},
		{"one", upTo(1), refuse, "", "0 missing"},
		{"no request", upTo(2), func(p *play, _ *Process, c *peer) {
			p.store("out", c.batch("1=x"))
			c.consume(list{"1=a"})
		}, "", "1 done"},
	})
}

// Goal: the lowest number of results counts neither repeats nor a record that the program has not finished.
func TestFewestResults(t *testing.T) {
	p := newPlay(t, oneToThree)
	c := p.connect(p.Process("program-1"))
	c.consume(list{"1=a", "2=b"}, "1=x", "1=x", "1=y", "2=x", "2=y", "2=z")
	p.fill("3=c")
	c.fetch(2, 3)
	c.produce("3=x")
	if w := p.finish().Work[0]; w.FewestResults != 2 || !w.MayHideLoss() {
		t.Errorf("%+v", w)
	}
}

// Goal: if a failed result was never stored, a later result proves no retry. Only the full number or another process ends that doubt.
func TestResultsInDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		then func(c *peer)
		want int64
	}{
		"it is sent again":           {func(c *peer) { c.produce("1=y") }, 0},
		"another result follows":     {func(c *peer) { c.produce("1=z") }, 1},
		"that result is repeated":    {func(c *peer) { c.produce("1=z", "1=z") }, 1},
		"the record is only fetched": {func(c *peer) { c.fetch(0, 1) }, 1},
		"the record has all three":   {func(c *peer) { c.produce("1=y2", "1=z") }, 0},
		"another process takes over": {func(c *peer) { c.connect(c.Process("program-2")).produce("1=y2") }, 0},
	} {
		p := newPlay(t, oneToThree)
		p.refusal = kerr.InvalidRecord.Code
		sender := p.connect(p.Process("program-1"))
		sender.receive("1=a")
		sender.produce("1=x")
		sender.attempt(sender.batch("1=y"))(-1)
		c.then(sender)
		sender.commit("g", 1)
		if got := p.finish().Work[0].InDoubt; got != c.want {
			t.Errorf("%s: %d records are in doubt, want %d", name, got, c.want)
		}
	}
}

func TestDoubtFailedResults(t *testing.T) {
	for inDoubt, want := range []reports.Verdict{reports.Pass, reports.Inconclusive} {
		checked := &reports.Program{Work: []reports.ProgramWork{{InDoubt: int64(inDoubt)}}}
		if DoubtFailedResults(checked); checked.Verdict() != want {
			t.Errorf("%d records in doubt: %s", inDoubt, checked.Verdict())
		}
	}
}
