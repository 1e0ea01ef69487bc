package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// leave sends a LeaveGroup, unless the member is static: that one is expected
// back (KIP-345). In a consumer group a heartbeat says either.
func (c *Consumer) leave(reason string) {
	g := &c.group
	if c.inConsumerGroup() {
		c.leaveConsumerGroup()
		return
	}
	if g.memberID == "" || c.settings.GroupInstanceID != "" {
		return
	}
	to := c.coordinator()
	if to == nil {
		return
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.SetVersion(max(to.version(kmsg.LeaveGroup), 0))
	req.Group, req.MemberID = c.settings.GroupID, g.memberID
	m := kmsg.NewLeaveGroupRequestMember()
	m.MemberID, m.Reason = g.memberID, kmsg.StringPtr(reason)
	req.Members = append(req.Members, m)
	g.leaving = true
	mark.If(c.app != appClosing, "left-with-its-partitions")
	g.keptAt = c.net.now.Add(-millis(c.settings.SessionTimeoutMillis)) // its session ends now
	c.net.send(to, req, callLeave, 0)
}

// close begins close(): commit, give up the partitions, leave.
func (c *Consumer) close() {
	c.app = appClosing
	c.until = c.net.now.Add(min(millis(closeMillis), c.net.requestTimeout()))
	c.net.timers.Set(timer.ID{Owner: ownerClient, Kind: timerApplication, A: 2}, c.until)
	if c.settings.EnableAutoCommit && c.settings.GroupID != "" && !c.group.forfeited && !c.stopped {
		c.commitSync()
	}
}

func (c *Consumer) closing() {
	g := &c.group
	late := c.net.now >= c.until || c.stopped
	if !late && (!c.committing() || c.inShareGroup() && !c.closeShare()) {
		return
	}
	if !g.revoked {
		g.revoked = true
		c.surrender(g.forfeited)
		if !c.cfg.Assign && g.state != unjoined && !c.cfg.KeepsSession {
			c.leave("the consumer is being closed")
		}
	}
	if g.leaving && !late {
		return
	}
	c.app, g.state = appClosed, unjoined
	for _, p := range c.net.peers {
		if p.state != peerIdle {
			c.net.hangUp(p, false)
		}
	}
	c.net.timers = timer.Queue{}
}
