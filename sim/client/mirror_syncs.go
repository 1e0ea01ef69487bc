package client

import (
	"slices"
)

// offsetSync is the offset of one record in the source, and that of its copy.
type offsetSync struct{ source, target int64 }

var noSync = offsetSync{-1, -1}

// mirroredPartition is what a task knows of the acknowledged copies of one partition.
type mirroredPartition struct {
	TopicPartition
	last         offsetSync
	syncedTarget int64 // of the last sync that was due; -1 before the first
	delayed      bool  // last waits for the next offset flush
	queued       bool  // pending waits to be sent
	pending      offsetSync
}

// copied follows an acknowledgement, and reports whether it calls for an offset sync.
func (p *mirroredPartition) copied(s offsetSync, lagMax int64) (due bool) {
	continues := s.source == p.last.source+1 && s.target >= p.last.target
	due = p.syncedTarget < 0 || !continues || s.target-p.syncedTarget > lagMax
	if due {
		p.syncedTarget = s.target
	}
	p.last, p.delayed = s, !due
	return due
}

// syncsInFlightMax is the limit of each task.
const syncsInFlightMax = 10

// syncWriter sends offset syncs. A sync can be used once it is acknowledged, which takes the round trip in which
// MirrorMaker's checkpoint task reads it back.
type syncWriter struct {
	mirror  *Mirror
	log     *stateLog
	waiting []*mirroredPartition
}

func newSyncWriter(m *Mirror, topic string) syncWriter {
	bootstrap := m.cfg.Bootstrap
	if m.cfg.Settings.SyncsOnTarget {
		bootstrap = m.cfg.Target
	}
	return syncWriter{mirror: m, log: newStateLog(m, bootstrap, topic)}
}

// queue replaces any older sync of the partition that still waits.
func (w *syncWriter) queue(p *mirroredPartition) {
	if !p.queued && w.mirror.cfg.Settings.OffsetSyncs {
		w.waiting = append(w.waiting, p)
	}
	p.pending, p.queued, p.delayed = p.last, true, false
}

func (w *syncWriter) send() {
	for len(w.waiting) > 0 && len(w.log.effects[syncsTopic]) < syncsInFlightMax*len(w.mirror.tasks) {
		p, stores := w.waiting[0], w.mirror.cfg.State.syncs
		w.waiting = cut(w.waiting, 0)
		p.queued = false
		sync := p.pending
		w.log.write(syncsTopic, func() { stores[p.TopicPartition] = stores[p.TopicPartition].with(sync) })
	}
}

// syncSlots is two fewer than MirrorMaker's 64, so that no distance overflows.
const syncSlots = 62

// syncStore keeps syncs whose spacing doubles with their age, the newest first. Two different syncs in the slots i and i+1
// are at most 2^i and at least 2^(i-2) offsets apart (KAFKA-14666).
type syncStore [syncSlots]offsetSync

// with adds a sync to a store, which may be nil. A sync that goes back in the source replaces all others.
func (s *syncStore) with(newest offsetSync) *syncStore {
	if s == nil || newest.source < s[0].source {
		return (*syncStore)(slices.Repeat([]offsetSync{newest}, syncSlots))
	}
	old := *s
	s[0] = newest
	for slot := 1; slot < syncSlots && !near(s[slot-1], s[slot], slot-1); slot++ {
		s[slot] = s[slot-1]
		for _, displaced := range old[:slot] { // the oldest one that fits between its neighbours
			fits := near(s[slot-1], displaced, slot-1) && apart(s[slot-1], displaced, slot-1)
			if fits && (slot+1 == syncSlots || apart(displaced, s[slot+1], slot)) {
				s[slot] = displaced
			}
		}
	}
	return s
}

func near(newer, older offsetSync, slot int) bool { return newer.source-older.source <= 1<<slot }

func apart(newer, older offsetSync, slot int) bool {
	return newer == older || newer.source-older.source >= 1<<max(slot-2, 0)
}

// translate interpolates nothing: a group that is past a sync is only known to have read that one record.
func (s *syncStore) translate(offset int64) (translated int64, ok bool) {
	for slot := 0; s != nil && slot < syncSlots; slot++ {
		if sync := s[slot]; sync.source <= offset {
			return sync.target + min(offset-sync.source, 1), true
		}
	}
	return 0, false
}
