package conn

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// Goal: the client of a connection that is throttled gets its answers at once, and what it
// sends begins when the time is over, also if it has gone; another one is not concerned
// (KIP-219). Method: two connections, requests and a clock.
func TestThrottle(t *testing.T) {
	var timers timer.Queue
	table, c := NewTable(1<<30), &step.Context{Out: &edge.Effects{}, Timers: &timers}
	table.Opened(&edge.Event{Conn: 1}, false)
	table.Opened(&edge.Event{Conn: 2}, false)
	at := func(millis int) {
		c.Now = clock.Instant(time.Duration(millis) * time.Millisecond)
		for id, due := timers.Pop(c.Now); due; id, due = timers.Pop(c.Now) {
			table.Timer(c, id)
		}
	}
	begun := func(when string, want ...int32) []RequestID {
		t.Helper()
		ids, got := take(table)
		if !slices.Equal(got, want) {
			t.Fatalf("%s: %v have begun, want %v", when, got, want)
		}
		return ids
	}
	table.Frame(c, 1, frameOfKey(kmsg.Produce, 1, 0))
	table.Frame(c, 1, frameOfKey(kmsg.Produce, 2, 0))
	ids := begun("first", 1, 2)
	table.Throttle(c, ids[0], 100)
	table.NoResponse(c, ids[0])
	table.Throttle(c, ids[1], 50) // the longer one stands
	table.Respond(c, ids[1], kmsg.NewPtrProduceResponse())
	if !slices.Equal(c.Out.Silenced, []edge.Silenced{{Conn: 1, On: true}}) {
		t.Errorf("silenced: %v", c.Out.Silenced)
	}
	if len(c.Out.Sends) != 1 {
		t.Fatalf("%d answers have left, want that to the second", len(c.Out.Sends))
	}
	table.Frame(c, 1, frameOf(3, 0))
	table.Frame(c, 2, frameOf(4, 0))
	begun("while one is silent", 4)
	at(99)
	begun("before the time is over")
	at(100)
	if ids = begun("when it is", 3); !slices.Equal(c.Out.Silenced[1:], []edge.Silenced{{Conn: 1}}) {
		t.Errorf("silenced: %v", c.Out.Silenced)
	}
	table.Throttle(c, ids[0], 100)
	table.NoResponse(c, ids[0])
	table.Frame(c, 1, frameOf(5, 0))
	table.Closed(c, 1)
	begun("after the client has gone")
	at(200)
	table.NoResponse(c, begun("when its time is over", 5)[0])
	if timers.Len() != 0 {
		t.Errorf("%d timers are left", timers.Len())
	}
}

// A connection that is refused is not served, and closed after a while (KIP-612).
func TestRefuse(t *testing.T) {
	var timers timer.Queue
	table, c := NewTable(1<<30), &step.Context{Out: &edge.Effects{}, Timers: &timers}
	table.Opened(&edge.Event{Conn: 1}, false)
	table.Refuse(c, 1, 100)
	table.Frame(c, 1, frameOf(1, 0))
	if ids, _ := take(table); len(ids) != 0 || len(c.Out.Close) != 0 || len(c.Out.Settled) != 1 {
		t.Fatalf("begun %v, closed %v, settled %v", ids, c.Out.Close, c.Out.Settled)
	}
	id, _ := timers.Pop(clock.Instant(100 * time.Millisecond))
	table.Timer(c, id)
	if !slices.Equal(c.Out.Close, []edge.ConnID{1}) || table.Has(1) {
		t.Errorf("closed %v", c.Out.Close)
	}
}
