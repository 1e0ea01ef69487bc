package broker

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/clock"
)

// RenewIdlePolls lets a simulator save the frames of long polls that find nothing. Instead of an empty response the
// broker calls renew with the connection; if that succeeds, the fetch waits again as if it had been sent again.
func (n *Node) RenewIdlePolls(renew func(edge.ConnID) (roundTrip time.Duration, ok bool)) {
	if n.partitions == nil {
		return
	}
	n.partitions.SetPollRenewer(func(request conn.RequestID) (time.Duration, bool) {
		if id := n.conns.Alone(request); id != 0 {
			return renew(id)
		}
		return 0, false
	})
}

// RenewPoll is the follower's side of RenewIdlePolls. If an empty response on the connection would only make it send
// the same fetch again, it acts as if it had sent that now.
func (n *Node) RenewPoll(now clock.Instant, id edge.ConnID) bool {
	call, ok := n.caller.Awaited(id)
	if !ok || n.partitions == nil {
		return false
	}
	deadline, ok := n.partitions.WouldRepeat(now, call)
	if ok {
		n.caller.Postpone(id, deadline)
	}
	return ok
}
