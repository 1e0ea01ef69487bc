package sim

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// networkThreads models the one way in which Kafka's network threads matter to latency. A thread
// sends fetched records with sendfile(2), which blocks while the disk reads what the page cache
// lacks, and all other connections of that thread wait meanwhile (KAFKA-7504).
type networkThreads struct {
	conns   [][]edge.ConnID // by thread; some may have closed
	next    int             // the thread that gets the next connection
	serving edge.ConnID     // whose request the machine has just consumed; 0 after other events
}

// accepted gives a new connection to the next thread in turn, as Kafka's acceptor does. The
// connections of unmetered hosts belong to no thread.
func (w *World) accepted(h *host, c edge.ConnID) {
	if h.cfg.NetworkThreads == 0 || !w.net.Metered(h.id, c) {
		return
	}
	t := &h.threads
	if t.conns == nil {
		t.conns = make([][]edge.ConnID, h.cfg.NetworkThreads)
	}
	list := t.conns[t.next]
	if len(list) == cap(list) {
		list = slices.DeleteFunc(list, func(c edge.ConnID) bool { return !w.net.Metered(h.id, c) })
	}
	t.conns[t.next] = append(list, c)
	t.next = (t.next + 1) % len(t.conns)
}

// blockThread stalls all connections of the thread whose request has started a read from the device.
func (w *World) blockThread(h *host, until clock.Instant) {
	for _, list := range h.threads.conns {
		if !slices.Contains(list, h.threads.serving) {
			continue
		}
		for _, c := range list {
			w.net.Stall(h.id, c, until)
		}
		w.networkMoved()
	}
}
