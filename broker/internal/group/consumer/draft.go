package consumer

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// Env is what a heartbeat depends on besides the group.
type Env struct {
	modern.Topics
	// NewTopics is the offset of the metadata that last brought a topic that was not there before.
	NewTopics int64
	Now       int64 // wall clock, in milliseconds
	// MayDescribe asks whether whoever sends the heartbeat may know of a topic.
	MayDescribe func(topic string) bool
	Settings    *config.ConsumerGroups
	Bugs        bugs.Set
}

// Error is what a member hears that is refused.
type Error = modern.Error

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
func (d *Draft) put(t KeyType, name string, v modern.Value) {
	if !d.owned {
		g := *d.Group
		g.Members, g.Regexes = slices.Clone(g.Members), slices.Clone(g.Regexes)
		d.Group, d.owned = &g, true
	}
	k := Key{Type: t, Group: d.ID, Name: name}
	d.to.Put(k, v)
	d.apply(k, v)
}

func (d *Draft) deleteMember(id string) {
	for _, t := range [...]KeyType{KeyCurrent, KeyTarget, KeyMember} {
		d.put(t, id, nil)
	}
}

// raise begins the next epoch, with the topics as they are now.
func (d *Draft) raise(env *Env) {
	d.put(KeyGroup, "", &groupValue{epoch: max(d.Epoch, modern.FirstEpoch) + 1, hash: env.Hash(d.readTopics())})
	if d.oldTopics {
		d.put(KeyTopics, "", nil)
	}
}

// Remove puts a member out. What it had is free at once: whoever is put out for its silence
// has given it up by then.
func (d *Draft) Remove(env *Env, m *Member) {
	d.deleteMember(m.ID)
	d.forgetRegexes()
	d.raise(env)
	if len(d.Members) == 0 {
		d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: d.Epoch}) // of nothing to nobody
	}
}

// forgetRegexes deletes regular expressions to which nobody subscribes.
func (d *Draft) forgetRegexes() {
	for i := 0; i < len(d.Regexes); {
		text := d.Regexes[i].Text
		if slices.ContainsFunc(d.Members, func(m *Member) bool { return m.Subscription != nil && m.Regex == text }) {
			i++
			continue
		}
		d.put(KeyRegex, text, nil)
	}
}
