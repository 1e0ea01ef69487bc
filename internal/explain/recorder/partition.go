package recorder

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
)

// All partitions together keep partitionStatesMax states, and each between statesLeast and statesMost.
const (
	partitionStatesMax = 100_000
	statesLeast        = 8
	statesMost         = 256
	// milestonesMax bounds the crashes and elections of one partition.
	milestonesMax = 16
)

// Partition is the recording of one of the scenario's partitions.
type Partition struct {
	Produce Track
	Upload  Track
	States  []PartitionState
	// TruncatedAt is when the first state was dropped; 0 if none was.
	TruncatedAt clock.Instant
	// Milestones are the evidence for losses: the newest crashes and elections, or those before the first loss.
	Milestones []Milestone

	sampled clock.Instant // when a producer was last seen to wait for it
	oldest  sample        // the oldest of those waits

	uploadedAt clock.Instant // when all its closed segments were last seen to be uploaded
}

// PartitionState is a partition's leader and ISR from an instant on.
type PartitionState struct {
	At               clock.Instant
	Leader           int32
	ISR              []int32
	Replicas, MinISR int16
}

// Milestone is the end of a process that held a replica, or an election.
type Milestone struct {
	At     clock.Instant
	Broker int32
	// Crash is set for the end of a process. LogEnd is its replica's, and ISR the one that it knew.
	Crash  bool
	LogEnd int64
	// Of an election, ISR is the controller's before it.
	ISR     []int32
	Epoch   int32
	Unclean bool
}

// Change is a kind of change in the metadata.
type Change struct {
	What  ChangeKind
	Why   ChangeReason
	Node  netsim.HostID // that lost its role
	Phase phase.Phase
}

// ChangeKind says what changed.
type ChangeKind uint8

// The kinds of change.
const (
	LeaderChanged ChangeKind = iota
	UncleanLeader
	ISRShrunk
	ControllerChanged
)

// ChangeReason says why a broker lost a role.
type ChangeReason uint8

// The reasons for a change.
const (
	ByOperator ChangeReason = iota // a reassignment, or an election on request
	ByFencing
	ByShutdown
	ByLag
	ByPreference // the preferred replica leads again
	ByReturn     // Node leads a partition that was offline
)

// Changes counts the changes since the scenario began.
type Changes map[Change]*Tally

// Tally is how often something happened, and when.
type Tally struct {
	Count int
	history.Span
}

func (r *Recorder) noteChange(now clock.Instant, c Change) {
	if now < history.Origin {
		return
	}
	c.Phase = r.cluster.History.Faults.PhaseOf(now)
	if r.Changes[c] == nil {
		r.Changes[c] = &Tally{Span: history.Span{From: now}}
	}
	r.Changes[c].Count++
	r.Changes[c].To = now
}

// hostOf is the host of a broker id, or NoHost.
func (r *Recorder) hostOf(id int32) netsim.HostID {
	if host, known := r.cluster.Broker(id); known {
		return host
	}
	return NoHost
}

// applyImage records what differs in a newly committed image.
func (r *Recorder) applyImage(now clock.Instant, image *meta.Image) {
	old := r.image
	r.image, r.sampler.changed, r.waits.stale = image, true, true
	for _, b := range image.Brokers {
		was, host := old.Broker(b.ID), r.hostOf(b.ID)
		if was == b || host == NoHost {
			continue
		}
		if was == nil || was.Epoch != b.Epoch {
			r.Hosts[host].registered = true
		}
		switch {
		case b.Fenced && was != nil && !was.Fenced:
			r.Hosts[host].add(Event{At: now, Kind: Fenced})
		case !b.Fenced && (was == nil || was.Fenced):
			r.Hosts[host].add(Event{At: now, Kind: Unfenced})
		}
	}
	reconfigured := !slices.EqualFunc(old.TopicConfigs, image.TopicConfigs, func(a, b meta.ResourceConfig) bool { return slices.Equal(a.Values, b.Values) })
	for _, t := range image.Topics {
		if was := old.Topic(t.Name); was != t || reconfigured {
			r.applyTopic(now, was, t)
		}
	}
}

func (r *Recorder) applyTopic(now clock.Instant, old, t *meta.Topic) {
	index, minISR := r.cluster.History.TopicIndex(t.Name, t.ID), int16(r.cluster.MinISR(t.Name))
	for i, p := range t.Partitions {
		var was *meta.Partition
		if old != nil && old.ID == t.ID && i < len(old.Partitions) {
			was = old.Partitions[i]
		}
		if was != nil && was != p {
			r.noteChanges(now, was, p)
		}
		if index < 0 || i >= len(r.Partitions[index]) {
			continue
		}
		at := history.At(index, int32(i))
		r.addState(at, PartitionState{At: now, Leader: p.Leader, ISR: p.ISR, Replicas: int16(len(p.Replicas) - len(p.AddingReplicas)), MinISR: minISR})
		if was != nil && p.Leader != was.Leader && p.Leader != meta.NoLeader {
			r.addMilestone(at, Milestone{At: now, Broker: p.Leader, ISR: was.ISR, Epoch: p.LeaderEpoch, Unclean: unclean(was, p)})
		}
	}
}

func unclean(was, p *meta.Partition) bool {
	return !slices.Contains(was.ISR, p.Leader) && !slices.Contains(was.ELR, p.Leader)
}

func (r *Recorder) noteChanges(now clock.Instant, was, p *meta.Partition) {
	for _, id := range was.ISR {
		if host := r.hostOf(id); !slices.Contains(p.ISR, id) && host != NoHost {
			why := r.whyLeft(id, p, ByLag)
			if r.noteChange(now, Change{What: ISRShrunk, Why: why, Node: host}); why == ByLag {
				r.Hosts[host].add(Event{At: now, Kind: Shrunk})
			}
		}
	}
	if p.Leader == was.Leader || p.Leader == meta.NoLeader {
		return
	}
	c := Change{What: LeaderChanged, Why: ByReturn, Node: r.hostOf(p.Leader)}
	if was.Leader != meta.NoLeader {
		otherwise := ByOperator
		if p.Leader == p.Replicas[0] && slices.Equal(p.Replicas, was.Replicas) {
			otherwise = ByPreference
		}
		c.Why, c.Node = r.whyLeft(was.Leader, p, otherwise), r.hostOf(was.Leader)
	}
	if r.noteChange(now, c); unclean(was, p) {
		r.noteChange(now, Change{What: UncleanLeader, Node: r.hostOf(p.Leader)})
	}
}

// whyLeft is why a broker has lost its role in a partition.
func (r *Recorder) whyLeft(id int32, p *meta.Partition, otherwise ChangeReason) ChangeReason {
	switch b := r.image.Broker(id); {
	case b == nil || !slices.Contains(p.Replicas, id):
		return ByOperator
	case b.InControlledShutdown:
		return ByShutdown
	case b.Fenced:
		return ByFencing
	}
	return otherwise
}

// Partition is the recording of a partition of the history.
func (r *Recorder) Partition(at lin.Partition) *Partition { return &r.Partitions[at.Topic][at.Index] }

func (r *Recorder) addState(at lin.Partition, s PartitionState) {
	p := r.Partition(at)
	if s.At <= history.Origin {
		p.States = p.States[:0]
	}
	if n := len(p.States); n > 0 {
		if last := &p.States[n-1]; last.Leader == s.Leader && last.MinISR == s.MinISR && last.Replicas == s.Replicas && slices.Equal(last.ISR, s.ISR) {
			return
		}
	}
	switch {
	case len(p.States) < r.sampler.statesMax:
		p.States = append(p.States, s)
	case p.TruncatedAt == 0:
		p.TruncatedAt = s.At
	}
}

func (r *Recorder) addMilestone(at lin.Partition, m Milestone) {
	p := r.Partition(at)
	if len(p.Milestones) == milestonesMax {
		drop := 0
		if r.cluster.History.Partition(at).Truncation.At > 0 {
			drop = milestonesMax / 2
		}
		p.Milestones = slices.Delete(p.Milestones, drop, drop+1)
	}
	p.Milestones = append(p.Milestones, m)
}

func (r *Recorder) noteCrash(now clock.Instant, id netsim.HostID, replica *partition.Partition) {
	at := history.At(r.cluster.History.TopicIndex(replica.Key().Topic, replica.TopicID()), replica.Key().Index)
	if at.Topic >= 0 && int(at.Index) < len(r.Partitions[at.Topic]) && replica.Log() != nil {
		r.addMilestone(at, Milestone{At: now, Broker: r.cluster.Hosts[id].NodeID, Crash: true, LogEnd: replica.EndOffset(), ISR: slices.Clone(replica.ISR())})
	}
}
