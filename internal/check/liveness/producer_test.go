package liveness

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a refusal of the last batch does not hide ten minutes of batches that expired unfilled, and lasting refusals stay the cause.
func TestRecordsObstacle(t *testing.T) {
	const length = 10 * time.Minute
	entry := &spec.Producer{BatchRecords: 7}
	entry.Settings.DeliveryTimeoutMillis = 11_000
	for name, c := range map[string]struct {
		first, firstRefused time.Duration
		count               int64
		want                reports.Obstacle
	}{
		"only the last batch is refused": {0, length, 300, reports.ObstacleUnfilledBatches},
		"the last minute is refused":     {0, length - time.Minute, 300, reports.ObstacleRejected},
		"the only batch is refused":      {length, length, 7, reports.ObstacleRejected},
		"the batches were full":          {0, length, 3000, reports.ObstacleRejected},
	} {
		s := &history.Streak{
			Count: c.count, FirstDue: history.Origin.Add(c.first), LastDue: history.Origin.Add(length),
			Permanent: true, PermanentFrom: history.Origin.Add(c.firstRefused),
		}
		if got := recordsObstacle(entry, new(history.ProducerProgress), s).Kind; got != c.want {
			t.Errorf("%s: the obstacle is %q, want %q", name, got, c.want)
		}
	}
}
