package journal

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Committed records a group's committed offset, as its coordinator reports it now.
func (j *Journal) Committed(group string, p lin.Partition, offset int64) {
	j.write(&entry{Kind: committed, Text: group, Record: Record{Partition: p}, Offset: offset})
}

// Appended records the high watermark of a partition whose producers get no offsets, because they use acks=0.
func (j *Journal) Appended(p lin.Partition, end int64) {
	j.write(&entry{Kind: appended, Record: Record{Partition: p}, Offset: end})
}

// PartitionState is what the brokers' metadata says of a partition.
type PartitionState struct {
	Led    bool // by a broker whose process runs
	InSync int  // replicas

	Replicas          int
	IsLeaderPreferred bool
}

// PartitionChanged records the state of one of the scenario's partitions from now on.
func (j *Journal) PartitionChanged(p lin.Partition, state PartitionState) {
	j.later(func(r *replay) {
		if r.knows(p) {
			r.states[p] = state
		}
	})
}

// Blocked records whether a partition of the scenario's topics, and one of __consumer_offsets, lacks the replicas for a write.
func (j *Journal) Blocked(writes, commits bool) {
	j.later(func(r *replay) {
		r.Cluster.UnderMinISR.Set(writes, r.Now(), r.Faults)
		r.Cluster.Coordinators.Set(commits, r.Now(), r.Faults)
	})
}

// sampleStates tells the history which partitions have leaders and would take writes, and counts them for after_heal.
func (r *replay) sampleStates() {
	r.health = metric.Health{UnderReplicated: r.health.UnderReplicated, LoadOver: r.Now().Sub(history.Origin) >= r.Plan.Duration}
	for p, state := range r.states {
		r.countState(state)
		r.Led(p, state.Led)
		r.Writable(p, state.Led && int64(state.InSync) >= r.Plan.Topics[p.Topic].Settings.MinInsyncReplicas)
	}
}

func (r *replay) countState(state PartitionState) {
	h := &r.health
	h.Partitions++
	h.Replicas += state.Replicas
	h.InSync += state.InSync
	if state.Led {
		h.Online++
	}
	if state.Led && state.IsLeaderPreferred {
		h.Preferred++
	}
}

// AwaitedRecoveries names the states of after_heal that are missing, if one may still be reached in time. It replays the whole journal.
func (j *Journal) AwaitedRecoveries() (missing []string) {
	if len(j.scenario.Expect.AfterHeal) == 0 {
		return nil
	}
	r, err := j.replay()
	if errors.Join(err, r.store.close()) != nil || !r.sampler.Awaiting() { // Decide reports the error
		return nil
	}
	for _, recovery := range r.sampler.Recoveries {
		if recovery.Reached == clock.Never {
			missing = append(missing, recovery.Want.Name)
		}
	}
	return missing
}

// ProducerAbandoned records that the driver no longer waits for a producer that has still work to do.
func (j *Journal) ProducerAbandoned(number int) {
	j.later(func(r *replay) { r.Producer(int32(number)).Busy = true })
}

// ProducerKilledForGood records that a producer will not start again.
func (j *Journal) ProducerKilledForGood(number int) {
	j.later(func(r *replay) { r.ProducerKilled(int32(number)) })
}

// KilledForGood records that a consumer will not start again.
func (j *Journal) KilledForGood(reader *Reader) {
	j.later(func(r *replay) {
		r.killed = append(r.killed, reader.number)
		g := r.GroupOf(reader.number)
		if !slices.ContainsFunc(g.Members, func(member int32) bool { return !slices.Contains(r.killed, member) }) {
			r.GroupKilled(g)
		}
	})
	j.mu.Lock()
	defer j.mu.Unlock()
	reader.gone = true
}

// HasMembers reports whether any consumer of a group has not been killed for good.
func (j *Journal) HasMembers(group string) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.ContainsFunc(j.readers, func(r *Reader) bool { return r.group == group && !r.gone })
}

// LogsEnd records the high watermarks while the driver waits for the groups. No group is owed more.
func (j *Journal) LogsEnd(ends map[lin.Partition]int64) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.ends = ends
}

// BeginWait records that the driver begins to wait for the groups.
func (j *Journal) BeginWait() {
	j.later(func(r *replay) { r.liveness.Settled = r.Now() })
}

// Undecided reports whether a group has work, is not stuck yet, and has made no progress since a time. It replays the
// whole journal, during which the clients wait.
func (j *Journal) Undecided(progressSince time.Duration) bool {
	r, err := j.replay()
	return err == nil && r.liveness.Undecided(history.Origin.Add(progressSince)) // Decide reports the error
}

// Patience is for how long the driver must wait for a group that makes no progress.
func (j *Journal) Patience() (longest time.Duration) {
	j.mu.Lock()
	defer j.mu.Unlock()
	r := j.newReplay()
	for _, g := range r.Groups {
		longest = max(longest, r.liveness.Patience(g))
	}
	return longest
}

// EndWait records that the driver has stopped waiting. Whether a client is stuck is decided as of now.
func (j *Journal) EndWait() {
	j.later(func(r *replay) {
		for p := range r.logs {
			r.truncate(p)
		}
		r.waited = true
		r.stuck = r.liveness.Check()
		r.stuck.Unproven = append(r.stuck.Unproven, r.unstartedGroups()...)
	})
}

// groupsView is what the journal knows of the groups' backlogs. It implements liveness.Cluster.
type groupsView struct {
	liveness.Outside
	ends map[lin.Partition]int64
}

// joinTime is how long a healthy group takes to find its first position.
const joinTime = 15 * time.Second

func (v groupsView) Backlog(g *history.Group) (liveness.Backlog, bool) {
	for p := range v.History.PartitionsOf(g) {
		if b := v.backlogIn(g, p); b.Unfinished > 0 && !v.mayStartBehind(g, p) {
			return b, true
		}
	}
	return liveness.Backlog{}, false
}

func (v groupsView) backlogIn(g *history.Group, p lin.Partition) liveness.Backlog {
	h := v.History
	acked := h.Partition(p).AckedEnd
	b := liveness.Backlog{Partition: p, Position: acked - h.UnreadIn(g, p), End: acked}
	if end, listed := v.ends[p]; listed {
		b.End = min(b.End, end)
	}
	b.Unfinished = max(0, b.End-b.Position)
	return b
}

// mayStartBehind reports whether a group that starts at the end of the log may have found that end only after the
// partition's last record. Clients do not show their position before they receive one.
func (v groupsView) mayStartBehind(g *history.Group, p lin.Partition) bool {
	h := v.History
	started, _ := g.Presence.Since(h.Now())
	return !g.Earliest && g.Partition(p).Frontier == 0 && h.Partition(p).AckedAt().Sub(max(started, h.Faults.LastHeal())) < joinTime
}

// unstartedGroups describes the running groups that have received nothing at all, and may not have been owed anything.
func (r *replay) unstartedGroups() (texts []string) {
	v := r.liveness.Cluster.(groupsView)
	for _, g := range r.Groups {
		if _, running := g.Presence.Since(r.Now()); !running || g.Progress.ReadAt > 0 {
			continue
		}
		for p := range r.PartitionsOf(g) {
			if v.backlogIn(g, p).Unfinished > 0 && v.mayStartBehind(g, p) {
				texts = append(texts, fmt.Sprintf("group %s received nothing, and may have started behind the last record of %s: raise duration", g.Name, r.Name(p)))
				break
			}
		}
	}
	return texts
}
