package group

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/step"
)

// A group with members changes its kind while it works (KIP-848, group.consumer.migration.policy):
//
//	classic  -> consumer   the first member joins that speaks the consumer protocol
//	consumer -> classic    the last such member has gone, and others are left
//
// Either way the log gets the one and loses the other in one write, and memory follows when that
// write is committed. Until then a classic group keeps its members but stands still: its timers
// do nothing, and who wants to change something comes again later.

// refuseUpgrade says why a classic group with members cannot become a consumer group; "" if it can.
func (m *Manager) refuseUpgrade(g *group) string {
	switch {
	case !m.cfg.ConsumerGroups.Upgrades():
		return "online upgrade is disabled"
	case g.protocolType != consumerProtocol:
		return "the group does not use the consumer embedded protocol"
	case int64(len(g.members)) > m.cfg.ConsumerGroups.SizeMax:
		return "the group size exceeds the consumer group maximum size"
	}
	return ""
}

// adopt puts the members of a classic group into the consumer group that it is to become.
func (m *Manager) adopt(c *step.Context, g *group, draft *consumer.Draft) *modern.Error {
	if len(g.members) == 0 || len(g.modern.waiting) == 0 {
		return nil
	}
	list := make([]consumer.Adopted, len(g.members))
	for i, mb := range g.members {
		classic := &consumer.ClassicMember{SessionTimeoutMillis: millis(mb.sessionTimeout)}
		for _, p := range mb.protocols {
			classic.Protocols = append(classic.Protocols, consumer.ClassicProtocol{Name: p.name, Metadata: p.metadata})
		}
		list[i] = consumer.Adopted{ID: mb.id, Assignment: mb.assignment, Claims: mb.claims, Subscription: consumer.Subscription{
			InstanceID: mb.instance, ClientID: mb.clientID, ClientHost: mb.clientHost,
			RebalanceTimeoutMillis: millis(mb.rebalanceTimeout), Classic: classic,
		}}
	}
	return draft.Adopt(m.env(c, g, nil), g.generation, list)
}

// mayDowngrade says that only members are left that speak the classic protocol, and that they
// may have a classic group.
func (m *Manager) mayDowngrade(draft *consumer.Draft) bool {
	return draft.IsClassic() && m.cfg.ConsumerGroups.Downgrades() && int64(len(draft.Members)) <= m.cfg.GroupMaxSize
}

// putClassic replaces all that the log has of a consumer group by a classic group. That has the
// epoch as its generation, so that its members are known when they are told to join again, and no
// leader, so that the next coordinator tells them, too. Until then they go on with what they have.
func (m *Manager) putClassic(c *step.Context, g *group, draft *consumer.Draft) {
	next := &group{id: g.id, since: c.Wall, generation: g.shard.store.consumer(g.id).Epoch}
	assignments := make([][]byte, len(draft.Members))
	for i, mb := range draft.Members {
		out := &member{
			id: mb.ID, instance: mb.InstanceID, clientID: mb.ClientID, clientHost: mb.ClientHost,
			rebalanceTimeout: duration(mb.RebalanceTimeoutMillis), sessionTimeout: duration(mb.Classic.SessionTimeoutMillis),
		}
		for _, p := range mb.Classic.Protocols {
			out.protocols = append(out.protocols, protocol{name: p.Name, metadata: p.Metadata})
		}
		next.add(out, consumerProtocol)
		assignments[i] = mb.Classic.Assignment(m.image, mb.Owned())
	}
	name := next.electProtocol()
	next.protocol, next.leader = &name, ""
	draft.AppendTombstones(g.id, &m.records.Records)
	m.records.putGroup(g.id, next.metadata(assignments))
}

// migrated lets memory follow a write that has changed the kind of a group.
func (m *Manager) migrated(c *step.Context, g *group) {
	stored := g.shard.store.groups[g.id]
	switch {
	case stored == nil:
	case stored.consumer != nil && g.state != Empty: // if only for somebody who had been handed out an id
		c.Logf(edge.Info, "group %s: converted to a consumer group", g.id)
		for len(g.members) > 0 {
			mb := g.members[0]
			m.answerJoinError(c, &mb.join, mb.id, errcode.RebalanceInProgress)
			m.answerSyncError(c, &mb.sync, errcode.RebalanceInProgress)
			m.endSession(c, mb.serial)
			g.remove(mb)
		}
		c.Timers.Cancel(groupTimer(timerJoin, g))
		c.Timers.Cancel(groupTimer(timerSync, g))
		// No rebalance has emptied it: nobody has gone.
		g.previous, g.state, g.since, g.protocol = g.state, Empty, c.Wall, nil
		for _, mb := range stored.consumer.Members {
			m.attend(c, g, mb.ID)
		}
	case stored.consumer == nil && stored.metadata != nil && len(stored.metadata.Members) > 0 && len(g.members) == 0:
		c.Logf(edge.Info, "group %s: converted to a classic group", g.id)
		m.sendAway(c, g, &modern.Error{Code: errcode.CoordinatorNotAvailable})
		m.endPresences(c, g)
		g.modern = nil
		m.reviveClassic(c, g)
		m.rebalance(c, g) // without who has gone
	}
}

// resume lets a classic group go on that has not become a consumer group: timers that have run out
// meanwhile are to run out again.
func (m *Manager) resume(c *step.Context, g *group) {
	for _, mb := range g.members {
		if _, running := c.Timers.Pending(sessionTimer(mb.serial)); !running {
			m.heardFrom(c, g, mb)
		}
	}
	if g.state != PreparingRebalance && g.state != CompletingRebalance {
		return
	}
	phase := groupTimer(timerJoin, g)
	if g.state == CompletingRebalance {
		phase = groupTimer(timerSync, g)
	}
	if _, running := c.Timers.Pending(phase); !running {
		c.Timers.Set(phase, c.Now.Add(joinAgainMin))
	}
}
