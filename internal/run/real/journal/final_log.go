package journal

import lin "github.com/windtunnel/windtunnel/linearizability"

// finalLogs say which record each offset holds in the end. The final read decides. For an offset that retention or
// compaction has emptied by then, the last observation does.
type finalLogs struct {
	logs map[lin.Partition]*finalLog
	file slotFile
}

// finalLog is one partition.
type finalLog struct {
	slots
	end    int64 // of the slots that were filled before the final read
	frozen bool  // the final read has begun
}

func newFinalLogs() *finalLogs { return &finalLogs{logs: map[lin.Partition]*finalLog{}} }

func (all *finalLogs) of(p lin.Partition) *finalLog {
	if all.logs[p] == nil {
		all.logs[p] = &finalLog{slots: newSlots(&all.file)}
	}
	return all.logs[p]
}

// content names what an entry has observed at its offset; 0 if it observes none.
func (e *entry) content() lin.BatchID {
	switch {
	case e.Offset < 0:
		return 0
	case e.Kind == acked, e.Kind == delivered:
		return e.Record.ID
	case e.Kind == markerRead, e.Kind == foreignRead:
		return markerID(e.Marker)
	}
	return 0
}

// markerID is an id that no record of the workload has. Markers of one producer's epoch share two.
func markerID(m lin.Marker) lin.BatchID {
	id := 1<<63 | uint64(m.ProducerID)<<17 | uint64(uint16(m.Epoch))<<1
	if m.Commit {
		id++
	}
	return lin.BatchID(id)
}

func (all *finalLogs) observe(e *entry, byFinalRead bool) {
	seen := slot{id: e.content(), committed: e.Kind != acked || e.AcksAll}
	if seen.id == 0 {
		return
	}
	l := all.of(e.Record.Partition)
	s := l.get(e.Offset)
	// A deposed leader goes on acknowledging with acks=1, so that such an acknowledgement overrules no committed record.
	if s != seen && (byFinalRead || s.id == 0 || !l.frozen && (seen.committed || !s.committed)) {
		l.set(e.Offset, seen)
	}
	if !l.frozen {
		l.end = max(l.end, e.Offset+1)
	}
}

func (l *finalLog) freeze() { l.frozen = true }

// endAt empties the slots that were filled before the final read, and lie at or above the end that it has found.
func (l *finalLog) endAt(end int64) {
	for offset := range l.between(end, l.end) {
		l.set(offset, slot{})
	}
}

// holds reports whether what an entry has observed is still at its offset in the end.
func (all *finalLogs) holds(e *entry) bool {
	return all.of(e.Record.Partition).get(e.Offset).id == e.content()
}
