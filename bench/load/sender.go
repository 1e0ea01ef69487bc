package load

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sys/cpu"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// catchUpMax is how far a producer may be behind at the end and still send what
// is due: one that was only just woken has not failed to take the load.
const catchUpMax = 500 * time.Millisecond

// sender sends the messages of one producer, and tells the recorder their fates.
type sender struct {
	of       *running
	producer recordProducer
	topic    *loadtest.Topic
	number   int

	// Three goroutines write the following parts for each message, so each part has cache lines of its own.
	_        cpu.CacheLinePad
	receipts receipts

	_        cpu.CacheLinePad
	sent     atomic.Int64
	unsent   int64
	spare    []*kgo.Record // to send again, with their payloads; only run uses them
	cleared  int           // how many of the last of those are empty
	delaysMu sync.Mutex
	delays   loadtest.Buckets // from the intended send to the real one, since the last period

	_        cpu.CacheLinePad
	mu       sync.Mutex
	fates    []fate // that the recorder has not been told
	recorded int64
	awaited  int64         // an earlier value of sent
	returned []*kgo.Record // whose fates are recorded
}

// fate is what became of a message. The record's offset is negative if the system has told none.
type fate struct {
	record *kgo.Record
	err    error
	at     time.Duration
	// The stamp of the payload, from recordFates on.
	stamp   loadgen.Stamp
	isWhole bool
}

// run sends until the end.
func (s *sender) run(ctx context.Context) {
	g, senders := s.of, int64(len(s.of.senders))
	pacer := loadgen.Pacer{Clock: g.clock, Start: g.window.Load().start, Next: int64(s.number), Senders: senders}
	switch rate := g.Workload.ProducerRate; {
	case rate == 0:
		pacer.Schedule = &searchSchedule{search: &g.search, pacer: &pacer}
	case rate < rateUnlimited:
		pacer.Schedule = loadgen.NewRamp(float64(rate))
	}
	keys, random := keyDistributors[cmp.Or(g.Workload.KeyDistributor, "NO_KEY")], rand.New(rand.NewPCG(4, uint64(s.number)))
	firstKey := random.Int64N(keyCardinality)
	for tick := range pacer.Until(ctx, func() time.Duration { return g.window.Load().end }) {
		w := g.window.Load()
		if tick.Now >= w.end+catchUpMax {
			s.unsent = pacer.Overdue(w.end)
			return
		}
		if w.measures(tick.Due) {
			s.delaysMu.Lock()
			s.delays.Record(tick.Now-tick.Due, 1)
			s.delaysMu.Unlock()
		}
		number := s.sent.Add(1) - 1
		r := s.nextRecord(number)
		r.Timestamp = time.Unix(0, int64(g.origin+tick.Now))
		if key := keys(firstKey+number, random); key != loadgen.NoKey {
			r.Key = keyNames()[key]
		}
		id := lin.NewBatchID(uint32(s.number), uint64(number+1))
		loadgen.Stamp{Due: g.origin + tick.Due, ID: id, Source: g.recorder.Generator()}.Write(r.Value)
		s.producer.send(r)
	}
}

// clearedAtOnce is how many spare records are cleared in one loop. The processor then waits for their memory once, and not for each.
const clearedAtOnce = 64

// nextRecord returns a record that has only a payload.
func (s *sender) nextRecord(number int64) *kgo.Record {
	if len(s.spare) == 0 {
		s.mu.Lock()
		s.spare, s.returned = s.returned, s.spare
		s.mu.Unlock()
	}
	if len(s.spare) == 0 {
		return &kgo.Record{Value: slices.Clone(s.of.fillers[number%int64(len(s.of.fillers))])}
	}
	if s.cleared == 0 {
		s.cleared = min(len(s.spare), clearedAtOnce)
		for _, r := range s.spare[len(s.spare)-s.cleared:] {
			*r = kgo.Record{Value: r.Value}
			clear(r.Value[:loadgen.ShortStampBytes])
		}
	}
	r := s.spare[len(s.spare)-1]
	s.spare, s.cleared = s.spare[:len(s.spare)-1], s.cleared-1
	return r
}

// The recorder gets fates in portions, because all clients share its lock.
const (
	fatesMax    = 256
	fatesMaxAge = 5 * time.Millisecond
)

// note is called with the fate of each message.
func (s *sender) note(r *kgo.Record, err error) {
	f := fate{record: r, err: err, at: s.of.clock.Now()}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fates = append(s.fates, f)
	if len(s.fates) >= fatesMax || f.at-s.fates[0].at >= fatesMaxAge || s.knowsEveryFate() {
		s.recordFates()
	}
}

func (s *sender) knowsEveryFate() bool {
	known := s.recorded + int64(len(s.fates))
	if known >= s.awaited {
		s.awaited = s.sent.Load()
	}
	return known == s.awaited
}

// flush records the fates that are known, and moves the delays since the last call to a histogram.
func (s *sender) flush(delays *loadtest.Buckets) {
	s.mu.Lock()
	s.recordFates()
	s.mu.Unlock()
	s.delaysMu.Lock()
	s.delays.MoveTo(delays)
	s.delaysMu.Unlock()
}

func (s *sender) recordFates() {
	g := s.of
	for i := range s.fates { // in a loop of its own, for the reason of clearedAtOnce
		f := &s.fates[i]
		f.stamp, f.isWhole = loadgen.PeekStamp(f.record.Value)
	}
	s.topic.ProducedAll(func(yield func(*kgo.Record, loadtest.Outcome) bool) {
		for i := range s.fates {
			f := &s.fates[i]
			if f.err != nil {
				s.receipts.fail(numberOf(f.stamp.ID))
				g.firstErr.CompareAndSwap(nil, new(f.err))
			}
			outcome := loadtest.Outcome{At: int64(g.origin + f.at), Latency: g.origin + f.at - f.stamp.Due, Offset: f.record.Offset, Err: f.err}
			if f.isWhole {
				outcome.ID = f.stamp.ID
			}
			if s.returned = append(s.returned, f.record); !yield(f.record, outcome) {
				return
			}
		}
	})
	s.recorded += int64(len(s.fates))
	s.fates = s.fates[:0]
}

// numberOf is a message's number among those of its producer, from 0.
func numberOf(id lin.BatchID) int64 { return int64(id - lin.NewBatchID(id.Producer(), 1)) }
