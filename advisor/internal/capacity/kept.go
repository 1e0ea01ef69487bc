package capacity

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// retentionMax is the longest retention that counts as one. Users write a longer retention to mean "for ever".
const retentionMax = 20 * 365 * 24 * time.Hour

// growsForEver reports whether neither the retention's time nor, within the foresight of the drill DiskSpace, its size ends the growth.
func (st store) growsForEver() bool {
	return !st.Compacted() && st.retention() > retentionMax.Seconds() && st.kept(st.rate) > st.today+st.rate*foresight.Seconds()
}

// fillTime is a time after which a topic holds all that its retention keeps. A topic that grows for ever gets [Horizon].
func (st store) fillTime() time.Duration {
	if st.growsForEver() {
		return Horizon
	}
	return 2 * retentionMax
}

// filled is the most that a topic holds, if the load does not grow.
func (st store) filled() float64 { return st.after(st.fillTime(), 1) }

// GrowsForEver reports whether [Kept] or [TierOf] count only the records of [Horizon] for a topic.
func GrowsForEver(s *spec.Scenario, t *spec.Topic) bool {
	return storeOf(s, t).whole().growsForEver()
}

// Kept returns the most bytes that one copy of each topic holds on the brokers' disks, if the load does not grow.
func Kept(s *spec.Scenario) map[string]int64 {
	kept := map[string]int64{}
	for i := range s.Topics {
		kept[s.Topics[i].Name] = int64(storeOf(s, &s.Topics[i]).filled())
	}
	return kept
}

// Tier is one copy of a tiered topic, if the load does not grow.
type Tier struct {
	// Remote is the most bytes in the object store.
	Remote float64
	// InOutage is the bytes that wait on the disks after the store has been down for [StoreOutageMin].
	InOutage float64
	// Segments is the mean number of uploads in a second.
	Segments float64
}

// TierOf returns the zero Tier for a topic that uploads nothing.
func TierOf(s *spec.Scenario, t *spec.Topic) Tier {
	if !t.Settings.Uploads() {
		return Tier{}
	}
	st := storeOf(s, t)
	whole := st.whole()
	tier := Tier{InOutage: st.pendingAfter(StoreOutageMin)}
	tier.Remote = min(whole.today+st.rate*whole.fillTime().Seconds(), max(whole.today, whole.kept(st.rate)))
	if st.rate > 0 {
		tier.Segments = st.rate * float64(t.Partitions) / (2 * st.active(st.rate))
	}
	return tier
}
