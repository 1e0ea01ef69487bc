package program

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func betweenEnds() Config {
	return Config{
		Ends: []End{{Name: "api", Kind: CommandSource}, {Name: "sink", Kind: EndpointSink}},
		Work: []Work{{From: "api", To: "sink", Match: byValue}},
	}
}

// Goal: a record that waits in an outbox during a fault is work that the fault has met.
func TestWaitingRecordMeetsAFault(t *testing.T) {
	for _, accepted := range []bool{true, false} {
		p := newPlay(t, betweenEnds())
		fault := p.BeginFault(p.now)
		p.offer(accepted, "a")
		if fault.Heal(p.now.Add(time.Second)); fault.MetWork() != accepted {
			t.Errorf("accepted: %v, but met: %v", accepted, fault.MetWork())
		}
	}
}

// Goal: results of other runs leave the missing records unknown, unless the program has stopped at a malformed record with none missing.
func TestOnlyResultsOfOtherRuns(t *testing.T) {
	for _, c := range []struct{ isMalformed, isOverdue, wantKnown bool }{{true, false, true}, {false, false, false}, {true, true, false}} {
		p := newPlay(t, betweenEnds())
		p.connect(p.Process("program")).listEnd()
		p.offer(true, "a")
		if c.isMalformed {
			p.Offered("api", &record.Record{Headers: []record.Header{{Key: []byte(spec.MalformedHeader)}}}, true, p.now)
		}
		p.Received("sink", &record.Record{Value: []byte("other")}, p.now)
		if c.isOverdue {
			p.await(nil)
		}
		if isKnown := p.finish().Work[0].Missing != nil; isKnown != c.wantKnown {
			t.Errorf("%+v: known is %v", c, isKnown)
		}
	}
}

// Goal: of the failed requests, only those count as abandoned whose result was sent and never stored. Each is work that a fault meets.
func TestAbandonedResults(t *testing.T) {
	p := newPlay(t, Config{Ends: []End{{Name: "api", Kind: RequestSource}}, Work: []Work{{From: "api", To: "out", Match: byValue}}})
	c, fault := p.connect(p.Process("program")), p.BeginFault(p.now)
	if p.offer(false, "stored", "abandoned", "never sent"); !fault.MetWork() {
		t.Error("the fault has met no work")
	}
	c.produce("stored")
	c.attempt(c.batch("abandoned", "of no request"))(-1)
	if got := p.finish().Work[0].Abandoned; got != 1 {
		t.Errorf("%d abandoned", got)
	}
}
