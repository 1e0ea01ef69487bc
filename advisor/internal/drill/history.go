package drill

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// A standard drill lasts a minute or two, so it cannot wait for a broker to copy a long history; the capacity drills project that.
// Of the rest of a history, a drill touches only the newest segment of each partition, which a broker scans after a crash.
const (
	// CopiedBytesMax bounds the history of all topics together in a drill that empties a disk.
	CopiedBytesMax = 64 << 20
	// keptSegments leaves the seed to decide how full the newest segment is, as it does with the whole history.
	keptSegments = 2
)

// shortenHistory makes the cost of a drill independent of the data on disk.
func (d *Drill) shortenHistory(s *spec.Scenario) {
	if d.Kind == Capacity { // it has chosen its own history
		return
	}
	var total float64
	for _, t := range s.Topics {
		total += float64(t.History.Size)
	}
	for i := range s.Topics {
		t := &s.Topics[i]
		if t.History.Size == 0 {
			continue
		}
		whole := t.InitialHistory()
		size := min(int64(whole.Size), keptSegments*t.Partitions*t.HistorySegmentBytes())
		if d.emptiesDisk() {
			size = min(size, int64(float64(whole.Size)*CopiedBytesMax/total))
		}
		if size = max(size, t.Partitions*int64(whole.MessageSize)); size < int64(whole.Size) {
			t.History.Size = spec.Size(size)
			shortenLags(s, t)
		}
	}
}

func (d *Drill) emptiesDisk() bool {
	for _, event := range d.Timeline {
		if event.Get("lose") != nil {
			return true
		}
	}
	return false
}

func shortenLags(s *spec.Scenario, t *spec.Topic) {
	const recordOverheadMax = 80 // see the key lag
	records := int64(t.History.Size) / t.Partitions / (int64(t.InitialHistory().MessageSize) + recordOverheadMax)
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		c.Lag = slices.Clone(c.Lag)
		for j := range c.Lag {
			if c.Lag[j].Topic == t.Name {
				c.Lag[j].Records = min(c.Lag[j].Records, records)
			}
		}
	}
}
