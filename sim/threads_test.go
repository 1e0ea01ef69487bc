package sim

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/netsim"
)

// coldServer echoes each request at once. The first one after a second also reads a file.
type coldServer struct{ read bool }

func (s *coldServer) Step(ev *edge.Event, e *edge.Effects) {
	if ev.Kind != edge.EventFrame {
		return
	}
	if !s.read && ev.Now > clock.Instant(time.Second) {
		s.read = true
		e.Disk = append(e.Disk, edge.DiskOp{Kind: edge.OpReadFile, Path: "old", Length: 1000})
	}
	head := []byte{0, 0, 0, byte(ev.Frame.Len())}
	e.Sends = append(e.Sends, edge.Send{Conn: ev.Conn, Head: head, Body: []edge.Slice{ev.Frame.All()}})
}

// Goal: a read that misses the page cache stalls the connections of one network thread, and no
// others. Method: six clients, and a read that takes 300 ms.
func TestColdReadBlocksOneThread(t *testing.T) {
	for threads, want := range []int{0, 6, 3, 2} {
		cfg := echoWorld(1, 1, 6, 100)
		server := &cfg.Hosts[0]
		server.NetworkThreads, server.Boot = threads, func(BootInfo) edge.Machine { return &coldServer{} }
		server.Disk.ReadLatency, server.Disk.Spread = 300*time.Millisecond, nil
		w := New(cfg)
		w.Disk(0).Plant("old", make([]byte, 1000))
		w.Disk(0).PowerLoss() // empties the page cache
		echoesAt := func(at time.Duration) (counts [6]int) {
			w.Run(clock.Instant(at))
			for i := range counts {
				counts[i] = w.Machine(netsim.HostID(i + 1)).(*echoClient).echoes
			}
			return counts
		}
		early, late, after := echoesAt(1100*time.Millisecond), echoesAt(1200*time.Millisecond), echoesAt(1600*time.Millisecond)
		stalled := 0
		for i := range early {
			if late[i] == early[i] {
				stalled++
			}
			if after[i] == late[i] {
				t.Errorf("%d threads: client %d is still stalled after the read", threads, i)
			}
		}
		if stalled != want {
			t.Errorf("%d threads: %d clients stalled, want %d", threads, stalled, want)
		}
	}
}
