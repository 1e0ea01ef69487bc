package invariant

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

// told compares what Config.Leads was told last of each replica with what it is.
type told struct {
	k             *cluster
	t             *testing.T
	last          map[*partition.Partition]position
	epochs, moves int
}

type position struct {
	epoch int32
	start int64
}

func (o *told) leads(p *partition.Partition) {
	now := position{p.LeaderEpoch(), p.StartOffset()}
	switch was, known := o.last[p]; {
	case known && was == now:
		o.t.Errorf("%v at leader epoch %d is told twice", p.Key(), now.epoch)
	case known && was.epoch == now.epoch:
		o.moves++
	default:
		o.epochs++
	}
	o.last[p] = now
}

// Stepped comes before the checker's, so that it sees the other nodes as the checker
// has left them.
func (o *told) Stepped(_ clock.Instant, stepped netsim.HostID, _ *edge.Event, _ *edge.Effects) {
	for h := netsim.HostID(3); h < clientHost; h++ {
		node := o.k.checker.node(h)
		if h == stepped || node == nil || node != o.k.checker.nodes[h].process || node.Partitions() == nil {
			continue
		}
		for _, p := range node.Partitions().Partitions() {
			now := position{p.LeaderEpoch(), p.StartOffset()}
			if p.Role() == partition.Leader && o.last[p] != now {
				o.t.Fatalf("%v leads %v with %v, and the last that was told is %v", h, p.Key(), now, o.last[p])
			}
		}
	}
}

func (o *told) Changed(clock.Instant, netsim.HostID, sim.State, string) {}

// Goal: whoever listens to Config.Leads knows every leader, its epoch and its log start
// at any time, and is not told what it knows. Method: brokers that crash and delete old
// segments; after each step all leaders are compared with what was told.
func TestLeadsAreTold(t *testing.T) {
	o := &told{t: t, last: map[*partition.Partition]position{}}
	o.k = newCluster(plan{seed: 7, minISR: 2, retention: 16 << 10, timelines: []sim.Timeline{newStorm(7, 40*time.Second, true, false)},
		observers: func(*cluster) []sim.Observer { return []sim.Observer{o} }})
	o.k.checker.cfg.Leads = o.leads
	o.k.run(60 * time.Second)
	for h := netsim.HostID(3); h < clientHost; h++ {
		n := o.k.checker.nodes[h]
		for _, p := range n.process.Partitions().Partitions() {
			if o.k.checker.remembered(n, p) != o.k.checker.ledger(p.Key(), p.TopicID()).on(n) {
				t.Errorf("%s: what is remembered of %v is another replica's", n.Name, p.Key())
			}
		}
	}
	if o.epochs < 3*testPartitions || o.moves < testPartitions {
		t.Errorf("too little happened: %d leaders, %d moves of a log start", o.epochs, o.moves)
	}
}
