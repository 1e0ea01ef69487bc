package footprint

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
)

// Writes is what a partition gets in a second.
type Writes struct{ Records, Bytes float64 }

// SegmentGrowth returns the segments that a log gains on top of those that it has. Only a write rolls a segment.
func (w Writes) SegmentGrowth(t *config.Topic, segments int) Growth {
	rolls := min(max(1000/float64(t.SegmentMillis), w.Bytes/float64(t.SegmentBytes)), w.Records)
	kept, keptSeconds := t.LocalRetention(), projectionMax.Seconds()
	if kept.Millis >= 0 {
		keptSeconds = min(keptSeconds, float64(kept.Millis)/1000)
	}
	if kept.Bytes >= 0 && w.Bytes > 0 {
		keptSeconds = min(keptSeconds, float64(kept.Bytes)/w.Bytes)
	}
	growsFor := max(keptSeconds-float64(segments-1)/rolls, 0)
	return Growth{Kind: Segment, Sources: 1, PerSecond: rolls, To: Forever, Lifetime: time.Duration(growsFor * float64(time.Second))}
}
