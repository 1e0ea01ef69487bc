package program

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// session is a process's membership in a group.
type session struct {
	group, memberID string
	protocol        kmsg.Key // the request by which it joined
	static          bool     // it has a group.instance.id
}

// sessionsMax is how many of a process's latest member ids are kept.
const sessionsMax = 256

func (p *Process) noteSession(s session) {
	known := slices.ContainsFunc(p.sessions, func(o session) bool { return o.group == s.group && o.memberID == s.memberID })
	if s.memberID != "" && !known {
		p.sessions = append(p.sessions[max(0, len(p.sessions)-sessionsMax+1):], s)
	}
}

// EndSessions returns the requests that remove the process's members from their groups, as their timeouts would. A static
// member of a process that has ended stays, because the next process takes its place without a rebalance (KIP-345).
func (p *Process) EndSessions() (requests []kmsg.Request) {
	p.checker.mu.Lock()
	defer p.checker.mu.Unlock()
	const leaving = -1
	for _, s := range p.sessions {
		switch {
		case s.static && p.ending != 0 && s.protocol == kmsg.JoinGroup:
		case s.protocol == kmsg.JoinGroup:
			members := []kmsg.LeaveGroupRequestMember{{MemberID: s.memberID}}
			requests = append(requests, &kmsg.LeaveGroupRequest{Group: s.group, MemberID: s.memberID, Members: members})
		case s.protocol == kmsg.ConsumerGroupHeartbeat:
			req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
			req.Group, req.MemberID, req.MemberEpoch = s.group, s.memberID, leaving
			requests = append(requests, req)
		default:
			req := kmsg.NewPtrStreamsGroupHeartbeatRequest()
			req.Group, req.MemberID, req.MemberEpoch = s.group, s.memberID, leaving
			requests = append(requests, req)
		}
	}
	return requests
}

// HasFetched reports whether the process, or an earlier process of its instance, has received a record.
func (p *Process) HasFetched() bool {
	p.checker.mu.Lock()
	defer p.checker.mu.Unlock()
	for one := p; one != nil; one = one.previous {
		if _, fetched := one.input(time.Time{}); fetched {
			return true
		}
	}
	return false
}
