package log

import (
	"errors"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
)

// HazardKind names a rule by which Apache Kafka can reorder or duplicate the batches of an
// idempotent producer.
type HazardKind uint8

// The kinds of Hazard.
const (
	// HazardFirstSequence: the leader accepted the first batch of an unknown producer at a
	// sequence above 0, so it overtook the batches before it.
	HazardFirstSequence HazardKind = iota + 1
	// HazardSnapshot: the leader rejected the retry of a batch that is in the log, because
	// the producer snapshot that it loaded holds only the last batch.
	HazardSnapshot
	// HazardOldBatch: the leader rejected the retry of a batch that is in the log, because
	// the batch is older than the producer's last five.
	HazardOldBatch
	// HazardCompacted: the leader rejected the retry of a batch that compaction had removed
	// before it copied the log. Both behaviors do, since nothing shows that it was stored.
	HazardCompacted
)

// Hazard is one decision in which a leader followed Apache Kafka's rule where Windtunnel's
// would have protected the producer. The producer responds with a new epoch and sends its
// unacknowledged batches again.
type Hazard struct {
	Kind          HazardKind
	Partition     Partition
	ProducerID    int64
	ProducerEpoch int16
	Sequence      int32 // the first one of the batch
}

// hazardsMax bounds the hazards that one process records.
const hazardsMax = 4096

// Hazards is the record of one process. It holds nothing else of the node, so a simulation
// can keep it after the process has died.
type Hazards struct {
	// HasCutAtHole is set if recovery has cut a log at a hole between two segments. Apache Kafka keeps such a hole.
	HasCutAtHole bool
	// HasFilledIndexInFetch is set if a follower has rolled a segment between two batches of one fetch, because an index was full.
	// Apache Kafka's follower fails there.
	HasFilledIndexInFetch bool
	// HasFoundLogTwice is set if two log directories had a log of the same replica at the start. Apache Kafka refuses to start then.
	HasFoundLogTwice bool
	// HasNothingPendingUpload is set if a follower that skips uploaded records has asked a leader whose whole log is uploaded.
	// Apache Kafka's follower then waits for the next write.
	HasNothingPendingUpload bool
	// HasOutlastedSession is set if a restarted coordinator was refused by the controller for longer than a member's session.
	// Apache Kafka expels that member.
	HasOutlastedSession bool
	list                []Hazard
}

// All returns the first hazard of each kind, partition and producer epoch, oldest first.
func (h *Hazards) All() []Hazard { return h.list }

// add reports whether the hazard is new and there was room for it.
func (h *Hazards) add(next Hazard) bool {
	known := slices.ContainsFunc(h.list, func(old Hazard) bool {
		old.Sequence = next.Sequence
		return old == next
	})
	if known || len(h.list) == hazardsMax {
		return false
	}
	h.list = append(h.list, next)
	return true
}

// Hazards returns the record of this process. With the windtunnel behavior it only holds HazardCompacted.
func (m *Manager) Hazards() *Hazards { return m.hazards }

// errFirstSequence is the ErrOutOfOrderSequence that Apache Kafka does not raise.
var errFirstSequence = fmt.Errorf("%w", ErrOutOfOrderSequence)

// errCompactedAway is the ErrOutOfOrderSequence of an old batch that this replica has never seen.
var errCompactedAway = fmt.Errorf("%w", ErrOutOfOrderSequence)

// applyKafkaRules turns the result of our sequence check into Apache Kafka's.
func (l *Log) applyKafkaRules(c *step.Context, h *head, info AppendInfo, err error) (AppendInfo, error) {
	switch {
	case errors.Is(err, errFirstSequence) && !h.attributes.Transactional():
		// Kafka requires sequence 0 only of a transaction (KIP-890).
		l.noteHazard(c, HazardFirstSequence, h, "accepting a first batch that does not begin at sequence 0")
		return AppendInfo{}, nil
	case errors.Is(err, ErrDuplicateSequence):
		kind := HazardOldBatch
		if l.producers.get(h.producer).count < batchesRemembered {
			kind = HazardSnapshot // nothing else forgets one of the last five
		}
		l.noteHazard(c, kind, h, "rejecting the retry of a stored batch as out of order")
		return AppendInfo{}, fmt.Errorf("%w: producer %d sends %d, which is not among its last batches", ErrOutOfOrderSequence, h.producer, h.sequence)
	}
	return info, err
}

func (l *Log) noteHazard(c *step.Context, kind HazardKind, h *head, what string) {
	if l.m.hazards.add(Hazard{Kind: kind, Partition: l.partition, ProducerID: h.producer, ProducerEpoch: h.producerEpoch, Sequence: h.sequence}) {
		c.Logf(edge.Warn, "log %s: %s, as Apache Kafka does: producer %d, epoch %d, sequence %d", l.partition, what, h.producer, h.producerEpoch, h.sequence)
	}
}

// loadSnapshot replaces the producer state with a snapshot's. With Kafka's behavior only
// the last batch of each producer survives. The file is the same in both behaviors.
func (l *Log) loadSnapshot(data []byte, offset int64) error {
	err := l.producers.decodeSnapshot(data, offset)
	if l.m.cfg.Behavior.IsKafka() {
		for i := range l.producers.entries {
			for e := &l.producers.entries[i]; e.count > 1; {
				e.forgetOldest()
			}
		}
	}
	return err
}
