package partition

import (
	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// A follower that gets OFFSET_MOVED_TO_TIERED_STORAGE does not copy the remote records (KIP-405):
//
//	fetching -> requesting a restore point from the leader -> reading that segment's tail from the store -> restoring the log -> fetching
//
// Any failure delays the partition and fetches again. The local log stays as it is until the tail has been checked.

// restore is a follower's attempt to skip the offsets that are only in the object store.
type restore struct {
	token       edge.Token
	leaderEpoch int32
	// blocksFetcher is set if the fetcher's other partitions wait too, as they do for Kafka's fetcher thread.
	blocksFetcher bool
	point         remotelog.RestoreResponse
}

// AwaitsRemoteState reports whether a follower cannot fetch until it has read its epochs and producer state from the object store.
func (p *Partition) AwaitsRemoteState() bool { return p.fetch.needsRestore }

func (m *Manager) beginRestore(c *step.Context, p *Partition) {
	p.fetch.needsRestore = true
	if !p.cfg.Tiering.Enabled || !p.log.Remote().IsKnown() {
		m.delay(c, p)
		return
	}
	m.probes.next++
	token := edge.Token{Owner: step.OwnerFetcher, Kind: tokenRestore, A: p.log.Number(), B: uint64(m.probes.next)}
	p.fetch.restore = &restore{token: token, leaderEpoch: p.leaderEpoch, blocksFetcher: m.cfg.Behavior.IsKafka()}
	p.fetch.fetcher.change(p)
	isEmpty := p.log.EndOffset() == p.log.StartOffset()
	req := remotelog.RestoreRequest{
		Partition: p.log.Remote().PartitionID(), LeaderEpoch: p.leaderEpoch,
		SkipsUploaded: isEmpty && m.cfg.TieringInEffect().FollowerSkipsUploaded,
	}
	m.callLeader(c, caller.Call{
		To: p.leader, Channel: p.fetch.fetcher.channel(), Key: remotelog.KeyRestorePoint, Body: req.AppendTo(nil), Token: token,
	})
}

// restoringReplica returns the follower that waits for a token, or nil. It ends an attempt of an earlier leader epoch.
func (m *Manager) restoringReplica(token edge.Token) *Partition {
	p := m.byLog[token.A]
	if p == nil || p.fetch.restore == nil || p.fetch.restore.token != token {
		return nil
	}
	if p.fetch.restore.leaderEpoch != p.leaderEpoch || !p.cfg.Tiering.Enabled {
		p.fetch.restore = nil
		p.fetch.fetcher.change(p)
		return nil
	}
	return p
}

func (m *Manager) restorePointReply(c *step.Context, r *caller.Reply) {
	p := m.restoringReplica(r.Token)
	if p == nil {
		return
	}
	point := &p.fetch.restore.point
	if r.Status != caller.OK || point.Decode(r.Body) != nil || point.Segment == nil {
		p.fetch.restore = nil
		m.delay(c, p)
		return
	}
	c.Out.Store = append(c.Out.Store, p.log.Remote().ReadTail(point.Segment, r.Token))
}

// Store handles the result of a follower's read from the object store.
func (m *Manager) Store(c *step.Context, r *edge.StoreResult) {
	if p := m.restoringReplica(r.Token); p != nil {
		m.restoreLog(c, p, r)
	}
	if r.Data != nil {
		r.Data.Release()
	}
	m.settle(c)
}

func (m *Manager) restoreLog(c *step.Context, p *Partition, r *edge.StoreResult) {
	point, remote := p.fetch.restore.point, p.log.Remote()
	p.fetch.restore = nil
	key := remote.ObjectKey(point.Segment.SegmentID)
	fail := func(why string) {
		if !p.fetch.restoreFailed {
			c.Logf(edge.Error, "replica %s: cannot restore the producer state from %s: %s; retrying", p.key, key, why)
		}
		p.fetch.restoreFailed = true
		m.delay(c, p)
	}
	if r.Err != edge.StoreOK {
		fail(r.Failure())
		return
	}
	if err := remote.Restore(c, point.LogStart, point.Segment, r.Data.Bytes()); err != nil {
		fail(err.Error())
		return
	}
	c.Logf(edge.Info, "replica %s: restarting the local log at %d with the state from %s", p.key, point.Segment.End, key)
	m.touch(p)
	p.fetch.truncating, p.fetch.restarting, p.fetch.restoreFailed = true, true, false
	p.fetch.leaderMark = -1
	p.fetch.fetcher.change(p)
}
