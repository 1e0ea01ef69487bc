package capacity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// This file has the arithmetic of the bytes on disk. All of them are those of one copy of a topic.

// store is a topic with what it holds today, and what it receives in a second.
type store struct {
	*spec.Topic
	today, rate, peak float64
	// limits is the retention of the brokers' disks, or that of the whole log.
	limits config.AgeAndSize
	// uploadWait is the most seconds until a leader finds a closed segment to upload.
	uploadWait float64
	// overdue is the most seconds for which a broker keeps a segment that retention no longer needs: between two checks, or
	// before the first one after its start.
	overdue float64
}

// wholeOf has only the retention of a topic's whole log, with the part in the object store.
func wholeOf(t *spec.Topic) store {
	return store{Topic: t, limits: config.AgeAndSize{Millis: t.Settings.RetentionMillis, Bytes: t.Settings.RetentionBytes}}
}

// storeOf is the part of a topic that is on the brokers' disks. It prefers a mean to the rate of the load, which is a peak:
// that of a history that fills the retention, or workload.average.
func storeOf(s *spec.Scenario, t *spec.Topic) store {
	brokers, peak := &s.Cluster.Brokers.Settings, s.WrittenTo(t.Name).Bytes
	st := store{Topic: t, today: float64(t.LocalHistoryBytes()), rate: peak, peak: peak, limits: t.Settings.LocalRetention()}
	unchecked := max(brokers.LogRetentionCheckIntervalMillis, brokers.LogInitialTaskDelayMillis)
	st.overdue = float64(unchecked+t.Settings.FileDeleteDelayMillis) / 1000
	const nearlyFull, day = 0.9, 24 * time.Hour
	showsMean := !st.hasRemotePart() || t.History.Age >= day // a few local hours may be the quietest of the day
	if showsMean && t.History.Age > 0 && t.History.Age.Seconds() >= nearlyFull*st.retention() {
		st.rate = min(st.rate, float64(t.History.Size)/t.History.Age.Seconds())
	} else if share := s.Workload.Average; share != nil {
		st.rate *= float64(*share) / 1e6
	}
	st.uploadWait = float64(brokers.Tiering.TaskIntervalMillis) / 1000
	return st
}

// whole adds the part that is only in the object store.
func (st store) whole() store {
	st.today, st.limits = float64(st.History.Size), wholeOf(st.Topic).limits
	return st
}

// hasRemotePart reports whether some records are only in the object store.
func (st store) hasRemotePart() bool { return st.limits != st.whole().limits }

func (st store) deletes() bool { return st.Settings.CleanupPolicy.Has(config.CleanupDelete) }

// retention is in seconds, and may be infinite.
func (st store) retention() float64 {
	if !st.deletes() || st.limits.Millis < 0 {
		return math.Inf(1)
	}
	return float64(st.limits.Millis) / 1000
}

// kept is what the retention keeps at a rate. Brokers delete whole segments, so a partition has half a segment more on average.
func (st store) kept(rate float64) float64 {
	partitions := float64(st.Partitions)
	kept := rate * st.retention()
	if rate == 0 {
		return st.today
	}
	if st.deletes() && st.limits.Bytes >= 0 {
		kept = min(kept, partitions*float64(st.limits.Bytes))
	}
	return kept + st.active(rate)
}

// active is the mean size of all active segments together.
func (st store) active(rate float64) float64 {
	return min(segmentOfEach(st.Topic), rate*float64(st.Settings.SegmentMillis)/1000) / 2
}

// fullest is what the disks hold just before the brokers delete segments. Equally busy partitions roll their segments together,
// so each of them then has a whole segment more than its retention.
func (st store) fullest(rate float64) float64 {
	if !st.Settings.Uploads() || rate == 0 {
		return st.kept(rate) + st.active(rate) + rate*st.overdue
	}
	// A local retention of hours can lie within the peak, and deletes only what is uploaded.
	local := st.writtenIn(st.retention()+st.overdue) * rate / st.rate
	if st.limits.Bytes >= 0 {
		local = min(local, float64(st.Partitions)*float64(st.limits.Bytes)+rate*st.overdue)
	}
	return max(local+st.active(rate), st.pendingUpload(rate)+rate*st.overdue) + st.active(rate)
}

// writtenIn is the most that a topic receives in some seconds: its peak, but no more than its mean in each day.
func (st store) writtenIn(seconds float64) float64 {
	const day = 24 * 60 * 60
	if math.IsInf(seconds, 1) {
		return seconds
	}
	return math.Floor(seconds/day)*day*st.rate + min(math.Mod(seconds, day)*st.peak, day*st.rate)
}

// pendingUpload is what the leaders of a tiered topic have not uploaded while the store works.
func (st store) pendingUpload(rate float64) float64 {
	if rate == 0 {
		return 0
	}
	st.limits = st.Settings.CopyLag()
	return min(st.kept(rate), rate*Horizon.Seconds()) + rate*st.uploadWait
}

// after is what the topic holds after some time, if the load grows by a factor meanwhile. A compacted topic only grows by that factor.
func (st store) after(elapsed time.Duration, factor float64) float64 {
	if st.Compacted() {
		return st.today * factor
	}
	meanFactor := 1.0
	if factor > 1 {
		meanFactor = (factor - 1) / math.Log(factor)
	}
	return min(st.today+st.rate*meanFactor*elapsed.Seconds(), max(st.today, st.fullest(st.rate*factor)))
}

// retained returns what each topic holds for a rebuild or a backfill, and whether any of that is assumed.
func (a *assessor) retained() (bytes map[string]float64, assumed bool) {
	const unlimitedRetention = 7 * 24 * time.Hour // Kafka's default stands in
	s := a.stated
	bytes = map[string]float64{}
	var guesses []string
	for i := range s.Topics {
		st := storeOf(s, &s.Topics[i])
		if stated, isStated := a.Retained[st.Name]; isStated {
			bytes[st.Name] = a.Headroom * float64(stated)
		} else if bytes[st.Name] = st.today; st.today == 0 && st.rate > 0 && !st.Compacted() {
			guesses = append(guesses, st.Name)
			if bytes[st.Name] = st.kept(st.rate); math.IsInf(bytes[st.Name], 1) {
				bytes[st.Name] = st.rate * unlimitedRetention.Seconds()
			}
		}
	}
	fullest := 1.0
	for b, held := range heldBy(s, func(t *spec.Topic) float64 { return bytes[t.Name] }) {
		if capacity := capacityOf(s, brokersOf(s)[b]); capacity > 0 {
			fullest = max(fullest, held/capacity)
		}
	}
	for _, name := range guesses { // no disk holds more than its capacity
		bytes[name] /= fullest
	}
	return bytes, len(guesses) > 0
}

// withWholeReplicas places each topic whose partitions the brokers cannot share equally. Otherwise a broker would seem to hold a
// part of a replica, and a run could give it more data than its projection assumes.
func withWholeReplicas(s *spec.Scenario) *spec.Scenario {
	placed, replicas := *s, 0
	placed.Topics = slices.Clone(s.Topics)
	for i := range placed.Topics {
		if t := &placed.Topics[i]; !t.Implied && len(t.Replicas) == 0 && int(t.Partitions)%len(brokersOf(s)) != 0 {
			t.Replicas = s.Cluster.PlacementInTurn(replicas, t)
			replicas += int(t.Partitions * t.ReplicationFactor)
		}
	}
	return &placed
}

// heldBy spreads an amount of each topic over its replicas, and returns the sum of each broker.
func heldBy(s *spec.Scenario, amount func(*spec.Topic) float64) []float64 {
	held := make([]float64, len(brokersOf(s)))
	for i := range s.Topics {
		each := amount(&s.Topics[i])
		for b, share := range s.Cluster.ReplicaShares(&s.Topics[i]) {
			held[b] += share * each
		}
	}
	return held
}

func capacityOf(s *spec.Scenario, broker spec.Node) float64 {
	disks := s.Cluster.Machine(broker).Disks
	return float64(disks.Capacity) * float64(disks.Count)
}

// future is the disks of a cluster over time.
type future struct {
	scenario *spec.Scenario
	stores   []store
	shares   [][]float64 // by topic and broker
	grows    bool
}

func futureOf(s *spec.Scenario) future {
	growing := future{scenario: s, grows: true}
	for i := range s.Topics {
		growing.stores = append(growing.stores, storeOf(s, &s.Topics[i]))
		growing.shares = append(growing.shares, s.Cluster.ReplicaShares(&s.Topics[i]))
	}
	return growing
}

// foresight is how far ahead a disk is followed.
const foresight = 5 * 365 * 24 * time.Hour

func (f *future) held(broker int, elapsed time.Duration) (bytes float64, largest string) {
	factor, most := 1.0, 0.0
	if f.grows {
		factor = grownBy(f.scenario, elapsed)
	}
	for i, st := range f.stores {
		held := f.shares[i][broker] * st.after(elapsed, factor)
		if bytes += held; held > most {
			most, largest = held, st.Name
		}
	}
	return bytes, largest
}

// filled is what a broker holds once each retention is reached, if the load does not grow.
func (f *future) filled(broker int) (bytes float64) {
	for i, st := range f.stores {
		bytes += f.shares[i][broker] * st.filled()
	}
	return bytes
}

// fullAfter is more than foresight if the broker's disks last.
func (f *future) fullAfter(broker int, capacity float64) time.Duration {
	return time.Second * time.Duration(sort.Search(int(foresight/time.Second)+1, func(seconds int) bool {
		held, _ := f.held(broker, time.Duration(seconds)*time.Second)
		return held >= capacity
	}))
}

// projectDisks fails if today's load fills a disk, or if its growth does within Horizon.
func (a *assessor) projectDisks(r *Result) error {
	s := withWholeReplicas(a.stated)
	r.Title, r.KeepsUp, r.Projected = "retention fills the disks", true, true
	growing := futureOf(s)
	type limited struct {
		index     int
		name      string
		capacity  float64
		fullAfter time.Duration
		use       float64
	}
	var brokers []limited
	for b, n := range brokersOf(s) {
		if capacity := capacityOf(s, n); capacity > 0 {
			held, _ := growing.held(b, Horizon)
			brokers = append(brokers, limited{b, n.Name, capacity, growing.fullAfter(b, capacity), held / capacity})
		}
	}
	if len(brokers) == 0 {
		return drill.NotApplicable("the disks' capacity is unknown")
	}
	if s.Cluster.Tiered {
		return fmt.Errorf("%w. To state that, add %s", ErrTiered, TieringFlags)
	}
	first := slices.MinFunc(brokers, func(a, b limited) int {
		return cmp.Or(cmp.Compare(a.fullAfter, b.fullAfter), cmp.Compare(b.use, a.use))
	})
	needed, topic := growing.held(first.index, Horizon)
	needed = max(needed, growing.filled(first.index))
	r.Disk = &Disk{Node: first.name, Topic: topic, CapacityBytes: int64(first.capacity), NeededBytes: int64(min(needed, math.MaxInt64/2))}
	r.Resources = []reports.ResourceUse{useOf(reports.ResourceDiskSpace, first.name, 100*first.use)}
	if first.fullAfter > foresight {
		return nil
	}
	r.Disk.FullInSeconds = new(first.fullAfter.Seconds())
	if !a.Today.IsZero() {
		r.Disk.FullOn = a.Today.Add(first.fullAfter).Format(time.DateOnly)
	}
	flat := growing
	flat.grows = false
	if first.fullAfter <= Horizon || flat.fullAfter(first.index, first.capacity) <= foresight {
		r.KeepsUp = false
		r.fail(DiskFills, fmt.Sprintf("The disk of %s is full %s, and the broker then stops.", first.name, r.Disk.When()))
	}
	return nil
}

// When is a phrase such as "on 2031-05-17, in 12 days". It is empty if the disks last.
func (d *Disk) When() string {
	if d.FullInSeconds == nil {
		return ""
	}
	when := "in " + DurationText(*d.FullInSeconds)
	if d.FullOn != "" {
		return "on " + d.FullOn + ", " + when
	}
	return when
}

// DurationText spells a projected time, which may be months.
func DurationText(seconds float64) string {
	const day = 24 * 60 * 60
	if seconds >= 2*day {
		return fmt.Sprintf("%.0f days", seconds/day)
	}
	return quantity.SecondsText(math.Round(seconds))
}
