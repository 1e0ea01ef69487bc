package conn

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Goal: what one connection makes a node hold is bounded in number and in bytes,
// and within the bounds requests are handed out and answered in order. Method: a
// table, frames of chosen sizes, and answers in another order.

func frameOf(correlation int32, size int) *edge.Buffer {
	return frameOfKey(kmsg.Metadata, correlation, size)
}

func frameOfKey(key kmsg.Key, correlation int32, size int) *edge.Buffer {
	b := wire.AppendRequestHeader(nil, &wire.RequestHeader{Key: int16(key), CorrelationID: correlation}, wire.IsFlexible(int16(key), 0))
	return edge.NewBuffer(append(b, make([]byte, max(0, size-len(b)))...))
}

func opened(t *testing.T) (*Table, *step.Context) {
	t.Helper()
	table := NewTable(1 << 30)
	table.Opened(&edge.Event{Conn: 1}, true)
	return table, &step.Context{Out: &edge.Effects{}}
}

// take hands out what has been admitted.
func take(table *Table) (ids []RequestID, correlations []int32) {
	for {
		r, ok := table.Next()
		if !ok {
			return ids, correlations
		}
		ids, correlations = append(ids, r.ID), append(correlations, r.CorrelationID)
	}
}

func TestBytesOfAConnectionAreBounded(t *testing.T) {
	table, c := opened(t)
	const size = 40 << 20
	table.Frame(c, 1, frameOf(1, size))
	table.Frame(c, 1, frameOf(2, size)) // waits: both would be too much
	table.Frame(c, 1, frameOf(3, 100))  // waits behind it
	first, numbers := take(table)
	if len(first) != 1 || numbers[0] != 1 {
		t.Fatalf("admitted %v, want the first only", numbers)
	}
	table.NoResponse(c, first[0])
	if _, numbers = take(table); len(numbers) != 2 || numbers[0] != 2 || numbers[1] != 3 {
		t.Fatalf("admitted %v behind it, want 2 and 3", numbers)
	}
	table.Frame(c, 1, frameOf(4, size))
	table.Frame(c, 1, frameOf(5, size)) // more than may wait
	if len(c.Out.Close) != 1 || table.Has(1) {
		t.Errorf("closed %v: the connection holds more than it may", c.Out.Close)
	}
}

func TestRequestsOfAConnectionAreBounded(t *testing.T) {
	table, c := opened(t)
	for i := range int32(maxInFlightPerConnection + maxWaitingPerConnection) {
		table.Frame(c, 1, frameOf(i, 0))
	}
	ids, _ := take(table)
	if len(ids) != maxInFlightPerConnection || len(c.Out.Close) != 0 {
		t.Fatalf("%d admitted, closed %v", len(ids), c.Out.Close)
	}
	// The last ones are answered first and leave when the first one is.
	for i := len(ids) - 1; i >= 0; i-- {
		table.Respond(c, ids[i], kmsg.NewPtrMetadataResponse())
	}
	if len(c.Out.Sends) != len(ids) {
		t.Errorf("%d answers have left, want %d", len(c.Out.Sends), len(ids))
	}
	for i := range c.Out.Sends {
		if got := int32(c.Out.Sends[i].Head[7]); got != int32(i) {
			t.Errorf("answer %d is to request %d", i, got)
		}
	}
	for i := range int32(maxInFlightPerConnection + 1) {
		table.Frame(c, 1, frameOf(i, 0))
	}
	if len(c.Out.Close) != 1 {
		t.Errorf("closed %v: more requests wait than may", c.Out.Close)
	}
}

// Only Produce begins behind a Produce that has not been answered, WriteShareGroupState behind
// its like, and everything among nodes. What an inspector has said of a frame waits with it.
func TestARequestWaitsForThoseBeforeIt(t *testing.T) {
	keys := []kmsg.Key{kmsg.Produce, kmsg.Produce, kmsg.ListOffsets, kmsg.Produce, kmsg.OffsetCommit, kmsg.OffsetFetch,
		kmsg.WriteShareGroupState, kmsg.WriteShareGroupState, kmsg.ReadShareGroupState}
	for _, test := range []struct {
		nodes, serial bool
		want          [][]int32 // admitted together
	}{
		{false, false, [][]int32{{0, 1}, {2}, {3}, {4}, {5}, {6, 7}, {8}}},
		{false, true, [][]int32{{0}, {1}, {2}, {3}, {4}, {5}, {6, 7}, {8}}},
		{true, false, [][]int32{{0, 1, 2, 3, 4, 5, 6, 7, 8}}},
	} {
		table, c := NewTable(1<<30), &step.Context{Out: &edge.Effects{}}
		if test.serial {
			table.SerializeProduce()
		}
		table.Opened(&edge.Event{Conn: 1}, test.nodes)
		for i, key := range keys {
			c.Verdict = int32(i)
			table.Frame(c, 1, frameOfKey(key, int32(i), 0))
		}
		for _, want := range test.want {
			ids, got := take(table)
			if !slices.Equal(got, want) {
				t.Fatalf("among nodes %v: %v are admitted, want %v", test.nodes, got, want)
			}
			for i, id := range ids {
				if verdict := table.Get(id).Verdict; verdict != want[i] {
					t.Errorf("request %d has verdict %v", want[i], verdict)
				}
			}
			for i := len(ids) - 1; i >= 0; i-- { // the last one first: the others are still in flight
				if _, early := table.Next(); early {
					t.Fatalf("among nodes %v: a request is admitted before %v are answered", test.nodes, want)
				}
				table.NoResponse(c, ids[i])
			}
		}
	}
}

// Goal: as in Kafka, the requests of a peer that has closed end with the second response. Those with acks=0 need none, and all execute.
func TestRequestsOfAClosedConnection(t *testing.T) {
	for needsResponse, want := range map[bool]int{true: 2, false: 6} {
		table, c := NewTable(1<<30), &step.Context{Out: &edge.Effects{}}
		table.SerializeProduce()
		table.Opened(&edge.Event{Conn: 1}, false)
		for i := range int32(6) {
			table.Frame(c, 1, frameOfKey(kmsg.Produce, i, 0))
		}
		table.Closed(c, 1)
		executed := 0
		for r, ok := table.Next(); ok; r, ok = table.Next() {
			if executed++; needsResponse {
				table.Respond(c, r.ID, kmsg.NewPtrProduceResponse())
			} else {
				table.NoResponse(c, r.ID)
			}
		}
		if executed != want || table.InFlight() > 0 {
			t.Errorf("%d requests have executed, want %d", executed, want)
		}
	}
}
