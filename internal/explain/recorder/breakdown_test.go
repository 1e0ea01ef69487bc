package recorder

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/sim/client"
)

const milli = time.Millisecond

func instant(millis time.Duration) clock.Instant { return clock.Instant(millis * milli) }

// Goal: the wait before a request is batching up to linger.ms, then the client's if its thread was late, and then a queue.
func TestWaitBeforeARequest(t *testing.T) {
	var b Breakdown
	request := client.Request{Records: 3, LastDue: instant(90), Filled: instant(90)}
	x := &trip{Request: request, sent: instant(90), linger: 5 * milli, late: 20 * milli}
	x.parts[InNetwork] = 10 * milli
	b.add(x, instant(100))
	for latency, want := range map[time.Duration]Parts{
		100 * milli: {InBatching: 5 * milli, InClient: 20 * milli, InQueues: 65 * milli, InNetwork: 10 * milli},
		55 * milli:  {InBatching: 5 * milli, InClient: 20 * milli, InQueues: 20 * milli, InNetwork: 10 * milli},
		10 * milli:  {InNetwork: 10 * milli},
	} {
		got, requests := b.At(latency)
		for place := range got {
			if got[place].Round(milli) != want[place] || requests != 1 {
				t.Fatalf("at %s: %v from %d requests", latency, got, requests)
			}
		}
	}
	if _, requests := b.At(milli); requests != 0 {
		t.Error("a latency that no request had is divided")
	}
}

// Goal: a garbage collection counts for a request only as far as the request has waited for its end.
func TestPauseWithinAWait(t *testing.T) {
	for pause, want := range map[history.Span]time.Duration{
		{From: instant(12), To: instant(15)}: 3 * milli,
		{From: instant(5), To: instant(15)}:  5 * milli,
		{From: instant(5), To: instant(8)}:   0,
		{From: instant(15), To: instant(25)}: 0,
	} {
		x := &trip{counted: instant(10)}
		(&Recorder{lastPause: pause}).wait(x, instant(20), InReplication)
		if x.parts[InPauses] != want || x.parts[InReplication] != 10*milli-want {
			t.Errorf("%v: %v", pause, x.parts)
		}
	}
}
