package simfault

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// moveAgainAfter is when a decommission repeats a move that has left no trace: another one can have overridden it.
const moveAgainAfter = time.Minute

func init() { verbs.Define(&spec.Decommission{}, verb{operate: decommission}) }

func decommission(in *Injector, f *Fault) {
	if f.Event.Has(spec.RetiresController) {
		decommissionController(in, f)
		return
	}
	in.World.Note(f.Event.Verb() + " " + in.names(f.Hosts))
	h := &in.Hosts[f.Hosts[0]]
	d := &departure{fault: f, host: f.Hosts[0], id: h.NodeID, zone: h.Zone, moved: map[replicaOf]clock.Instant{}}
	in.operations.departures = append(in.operations.departures, d)
	in.track(f)
}

// departure is a decommission as an operator's script does it.
//
//	moving --it holds no replica--> stopping --its process has ended--> fencing
//	fencing --it is fenced and holds no replica--> leaving
//	fencing --it is fenced and holds the only copy of something--> moving
//	leaving --it is unregistered and holds no replica--> done
//
// Until it is unregistered the controller may give it a replica of a topic that is created
// just then, though it is fenced, where there are too few others; that moves, too.
type departure struct {
	fault *Fault
	host  netsim.HostID
	id    int32
	zone  string
	phase departurePhase
	boots int                         // of the host when it was shut down
	moved map[replicaOf]clock.Instant // only looked up
}

// replicaOf names a partition by its topic's id: one that is created again may give the broker replicas, too.
type replicaOf struct {
	topic meta.TopicID
	index int
}

type departurePhase uint8

const (
	moving departurePhase = iota
	stopping
	fencing
	leaving
)

// advance takes the next step and reports whether the broker is gone.
func (d *departure) advance(in *Injector) bool {
	w := in.World
	switch d.phase {
	case moving:
		if d.evacuate(in) {
			d.phase = stopping
			in.Decommissioned = append(in.Decommissioned, d.host) // nothing that heals may start it again
			d.stop(w)
		}
	case stopping:
		switch w.State(d.host) {
		case sim.Running, sim.Paused:
			if w.Boots(d.host) != d.boots {
				d.stop(w) // it had halted, and its supervisor was faster
			}
		default:
			d.phase = fencing
			return d.advance(in)
		}
	case fencing:
		switch b := in.Image().Broker(d.id); {
		case w.State(d.host) == sim.Running: // a restart had been under way
			d.phase = stopping
			d.stop(w)
		case b != nil && !b.Fenced:
		case d.needed(in.Image()):
			mark.Hit("given-to-one-who-had-stopped")
			// Without a controlled shutdown it counted as alive for a session more, and was
			// given a new topic in that time: it comes back to move that away.
			d.phase = moving
			in.Decommissioned = slices.DeleteFunc(in.Decommissioned, func(h netsim.HostID) bool { return h == d.host })
			w.Start(d.host, 0)
		case d.evacuate(in):
			d.phase = leaving
			in.Operate(client.Operation{Kind: client.Unregister, Broker: d.id})
		}
	case leaving:
		return in.Image().Broker(d.id) == nil && d.evacuate(in)
	}
	return false
}

func (d *departure) stop(w *sim.World) {
	d.boots = w.Boots(d.host)
	w.Shutdown(d.host, 0)
}

// needed reports whether a partition has no leader because only this broker is eligible.
func (d *departure) needed(image *meta.Image) bool {
	return slices.ContainsFunc(image.Topics, func(t *meta.Topic) bool {
		return slices.ContainsFunc(t.Partitions, func(p *meta.Partition) bool {
			return p.Leader == meta.NoLeader && (slices.Equal(p.ELR, []int32{d.id}) || slices.Equal(p.ISR, []int32{d.id}))
		})
	})
}

// evacuate reassigns each replica of the broker, and reports whether it has none left.
func (d *departure) evacuate(in *Injector) bool {
	image := in.Image()
	load, empty := simcluster.ReplicaCounts(image), true
	for _, t := range image.Topics {
		for index, p := range t.Partitions {
			if !slices.Contains(p.Replicas, d.id) {
				continue
			}
			empty = false
			name := replicaOf{t.ID, index}
			at, asked := d.moved[name]
			if asked && in.now().Sub(at) < moveAgainAfter || len(p.AddingReplicas)+len(p.RemovingReplicas) > 0 {
				continue
			}
			successor, found := d.successor(image, p, load)
			if !found {
				continue // until a broker can take it
			}
			mark.If(d.phase != moving, "replica-for-one-who-leaves")
			mark.If(asked, "put-back-on-one-who-leaves")
			d.moved[name] = in.now()
			load[successor]++
			replicas := slices.Clone(p.Replicas)
			replicas[slices.Index(replicas, d.id)] = successor
			in.supersedeMove(t.Name, int32(index))
			in.Operate(client.Operation{Kind: client.Reassign, Topic: t.Name, Partitions: []int32{int32(index)}, Replicas: replicas})
		}
	}
	return empty
}

// successor is the broker that takes a replica: a broker of the same zone before one of a zone
// that has none, that before any other, and among those the one with the fewest.
func (d *departure) successor(image *meta.Image, p *meta.Partition, load map[int32]int) (int32, bool) {
	rank := func(b *meta.Broker) int {
		switch {
		case b.Rack == d.zone:
			return 0
		case slices.ContainsFunc(p.Replicas, func(id int32) bool { other := image.Broker(id); return other != nil && other.Rack == b.Rack }):
			return 2
		}
		return 1
	}
	var best *meta.Broker
	for _, b := range image.Brokers {
		if b.Fenced || b.InControlledShutdown || slices.Contains(p.Replicas, b.ID) {
			continue
		}
		if best == nil || cmp.Or(rank(b)-rank(best), load[b.ID]-load[best.ID]) < 0 {
			best = b
		}
	}
	if best == nil {
		return 0, false
	}
	return best.ID, true
}

func (d *departure) unfinished(in *Injector) string {
	name := in.Hosts[d.host].Name
	if left := simcluster.ReplicaCounts(in.Image())[d.id]; left > 0 {
		return fmt.Sprintf("decommission of %s: the broker still held %d replicas at the end of the run", name, left)
	}
	return fmt.Sprintf("decommission of %s: the broker was still registered at the end of the run", name)
}
