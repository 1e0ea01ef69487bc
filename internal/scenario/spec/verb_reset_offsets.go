package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// ResetOffsets is the operator action reset_offsets.
type ResetOffsets struct {
	Group      string        `key:"group" need:"yes" doc:"the group."`
	Topic      string        `key:"topic" doc:"limits the reset to this topic."`
	Partition  string        `key:"partition" doc:"limits the reset to this partition."`
	ToEarliest bool          `key:"to_earliest" need:"one" default:"false" doc:"to the first record of each partition."`
	ToLatest   bool          `key:"to_latest" need:"one" default:"false" doc:"to the end of each partition."`
	ByDuration time.Duration `key:"by_duration" need:"one" default:"0s" min:"0s" max:"720h" doc:"to the first record of at most this age."`
	ShiftBy    int64         `key:"shift_by" need:"one" default:"0" min:"-1000000000000" max:"1000000000000" doc:"moves the committed offsets forward by this many, or back if negative."`
	Topics     []string      // those that are meant
}

func init() {
	defineVerb(&ResetOffsets{}, Verb{
		Name: "reset_offsets", Operator: true,
		Blocked: ByOtherFaults, // the group's coordinator may be down for all of its pause
		Example: "{ at: 10s, operator: reset_offsets, group: readers, to_earliest: true }",
		doc: "A group's offsets are reset, as with kafka-consumer-groups --reset-offsets: in all its topics, in one topic or " +
			"in one partition. Its consumers must be stopped at that time, by pauses, start_at or stop_at. After a rewind, " +
			"every record must be delivered again; skipped records are not delivered. It lasts until the coordinator has the " +
			"offsets.",
	})
}

func (r *ResetOffsets) traits(*Event) Trait {
	return when(r.ToLatest || r.ByDuration > 0 || r.ShiftBy > 0, SkipsRecords)
}

// check requires one place to go to, and a group that is stopped.
func (r *ResetOffsets) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	if err := l.knownGroup(s, r.Group, path+"/group"); err != nil {
		return err
	}
	ways := []string{"to_earliest", "to_latest", "by_duration", "shift_by"}
	if err := l.exclusive(path, ways...); err != nil {
		return err
	}
	switch {
	case !r.ToEarliest && !r.ToLatest && r.ByDuration == 0 && r.ShiftBy == 0:
		return l.Refuse(path+"/"+l.given(path, ways...)[0], "reset_offsets does nothing")
	case l.Has(path+"/topic") && l.Has(path+"/partition"):
		return l.Refuse(path+"/topic", "topic and partition cannot be used together")
	case s.ShareGroup(r.Group) != nil:
		return l.Refuse(path+"/group", "a share group has no committed offsets; share.auto.offset.reset sets where it starts")
	}
	if err := r.findTopics(l, s, path); err != nil {
		return err
	}
	for i := range s.Workload.Consumers {
		switch c := &s.Workload.Consumers[i]; {
		case c.Group != r.Group:
		case c.CopiesOnce():
			return l.Refuse(path+"/group", fmt.Sprintf("%s uses copy_to, and a reset would duplicate or skip copies", c.Name))
		default:
			if why := s.occupies(c, e.At); why != "" {
				return l.Refuse(path+"/at", fmt.Sprintf("Kafka resets offsets only while the group is empty, and %s %s", c.Name, why))
			}
		}
	}
	return nil
}

// findTopics finds the topics that reset_offsets is about.
func (r *ResetOffsets) findTopics(l *loader, s *Scenario, path string) *yamltree.Error {
	place := path + "/topic"
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; c.Group == r.Group {
			r.Topics = append(r.Topics, c.Topics...)
		}
	}
	only := r.Topic
	if r.Partition != "" {
		place = path + "/partition"
		if err := l.knownPartition(s, r.Partition, place); err != nil {
			return err
		}
		only = topicOf(r.Partition)
	}
	if only == "" {
		return nil
	}
	if !slices.Contains(r.Topics, only) {
		return l.Refuse(place, fmt.Sprintf("the group %s reads %s", r.Group, strings.Join(r.Topics, ", ")), nearest(only, r.Topics))
	}
	r.Topics = []string{only}
	return nil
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

func (r *ResetOffsets) change() string {
	text := r.Group
	if of := r.Topic + r.Partition; of != "" {
		text += " " + of
	}
	switch {
	case r.ToEarliest:
		return text + " to_earliest"
	case r.ToLatest:
		return text + " to_latest"
	case r.ByDuration > 0:
		return text + " by_duration " + r.ByDuration.String()
	}
	return fmt.Sprintf("%s shift_by %d", text, r.ShiftBy)
}

func (r *ResetOffsets) scale(n Scale) {
	distance := max(r.ShiftBy, -r.ShiftBy)
	divide(&distance, n, 1)
	r.ShiftBy = distance * int64(cmp.Compare(r.ShiftBy, 0))
}

// arrange lets a group go on elsewhere after a pause, mostly behind what it has read.
func (r *ResetOffsets) arrange(g *Generator, e *Event) bool {
	all := g.Scenario.Workload.Consumers
	stopped := slices.DeleteFunc(slices.Clone(all), func(c Consumer) bool {
		alone := !slices.ContainsFunc(all, func(o Consumer) bool { return o.Group == c.Group && o.Name != c.Name })
		return !alone || len(c.Pauses) == 0 || c.Pauses[0].For < 4*time.Second || c.Share || c.InstanceIDs || c.CopyTo != ""
	})
	if len(stopped) == 0 {
		return false
	}
	c := pick(g, "group", stopped...)
	r.Group = c.Group
	e.At = c.Pauses[0].At + g.millis("reset at", 0, c.Pauses[0].For/2)
	switch g.number("reset to", 0, 3) {
	case 0:
		r.ToEarliest = true
	case 1:
		r.ByDuration = g.millis("reset by", time.Second, 11*time.Second)
	case 2:
		r.ShiftBy = -g.number("shift", 1, 500)
	default:
		r.ToLatest = true
	}
	return true
}
