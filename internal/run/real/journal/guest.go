package journal

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// guestWriter is a producer id, or -1, with which the user's program writes to a topic of the workload.
type guestWriter struct {
	topic      string
	producerID int64
}

// guestWritersMax bounds the memory for a program that makes a producer for each record.
const guestWritersMax = 1 << 16

// GuestWrites records that the user's program is about to send a batch. The program may put a record of the workload back into
// its topic, and only the producer id tells that copy from a broker's duplicate.
func (j *Journal) GuestWrites(topic string, producerID int64) {
	writes := func(p spec.Producer) bool { return p.Writes(topic) }
	looksAlike := func(p spec.Producer) bool { return writes(p) && producerID < 0 && !p.Settings.EnableIdempotence }
	if producers := j.scenario.Workload.Producers; !slices.ContainsFunc(producers, writes) || slices.ContainsFunc(producers, looksAlike) {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.guestWriters) < guestWritersMax {
		j.guestWriters[guestWriter{topic, producerID}] = true
	}
}

// IsOfGuest reports whether the user's program has written the records of a topic that have this producer id.
func (j *Journal) IsOfGuest(topic string, producerID int64) bool {
	if !j.guest {
		return false
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.guestWriters[guestWriter{topic, producerID}]
}
