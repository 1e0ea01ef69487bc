package recorder

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/group"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// coordinatorOf returns a group's coordinator, and the failure that keeps it from working.
func (d *diagnosis) coordinatorOf(name string) (leader, Wait) {
	key, exists := d.coordinatorKey(meta.OffsetsTopic, name)
	if !exists {
		return leader{host: NoHost}, first(d.quorum, waitOn(NoOffsetsTopic, NoHost)).via(ViaCoordinator)
	}
	l, w := d.failure(key, true)
	if !w.found() && d.loads(l) {
		w = d.ofLoading(l)
	}
	return l, w.via(ViaCoordinator)
}

// loads reports whether the leader of a partition of __consumer_offsets is still loading its groups.
func (d *diagnosis) loads(l leader) bool {
	if l.Partition == nil {
		return false
	}
	groups := d.Hosts[l.host].process.Groups()
	return groups.IsLoading() && slices.Contains(groups.Shards(), group.Shard{Partition: l.Key().Index, State: coordinator.Loading})
}

// ofLoading returns what a new coordinator waits for. It can load only what its followers have confirmed.
func (d *diagnosis) ofLoading(l leader) Wait {
	return first(d.delay(l, true), waitOn(CoordinatorLoading, l.host))
}

func (d *diagnosis) coordinatorMissing(name string) bool {
	l, _ := d.coordinatorOf(name)
	return l.Partition == nil || d.loads(l)
}

// ofCoordinatorCall returns what a member's request to its coordinator waits for.
func (d *diagnosis) ofCoordinatorCall(g *history.Group, id netsim.HostID, c *client.Consumer) Wait {
	l, w := d.coordinatorOf(g.Name)
	own := c.CoordinatorWait(d.now)
	if w = first(w, d.unreachable(id, l), d.ofStaleMetadata(id, own, l, c), d.ofClient(id, own)); w.found() {
		return w.via(ViaCoordinator)
	}
	if broker := d.hostOf(own.Broker); own.State == client.WaitResponse && broker != l.host && broker != NoHost && d.heartbeats(broker).found() {
		return waitOn(RequestTimeout, broker).via(ViaCoordinator)
	}
	return d.delay(l, true).via(ViaCoordinator)
}

// ofGroup returns why some partitions of a group have no owner.
func (d *diagnosis) ofGroup(g *history.Group) sample {
	rec := &d.Groups[g.Number]
	if rec.sampled != d.now {
		rec.sampled, rec.wait = d.now, d.diagnoseGroup(g)
		d.work += 1 + len(g.Members)/4
	}
	return rec.wait
}

// The reasons why a group is not stable, from the one that explains most to the one that explains least.
const (
	rankCoordinator = iota
	rankLost
	rankLate
	rankBusy
	rankStale
	rankUnaware
	rankJoining
	rankDown
	rankNone
)

func (d *diagnosis) diagnoseGroup(g *history.Group) sample {
	best, rank := sample{Wait: Unexplained, client: NoHost}, rankNone
	for _, reader := range g.Members {
		id := d.cluster.Consumers[reader]
		if w, r := d.ofMember(g, reader); r < rank && (r != rankDown || !d.cluster.Hosts[id].Spare) {
			best, rank = sample{Wait: w, client: id}, r
		}
	}
	if _, w := d.coordinatorOf(g.Name); w.found() && rank != rankDown {
		best.Wait = w
	} else if rank >= rankStale {
		best.Wait = first(d.ofCrash(g), best.Wait)
	}
	return best
}

// crashAftermath is how long after its restart a member's return still makes its group rebalance.
const crashAftermath = plan.RestartAfterExit + 10*time.Second

// ofCrash returns the member whose application has just crashed, which is why its group rebalances.
func (d *diagnosis) ofCrash(g *history.Group) Wait {
	for _, reader := range g.Members {
		id := d.cluster.Consumers[reader]
		if e, found := d.Hosts[id].Last(d.now, Halted, Killed, Stopped); found && e.Kind == Halted && d.now.Sub(e.At) < crashAftermath {
			return waitOn(ClientDown, id)
		}
	}
	return Unexplained
}

// ofMember returns how a member holds up its group.
func (d *diagnosis) ofMember(g *history.Group, reader int32) (Wait, int) {
	id, c := d.cluster.Consumers[reader], d.cluster.Consumer(reader)
	if h := &d.Hosts[id]; h.formerMember != "" && !d.isMember(g, h.formerMember) {
		h.formerMember = ""
	}
	switch {
	case d.Hosts[id].formerMember != "":
		return waitOn(MemberLost, id), rankLost
	case c == nil:
		return waitOn(ClientDown, id), rankDown
	case d.Hosts[id].state == sim.Paused:
		return d.ofSilentMember(g, reader, waitOn(ClientDown, id))
	}
	switch app := c.ApplicationWait(d.now); app.State {
	case client.WaitClosed:
		return waitOn(GroupStopped, id), rankDown
	case client.WaitChangelog:
		if w := d.ofChangelog(id); blocks(w) {
			return w, rankBusy
		}
	case client.WaitHung:
		return waitOn(Hung, id), rankBusy
	case client.WaitProcessing:
		if c.PollsLate() {
			return waitOn(PollLate, id), rankLate
		}
		if c.PollWork() >= longPoll {
			return waitOn(MemberBusy, id), rankBusy
		}
	case client.WaitCommit:
		if p := client.ProducerOf(d.cluster.World.Machine(id)); p != nil {
			if w := d.ofProducer(id, p); w.found() && !w.Reason.Routine() {
				return w, rankBusy
			}
		}
	}
	if w := d.ofCoordinatorCall(g, id, c); w.Reason == Cut {
		return d.ofSilentMember(g, reader, w)
	} else if w.found() && !w.Reason.Routine() {
		return w, rankBusy
	}
	if c.Joining() {
		return waitOn(GroupForming, id), rankJoining
	}
	if c.MissesPartitions(d.partitionCount) {
		return waitOn(UnknownPartition, id), rankStale
	}
	if d.lacksTopic(g, id) {
		return waitOn(Unassigned, id), rankStale
	}
	return waitOn(Rebalancing, id), rankUnaware
}

// lacksTopic reports whether a stable group has assigned nothing of a topic to which a member subscribes, and another does not.
func (d *diagnosis) lacksTopic(g *history.Group, id netsim.HostID) bool {
	entries := d.cluster.Plan.Workload.Consumers
	own := lists.Filter(entries[d.cluster.Hosts[id].Entry].Topics, func(topic string) bool {
		return slices.ContainsFunc(entries, func(c spec.Consumer) bool { return c.Group == g.Name && !slices.Contains(c.Topics, topic) })
	})
	if len(own) == 0 || d.coordinatorMissing(g.Name) {
		return false
	}
	l, _ := d.coordinatorOf(g.Name)
	view, _ := d.Hosts[l.host].process.Groups().Group(g.Name)
	owners, _ := view.Owners() // our own clients have written the assignment
	return view.State == group.Stable.String() && slices.ContainsFunc(own, func(topic string) bool {
		return d.partitionCount(topic) > 0 && !slices.ContainsFunc(owners, func(o group.Owner) bool { return o.Topic == topic })
	})
}

// longPoll is the work for one poll from which a rebalance noticeably waits for it.
const longPoll = 250 * time.Millisecond

func (d *diagnosis) partitionCount(topic string) int {
	if t := d.image.Topic(topic); t != nil {
		return len(t.Partitions)
	}
	return 0
}

// ofSilentMember is the wait for a member whose heartbeats do not arrive. Once its session is over it holds up no other.
func (d *diagnosis) ofSilentMember(g *history.Group, reader int32, why Wait) (Wait, int) {
	if len(g.Members) > 1 && d.isMember(g, d.cluster.Consumer(reader).MemberID()) {
		if _, w := d.coordinatorOf(g.Name); w.found() && d.coordinatorMissing(g.Name) { // its successor starts the session again
			return w, rankLost
		}
		return waitBetween(MemberLost, d.cluster.Consumers[reader], why.Peer).because(why.Fault), rankLost
	}
	return why, rankDown
}

// isMember reports whether a group's coordinator has a member. While there is no coordinator, it may.
func (d *diagnosis) isMember(g *history.Group, id string) bool {
	if d.coordinatorMissing(g.Name) {
		return true
	}
	rec := &d.Groups[g.Number]
	if rec.listed != d.now {
		l, _ := d.coordinatorOf(g.Name)
		view, _ := d.Hosts[l.host].process.Groups().Group(g.Name)
		rec.listed, rec.members = d.now, view.Members
		d.work += len(view.Members)
	}
	return slices.ContainsFunc(rec.members, func(m group.MemberView) bool { return m.ID == id })
}

// ofProducer returns what a transactional producer waits for: its oldest batch, or its coordinator.
func (d *diagnosis) ofProducer(id netsim.HostID, p *client.Producer) Wait {
	d.beginProducer(id, p)
	x := &d.producer
	if x.batches = p.AppendWaits(x.batches[:0], d.now); len(x.batches) > 0 {
		oldest := slices.MinFunc(x.batches, func(a, b client.BatchWait) int { return int(a.Due - b.Due) })
		return d.ofBatch(&oldest)
	}
	if _, open := p.Open(); open {
		return Unexplained
	}
	return d.ofTransactionCall()
}

// ofChangelog returns what a member's writes to its changelog wait for.
func (d *diagnosis) ofChangelog(id netsim.HostID) Wait {
	p := client.ChangelogProducerOf(d.cluster.World.Machine(id))
	if p.Decided() {
		return d.ofMetadata(id, p.MetadataWait(d.now)).via(ViaChangelog)
	}
	return d.ofProducer(id, p).via(ViaChangelog)
}

// ofFetch returns why a group does not get the acknowledged records of a partition.
func (d *diagnosis) ofFetch(g *history.Group, at lin.Partition) sample {
	seen, key := g.Partition(at), d.keyOf(at.Topic, at.Index)
	reader, killed, owned := seen.Owner()
	l, failure := d.leaderOf(key)
	if !owned || killed || d.cluster.Consumer(reader) == nil {
		s := d.ofGroup(g)
		s.Wait = first(failure, s.Wait)
		return s
	}
	id, c := d.cluster.Consumers[reader], d.cluster.Consumer(reader)
	s := sample{client: id}
	if s.Wait = d.ofApplicationOf(g, reader); s.found() && s.Reason != Processing && !s.Reason.Routine() {
		return s
	}
	// An application that works on other partitions is to blame only if this one could have been delivered.
	partition := client.TopicPartition{Topic: at.Topic, Partition: at.Index}
	own := c.PartitionWait(d.now, partition)
	if own.State == client.WaitRestore {
		changelog := log.Partition{Topic: d.cluster.History.Readers[reader].Consumer.Changelog(), Index: at.Index}
		if _, w := d.leaderOf(changelog); w.found() {
			return sample{Wait: w.via(ViaChangelog), client: id}
		}
	}
	if own.State == client.WaitPoll {
		if !s.found() { // a poll returns nothing while partitions are being revoked
			s.Wait = d.ofGroup(g).Wait
		}
		return s
	}
	if l.Partition != nil && !g.Share {
		failure = d.ofUnreadable(g, l, max(seen.Position(), c.ReadPosition(partition))) // it may have passed markers
	}
	if !blocks(failure) && c.AwaitsRefresh(partition) {
		failure = waitOn(MetadataRefresh, NoHost)
	}
	w := first(failure, d.ofConsumer(g, id, c, own, l))
	w = d.orRemoteRead(w, key, d.readFrom(own, l), max(seen.Position(), c.ReadPosition(partition)))
	if !s.found() || blocks(w) && w.Reason != StoreRead { // a consumer fetches ahead while its application works
		s.Wait = w
	}
	if s.Via&ViaTransaction != 0 && d.transactions[key].host != NoHost {
		s.client = d.transactions[key].host // the wait is that of the transaction's producer
	}
	return s
}

// blocks reports whether a wait lasts however fast the application is.
func blocks(w Wait) bool {
	return w.found() && !w.Reason.Routine() && w.Reason != SocketBuffer && w.Reason != FlowLimit && w.Reason != MemberBusy
}

// ofApplicationOf returns what keeps a member's application from polling.
func (d *diagnosis) ofApplicationOf(g *history.Group, reader int32) Wait {
	id, c := d.cluster.Consumers[reader], d.cluster.Consumer(reader)
	if w := d.stopped(id); w.Reason == ClientDown {
		if w, rank := d.ofSilentMember(g, reader, w); rank == rankLost {
			return w
		}
		return d.ofGroup(g).Wait
	} else if w = first(w, d.ofClientThread(id)); w.found() {
		return w
	}
	switch c.ApplicationWait(d.now).State {
	case client.WaitClosed:
		return waitOn(GroupStopped, id)
	case client.WaitChangelog:
		return d.ofChangelog(id)
	case client.WaitHung:
		return waitOn(Hung, id)
	case client.WaitProcessing:
		if c.PollsLate() {
			return waitOn(PollLate, id)
		}
		return waitOn(Processing, id)
	case client.WaitCommit:
		if p := client.ProducerOf(d.cluster.World.Machine(id)); p != nil {
			return first(d.ofProducer(id, p), d.ofCoordinatorCall(g, id, c))
		}
		w := d.ofCoordinatorCall(g, id, c)
		if c.CoordinatorWait(d.now).State == client.WaitNothing && (!w.found() || w.Reason.Routine()) { // its commit is not in flight
			return waitOn(RetryBackoff, NoHost).via(ViaCoordinator)
		}
		return w
	}
	return Unexplained
}

// ofUnreadable returns why a leader does not show the record at a position yet.
func (d *diagnosis) ofUnreadable(g *history.Group, l leader, position int64) Wait {
	stable := l.Log().LastStableOffset()
	if l.HighWatermark() > position && (!g.ReadCommitted || stable > position) {
		return Unexplained
	}
	if _, w := d.failure(l.Key(), true); w.found() || l.HighWatermark() <= position {
		return first(w, d.delay(l, true))
	}
	return d.ofTransaction(l, stable)
}

// openTransaction is the transaction that begins at an offset.
type openTransaction struct {
	offset   int64
	host     netsim.HostID
	producer *client.Producer // the process that began it; nil if it has been replaced
}

// ofTransaction returns why the transaction at a leader's last stable offset is still open.
func (d *diagnosis) ofTransaction(l leader, stable int64) Wait {
	t, known := d.transactions[l.Key()]
	if !known || t.offset != stable {
		t = d.transactionAt(l, stable)
		d.transactions[l.Key()] = t
	}
	if t.host == NoHost {
		return d.delay(l, true).via(ViaTransaction) // its marker is being replicated
	}
	p := client.ProducerOf(d.cluster.World.Machine(t.host))
	id, _ := t.producer.Identity()
	if p != t.producer || !d.runs(t.host) {
		if w := d.ofTransactionCoordinator(NoHost, id); w.found() && !w.Reason.Routine() {
			return w.via(ViaTransaction)
		}
		return waitOn(TransactionAbandoned, t.host)
	}
	w := d.ofProducer(t.host, p)
	_, open := p.Open()
	switch {
	case w.Reason == Cut && w.Node == t.host:
		return waitBetween(TransactionAbandoned, t.host, w.Peer).because(w.Fault)
	case !w.found(), open && w.Reason.Routine():
		return waitOn(TransactionOpen, t.host)
	}
	return w.via(ViaTransaction)
}

func (d *diagnosis) transactionAt(l leader, offset int64) openTransaction {
	t, producers := openTransaction{offset: offset, host: NoHost}, l.Log().Producers()
	d.work += len(producers) / 8
	i := slices.IndexFunc(producers, func(p log.Producer) bool { return p.TxnStart >= 0 && p.TxnStart <= offset })
	if i < 0 {
		return t
	}
	c := d.cluster
	for number, host := range slices.Concat(c.Producers, c.Consumers) {
		if p := c.Producer(number); p != nil {
			if _, id := p.Identity(); id == producers[i].ID {
				t.host, t.producer = host, p
			}
		}
	}
	return t
}

// parkedMin is how long a fetch must have been at a broker that has records for it to count as waiting for more.
const parkedMin = time.Millisecond

// ofConsumer returns what a member that polls waits for, although the leader has records for it.
func (d *diagnosis) ofConsumer(g *history.Group, id netsim.HostID, c *client.Consumer, own client.Wait, l leader) Wait {
	switch {
	case own.State == client.WaitGroup:
		return d.ofGroup(g).Wait
	case own.State == client.WaitRestore:
		return waitOn(Restoring, id)
	case own.State == client.WaitOffsets, own.State == client.WaitNothing && c.CoordinatorWait(d.now).State == client.WaitMetadata:
		// Without its coordinator a member neither finds nor validates positions.
		if c.Joining() {
			return d.ofGroup(g).Wait
		}
		return d.ofCoordinatorCall(g, id, c)
	}
	from := d.hostOf(own.Broker)
	if from != l.host && from != NoHost && d.failed(from) && d.image.Active(own.Broker) && d.cluster.Plan.Workload.Consumers[d.cluster.Hosts[id].Entry].Racks {
		return first(d.quorum, waitOn(ReadReplicaUnfenced, from))
	}
	if w := d.unreachable(id, l); w.found() && (from == l.host || from == NoHost || d.replica(from, l.key()) == nil || d.heartbeats(from).found()) {
		if silent, rank := d.ofMember(g, d.cluster.Hosts[id].Number); rank == rankLost {
			return silent
		}
		return w
	}
	if own.State == client.WaitNothing { // it validates its position first, with new metadata
		return first(d.ofMetadata(id, c.MetadataWait(d.now)), d.lookup(id))
	}
	if w := first(d.ofStaleMetadata(id, own, l, c), d.ofClient(id, own)); w.found() || own.State != client.WaitResponse || from == NoHost {
		return w
	}
	if from != l.host && l.Partition != nil { // a follower in the consumer's rack (KIP-392), or a leader that does not know of its successor
		return first(d.unsent(from, l.host, kmsg.Fetch), d.ofFollower(from, l))
	}
	if g.Share {
		return first(d.ofShareState(), d.overloaded(from))
	}
	if w := d.overloaded(from); w.found() || d.now.Sub(own.Since) < parkedMin {
		return w
	}
	return waitOn(FetchWait, from)
}

// ofShareState returns the failure or the overload of a share coordinator. A share fetch carries acknowledgements for any of the
// member's partitions, and gets its response when their coordinators have stored them.
func (d *diagnosis) ofShareState() Wait {
	if t := d.image.Topic(meta.ShareStateTopic); t != nil {
		d.sampler.scans += 4 * len(t.Partitions)
		for i := range t.Partitions {
			l, w := d.failure(log.Partition{Topic: meta.ShareStateTopic, Index: int32(i)}, true)
			if w = first(w, d.delay(l, true)); w.found() && !w.Reason.Routine() && (l.Partition == nil || l.Log().AppendEnd() > 0) {
				return w.via(ViaShareCoordinator)
			}
		}
	}
	return Unexplained
}

func (l leader) key() log.Partition {
	if l.Partition == nil {
		return log.Partition{}
	}
	return l.Key()
}
