package audit

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/bench/internal/kfaketest"
)

// Goal: a final read that begins at the last delivery reads what follows, and notices if the log no longer has that delivery.
func TestReadAfterDeliveries(t *testing.T) {
	deliverGone := func(w *brokerWorld) {
		w.ledger.Delivered(&kgo.Record{Partition: 1, Offset: 3, Value: w.ackOnly(3)}, 0)
	}
	for name, c := range map[string]struct {
		story func(*brokerWorld)
		want  Counts
	}{
		"undelivered records": {func(w *brokerWorld) { w.send(2) }, Counts{Acked: 5}},
		"a truncated log":     {deliverGone, Counts{Acked: 4, Lost: 1}},
		"an overwritten log":  {func(w *brokerWorld) { deliverGone(w); w.send(2) }, Counts{Acked: 6, Lost: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			kfaketest.Run(t, func(t *testing.T, cluster *kfaketest.Cluster) {
				w := &brokerWorld{newWorld(t), cluster, t.Context()}
				for range 3 {
					value, id := w.stamped(1, generator)
					r := w.Store(1, value)
					w.ledger.Acked(r, Ack{ID: id, Offset: r.Offset})
					w.ledger.Delivered(r, 0)
				}
				c.story(w)
				result := w.ledger.Check(w.ctx, Reading{Connection: w.Connection, Patience: patience, AfterDeliveries: true})
				if got, from := result.Total(), w.ledger.partitions[1].readFrom; got != c.want || from < 2 {
					t.Errorf("got %+v from offset %d on, want %+v", got, from, c.want)
				}
			})
		})
	}
}

// Goal: the quick comparison of a log with its acknowledgements accepts no other log than theirs, however the runs are divided.
func TestExactLog(t *testing.T) {
	const other = ID(1 << 40)
	for _, c := range []struct {
		log  []ID
		want bool
	}{
		{[]ID{1, 2, 4, other + 1}, true}, {[]ID{1, other + 1, 0, 2, 4}, true},
		{[]ID{1, 2, 4}, false}, {[]ID{2, 4, other + 1}, false}, {[]ID{1, 4, other + 1}, false}, {[]ID{1, 2, other + 1}, false},
		{[]ID{1, 3, 4, other + 1}, false}, {[]ID{2, 1, 4, other + 1}, false}, {[]ID{1, 2, 2, 4, other + 1}, false},
	} {
		var p partition
		spool := new(Spool)
		for offset, id := range []ID{1, 2, 4, other + 1} {
			p.generated.add(spool, run{offset: int64(offset), count: 1, id: id})
		}
		for offset, id := range c.log {
			p.stored.add(spool, run{offset: int64(offset), count: 1, id: id})
		}
		if got := p.hasExactlyItsAcks(spool); got != c.want {
			t.Errorf("%v is taken for exact: %v", c.log, got)
		}
	}
}
