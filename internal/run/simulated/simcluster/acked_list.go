package simcluster

import (
	"encoding/binary"
	"iter"
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

const (
	// recentAckedTotal is how many acknowledged batches of all partitions stay in memory, but at least
	// recentAckedMin and at most recentAckedMax of each.
	recentAckedTotal = 1 << 17
	recentAckedMin   = 64
	recentAckedMax   = 4096
	ackedBatchBytes  = 48
)

// ackedList is acknowledged batches in the order of their acknowledgements. Only an election looks at
// the older ones, so they are kept in a store.
type ackedList struct {
	older    []ackedPage
	stored   int   // batches in older
	logStart int64 // batches of older that end at or below it are gone
	recent   []ackedBatch
}

type ackedPage struct {
	bytes lin.Stored
	count int
	end   int64 // the highest of its batches
}

// ackedStorage is what the lists of a predictor share. Its zero value keeps everything in memory.
type ackedStorage struct {
	store     lin.Store
	recentMax int
	encoded   []byte
}

func newAckedStorage(store lin.Store, partitions int) ackedStorage {
	return ackedStorage{store: store, recentMax: min(max(recentAckedTotal/max(1, partitions), recentAckedMin), recentAckedMax)}
}

// add appends a batch, and forgets the oldest ones beyond ackedMax.
func (l *ackedList) add(b *ackedBatch, s *ackedStorage) {
	if s.store != nil && len(l.recent) >= s.recentMax {
		l.storeRecent(s)
	}
	for l.stored > ackedMax {
		l.older[0].bytes.Release()
		l.stored -= l.older[0].count
		l.older = slices.Delete(l.older, 0, 1)
	}
	l.recent = append(l.recent, *b)
}

func (l *ackedList) storeRecent(s *ackedStorage) {
	page, out, le := ackedPage{count: len(l.recent)}, s.encoded[:0], binary.LittleEndian
	for i := range l.recent {
		b := &l.recent[i]
		page.end = max(page.end, b.end())
		for _, word := range [...]uint64{b.id, uint64(b.base), uint64(b.at), uint64(b.due)} {
			out = le.AppendUint64(out, word)
		}
		for _, word := range [...]int32{b.count, b.bytes, b.epoch, b.wrote} {
			out = le.AppendUint32(out, uint32(word))
		}
	}
	s.encoded, page.bytes = out, s.store.Keep(out)
	l.older, l.stored, l.recent = append(l.older, page), l.stored+page.count, l.recent[:0]
}

// all yields the batches. The loop must not use the store.
func (l *ackedList) all() iter.Seq[ackedBatch] {
	return func(yield func(ackedBatch) bool) {
		le := binary.LittleEndian
		for _, page := range l.older {
			for e := range slices.Chunk(page.bytes.Bytes(), ackedBatchBytes) {
				b := ackedBatch{
					id: le.Uint64(e), base: int64(le.Uint64(e[8:])), at: clock.Instant(le.Uint64(e[16:])), due: clock.Instant(le.Uint64(e[24:])),
					count: int32(le.Uint32(e[32:])), bytes: int32(le.Uint32(e[36:])), epoch: int32(le.Uint32(e[40:])), wrote: int32(le.Uint32(e[44:])),
				}
				if b.end() > l.logStart && !yield(b) {
					return
				}
			}
		}
		for _, b := range l.recent {
			if !yield(b) {
				return
			}
		}
	}
}

func (l *ackedList) empty() bool { return len(l.older)+len(l.recent) == 0 }

// expire forgets the batches that end at or below the log start.
func (l *ackedList) expire(logStart int64) {
	l.logStart = logStart
	l.older = slices.DeleteFunc(l.older, func(page ackedPage) bool {
		if page.end > logStart {
			return false
		}
		page.bytes.Release()
		l.stored -= page.count
		return true
	})
	l.recent = slices.DeleteFunc(l.recent, func(b ackedBatch) bool { return b.end() <= logStart })
}

// takeAll empties the list and returns its batches.
func (l *ackedList) takeAll() []ackedBatch {
	all := slices.AppendSeq(make([]ackedBatch, 0, l.stored+len(l.recent)), l.all())
	for _, page := range l.older {
		page.bytes.Release()
	}
	*l = ackedList{recent: l.recent[:0]}
	return all
}
