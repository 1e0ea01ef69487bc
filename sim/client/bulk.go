package client

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// bulkBytes is about the most that a bulk reader lets a partition gather. The leader still has that much in
// memory, so the reader adds no load to the disks.
const bulkBytes = 64 << 10

// bulkReading paces a consumer with a BulkPause.
type bulkReading struct {
	pause   time.Duration
	largest int  // bytes of one partition in one fetch since the last pause
	behind  bool // a fetch since then has ended below the high watermark
}

func (b *bulkReading) fetched(records []edge.Slice) {
	bytes := 0
	for i := range records {
		bytes += records[i].Len()
	}
	b.largest = max(b.largest, bytes)
}

// nextPause is how long to wait after a poll. It shrinks while the busiest partition gathers too much.
func (b *bulkReading) nextPause(longest time.Duration) time.Duration {
	switch {
	case b.behind:
		b.pause = 0
	case b.largest > bulkBytes:
		b.pause /= 2
	case b.largest < bulkBytes/2:
		b.pause = min(max(b.pause+b.pause/4, time.Millisecond), longest)
	}
	b.largest, b.behind = 0, false
	return b.pause
}
