package crosscluster

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// group is a consumer group whose records come from more than one cluster.
type group struct {
	name  string
	seats []*seat
	// origins are the logs whose acknowledged records the group is owed.
	origins map[*log]bool

	received    set
	redelivered int64
	// declined has what the group left out for reasons of its own, as it could with one cluster.
	declined set
	// vouched has what lies before the translated offsets at which it has started.
	vouched set
	move    *Move // its last failover that interrupted it; nil before
}

// seat is a group in one cluster.
type seat struct {
	*history.Group
	cluster *Cluster
	away    bool
	next    map[lin.Partition]int64 // where it last stood, since it arrived
}

func (t *Tracker) addGroups() {
	byName := map[string]*group{}
	for _, c := range t.Clusters {
		for _, of := range c.Groups {
			g := byName[of.Name]
			if g == nil {
				g = &group{name: of.Name, origins: map[*log]bool{}, received: set{}, declined: set{}, vouched: set{}}
				byName[of.Name] = g
				t.groups = append(t.groups, g)
			}
			g.seats = append(g.seats, &seat{Group: of, cluster: c, away: len(of.Presence) == 0, next: map[lin.Partition]int64{}})
			for at := range c.PartitionsOf(of) {
				t.addOrigins(g, c.log(at))
			}
		}
	}
	t.groups = slices.DeleteFunc(t.groups, func(g *group) bool { return !g.crosses() })
	for _, c := range t.Clusters {
		c.groups = make([]*group, len(c.Groups))
	}
	for _, g := range t.groups {
		for _, s := range g.seats {
			s.cluster.groups[s.Number] = g
		}
	}
}

// addOrigins adds a log, those that mirrors copy to it, and those to which its producers fail over.
func (t *Tracker) addOrigins(g *group, l *log) {
	if g.origins[l] {
		return
	}
	g.origins[l] = true
	for _, f := range l.inflows {
		t.addOrigins(g, f.source)
	}
	name := l.topic().Name
	for _, c := range t.Clusters {
		if l.at.Index == 0 && c != l.cluster && onlyGuestsWrite(c.Plan, name) {
			for _, sibling := range c.logs[c.Plan.TopicIndex(name)] {
				t.addOrigins(g, sibling)
			}
		}
	}
}

func onlyGuestsWrite(c *plan.Cluster, topic string) bool {
	var writers []string
	for i := range c.Workload.Producers {
		if p := &c.Workload.Producers[i]; p.Writes(topic) {
			writers = append(writers, p.Name)
		}
	}
	for i := range c.Workload.Consumers {
		if m := &c.Workload.Consumers[i]; m.CopyTo == topic {
			writers = append(writers, m.Name)
		}
	}
	return len(writers) > 0 && !slices.ContainsFunc(writers, func(name string) bool { return !slices.Contains(c.Guests, name) })
}

func (g *group) crosses() bool {
	for l := range g.origins {
		if l.cluster != g.seats[0].cluster {
			return !g.seats[0].Share
		}
	}
	return false
}

func (g *group) seatIn(c *Cluster) *seat {
	return g.seats[slices.IndexFunc(g.seats, func(s *seat) bool { return s.cluster == c })]
}

// groupOf returns nil unless the tracker follows the reader's group.
func (c *Cluster) groupOf(reader int32) *group {
	if of := c.GroupOf(reader); of != nil && !c.tracker.Overflowed {
		return c.groups[of.Number]
	}
	return nil
}

// Delivered records that a reader of a group or of the final read has received records.
// It returns how many of the first records the group had received before.
func (c *Cluster) Delivered(r *Read) (leadingRepeats int64) {
	g, ids := c.read(r)
	hasNew := false
	for _, s := range ids {
		if s = c.tracker.receiveHistory(g, s); s.length() == 0 {
			continue
		}
		again := g.received.add(s)
		if g.redelivered += again; g.move != nil {
			g.move.Redelivered += again
		}
		if !hasNew {
			leadingRepeats += again
			hasNew = again < s.length()
		}
	}
	return leadingRepeats
}

// Unreadable records that an application has skipped records that it could not deserialize.
func (c *Cluster) Unreadable(r *Read) {
	g, ids := c.read(r)
	for _, s := range ids {
		g.declined.add(s)
	}
}

func (c *Cluster) read(r *Read) (*group, []span) {
	t, l, g := c.tracker, c.log(r.Partition), c.groupOf(r.Reader)
	l.observe(r)
	if g == nil || r.Preloaded {
		return nil, nil
	}
	if l.topic().Compacted {
		c.Passed(r.Reader, r.Partition, r.Offset)
		g.seatIn(c).next[r.Partition] = offsetsOf(r).to
	}
	t.scratch = l.appendIDs(t.scratch[:0], offsetsOf(r), r.Fetched)
	return g, t.scratch
}

// Passed records that a reader has moved over offsets that compaction has emptied.
func (c *Cluster) Passed(reader int32, at lin.Partition, to int64) {
	if g := c.groupOf(reader); g != nil {
		s := g.seatIn(c)
		c.tracker.noteGap(c.log(at), span{s.next[at], to})
		s.next[at] = to
	}
}

// Positioned records where a reader continues. committed is false for a position from auto.offset.reset.
func (c *Cluster) Positioned(reader int32, at lin.Partition, offset int64, committed bool) {
	g := c.groupOf(reader)
	if g == nil || offset < 0 {
		return
	}
	s, l := g.seatIn(c), c.log(at)
	if _, resumed := s.next[at]; !resumed && g.move != nil {
		g.move.noteStart(l, offset, committed)
		if committed && g.move.translated && l.isPlainCopy() {
			g.vouched.addAll(l.contents(span{0, offset}).and(g.move.ahead))
		}
	}
	s.next[at] = offset
}

// isPlainCopy reports whether a log holds each record of one source once, in order. In any other, MirrorMaker's own translation
// can pass records.
func (l *log) isPlainCopy() bool {
	if len(l.inflows) != 1 {
		return false
	}
	f := l.inflows[0]
	return len(l.truncations)+len(f.source.truncations) == 0 && l.repeats() == 0 && f.mirror.Producer.MaxInFlight == 1
}

// split divides the logs that a group reads in one cluster at its positions.
func (s *seat) split() (behind, ahead set) {
	behind, ahead = set{}, set{}
	for at := range s.cluster.PartitionsOf(s.Group) {
		l, position := s.cluster.log(at), s.Partition(at).Position()
		behind.addAll(l.contents(span{0, position}))
		ahead.addAll(l.contents(span{position, offsetMax}))
	}
	return behind, ahead
}
