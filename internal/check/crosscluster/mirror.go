package crosscluster

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Mirror takes the observations of one mirror.
type Mirror struct {
	*plan.Mirror
	// Lags are in records and Delays in microseconds, sampled every second.
	Lags, Delays metric.Amounts
	Copied       int64
	CopiedAt     clock.Instant // the last acknowledgement
	PeakLag      int64
	PeakDelay    time.Duration
	PeakAt       clock.Instant // of the delay
	// HistoryCopiedAt is the last acknowledgement of a copy of history; 0 without any.
	HistoryCopiedAt clock.Instant
	// Stopped says why the mirror will copy nothing more; "" if it may. The driver sets it at the end of the run.
	Stopped string

	tracker        *Tracker
	source, target *Cluster
	flows          []*flow
	flowOf         map[lin.Partition]*flow // by the source's partition
}

// flow is the copying of one partition. Its offsets are those of the source.
type flow struct {
	mirror         *Mirror
	source, target *log
	// The ends of what the mirror has received, of what it has found nothing more in, and of what the target has acknowledged.
	readEnd, passedEnd, copiedEnd int64
	fetched                       clock.Instant // of the last read
	truncations                   int           // of the source, that the ends have followed
	jumped                        set           // what auto.offset.reset has left out
}

func newMirror(t *Tracker, p *plan.Mirror) *Mirror {
	m := &Mirror{
		Mirror: p, tracker: t,
		source: t.Clusters[p.Source.Number], target: t.Clusters[p.Target.Number], flowOf: map[lin.Partition]*flow{},
	}
	for _, topic := range p.Topics {
		for i, source := range m.source.logs[topic.Source] {
			f := &flow{mirror: m, source: source, target: m.target.logs[topic.Copy][i], jumped: set{}}
			if f.passedEnd = m.Earliest(source.at); p.IsNew() {
				source.oweHistory()
			}
			f.target.inflows = append(f.target.inflows, f)
			m.flows = append(m.flows, f)
			m.flowOf[source.at] = f
		}
	}
	return m
}

// Earliest is the first offset that the mirror copies in the run. Only a new mirror has the history still to copy.
func (m *Mirror) Earliest(source lin.Partition) int64 {
	if m.IsNew() {
		return 0
	}
	return m.source.Partition(source).Preloaded.End
}

// StartsAt is when a new mirror starts, and the start of the scenario for any other.
func (m *Mirror) StartsAt() clock.Instant {
	if m.IsNew() {
		return history.Origin.Add(*m.StartAt)
	}
	return history.Origin
}

func (m *Mirror) flow(source lin.Partition) *flow {
	f := m.flowOf[source]
	f.target.followTruncation()
	f.source.followTruncation()
	for _, cut := range f.source.truncations[f.truncations:] {
		f.readEnd, f.passedEnd, f.copiedEnd = min(f.readEnd, cut.From), min(f.passedEnd, cut.From), min(f.copiedEnd, cut.From)
	}
	f.truncations = len(f.source.truncations)
	return f
}

// position is the offset below which the flow has nothing left to do.
func (f *flow) position() int64 {
	if f.copiedEnd >= f.readEnd {
		return max(f.copiedEnd, f.passedEnd)
	}
	return max(f.copiedEnd, f.mirror.Earliest(f.source.at))
}

// Read records that the mirror has received records from its source.
func (m *Mirror) Read(r *Read) {
	f := m.flow(r.Partition)
	f.source.observe(r)
	m.Passed(r.Partition, r.Offset)
	f.readEnd, f.fetched = max(f.readEnd, offsetsOf(r).to), r.Fetched
}

// Passed records that the mirror has found nothing more to copy below an offset.
func (m *Mirror) Passed(source lin.Partition, to int64) {
	f := m.flow(source)
	m.tracker.noteGap(f.source, span{max(f.readEnd, f.passedEnd), to})
	f.passedEnd = max(f.passedEnd, to)
}

// Jumped records that auto.offset.reset has moved the mirror.
func (m *Mirror) Jumped(source lin.Partition, to int64) {
	f := m.flow(source)
	if f.readEnd == 0 {
		f.source.forgetHistoryBelow(min(to, f.source.LogStart))
	}
	f.jumped.addAll(f.source.contents(span{f.copiedEnd, to}))
	f.readEnd, f.passedEnd = f.copiedEnd, max(f.passedEnd, to)
}

// Copy is a batch of a mirror.
type Copy struct {
	Batch  lin.BatchID
	Source lin.Partition
	// Of has the offsets of its records in the source.
	Of []history.Offsets
}

// Sent records the first attempt to write a batch.
func (m *Mirror) Sent(c *Copy) {
	f := m.flow(c.Source)
	for i := 0; i < len(c.Of) && !m.tracker.Overflowed; i++ {
		f.target.sent[c.Batch] = f.source.appendIDs(f.target.sent[c.Batch], span{c.Of[i].From, c.Of[i].To}, f.fetched)
	}
}

// Acked records the acknowledgement of a batch. If it was retried, an earlier attempt may stand elsewhere in the log.
func (m *Mirror) Acked(c *Copy, ack history.Ack, retried bool) {
	f, count := m.flow(c.Source), int64(0)
	for _, o := range c.Of {
		count += o.To - o.From
		f.copiedEnd = max(f.copiedEnd, min(o.To, f.readEnd))
	}
	m.Copied += count
	m.CopiedAt = m.target.Now()
	if c.Of[0].From < f.source.Preloaded.End {
		m.HistoryCopiedAt = m.CopiedAt
	}
	if ack.Overruled || ack.Base < 0 {
		return
	}
	f.target.place(c.Batch, ack.Base)
	if !f.target.topic().NoAcks {
		f.target.noteAck(span{ack.Base, ack.Base + count}, m.CopiedAt)
	}
	if !retried {
		delete(f.target.sent, c.Batch)
		delete(f.target.placed, c.Batch)
	}
}

// Backlog is what a mirror has still to copy of one partition.
type Backlog struct {
	Source, Copy lin.Partition
	Records      int64
	Since        clock.Instant
	// IsGone is set if the source's replicas are down for good, so that the records will never be copied.
	IsGone bool
}

// Backlogs lists the partitions with records that have no copy yet.
func (m *Mirror) Backlogs() (list []Backlog) {
	for _, f := range m.flows {
		if at := m.flow(f.source.at).position(); at < f.source.AckedEnd {
			list = append(list, Backlog{
				Source: f.source.at, Copy: f.target.at, Records: f.source.AckedEnd - at, Since: f.source.writtenAt(at), IsGone: f.source.Gone,
			})
		}
	}
	return list
}

// Sample records the lag of each mirror, and returns their sum. Call it every second.
func (t *Tracker) Sample(now clock.Instant) (total int64) {
	t.update()
	for _, m := range t.Mirrors {
		lag, delay := int64(0), time.Duration(0)
		for _, b := range m.Backlogs() {
			if m.target.Partition(b.Copy).Gone && m.target.Left { // a mirror for the way back has no target until that returns
				continue
			}
			if lag += b.Records; !b.IsGone {
				delay = max(delay, now.Sub(b.Since))
			}
		}
		in := m.source.Faults.PhaseOf(now)
		m.Lags.Record(in, lag)
		m.Delays.Record(in, delay.Microseconds())
		if delay > m.PeakDelay {
			m.PeakDelay, m.PeakAt = delay, now
		}
		m.PeakLag = max(m.PeakLag, lag)
		total += lag
	}
	return total
}
