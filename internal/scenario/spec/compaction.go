package spec

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
)

// cleanerPass bounds one pass of a cleaner over a log of a scenario's size while
// nothing slows it down; slowOperations is how many disk operations one then takes
// at most, each of which a slow disk delays.
const (
	cleanerPass    = 2 * time.Second
	slowOperations = 200
)

// passOf bounds one pass of a cleaner: it stands still with its broker, and takes
// longer with a slow disk.
func passOf(s *Scenario) time.Duration {
	pass := cleanerPass
	for i := range s.Timeline {
		e := &s.Timeline[i]
		switch {
		case e.Target.Kind == TargetClients:
		case e.has(SlowsCleaners):
			pass += e.For
		case e.has(DelaysDisk):
			pass += slowOperations * e.Latency()
		}
	}
	return pass
}

// returnTime is how long a replica may need to follow its leader again and to have
// caught up.
const returnTime = 20 * time.Second

// awayOf bounds how long the timeline keeps a replica from following its leader,
// faults that overlap taken together. One that never returns misses nothing.
func awayOf(s *Scenario) (longest time.Duration) {
	events := slices.Clone(s.Timeline)
	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	var from, to time.Duration
	for i := range events {
		e := &events[i]
		if e.Target.Kind == TargetClients || e.has(KeepsReplicas) {
			continue
		}
		end := e.End()
		if end == e.At {
			end = s.Duration + s.Settle // until then, as far as the file tells
		}
		if begin := e.At - As[RestoreBackup](e.Action).Age; begin > to { // a restored disk has been away since it was copied
			from = begin
		} else {
			from = min(from, begin)
		}
		to = max(to, end+returnTime)
		longest = max(longest, to-from)
	}
	return longest
}

// CompactionOf is what the cleaners of a topic may do.
func (s *Scenario) CompactionOf(t *Topic) guarantee.Compaction {
	return guarantee.Compaction{
		MinLagMillis: t.Settings.MinCompactionLagMillis, DeleteRetentionMillis: t.Settings.DeleteRetentionMillis,
		PassMillis: passOf(s).Milliseconds(), Transactions: s.Transactional(t.Name),
	}
}

// changelogKeys is how many different keys a group writes to a compacted topic.
const changelogKeys = 1000

// CopyKeys are the keys of the copies that a group writes. In a compacted topic they stand for the changelog of a state
// store; other copies have no key.
func (s *Scenario) CopyKeys(c *Consumer) Keys {
	if s.Topic(c.CopyTo).Compacted() {
		return Keys{Distribution: "uniform", Cardinality: changelogKeys}
	}
	return Keys{Distribution: "none"}
}

// compactionTraits is what the claims about compaction are a function of.
func compactionTraits(s *Scenario) (c guarantee.CompactionTraits) {
	for i := range s.Topics {
		t := &s.Topics[i]
		if !t.Compacted() {
			continue
		}
		if c.Topics == 0 || t.Settings.MinCompactionLagMillis < c.MinLagMillis {
			c.MinLagMillis = t.Settings.MinCompactionLagMillis
		}
		if c.Topics == 0 || t.Settings.DeleteRetentionMillis < c.DeleteRetentionMillis {
			c.DeleteRetentionMillis = t.Settings.DeleteRetentionMillis
		}
		c.DeletedToo = c.DeletedToo || t.Settings.CleanupPolicy.Has(config.CleanupDelete)
		c.ClocksWrong = c.ClocksWrong || s.EventAge(t) > 0
		c.Topics++
	}
	c.PassMillis, c.AwayMillis = passOf(s).Milliseconds(), awayOf(s).Milliseconds()
	for i := range s.Timeline {
		c.ClocksWrong = c.ClocksWrong || s.Timeline[i].SetsClock()
	}
	c.MarkersMissed = c.AwayMillis > 0 && slices.ContainsFunc(s.Topics, func(t Topic) bool {
		return t.Compacted() && s.Transactional(t.Name) && (c.ClocksWrong || t.Settings.DeleteRetentionMillis <= c.AwayMillis)
	})
	return c
}
