package runner

import (
	"fmt"
	"slices"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
	"github.com/windtunnel/windtunnel/sim/client"
)

// stuckAfter is how long a running group may receive nothing new after everything has settled, although there are
// records for it: more than two sessions and any back-off of clients with Kafka's defaults.
const stuckAfter = 2 * time.Minute

// awaitLiveness checks what must happen after the last heal, whatever the scenario expects: a controller is active,
// every partition has a leader and a whole ISR, and every group receives what there is. A slow group may be behind, but
// must make progress. It also waits for the operator's actions to complete.
func (r *run) awaitLiveness() {
	if !r.awaitJoins() {
		return
	}
	deadline, patience := r.World.Now().Add(drainMax), r.patience()
	groupDeadline := deadline
	if patience > stuckAfter {
		groupDeadline = r.World.Now().Add(max(drainMax, 3*patience)) // long enough to tell a slow group from a stuck one
	}
	began := r.World.Now()
	moved, progress := began, r.History.Progress()
	defer r.checkBootstrap()
	for {
		now := r.World.Now()
		if p := r.History.Progress(); p != progress {
			moved, progress = now, p
		}
		behind, group := r.groupBehind()
		switch problem := r.unhealthy(); {
		case problem == "" && behind == "" && len(r.faults.Unfinished()) == 0:
			return
		case behind != "" && now.Sub(moved) >= patience:
			r.fail(reports.NoProgress, fmt.Sprintf("%s, and received nothing new for %s after the load and the faults had ended%s", behind, patience, r.explainRepeats(group)))
			return
		case problem != "" && now >= deadline:
			r.fail(reports.NoProgress, fmt.Sprintf("%s, %s after the load and the faults had ended", problem, drainMax))
			return
		case now >= deadline && (behind == "" || moved > began && group.Redelivered == 0 || now >= groupDeadline):
			return // slow, but making progress
		}
		if !r.until(now.Add(time.Second)) {
			return
		}
	}
}

// joinTimeout is the Java consumer's time-out of JoinGroup with the default max.poll.interval.ms.
const joinTimeout = 305 * time.Second

// awaitJoins lets pending JoinGroup requests time out while a group is behind. A member sends nothing while it waits
// for the response, so it does not notice that its coordinator has lost power. That is a long stall, but the group recovers.
// It returns false if the run was interrupted.
func (r *run) awaitJoins() bool {
	settled := r.World.Now()
	return r.await(func() bool {
		for reader := range int32(len(r.Consumers)) {
			if c := r.Consumer(reader); c != nil && c.AwaitsJoin(settled) {
				behind, _ := r.groupBehind()
				return behind == ""
			}
		}
		return true
	}, settled.Add(joinTimeout))
}

// patience is how long a healthy group may receive nothing new: twice what its configuration allows for one poll's
// work or for a session, and at least stuckAfter.
func (r *run) patience() time.Duration {
	longest := stuckAfter
	for i := range r.Scenario.Workload.Consumers {
		c := &r.Scenario.Workload.Consumers[i]
		work := min(time.Duration(c.Settings.MaxPollRecords)*c.ProcessingTime, time.Duration(c.Settings.MaxPollIntervalMillis)*time.Millisecond)
		longest = max(longest, 2*work, 2*time.Duration(c.Settings.SessionTimeoutMillis)*time.Millisecond)
	}
	return longest
}

func (r *run) fail(kind reports.ReasonKind, text string) {
	r.evidence.Failures = append(r.evidence.Failures, reports.Reason{Kind: kind, Text: text})
}

// explainRepeats says what a stuck group received instead of new records, and which properties cause that; "" if it
// received nothing.
func (r *run) explainRepeats(g *history.Group) string {
	if g.Repeats == 0 {
		return ""
	}
	text := fmt.Sprintf(": %d records were redelivered to it instead", g.Repeats)
	for _, reader := range g.Members {
		c := r.History.Readers[reader].Consumer
		late, limit, most := "is removed from the group before it can commit", "max.poll.interval.ms", c.Settings.MaxPollIntervalMillis
		if g.Share {
			late, limit, most = "acknowledges records after their locks expire", "share.record.lock.duration.ms", r.Scenario.ShareGroup(g.Name).RecordLockDurationMillis
		}
		if took := time.Duration(c.Settings.MaxPollRecords) * c.ProcessingTime; !c.Renew && took > time.Duration(most)*time.Millisecond {
			return text + fmt.Sprintf(", because %s %s: processing max.poll.records=%d takes up to %s, and %s is %d", c.Name, late, c.Settings.MaxPollRecords, took, limit, most)
		}
	}
	return text
}

// anyMember reports whether the settings of any member of a group are of some kind.
func (r *run) anyMember(g *history.Group, is func(*scenarios.Consumer) bool) bool {
	return slices.ContainsFunc(g.Members, func(reader int32) bool { return is(r.History.Readers[reader].Consumer) })
}

// mustProgress reports whether a group has to receive the records that there are.
func (r *run) mustProgress(g *history.Group) bool {
	now := r.World.Now()
	_, running := g.Presence.Since(now)
	polls := r.anyMember(g, func(c *scenarios.Consumer) bool {
		return !slices.ContainsFunc(c.Stalls, func(w scenarios.Window) bool {
			return history.Origin.Add(w.At) <= now && now < history.Origin.Add(w.At+w.For)
		})
	})
	switch {
	case !running, !polls, g.Fenced, g.Share && !g.Earliest, r.Observer.AllRefused(g):
		return false
	case r.permanentlyHurt() && r.Coordinator(g.Name) < 0:
		return false // every broker that could coordinate it stays down
	case r.lostBootstrap(g):
		return false // checkBootstrap reports that
	}
	// The offsets of a transaction that its coordinator has forgotten are pending for ever.
	return !g.Copies || !r.History.CoordinatorsMayForget()
}

// groupBehind describes a group that has not received everything that the final read could; "" if there is none.
func (r *run) groupBehind() (string, *history.Group) {
	h := r.History
	for _, g := range h.Groups {
		if !r.mustProgress(g) {
			continue
		}
		static := r.anyMember(g, func(c *scenarios.Consumer) bool { return c.InstanceIDs })
		for p := range h.PartitionsOf(g) {
			if len(r.FinalRead.Partitions[p.Topic]) == 0 {
				continue // a dead-letter queue
			}
			if static && int64(p.Index) >= r.Scenario.Lives()[p.Topic].Partitions {
				continue // a returning group leader may overlook added partitions (KIP-814)
			}
			if text := r.behindIn(g, p); text != "" {
				return text, g
			}
		}
	}
	return "", nil
}

// behindIn describes how far a group is behind in a partition; "" if it is not. A group that starts at the end of the
// log is not owed what was there before, and no group is owed what retention has deleted.
func (r *run) behindIn(g *history.Group, p lin.Partition) string {
	h, leader, x := r.History, r.Leader(p), g.Partition(p)
	name := history.PartitionName(h.Topics[p.Topic].Name, p.Index)
	end := min(h.Partition(p).AckedEnd, r.FinalRead.Partitions[p.Topic][p.Index].End)
	if leader != nil && g.ReadCommitted && (h.CoordinatorsMayForget() || r.UnderMinISR(p)) {
		end = min(end, leader.Log().LastStableOffset()) // a transaction there can never end
	}
	if g.Share {
		if left := h.Unfinished(g, p, end); left > 0 && !r.permanentlyUnavailable() {
			return fmt.Sprintf("group %s has %d unfinished records in %s, which ends at offset %d", g.Name, left, name, end)
		}
		return ""
	}
	at, rewound := x.Rewound()
	if !rewound && g.Earliest {
		at = x.Reached()
	} else if !rewound {
		at = r.position(g, p)
	}
	if leader != nil {
		at = max(at, leader.Log().StartOffset())
	}
	why := ""
	switch {
	case at >= end, leader == nil && r.permanentlyHurt():
		return ""
	case r.Pills.At(p, at):
		why = ", and its consumers crash at the poison_pill there until the offset is moved past it"
	case x.CarriedTo() == at && at > 0:
		why = ", and its consumers wait there for a leader epoch of the deleted topic with the same name, as Java consumers do"
	}
	return fmt.Sprintf("group %s is at offset %d of %s, which has records up to %d%s", g.Name, at, name, end, why)
}

// position is the offset at which a group's consumers continue in a partition; -1 if none of them reads it.
func (r *run) position(g *history.Group, p lin.Partition) int64 {
	at := int64(-1)
	for _, reader := range g.Members {
		if c := r.Consumer(reader); c != nil {
			at = max(at, c.Position(client.TopicPartition{Topic: p.Topic, Partition: p.Index}))
		}
	}
	return at
}

func (r *run) checkBootstrap() {
	for _, g := range r.History.Groups {
		if r.lostBootstrap(g) {
			r.fail(reports.BootstrapLost, fmt.Sprintf("group %s cannot find the cluster: every broker in its bootstrap.servers has been decommissioned", g.Name))
		}
	}
}

// lostBootstrap reports whether every broker that a group's consumers know has been decommissioned. A client that
// bootstraps again knows only its bootstrap.servers (KIP-899).
func (r *run) lostBootstrap(g *history.Group) (lost bool) {
	for _, reader := range g.Members {
		c := r.Consumer(reader)
		if c == nil {
			continue
		}
		lost = true
		for _, name := range c.Brokers() {
			if id, found := r.World.Host(name); !found || !slices.Contains(r.Decommissioned, id) {
				return false
			}
		}
	}
	return lost
}
