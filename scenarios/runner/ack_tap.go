package runner

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Ack is the acknowledgement of records that were sent at one instant. Times count from the start of the load.
type Ack struct {
	Records int64
	// Sent is when the producer took the records. It is later than they were due, from which a result's latencies count, if a
	// full buffer has blocked the application.
	Sent time.Duration
	At   time.Duration
}

func (r *run) reportAck(b *client.Batch) {
	if r.watcher != nil {
		r.watcher.countAck(r.History.Now(), b)
	}
	if r.options.Acks == nil {
		return
	}
	at := r.History.Now().Sub(history.Origin)
	for _, due := range b.Intended {
		r.options.Acks(Ack{Records: int64(due.Count), Sent: max(due.At, b.Opened).Sub(history.Origin), At: at})
	}
}
