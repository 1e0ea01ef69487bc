package simcluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/simulated/preload"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim/client"
)

// predictor predicts which acknowledged records are lost: those that the newest leader's log does not hold. It uses
// elections only, never what is read afterwards. A later election can bring records back, if a replica that kept them
// leads again.
type predictor struct {
	preloaded *preload.Logs // nil unless a topic has history
	history   *history.History
	retention []Retention   // by topic
	parts     [][]predicted // by topic, partition
	// led is the newest epoch that each broker has led, by topic, partition and
	// broker id; noEpoch for none.
	led     [][][]int32
	storage ackedStorage
}

const noEpoch = -1

// epochOf is the leader epoch under which a batch was acknowledged: the newest
// that the broker has led to which it went. A broker answers within the epoch
// in which it appended, or with an error.
func (p *predictor) epochOf(b *client.Batch) int32 {
	if led := p.led[b.Topic][b.Partition]; b.Leader >= 0 && int(b.Leader) < len(led) {
		return led[b.Leader]
	}
	return noEpoch
}

// missesBatchOf reports whether the newest leader of a batch's partition lacks an acknowledged batch of the same producer.
func (p *predictor) missesBatchOf(b *client.Batch) bool {
	return slices.ContainsFunc(p.parts[b.Topic][b.Partition].missing, func(lost ackedBatch) bool {
		return lin.BatchID(lost.id).Producer() == lin.BatchID(b.ID).Producer()
	})
}

// noteLeader notes that a broker leads a partition in an epoch, and reports whether that epoch is new.
func (p *predictor) noteLeader(at lin.Partition, broker, epoch int32) (isNew bool) {
	led, epochs := &p.led[at.Topic][at.Index], p.of(at).epochs
	for int(broker) >= len(*led) {
		*led = append(*led, noEpoch)
	}
	(*led)[broker] = epoch
	return len(epochs) == 0 || epochs[len(epochs)-1].epoch < epoch
}

// follows reports whether a partition is one of the scenario's.
func (p *predictor) follows(at lin.Partition) bool {
	return at.Topic >= 0 && int(at.Index) < len(p.parts[at.Topic])
}

// predicted is the prediction for one partition.
type predicted struct {
	epochs  []epochBegin // of leaders that have begun, rising
	acked   ackedList    // what the newest leader's log holds
	missing []ackedBatch // what it does not
	more    int64        // records that were missing, too, in batches that are not remembered
}

// epochBegin says from which offset on a leader appended under its epoch.
type epochBegin struct {
	epoch int32
	begin int64
	// before is the index of the last epoch that had written to this leader's log; -1 for none. The log itself
	// may not know: an epoch that was compacted away before a follower fetched it leaves no trace in the
	// follower's leader-epoch checkpoint.
	before int

	leader int32
	at     clock.Instant // when it was first seen to lead
	// overtaken has the readers whose fetch of lost records was in flight then, with the time of its request.
	overtaken map[int32]clock.Instant
}

type ackedBatch struct {
	id    uint64
	base  int64
	count int32
	bytes int32 // encoded
	at    clock.Instant
	due   clock.Instant // of its youngest record; 0 if what stands there may be older
	epoch int32         // under which it was acknowledged
	wrote int32         // under which it was appended: older for a duplicate; noEpoch is not known
}

func (b *ackedBatch) end() int64 { return b.base + int64(b.count) }

// ackedMax bounds the acknowledged batches that are remembered per partition:
// those behind can only be lost by an election that goes back further, which the
// checker then reports as unexplained.
const ackedMax = 1 << 16

func newPredictor(h *history.History, store lin.Store) *predictor {
	p := &predictor{history: h}
	lives, partitions := h.Plan.Incarnations, 0
	for i := range h.Topics {
		n := len(h.Topics[i].Partitions)
		p.parts, p.led = append(p.parts, make([]predicted, n)), append(p.led, make([][]int32, n))
		p.retention = append(p.retention, retentionOf(h.Plan, &lives[i]))
		partitions += n
	}
	p.storage = newAckedStorage(store, partitions)
	return p
}

func (p *predictor) of(at lin.Partition) *predicted { return &p.parts[at.Topic][at.Index] }

// leads observes a replica that leads. It returns the first offset that the log has deleted without a reason, or -1.
func (p *predictor) leads(r *partition.Partition) (skipped int64) {
	at := history.At(p.history.TopicIndex(r.Key().Topic, r.TopicID()), r.Key().Index)
	if !p.follows(at) {
		return -1
	}
	skipped = p.followStart(at, r)
	p.followEpoch(at, r)
	return skipped
}

func (p *predictor) followStart(at lin.Partition, r *partition.Partition) (skipped int64) {
	start := r.StartOffset()
	if start <= p.history.Partition(at).LogStart {
		return -1
	}
	tiers := leaderTiers{isTiered: r.Log().Config().Tiering.Enabled, start: start, localStart: r.Log().LocalStartOffset()}
	return p.moveStart(at, logOf(r), tiers)
}

// moveStart gives the history a leader's log start, with the reason that permits it. It returns what leads does.
func (p *predictor) moveStart(at lin.Partition, log leaderLog, tiers leaderTiers) (skipped int64) {
	h, part := p.history, p.of(at)
	before, start := h.Partition(at).LogStart, log.start
	if start <= before {
		return -1
	}
	reason := p.retention[at.Topic].reason(part, log, h.Now())
	if p.historyExpired(at, start) {
		reason = lin.RetentionReason
	}
	if start <= h.Partition(at).Deleted || p.retention[at.Topic].dropsRemote(tiers, h.Now()) {
		reason = lin.DeleteRecordsReason
	}
	if reason == 0 {
		reason = tiers.reason(&h.Topics[at.Topic])
	}
	part.acked.expire(start) // no election can lose them any more
	h.LogStarts(at, start, reason)
	if reason != 0 {
		return -1
	}
	return before
}

// leaderTiers says where a leader's log starts, and where the part on its disk starts.
type leaderTiers struct {
	isTiered          bool
	start, localStart int64
}

// reason is zero unless the deletion of a topic explains the log start. The objects of a deleted topic go, also while a
// leader that is cut off from the controllers still serves that topic. The segments on that leader's disk stay.
func (l leaderTiers) reason(topic *history.Topic) lin.LogStartReason {
	if mark.If(topic.Deleted > 0 && l.isTiered && l.start <= l.localStart, "leader-of-a-deleted-tiered-topic") {
		return lin.DeleteRecordsReason
	}
	return 0
}

func (p *predictor) followEpoch(at lin.Partition, r *partition.Partition) {
	if !p.noteLeader(at, r.LeaderID(), r.LeaderEpoch()) {
		return
	}
	var preloadedEnd int64
	if was := p.history.Partition(at).Preloaded; was.Records > 0 {
		preloadedEnd = historyEnd(r, was)
	}
	p.elect(at, Leadership{Broker: r.LeaderID(), Epoch: r.LeaderEpoch(), Start: r.EpochStart(), StartOf: r.Log().EpochStart}, preloadedEnd)
}

// elect lets the log of a leader with a new epoch decide which acknowledged records remain. That log has the topic's history up to end.
func (p *predictor) elect(at lin.Partition, l Leadership, end int64) {
	h, part := p.history, p.of(at)
	part.begin(l, h.Now())
	if was := h.Partition(at).Preloaded; was.Records > 0 {
		if end < was.End {
			h.Diverged(at, end)
		}
		h.Elected(at, part.divergence(), part.epochs[len(part.epochs)-1].begin)
		h.PreloadedKept(at, end)
	} else {
		h.Elected(at, part.divergence(), part.epochs[len(part.epochs)-1].begin)
	}
	for _, b := range part.resort(&p.storage) {
		mark.Hit("brought-back-by-another-election")
		mark.Hit("acknowledged-by-both-leaders")
		mark.If(len(part.missing) > 0, "two-batches-at-one-offset")
		h.Returned(at, lin.BatchID(b.id), history.Offsets{From: b.base, To: b.end()})
	}
}

// begin adds a new leader, behind the newest epoch that its log knows.
func (p *predicted) begin(l Leadership, now clock.Instant) {
	newest := epochBegin{epoch: l.Epoch, begin: l.Start, before: len(p.epochs) - 1, leader: l.Broker, at: now}
	for ; newest.before >= 0; newest.before-- {
		if start, has := l.StartOf(p.epochs[newest.before].epoch); has && start < newest.begin {
			break
		}
	}
	mark.If(newest.before < len(p.epochs)-1, "acknowledged-after-an-empty-epoch")
	p.epochs = append(p.epochs, newest)
}

// termOf is the epoch in which a broker has led a partition since an instant, as far as was seen; noEpoch if
// it has not.
func (p *predictor) termOf(topic, index, broker int32, since clock.Instant) int32 {
	if list := p.parts[topic][index].epochs; len(list) > 0 {
		if last := &list[len(list)-1]; last.leader == broker && last.at <= since {
			return last.epoch
		}
	}
	return noEpoch
}

// ledBy is the last election of a partition before then; nil if none was seen.
func (p *predictor) ledBy(at lin.Partition, then clock.Instant) (last *epochBegin) {
	if at.Topic < 0 || int(at.Topic) >= len(p.parts) || int(at.Index) >= len(p.parts[at.Topic]) {
		return nil
	}
	list := p.parts[at.Topic][at.Index].epochs
	for i := range list {
		if list[i].at <= then {
			last = &list[i]
		}
	}
	return last
}

// holds reports whether the newest leader's log has a batch: below where it began
// to append itself, and under the epoch that the batch was appended in. Where that
// log begins later, or the epoch was not seen, it is as it was before.
func (p *predicted) holds(b *ackedBatch, before bool) bool {
	if len(p.epochs) == 0 {
		return before
	}
	newest := &p.epochs[len(p.epochs)-1]
	if b.epoch >= newest.epoch {
		return true
	}
	if b.end() > newest.begin {
		return false
	}
	wrote := p.wrote(newest.before, b.base)
	mark.If(!before && (b.wrote == noEpoch || wrote == noEpoch), "lost-below-a-later-log-start")
	if b.wrote == noEpoch || wrote == noEpoch {
		return before
	}
	return wrote == b.wrote
}

// wrote is the epoch in which an offset was appended to the log of a leader, given
// by the index of its epoch; noEpoch if that lies before what was seen.
func (p *predicted) wrote(leader int, offset int64) int32 {
	for ; leader >= 0; leader = p.epochs[leader].before {
		if e := &p.epochs[leader]; e.begin <= offset {
			return e.epoch
		}
	}
	return noEpoch
}

// divergence is where the newest leader's log leaves what was acknowledged: where
// it began to append, or at the first batch before that which it does not hold.
// What it has there instead was never acknowledged.
func (p *predicted) divergence() int64 {
	start := p.epochs[len(p.epochs)-1].begin
	for b := range p.acked.all() {
		if !p.holds(&b, true) {
			mark.If(b.base < start, "survivor-of-unclean-election")
			start = min(start, b.base)
		}
	}
	return start
}

// resort sorts the acknowledged batches by whether the leader has them now, and returns those that have come back.
func (p *predicted) resort(storage *ackedStorage) (back []ackedBatch) {
	all := p.acked.takeAll()
	was := len(all)
	all, p.missing = append(all, p.missing...), p.missing[:0]
	for i := range all {
		switch b := &all[i]; {
		case !p.holds(b, i < was):
			p.missing = append(p.missing, *b)
		default:
			p.acked.add(b, storage)
			if i >= was {
				back = append(back, *b)
			}
		}
	}
	return back
}

// seenAttempt is an attempt of a batch that a reader saw before the producer got its acknowledgement.
type seenAttempt struct {
	base    func() int64 // -1 if there is none; it waits for the checker of logs
	acksAll bool
}

// ackedBy notes an acknowledgement by the leader that gave it, and reports whether
// the newest leader's log has the batch: an isolated old leader may acknowledge
// what has been overruled.
func (p *predictor) ackedBy(b *client.Batch, base int64, epoch int32, seen seenAttempt) (held bool) {
	part := &p.parts[b.Topic][b.Partition]
	leader := len(part.epochs) - 1
	for leader >= 0 && part.epochs[leader].epoch > epoch {
		leader--
	}
	a := ackedBatch{id: b.ID, base: base, count: b.Count, bytes: int32(b.Bytes), at: b.Now, epoch: epoch, wrote: part.wrote(leader, base)}
	// A broker may take a batch of a reissued epoch for a duplicate of an older one.
	if !mark.If(p.history.Reissued(history.Grant{ID: b.ProducerID, Epoch: b.Epoch}), "older-than-it-was-due") {
		for i, due := range b.Intended { // a copy of history is due before instant 0
			if i == 0 || due.At > a.due {
				a.due = due.At
			}
		}
	}
	held = part.holds(&a, true)
	// Only acks=all promises an offset. Otherwise the records last as long as the attempt that a reader has seen.
	seenAt := int64(-1)
	if !held || !seen.acksAll {
		seenAt = seen.base()
	}
	followsSeen := seenAt >= 0 && len(part.epochs) > 0 && (!held || seenAt != base)
	if mark.If(followsSeen, "retry-lost-and-first-attempt-read") {
		newest := len(part.epochs) - 1
		a.base, a.epoch, a.wrote = seenAt, part.epochs[newest].epoch, part.wrote(newest, seenAt)
	}
	if held || followsSeen {
		// No election can lose a batch that was deleted while its response was in flight.
		isDeleted := a.end() <= p.history.Partition(history.At(b.Topic, b.Partition)).LogStart
		mark.If(isDeleted, "deleted-before-its-ack-and-a-loss")
		if !mark.If(isDeleted, "deleted-before-it-was-acknowledged") {
			part.acked.add(&a, &p.storage)
		}
		return held
	}
	mark.Hit("acked-and-truncated")
	if len(part.missing) >= ackedMax {
		for i := range part.missing[:ackedMax/2] {
			part.more += int64(part.missing[i].count)
		}
		part.missing = slices.Delete(part.missing, 0, ackedMax/2)
	}
	part.missing = append(part.missing, a)
	return false
}

// replaced reports whether a batch that was acknowledged at this base offset must be
// lost, and the attempt of it that stands there now was appended under another epoch.
func (p *predicted) replaced(id uint64, base int64, epoch int32) bool {
	return slices.ContainsFunc(p.missing, func(b ackedBatch) bool {
		return b.id == id && b.base == base && b.wrote != noEpoch && b.wrote != epoch
	})
}

// overtook reports whether the newest leader was elected while the fetch of a delivery was in flight, and lacks its
// records, and returns when that fetch was sent. Whatever a reader gets from the deposed leader later counts as such.
func (p *predicted) overtook(d *client.Delivery) (asked clock.Instant, overtaken bool) {
	if len(p.epochs) == 0 {
		return 0, false
	}
	newest := &p.epochs[len(p.epochs)-1]
	if d.LeaderEpoch >= newest.epoch || d.BaseOffset < newest.begin {
		return 0, false
	}
	if mark.If(d.Asked < newest.at, "fetch-in-flight-across-election") {
		if newest.overtaken == nil {
			newest.overtaken = map[int32]clock.Instant{}
		}
		newest.overtaken[d.Reader] = d.Asked
		return d.Asked, true
	}
	if asked, overtaken = newest.overtaken[d.Reader]; mark.If(overtaken, "second-fetch-across-election") {
		return asked, true
	}
	mark.Hit("served-by-a-deposed-leader")
	return newest.at - 1, true
}

// cutOf compares a log that reached an offset in an epoch with the newest leader's log. From equals End if no election has cut it.
func (p *predicted) cutOf(epoch int32, end int64) history.Truncation {
	cut := history.Truncation{From: end, End: end}
	for i := len(p.epochs) - 1; epoch >= 0 && i >= 0 && p.epochs[i].epoch > epoch; i = p.epochs[i].before {
		cut.At, cut.From = p.epochs[i].at, min(end, p.epochs[i].begin)
	}
	return cut
}

// lost counts the records of a partition that must be lost.
func (p *predicted) lost() (records int64) {
	records = p.more
	for i := range p.missing {
		records += int64(p.missing[i].count)
	}
	return records
}

// missing is what must be lost: its records and bytes, and the longest time in which what
// was lost at once was acknowledged.
func (p *predictor) missing() (records, bytes int64, took time.Duration) {
	type loss struct{ acked, elected clock.Instant }
	var list []loss
	for t := range p.parts {
		for i := range p.parts[t] {
			part := &p.parts[t][i]
			for _, b := range part.missing {
				records, bytes = records+int64(b.count), bytes+int64(b.bytes)
				l := loss{b.at, b.at}
				if at := slices.IndexFunc(part.epochs, func(e epochBegin) bool { return e.epoch > b.epoch }); at >= 0 {
					l.elected = max(l.elected, part.epochs[at].at)
				}
				list = append(list, l)
			}
		}
	}
	// What was acknowledged before the election that lost something else was lost with it.
	slices.SortFunc(list, func(a, b loss) int { return cmp.Compare(a.acked, b.acked) })
	var first, last clock.Instant
	for i, l := range list {
		if i == 0 || l.acked > last {
			first = l.acked
		}
		last, took = max(last, l.elected), max(took, l.acked.Sub(first))
	}
	return records, bytes, took
}
