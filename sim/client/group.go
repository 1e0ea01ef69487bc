package client

import (
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// memberState is Java's AbstractCoordinator.MemberState.
//
//	unjoined --JoinGroup sent--> joining --answered--> syncing --answered--> stable
//	any --error, session lost, left--> unjoined
//
// A member of a consumer group (KIP-848) joins with a heartbeat, and is stable while it
// takes over another assignment, too.
type memberState uint8

const (
	unjoined memberState = iota
	joining
	syncing
	stable
)

// membership owns a consumer's place in its group. What is not said to be of one protocol
// both have; the generation of a consumer group's member is its epoch.
type membership struct {
	coordinator int32 // broker; -1 is unknown
	finding     bool
	unreachable bool // a dial to the coordinator has failed since the member last joined
	attempts    int32
	// queued is a request from before the session timed out, which still waits for the coordinator; nil if there is none.
	queued *kmsg.HeartbeatRequest
	// expiredAt is when the session timed out, while the member waits for the commits that it had sent; otherwise 0.
	expiredAt clock.Instant

	state      memberState
	memberID   string
	generation int32
	leader     bool
	protocol   string
	rejoin     bool
	prepared   bool // revoked and committed for the next join
	committing bool
	attempt    uint32    // number of the JoinGroup or SyncGroup that counts
	forfeited  bool      // the generation is lost: partitions are lost, not revoked
	grown      bool      // a topic has more partitions than at the assignment
	places     placement // of the replicas at the assignment, if racks matter to the one who made it
	placesAs   int64     // of which metadata it is known to hold
	overtaken  bool      // a JoinGroup of nobody known had no answer: it may arrive yet

	// What has come while the application did not poll: the answer to a JoinGroup, which
	// nobody reads until then, and an assignment, which waits to be taken over.
	unread *unreadAnswer
	dealt  *kmsg.ConsumerMemberAssignment

	beating bool // a heartbeat is in flight
	beatAt  clock.Instant
	heardAt clock.Instant // last sign of life of the coordinator
	// keptAt is when the last request was sent by which it kept the member keptID, who is the
	// one that was assigned partitions last, and keptBy the broker that answered it.
	keptAt    clock.Instant
	keptID    string
	namedBy   int32 // the broker that has given it memberID last, when it joined
	keptBy    int32
	leaving   bool
	revoked   bool // while closing
	last      []place
	lastGener int32 // with keptID what Java's groupMetadata() says, also once the membership is lost

	// Of a member of a consumer group.
	reconciliation reconciliation
	ids            [][16]byte // of the topics, by their place, when it took over an assignment last
	pulse          pulse
}

// unreadAnswer is an answer with what it answers.
type unreadAnswer struct {
	call call
	body []byte
}

func newMembership() membership {
	return membership{coordinator: -1, generation: -1, rejoin: true, lastGener: -1}
}

// kept notes a request by which the coordinator has kept a member.
func (g *membership) kept(sent clock.Instant) {
	if g.memberID == g.keptID {
		g.keptAt, g.keptBy = sent, g.coordinator
	}
}

// closeMillis bounds close(), as request.timeout.ms does.
const closeMillis = 30_000

// coordinator returns a connection to the group's coordinator if there is one,
// and else sees to it.
func (c *Consumer) coordinator() *peer {
	g := &c.group
	if g.coordinator < 0 {
		c.findCoordinator()
		return nil
	}
	to := c.net.reach(coordinatorPeer(g.coordinator))
	if period := c.rules.requeryPeriod; to == nil && period > 0 && !c.waits(timerRequery) {
		c.set(timerRequery, c.net.now.Add(period))
		c.findCoordinator()
	}
	return to
}

func (c *Consumer) findCoordinator() {
	g := &c.group
	if g.finding || c.waits(timerGroupRetry) || c.meta.updates == 0 {
		return
	}
	to, _ := c.net.leastLoaded(c.meta.brokers)
	if to != nil {
		to = c.net.controlPeer(to.id)
	}
	if to == nil || !c.net.ready(to) {
		return
	}
	g.finding = true
	c.net.send(to, coordinatorRequest(to, coordinatesGroup, c.settings.GroupID), callCoordinator, 0)
}

func (c *Consumer) coordinatorFound(r *call, body []byte) bool {
	g := &c.group
	g.finding = false
	found, err := readCoordinator(r, body)
	if err != nil || found.code != codeNone {
		c.retryGroup()
		return err == nil
	}
	g.coordinator, g.attempts, g.heardAt = found.node, 0, c.net.now
	c.net.address(coordinatorPeer(found.node), found.host, found.port)
	c.net.connect(c.net.find(coordinatorPeer(found.node)))
	return true
}

func (c *Consumer) retryGroup() {
	c.waitRetry(timerGroupRetry, c.group.attempts)
	c.group.attempts++
}

// coordinatorUnknown forgets the coordinator and ends the connection to it, with all that
// it has not answered: it may never. The generation stays.
func (c *Consumer) coordinatorUnknown() {
	g := &c.group
	if g.coordinator < 0 {
		return
	}
	p := c.net.find(coordinatorPeer(g.coordinator))
	g.coordinator = -1
	c.rules.coordinatorFailed(c)
	if p.state != peerIdle {
		c.net.hangUp(p, false)
	}
}

func (c *Consumer) coordinatorLost() { c.coordinatorUnknown() }

// forgetGeneration begins anew as a member that the coordinator does not know. Of a consumer
// group it is the same one.
func (c *Consumer) forgetGeneration(code int16) {
	g := &c.group
	if code != codeIllegalGeneration && !c.inConsumerGroup() {
		g.memberID = ""
	}
	if g.generation >= 0 {
		g.forfeited, g.prepared = true, false
	}
	g.generation, g.state, g.rejoin, g.dealt = -1, unjoined, true, nil
	g.reconciliation = reconciliation{}
	g.expiredAt = 0
}

// hear takes in what has come of the group since the last poll.
func (c *Consumer) hear() {
	g := &c.group
	if a := g.unread; a != nil {
		g.unread = nil
		c.joined(&a.call, a.body)
	}
	if a := g.dealt; a != nil {
		g.dealt = nil
		c.assigned(a)
	}
}

// pollGroup does the part of a poll that concerns the group: commits in the
// background, and joining when that is needed. It tells whether the consumer is a member
// that knows its coordinator.
func (c *Consumer) pollGroup() bool {
	g := &c.group
	c.autoCommit()
	if g.grown && g.state == stable {
		g.grown = false
		g.rejoin = g.rejoin || g.leader
	}
	if g.places != nil && g.state == stable && g.placesAs != c.meta.updates {
		g.placesAs = c.meta.updates
		g.rejoin = g.rejoin || !g.places.sameRacks(c.meta.placement())
	}
	if g.rejoin && (g.state == unjoined || g.state == stable) && c.meta.updates > 0 {
		if !g.prepared && !c.prepare() {
			return false
		}
		c.join()
	}
	if g.state >= syncing {
		c.set(timerPollInterval, c.net.now.Add(millis(c.settings.MaxPollIntervalMillis)))
	}
	if g.state == stable && !c.waits(timerHeartbeat) {
		c.heartbeat()
	}
	if g.coordinator < 0 {
		c.findCoordinator()
	}
	return g.coordinator >= 0 && g.state == stable && !g.rejoin
}

// prepare is onJoinPrepare: commit, then give up what the protocol says.
func (c *Consumer) prepare() bool {
	g := &c.group
	if c.settings.EnableAutoCommit && !g.forfeited && c.missingSource() == "" && !c.committedFirst() {
		return false
	}
	c.endRebalanceCommit()
	switch {
	case g.forfeited:
		c.surrender(true)
	case !c.cooperative():
		c.surrender(false)
	}
	g.forfeited, g.prepared = false, true
	return true
}

// endRebalanceCommit gives up the commit before a rebalance, if the member no longer waits for it. A commit that stayed pending
// would keep every later automatic commit from being sent.
func (c *Consumer) endRebalanceCommit() {
	if s := &c.commit; mark.If(c.group.committing && (s.pending || s.after), "commit-abandoned-in-a-rebalance") {
		c.abandonCommit()
	}
	c.group.committing = false
}

// committedFirst commits what has been handed out, before a rebalance takes any of it away.
// It returns true when that is over.
func (c *Consumer) committedFirst() bool {
	g := &c.group
	if !g.committing {
		g.committing = true
		c.commitSync()
	}
	g.committing = !c.committing()
	return !g.committing
}

// pendingRevocation tells whether all partitions are about to be given up, once what was
// handed out of them is committed: what came after that would be handed out twice, and the
// rebalance would wait for the application to work on it (KAFKA-14196).
func (c *Consumer) pendingRevocation() bool { return c.group.committing && !c.cooperative() }

// cooperative tells whether a rebalance leaves a member what it keeps: every assignor speaks
// the cooperative protocol, which is when Java uses it, or the group is a consumer group.
func (c *Consumer) cooperative() bool {
	if c.inConsumerGroup() {
		return true
	}
	for _, a := range c.settings.Assignors.All() {
		if !a.Cooperative() {
			return false
		}
	}
	return true
}

// surrender gives up all partitions.
func (c *Consumer) surrender(lost bool) {
	var all []TopicPartition
	for i := range c.partitions {
		if p := &c.partitions[i]; p.assigned {
			all = append(all, c.public(p))
		}
	}
	if len(all) == 0 {
		return
	}
	if lost {
		c.observer.Lost(c.cfg.Index, c.group.generation, c.group.memberID, all)
	} else {
		c.observer.Revoked(c.cfg.Index, c.group.generation, c.group.memberID, all)
	}
	for i := range c.partitions {
		if p := &c.partitions[i]; p.assigned {
			c.end(p)
		}
	}
}

func (c *Consumer) join() {
	g := &c.group
	to := c.coordinator()
	if to == nil || c.waits(timerGroupRetry) {
		return
	}
	c.sendQueuedHeartbeat(to)
	req := kmsg.NewPtrJoinGroupRequest()
	req.SetVersion(max(to.version(kmsg.JoinGroup), 2))
	req.Group, req.MemberID, req.ProtocolType = c.settings.GroupID, g.memberID, "consumer"
	req.SessionTimeoutMillis = int32(c.settings.SessionTimeoutMillis)
	req.RebalanceTimeoutMillis = int32(min(c.settings.MaxPollIntervalMillis, math.MaxInt32))
	req.InstanceID = c.instance()
	for _, a := range c.settings.Assignors.All() {
		p := kmsg.NewJoinGroupRequestProtocol()
		p.Name, p.Metadata = a.Protocol(), c.subscription(a)
		req.Protocols = append(req.Protocols, p)
	}
	g.state = joining
	g.attempt++
	c.net.send(to, req, callJoin, g.attempt)
}

func (c *Consumer) instance() *string {
	if c.settings.GroupInstanceID == "" {
		return nil
	}
	return kmsg.StringPtr(c.settings.GroupInstanceID)
}

func (c *Consumer) groupAnswered(r *call, body []byte) bool {
	switch r.kind {
	case callCoordinator:
		return c.coordinatorFound(r, body)
	case callJoin:
		if !c.attentive() {
			// Java's heartbeat thread, which would read it, rests until the member has joined.
			c.group.unread = &unreadAnswer{*r, slices.Clone(body)}
			return true
		}
		return c.joined(r, body)
	case callSync:
		return c.synced(r, body)
	case callHeartbeat:
		return c.beaten(r, body)
	case callConsumerHeartbeat:
		return c.consumerBeaten(r, body)
	case callLeave:
		c.group.leaving = false
	}
	return true
}

func (c *Consumer) groupLost(r *call) {
	g := &c.group
	switch r.kind {
	case callCoordinator:
		g.finding = false
		c.retryGroup()
	case callJoin, callSync:
		g.overtaken = g.overtaken || r.kind == callJoin && g.memberID == ""
		c.coordinatorUnknown()
		if g.attempt == r.slot && (g.state == joining || g.state == syncing) {
			g.state = unjoined
			c.joinLater()
		}
	case callHeartbeat:
		g.beating = false
		c.coordinatorUnknown()
	case callConsumerHeartbeat:
		c.coordinatorUnknown()
		if g.attempt == r.slot {
			g.beating = false
			c.beatFailed()
		}
	case callLeave:
		g.leaving = false
	}
}

func (c *Consumer) joined(r *call, body []byte) bool {
	g := &c.group
	if g.state != joining || g.attempt != r.slot {
		return true // an earlier one, or left meanwhile
	}
	resp := kmsg.NewPtrJoinGroupResponse()
	if err := r.read(resp, body); err != nil {
		g.state = unjoined
		c.retryGroup()
		return false
	}
	if resp.ErrorCode != codeNone {
		g.state = unjoined
		c.joinFailed(resp.ErrorCode, resp.MemberID)
		return true
	}
	g.attempts = 0
	g.memberID, g.generation, g.leader = resp.MemberID, resp.Generation, resp.LeaderID == resp.MemberID
	g.namedBy = g.coordinator
	if resp.Protocol != nil {
		g.protocol = *resp.Protocol
	}
	g.state, g.heardAt = syncing, c.net.now
	g.kept(r.sent)
	c.set(timerHeartbeat, c.net.now.Add(millis(c.settings.HeartbeatIntervalMillis)))
	req := kmsg.NewPtrSyncGroupRequest()
	to := c.coordinator()
	if to == nil {
		g.state, g.rejoin = unjoined, true
		return true
	}
	req.SetVersion(max(to.version(kmsg.SyncGroup), 0))
	req.Group, req.Generation, req.MemberID, req.InstanceID = c.settings.GroupID, g.generation, g.memberID, c.instance()
	req.ProtocolType, req.Protocol = kmsg.StringPtr("consumer"), kmsg.StringPtr(g.protocol)
	g.places = nil
	if g.leader {
		g.grown = false // what is known now is dealt, or skipped (KIP-814); what is learned before the answer is not
		if c.settings.ClientRack != "" {
			g.places, g.placesAs = c.meta.placement(), c.meta.updates
		}
	}
	if g.leader && !resp.SkipAssignment {
		if c.exitsAtChangelog() {
			return true
		}
		assignment, err := c.assignGroup(resp.Members)
		if err != nil {
			c.fatal(codeUnknownServer, err.Error())
			return true
		}
		req.GroupAssignment = assignment
	}
	g.attempt++
	c.net.send(to, req, callSync, g.attempt)
	return true
}

// joinFailed sees to the next attempt after a refused JoinGroup or SyncGroup: at once when
// only the group has moved on, and else after a wait that does not grow.
func (c *Consumer) joinFailed(code int16, memberID string) {
	switch code {
	case codeMemberIDRequired:
		c.group.memberID = memberID
		return
	case codeUnknownMember, codeIllegalGeneration:
		c.forgetGeneration(code)
		return
	case codeRebalanceInProgress:
		c.group.rejoin = true
		return
	case codeNotCoordinator, codeCoordinatorNotAvail:
		c.coordinatorUnknown()
	case codeCoordinatorLoading:
	default:
		if !retriable(code) {
			c.fatal(code, ErrorName(code))
			return
		}
	}
	c.joinLater()
}

func (c *Consumer) joinLater() {
	c.group.rejoin = true
	c.set(timerGroupRetry, c.net.now.Add(millis(c.net.common.RetryBackoffMillis)))
}

func (c *Consumer) synced(r *call, body []byte) bool {
	g := &c.group
	resp := kmsg.NewPtrSyncGroupResponse()
	var assignment kmsg.ConsumerMemberAssignment
	err := r.read(resp, body)
	if err == nil && resp.ErrorCode == codeNone && len(resp.MemberAssignment) > 0 {
		err = assignment.ReadFrom(resp.MemberAssignment)
	}
	if g.state != syncing || g.attempt != r.slot {
		return true
	}
	if err != nil {
		g.state, g.rejoin = unjoined, true
		c.retryGroup()
		return false
	}
	if resp.ErrorCode != codeNone {
		g.state, g.rejoin = unjoined, true
		c.joinFailed(resp.ErrorCode, g.memberID)
		return true
	}
	g.state, g.rejoin, g.prepared = stable, false, false
	g.expiredAt = 0
	g.unreachable, c.restart = false, fetcherRestart{until: c.net.now}
	c.stats.Rebalances++
	if g.dealt = &assignment; c.attentive() {
		c.hear()
	}
	g.keptID = g.memberID
	g.kept(r.sent)
	return true
}

// assigned is onJoinComplete: what is new is begun, and what the cooperative
// protocol takes away is revoked and asked to be dealt anew.
func (c *Consumer) assigned(a *kmsg.ConsumerMemberAssignment) {
	g := &c.group
	if c.exitsAtAssignment(a) {
		return
	}
	c.know(a)
	if c.assignsTasks() {
		c.takeStandbys(a.UserData)
	}
	want := make([]bool, len(c.partitions))
	g.last, g.lastGener = g.last[:0], g.generation
	for i := range a.Topics {
		topic := c.meta.topicByName(a.Topics[i].Topic)
		for _, number := range a.Topics[i].Partitions {
			if p := c.partition(topic, number); p != nil {
				want[c.first[topic]+int(number)] = true
				g.last = append(g.last, place{p.topic, p.number})
			}
		}
	}
	g.rejoin = c.own(want, g.generation) || g.rejoin
}

// own applies the assignment of a generation, and reports whether that revoked a partition.
func (c *Consumer) own(want []bool, generation int32) bool {
	g := &c.group
	var revoked, added []TopicPartition
	for i := range c.partitions {
		p := &c.partitions[i]
		if p.assigned && !want[i] {
			revoked = append(revoked, c.public(p))
		}
	}
	if len(revoked) > 0 {
		c.observer.Revoked(c.cfg.Index, g.generation, g.memberID, revoked)
	}
	for i := range c.partitions {
		switch p := &c.partitions[i]; {
		case p.assigned && !want[i]:
			c.end(p)
		case !p.assigned && want[i]:
			c.begin(p)
			added = append(added, c.public(p))
		}
	}
	c.observer.Assigned(c.cfg.Index, generation, g.memberID, added)
	c.commit.nextAuto = c.net.now.Add(millis(c.settings.AutoCommitIntervalMillis))
	return len(revoked) > 0
}

// know takes in partitions that were learned of from an assignment: the metadata of the
// group's leader was newer. Who leads them has to be asked for.
func (c *Consumer) know(a *kmsg.ConsumerMemberAssignment) {
	for i := range a.Topics {
		topic := c.meta.topicByName(a.Topics[i].Topic)
		for _, number := range a.Topics[i].Partitions {
			if topic >= 0 && number >= 0 && number < partitionsMax {
				c.meta.grow(topic, number+1)
			}
		}
	}
	c.followMetadata()
}
