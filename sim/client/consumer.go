package client

import (
	"cmp"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// The kinds of call and of timer of a consumer.
const (
	callFetch uint8 = callClient + iota
	callListOffsets
	callListEnds
	callEpochs
	callOffsetFetch
	callCommit
	callCoordinator
	callJoin
	callSync
	callHeartbeat
	callLeave
	callConsumerHeartbeat
	callShareFetch
	callShareAcknowledge
)

const (
	timerApplication uint8 = iota + 1
	timerHeartbeat
	timerSession
	timerPollInterval
	timerPositions
	timerEnds
	timerGroupRetry
	timerCommitRetry
	timerAutoCommit
	timerCommitCall
	timerRedispatch
	timerRestart
	timerRequery
	timerProbingRebalance
	timerFlush
)

// appState is what the application around the consumer is doing.
//
//	idle --Start--> polling --records--> processing --done--> committing or polling
//	polling, processing --a flush is due--> flushing --done--> committing or polling
//	committing --answered--> polling
//	polling, committing --Stop--> closing --left--> closed
type appState uint8

const (
	appIdle appState = iota
	appPolling
	appProcessing
	appCommitting
	appClosing
	appClosed
	appFlushing
)

// position says how far a partition's position is known.
//
//	none --OffsetFetch--> valid, validating or resetting
//	resetting --ListOffsets--> valid
//	valid --new leader epoch--> validating --OffsetForLeaderEpoch--> valid
//	valid --out of range--> resetting
type positionState uint8

const (
	positionNone positionState = iota
	positionResetting
	positionValidating
	positionValid
)

// noBroker stands for none.
const noBroker int32 = -1

// readPartition is the consumer's side of one partition.
type readPartition struct {
	topic    int32 // place in the configuration
	number   int32
	assigned bool

	state        positionState
	reason       PositionReason // of a reset
	position     int64          // of the next record to hand out
	epoch        int32          // of the last record handed out; -1
	leaderEpoch  int32          // for which the position is valid
	asking       uint64         // the question about the position that is in flight; 0 is none
	retryAt      clock.Instant
	outOfRangeAt int64 // the last position that was out of range
	rereads      int32 // how often that position was out of range again
	replica      int32 // preferred read replica; -1
	replicaUntil clock.Instant
	redirects    int32 // responses in a row that named a preferred read replica
	buffered     bool  // a completed fetch waits
	revoking     bool  // it goes once its position is committed
	restoring    bool  // it is not fetched before its state store is complete

	committed int64 // the offset at which it began, or that was last committed
	pipelined int64 // the offset of the last automatic commit that was due
	// poll is the last one that has returned records of it, and the others are its position before that poll.
	poll            uint64
	beforePoll      int64
	epochBeforePoll int32
	flushedEpoch    int32
	flushed         int64         // the position at the last flush
	redispatchAt    clock.Instant // see Consumer.redispatch; 0 is none
	afterUpdate     int64         // it is not fetched before that metadata update
}

func newReadPartition(topic, number int32, assigned bool) readPartition {
	return readPartition{topic: topic, number: number, assigned: assigned, epoch: -1, leaderEpoch: -1, replica: -1}
}

// Consumer is a KafkaConsumer and the application that polls it.
type Consumer struct {
	cfg      ConsumerConfig
	settings *clientconfig.Consumer
	rules    *consumerRules
	observer ConsumerObserver
	net      network
	meta     metadata

	app           appState
	until         clock.Instant // of processing
	perRecord     time.Duration // the processing time from which until was computed
	store         *stateStore   // nil without state
	flusher       *flusher      // nil if the application buffers nothing
	unfinished    []Origin      // kept only for a WorkObserver
	lastPoll      clock.Instant
	polls         uint64
	restart       fetcherRestart
	partitions    []readPartition // by topic, then number
	first         []int           // of each topic in partitions
	taken         int             // partitions there were when assignAll took them
	chosen        bool            // a stateStore or a mirror chooses its partitions
	known         int             // partitions that there are by the last metadata
	settled       bool            // every assigned partition has a valid position, and none waits
	unsettled     []int32         // places of those that maintainPositions may ask about
	metaSeen      int64
	leadersSeen   int64
	placedAs      int64 // for which metadata version the nodes know their partitions
	nodes         []fetchNode
	nodeStates    []nodeState // of nodes
	bulk          bulkReading
	completed     []completedFetch
	spareFetches  [][]edge.Slice // memory of completed fetches
	turn          int            // rotates partitions in fetches
	group         membership
	commit        commitState
	share         sharing                              // instead of positions and commits, of a member of a share group
	output        *Producer                            // of a copier
	needsSizes    bool                                 // its application copies records
	blocked       bool                                 // a mirror's task is in send(), and does not poll
	commitsCopies bool                                 // a copier without transactions is in commitSync
	extraWork     time.Duration                        // of the slow records of this poll
	phased        struct{ heartbeat, autoCommit bool } // the timers that have had their first period
	shutdown      bool
	stopped       bool // fatal
	outOfRange    bool // see StoppedOutOfRange
	stoppedAtRead bool // see StoppedAtFailedRead
	// crash is why the process ends once the consumer is closed; whoever looks after it
	// starts it again.
	crash string

	reader   record.Reader
	scratch  record.Scratch
	payload  payloadReader
	intended []Due
	keys     []Key
	delivery Delivery // the run that is being handed out
	// withholding: it is of an aborted transaction, and the application is not given it.
	withholding bool
	skipping    bool   // the application could not read it
	stumbled    string // what a poll has stopped at, which the next one will throw
	advanced    bool   // a poll has moved a position over what no application sees
	request     wire.FetchRequest
	response    wire.FetchResponse
	stats       ConsumerStats
}

// NewConsumer returns a consumer.
func NewConsumer(cfg ConsumerConfig) *Consumer {
	c := &Consumer{cfg: cfg, observer: cfg.Observer, metaSeen: -1, leadersSeen: -1}
	c.settings = &c.cfg.Settings
	c.net = newNetwork(&c.cfg.Identity, &c.settings.Common, c)
	c.rules = &c.net.rules.consumer
	c.net.separates = c.rules.separatesFetches
	var names []string
	for i := range cfg.Topics {
		names = append(names, cfg.Topics[i].Name)
	}
	c.meta = newMetadata(&c.net, cfg.Bootstrap, names)
	c.meta.places = !cfg.Assign && !c.inConsumerGroup()
	c.first = make([]int, len(names)+1)
	c.group = newMembership()
	c.share.limited = noBroker
	c.flusher = newFlusher(&c.cfg)
	if cfg.State != nil {
		c.store = newStateStore(&c.cfg)
	}
	return c
}

// Closed tells whether the consumer has been closed, or gave up.
func (c *Consumer) Closed() bool { return c.app == appClosed }

// Brokers returns the host names of those that the consumer could ask for metadata: what
// the last answer listed, or bootstrap.servers.
func (c *Consumer) Brokers() (hosts []string) { return c.meta.hosts() }

// KeptUntil is until when the coordinator keeps the member that owns the consumer's
// partitions, though it may hear nothing more of it. The consumer may have joined again
// since, as another member. A coordinator that was elected in the meantime has heard nothing
// of what another has answered since: for it the session began with its election.
func (c *Consumer) KeptUntil(coordinator int32, elected clock.Instant) clock.Instant {
	kept := c.group.keptAt
	if coordinator != c.group.keptBy {
		kept = min(kept, elected)
	}
	until := kept.Add(millis(c.settings.SessionTimeoutMillis))
	if by := c.group.reconciliation.revokeBy; by > 0 {
		until = min(until, by)
	}
	return until
}

// LastKept returns the member that owns the consumer's partitions, and when it sent the last request that renewed its session.
func (c *Consumer) LastKept() (memberID string, sent clock.Instant) {
	return c.group.keptID, c.group.keptAt
}

// MayFenceItself tells whether the consumer has given up a JoinGroup in which it named no
// member id. If that arrives after a later one, over a connection that was cut off, it
// comes from another process of its group.instance.id for all that the coordinator knows.
// The same is true of a name from a coordinator that had been replaced already, and that
// its successor has never heard of.
func (c *Consumer) MayFenceItself() bool {
	g := &c.group
	return g.overtaken || g.memberID != g.keptID && g.namedBy != g.coordinator
}

// Position returns the offset of the next record that the consumer is to be given of a partition, or -1 if it does
// not have the partition, or does not know yet where to go on.
func (c *Consumer) Position(of TopicPartition) int64 {
	if p := c.find(of); p != nil && p.assigned && p.state == positionValid {
		return p.position
	}
	return -1
}

// Redirects returns how often in a row the leader of a partition has named a replica to read from, without a response of that replica.
func (c *Consumer) Redirects(of TopicPartition) int32 {
	if p := c.find(of); p != nil && p.assigned {
		return p.redirects
	}
	return 0
}

// Stats returns the counts so far.
func (c *Consumer) Stats() ConsumerStats {
	s := c.stats
	for i := range c.partitions {
		if c.partitions[i].assigned {
			s.Assigned++
		}
	}
	return s
}

// Step consumes one event.
func (c *Consumer) Step(ev *edge.Event, out *edge.Effects) {
	if c.store != nil {
		c.stepWithState(ev, out)
	} else {
		c.step(ev, out)
	}
}

func (c *Consumer) step(ev *edge.Event, out *edge.Effects) {
	c.shutdown = c.shutdown || ev.Kind == edge.EventShutdown
	c.net.begin(ev, out)
	if c.net.now < c.cfg.StartsAt && !c.shutdown {
		out.Wake = c.cfg.StartsAt
		return
	}
	if c.app != appClosed {
		c.meta.maintain()
		c.followMetadata()
		c.run()
	}
	if c.app != appClosed {
		if c.rules.commitsInBackground && c.app != appIdle && c.app != appClosing && !c.inShareGroup() {
			c.autoCommit()
		}
		c.beat()
		if c.inShareGroup() {
			c.shareRequests()
		}
		c.meta.maintain()
	}
	if c.app == appClosed {
		out.Halt = cmp.Or(out.Halt, c.crash)
	}
	if c.shutdown && c.app == appClosed {
		out.Stopped = true
	}
	out.Wake = c.net.timers.Next()
}

func (c *Consumer) due(id timer.ID) {
	switch id.Kind {
	case timerHeartbeat, timerSession:
		// In a consumer group each step sees to it. Without a heartbeat now, the next poll sends one.
		if !c.inConsumerGroup() && (c.rules.heartbeatsInBackground || c.polling() && !c.restarting()) {
			c.heartbeat()
		}
	case timerPollInterval:
		if c.rules.leavesWhenPollIsLate {
			c.pollInterval()
		}
	case timerProbingRebalance:
		c.group.rejoin = true
	case timerEnds:
		c.askEnds()
	case timerRedispatch:
		c.redispatchDue()
	}
}

func (c *Consumer) set(kind uint8, at clock.Instant) {
	c.net.timers.Set(timer.ID{Owner: ownerClient, Kind: kind}, at)
}

func (c *Consumer) waits(kind uint8) bool {
	_, ok := c.net.timers.Pending(timer.ID{Owner: ownerClient, Kind: kind})
	return ok
}

func (c *Consumer) waitRetry(kind uint8, attempts int32) {
	c.set(kind, c.net.now.Add(c.net.retryBackoff(attempts)))
}

// period returns the next period of a timer, and notes in phased that it has had its first.
func (c *Consumer) period(phased *bool, periodMillis int64) time.Duration {
	if *phased {
		return millis(periodMillis)
	}
	*phased = true
	return c.net.firstPeriod(millis(periodMillis))
}

// poll is KafkaConsumer.poll: it returns false while there is nothing to hand
// out. A member without a coordinator, or on its way into the group, reads on where its
// positions hold, and asks for no others.
func (c *Consumer) poll() bool {
	c.lastPoll = c.net.now
	if c.inShareGroup() {
		return c.pollShare()
	}
	if c.restarting() {
		return false
	}
	c.polls++
	member := true
	switch {
	case c.cfg.Assign:
		c.assignAll()
	case c.inConsumerGroup():
		c.pollConsumerGroup()
	default:
		c.hear()
		member = c.pollGroup()
	}
	c.followLeaders()
	if member {
		c.maintainPositions()
	}
	if c.pendingRevocation() || c.restarting() || c.heldByCoordinator() {
		return false
	}
	c.advanced = false
	c.extraWork = 0
	records := c.collect()
	if records > 0 && c.failsAfterEachRecord() {
		c.rules.coordinatorFailed(c)
	}
	c.net.limits.LargestPoll = max(c.net.limits.LargestPoll, records)
	if int64(records) >= c.settings.MaxPollRecords {
		c.net.met(LimitPollRecords)
	}
	// The next fetches leave before the application works on this one.
	c.sendFetches()
	if c.stumbled != "" && records == 0 {
		c.crash = c.stumbled
		return true
	}
	if records == 0 && !c.advanced {
		return false
	}
	if c.flusher != nil {
		c.flusher.buffer(&c.net, records)
	}
	c.app = appProcessing
	c.perRecord = c.cfg.ProcessingTime
	c.until = c.net.now.Add(c.cfg.ProcessingTime*durationOf(records) + c.extraWork)
	if c.cfg.BulkPause > 0 {
		c.until = c.until.Add(c.bulk.nextPause(c.cfg.BulkPause))
	}
	return true
}

// followMetadata makes partitions known.
func (c *Consumer) followMetadata() {
	if c.metaSeen != c.meta.version {
		c.metaSeen = c.meta.version
		c.followTopics()
		c.growPartitions()
	}
}

// followLeaders has positions validated when their leader has changed (KIP-320). A poll
// does so after it has committed: until then they are as valid as they were.
func (c *Consumer) followLeaders() {
	if c.leadersSeen == c.meta.version {
		return
	}
	c.leadersSeen = c.meta.version
	for i := range c.partitions {
		p := &c.partitions[i]
		m := c.meta.partition(int(p.topic), p.number)
		if m.leader < 0 || m.epoch <= p.leaderEpoch || p.state != positionValid {
			continue
		}
		p.leaderEpoch, p.replica = m.epoch, -1
		if p.epoch >= 0 && c.rules.validatesPositions {
			p.state, c.settled = positionValidating, false
		}
	}
}

// growPartitions keeps the table sorted by topic and number when topics appear
// or grow; what points into it is moved along.
func (c *Consumer) growPartitions() {
	total, hasGrown := 0, false
	for i := range c.meta.topics {
		total += len(c.meta.topics[i].partitions)
		hasGrown = hasGrown || len(c.meta.topics[i].partitions) > c.first[i+1]-c.first[i]
	}
	if total != c.known && !c.cfg.Assign { // a topic that is deleted counts, too
		c.group.grown = c.group.generation >= 0
	}
	c.known = total
	if !hasGrown { // the total cannot tell, because a deleted topic has shrunk
		return
	}
	old, oldFirst := c.partitions, append([]int(nil), c.first...)
	c.partitions = make([]readPartition, 0, total)
	for t := range c.meta.topics {
		c.first[t] = len(c.partitions)
		had := old[oldFirst[t]:oldFirst[t+1]]
		c.partitions = append(c.partitions, had...)
		for k := len(had); k < len(c.meta.topics[t].partitions); k++ {
			c.partitions = append(c.partitions, newReadPartition(int32(t), int32(k), false))
		}
	}
	c.first[len(c.meta.topics)] = len(c.partitions)
	c.placedAs = neverPlaced
	c.sessionsForget()
}

func (c *Consumer) partition(topic int, number int32) *readPartition {
	if topic < 0 || number < 0 || int(number) >= c.first[topic+1]-c.first[topic] {
		return nil
	}
	return &c.partitions[c.first[topic]+int(number)]
}

// public names a partition as observers know it.
func (c *Consumer) public(p *readPartition) TopicPartition {
	return TopicPartition{c.cfg.Topics[p.topic].Index, p.number}
}

// assignAll takes all partitions, without a group.
func (c *Consumer) assignAll() {
	if c.taken == len(c.partitions) || c.chosen {
		return
	}
	c.taken = len(c.partitions)
	var added []TopicPartition
	for i := range c.partitions {
		if p := &c.partitions[i]; !p.assigned {
			c.begin(p)
			added = append(added, c.public(p))
		}
	}
	if len(added) > 0 {
		c.observer.Assigned(c.cfg.Index, -1, "", added)
	}
}

// begin makes a partition the consumer's, with no position yet.
func (c *Consumer) begin(p *readPartition) {
	*p = newReadPartition(p.topic, p.number, true)
	p.restoring = c.store != nil
	if c.inShareGroup() {
		p.state = positionValid // the leader knows what comes next
	}
	c.settled, c.placedAs = false, neverPlaced
}

// end takes a partition away, with what was fetched of it.
func (c *Consumer) end(p *readPartition) {
	p.assigned, p.state, p.buffered = false, positionNone, false
	c.placedAs = neverPlaced
	c.discard(p)
}

// fatal stops the application with an error.
func (c *Consumer) fatal(code int16, reason string) {
	if !c.stopped {
		c.stopped = true
		c.observer.Stopped(c.cfg.Index, code, reason)
		c.net.throw("poll", reason)
		c.crash = cmp.Or(c.crash, c.net.exit)
	}
}
