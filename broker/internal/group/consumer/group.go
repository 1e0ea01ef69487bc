// Package consumer owns the rules of consumer groups (KIP-848): how members come and go, what
// each of them shall read, and how partitions pass from one to the other without ever having
// two owners.
//
// A Group is what the group's records in __consumer_offsets add up to, and nothing else: a
// Draft turns a request into records and an answer, and the caller gives the answer when the
// records are committed. The package never waits, keeps no time and knows no other group.
//
// A change goes through a group by epochs. Whatever asks for another assignment raises the
// group's epoch; the assignor's answer is the target of that epoch; each member goes there at
// its own pace and has that epoch when it has given back what it shall not have any more.
package consumer

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// TopicPartition is a partition of a topic.
type TopicPartition = modern.TopicPartition

// MemberState says how far a member is on its way to the target assignment, with Kafka's
// numbers. Legal transitions, all of them upon a heartbeat of the member:
//
//	any                 -> UnrevokedPartitions   it has partitions that it shall not have
//	any                 -> UnreleasedPartitions  others still own partitions that it shall have
//	any                 -> Stable                it has what the target says
type MemberState int8

// The states.
const (
	Stable MemberState = iota
	UnrevokedPartitions
	UnreleasedPartitions
)

// Group is one consumer group as the log has it. The zero value is a group that the log does
// not know. What it points to is never changed, so that a shallow copy is a copy.
type Group struct {
	modern.Epochs
	Members []*Member
	Regexes []Regex // sorted by text

	oldTopics bool // the log has a record of topics from before 4.1
}

// Member is one member of a group. Members are sorted by id.
type Member struct {
	ID string
	// Subscription is nil as long as the log has told of the rest only, since its compaction
	// has left a newer record: then it is no member.
	*Subscription
	Current
	Target []TopicPartition // sorted; nil if it never had any
}

// Regex is a regular expression to which members subscribe.
type Regex struct {
	Text string
	Resolved
}

// Replay applies a record of the log. A nil value is a tombstone.
func (g *Group) Replay(k Key, b []byte) error {
	if k.Type == KeyTopics {
		g.oldTopics = b != nil
		return nil
	}
	v, err := modern.ParseValue(k, b, newValue)
	if err == nil {
		g.apply(k, v)
	}
	return err
}

// apply replaces what the group has under a key; nil takes it away.
func (g *Group) apply(k Key, v modern.Value) {
	switch k.Type {
	case KeyGroup:
		next := modern.Content[groupValue](v)
		g.Epoch, g.TopicsHash = next.epoch, next.hash
	case KeyTargetEpoch:
		next := modern.Content[modern.TargetEpoch](v)
		g.TargetEpoch, g.TargetTime = next.Epoch, next.Timestamp
	case KeyTopics:
		g.oldTopics = false
	case KeyRegex:
		i, known := g.regex(k.Name)
		if known {
			g.Regexes = slices.Delete(g.Regexes, i, i+1)
		}
		if v != nil {
			g.Regexes = slices.Insert(g.Regexes, i, Regex{k.Name, modern.Content[Resolved](v)})
		}
	default:
		g.applyMember(k, v)
	}
}

func (g *Group) applyMember(k Key, v modern.Value) {
	i, known := g.search(k.Name)
	m := Member{ID: k.Name}
	if known {
		m = *g.Members[i]
	}
	switch k.Type {
	case KeyMember:
		m.Subscription, _ = v.(*Subscription)
	case KeyTarget:
		m.Target = modern.Content[modern.Target](v)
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
	return g.Epoch == 0 && g.TargetEpoch == 0 && len(g.Members) == 0 && len(g.Regexes) == 0 && !g.oldTopics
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

func (g *Group) regex(text string) (int, bool) {
	return slices.BinarySearchFunc(g.Regexes, text, func(r Regex, text string) int { return strings.Compare(r.Text, text) })
}

func (v *Current) isZero() bool {
	return v.Epoch == 0 && v.PreviousEpoch == 0 && v.State == Stable && len(v.Assigned) == 0 && len(v.Revoking) == 0
}

// AppendTombstones collects what takes all records of the group out of the log.
func (g *Group) AppendTombstones(id string, to *coordinator.Records) {
	for _, m := range g.Members {
		for _, t := range [...]KeyType{KeyCurrent, KeyTarget, KeyMember} {
			to.Delete(Key{Type: t, Group: id, Name: m.ID})
		}
	}
	for _, r := range g.Regexes {
		to.Delete(Key{Type: KeyRegex, Group: id, Name: r.Text})
	}
	if g.oldTopics {
		to.Delete(Key{Type: KeyTopics, Group: id})
	}
	to.Delete(Key{Type: KeyTargetEpoch, Group: id})
	to.Delete(Key{Type: KeyGroup, Group: id})
}

// State returns the group's state in the words of Kafka's ConsumerGroupState.
func (g *Group) State() string {
	switch {
	case len(g.Members) == 0:
		return "Empty"
	case g.Epoch > g.TargetEpoch:
		return "Assigning"
	case slices.ContainsFunc(g.Members, func(m *Member) bool { return !m.reconciled(g.TargetEpoch) }):
		return "Reconciling"
	}
	return "Stable"
}

func (m *Member) reconciled(target int32) bool { return m.State == Stable && m.Epoch == target }

// Reads tells whether a member subscribes to a topic.
func (g *Group) Reads(topic string) bool {
	has := func(list []string) bool { _, ok := slices.BinarySearch(list, topic); return ok }
	return slices.ContainsFunc(g.Regexes, func(r Regex) bool { return has(r.Resolved.Topics) }) ||
		slices.ContainsFunc(g.Members, func(m *Member) bool { return m.Subscription != nil && has(m.Topics) })
}

// TopicsChanged says that what members subscribe to is not as it was when the last epoch began. Who joins or sends a
// heartbeat of the consumer protocol begins another one.
func (g *Group) TopicsChanged(env *Env) bool { return env.Changed(g.TopicsHash, g.readTopics) }

// readTopics returns the names to which any member subscribes.
func (g *Group) readTopics() []string {
	lists := make([][]string, 0, len(g.Members)+len(g.Regexes))
	for _, m := range g.Members {
		if m.Subscription != nil {
			lists = append(lists, m.Topics)
		}
	}
	for _, r := range g.Regexes {
		lists = append(lists, r.Topics)
	}
	return modern.Union(lists)
}
