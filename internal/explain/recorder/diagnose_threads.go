package recorder

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/netsim"
)

// backlogMin is how long an event must have waited for a processor to count as overloaded.
const backlogMin = 200 * time.Microsecond

func (d *diagnosis) ofProcessor(id netsim.HostID) Wait {
	switch p := d.cluster.World.Processor(d.now, id); {
	case p.PausedFrom <= d.now && d.now < p.PausedUntil:
		return waitOn(Collecting, id)
	case p.Backlog < backlogMin && !d.isSaturated(id):
		return Unexplained
	case d.net.BlockedUntil(id) > d.now:
		return waitOn(DNS, id)
	}
	return waitOn(ProcessorBusy, id)
}

// threadBacklogMin is more than a thread needs for the largest request of Kafka's defaults.
const threadBacklogMin = 3 * time.Millisecond

// ofThread returns the wait for the thread of a node that serves its end of a connection.
func (d *diagnosis) ofThread(id, peer netsim.HostID, conn edge.ConnID) Wait {
	switch t := d.cluster.World.Thread(d.now, conn); {
	case t.Backlog < threadBacklogMin:
		return Unexplained
	case t.IsShared:
		return waitBetween(NetworkThreadBusy, id, peer)
	case d.cluster.Hosts[peer].Role.IsNode():
		return waitBetween(FetcherBusy, id, peer)
	}
	return Unexplained
}

// ofUnwritten returns the wait for a frame that a host has not written yet.
func (d *diagnosis) ofUnwritten(id, peer netsim.HostID, conn edge.ConnID) Wait {
	if !d.cluster.Hosts[id].Role.IsNode() {
		return first(d.ofClientThread(id), waitOn(ClientWork, id))
	}
	return first(d.ofThread(id, peer, conn), d.ofProcessor(id), waitOn(BrokerWork, id))
}

// ofAppend returns what the appends to a leader's log wait for.
func (d *diagnosis) ofAppend(l leader) Wait {
	w := d.ofDisk(l.host)
	if w.Reason != DiskWrite {
		return w
	}
	if l.Log().CollectsAppends() {
		w = waitOn(AppendsQueue, l.host).in(l.Key().Topic)
	}
	return first(d.ofProcessor(l.host), w)
}

// processorLoad is how busy a host's cores and pools of threads were between the last two looks at them.
type processorLoad struct {
	at          clock.Instant
	busy        [3]time.Duration
	isSaturated bool
}

// A processor is saturated if it has worked for saturatedPercent of at least loadSpanMin.
const (
	saturatedPercent = 90
	loadSpanMin      = 20 * time.Millisecond
)

// isSaturated reports whether a host has no time to spare. Its requests may then wait elsewhere than before the processor, because
// each connection has one request at a time.
func (d *diagnosis) isSaturated(id netsim.HostID) bool {
	load := &d.Hosts[id].load
	if span := d.now.Sub(load.at); span >= loadSpanMin {
		p := d.cluster.World.Processor(d.now, id)
		busy := [...]time.Duration{p.Busy, p.NetworkBusy, p.IOBusy}
		grown := max(busy[0]-load.busy[0], busy[1]-load.busy[1], busy[2]-load.busy[2])
		*load = processorLoad{at: d.now, busy: busy, isSaturated: 100*grown >= saturatedPercent*span}
	}
	return load.isSaturated
}

func (d *diagnosis) ofClientThread(id netsim.HostID) Wait {
	if d.isSaturated(id) {
		return waitOn(ClientBusy, id)
	}
	return Unexplained
}

// ofCopy returns what a follower's write of the records from a leader waits for.
func (d *diagnosis) ofCopy(id, leader netsim.HostID) Wait {
	w := d.ofDisk(id)
	if w.Reason != DiskWrite {
		return w
	}
	for _, conn := range d.Hosts[id].conns[leader] {
		w = first(d.ofThread(id, leader, conn), w)
	}
	return first(d.ofProcessor(id), w)
}
