package real

import (
	"errors"
	"testing"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

const oneGroup = `
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }]
`

// A partition that never works again was not available until its last record failed.
func TestGapOfWhatFails(t *testing.T) {
	l := listening(load(t, oneGroup))
	l.origin = time.Now().Add(-time.Minute)
	at := lin.Partition{}
	for i, err := range []error{nil, errors.New("timed out"), errors.New("timed out")} {
		id := lin.BatchID(i + 1)
		l.invoked(&identity{id: id, at: at, intended: 50 * time.Second}, true)
		l.answered(at, id, 50*time.Second, int64(i), err, false, false)
		l.origin = l.origin.Add(-20 * time.Second)
	}
	l.Close()
	if g := l.Partition(at).Produce; g.Longest < 40*time.Second || g.Longest > 41*time.Second {
		t.Errorf("nothing was acknowledged for %v, and wanted for 40 s", g.Longest)
	}
}
