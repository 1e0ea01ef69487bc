package controller

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// A follower of KRaft fetches, and a leader of raft sends. So a controller that hears from no leader announces itself to every
// controller that it knows. The active controller then makes the node an observer, or records a member's new address, as Kafka's
// UpdateRaftVoter does.
//
//	request:  the sender as a meta.Controller, and then the cluster's id
//	response: an announcementResult, and then the leader as a meta.Controller if the receiver knows one

const (
	announceInterval = 500 * time.Millisecond
	// observersMax bounds the controllers that are no voters.
	observersMax = 16
	// hostBytesMax is the longest name that DNS allows.
	hostBytesMax = 253
	// tokenAnnouncement marks the call of an announcement.
	tokenAnnouncement uint8 = 2
)

// announcementResult says why the receiver of an announcement will not send its log.
type announcementResult uint8

const (
	announcementNoted announcementResult = iota // also by a controller that is not active
	announcedToAnotherCluster
	announcedToStaticQuorum
	announcedIDIsTaken
	announcedTooMany
)

var announcementProblems = [...]string{
	announcedToAnotherCluster: "that controller belongs to another cluster",
	announcedToStaticQuorum:   "the quorum is static; upgrade the feature kraft.version to 1",
	announcedIDIsTaken: "another directory has this node.id in the quorum. If this node's disk was replaced, remove the old voter, " +
		"and then add this one",
	announcedTooMany: "the quorum has too many observers",
}

// BootstrapID is the id under which a node calls the controller at an index of Config.Bootstrap.
func BootstrapID(index int) caller.NodeID { return caller.NodeID(math.MaxInt32 - index) }

// startAnnouncing begins once this node knows that the quorum is dynamic. It first gives a leader the time to find the node.
func (k *Controller) startAnnouncing(c *step.Context) {
	if k.quorum.isAnnouncing || !k.quorum.isDynamic {
		return
	}
	k.quorum.isAnnouncing, k.quorum.ledAt = true, c.Now
	k.setTimer(c, timerAnnounce, announceInterval)
}

func (k *Controller) announceTimer(c *step.Context) {
	q := &k.quorum
	k.setTimer(c, timerAnnounce, announceInterval)
	if q.leader >= 0 {
		q.ledAt = c.Now
		return
	}
	if k.IsVoter() && c.Now.Sub(q.ledAt) < k.fetchTimeout() {
		return // probably just an election
	}
	receivers := idsOf(q.members.voters())
	for i := range k.cfg.Bootstrap {
		receivers = append(receivers, BootstrapID(i))
	}
	if q.reportedLeader >= 0 && !slices.Contains(receivers, q.reportedLeader) {
		receivers = append(receivers, q.reportedLeader)
	}
	body := append(new(k.self()).AppendTo(nil), k.cfg.ClusterID...)
	for _, id := range receivers {
		if id != k.cfg.NodeID {
			k.sender.Send(c, caller.Call{
				To: id, Channel: caller.ChannelSnapshot, Key: KeyAnnounce, Body: body, Timeout: k.fetchTimeout(),
				Token: edge.Token{Owner: step.OwnerController, Kind: tokenAnnouncement},
			})
		}
	}
}

func (k *Controller) fetchTimeout() time.Duration {
	return millis(k.cfg.Broker.ControllerQuorumFetchTimeoutMillis)
}

// announcementReply learns who leads, and logs why the leader does not take this node.
func (k *Controller) announcementReply(c *step.Context, r *caller.Reply) {
	if r.Status != caller.OK || len(r.Body) == 0 {
		return
	}
	if leader, _, err := meta.CutController(r.Body[1:]); err == nil && leader.ID >= 0 && k.quorum.role != Leader {
		k.quorum.reportedLeader = leader.ID
		k.setAddress(&leader)
	}
	result := int(r.Body[0])
	if result > 0 && result < len(announcementProblems) && c.Now >= k.nextAnnouncementLog {
		k.nextAnnouncementLog = c.Now.Add(time.Minute)
		c.Logf(edge.Warn, "metadata quorum: this controller, with the directory id %s, cannot follow the log: %s",
			k.cfg.Directory, announcementProblems[result])
	}
}

// receiveAnnouncement handles KeyAnnounce.
func (k *Controller) receiveAnnouncement(c *step.Context, r *conn.Request) {
	from, clusterID, err := meta.CutController(r.Body)
	if err != nil || from.ID < 0 || !from.Directory.IsKnown() || from.Host == "" || len(from.Host) > hostBytesMax {
		c.Logf(edge.Warn, "controller: malformed announcement from %s", r.Peer)
		k.responder.Disconnect(c, r.ID)
		return
	}
	result := announcementNoted
	if string(clusterID) != k.cfg.ClusterID {
		result = announcedToAnotherCluster
	} else if k.active != nil && !k.halted {
		t := k.begin(c)
		result = t.admitController(from)
		k.propose(t)
	} else if m := k.quorum.members.findReplica(&from); m != nil && k.quorum.leader < 0 {
		// If a majority has moved, the voters must find each other before any of them can record that.
		m.Controller, m.hasMoved = from, m.hasMoved || m.Controller != from
		k.setAddress(&from)
	}
	head := append(k.responder.ResponseHead(r.ID, c.Out.Head()), byte(result))
	if leader := k.quorum.members.find(k.quorum.leader); leader != nil && result == announcementNoted {
		head = leader.AppendTo(head)
	}
	k.responder.RespondEncoded(c, r.ID, edge.Send{Head: head})
	if k.active != nil {
		k.drive(c)
	}
}

// admitController makes a controller an observer, or updates the address of a member that the leader cannot reach.
func (t *change) admitController(from meta.Controller) announcementResult {
	q := t.image.Quorum
	if !q.IsDynamic() {
		return announcedToStaticQuorum
	}
	known := membersOf(&q).find(from.ID)
	isReached := t.k.hasHeardOf(from.ID, t.c.Wall, t.k.fetchTimeout())
	switch {
	case known == nil && len(q.Observers) >= observersMax:
		return announcedTooMany
	case known != nil && known.Directory != from.Directory && (known.isVoter || isReached):
		t.k.active.noteWaiting(from, t.c.Wall)
		return announcedIDIsTaken
	case known != nil && (known.Controller == from || isReached):
		return announcementNoted
	case known != nil && known.isVoter:
		q.Voters = withController(q.Voters, from)
	default:
		q.Observers = withController(q.Observers, from)
	}
	t.add(&meta.VotersRecord{Quorum: q})
	return announcementNoted
}

// hasHeardOf reports whether a member has responded to this leader within some time. The leader itself always has.
func (k *Controller) hasHeardOf(id int32, now clock.Wall, within time.Duration) bool {
	m := k.quorum.members.find(id)
	return id == k.cfg.NodeID || m != nil && m.lag.heard >= 0 && int64(now-m.lag.heard) <= within.Milliseconds()
}

// noteWaiting remembers a controller that cannot follow the log while its id belongs to another directory, for DescribeQuorum.
func (a *active) noteWaiting(from meta.Controller, now clock.Wall) {
	a.waiting = slices.DeleteFunc(a.waiting, func(m member) bool { return m.ID == from.ID })
	a.waiting = append(a.waiting, member{Controller: from, lag: lag{heard: now, caughtUp: -1}})
}

// dropSilentObservers removes the observers that have not responded for as long as Kafka remembers one.
func (t *change) dropSilentObservers() {
	const session = observerSessionMillis * time.Millisecond
	if t.c.Now.Sub(t.k.active.quorumChangedAt) < session {
		return // a new leader, or a new observer, has not had the time
	}
	q := t.image.Quorum
	isSilent := func(o meta.Controller) bool { return !t.k.hasHeardOf(o.ID, t.c.Wall, session) }
	q.Observers = slices.DeleteFunc(slices.Clone(q.Observers), isSilent)
	if len(q.Observers) < len(t.image.Quorum.Observers) {
		t.add(&meta.VotersRecord{Quorum: q})
	}
}

// withController returns a new list in which a controller has replaced any other of its id.
func withController(list []meta.Controller, c meta.Controller) []meta.Controller {
	list = append(withoutController(list, c.ID), c)
	slices.SortFunc(list, func(a, b meta.Controller) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

func withoutController(list []meta.Controller, id int32) []meta.Controller {
	return slices.DeleteFunc(slices.Clone(list), func(c meta.Controller) bool { return c.ID == id })
}
