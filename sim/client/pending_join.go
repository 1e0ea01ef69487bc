package client

import "github.com/windtunnel/windtunnel/clock"

// AwaitsJoin reports whether the consumer waits for the response to a JoinGroup request that it sent before an instant.
func (c *Consumer) AwaitsJoin(before clock.Instant) bool {
	for _, p := range c.net.peers {
		for i := range p.calls {
			if p.calls[i].kind == callJoin && p.calls[i].sent < before {
				return true
			}
		}
	}
	return false
}
