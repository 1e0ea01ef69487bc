package runner

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/kafka/frame"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim"
)

// requestTap reports the requests that the workload sends.
type requestTap struct {
	cluster *simcluster.Cluster
	report  func(reports.Request)
	dialed  map[clientHandle]string // the broker of each dial
	opened  map[clientHandle]string // and of each connection
}

type clientHandle struct {
	host netsim.HostID
	id   int64
}

func withRequestTap(observers []sim.Observer, c *simcluster.Cluster, report func(reports.Request)) []sim.Observer {
	if report == nil {
		return observers
	}
	return append(observers, requestTap{c, report, map[clientHandle]string{}, map[clientHandle]string{}})
}

func (t requestTap) Stepped(now clock.Instant, h netsim.HostID, ev *edge.Event, e *edge.Effects) {
	host := &t.cluster.Hosts[h]
	if host.Role.IsNode() || host.Role.IsTool() {
		return
	}
	for _, dial := range e.Dials {
		t.dialed[clientHandle{h, int64(dial.ID)}] = dial.Host
	}
	if ev.Kind == edge.EventConnOpened {
		t.opened[clientHandle{h, int64(ev.Conn)}] = t.dialed[clientHandle{h, int64(ev.Dial)}]
	}
	for i := range e.Sends {
		conn := int64(e.Sends[i].Conn)
		t.report(reports.Request{
			From: host.Name, To: t.opened[clientHandle{h, conn}], Connection: conn, Key: frame.Key(e.Sends[i].Head), At: now.Sub(history.Origin),
		})
	}
}

func (requestTap) Changed(clock.Instant, netsim.HostID, sim.State, string) {}
