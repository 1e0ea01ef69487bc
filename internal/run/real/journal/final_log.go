package journal

import lin "github.com/windtunnel/windtunnel/linearizability"

// finalLogs say which record each offset holds in the end. The final read decides. For an offset that retention or
// compaction has emptied by then, the last observation does.
type finalLogs map[lin.Partition]*finalLog

// finalLog is one partition. Its slots are in pages, because a broken broker may report any offset.
type finalLog struct {
	pages  map[int64]*[pageSlots]slot
	end    int64 // of the slots that were filled before the final read
	frozen bool  // the final read has begun
}

const pageSlots = 1024

// slot is what was observed at an offset.
type slot struct {
	id        lin.BatchID // 0 if nothing was
	committed bool        // a consumer has received it, or every replica in sync had it
}

func (all finalLogs) of(p lin.Partition) *finalLog {
	if all[p] == nil {
		all[p] = &finalLog{pages: map[int64]*[pageSlots]slot{}}
	}
	return all[p]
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

func (all finalLogs) observe(e *entry, byFinalRead bool) {
	seen := slot{id: e.content(), committed: e.Kind != acked || e.AcksAll}
	if seen.id == 0 {
		return
	}
	l := all.of(e.Record.Partition)
	s := l.slot(e.Offset)
	// A deposed leader goes on acknowledging with acks=1, so that such an acknowledgement overrules no committed record.
	if byFinalRead || s.id == 0 || !l.frozen && (seen.committed || !s.committed) {
		*s = seen
	}
	if !l.frozen {
		l.end = max(l.end, e.Offset+1)
	}
}

func (l *finalLog) slot(offset int64) *slot {
	page := l.pages[offset/pageSlots]
	if page == nil {
		page = new([pageSlots]slot)
		l.pages[offset/pageSlots] = page
	}
	return &page[offset%pageSlots]
}

func (l *finalLog) freeze() { l.frozen = true }

// endAt empties the slots that were filled before the final read, and lie at or above the end that it has found.
func (l *finalLog) endAt(end int64) {
	for number, page := range l.pages {
		for offset := max(end, number*pageSlots); offset < min(l.end, (number+1)*pageSlots); offset++ {
			page[offset%pageSlots] = slot{}
		}
	}
}

// holds reports whether what an entry has observed is still at its offset in the end.
func (all finalLogs) holds(e *entry) bool {
	return all.of(e.Record.Partition).slot(e.Offset).id == e.content()
}
