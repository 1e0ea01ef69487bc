package simcluster

import (
	"fmt"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim"
)

// storeConfig describes the object store that a cluster's brokers share, or returns nil.
func storeConfig(s *plan.Cluster) *sim.StoreConfig {
	if !s.HasObjectStore() {
		return nil
	}
	// The processor time of a plugin is not measured. A follower's fetch over TLS stands in for a request over HTTPS.
	o, encrypting := &s.ObjectStore, s.Nodes[0].Machine
	encrypting.TLS = true
	return &sim.StoreConfig{
		Latency: o.Latency, UploadLatency: o.UploadLatency, BytesPerSecond: int64(o.Bandwidth), Timeout: o.Timeout,
		Scale: int64(s.Modelled.Scale), Cost: spec.MeterOf(&encrypting).Own,
	}
}

// Store returns the cluster's object store, or nil.
func (c *Cluster) Store() *sim.ObjectStore { return c.World.Store(c.Brokers[0]) }

// uploads follows the uploads of a cluster with a tiered topic.
type uploads struct {
	partitions              map[lin.Partition]partitionUploads // only looked up
	lag, peakLag, peakLocal int64
}

// partitionUploads outlives the partition's leaders. A new leader does not know at first which segments are uploaded.
type partitionUploads struct {
	pendingOffset, lagBytes int64
}

func newUploads(s *plan.Cluster) *uploads {
	if !s.HasTieredTopic() {
		return nil
	}
	return &uploads{partitions: map[lin.Partition]partitionUploads{}}
}

// pollUploads measures the upload lag. A partition without a leader keeps its last lag.
func (c *Cluster) pollUploads() {
	u := c.uploads
	if u == nil || !c.SeesReplicas() {
		return
	}
	u.lag = 0
	for t := range c.History.Topics {
		for p := range c.History.Topics[t].Partitions {
			at := history.At(t, p)
			if leader := c.Leader(at); leader != nil && leader.Log().Usable() {
				u.partitions[at] = u.partitions[at].after(leader.Log())
			} else if !c.History.Topics[t].Exists() {
				delete(u.partitions, at)
			}
			u.lag += u.partitions[at].lagBytes
		}
	}
	u.peakLag = max(u.peakLag, u.lag)
	for _, h := range c.Brokers {
		u.peakLocal = max(u.peakLocal, c.World.Disk(h).UsedBytes())
	}
}

// after returns the state that follows from a leader's log.
func (before partitionUploads) after(l *log.Log) (now partitionUploads) {
	if !l.Config().Uploads() {
		return now
	}
	now.pendingOffset = max(l.Remote().PendingOffset(), l.LocalStartOffset())
	if !l.Remote().IsComplete() {
		now.pendingOffset = max(now.pendingOffset, before.pendingOffset)
	}
	for bytes, next, isActive := l.Segment(now.pendingOffset); !isActive; bytes, next, isActive = l.Segment(next) {
		now.lagBytes += bytes
	}
	return now
}

// IsTiered reports whether any topic uses the object store at some time of the run.
func (c *Cluster) IsTiered() bool { return c.uploads != nil }

// UploadLag returns the bytes in the closed segments of all leaders that were not uploaded at the last Poll.
func (c *Cluster) UploadLag() int64 {
	if c.uploads == nil {
		return 0
	}
	return c.uploads.lag
}

// UploadLagOf is UploadLag for one partition of a cluster that IsTiered.
func (c *Cluster) UploadLagOf(p lin.Partition) int64 { return c.uploads.partitions[p].lagBytes }

// hungUpload names a broker whose upload has outlasted the store's faults, or returns "". Its partition uploads nothing else meanwhile.
func (c *Cluster) hungUpload() string {
	for _, h := range c.Brokers {
		if load := c.World.StoreLoad(c.World.Now(), h, edge.StorePut); load.InFlight > 0 && load.IsDisturbed {
			return fmt.Sprintf("an upload of %s still hangs, for up to %s (object_store.timeout)",
				c.Hosts[h].Name, quantity.LengthText(c.Plan.ObjectStore.Timeout))
		}
	}
	return ""
}

// dueUploadBytes is the upload lag of the partitions whose segments wait for no copy lag.
func (c *Cluster) dueUploadBytes() (bytes int64) {
	for t := range c.History.Topics {
		for p := range c.History.Topics[t].Partitions {
			at := history.At(t, p)
			if leader := c.Leader(at); leader != nil && leader.Log().Config().Uploads() && leader.Log().Remote().HasUpload(0) {
				bytes += c.UploadLagOf(at)
			}
		}
	}
	return bytes
}

func (c *Cluster) describeStore(res *reports.Result) {
	if c.uploads == nil || !c.SeesReplicas() {
		return
	}
	if bytes := c.dueUploadBytes(); bytes > 0 {
		res.Warnings = append(res.Warnings, fmt.Sprintf("The uploads were still %s behind at the end, so a longer run may fill the disks. "+
			"A threshold on upload_lag finds the cause.", reports.BytesText(bytes)))
	}
	s := c.Store().Stats()
	res.ObjectStores = []reports.ObjectStore{{
		Cluster: c.Plan.ClusterName, Objects: s.Objects, Bytes: s.Bytes, UploadedBytes: s.UploadedBytes, ReadBytes: s.ReadBytes,
		Puts: s.Puts, Gets: s.Gets, Deletes: s.Deletes, Failures: s.Failures,
		PeakUploadLagBytes: c.uploads.peakLag, PeakLocalBytes: c.uploads.peakLocal,
	}}
}

// IsRemote reports whether a replica can serve an offset only from the object store. The replica may be nil.
func IsRemote(p *partition.Partition, offset int64) bool {
	return p != nil && p.Log().Usable() && p.Log().Config().Tiering.Enabled && max(offset, p.StartOffset()) < p.Log().LocalStartOffset()
}

// LacksCatalog reports whether a tiered replica has not learned which object has an offset.
func LacksCatalog(p *partition.Partition, offset int64) bool {
	remote := p.Log().Remote()
	return !remote.IsComplete() && remote.HighestOffset() < max(offset, 0)
}

// FailedRemoteRead says why a consumer is StoppedByStore.
const FailedRemoteRead = "a read from the object store failed with UNKNOWN_SERVER_ERROR, after which kafkajs does not restart a consumer"

// StoppedByStore reports whether a consumer's process has stopped reading because the object store has failed.
func (c *Cluster) StoppedByStore(reader int32) bool {
	if !c.IsTiered() || int(reader) >= len(c.Consumers) {
		return false
	}
	consumer := c.Consumer(reader)
	return consumer != nil && consumer.StoppedAtFailedRead()
}
