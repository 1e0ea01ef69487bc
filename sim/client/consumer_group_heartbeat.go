package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/clock"
)

// The member epochs that say something else (KIP-848).
const (
	joinEpoch        int32 = 0
	leaveEpoch       int32 = -1
	leaveEpochStatic int32 = -2 // the member is expected back
)

// pulse is when a member of a consumer group tells its coordinator that it lives.
type pulse struct {
	interval int64 // in ms, as the coordinator has said
	next     clock.Instant
	failures int32
	// everything is to be said, and not only what has changed.
	everything bool
	// owns: the heartbeat in flight says what the member owns.
	owns bool
}

// beat is what the background thread of Java's consumer does for its group, whatever the
// application does meanwhile: it finds the coordinator and sends a heartbeat when one is due.
// To join and to acknowledge an assignment it waits for nothing, not even after an error.
func (c *Consumer) beat() {
	g := &c.group
	if !c.inConsumerGroup() || c.app == appIdle || c.app == appClosed || g.revoked {
		return
	}
	if g.coordinator < 0 {
		c.findCoordinator()
		return
	}
	now := c.net.now
	if g.state == unjoined || g.beating || g.state == stable && !g.reconciliation.acknowledge && now < g.pulse.next {
		return
	}
	to := c.coordinator()
	if to == nil {
		return
	}
	if c.inShareGroup() && to.version(kmsg.ShareGroupHeartbeat) < 0 {
		c.fatal(codeUnsupportedVersion, "the cluster does not support share groups")
		return
	}
	if !c.inShareGroup() && to.version(kmsg.ConsumerGroupHeartbeat) < 0 {
		c.fatal(codeUnsupportedVersion, "the cluster does not support group.protocol=consumer; use classic until it is upgraded")
		return
	}
	interval := millis(g.pulse.interval)
	if g.state == stable && !g.reconciliation.acknowledge { // a periodic one, not a step of joining
		interval = c.period(&c.phased.heartbeat, g.pulse.interval)
	}
	g.beating, g.attempt = true, g.attempt+1
	c.net.send(to, c.ofGroup(c.consumerHeartbeat(to)), callConsumerHeartbeat, g.attempt)
	c.beatAt(now.Add(interval))
}

func (c *Consumer) beatAt(at clock.Instant) {
	c.group.pulse.next = at
	c.set(timerHeartbeat, at)
}

// ofGroup is a heartbeat as the member's kind of group has it: that of a share group does not say what
// the member owns, since nobody waits for a partition there.
func (c *Consumer) ofGroup(all *kmsg.ConsumerGroupHeartbeatRequest) kmsg.Request {
	if !c.inShareGroup() {
		return all
	}
	req := kmsg.NewPtrShareGroupHeartbeatRequest()
	req.SetVersion(1)
	req.GroupID, req.MemberID, req.MemberEpoch = all.Group, all.MemberID, all.MemberEpoch
	req.RackID, req.SubscribedTopicNames = all.RackID, all.SubscribedTopicNames
	return req
}

// consumerHeartbeat says what the coordinator does not know yet.
func (c *Consumer) consumerHeartbeat(to *peer) *kmsg.ConsumerGroupHeartbeatRequest {
	g := &c.group
	if g.memberID == "" {
		g.memberID = c.newMemberID()
		g.keptID = g.memberID
	}
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.SetVersion(to.version(kmsg.ConsumerGroupHeartbeat))
	req.Group, req.MemberID, req.MemberEpoch, req.InstanceID = c.settings.GroupID, g.memberID, g.generation, c.instance()
	if g.state == joining {
		req.MemberEpoch = joinEpoch
	}
	all := g.state == joining || g.pulse.everything
	if all {
		req.RebalanceTimeoutMillis = int32(c.settings.MaxPollIntervalMillis)
		for i := range c.cfg.Topics {
			req.SubscribedTopicNames = append(req.SubscribedTopicNames, c.cfg.Topics[i].Name)
		}
		if c.settings.RemoteAssignor != "" {
			req.ServerAssignor = &c.settings.RemoteAssignor
		}
		if c.settings.ClientRack != "" {
			req.RackID = &c.settings.ClientRack
		}
	}
	if g.pulse.owns = all || g.reconciliation.acknowledge; g.pulse.owns {
		req.Topics = c.ownedTopics()
	}
	g.pulse.everything, g.reconciliation.acknowledge = false, false
	return req
}

func (c *Consumer) ownedTopics() []kmsg.ConsumerGroupHeartbeatRequestTopic {
	topics := []kmsg.ConsumerGroupHeartbeatRequestTopic{} // not nil: that would mean no change
	last := int32(-1)
	for i := range c.partitions {
		p := &c.partitions[i]
		if !p.assigned {
			continue
		}
		if p.topic != last {
			t := kmsg.NewConsumerGroupHeartbeatRequestTopic()
			t.TopicID, last = c.group.ids[p.topic], p.topic
			topics = append(topics, t)
		}
		t := &topics[len(topics)-1]
		t.Partitions = append(t.Partitions, p.number)
	}
	return topics
}

// readHeartbeat reads the answer to a heartbeat of either kind of group.
func readHeartbeat(r *call, body []byte) (*kmsg.ConsumerGroupHeartbeatResponse, error) {
	resp := kmsg.NewPtrConsumerGroupHeartbeatResponse()
	if r.key == int16(kmsg.ConsumerGroupHeartbeat) {
		return resp, r.read(resp, body)
	}
	share := kmsg.NewPtrShareGroupHeartbeatResponse()
	err := r.read(share, body)
	resp.ErrorCode, resp.ErrorMessage, resp.MemberEpoch, resp.HeartbeatIntervalMillis = share.ErrorCode, share.ErrorMessage, share.MemberEpoch, share.HeartbeatIntervalMillis
	if share.Assignment != nil {
		resp.Assignment = &kmsg.ConsumerGroupHeartbeatResponseAssignment{}
		for _, t := range share.Assignment.TopicPartitions {
			resp.Assignment.Topics = append(resp.Assignment.Topics, kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic{TopicID: t.TopicID, Partitions: t.Partitions})
		}
	}
	return resp, err
}

func (c *Consumer) consumerBeaten(r *call, body []byte) bool {
	g := &c.group
	resp, err := readHeartbeat(r, body)
	if g.attempt != r.slot {
		return err == nil // to a member that has left since
	}
	g.beating = false
	if err != nil {
		c.beatFailed()
		return false
	}
	if resp.ErrorCode != codeNone {
		c.beatRefused(resp)
		return true
	}
	if resp.HeartbeatIntervalMillis > 0 && int64(resp.HeartbeatIntervalMillis) != g.pulse.interval {
		g.pulse.interval = int64(resp.HeartbeatIntervalMillis)
		c.beatAt(c.net.now.Add(millis(g.pulse.interval)))
	}
	before := g.keptAt
	g.kept(r.sent)
	g.state, g.generation, g.lastGener, g.pulse.failures = stable, resp.MemberEpoch, resp.MemberEpoch, 0
	if g.pulse.owns {
		g.reconciliation.revokeBy = 0
	}
	if resp.Assignment != nil {
		c.tellTarget(resp.Assignment, before)
		if c.inShareGroup() {
			c.reconcile() // without the application, which may go on with what it has
		}
	}
	return true
}

// beatFailed has everything said again, after a wait.
func (c *Consumer) beatFailed() {
	p := &c.group.pulse
	p.everything = true
	c.beatAt(c.net.now.Add(c.net.retryBackoff(p.failures)))
	p.failures++
}

func (c *Consumer) beatRefused(resp *kmsg.ConsumerGroupHeartbeatResponse) {
	c.beatFailed()
	switch code := resp.ErrorCode; code {
	case codeCoordinatorLoading:
	case codeNotCoordinator, codeCoordinatorNotAvail:
		c.coordinatorUnknown()
		c.group.pulse.next = 0 // as soon as there is another one
	case codeFencedMemberEpoch, codeUnknownMember:
		c.forgetGeneration(code)
	default:
		c.forgetGeneration(code)
		reason := ErrorName(code)
		if resp.ErrorMessage != nil && *resp.ErrorMessage != "" {
			reason += ": " + *resp.ErrorMessage
		}
		// The former process of the instance has ended without a word, and its member stays for a
		// session; or the group has gone without this member. Java's poll() fails, and the next
		// process has more luck, sooner or later.
		if code == codeUnreleasedInstanceID || code == codeGroupIDNotFound {
			c.crash = reason
		}
		c.fatal(code, reason)
	}
}

// leaveConsumerGroup says goodbye. Nobody waits for the answer but close().
func (c *Consumer) leaveConsumerGroup() {
	g := &c.group
	to := c.coordinator()
	if to == nil || g.memberID == "" {
		return
	}
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.SetVersion(max(to.version(kmsg.ConsumerGroupHeartbeat), 0))
	req.Group, req.MemberID, req.MemberEpoch, req.InstanceID = c.settings.GroupID, g.memberID, leaveEpoch, c.instance()
	if req.InstanceID != nil {
		req.MemberEpoch = leaveEpochStatic
	}
	g.leaving, g.beating = true, false
	g.attempt++
	g.keptAt = c.net.now.Add(-millis(c.settings.SessionTimeoutMillis))
	c.net.send(to, c.ofGroup(req), callLeave, 0)
}
