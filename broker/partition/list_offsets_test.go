package partition

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: a lookup by time that waits for the disk goes on where it was, so that it ends
// however much it has to read. Method: more records of long ago than the cache of cold reads
// holds lie between the place in the time index and the record that is sought.
func TestLookupGoesOn(t *testing.T) {
	w := newWorld(t, 1, 1)
	n := w.node(1)
	const old = 18
	for i := range old + 2 {
		at := int64(1000)
		if i == 0 || i > old {
			at = int64(2000 + i)
		}
		b := edge.NewBuffer(batch(at, record.NoProducer(record.None), strings.Repeat("x", 1_000_000)))
		if _, code := n.parts.AppendInternal(n.context(), log.Partition{Topic: worldTopic}, b, edge.Token{}); code != errcode.None {
			t.Fatalf("append %d: error %d", i, code)
		}
		n.flow()
	}
	l := n.parts.NewListOffsets()
	l.Parts = append(l.Parts, ListPart{Topic: worldTopic, LeaderEpoch: -1, Timestamp: 2001})
	n.parts.ListOffsets(n.context(), l)
	n.flow()
	if got, want := fmt.Sprint(w.said), fmt.Sprintf("[list 2001: error=0 offset=%d time=%d epoch=0]", old+1, 2001+old); got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
}
