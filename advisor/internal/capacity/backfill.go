package capacity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// BackfillAge is how far back the group of the drill Backfill begins, unless its topics hold less.
const BackfillAge = 3 * time.Hour

// runBackfill rewinds the group that reads the most. The old records of a tiered topic come from the object store.
func (a *assessor) runBackfill(r *Result, budget float64) error {
	r.Title = "a group reads the last hours again"
	base := a.atPeak(1)
	retained, assumed, err := a.retainedLocally()
	if err != nil {
		return err
	}
	groups := slices.DeleteFunc(groupsOf(base), func(g group) bool {
		return g.Bytes == 0 || slices.ContainsFunc(g.topics, func(name string) bool {
			return !base.AllowsHistory(base.Topic(name)) || base.Topic(name).Implied
		})
	})
	if len(groups) == 0 {
		return drill.NotApplicable("no consumer group reads a topic that can have history")
	}
	g := slices.MaxFunc(groups, func(a, b group) int { return cmp.Compare(a.Bytes, b.Bytes) })
	w := &work{inflow: g.Bytes, gainMax: 2 * gainMaxOf(base, brokersOf(base)[0]), from: groupsReady + loadReady}
	w.gainUsual, r.Group = backfillGain(base, g), g.name
	old := map[string]float64{}
	for _, name := range g.topics {
		if st := storeOf(a.stated, a.stated.Topic(name)); st.hasRemotePart() {
			const segmentsMin = 4 // the newest segment of each partition is local
			retained[name], r.FromStore = TierOf(a.stated, st.Topic).Remote, true
			w.bytesMin += segmentsMin * segmentOfEach(base.Topic(name))
		}
		old[name] = min(retained[name], a.stated.WrittenTo(name).Bytes*BackfillAge.Seconds())
		w.bytes += old[name]
		r.BytesAssumed = r.BytesAssumed || assumed && old[name] == retained[name] && a.stated.Topic(name).History.Size == 0
	}
	if w.bytes == 0 {
		return drill.NotApplicable("the topics hold no old records")
	}
	if r.FromStore {
		r.Title = "a group reads old records from the store"
	}
	w.left = g.unreadBytes
	w.prepare = func(share, gain float64, seconds int) (setup, error) {
		s, err := withTimeline(base, Backfill, w.from+seconds+2)
		if err != nil {
			return setup{}, err
		}
		a.rewindGroup(s, g, func(topic string) float64 { return share * old[topic] })
		removeSpaceLimit(s)
		shrinkCaches(s, share, (LoadOf(s).Stored+gain)/float64(len(brokersOf(s))))
		return setup{scenario: s, loadFrom: groupsReady, except: g.name}, nil
	}
	ends, err := a.runWork(r, w, budget)
	if err == nil && ends && r.Projected {
		ends = boundByDisks(r, base)
	}
	if err == nil && !ends {
		r.fail(NeverEnds, fmt.Sprintf("Group %s never catches up: it reads no more than producers write.", g.name))
	}
	return err
}

func (g group) unreadBytes(x *run, second int) float64 {
	const recordsInFlight = 5
	unread := float64(x.samples[second].Unread[g.name]-recordsInFlight) * x.scale
	if unread <= x.calmDelay*g.Records {
		return 0
	}
	return unread * g.Bytes / g.Records
}

// boundByDisks keeps a projected backfill or upload within what the disks can read, and returns false if that work then never ends.
// A short run finds the newest records in the page cache. Over hours they leave the cache, and the group reads them from the disks too.
func boundByDisks(r *Result, s *spec.Scenario) (ends bool) {
	uncached, gain := float64(r.Bytes), -LoadOf(s).Stored-r.inflow
	for _, broker := range brokersOf(s) {
		disks := s.Cluster.Machine(broker).Disks
		if disks.Bandwidth == 0 {
			return true
		}
		uncached -= float64(disks.PageCache)
		gain += float64(disks.Bandwidth) * float64(disks.Count)
	}
	switch {
	case uncached <= 0:
	case gain <= 0:
		r.Seconds = 0
		return false
	case r.FromStore: // only the way through the local records needs the disks
	case math.Round(uncached/gain) > r.Seconds:
		r.Seconds = math.Round(uncached / gain)
		r.BytesPerSecond = float64(r.Bytes) / r.Seconds
	}
	return true
}

// backfillGain estimates how many old bytes a group reads in a second. All its members read at once, from all brokers. A run with
// too little data would end within seconds, before any disk is busy.
func backfillGain(s *spec.Scenario, g group) float64 {
	const usualShare = 0.5
	var members, partitions int64
	for _, c := range s.Workload.Consumers {
		if c.Group == g.name {
			members += c.Count
		}
	}
	for _, name := range g.topics {
		partitions += s.Topic(name).Partitions
	}
	brokers := brokersOf(s)
	ofBrokers := float64(min(int64(len(brokers)), partitions)) * bandwidthOf(s, brokers[0])
	return usualShare * min(ofBrokers, float64(min(members, partitions))*oneFetcher)
}

// rewindGroup lets a group start just before the work, and so many bytes back in each of its topics.
func (a *assessor) rewindGroup(s *spec.Scenario, g group, bytes func(topic string) float64) {
	for _, name := range g.topics {
		rewind(s, g.name, s.Topic(name), bytes(name))
		if storeOf(a.stated, a.stated.Topic(name)).hasRemotePart() {
			moveHistoryToStore(s.Topic(name))
		}
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; c.Group == g.name {
			c.StartAt = (groupsReady + loadReady - 1) * time.Second
		}
	}
}

// rewind gives a topic so many bytes of history, and lets a group begin at their start.
func rewind(s *spec.Scenario, group string, t *spec.Topic, bytes float64) {
	const recordOverheadMax = 80 // see the key lag
	written := s.WrittenTo(t.Name)
	if written.Records == 0 {
		return
	}
	recordBytes := written.Bytes / written.Records
	records := int64(bytes / recordBytes / float64(t.Partitions))
	setHistory(s, t, float64((records+1)*t.Partitions)*(recordBytes+recordOverheadMax), spec.History{})
	isReader := func(c spec.Consumer) bool { return c.Group == group && slices.Contains(c.Topics, t.Name) }
	at := slices.IndexFunc(s.Workload.Consumers, isReader)
	if t.History.Size == 0 {
		return
	}
	for partition := range t.Partitions {
		c := &s.Workload.Consumers[at]
		c.Lag = append(c.Lag, spec.Lag{Topic: t.Name, Partition: partition, Records: records})
	}
}

// removeSpaceLimit keeps a backfill's history from filling the disks. That history is larger than the topic's own records, and so
// young that retention leaves it until the group has read it. Reading takes no space, and the drill DiskSpace judges the disks.
func removeSpaceLimit(s *spec.Scenario) {
	s.Cluster.Disks.Capacity = 0
	s.Cluster.Brokers.Overrides = slices.Clone(s.Cluster.Brokers.Overrides)
	for i := range s.Cluster.Brokers.Overrides {
		if disks := &s.Cluster.Brokers.Overrides[i].Disks; disks.Capacity != nil {
			disks.Capacity = new(spec.Size)
		}
	}
}
