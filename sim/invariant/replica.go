package invariant

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// ledgerKey outlives a topic's name: a recreated topic has a new id (KIP-516).
type ledgerKey struct {
	id    meta.TopicID
	index int32
}

// ledger is all that is remembered of one partition.
type ledger struct {
	key     log.Partition
	id      meta.TopicID
	minISR  int
	unclean bool // unclean election is configured
	compact bool // the topic is compacted
	gone    bool // the topic is deleted

	reg *meta.Partition // newest committed registration; nil: none

	committed int64       // the committed end
	unsure    bool        // a leader whose data was changed has gone on from there
	floor     int32       // leader epochs below it ended in an unclean election
	resets    int         // of the committed end
	replicas  []*replica  // of the nodes that have had one, in the order of the nodes
	batches   []seenBatch // by a hash of the base offset; it grows with the writes

	leaders [leadersKept]epochLeader

	// forgotten is the highest committed end before a reset. hasLost is set once a leader has lacked some of that.
	forgotten int64
	hasLost   bool
	// tiersChecked is one more than the last leader epoch in which all remote offsets were found.
	tiersChecked int32
}

// on returns what is remembered of a node's replica, which may be nothing yet.
func (l *ledger) on(n *nodeState) *replica {
	i := 0
	for ; i < len(l.replicas) && l.replicas[i].node.place <= n.place; i++ {
		if l.replicas[i].node == n {
			return l.replicas[i]
		}
	}
	l.replicas = slices.Insert(l.replicas, i, &replica{ledger: l, node: n})
	return l.replicas[i]
}

// has reports whether anything is remembered of a replica on a node.
func (l *ledger) has(n *nodeState) bool {
	return slices.ContainsFunc(l.replicas, func(r *replica) bool { return r.node == n })
}

const leadersKept = 8

// epochLeader is who leads at a leader epoch; at is epoch+1, so that 0 is none.
type epochLeader struct {
	at     int32
	leader int32
}

// replica is what is remembered of one broker's replica.
type replica struct {
	ledger  *ledger
	node    *nodeState
	life    uint32 // of the node when it was last seen; 0: never
	removed bool   // the broker gave it up: a topic deleted, a replica moved
	offline offlineSince
	// recreatedAt is the partition epoch in which the broker got the replica again after it had given it up; else 0.
	recreatedAt int32

	view    view
	written reach
	flushed reach
	// settled is Checker.upheavals when no rule had anything against the replica; else 0.
	settled uint64
	left    remembrance
}

// reach is how far a log, or what is synced of it, has come.
type reach struct {
	// peak is the highest end that this replica has had and has not itself
	// truncated; a crash leaves it as it is. It is what a leader may have been
	// told, by fetches that are still on their way.
	peak int64
	// highest is the highest end that it has ever had: with acks=1 that is what it
	// may have acknowledged.
	highest int64
}

// move takes in that an end has moved within a life of its node, or is seen for the
// first time in it.
func (r *reach) move(from, to int64, known bool) {
	if known && to < from {
		r.peak = to
	}
	r.peak, r.highest = max(r.peak, to), max(r.highest, to)
}

// view is a replica as it is after a step.
type view struct {
	standing
	start, hw, end int64
	stable         int64 // last stable offset
	flushed        int64
	localStart     int64 // the records below are only in the object store
	appendEnd      int64
	maximalISR     []int32 // the partition's own, valid during the step; what is remembered has a copy
}

// standing is what metadata and elections make of a replica.
type standing struct {
	leader         int32
	leaderEpoch    int32
	partitionEpoch int32
	latestEpoch    int32 // the newest in the log's epoch cache
	isrSize        int32
	replicaCount   int32
	role           partition.Role
	usable         bool
}

// of fills in a view of a replica.
func (v *view) of(p *partition.Partition) {
	l := p.Log()
	v.role, v.leader, v.leaderEpoch, v.partitionEpoch = p.Role(), p.LeaderID(), p.LeaderEpoch(), p.PartitionEpoch()
	v.latestEpoch, v.isrSize, v.replicaCount, v.usable = l.LatestEpoch(), int32(len(p.ISR())), int32(len(p.Replicas())), l.Usable()
	v.start, v.hw, v.end, v.flushed = l.StartOffset(), l.HighWatermark(), l.EndOffset(), l.FlushedOffset()
	v.stable, v.appendEnd, v.maximalISR = l.LastStableOffset(), l.AppendEnd(), p.MaximalISR()
	v.localStart = l.LocalStartOffset()
}

// namedTopic is an entry of Checker.byName.
type namedTopic struct {
	topic      string
	partitions []*ledger
}

// named returns the ledger of the partition that has the name, or nil.
func (c *Checker) named(topic string, index int32) *ledger {
	if topic != c.lastNamed.topic {
		c.lastNamed = namedTopic{topic, c.byName[topic]}
	}
	if partitions := c.lastNamed.partitions; int(index) < len(partitions) {
		return partitions[index]
	}
	return nil
}

// setNamed gives a name to a ledger, or to none.
func (c *Checker) setNamed(key log.Partition, l *ledger) {
	partitions := c.byName[key.Topic]
	for int(key.Index) >= len(partitions) {
		partitions = append(partitions, nil)
	}
	partitions[key.Index], c.byName[key.Topic] = l, partitions
	c.lastNamed = namedTopic{key.Topic, partitions}
}

// server returns a node by its id; nil for one that is not watched.
func (c *Checker) server(id int32) *nodeState {
	if int(uint32(id)) >= len(c.byID) {
		return nil
	}
	return c.byID[id]
}

// metReplica is a replica that a broker has in this life, and what is remembered of it.
type metReplica struct {
	partition *partition.Partition
	replica   *replica
}

// remembered returns what is remembered of a broker's replica. The number of its log
// finds it, as it is looked at with every event; its name finds one that is new.
func (c *Checker) remembered(n *nodeState, p *partition.Partition) *replica {
	if number := int(p.Log().Number()); number < len(n.met) && n.met[number].partition == p {
		return n.met[number].replica
	}
	return c.meet(n, p)
}

func (c *Checker) meet(n *nodeState, p *partition.Partition) *replica {
	r := c.ledger(p.Key(), p.TopicID()).on(n)
	number := int(p.Log().Number())
	for number >= len(n.met) {
		n.met = append(n.met, metReplica{})
	}
	n.met[number] = metReplica{p, r}
	c.ownLog(r, p.TopicID(), p.Log().TopicID())
	return r
}

// ownLog: a topic that is created again under a name begins with an empty log, also
// where the former one was deleted while the broker was down (KIP-516).
func (c *Checker) ownLog(r *replica, topic, log meta.TopicID) {
	if log != topic {
		c.violated(ruleOwnLog, r.ledger, "%s uses the log of topic %v for topic %v", r.node.Name, log, topic)
	}
}

func (c *Checker) ledger(key log.Partition, id meta.TopicID) *ledger {
	if l := c.named(key.Topic, key.Index); l != nil && l.id == id {
		return l
	}
	k := ledgerKey{id, key.Index}
	if l := c.byTopic[k]; l != nil {
		return l
	}
	l := &ledger{key: key, id: id, minISR: 1}
	l.compact = c.cfg.Compacted != nil && c.cfg.Compacted(key.Topic)
	if c.cfg.MinInsyncReplicas != nil {
		l.minISR = c.cfg.MinInsyncReplicas(key.Topic)
	}
	if c.cfg.UncleanElection != nil {
		l.unclean = c.cfg.UncleanElection(key.Topic)
	}
	c.byTopic[k] = l
	c.setNamed(key, l)
	c.ledgers = append(c.ledgers, l)
	return l
}

func (c *Checker) brokerStepped(n *nodeState, process *broker.Node, e *edge.Effects) {
	if image := process.Image(); image != n.image {
		c.brokerImage(n, image)
	}
	m := process.Partitions()
	if m == nil {
		return
	}
	if !n.recovered && process.Logs().Ready() {
		c.comesBack(n, process)
	}
	if c.cfg.Store != nil {
		c.deletesLocally(n, e)
	}
	if len(e.Disk) > 0 {
		c.wrote(n, process.Logs(), e)
	}
	c.touched = m.TakeTouched(c.touched[:0])
	for _, p := range c.touched {
		c.look(n, m, p)
	}
}

// look checks one replica of a broker.
func (c *Checker) look(n *nodeState, m *partition.Manager, p *partition.Partition) {
	r := c.remembered(n, p)
	if p.Role() == partition.Offline && m.Get(p.Key()) != p { // what is removed stays Offline
		if m.IsOffline(p.Key()) {
			r.goOffline()
		} else {
			r.remove()
		}
		n.met[p.Log().Number()] = metReplica{}
		return
	}
	c.staysOffline(r)
	var v view
	v.of(p)
	if r.life == n.life && v.usable && (!r.view.usable || v.appendEnd < r.view.appendEnd) {
		c.cutBack(r, &v, p.Log().Producers())
	}
	if anew := c.observe(r, &v); anew && c.cfg.Leads != nil {
		c.cfg.Leads(p)
	}
	if awaited := p.Awaited(); awaited != 0 {
		c.waits(r, &v, awaited)
	}
}

// remove forgets a replica that its broker has given up, but for what it had held: an
// acknowledgement of that may still be on its way.
func (r *replica) remove() {
	mark.Hit("acknowledged-by-one-who-left")
	*r = replica{ledger: r.ledger, node: r.node, removed: true,
		written: reach{highest: r.written.highest}, flushed: reach{highest: r.flushed.highest}}
}

// observe checks a replica as it is now. Most of the time only its offsets have risen: then no rule but their order can
// say anything new. It reports whether the replica leads and did not before, or in another leader epoch or with another
// log start.
func (c *Checker) observe(r *replica, v *view) (anew bool) {
	c.checks++
	if r.settled == c.upheavals && r.onlyAdvances(v) {
		if !v.isOrdered() {
			c.offsetOrder(r.ledger, r.node, v)
			r.settled = 0
		}
		r.advance(v)
		return false
	}
	was := &r.view
	anew = v.role == partition.Leader &&
		(r.life != r.node.life || was.role != partition.Leader || was.leaderEpoch != v.leaderEpoch || was.start != v.start)
	found := c.total
	c.judge(r, v)
	if r.settled = c.upheavals; c.total != found {
		r.settled = 0 // it is found again with every look
	}
	return anew
}

// onlyAdvances reports whether nothing has changed but that offsets rose, and the log reaches the committed end. A
// leader's high watermark and ISR are what the other rules are about, so they must be as they were.
func (r *replica) onlyAdvances(v *view) bool {
	was := &r.view
	if v.standing != was.standing || v.start != was.start || v.end < was.end || v.flushed < was.flushed || v.stable < was.stable {
		return false
	}
	if v.role == partition.Leader && (v.hw != was.hw || !slices.Equal(v.maximalISR, was.maximalISR)) {
		return false
	}
	return v.end >= r.ledger.committed
}

// advance remembers a view for which onlyAdvances holds.
func (r *replica) advance(v *view) {
	was := &r.view
	if v.end != was.end {
		r.written.move(was.end, v.end, true)
	}
	if v.flushed != was.flushed {
		r.flushed.move(was.flushed, v.flushed, true)
	}
	was.hw, was.end, was.stable, was.flushed, was.appendEnd = v.hw, v.end, v.stable, v.flushed, v.appendEnd
}

// judge checks a replica against all that is remembered. What it asks about besides the
// replica itself and the committed end counts as an upheaval when it changes.
func (c *Checker) judge(r *replica, v *view) {
	l, n := r.ledger, r.node
	known := r.life == n.life
	inTerm := known && r.view.role == partition.Leader && v.role == partition.Leader && r.view.leaderEpoch == v.leaderEpoch
	if inTerm {
		c.termMonotone(l, n, &r.view, v)
	}
	if known {
		c.replicaEpochsRise(l, n, &r.view, v)
		if v.role == partition.Leader && !inTerm {
			c.markTakenOver(l, n, &r.view, v)
		}
	}
	c.offsetOrder(l, n, v)
	raised := inTerm && v.hw > r.view.hw
	if !known || v.end < r.view.end || v.flushed < r.view.flushed {
		c.upheavals++ // a leader may have counted on it
	}
	r.see(v, known)
	if v.role == partition.Leader {
		c.leads(r, v, raised)
	}
	if v.end < l.committed {
		c.memberHolds(r)
	}
}

// see remembers a view.
func (r *replica) see(v *view, known bool) {
	if !known || v.end != r.view.end {
		r.written.move(r.view.end, v.end, known)
	}
	if !known || v.flushed != r.view.flushed {
		r.flushed.move(r.view.flushed, v.flushed, known)
	}
	members := r.view.maximalISR
	if v.role == partition.Leader && !slices.Equal(members, v.maximalISR) {
		members = append(members[:0], v.maximalISR...)
	}
	if r.removed {
		r.recreatedAt = v.partitionEpoch
	}
	r.view, r.life, r.removed = *v, r.node.life, false
	r.view.maximalISR = members
}

// termMonotone: within one leader's term the high watermark, the last stable offset and
// the log start never fall (consumers have been shown them), and the leader never truncates. Followers'
// high watermarks and logs may fall: they follow. A truncation that was under way
// at the election ends first.
func (c *Checker) termMonotone(l *ledger, n *nodeState, old, v *view) {
	if v.hw < old.hw {
		c.violated(ruleHighWatermarkFalls, l, "leader %s at leader epoch %d: the high watermark falls from %d to %d",
			n.Name, v.leaderEpoch, old.hw, v.hw)
	}
	if v.start < old.start || v.stable < old.stable {
		c.violated(ruleStableFalls, l, "leader %s at leader epoch %d: log start and last stable offset go from %d and %d to %d and %d",
			n.Name, v.leaderEpoch, old.start, old.stable, v.start, v.stable)
	}
	if v.end < old.end && old.usable {
		c.violated(ruleLeaderEndFalls, l, "leader %s at leader epoch %d: the log end falls from %d to %d",
			n.Name, v.leaderEpoch, old.end, v.end)
	}
}

// markTakenOver: who begins to lead goes on from the high watermark that it has heard of,
// unless its log has been cut below that. While too few are in sync it can raise none, and
// consumers would be denied what they have been shown.
func (c *Checker) markTakenOver(l *ledger, n *nodeState, old, v *view) {
	if v.hw < old.hw && v.end >= old.hw {
		c.violated(ruleHighWatermarkFalls, l, "leader %s begins leader epoch %d with high watermark %d, although it knew %d",
			n.Name, v.leaderEpoch, v.hw, old.hw)
	}
}

// replicaEpochsRise: within a life, a replica never returns to an older leader
// or partition epoch, whatever order metadata and replies come in. A new life
// may begin with metadata older than the last one knew.
func (c *Checker) replicaEpochsRise(l *ledger, n *nodeState, old, v *view) {
	if v.leaderEpoch < old.leaderEpoch || v.partitionEpoch < old.partitionEpoch {
		c.violated(ruleReplicaEpochs, l, "replica %s goes from leader epoch %d, partition epoch %d back to %d, %d",
			n.Name, old.leaderEpoch, old.partitionEpoch, v.leaderEpoch, v.partitionEpoch)
	}
}

func (v *view) isOrdered() bool {
	return v.start <= v.hw && v.hw <= v.end && v.end <= v.appendEnd && v.flushed <= v.end
}

// offsetOrder: log start <= high watermark <= log end <= what is being written,
// and no more is synced than is written. It holds for every role, always.
func (c *Checker) offsetOrder(l *ledger, n *nodeState, v *view) {
	if !v.isOrdered() {
		c.violated(ruleOffsetOrder, l, "%s %s: log start %d, high watermark %d, log end %d, append end %d, flushed %d",
			v.role, n.Name, v.start, v.hw, v.end, v.appendEnd, v.flushed)
	}
}

// leads checks a leader and takes its high watermark for the committed end.
func (c *Checker) leads(r *replica, v *view, raised bool) {
	l, n := r.ledger, r.node
	if c.quorumVoid || !n.acts {
		return
	}
	c.ledLeader(l, v.leaderEpoch, n.ID, n.Name)
	c.epochRecorded(l, n, v)
	if v.leaderEpoch < l.floor {
		return // deposed by an unclean election: what it commits is lost
	}
	l.hasLost = l.hasLost || v.end < l.forgotten
	c.belowISREnds(l, n, v)
	if raised {
		c.underMinISR(l, n, v)
	}
	switch {
	case v.hw <= l.committed:
	case n.corrupted:
		l.unsure = true
	default:
		l.committed = v.hw
		c.membersHold(l)
	}
	if v.end < l.committed {
		c.leaderHolds(l, n, v)
	}
}

// ledLeader: a leader epoch of a partition has one leader, be it nobody. A
// broker may claim one before the checker has seen the registration only if
// nobody else ever does.
func (c *Checker) ledLeader(l *ledger, epoch, leader int32, who string) {
	if epoch < 0 {
		return
	}
	e := &l.leaders[epoch%leadersKept]
	switch {
	case e.at < epoch+1:
		*e = epochLeader{epoch + 1, leader}
	case e.at == epoch+1 && e.leader != leader:
		c.violated(ruleOneLeader, l, "%s says that broker %d leads at leader epoch %d, which was broker %d's", who, leader, epoch, e.leader)
	}
}

// epochRecorded: a leader's log knows its leader epoch before anything is
// written in it, or a follower could not tell where logs diverge (KIP-101). While
// the log is being truncated it is still to come.
func (c *Checker) epochRecorded(l *ledger, n *nodeState, v *view) {
	if v.usable && v.latestEpoch != v.leaderEpoch {
		c.violated(ruleEpochRecorded, l, "leader %s at leader epoch %d: the newest epoch in its log is %d", n.Name, v.leaderEpoch, v.latestEpoch)
	}
}

// belowISREnds: a leader's high watermark is at most the log end of every member
// of its maximal ISR (KIP-497), and with FlushBeforeAck at most what each has
// synced. Each member counts with its peak, as what it has told may still be on
// its way when it crashes; whether it is still entitled to be in the ISR then is
// memberHolds' matter. It holds for a deposed leader that does not know it yet,
// too: its ISR contains whoever was elected, and who was elected had fetched
// what it counts before the election.
func (c *Checker) belowISREnds(l *ledger, n *nodeState, v *view) {
	for _, id := range v.maximalISR {
		member := c.server(id)
		if member == nil {
			continue
		}
		r := l.on(member)
		if r.removed {
			continue
		}
		written, flushed := r.written.peak, r.flushed.peak
		if mark.If(v.partitionEpoch < r.recreatedAt, "moved-away-and-back") { // a leader with old metadata counts the former replica
			written, flushed = r.written.highest, r.flushed.highest
		}
		if v.hw > written {
			c.violated(ruleBelowISREnds, l, "leader %s at leader epoch %d: high watermark %d, but in-sync replica %s has never held more than %d",
				n.Name, v.leaderEpoch, v.hw, member.Name, written)
		}
		// An unclean election can choose a replica while it restores from the object store. It serves nothing until that is synced.
		isRestoring := member == n && !v.usable && v.hw <= v.localStart
		if c.cfg.FlushBeforeAck && v.hw > flushed && v.hw > v.start && !mark.If(isRestoring, "elected-while-it-restores") {
			c.violated(ruleStable, l, "leader %s at leader epoch %d: high watermark %d, but in-sync replica %s has never synced more than %d",
				n.Name, v.leaderEpoch, v.hw, member.Name, flushed)
		}
	}
}

// underMinISR: the high watermark does not rise while fewer than
// min.insync.replicas replicas are in sync (KAFKA-15583); eligible leader
// replicas are eligible only because of it (KIP-966). It concerns acks=1 as well.
func (c *Checker) underMinISR(l *ledger, n *nodeState, v *view) {
	if int(v.isrSize) < min(l.minISR, int(v.replicaCount)) && !c.cfg.AdvancesUnderMinISR {
		c.violated(ruleUnderMinISR, l, "leader %s at leader epoch %d raises the high watermark to %d with %d in sync, min.insync.replicas is %d",
			n.Name, v.leaderEpoch, v.hw, v.isrSize, l.minISR)
	}
}

// leaderHolds: the leader of the newest leader epoch has a log that reaches the
// committed end. A deposed leader need not. After an unclean election the
// committed end starts anew. It is asked about a log that ends before that.
func (c *Checker) leaderHolds(l *ledger, n *nodeState, v *view) {
	if l.reg == nil || n.corrupted || l.reg.Leader != n.ID || l.reg.LeaderEpoch != v.leaderEpoch {
		return
	}
	c.violated(ruleLeaderHolds, l, "leader %s at leader epoch %d: its log ends at %d, committed is %d", n.Name, v.leaderEpoch, v.end, l.committed)
}

// memberHolds: whoever the controller counts as in sync, and acts, holds all
// that is committed, since any of them may be elected next. This is also "nothing
// is truncated below the committed end" and "the committed end never falls". A
// replica that lost its tail in a crash acts again only after its registration,
// which takes it out of the ISR in the same record (KIP-966); it is back in when
// it has fetched what it lacks, in this life (KIP-903). It is asked about a log that
// ends before the committed end.
func (c *Checker) memberHolds(r *replica) {
	l, n := r.ledger, r.node
	if r.isOffline() { // it serves nothing, and the controller learns of that
		return
	}
	if l.reg == nil || c.quorumVoid || !n.acts || n.corrupted || c.lastLostTail(l.reg) || r.life != n.life || r.view.leaderEpoch < l.floor ||
		!slices.Contains(l.reg.ISR, n.ID) {
		return
	}
	c.violated(ruleMemberHolds, l, "%s %s is in the ISR %v of partition epoch %d: its log ends at %d, committed is %d",
		r.view.role, n.Name, l.reg.ISR, l.reg.PartitionEpoch, r.view.end, l.committed)
}

// membersHold checks all members of the ISR, after it or the committed end has
// changed.
func (c *Checker) membersHold(l *ledger) {
	if l.reg == nil {
		return
	}
	for _, id := range l.reg.ISR {
		if n := c.server(id); n != nil && l.on(n).view.end < l.committed {
			c.memberHolds(l.on(n))
		}
	}
}
