package share

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Env is what a change depends on besides the group.
type Env struct {
	// Topics has been Checked only if the group's share-partitions are as they were then, too.
	modern.Topics
	Now      int64 // wall clock, in milliseconds
	Settings *config.ShareGroups
}

// Draft is a group as it will be once some records are in the log. Several requests can be
// answered from one draft, each with what those before it have changed; all of them must wait
// for the records of all.
type Draft struct {
	ID string
	*Group
	to    *coordinator.Records
	owned bool // Group is a copy of its own
}

// NewDraft returns a draft that does not differ from the group yet; records go into to.
func NewDraft(id string, g *Group, to *coordinator.Records) *Draft {
	return &Draft{ID: id, Group: g, to: to}
}

// put writes a record, or a tombstone for nil, and applies it as its replay will.
func (d *Draft) put(t modern.KeyType, name string, v modern.Value) {
	if !d.owned {
		g := *d.Group
		g.Members = slices.Clone(g.Members)
		d.Group, d.owned = &g, true
	}
	k := modern.Key{Type: t, Group: d.ID, Name: name}
	d.to.Put(k, v)
	d.apply(k, v)
}

// raise begins the next epoch, with the topics as they are now.
func (d *Draft) raise(env *Env) {
	d.put(KeyGroup, "", &groupValue{epoch: d.StateEpoch() + 1, hash: env.Hash(d.subscribed())})
}

// Overtake raises the epoch above that of a state.
func (d *Draft) Overtake(env *Env, epoch int32) {
	if epoch >= d.StateEpoch() {
		d.put(KeyGroup, "", &groupValue{epoch: epoch + 1, hash: env.Hash(d.subscribed())})
	}
}

// DeleteGroup takes all records of the group out of the log.
func (d *Draft) DeleteGroup() {
	d.AppendTombstones(d.ID, d.to)
	d.Group, d.owned = new(Group), true
}

// Remove puts a member out.
func (d *Draft) Remove(env *Env, m *Member) {
	for _, t := range [...]modern.KeyType{KeyCurrent, KeyTarget, KeyMember} {
		d.put(t, m.ID, nil)
	}
	d.raise(env)
	if len(d.Members) == 0 {
		d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: d.Epoch}) // of nothing to nobody
	}
}

// assign lets the assignor find the target of the group's epoch. Only what differs from the
// last one is written.
func (d *Draft) assign(env *Env) {
	members := make([]assignor.Member, len(d.Members))
	for i, m := range d.Members {
		members[i] = assignor.Member{ID: m.ID, Assigned: m.Target, Topics: topicIDs(env.Image, m)}
	}
	partitions := slices.DeleteFunc(slices.Clone(d.Initialized), func(p TopicPartition) bool { return env.Image.TopicByID(p.Topic) == nil })
	for i, next := range assignor.Simple(members, partitions) {
		target := modern.Target(next)
		if members[i].Assigned == nil || !slices.Equal(members[i].Assigned, target) {
			d.put(KeyTarget, members[i].ID, &target)
		}
	}
	d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: d.Epoch, Timestamp: env.Now})
}

// topicIDs are the topics to which a member subscribes and that exist, sorted.
func topicIDs(image *meta.Image, m *Member) (ids []meta.TopicID) {
	if m.Subscription == nil {
		return nil
	}
	for _, name := range m.Topics {
		if t := image.Topic(name); t != nil {
			ids = append(ids, t.ID)
		}
	}
	slices.SortFunc(ids, meta.TopicID.Compare)
	return ids
}
