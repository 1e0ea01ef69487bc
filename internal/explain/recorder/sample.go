package recorder

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/group"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// sampler decides when samples are taken, and holds the state of the current one.
type sampler struct {
	next, last clock.Instant
	jitter     uint32
	resumeAt   uint64 // the number of events from which the next sample is affordable
	second     clock.Instant
	uploadsAt  clock.Instant // of the last sampleUploads
	changed    bool          // the metadata or a process, since the last sample
	statesMax  int

	step    history.Span // that the current sample stands for
	scans   int
	waiting bool // something has waited for longWait
	batches []client.BatchWait
}

// Group is the recording of a consumer group.
type Group struct {
	Unstable   Track
	Partitions [][]GroupPartition // by topic; nil for those that it does not read
	States     []GroupState
	Truncated  bool // later states were dropped
	// Overtaken is the first time that retention deleted records which the group had not read; nil if it never did.
	Overtaken *Overtaken

	sampled clock.Instant
	wait    sample // of its partitions without an owner, when it was sampled
	listed  clock.Instant
	members []group.MemberView // that its coordinator had when they were listed
}

// GroupPartition is the recording of a group's reads from one partition.
type GroupPartition struct {
	Fetch Track
	// The age of the next unread record is estimated from how long the group takes to reach a marked offset.
	mark     int64
	markedAt clock.Instant // 0 while the group has caught up
	took     time.Duration // to reach the mark before
}

// Overtaken describes records that retention deleted before a group read them.
type Overtaken struct {
	At        clock.Instant
	Partition lin.Partition
	Behind    time.Duration // the age of its next record
}

// GroupState is a group's condition from an instant on.
type GroupState struct {
	At        clock.Instant
	Condition GroupCondition
}

// GroupCondition classifies a GroupState.
type GroupCondition uint8

// The conditions of a group.
const (
	GroupStable GroupCondition = iota
	GroupRebalancing
	GroupWithoutCoordinator
	GroupAbsent
)

// sampleBefore takes the samples that are due before an instant. Their times are irregular, or they would lock onto
// the period of a load.
func (r *Recorder) sampleBefore(next clock.Instant) {
	s := &r.sampler
	for s.next < next {
		now, events := s.next, r.cluster.World.Trace().Events()
		if events >= s.resumeAt || now.Sub(s.last) >= stepMax {
			work := r.sample(now)
			s.last, s.resumeAt = now, events+uint64(max(0, work-freeWork))*eventsPerWork
		}
		step := stepQuiet
		if s.waiting {
			step = stepWaiting
		}
		s.jitter += 0x9e3779b9 // 2^32 divided by the golden ratio
		s.next = now.Add(step/2 + step*time.Duration(s.jitter>>16)>>16)
		if end := r.lastPause.To - 1; end > now {
			s.next = min(s.next, end)
		}
	}
}

// sample observes everything that waits, and returns how much work that was.
func (r *Recorder) sample(now clock.Instant) (work int) {
	s, c := &r.sampler, r.cluster
	s.step, s.scans, s.waiting = history.Span{From: s.last, To: now}, 0, false
	r.waits.begin(now)
	for _, hosts := range [][]netsim.HostID{c.Producers, c.Consumers} {
		for _, id := range hosts {
			process := c.World.Machine(id)
			r.sampleProducer(id, client.ProducerOf(process))
			r.sampleProducer(id, client.ChangelogProducerOf(process))
		}
		s.scans += 4 * len(hosts)
	}
	r.samplePartitions()
	for i, g := range c.History.Groups {
		r.sampleGroup(g, &r.Groups[i])
	}
	r.sampleCluster()
	if now >= s.second {
		s.second = now - (now-history.Origin)%clock.Instant(time.Second) + clock.Instant(time.Second)
		r.sampleUsage(now)
		if c.IsTiered() {
			r.sampleUploads(now)
		}
	}
	s.changed = false
	return r.waits.work + s.scans/scansPerWork
}

// count adds a sample to the profile.
func (r *Recorder) count(key RowKey, s sample) {
	step, faults := r.sampler.step, r.cluster.History.Faults
	key.Wait = s.Wait
	key.Due = faults.PhaseOfWait(history.Span{From: s.due, To: step.To})
	key.Now = faults.PhaseOf(step.To)
	r.Profile.add(key, step, s)
	r.blame(s.Wait)
	r.waits.work++
	r.sampler.waiting = r.sampler.waiting || step.To.Sub(s.due) >= longWait && s.Reason != GroupStopped && s.Reason != TransactionOpen && !s.Reason.Routine()
}

func (r *Recorder) sampleProducer(id netsim.HostID, p *client.Producer) {
	if p == nil {
		return
	}
	s, now, key := &r.sampler, r.sampler.step.To, RowKey{Entry: -1}
	if host := &r.cluster.Hosts[id]; host.Role == simcluster.RoleProducer {
		key.Entry = int32(host.Entry)
	}
	s.batches = p.AppendWaits(s.batches[:0], now)
	if len(s.batches) > 1 {
		slices.SortStableFunc(s.batches, func(a, b client.BatchWait) int { return int(a.Due - b.Due) })
	}
	r.waits.beginProducer(id, p)
	for i := range s.batches {
		b := &s.batches[i]
		key.Partition = history.At(b.Topic, b.Partition)
		if !r.waits.firstOfProducer(key.Partition) {
			continue
		}
		x := sample{Wait: r.waits.ofBatch(b), client: id, due: b.Due}
		r.count(key, x)
		at := key.Partition
		if topic := &r.cluster.History.Topics[at.Topic]; topic.Deleted > 0 && int(at.Index) < len(r.Partitions[topic.Next]) {
			at = history.At(topic.Next, at.Index) // which has inherited the stall
		}
		if part := r.Partition(at); part.sampled != now || x.due < part.oldest.due {
			part.sampled, part.oldest = now, x
		}
	}
	if x, blocked := r.waits.ofApplication(s.batches); blocked {
		key.Partition = lin.Partition{Topic: -1, Index: -1}
		r.count(key, x)
		track := &r.Hosts[id].Blocked
		track.observe(nil, track.continuing(now, x.due), s.step, x)
	}
}

// samplePartitions observes the partitions that have records offered and acknowledge none.
func (r *Recorder) samplePartitions() {
	h, step := r.cluster.History, r.sampler.step
	for t := range h.Topics {
		partitions := h.Topics[t].Partitions
		r.sampler.scans += len(partitions)
		for i := range partitions {
			stall := &partitions[i].Produce
			if !stall.Waiting() {
				continue
			}
			p := &r.Partitions[t][i]
			if p.sampled != step.To { // its producers have given their records up, or have been killed
				p.oldest = r.waits.ofUntried(history.At(t, i))
			}
			p.Produce.observe(stall, stall.Since(), step, p.oldest)
		}
	}
}

func (r *Recorder) sampleGroup(g *history.Group, rec *Group) {
	h, step := r.cluster.History, r.sampler.step
	_, present := g.Presence.Since(step.To)
	r.noteGroupState(g, rec, present)
	if present && g.Unstable.Waiting() {
		rec.Unstable.observe(&g.Unstable, g.Unstable.Since(), step, r.waits.ofGroup(g))
		r.sampler.waiting = true
	}
	if g.Presence.Over(step.To) {
		return
	}
	for t := range rec.Partitions {
		r.sampler.scans += len(rec.Partitions[t])
		for i := range rec.Partitions[t] {
			at, x, seen := history.At(t, i), &rec.Partitions[t][i], &g.Partitions[t][i]
			if !seen.Fetch.Waiting() {
				x.markedAt = 0
				continue
			}
			s := sample{Wait: waitOn(GroupStopped, r.cluster.Consumers[g.Members[0]]), client: r.cluster.Consumers[g.Members[0]]}
			if present {
				s = r.waits.ofFetch(g, at)
				x.Fetch.observe(&seen.Fetch, seen.Fetch.Since(), step, s)
			}
			part := h.Partition(at)
			s.due = x.due(step.To, seen, part.AckedEnd)
			r.count(RowKey{Fetch: true, Entry: g.Number, Partition: at}, s)
			if rec.Overtaken == nil && part.LogStart > max(seen.Position(), part.Deleted) {
				rec.Overtaken = &Overtaken{At: step.To, Partition: at, Behind: step.To.Sub(s.due)}
			}
		}
	}
}

// due estimates when the group's next record of the partition was acknowledged. It is never too early by more than a sample.
func (x *GroupPartition) due(now clock.Instant, seen *history.GroupPartition, end int64) clock.Instant {
	switch {
	case x.markedAt == 0:
		x.mark, x.markedAt, x.took = end, now, 0
	case seen.Position() >= x.mark:
		x.mark, x.markedAt, x.took = end, now, max(0, now.Sub(x.markedAt)-2*stepQuiet)
	}
	return min(seen.Fetch.Since(), x.markedAt, now.Add(-x.took))
}

func (r *Recorder) noteGroupState(g *history.Group, rec *Group, present bool) {
	was := GroupCondition(255)
	if n := len(rec.States); n > 0 {
		was = rec.States[n-1].Condition
	}
	is := GroupStable
	switch {
	case !present:
		is = GroupAbsent
	case (r.sampler.changed || was != GroupStable) && r.waits.coordinatorMissing(g.Name):
		is = GroupWithoutCoordinator
	case g.Unowned > 0:
		is = GroupRebalancing
	}
	switch {
	case is == was || rec.Truncated:
	case len(rec.States) == statesMost:
		rec.Truncated = true
	default:
		rec.States = append(rec.States, GroupState{At: r.sampler.step.To, Condition: is})
	}
}

// sampleCluster observes missing replicas, the administrator and brokers that start.
func (r *Recorder) sampleCluster() {
	c, step := &r.cluster.History.Cluster, r.sampler.step
	observe := func(t *Track, stall *history.Stall, since clock.Instant, w Wait) {
		r.blame(w)
		t.observe(stall, since, step, sample{Wait: w, client: NoHost})
	}
	if c.UnderReplicated.Waiting() {
		observe(&r.UnderReplicated, &c.UnderReplicated, c.UnderReplicated.Since(), r.waits.ofUnderReplication())
	}
	if c.UnderMinISR.Waiting() {
		observe(&r.UnderMinISR, &c.UnderMinISR, c.UnderMinISR.Since(), r.waits.ofUnderMinISR())
	}
	if c.Coordinators.Waiting() {
		observe(&r.Coordinators, &c.Coordinators, c.Coordinators.Since(), r.waits.ofCoordinators())
	}
	if c.Admin.Waiting() {
		observe(&r.Admin, &c.Admin, c.Admin.Since(), r.waits.ofAdmin())
	}
	for _, id := range r.cluster.Brokers {
		h := &r.Hosts[id]
		if h.starting = !h.ready && (h.starting || h.state == sim.Running || r.cluster.World.Launching(id)); h.starting {
			observe(&h.Blocked, nil, h.Blocked.continuing(step.To, r.cluster.World.StartedAt(id)), r.waits.ofNode(id))
		}
	}
}
