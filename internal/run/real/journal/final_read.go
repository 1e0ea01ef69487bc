package journal

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// FinalRead is the read of every partition from its first record to its end, once the run has come to rest.
type FinalRead struct {
	*Reader
	journal *Journal
	ends    map[lin.Partition]int64
}

// BeginFinalRead records that the ends of partitions are about to be requested. They must cover what has been
// acknowledged (KIP-207).
func (j *Journal) BeginFinalRead(partitions []lin.Partition) *FinalRead {
	f := &FinalRead{Reader: j.addReader(&Reader{final: true}), journal: j}
	j.mu.Lock()
	for _, p := range partitions {
		j.final.of(p).freeze()
	}
	j.mu.Unlock()
	j.later(func(r *replay) {
		for _, p := range partitions {
			r.truncate(p)
			r.Checkers.Log.InvokeRead(f.number, p, r.Event())
		}
	})
	return f
}

// Listed records where the logs start and end, and puts the reader at their starts.
func (f *FinalRead) Listed(starts, ends map[lin.Partition]int64) {
	j := f.journal
	f.ends = ends
	j.mu.Lock()
	for p, end := range ends {
		j.final.of(p).endAt(end)
	}
	j.mu.Unlock()
	for p, start := range starts {
		f.Seek(p, start)
	}
	j.later(func(r *replay) {
		for p, end := range ends {
			r.Checkers.Log.HighWatermark(f.number, p, end, -1, true, r.Event())
			r.LogStarts(p, starts[p], lin.RetentionReason)
			r.Checkers.Log.Current().ReaderReset(f.number, p, starts[p], r.Event())
		}
	})
}

// Left is how many offsets have still to be read.
func (f *FinalRead) Left() (offsets int64) {
	for p, end := range f.ends {
		offsets += max(0, end-f.Position(p))
	}
	return offsets
}

// Finish records that every partition has been read to its end.
func (f *FinalRead) Finish() {
	f.journal.later(func(r *replay) {
		for p, end := range f.ends {
			r.drained(f.number, p, end)
		}
	})
}

// drained ends the final read of a partition. The checker of compaction knows only the workload's records: those of the user's
// program have a checker of their own.
func (r *replay) drained(reader int32, p lin.Partition, end int64) {
	if r.guest && r.Topics[p.Topic].Compacted {
		writes := func(producer spec.Producer) bool { return producer.Writes(r.Topics[p.Topic].Name) }
		if !slices.ContainsFunc(r.Plan.Workload.Producers, writes) {
			return
		}
		now := time.Duration(r.Now()).Milliseconds()
		r.Checkers.Log.Current().PassedOver(reader, p, end, lin.Seen{AskedMillis: now, FetchedMillis: now}, r.Event())
	}
	r.Checkers.Log.Current().Drained(reader, p, end, r.Event())
}
