package simcluster

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// noteLeave records when a reader's request to leave its group reaches a broker. Under the consumer protocol a member joins
// again with the same id, so a request that the network has delayed removes the member without its knowledge.
func (o *Observer) noteLeave(now clock.Instant, request *edge.Buffer) {
	leaving, isLeave := leavingMember(request)
	if !isLeave {
		return
	}
	for reader := range o.leaveArrived {
		if c := o.cluster.Consumer(int32(reader)); c != nil {
			if member, _ := c.LastKept(); member == leaving {
				o.leaveArrived[reader] = now
			}
		}
	}
}

// leavingMember returns the member id of a ConsumerGroupHeartbeat with which a member leaves.
func leavingMember(request *edge.Buffer) (member string, isLeave bool) {
	if head, _, _ := request.Pieces(); len(head) < 2 || kmsg.Key(binary.BigEndian.Uint16(head)) != kmsg.ConsumerGroupHeartbeat {
		return "", false
	}
	header, body, err := wire.ParseRequestHeader(request.Bytes())
	heartbeat := kmsg.ConsumerGroupHeartbeatRequest{Version: header.Version}
	if err != nil || heartbeat.ReadFrom(body) != nil {
		return "", false
	}
	return heartbeat.MemberID, heartbeat.MemberEpoch < 0
}

// removedByLeave is when a request to leave has removed a reader, unless a later heartbeat has succeeded; else clock.Never.
func (o *Observer) removedByLeave(reader int32) clock.Instant {
	c, arrived := o.cluster.Consumer(reader), o.leaveArrived[reader]
	if _, sent := c.LastKept(); mark.If(arrived > max(0, sent) && !c.Joining(), "leave-that-arrives-after-the-rejoin") {
		return arrived
	}
	return clock.Never
}
