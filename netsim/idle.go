package netsim

import "github.com/windtunnel/windtunnel/clock"

// passMiddlebox takes a packet through the NAT or load balancer of the host that dialed, if it has one. After
// Host.IdleTimeout without a packet the middlebox has forgotten the connection. It drops both directions from then on
// and sends no RST.
func (n *Network) passMiddlebox(d int32, now clock.Instant) {
	dialer := &n.dirs[d&^1]
	timeout := n.hosts[dialer.from].idleTimeout
	if timeout == 0 {
		return
	}
	if dialer.idleAt != 0 && now >= dialer.idleAt {
		dialer.black, n.dirs[d|1].black = true, true
		n.hosts[dialer.from].droppedAt = now
	}
	dialer.idleAt = now.Add(timeout)
}

// DroppedAsIdle is when a packet last found that a host's middlebox had forgotten its connection; 0 if none has.
func (n *Network) DroppedAsIdle(h HostID) clock.Instant { return n.hosts[h].droppedAt }
