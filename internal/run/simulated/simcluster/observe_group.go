package simcluster

import (
	"cmp"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim/client"
)

// keptUntil is until when the coordinator keeps a reader in its group.
func (o *Observer) keptUntil(reader int32) clock.Instant {
	if c := o.cluster.Consumer(reader); c != nil {
		return min(c.KeptUntil(o.cluster.coordinatorSince(o.history.GroupOf(reader).Name)), o.removedByLeave(reader))
	}
	return cmp.Or(o.keptAfterKill[reader], o.history.Now())
}

// Assigned implements client.ConsumerObserver.
func (o *Observer) Assigned(reader, generation int32, _ string, partitions []client.TopicPartition) {
	o.history.Assigned(reader, generation, partitionsOf(partitions))
}

// Revoked implements client.ConsumerObserver.
func (o *Observer) Revoked(reader, _ int32, _ string, partitions []client.TopicPartition) {
	o.history.Released(reader, partitionsOf(partitions))
}

// Lost implements client.ConsumerObserver.
func (o *Observer) Lost(reader, generation int32, member string, partitions []client.TopicPartition) {
	o.Revoked(reader, generation, member, partitions)
}

// PolledLate implements client.ConsumerObserver.
func (o *Observer) PolledLate(reader int32) { o.history.GroupOf(reader).LatePolls++ }

// restarted records that a consumer has a new process.
func (o *Observer) restarted(reader int32) {
	o.history.ReaderRestarted(reader)
	for i := range o.refusals {
		o.refusals[i].restarted = o.refusals[i].restarted || o.refusals[i].reader == reader
	}
}

// Stopped implements client.ConsumerObserver. A fenced static member (KIP-345) is no bug in two cases: its coordinator
// has lost acknowledged state and knows the instance by an older member id, or a JoinGroup that the member had given up
// has arrived after all. A member with the consumer protocol also ends when it returns too soon, or when its group has
// vanished or become a classic one while it was out. Its process is restarted, and the report lists it among the halts.
func (o *Observer) Stopped(reader int32, code int16, reason string) {
	h := o.history
	switch code {
	case kerr.UnreleasedInstanceID.Code:
		return
	case kerr.UnknownServerError.Code:
		if o.cluster.StoppedByStore(reader) {
			return
		}
	case kerr.GroupIDNotFound.Code:
		mark.If(!h.CoordinatorsMayForget(), "back-in-a-classic-group")
		mark.If(h.CoordinatorsMayForget(), "group-that-was-forgotten")
		if h.CoordinatorsMayForget() || o.keptUntil(reader) <= h.Now() {
			return
		}
	case kerr.FencedInstanceID.Code:
		if h.CoordinatorsMayForget() || o.cluster.Consumer(reader).MayFenceItself() {
			mark.If(h.CoordinatorsMayForget(), "fenced-after-a-power-loss")
			mark.If(!h.CoordinatorsMayForget(), "fenced-by-its-own-past")
			h.Counts.FencedMembers++
			h.GroupOf(reader).Fenced = true
			return
		}
	}
	if why := o.RefusedBy(reader, code); why != "" {
		if o.cluster.Consumer(reader).StoppedOutOfRange() {
			h.GroupOf(reader).RefusedReset = true
		}
		o.refusals = append(o.refusals, refusal{reader: reader, why: why})
		return
	}
	h.Found(history.ConsumerStopped, lin.Partition{Topic: -1}, -1, fmt.Sprintf("%s failed with error %d: %s", h.ReaderName(reader), code, reason))
}

func commitOf(m *client.Commit) history.Commit {
	return history.Commit{Reader: m.Reader, Partition: history.At(m.Topic, m.Partition), Offset: m.Offset, Generation: m.Generation, Token: m.Token}
}

// outcomeOf classifies the response to a commit. A coordinator returns the errors listed here before it writes
// anything; after any other the commit may still land.
func outcomeOf(ok bool, code int16) lin.Verdict {
	if ok {
		return lin.Ok
	}
	switch code {
	case kerr.UnknownMemberID.Code, kerr.IllegalGeneration.Code, kerr.RebalanceInProgress.Code, kerr.FencedInstanceID.Code,
		kerr.CoordinatorLoadInProgress.Code, kerr.OffsetMetadataTooLarge.Code, kerr.InvalidGroupID.Code:
		return lin.Violation
	}
	return lin.Inconclusive
}

// CommitInvoked implements client.ConsumerObserver.
func (o *Observer) CommitInvoked(m *client.Commit) { o.history.CommitSent(commitOf(m)) }

// Committed implements client.ConsumerObserver.
func (o *Observer) Committed(m *client.Commit, ok bool, code int16) {
	if o.history.CommitReturned(commitOf(m), outcomeOf(ok, code)); ok {
		o.checkCommitted(o.history.GroupOf(m.Reader), m)
	}
}

// checkCommitted checks a committed offset against the end of the log, unless it comes from a deleted topic of the
// same name: Kafka stores any offset.
func (o *Observer) checkCommitted(g *history.Group, m *client.Commit) {
	if p := history.At(m.Topic, m.Partition); !g.Partition(p).IsCarried(m.Offset) {
		o.cluster.Invariants.GroupCommitted(o.cluster.InvariantName(p), m.Offset, m.Now)
	}
}

// FetchInvoked implements client.ConsumerObserver.
func (o *Observer) FetchInvoked(reader int32, p client.TopicPartition) {
	o.history.OffsetRequested(reader, at(p))
}

// FetchAnswered implements client.ConsumerObserver.
func (o *Observer) FetchAnswered(reader int32, p client.TopicPartition, offset int64, token uint64, ok bool) {
	fetched := history.FetchedOffset{Reader: reader, Partition: at(p), OK: ok, Offset: offset, Token: token}
	fetched.Synced = token&client.MirrorToken == client.MirrorToken
	fetched.Coordinator, fetched.CoordinatorSince = o.cluster.coordinatorSince(o.history.GroupOf(reader).Name)
	o.history.OffsetFetched(fetched)
}

// CallFailed implements client.FailureObserver.
func (o *Observer) CallFailed(f *client.CallFailure) {
	o.history.Counts.CallErrors++
	o.history.Counts.Errors[f.Call.String()+": "+f.Reason]++
}
