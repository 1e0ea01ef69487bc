package controller

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
)

// pendingMax bounds the requests that wait for a commit. A controller that
// cannot reach a majority must not collect them without end; the next one gets
// REQUEST_TIMED_OUT, which clients retry.
const pendingMax = 4096

// active is what the active controller has and loses with its leadership.
//
// Requests are decided on head, the image with all that has been proposed,
// committed or not. The answer waits until the offset that it depends on has
// been applied, so that nobody learns of a decision that could be lost.
type active struct {
	term       int32
	head       *meta.Image
	nextOffset int64
	proposed   []speculation // in the order of their offsets
	pending    []pendingResponse
	sessions   sessions
	ticked     clock.Instant // when the node last showed that it runs; see stoodStill

	// votersOffset is that of a change of the voters until it is applied, and then 0; confirmationOffset follows it. See confirmVoters.
	votersOffset, confirmationOffset int64
	quorumChangedAt                  clock.Instant
	waiting                          []member // controllers whose id belongs to another directory
}

// speculation is the image that a proposed batch will lead to.
type speculation struct {
	offset int64
	image  *meta.Image
}

// pendingResponse waits until offset has been applied.
type pendingResponse struct {
	offset  int64
	to      asker
	request kmsg.Request
	resp    kmsg.Response
}

// change is one request, timer or broker's event in progress: it sees the
// effect of its own records, which all get the same offset.
type change struct {
	k       *Controller
	c       *step.Context
	session *security.Session // of who has asked; nil: nobody has
	image   *meta.Image
	offset  int64
	records []meta.Record
	// batch holds changes of different partitions that the image does not show
	// yet: previewing them one by one would copy a big topic for each.
	batch   []meta.Record
	inBatch map[partitionKey]struct{}

	mutator mutator
	// successor is the raft id of the voter that must take over, and then get the request; 0 is none.
	successor uint64
}

type partitionKey struct {
	topic meta.TopicID
	index int32
}

// later adds a partition's change with the next flush.
func (t *change) later(r *meta.PartitionChangeRecord) {
	t.batch = append(t.batch, r)
	if t.inBatch == nil {
		t.inBatch = make(map[partitionKey]struct{})
	}
	t.inBatch[partitionKey{r.TopicID, r.PartitionID}] = struct{}{}
}

// see makes the image show a partition's change, if there is one.
func (t *change) see(topic meta.TopicID, index int32) {
	if _, ok := t.inBatch[partitionKey{topic, index}]; ok {
		t.flush()
	}
}

func (t *change) flush() {
	batch := t.batch
	t.batch = nil
	clear(t.inBatch)
	t.add(batch...)
}

func (t *change) add(records ...meta.Record) {
	if len(records) == 0 {
		return
	}
	t.records = append(t.records, records...)
	t.image = t.image.Preview(records)
}

// activate makes this node the active controller: its first entry has been
// applied, hence everything that earlier controllers have committed.
func (k *Controller) activate(c *step.Context) {
	k.active = &active{term: int32(k.quorum.term), head: k.image, nextOffset: k.applied + 1, ticked: c.Now, quorumChangedAt: c.Now}
	if k.image.Quorum.IsDynamic() {
		k.active.votersOffset = k.applied // the leader before may not have confirmed its last change
	}
	if k.cfg.Broker.Bugs.Has(bugs.GiveProducerIDsAgain) {
		head := *k.image
		head.NextProducerID = max(0, head.NextProducerID-producerIDBlock)
		k.active.head = &head
	}
	c.Logf(edge.Info, "controller: active at term %d, offset %d", k.quorum.term, k.applied)
	k.activateSessions(c)
	k.armIdleTimer(c)
	k.startTask(c, timerBalance, clock.Span(k.cfg.Broker.LeaderImbalanceCheckIntervalSeconds, time.Second))
	k.startTask(c, timerUnclean, millis(k.cfg.Broker.UncleanElectionIntervalMillis))
	if k.cfg.Tokens.Secret != "" {
		k.setTimer(c, timerTokens, 0) // or none would be removed where controllers change often
	}
	t := k.begin(c)
	if k.image.ClusterID == "" {
		bootstrap(t)
	} else if k.image.ClusterID != k.cfg.ClusterID {
		k.halt(c, "controller: the metadata log belongs to cluster %q, this is %q", k.image.ClusterID, k.cfg.ClusterID)
		return
	}
	t.oneMinimum()
	t.maintainQuorum()
	k.propose(t)
}

func (k *Controller) followsKafka() bool { return k.cfg.Broker.Behavior.IsKafka() }

// startTask schedules the first run of a periodic task, one period after the activation. The
// first controller of a long-running cluster counts as having been active all along.
func (k *Controller) startTask(c *step.Context, kind uint8, period time.Duration) {
	if c.LongRunning() && k.image.ClusterID == "" {
		period = c.NextRun(step.Every(period)).Sub(c.Now)
	}
	k.setTimer(c, kind, period)
}

// resign ends the active state. What was proposed may or may not be committed
// by the next controller: those who asked have to find out there.
func (k *Controller) resign(c *step.Context) {
	a := k.active
	k.active = nil
	c.Logf(edge.Info, "controller: no longer active at term %d, %d requests were pending", a.term, len(a.pending))
	for i := range a.pending {
		p := &a.pending[i]
		k.notController(c, &p.to, p.request)
	}
	k.answerFetches(c, func(metadataFetch) bool { return true }) // they go to the next controller
	for _, kind := range []uint8{timerSession, timerBalance, timerUnclean, timerFetch, timerTokens, timerIdle} {
		k.cancelTimer(c, kind)
	}
}

func (k *Controller) begin(c *step.Context) *change {
	return &change{k: k, c: c, image: k.active.head, offset: k.active.nextOffset}
}

// propose hands the change's records to raft and moves head forward.
func (k *Controller) propose(t *change) {
	t.flush()
	if len(t.records) > 0 {
		k.proposeBatch(t)
	}
}

func (k *Controller) proposeBatch(t *change) {
	a := k.active
	if err := k.quorum.node.Propose(meta.AppendRecords(nil, t.records)); err != nil {
		// Only a leader proposes, and it has no limit of uncommitted bytes.
		panic(fmt.Sprintf("controller: leader of term %d cannot propose: %v", a.term, err))
	}
	a.head = t.image.At(t.offset, a.term)
	a.proposed = append(a.proposed, speculation{t.offset, a.head})
	a.nextOffset++
	k.sessionsChanged(t.c)
}

// speculated returns the image that was computed when the entry was proposed.
func (a *active) speculated(offset int64) *meta.Image {
	if a == nil || len(a.proposed) == 0 {
		return nil
	}
	s := a.proposed[0]
	if s.offset != offset {
		panic(fmt.Sprintf("controller: offset %d applied, %d was proposed", offset, s.offset))
	}
	a.proposed[0] = speculation{}
	a.proposed = a.proposed[1:]
	return s.image
}

// respond answers when all that has been proposed so far is applied: also an
// answer without records may be about head.
func (k *Controller) respond(c *step.Context, to *asker, req kmsg.Request, resp kmsg.Response) {
	a := k.active
	if last := a.nextOffset - 1; last > k.applied {
		a.pending = append(a.pending, pendingResponse{last, *to, req, resp})
		return
	}
	k.answer(c, to, resp)
}

// committed answers what has waited for the entries just applied.
func (k *Controller) committed(c *step.Context) {
	if k.active == nil {
		return
	}
	a := k.active
	n := 0
	for n < len(a.pending) && a.pending[n].offset <= k.applied {
		k.answer(c, &a.pending[n].to, a.pending[n].resp)
		n++
	}
	if n > 0 {
		a.pending = append(a.pending[:0], a.pending[n:]...)
	}
	k.answerFetches(c, func(f metadataFetch) bool { return f.last < k.applied })
}

// request handles one of Kafka's own requests.
func (k *Controller) request(c *step.Context, r *conn.Request) {
	k.perform(c, &asker{id: r.ID, session: r.Session, client: r.ClientID, peer: r.Peer}, r.Key, r.Version, r.Body)
}

// perform carries out a request that has come by itself or in an envelope.
func (k *Controller) perform(c *step.Context, to *asker, key, version int16, body []byte) {
	req := kmsg.RequestForKey(key)
	if req == nil || !handled(key) || version < 0 || version > req.MaxVersion() || len(body) > wire.StructureBytesMax(k.cfg.InFlightBytes) {
		k.unreadable(c, to)
		return
	}
	req.SetVersion(version)
	if err := wire.Read(req, body); err != nil {
		c.Logf(edge.Warn, "controller: request %d from %s: %v", key, to.peer, err)
		k.unreadable(c, to)
		return
	}
	switch {
	case k.active == nil || k.halted:
		k.notController(c, to, req)
		return
	case len(k.active.pending) >= pendingMax:
		k.answer(c, to, refuse(req, kerr.RequestTimedOut))
		return
	}
	t := k.begin(c)
	t.session, t.mutator = to.session, mutatorOf(to, req)
	resp, refused := t.authorize(req)
	if !refused {
		resp = t.join(operations[key](t, req), resp)
	}
	if t.successor != 0 {
		k.notController(c, to, req)
		k.transferLeadership(c, t.successor)
		return
	}
	k.throttle(c, to, t.mutator.wait, resp)
	k.propose(t)
	k.respond(c, to, req, resp)
	k.drive(c)
}

// operations are the handlers of what the active controller carries out, by API key.
var operations = [kmsg.MaxKey + 1]func(*change, kmsg.Request) kmsg.Response{
	kmsg.BrokerRegistration:         with((*change).registerBroker),
	kmsg.BrokerHeartbeat:            with((*change).heartbeat),
	kmsg.UnregisterBroker:           with((*change).unregisterBroker),
	kmsg.AlterPartition:             with((*change).alterPartition),
	kmsg.AllocateProducerIDs:        with((*change).allocateProducerIDs),
	kmsg.AssignReplicasToDirs:       with((*change).assignReplicasToDirs),
	kmsg.CreateTopics:               with((*change).createTopics),
	kmsg.DeleteTopics:               with((*change).deleteTopics),
	kmsg.CreatePartitions:           with((*change).createPartitions),
	kmsg.IncrementalAlterConfigs:    with((*change).incrementalAlterConfigs),
	kmsg.AlterConfigs:               with((*change).alterConfigs),
	kmsg.ElectLeaders:               with((*change).electLeaders),
	kmsg.AlterPartitionAssignments:  with((*change).alterReassignments),
	kmsg.ListPartitionReassignments: with((*change).listReassignments),
	kmsg.UpdateFeatures:             with((*change).updateFeatures),
	kmsg.DescribeQuorum:             with((*change).describeQuorum),
	kmsg.AddRaftVoter:               with((*change).addVoter),
	kmsg.RemoveRaftVoter:            with((*change).removeVoter),
	kmsg.CreateACLs:                 with((*change).createACLs),
	kmsg.DeleteACLs:                 with((*change).deleteACLs),
	kmsg.AlterUserSCRAMCredentials:  with((*change).alterUserScramCredentials),
	kmsg.AlterClientQuotas:          with((*change).alterClientQuotas),
	kmsg.CreateDelegationToken:      with((*change).createDelegationToken),
	kmsg.RenewDelegationToken:       with((*change).renewDelegationToken),
	kmsg.ExpireDelegationToken:      with((*change).expireDelegationToken),
}

// with hands a request to its handler as what it is.
func with[R kmsg.Request](handler func(*change, R) kmsg.Response) func(*change, kmsg.Request) kmsg.Response {
	return func(t *change, req kmsg.Request) kmsg.Response { return handler(t, req.(R)) }
}

func handled(key int16) bool { return key >= 0 && key <= kmsg.MaxKey && operations[key] != nil }
