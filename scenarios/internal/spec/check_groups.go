package spec

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// checkReset holds reset_offsets to one place to go to, and to a group that is stopped.
func (l *loader) checkReset(s *Scenario, e *Event, path string) *Error {
	if err := l.knownGroup(s, e.Group, path+"/group"); err != nil {
		return err
	}
	ways := []string{"to_earliest", "to_latest", "by_duration", "shift_by"}
	if err := l.exclusive(path, ways...); err != nil {
		return err
	}
	switch {
	case !e.ToEarliest && !e.ToLatest && e.ByDuration == 0 && e.ShiftBy == 0:
		return l.Refuse(path+"/"+l.given(path, ways...)[0], "reset_offsets does nothing")
	case l.Has(path+"/topic") && l.Has(path+"/partition"):
		return l.Refuse(path+"/topic", "topic and partition cannot be used together")
	case s.ShareGroup(e.Group) != nil:
		return l.Refuse(path+"/group", "a share group has no committed offsets; share.auto.offset.reset sets where it starts")
	}
	if err := l.checkResetTopics(s, e, path); err != nil {
		return err
	}
	for i := range s.Workload.Consumers {
		switch c := &s.Workload.Consumers[i]; {
		case c.Group != e.Group:
		case c.CopyTo != "":
			return l.Refuse(path+"/group", fmt.Sprintf("%s uses copy_to, and a reset would duplicate or skip copies", c.Name))
		default:
			if why := s.occupies(c, e.At); why != "" {
				return l.Refuse(path+"/at", fmt.Sprintf("Kafka resets offsets only while the group is empty, and %s %s", c.Name, why))
			}
		}
	}
	return nil
}

// checkResetTopics finds the topics that reset_offsets is about.
func (l *loader) checkResetTopics(s *Scenario, e *Event, path string) *Error {
	place := path + "/topic"
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; c.Group == e.Group {
			e.Topics = append(e.Topics, c.Topics...)
		}
	}
	only := e.Topic
	if e.Partition != "" {
		place = path + "/partition"
		if err := l.knownPartition(s, e.Partition, place); err != nil {
			return err
		}
		only, _, _ = ParsePartition(e.Partition)
	}
	if only == "" {
		return nil
	}
	if !slices.Contains(e.Topics, only) {
		return l.Refuse(place, fmt.Sprintf("the group %s reads %s", e.Group, strings.Join(e.Topics, ", ")), nearest(only, e.Topics))
	}
	e.Topics = []string{only}
	return nil
}

// checkPill holds a poison pill to a partition that somebody reads.
func (l *loader) checkPill(s *Scenario, e *Event, path string) *Error {
	if err := l.knownPartition(s, e.Partition, path+"/partition"); err != nil {
		return err
	}
	topic, _, _ := ParsePartition(e.Partition)
	if !s.written(topic) || !s.readBy(topic, func(c *Consumer) bool { return !c.Share }) {
		return l.Refuse(path+"/partition", "no consumer would reach this record: the topic needs a producer, and a consumer that is not in a share group")
	}
	return nil
}

// Poisons tells whether a consumer reads a partition that gets a poison pill.
func (s *Scenario) Poisons(c *Consumer) bool {
	return !c.Share && slices.ContainsFunc(s.Timeline, func(e Event) bool {
		topic, _, _ := ParsePartition(e.Partition)
		return e.Fault == "poison_pill" && slices.Contains(c.Topics, topic)
	})
}

// occupies says why a consumer is in its group from a time on until it starts again, if so.
func (s *Scenario) occupies(c *Consumer, at time.Duration) string {
	stops := append(slices.Clone(c.Pauses), Window{For: c.StartAt})
	if c.StopAt > 0 {
		stops = append(stops, Window{At: c.StopAt, For: s.Duration - c.StopAt + s.Settle})
	}
	i := slices.IndexFunc(stops, func(w Window) bool { return w.At <= at && at < w.At+w.For })
	if i < 0 {
		return "is running at that time; give it a pause"
	}
	session := time.Duration(c.Settings.SessionTimeoutMillis) * time.Millisecond
	if w := stops[i]; w.At > 0 && w.For <= session && (c.InstanceIDs || c.Settings.GroupInstanceID != "") {
		return fmt.Sprintf("is a static member and stays in the group for session.timeout.ms (%s) after it stops; make the pause longer", session)
	}
	return ""
}
