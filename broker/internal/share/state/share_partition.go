package state

import (
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
)

// sharePartition is what the log says of one.
type sharePartition struct {
	recordValue       // its last snapshot with all updates since
	updates     int64 // since the last snapshot
	offset      int64 // of the last snapshot: the log before it is not needed
	// leaderEpoch is the highest that has been heard of. In the records it begins at 0 again with
	// the state, and yet no earlier leader is to be let in.
	leaderEpoch int32
}

// replay applies a record to what was known of its share-partition, nil if there was nothing.
func (p *sharePartition) replay(v *recordValue, offset int64) *sharePartition {
	if v.keyType == keySnapshot {
		next := &sharePartition{recordValue: *v, offset: offset, leaderEpoch: v.LeaderEpoch}
		if p != nil {
			next.leaderEpoch = max(next.leaderEpoch, p.leaderEpoch)
		}
		return next
	}
	if p == nil {
		return nil // its snapshot was not needed any more, so a tombstone follows
	}
	p.updates++
	// Neither goes back, and older coordinators write -1 for what stays.
	p.LeaderEpoch, p.StartOffset = max(p.LeaderEpoch, v.LeaderEpoch), max(p.StartOffset, v.StartOffset)
	p.leaderEpoch = max(p.leaderEpoch, v.LeaderEpoch)
	p.DeliveryCompleteCount = v.DeliveryCompleteCount
	p.Batches = update(p.Batches, v.Batches, p.StartOffset)
	return p
}

// initialized returns the first snapshot of a share-partition, or of a new state epoch.
func (p *sharePartition) initialized(stateEpoch int32, start, now int64) *recordValue {
	v := &recordValue{keyType: keySnapshot, Created: now, Written: now, State: persister.State{StateEpoch: stateEpoch, StartOffset: start}}
	if start == -1 {
		v.DeliveryCompleteCount = -1
	}
	if p != nil {
		v.SnapshotEpoch = p.SnapshotEpoch + 1
	}
	return v
}

// written returns the record of what a leader says. The start offset never goes back, and what
// counts from a lower one does not count.
func (p *sharePartition) written(s persister.State, updatesMax, now int64) *recordValue {
	v := &recordValue{keyType: keyUpdate, SnapshotEpoch: p.SnapshotEpoch, State: s}
	switch {
	case s.StartOffset == p.StartOffset:
		v.DeliveryCompleteCount = max(s.DeliveryCompleteCount, p.DeliveryCompleteCount)
	case s.StartOffset < p.StartOffset:
		v.StartOffset, v.DeliveryCompleteCount = p.StartOffset, p.DeliveryCompleteCount
	}
	if p.updates < updatesMax {
		v.Batches = combine(nil, s.Batches, v.StartOffset)
		return v
	}
	v.keyType, v.SnapshotEpoch, v.StateEpoch = keySnapshot, p.SnapshotEpoch+1, p.StateEpoch
	v.Created, v.Written = now, now
	v.Batches = combine(p.Batches, s.Batches, v.StartOffset)
	return v
}

// repeated returns the snapshot of a share-partition that nobody changes.
func (p *sharePartition) repeated(now int64) *recordValue {
	v := p.recordValue
	v.SnapshotEpoch++
	v.Written = now
	return &v
}

// put adds a record of a share-partition; nil deletes it.
func put(records *coordinator.Records, k persister.Key, v *recordValue) {
	if v == nil {
		records.Delete(recordKey{keySnapshot, k})
		return
	}
	records.Put(recordKey{v.keyType, k}, v)
}
