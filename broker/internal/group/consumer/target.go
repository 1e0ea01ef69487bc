package consumer

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// assign lets the assignor find the target of the group's epoch. Only what differs from the
// last one is written.
func (d *Draft) assign(env *Env) {
	members := make([]assignor.Member, 0, len(d.Members))
	all := make(map[meta.TopicID]*meta.Topic)
	for _, m := range d.Members {
		in := assignor.Member{ID: m.ID, InstanceID: orEmpty(m.InstanceID), Assigned: m.Target}
		for _, name := range d.topicsOf(m) {
			if t := env.Image.Topic(name); t != nil {
				in.Topics, all[t.ID] = append(in.Topics, t.ID), t
			}
		}
		slices.SortFunc(in.Topics, meta.TopicID.Compare)
		members = append(members, in)
	}
	topics := make([]assignor.Topic, 0, len(all))
	for id, t := range all { //lint:maporder they are sorted below
		topics = append(topics, assignor.Topic{ID: id, Partitions: int32(len(t.Partitions))})
	}
	slices.SortFunc(topics, func(a, b assignor.Topic) int { return a.ID.Compare(b.ID) })
	assignment, ok := assignor.Assign(d.Assignor(env.Settings.Assignors), members, topics)
	if !ok {
		panic("consumer: an assignor is allowed that does not exist: " + d.Assignor(env.Settings.Assignors))
	}
	for i, of := range members {
		target := modern.Target(assignment[i])
		if of.Assigned == nil || !slices.Equal(of.Assigned, target) {
			d.put(KeyTarget, of.ID, &target)
		}
	}
	d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: d.Epoch, Timestamp: env.Now})
}

// Assignor returns the one that most members ask for. Of several it is the first of those
// that are allowed, as it is if nobody asks.
func (g *Group) Assignor(allowed []string) string {
	best, votes := allowed[0], 0
	for _, name := range allowed {
		n := 0
		for _, m := range g.Members {
			if m.Subscription != nil && m.Assignor != nil && *m.Assignor == name {
				n++
			}
		}
		if n > votes {
			best, votes = name, n
		}
	}
	return best
}

func orEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
