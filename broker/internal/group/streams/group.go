// Package streams owns the rules of streams groups (KIP-1071): how the threads of a Kafka Streams
// application come and go, what each of them shall work on, and how tasks pass from one to the other.
//
// It is to streams groups what package consumer is to consumer groups. What is assigned are tasks:
// partitions of whatever a subtopology of the application reads. The first member tells the topology,
// and nobody can change it; which topics it needs, and with how many partitions, is in topics.go.
package streams

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// Role is what a member does with a task.
type Role int8

// The roles. No release up to Kafka 4.4 gives warm-up tasks to anybody, but records and members
// know them.
const (
	Active  Role = iota // it processes records
	Standby             // it keeps a copy of the state
	Warmup              // it gets one, to become active
)

// Task is a task in the role that a member has in it.
type Task struct {
	Role
	assignor.Task
}

// Compare orders tasks by their roles first.
func (t Task) Compare(o Task) int {
	return cmp.Or(cmp.Compare(t.Role, o.Role), t.Task.Compare(o.Task))
}

// Held is a task that a member has, since Epoch if it is active.
type Held struct {
	Task
	Epoch int32
}

// MemberState says how far a member is on its way to the target assignment, with Kafka's numbers.
// Legal transitions, all of them upon a heartbeat of the member:
//
//	any                 -> UnrevokedTasks    it has tasks that it shall not have
//	any                 -> UnreleasedTasks   others still have tasks that it shall have
//	any                 -> Stable            it has what the target says
type MemberState int8

// The states.
const (
	Stable          MemberState = 1
	UnrevokedTasks  MemberState = 2
	UnreleasedTasks MemberState = 3
)

// Group is one streams group as the log has it. The zero value is a group that the log does not know.
// What it points to is never changed, so that a shallow copy is a copy.
type Group struct {
	modern.Epochs
	Basis
	Topology *Topology
	Members  []*Member // sorted by id
}

// Member is one member of a group.
type Member struct {
	ID string
	// Subscription is nil as long as the log has told of the rest only, since its compaction
	// has left a newer record: then it is no member.
	*Subscription
	Current
	Target []Task // sorted; nil if it never had any
}

// Replay applies a record of the log. A nil value is a tombstone.
func (g *Group) Replay(k modern.Key, b []byte) error {
	v, err := modern.ParseValue(k, b, newValue)
	if err == nil {
		g.apply(k, v)
	}
	return err
}

// apply replaces what the group has under a key; nil takes it away.
func (g *Group) apply(k modern.Key, v modern.Value) {
	switch k.Type {
	case KeyGroup:
		next := modern.Content[metadata](v)
		g.Epoch, g.TopicsHash, g.Basis = next.epoch, next.hash, next.Basis
	case KeyTargetEpoch:
		next := modern.Content[modern.TargetEpoch](v)
		g.TargetEpoch, g.TargetTime = next.Epoch, next.Timestamp
	case KeyTopology:
		g.Topology, _ = v.(*Topology)
	default:
		g.applyMember(k, v)
	}
}

func (g *Group) applyMember(k modern.Key, v modern.Value) {
	i, known := g.search(k.Name)
	m := Member{ID: k.Name}
	if known {
		m = *g.Members[i]
	}
	switch k.Type {
	case KeyMember:
		m.Subscription, _ = v.(*Subscription)
	case KeyTarget:
		m.Target = modern.Content[target](v)
	case KeyCurrent:
		m.Current = modern.Content[Current](v)
	}
	if known {
		g.Members = slices.Delete(g.Members, i, i+1)
	}
	if m.Subscription != nil || m.Target != nil || !m.Current.isZero() {
		g.Members = slices.Insert(g.Members, i, &m)
	}
}

// IsZero says that the log has nothing about the group any more.
func (g *Group) IsZero() bool {
	return g.Epochs == modern.Epochs{} && g.Topology == nil && len(g.Members) == 0
}

func (g *Group) search(id string) (int, bool) {
	return slices.BinarySearchFunc(g.Members, id, func(m *Member, id string) int { return strings.Compare(m.ID, id) })
}

// Member finds a member, or nil.
func (g *Group) Member(id string) *Member {
	if i, ok := g.search(id); ok && g.Members[i].Subscription != nil {
		return g.Members[i]
	}
	return nil
}

// Static finds the member with an instance id, or nil.
func (g *Group) Static(instance string) *Member {
	for _, m := range g.Members {
		if m.Subscription != nil && m.InstanceID != nil && *m.InstanceID == instance {
			return m
		}
	}
	return nil
}

// AssignmentEpoch is that of the target, which begins with the first: the log has none before the first
// assignment.
func (g *Group) AssignmentEpoch() int32 { return max(g.TargetEpoch, modern.FirstEpoch) }

// State returns the group's state in the words of Kafka's StreamsGroupState.
func (g *Group) State() string {
	switch {
	case len(g.Members) == 0:
		return "Empty"
	case g.Topology == nil || g.Topology.Epoch != g.ValidatedEpoch:
		return "NotReady"
	case g.Epoch > g.AssignmentEpoch():
		return "Assigning"
	case slices.ContainsFunc(g.Members, func(m *Member) bool { return !m.reconciled(g.AssignmentEpoch()) }):
		return "Reconciling"
	}
	return "Stable"
}

func (m *Member) reconciled(target int32) bool { return m.State == Stable && m.Epoch == target }

// Since returns the epoch since which the task that reads a partition is active with a member; false if
// it is not.
func (g *Group) Since(m *Member, topic string, partition int32) (epoch int32, ok bool) {
	if g.Topology == nil {
		return 0, false
	}
	id, _ := g.Topology.Reader(topic)
	t := assignor.Task{Subtopology: id, Partition: partition}
	for _, held := range [...][]Held{m.Assigned, m.Revoking} {
		if i, ok := search(held, Task{Active, t}); ok {
			return held[i].Epoch, true
		}
	}
	return 0, false
}

func search(list []Held, t Task) (int, bool) {
	return slices.BinarySearchFunc(list, t, func(h Held, t Task) int { return h.Compare(t) })
}

// AppendTombstones collects what takes all records of the group out of the log.
func (g *Group) AppendTombstones(id string, to *coordinator.Records) {
	for _, t := range [...]modern.KeyType{KeyCurrent, KeyTarget, KeyMember} {
		for _, m := range g.Members {
			to.Delete(modern.Key{Type: t, Group: id, Name: m.ID})
		}
	}
	for _, t := range [...]modern.KeyType{KeyTargetEpoch, KeyGroup, KeyTopology} {
		to.Delete(modern.Key{Type: t, Group: id})
	}
}

// Reads tells whether there are members and they read a topic.
func (g *Group) Reads(topic string) bool {
	if g.Topology == nil || len(g.Members) == 0 {
		return false
	}
	_, ok := g.Topology.Reader(topic)
	return ok
}
