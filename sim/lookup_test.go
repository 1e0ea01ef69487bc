package sim

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/netsim"
)

// dialOnce dials at its boot, and notes when the wake-up that it wants after a second comes.
type dialOnce struct{ woken clock.Instant }

func (d *dialOnce) Step(ev *edge.Event, e *edge.Effects) {
	switch {
	case ev.Kind == edge.EventBoot:
		e.Dials = append(e.Dials, edge.Dial{ID: 1, Host: "server", Port: 1})
	case ev.Kind == edge.EventWake:
		d.woken = ev.Now
	}
	if d.woken == 0 {
		e.Wake = clock.Instant(time.Second)
	}
}

// Goal: a process with a blocking resolver does nothing until both attempts of its lookup have timed out.
func TestLookupBlocksTheProcess(t *testing.T) {
	for blocking, want := range map[bool]int64{false: 1000, true: 10_000} {
		m := &dialOnce{}
		w := New(Config{
			Topology: netsim.Topology{Hosts: []netsim.Host{
				{Name: "client", Resolver: netsim.Resolver{Blocking: blocking}}, {Name: "server", Ports: []netsim.Port{{Number: 1}}},
			}},
			Hosts: []HostConfig{{Boot: func(BootInfo) edge.Machine { return m }}, {}},
		})
		w.Network().SetLookups(0, false)
		w.Run(clock.Instant(time.Minute))
		if got := m.woken.Millis(); got != want {
			t.Errorf("blocking %t: woken after %d ms, want %d", blocking, got, want)
		}
	}
}
