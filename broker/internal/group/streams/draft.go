package streams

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
	modern.Topics
	Now      int64 // wall clock, in milliseconds
	Settings *config.StreamsGroups
	Live     *Live
}

// Live is what is not in the log, since the next coordinator can do without it.
type Live struct {
	// Delayed says that the group has just got its first members and waits for others before it is
	// assigned anything. The caller ends that after the initial rebalance delay.
	Delayed bool
	// ShutdownBy is the member that wants the whole application to stop; empty if none does.
	ShutdownBy string
	// EndpointEpoch counts the changes of what members answer queries for.
	EndpointEpoch int32
	Offsets       map[string]*Offsets // that members have told, by their ids

	last     *Plan
	topology *Topology // of the last plan, as are the image and the hash
	image    *meta.Image
	hash     int64
}

// NewLive returns what is known of a group that has just been loaded.
func NewLive() *Live { return &Live{Offsets: make(map[string]*Offsets)} }

// Plan returns what the topics that there are permit.
func (l *Live) Plan(topics *modern.Topics, t *Topology) (*Plan, *modern.Error) {
	if l.last != nil && l.topology == t && (l.image == topics.Image ||
		!slices.ContainsFunc(t.required(), func(name string) bool { return l.image.Topic(name) != topics.Image.Topic(name) })) {
		l.image = topics.Image
		return l.last, nil
	}
	plan, err := t.plan(topics.Image)
	if err == nil {
		l.last, l.topology, l.image, l.hash = plan, t, topics.Image, topics.Hash(t.required())
	}
	return plan, err
}

// Forget ends what is known of a member that has gone.
func (l *Live) Forget(id string) { delete(l.Offsets, id) }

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

// raise begins the next epoch.
func (d *Draft) raise(hash int64, on Basis) {
	d.put(KeyGroup, "", &metadata{epoch: max(d.Epoch, modern.FirstEpoch) + 1, hash: hash, Basis: on})
}

func (d *Draft) deleteMember(id string) {
	for _, t := range [...]modern.KeyType{KeyCurrent, KeyTarget, KeyMember} {
		d.put(t, id, nil)
	}
}

// Remove puts a member out. What it had is free at once.
func (d *Draft) Remove(live *Live, m *Member) {
	d.deleteMember(m.ID)
	d.raise(d.TopicsHash, d.Basis)
	if len(d.Members) == 0 {
		d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: d.Epoch}) // of nothing to nobody
		live.ShutdownBy = ""
	}
}

// assign lets the assignor find the target of the group's epoch. Only what differs from the last one
// is written.
func (d *Draft) assign(env *Env, plan *Plan) {
	members := make([]assignor.StreamsMember, len(d.Members))
	for i, m := range d.Members {
		members[i].Process = m.ID // of one that is none any more
		if m.Subscription != nil {
			members[i].Process = m.ProcessID
		}
		for _, h := range m.Assigned {
			switch h.Role {
			case Active:
				members[i].Active = append(members[i].Active, h.Task.Task)
			case Standby:
				members[i].Standby = append(members[i].Standby, h.Task.Task)
			}
		}
		if o := env.Live.Offsets[m.ID]; o != nil {
			members[i].Offsets = o.offsets
		}
	}
	for i, next := range assignor.Sticky(members, plan.Tasks, int(env.Settings.StandbyReplicas)) {
		list := make(target, 0, len(next.Active)+len(next.Standby))
		for _, t := range next.Active {
			list = append(list, Task{Active, t})
		}
		for _, t := range next.Standby {
			list = append(list, Task{Standby, t})
		}
		if m := d.Members[i]; m.Target == nil || !slices.Equal(m.Target, list) {
			d.put(KeyTarget, m.ID, &list)
		}
	}
	d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: d.Epoch, Timestamp: env.Now})
}
