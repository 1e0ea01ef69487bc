package simcluster

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim/client"
)

func seenIn(a *client.FetchAnswer) lin.Seen {
	return lin.Seen{AskedMillis: millisOf(a.Asked), FetchedMillis: millisOf(a.Fetched), Replica: int64(a.Epoch)<<32 | int64(uint32(a.Broker))}
}

// deliveryOf translates a delivery. The result is valid until the next call.
func (o *Observer) deliveryOf(d *client.Delivery) *history.Delivery {
	p, out := history.At(d.Topic, d.Partition), &o.delivery
	*out = history.Delivery{}
	out.Reader, out.Partition, out.Offset, out.Count = d.Reader, p, d.BaseOffset, d.Count
	out.Batch, out.FirstIndex, out.ProducerID = lin.BatchID(d.BatchID), d.FirstIndex, d.ProducerID
	out.Fetched, out.FinalRead = d.Fetched, d.Reader == o.cluster.FinalRead.Auditor
	predicted := o.cluster.predictor.of(p)
	out.Replaces = predicted.replaced(d.BatchID, d.BaseOffset-int64(d.FirstIndex), d.LeaderEpoch)
	if asked, overtaken := predicted.overtook(d); overtaken {
		out.Fetched = asked // the records were fetched before they were lost, like those that wait in a consumer
	}
	if number, preloaded := client.HistoryNumber(d.BatchID); preloaded { // and too old to have a latency
		out.Preloaded, out.WrittenAt = true, number*int64(d.BatchCount)+int64(d.FirstIndex)
	} else if d.Reader < o.cluster.FinalRead.Auditor || mark.If(o.history.Topics[d.Topic].NoAcks, "no-acks-and-no-consumer") {
		if isOfRun := len(d.Intended) == 0 || d.Intended[0].At >= 0; isOfRun { // a mirror's copy of history has no latency either
			out.Due = o.dueOf(d.Intended)
		}
	}
	if o.history.Topics[d.Topic].Compacted {
		out.Keys, out.Seen = o.keysOf(d.Keys, d.Intended), seenIn(&d.FetchAnswer)
	}
	return out
}

// Delivered implements client.ConsumerObserver.
func (o *Observer) Delivered(d *client.Delivery) {
	delivery := o.deliveryOf(d)
	if tracked := o.cluster.Tracked; tracked != nil {
		delivery.ReceivedElsewhere = tracked.Delivered(delivery)
	}
	o.history.Delivered(delivery)
}

// Skipped implements client.ConsumerObserver.
func (o *Observer) Skipped(d *client.Delivery) {
	delivery := o.deliveryOf(d)
	o.history.Unreadable(delivery)
	if tracked := o.cluster.Tracked; tracked != nil {
		tracked.Unreadable(delivery)
	}
}

// Withheld implements client.ConsumerObserver.
func (o *Observer) Withheld(d *client.Delivery) { o.history.Withheld(o.deliveryOf(d)) }

// Marker implements client.ConsumerObserver.
func (o *Observer) Marker(m *client.Marker) {
	if o.observeCommitted(history.At(m.Topic, m.Partition), m.FetchAnswer.Epoch, m.Offset+1) <= m.Offset {
		return
	}
	o.history.MarkerRead(history.Marker{
		Marker: lin.Marker{ProducerID: m.ProducerID, Epoch: m.Epoch, Commit: m.Commit}, Reader: m.Reader,
		Partition: history.At(m.Topic, m.Partition), Offset: m.Offset, Fetched: m.Fetched, Seen: seenIn(&m.FetchAnswer), FinalRead: m.Reader == o.cluster.FinalRead.Auditor,
	})
}

// PassedOver implements client.ConsumerObserver.
func (o *Observer) PassedOver(p *client.PassedOver) {
	o.history.CompactedAway(p.Reader, history.At(p.Topic, p.Partition), p.To, seenIn(&p.FetchAnswer))
	if tracked := o.cluster.Tracked; tracked != nil {
		tracked.Passed(p.Reader, history.At(p.Topic, p.Partition), p.To)
	}
}

// Fetched implements client.ConsumerObserver.
func (o *Observer) Fetched(e client.Exchange) {
	o.history.Exchanged(o.history.Readers[e.Client].Clients, e.Bytes, e.Throttled)
}

// HighWatermark implements client.ConsumerObserver.
func (o *Observer) HighWatermark(reader int32, p client.TopicPartition, highWatermark int64, leaderEpoch int32) {
	if kept := o.observeCommitted(at(p), leaderEpoch, highWatermark); mark.If(kept < highWatermark, "watermark-of-a-deposed-leader") {
		highWatermark, leaderEpoch = kept, noEpoch
	}
	if highWatermark >= 0 {
		o.history.HighWatermark(reader, at(p), highWatermark, leaderEpoch)
	}
}

// observeCommitted takes an offset that the leader of an epoch has shown as committed. It returns how much of that the elections
// have kept, if the checkers know of the loss. A leader responds until it learns of its successor, which reuses the lost offsets.
func (o *Observer) observeCommitted(p lin.Partition, leaderEpoch int32, end int64) (kept int64) {
	cut := o.cluster.predictor.of(p).cutOf(leaderEpoch, end)
	if cut.From == end {
		return end
	}
	if o.history.Forked(p, cut); o.history.Partition(p).Truncation.At == 0 {
		return end
	}
	return cut.From
}

// ListInvoked implements client.ConsumerObserver.
func (o *Observer) ListInvoked(reader int32, p client.TopicPartition, _ clock.Instant) {
	o.history.EndRequested(reader, at(p))
}

// ListedEnd implements client.ConsumerObserver.
func (o *Observer) ListedEnd(e *client.ListedEnd) {
	if p := history.At(e.Topic, e.Partition); o.isAboutTopic(e) {
		o.history.EndListed(history.ListedEnd{
			Reader: e.Reader, Partition: p, Offset: o.observeCommitted(p, e.Epoch, e.Offset), Requested: e.Invoked,
			Newest: e.Epoch >= o.cluster.LeaderEpoch(p),
		})
	}
}

// isAboutTopic reports whether the response is about this incarnation of the topic. ListOffsets names topics, and the
// broker may have known another one of that name.
func (o *Observer) isAboutTopic(e *client.ListedEnd) bool {
	t := &o.history.Topics[e.Topic]
	return !mark.If(t.Recreated() && !t.KnownTo(e.Broker, e.Invoked), "end-offset-of-the-deleted-topic")
}

var positionReasons = [...]history.PositionReason{
	client.PositionCommitted: history.FromCommit, client.PositionReset: history.FromReset, client.PositionOutOfRange: history.FromReset,
	client.PositionTruncated: history.FromTruncation, client.PositionCarried: history.FromOldTopic,
}

// Position implements client.ConsumerObserver.
func (o *Observer) Position(reader int32, p client.TopicPartition, offset int64, why client.PositionReason) {
	if why == client.PositionReset {
		o.history.FoundNoOffset(reader, at(p), offset)
	}
	o.history.Positioned(reader, at(p), offset, positionReasons[why])
	if tracked := o.cluster.Tracked; tracked != nil {
		tracked.Positioned(reader, at(p), offset, why == client.PositionCommitted)
	}
}

// Corrupt implements client.ConsumerObserver.
func (o *Observer) Corrupt(reader int32, p client.TopicPartition, offset int64, what string) {
	o.history.Corrupt(reader, at(p), offset, what)
}

// Acquired implements client.ShareObserver.
func (o *Observer) Acquired(a *client.Acquired) {
	o.history.Acquired(history.At(a.Topic, a.Partition), lin.Acquisition{
		Reader: a.Reader, Broker: a.Broker, Session: a.Session, Term: o.cluster.predictor.termOf(a.Topic, a.Partition, a.Broker, a.Asked),
		First: a.First, Last: a.Last, Count: a.DeliveryCount, Asked: int64(a.Asked), Answered: int64(a.Fetched),
	}, o.history.Event())
}

func shareAckOf(a *client.Acknowledgement) history.ShareAck {
	ack := history.ShareAck{
		Reader: a.Reader, Partition: history.At(a.Topic, a.Partition), First: a.First, Last: a.Last, Type: lin.Rejected, Reject: a.Type == client.Reject, At: int64(a.Now),
	}
	switch a.Type {
	case client.Accept:
		ack.Type = lin.Accepted
	case client.Release:
		ack.Type = lin.Released
	case client.Renew:
		ack.Type = lin.Renewed
	}
	return ack
}

// Acknowledging implements client.ShareObserver.
func (o *Observer) Acknowledging(a *client.Acknowledgement) { o.history.ShareAckSent(shareAckOf(a)) }

// Acknowledged implements client.ShareObserver.
func (o *Observer) Acknowledged(a *client.Acknowledgement, code int16) {
	switch ack := shareAckOf(a); {
	case code == 0:
		o.cluster.Invariants.GroupCommitted(o.cluster.InvariantName(ack.Partition), a.Last+1, a.Now)
		o.history.ShareAckConfirmed(ack, o.history.Event())
	case code == kerr.InvalidRecordState.Code:
		o.history.GroupOf(a.Reader).LateAcks += a.Last + 1 - a.First
	case !history.RefusedAcknowledgement(code):
		o.history.ShareAckUnknown(ack)
	}
}

// Continued implements client.ShareObserver.
func (o *Observer) Continued(reader, broker int32, session int64, asked clock.Instant) {
	o.history.Checkers.Shares.Continued(reader, broker, session, int64(asked))
}

// Unanswered implements client.ShareObserver.
func (o *Observer) Unanswered(reader int32, partitions []client.TopicPartition, asked clock.Instant) {
	o.history.Checkers.Shares.Unanswered(o.history.GroupOf(reader).Number, partitionsOf(partitions), int64(asked))
}

// partitionsOf keeps nil and empty apart.
func partitionsOf(list []client.TopicPartition) []lin.Partition {
	if list == nil {
		return nil
	}
	out := make([]lin.Partition, len(list))
	for i, p := range list {
		out[i] = at(p)
	}
	return out
}
