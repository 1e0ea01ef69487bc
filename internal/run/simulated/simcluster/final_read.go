package simcluster

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/run/simulated/crosscheck"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/client"
)

const (
	// listEndsEvery is how often an auditor requests the end of each partition.
	listEndsEvery = time.Second
	// auditorMetadataMillis is how often it looks for new partitions.
	auditorMetadataMillis = 5000
	// holePause is how often it starts over in a log that has a hole.
	holePause = 5 * time.Second
	// movingEndAfter is how long the final read waits for a partition's end to stop moving.
	movingEndAfter = 30 * time.Second
)

// FinalRead reads every partition from its first record to an end that it requests after everything has settled.
// Without it a lost record would go unnoticed.
//
// The auditor, a consumer outside every group, does that. In compacted topics it sees records before they are removed,
// so that the checker knows what must remain, and a second auditor reads what does remain.
type FinalRead struct {
	*Observer
	Auditor           int32            // its reader number
	Partitions        [][]ReadProgress // by topic; none for dead-letter queues
	compactionAuditor int32
	begun             bool // the load is over, and the ends are needed
}

// ReadProgress is how far the final read of a partition has come.
type ReadProgress struct {
	Position  int64
	End       int64
	requested clock.Instant // when End was requested; -1 before the first request
}

func newFinalRead(c *Cluster) *FinalRead {
	f := &FinalRead{Observer: c.Observer, Auditor: int32(len(c.Consumers)), compactionAuditor: int32(len(c.Consumers)) + 1}
	for i := range c.History.Topics {
		var partitions []ReadProgress
		if t := &c.History.Topics[i]; !c.Plan.HoldsLetters(t.Name) { // see ReadDeadLetters
			partitions = slices.Repeat([]ReadProgress{{requested: -1}}, len(t.Partitions))
		}
		f.Partitions = append(f.Partitions, partitions)
	}
	return f
}

// auditorConfig is the auditor. Where loss is permitted it starts after everything has settled, so that it does not
// read what is truncated later.
func (c *Cluster) auditorConfig(identity client.Identity) client.ConsumerConfig {
	s, settings := c.Plan, clientconfig.DefaultConsumer()
	settings.AutoOffsetReset, settings.EnableAutoCommit = clientconfig.ResetEarliest, false
	settings.RequestTimeoutMillis = 5000 // an unresponsive broker must not hold up the final read
	out := client.ConsumerConfig{
		Identity: identity, Index: c.FinalRead.Auditor, Settings: settings, Assign: true, Start: history.Origin, Stop: clock.Never,
		Ends: listEndsEvery, Keys: s.Compacts(), Anew: true, HolePause: holePause, Observer: c.FinalRead,
	}
	out.CrossCheck = crosscheck.New(func(text string) { c.History.Found(history.DecodersDisagree, history.At(-1, -1), -1, text) })
	out.Earliest = func(p client.TopicPartition) int64 { return c.History.Partition(at(p)).Preloaded.End }
	if c.ReadsInBulk() {
		out.BulkPause, out.Settings.MaxPollRecords = bulkPause, math.MaxInt32
		out.SkipEnds = func() bool {
			return !c.FinalRead.begun && c.World.Now().Sub(history.Origin)%bulkEndsEvery >= listEndsEvery
		}
	}
	if s.Grows() {
		out.Settings.MetadataMaxAgeMillis = auditorMetadataMillis // it must learn of new partitions before the end
	}
	if !c.History.Guarantees.MadeOfAll(guarantee.ClaimNoLostAcks) {
		out.Start = history.Origin.Add(s.Duration + s.Settle)
	}
	for i := range s.Topics {
		if name := s.Topics[i].Name; !s.HoldsLetters(name) {
			out.Topics = append(out.Topics, c.topic(name))
		}
	}
	return out
}

func (c *Cluster) compactionAuditorConfig(identity client.Identity) client.ConsumerConfig {
	s, out := c.Plan, c.auditorConfig(identity)
	out.Index, out.Topics, out.Start = c.FinalRead.compactionAuditor, nil, history.Origin.Add(s.Duration+s.Settle)
	for i := range s.Topics {
		if t := &s.Topics[i]; t.Compacted() {
			out.Topics = append(out.Topics, c.topic(t.Name))
		}
	}
	return out
}

// Begin says that everything has settled: from now on the auditors request every end each second.
func (f *FinalRead) Begin() { f.begun = true }

// readerOf is the auditor that does the final read of a topic.
func (f *FinalRead) readerOf(topic int32) int32 {
	if f.history.Topics[topic].Compacted {
		return f.compactionAuditor
	}
	return f.Auditor
}

// Fetched implements client.ConsumerObserver. An auditor's traffic is not counted.
func (f *FinalRead) Fetched(client.Exchange) {}

// Assigned implements client.ConsumerObserver. An auditor belongs to no group.
func (f *FinalRead) Assigned(int32, int32, string, []client.TopicPartition) {}

// ListedEnd implements client.ConsumerObserver.
func (f *FinalRead) ListedEnd(e *client.ListedEnd) {
	f.Observer.ListedEnd(e)
	if e.Reader == f.readerOf(e.Topic) && f.isAboutTopic(e) {
		p := &f.Partitions[e.Topic][e.Partition]
		p.End, p.requested = e.Offset, e.Invoked
	}
}

// Delivered implements client.ConsumerObserver.
func (f *FinalRead) Delivered(d *client.Delivery) {
	f.Observer.Delivered(d)
	f.moved(d.Reader, history.At(d.Topic, d.Partition), d.BaseOffset+int64(d.Count))
}

// Marker implements client.ConsumerObserver.
func (f *FinalRead) Marker(m *client.Marker) {
	f.Observer.Marker(m)
	f.moved(m.Reader, history.At(m.Topic, m.Partition), m.Offset+1)
}

// PassedOver implements client.ConsumerObserver.
func (f *FinalRead) PassedOver(p *client.PassedOver) {
	f.Observer.PassedOver(p)
	f.moved(p.Reader, history.At(p.Topic, p.Partition), p.To)
}

// Position implements client.ConsumerObserver.
func (f *FinalRead) Position(reader int32, p client.TopicPartition, offset int64, why client.PositionReason) {
	isOvertaken := why == client.PositionOutOfRange && offset > f.Partitions[p.Topic][p.Partition].Position
	if mark.If(isOvertaken && reader == f.Auditor, "marker-deleted-before-it-was-read") {
		f.history.Checkers.Transactions.Compacted(at(p))
	}
	if why != client.PositionCarried { // an auditor starts again in a recreated topic
		f.Observer.Position(reader, p, offset, why)
		f.moved(reader, at(p), offset)
	}
}

func (f *FinalRead) moved(reader int32, p lin.Partition, offset int64) {
	if reader == f.readerOf(p.Topic) {
		f.Partitions[p.Topic][p.Index].Position = offset
	}
}

// Done reports whether every partition has been read to an end that was requested after an instant.
func (f *FinalRead) Done(since clock.Instant) bool {
	for t := range f.Partitions {
		for p := range f.Partitions[t] {
			if f.history.Topics[t].Exists() && !f.history.Topics[t].Partitions[p].Gone && f.endRead(history.At(t, p), since) < 0 {
				return false
			}
		}
	}
	return true
}

// endRead returns the end to which a partition has been read, or -1. No reader may have seen a higher end since the
// request: a batch that its producer has given up may still be appended.
//
// A copier that aborts every transaction never stops writing markers, so that every end is outdated when it arrives.
// Such a partition is read once the auditor has everything that its leader has.
func (f *FinalRead) endRead(p lin.Partition, since clock.Instant) int64 {
	read := &f.Partitions[p.Topic][p.Index]
	if read.requested <= since || read.Position < read.End {
		return -1
	}
	mark.If(read.requested < f.history.Partition(p).ReportedAt, "appended-after-the-end-was-asked-for")
	mark.If(read.requested < f.history.Partition(p).ReportedAt, "appended-after-everything-was-read")
	if read.requested >= f.history.Partition(p).ReportedAt && !f.aboveHighWatermark(p) {
		return read.End
	}
	if f.cluster.World.Now().Sub(since) < movingEndAfter {
		return -1
	}
	if leader := f.cluster.LeaderLog(p); leader == nil || leader.AppendEnd() != read.Position {
		return -1
	}
	return read.Position
}

// aboveHighWatermark reports whether acknowledged records lie where no consumer may read them. A leader below
// min.insync.replicas accepts acks=1 and keeps its high watermark where it is (KIP-966).
func (f *FinalRead) aboveHighWatermark(p lin.Partition) bool {
	if f.history.Partition(p).AckedEnd <= f.Partitions[p.Topic][p.Index].End {
		return false
	}
	leader := f.cluster.LeaderLog(p)
	return leader != nil && mark.If(leader.HighWatermark() < leader.AppendEnd(), "acked-above-the-high-watermark")
}

// Finish gives the checker the end of each partition that has been read, and returns why the others have not.
func (f *FinalRead) Finish(since clock.Instant) (unread []reports.Reason) {
	h := f.history
	for t := range f.Partitions {
		for i, read := range f.Partitions[t] {
			p := history.At(t, i)
			switch end := f.endRead(p, since); {
			case !h.Topics[t].Exists():
				h.CloseDeleted(f.readerOf(p.Topic), p, read.Position)
			case end >= 0:
				h.Checkers.Log.Current().Drained(f.readerOf(p.Topic), p, end, h.Event())
			case h.Partition(p).Gone || f.cluster.writtenOff():
				h.Partition(p).Gone = true
			default:
				h.StoppedAt(p, read.Position)
				kind, why := f.whyUnread(p)
				name := history.PartitionName(h.Topics[t].Name, p.Index)
				text := name + " was not read to its end: " + why
				unread = append(unread, reports.Reason{Kind: kind, Partition: h.Plan.Qualified(name), Text: text})
			}
		}
	}
	return unread
}

func (f *FinalRead) whyUnread(p lin.Partition) (reports.ReasonKind, string) {
	c := f.cluster
	_, hasController := c.ActiveController()
	switch leader := c.LeaderLog(p); {
	case !hasController:
		return reports.PartitionUnavailable, "there is no active controller"
	case leader == nil:
		return reports.PartitionUnavailable, "it has no leader"
	case leader.HighWatermark() < leader.AppendEnd() && c.UnderMinISR(p):
		return reports.PartitionUnavailable, fmt.Sprintf("the ISR is below min.insync.replicas, so the high watermark is stuck at %d of %d",
			leader.HighWatermark(), leader.AppendEnd())
	}
	read := &f.Partitions[p.Topic][p.Index]
	return reports.FinalReadStalled, fmt.Sprintf("the final read is at offset %d of %d, an end offset that it requested %s earlier", read.Position, read.End, verdict.Round(c.World.Now().Sub(read.requested)))
}
