package program

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// membership is which client of a group owns what, and what the coordinator has refused.
type membership struct {
	subscribed       map[string]bool
	owners           map[*partition]owner
	unnamed          map[partitionByID]owner // of topics whose ids the client has yet to look up
	sessionTimeout   time.Duration           // 0 if no member has named one
	rebalanceTimeout time.Duration           // likewise
	assignedAt       []time.Time             // the last spansMax times at which a member got an assignment
	lastError        groupError
	evictedAt        map[*Process]time.Time // when each last learned that it was no member any more
}

type owner struct {
	client   *client
	memberID string
}

type partitionByID struct {
	topic  [16]byte
	number int32
}

type groupError struct {
	request kmsg.Key
	code    int16
	at      time.Time
}

func newMembership() membership {
	return membership{subscribed: map[string]bool{}, owners: map[*partition]owner{}, unnamed: map[partitionByID]owner{},
		evictedAt: map[*Process]time.Time{}}
}

func (c *Checker) observeMembership(k *call, resp kmsg.Response, at time.Time) {
	switch req := k.request.(type) {
	case *kmsg.JoinGroupRequest:
		g := c.group(req.Group)
		g.sessionTimeout = max(g.sessionTimeout, time.Duration(req.SessionTimeoutMillis)*time.Millisecond)
		g.rebalanceTimeout = max(g.rebalanceTimeout, time.Duration(req.RebalanceTimeoutMillis)*time.Millisecond)
		k.client.process.noteSession(session{req.Group, resp.(*kmsg.JoinGroupResponse).MemberID, kmsg.JoinGroup, req.InstanceID != nil})
		g.noteError(k.client, kmsg.JoinGroup, resp.(*kmsg.JoinGroupResponse).ErrorCode, at)
	case *kmsg.SyncGroupRequest:
		g, r := c.group(req.Group), resp.(*kmsg.SyncGroupResponse)
		if g.noteError(k.client, kmsg.SyncGroup, r.ErrorCode, at); r.ErrorCode == 0 {
			g.assign(owner{k.client, req.MemberID}, c.classicAssignment(r.MemberAssignment), at)
		}
	case *kmsg.HeartbeatRequest:
		c.group(req.Group).noteError(k.client, kmsg.Heartbeat, resp.(*kmsg.HeartbeatResponse).ErrorCode, at)
	case *kmsg.LeaveGroupRequest:
		c.group(req.Group).release(req.MemberID)
		for _, m := range req.Members {
			c.group(req.Group).release(m.MemberID)
		}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		c.observeHeartbeat(k.client, req, resp.(*kmsg.ConsumerGroupHeartbeatResponse), at)
	case *kmsg.StreamsGroupHeartbeatRequest:
		k.client.process.noteSession(session{group: req.Group, memberID: req.MemberID, protocol: kmsg.StreamsGroupHeartbeat})
		c.group(req.Group).noteError(k.client, kmsg.StreamsGroupHeartbeat, resp.(*kmsg.StreamsGroupHeartbeatResponse).ErrorCode, at)
	}
}

func (c *Checker) classicAssignment(encoded []byte) (assigned []*partition) {
	var assignment kmsg.ConsumerMemberAssignment
	if assignment.ReadFrom(encoded) != nil {
		return nil // it is empty, or of another protocol
	}
	for _, t := range assignment.Topics {
		for _, number := range t.Partitions {
			assigned = append(assigned, c.topics.partition(t.Topic, [16]byte{}, number))
		}
	}
	return assigned
}

func (c *Checker) observeHeartbeat(by *client, req *kmsg.ConsumerGroupHeartbeatRequest, resp *kmsg.ConsumerGroupHeartbeatResponse, at time.Time) {
	g := c.group(req.Group)
	g.noteError(by, kmsg.ConsumerGroupHeartbeat, resp.ErrorCode, at)
	g.rebalanceTimeout = max(g.rebalanceTimeout, time.Duration(req.RebalanceTimeoutMillis)*time.Millisecond)
	memberID := req.MemberID
	if resp.MemberID != nil {
		memberID = *resp.MemberID
	}
	by.process.noteSession(session{group: req.Group, memberID: memberID, protocol: kmsg.ConsumerGroupHeartbeat})
	if req.MemberEpoch < 0 {
		g.release(memberID)
	}
	if resp.ErrorCode != 0 || resp.Assignment == nil || len(resp.Assignment.Topics) == 0 && req.MemberEpoch <= 0 {
		return // a new member's first assignment is empty while others still revoke
	}
	g.assign(owner{by, memberID}, nil, at)
	for _, t := range resp.Assignment.Topics {
		for _, number := range t.Partitions {
			g.unnamed[partitionByID{t.TopicID, number}] = owner{by, memberID}
		}
	}
	c.nameAssignments()
}

// nameAssignments completes the assignments whose topic ids are known by now.
func (c *Checker) nameAssignments() {
	for _, g := range c.groups {
		if cluster, _ := c.topics.split(g.name); cluster != c.topics.current {
			continue
		}
		for id, to := range g.unnamed {
			if p := c.topics.partition("", id.topic, id.number); p != nil {
				g.owners[p], g.subscribed[p.topic.name] = to, true
				delete(g.unnamed, id)
			}
		}
	}
}

// assign replaces what a member owns.
func (g *group) assign(to owner, assigned []*partition, at time.Time) {
	to.client.process.noteReady(at)
	g.release(to.memberID)
	for _, p := range assigned {
		if p != nil {
			g.owners[p], g.subscribed[p.topic.name] = to, true
		}
	}
	g.assignedAt = append(g.assignedAt[max(0, len(g.assignedAt)-spansMax+1):], at)
}

func (g *group) release(memberID string) {
	maps.DeleteFunc(g.owners, func(_ *partition, o owner) bool { return o.memberID == memberID })
	maps.DeleteFunc(g.unnamed, func(_ partitionByID, o owner) bool { return o.memberID == memberID })
}

func (g *group) noteError(by *client, request kmsg.Key, code int16, at time.Time) {
	switch code {
	case 0, kerr.MemberIDRequired.Code:
		return
	case kerr.UnknownMemberID.Code, kerr.FencedMemberEpoch.Code, kerr.FencedInstanceID.Code:
		g.evictedAt[by.process] = at
	}
	g.lastError = groupError{request, code, at}
}

// assignedBetween reports whether the group's partitions were assigned in a span of time.
func (g *group) assignedBetween(from, to time.Time) bool {
	return slices.ContainsFunc(g.assignedAt, func(at time.Time) bool { return !at.Before(from) && !at.After(to) })
}

// rebalanceTime is how long a group may take to rebalance once a session has expired.
const rebalanceTime = 5 * time.Second

// expiredBy is when the group will have given up on the members that have ended without leaving it.
func (g *group) expiredBy(defaultSession time.Duration) (at time.Time) {
	session := g.sessionTimeout
	if session == 0 {
		session = defaultSession
	}
	owning := map[*client]bool{}
	for _, o := range g.owners {
		owning[o.client] = true
	}
	for _, m := range g.members {
		p := m.process
		if p.ending != 0 && g.joined && (owning[m] || !g.assignedBetween(p.endedAt, p.endedAt.Add(session+rebalanceTime))) {
			at = later(at, p.endedAt.Add(session+rebalanceTime))
		}
	}
	return at
}

// errorName is Kafka's name for an error code.
func errorName(code int16) string {
	if known := kerr.TypedErrorForCode(code); known != nil && known.Code == code {
		return known.Message
	}
	return fmt.Sprintf("error %d", code)
}
