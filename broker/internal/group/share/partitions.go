package share

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Contains searches a sorted list.
func Contains(list []TopicPartition, p TopicPartition) bool {
	_, ok := slices.BinarySearchFunc(list, p, TopicPartition.Compare)
	return ok
}

func union(a, b []TopicPartition) []TopicPartition {
	all := slices.Concat(a, b)
	slices.SortFunc(all, TopicPartition.Compare)
	return slices.Compact(all)
}

func minus(a, b []TopicPartition) []TopicPartition {
	return slices.DeleteFunc(slices.Clone(a), func(p TopicPartition) bool { return Contains(b, p) })
}

// ofTopic returns the part of a sorted list that is of one topic.
func ofTopic(list []TopicPartition, id meta.TopicID) []TopicPartition {
	i, _ := slices.BinarySearchFunc(list, TopicPartition{Topic: id}, TopicPartition.Compare)
	if list = list[i:]; len(list) == 0 || list[0].Topic != id {
		return nil
	}
	return list[:modern.SameTopic(list, modern.Plain)]
}

// HasTopic tells whether a sorted list has partitions of a topic.
func HasTopic(list []TopicPartition, id meta.TopicID) bool { return len(ofTopic(list, id)) > 0 }

func partitionsOf(t *meta.Topic) []TopicPartition {
	list := make([]TopicPartition, len(t.Partitions))
	for i := range list {
		list[i] = TopicPartition{Topic: t.ID, Partition: int32(i)}
	}
	return list
}

func (d *Draft) putPartitions(env *Env, next Partitions) {
	d.put(KeyPartitions, "", &partitionsValue{Partitions: next, image: env.Image})
}

// uninitialized are the partitions of topics to which members subscribe and of which the share
// coordinators know nothing yet.
func (d *Draft) uninitialized(env *Env) (list []TopicPartition) {
	for _, name := range d.subscribed() {
		if t := env.Image.Topic(name); t != nil {
			list = append(list, minus(minus(partitionsOf(t), d.Initialized), d.Initializing)...)
		}
	}
	return list
}

// unassigned says that there are share-partitions to which somebody subscribes and that nobody is
// to have, since they were initialized after the last assignment.
func (d *Draft) unassigned(env *Env) bool {
	var targets []TopicPartition
	for _, m := range d.Members {
		targets = append(targets, m.Target...)
	}
	slices.SortFunc(targets, TopicPartition.Compare)
	subscribed := make(map[meta.TopicID]bool)
	for _, name := range d.subscribed() {
		if t := env.Image.Topic(name); t != nil {
			subscribed[t.ID] = true
		}
	}
	return slices.ContainsFunc(d.Initialized, func(p TopicPartition) bool { return subscribed[p.Topic] && !Contains(targets, p) })
}

// Initialize notes that the share coordinators are being told of some partitions.
func (d *Draft) Initialize(env *Env, list []TopicPartition) {
	next := d.Partitions
	next.Initializing = union(next.Initializing, list)
	next.Deleting = slices.DeleteFunc(slices.Clone(next.Deleting), func(id meta.TopicID) bool { return HasTopic(next.Initializing, id) })
	d.putPartitions(env, next)
}

// EndInitialize notes that the share coordinators have been told of these partitions, and which of
// them they know by now.
func (d *Draft) EndInitialize(env *Env, list []TopicPartition, known func(TopicPartition) bool) {
	next := d.Partitions
	next.Initialized = union(next.Initialized, slices.DeleteFunc(slices.Clone(list), func(p TopicPartition) bool {
		return !known(p) || !Contains(next.Initializing, p) // its topic may have gone
	}))
	next.Initializing = minus(next.Initializing, list)
	d.putPartitions(env, next)
}

// Delete notes that the share coordinators are to forget the partitions of some topics, and returns
// which that are. Of those that were to be forgotten already it is all that the topic has.
func (d *Draft) Delete(env *Env, topics []meta.TopicID) (list []TopicPartition) {
	next := d.Partitions
	for _, id := range topics {
		known := union(ofTopic(next.Initialized, id), ofTopic(next.Initializing, id))
		if t := env.Image.TopicByID(id); t != nil && slices.Contains(next.Deleting, id) {
			known = union(known, partitionsOf(t))
		}
		if len(known) == 0 {
			continue
		}
		list = append(list, known...)
		next.Initialized, next.Initializing = minus(next.Initialized, known), minus(next.Initializing, known)
		next.Deleting = append(slices.Clone(next.Deleting), id)
	}
	slices.SortFunc(next.Deleting, meta.TopicID.Compare)
	next.Deleting = slices.Compact(next.Deleting)
	slices.SortFunc(list, TopicPartition.Compare)
	if len(list) > 0 {
		d.putPartitions(env, next)
	}
	return list
}

// EndDelete notes that the share coordinators have forgotten the partitions of a topic.
func (d *Draft) EndDelete(env *Env, topic meta.TopicID) {
	next := d.Partitions
	next.Deleting = slices.DeleteFunc(slices.Clone(next.Deleting), func(id meta.TopicID) bool { return id == topic })
	d.putPartitions(env, next)
}

// Topics returns the topics of which the share coordinators know something, or may.
func (p *Partitions) Topics() []meta.TopicID {
	ids := slices.Clone(p.Deleting)
	for _, list := range [...][]TopicPartition{p.Initializing, p.Initialized} {
		for ; len(list) > 0; list = list[modern.SameTopic(list, modern.Plain):] {
			ids = append(ids, list[0].Topic)
		}
	}
	slices.SortFunc(ids, meta.TopicID.Compare)
	return slices.Compact(ids)
}

// ForgetDeleted forgets the partitions of topics that are no more; the share coordinators do so by themselves.
func (d *Draft) ForgetDeleted(env *Env) {
	gone := func(id meta.TopicID) bool { return env.Image.TopicByID(id) == nil }
	if !slices.ContainsFunc(d.Topics(), gone) {
		return
	}
	next := d.Partitions
	for _, list := range [...]*[]TopicPartition{&next.Initializing, &next.Initialized} {
		*list = slices.DeleteFunc(slices.Clone(*list), func(p TopicPartition) bool { return gone(p.Topic) })
	}
	next.Deleting = slices.DeleteFunc(slices.Clone(next.Deleting), gone)
	d.putPartitions(env, next)
}
