package coordinator

import (
	"errors"
	"fmt"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// loadBytesMax is how much of the log is replayed at a time; Kafka's
// offsets.load.buffer.size.
const loadBytesMax = 5 << 20

// beginLoad replays the shard's log from its start. What lies above the high
// watermark is replayed too: the leader's log decides, so it will be committed,
// and the shard serves nobody before it is.
func (r *Runtime[W]) beginLoad(c *step.Context, s *shard[W], rep *Replica) {
	r.serial++
	r.loading = true
	s.state, s.reading, s.load = Loading, false, r.serial
	s.next, s.target = rep.StartOffset, rep.AppendEnd
	s.replayed = 0 // a batch may begin before its log does
	r.machine.Loading(c, s.index)
	s.historyUntil = 0
	if c.Conditions != nil && rep.LeaderEpoch > 0 { // the first leader stands for one that loaded the history long ago
		r.queueHistory(c, s)
	}
}

// queueHistory lets the shard wait for the shards before it, because a coordinator of Apache Kafka loads in one thread.
func (r *Runtime[W]) queueHistory(c *step.Context, s *shard[W]) {
	length := c.Conditions.HistoryLoadTime(r.cfg.Topic)
	if length == 0 {
		return
	}
	begins := c.Now
	for _, other := range r.shards {
		begins = max(begins, other.historyUntil)
	}
	s.historyUntil = begins.Add(length)
	c.Timers.Set(timer.ID{Owner: step.OwnerNode, Kind: r.cfg.Owner, A: uint32(s.index)}, s.historyUntil)
}

// goOn continues a load as far as the log is in memory.
func (r *Runtime[W]) goOn(c *step.Context, s *shard[W]) (progress bool) {
	if rep, ok := r.log.Replica(s.key); ok {
		// If it was elected while it truncated its log, that ends before the batch which
		// the cut went through.
		s.target = min(s.target, rep.AppendEnd)
	}
	for !s.reading && s.next < s.target {
		if !r.readOn(c, s) {
			return progress
		}
		progress = true
	}
	if s.state != Loading || s.next < s.target || len(s.strays) > 0 || c.Now < s.historyUntil {
		return progress
	}
	rep, ok := r.log.Replica(s.key)
	if !ok || rep.HighWatermark < s.target {
		return progress
	}
	s.state = Active
	r.machine.Loaded(c, s.index)
	return true
}

// readOn replays the next stretch; false if there is none yet.
func (r *Runtime[W]) readOn(c *step.Context, s *shard[W]) bool {
	token := edge.Token{Owner: r.cfg.Owner, Kind: tokenLoad, A: uint32(s.index), B: s.load}
	res := r.log.ReadInternal(c, s.key, s.next, loadBytesMax, token, r.slices[:0])
	r.slices = res.Slices
	switch {
	case res.Loading:
		s.reading = true
		return false
	case errors.Is(res.Err, log.ErrOffsetOutOfRange):
		// Retention may have moved the start since. It never takes what counts
		// when the topic is kept for ever, as a coordinator's must be.
		rep, ok := r.log.Replica(s.key)
		if !ok || rep.StartOffset <= s.next {
			return false
		}
		s.next = rep.StartOffset
		return true
	case errors.Is(res.Err, log.ErrCorrupt):
		r.fail(c, s, res.Err)
		return false
	case res.Err != nil, res.Next == s.next:
		return false // not written yet, or being truncated: Settle asks again
	}
	s.next = res.Next
	for i := range res.Slices {
		if err := r.replayAll(c, s, res.Slices[i].Bytes()); err != nil && s.state == Loading {
			r.fail(c, s, err)
		}
		res.Slices[i].Buffer.Release()
	}
	return s.state == Loading
}

// fail gives a shard up: half a state must not answer anybody.
func (r *Runtime[W]) fail(c *step.Context, s *shard[W], err error) {
	c.Logf(edge.Error, "loading %s failed at offset %d: %v", s.key, s.next, err)
	s.state = Failed
	r.machine.Unloaded(c, s.index)
}

func (r *Runtime[W]) replayAll(c *step.Context, s *shard[W], b []byte) error {
	for len(b) > 0 && s.state != Failed {
		batch, rest, err := record.Next(b)
		if err != nil {
			return err
		}
		// A disk may have changed it: a group would go on at an offset that nobody has committed.
		if err := batch.CheckCRC(); err != nil {
			mark.Hit("replayed-as-the-disk-has-it")
			return err
		}
		if batch.BaseOffset() < s.replayed { // which the CRC does not cover
			return fmt.Errorf("%w: offset %d follows %d", record.ErrCorrupt, batch.BaseOffset(), s.replayed)
		}
		if err := r.replay(c, s, batch); err != nil {
			return err
		}
		b = rest
	}
	return nil
}

// replay applies one batch. Batches come in the order of the log, each once.
func (r *Runtime[W]) replay(c *step.Context, s *shard[W], batch record.Batch) error {
	if batch.BaseOffset() < s.replayed {
		panic(fmt.Sprintf("coordinator: %s replays offset %d after %d", s.key, batch.BaseOffset(), s.replayed))
	}
	s.replayed = batch.NextOffset()
	if r.cfg.Bugs.Has(bugs.LoadStopsEarly) && batch.BaseOffset() > s.target/2 {
		return nil
	}
	if batch.Attributes().Control() {
		r.replayMarker(c, s, batch)
		return nil
	}
	if err := r.reader.Reset(batch, &r.scratch); err != nil {
		return err
	}
	producerID := record.EmptyProducerID
	if batch.Attributes().Transactional() {
		producerID = batch.ProducerID()
	}
	for {
		rec, ok, err := r.reader.Next()
		if !ok {
			return err
		}
		r.machine.Replay(c, s.index, Record{Key: rec.Key, Value: rec.Value, Offset: r.reader.Offset(), ProducerID: producerID})
	}
}

func (r *Runtime[W]) replayMarker(c *step.Context, s *shard[W], batch record.Batch) {
	if r.participant == nil {
		return
	}
	marker, err := batch.Marker()
	if err != nil {
		c.Logf(edge.Error, "skipping a control batch of %s: %v", s.key, err)
		return
	}
	r.participant.ReplayMarker(c, s.index, marker)
}

// reload forgets a shard's state and reads it again: a write ended so that only
// the log knows whether it happened.
func (r *Runtime[W]) reload(c *step.Context, s *shard[W]) {
	c.Logf(edge.Warn, "reloading %s: the outcome of a write is unknown", s.key)
	for i := range s.writes {
		if s.writes[i].transactional {
			s.strays = append(s.strays, s.writes[i].serial)
		}
	}
	r.unload(c, s, errcode.CoordinatorNotAvailable)
	rep, ok := r.log.Replica(s.key)
	if !ok || !rep.Leader {
		s.state = Failed // the image that says so will remove it
		return
	}
	r.beginLoad(c, s, &rep)
}

// unload ends what a shard has going on.
func (r *Runtime[W]) unload(c *step.Context, s *shard[W], code int16) {
	c.Timers.Cancel(r.writeTimer(s))
	if s.state != Failed {
		s.state = Failed
		r.machine.Unloaded(c, s.index)
	}
	writes := s.writes
	s.writes = nil
	for i := range writes {
		w := &writes[i]
		w.batch.Release()
		if !w.told {
			r.machine.Decided(c, s.index, &w.want, code, true)
		}
	}
}
