package recorder

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// readFrom returns the broker from which a consumer fetches.
func (d *diagnosis) readFrom(own client.Wait, l leader) netsim.HostID {
	if from := d.hostOf(own.Broker); from != NoHost {
		return from
	}
	return l.host
}

// orRemoteRead replaces the wait of a consumer whose position is only in the object store, unless something else blocks the consumer.
func (d *diagnosis) orRemoteRead(w Wait, key log.Partition, broker netsim.HostID, position int64) Wait {
	if !d.cluster.IsTiered() {
		return w
	}
	followsFromError := w.Reason == RetryBackoff || w.Reason == MetadataRefresh
	replica := d.replica(broker, key)
	if blocks(w) && !followsFromError || !simcluster.IsRemote(replica, position) {
		return w
	}
	load, settings := d.cluster.World.StoreLoad(d.now, broker, edge.StoreGet), d.cluster.Hosts[broker].Machine().Settings.TieringInEffect()
	switch {
	case simcluster.LacksCatalog(replica, position):
		return waitOn(RemoteCatalog, broker)
	case load.IsDisturbed:
		return waitOn(StoreFailing, broker)
	case int64(load.InFlight) >= settings.Readers:
		return waitOn(StoreReaders, broker)
	case w.found() && w.Reason != FetchWait:
		return w
	case load.InFlight == 0 && settings.FetchQuota.BytesPerSecond != quota.Unlimited:
		return waitOn(StoreReadQuota, broker)
	}
	return waitOn(StoreRead, broker)
}

// ofRestore returns why a follower cannot fetch until a read from the object store has succeeded. The replica may be nil.
func (d *diagnosis) ofRestore(id netsim.HostID, replica *partition.Partition) Wait {
	via := ViaRestore
	switch {
	case replica == nil || !d.cluster.IsTiered():
		return Unexplained
	case replica.AwaitsRemoteState() && !replica.Log().Remote().IsKnown():
		return waitOn(RemoteCatalog, id).via(via)
	case replica.AwaitsRemoteState():
	case replica.AwaitsOtherRestore():
		via |= ViaFetcher
	default:
		return Unexplained
	}
	if d.cluster.World.StoreLoad(d.now, id, edge.StoreGet).IsDisturbed {
		return waitOn(StoreFailing, id).via(via)
	}
	return waitOn(StoreRead, id).via(via)
}

// ofUpload returns why a partition has closed segments that are not uploaded.
func (d *diagnosis) ofUpload(key log.Partition) Wait {
	l, w := d.leaderOf(key)
	if l.Partition == nil {
		return w
	}
	world := d.cluster.World
	switch state := d.Hosts[l.host].process.UploadState(l.Partition); {
	case state == remotelog.UploadAwaitsCatalog:
		return waitOn(RemoteCatalog, l.host)
	case !l.Log().Remote().HasUpload(world.Clock(l.host).Wall(d.now)):
		return waitOn(UploadNotDue, l.host)
	case world.StoreLoad(d.now, l.host, edge.StorePut).IsDisturbed:
		return waitOn(StoreFailing, l.host)
	case state == remotelog.UploadAwaitsQuota:
		return waitOn(UploadQuota, l.host)
	case state == remotelog.UploadAwaitsCopier:
		return first(d.overloaded(l.host), waitOn(UploadCopiers, l.host))
	case state == remotelog.UploadStoring:
		return first(d.overloaded(l.host), waitOn(Uploading, l.host))
	}
	return waitOn(UploadTask, l.host)
}

// UploadBacklog is the closed segments that wait for their upload at one instant.
type UploadBacklog struct {
	Bytes int64
	// Partition has the most of those bytes. It has had a backlog throughout the Span, which ends at that instant.
	Partition lin.Partition
	history.Span
}

// uploadBacklog returns the backlog of one partition.
func (r *Recorder) uploadBacklog(now clock.Instant, at lin.Partition) UploadBacklog {
	since := max(r.Partition(at).uploadedAt, history.Origin)
	return UploadBacklog{Bytes: r.cluster.UploadLagOf(at), Partition: at, Span: history.Span{From: since, To: now}}
}

// sampleUploads observes the partitions whose uploads lag.
func (r *Recorder) sampleUploads(now clock.Instant) {
	step := history.Span{From: max(r.sampler.uploadsAt, history.Origin), To: now}
	r.sampler.uploadsAt = now
	var largest UploadBacklog
	for t := range r.Partitions {
		for i := range r.Partitions[t] {
			at := history.At(t, i)
			backlog := r.uploadBacklog(now, at)
			if backlog.Bytes == 0 {
				r.Partition(at).uploadedAt = now
				continue
			}
			w := r.waits.ofUpload(r.waits.keyOf(at.Topic, at.Index))
			r.Partition(at).Upload.observe(nil, backlog.From, step, sample{Wait: w, client: NoHost})
			if backlog.Bytes > largest.Bytes {
				largest = backlog
			}
		}
	}
	largest.Bytes = r.cluster.UploadLag()
	if peak := &r.PeakUploads[r.cluster.History.Faults.PhaseOf(now)]; largest.Bytes > peak.Bytes {
		*peak = largest
	}
}

// backlogOf returns the backlog of the partition in a directory.
func (r *Recorder) backlogOf(now clock.Instant, directory string) UploadBacklog {
	key, _ := log.ParseDir(directory)
	topic := r.image.Topic(key.Topic)
	if topic == nil || !r.cluster.IsTiered() {
		return UploadBacklog{}
	}
	index := r.cluster.History.TopicIndex(topic.Name, topic.ID)
	if index < 0 || int(key.Index) >= len(r.Partitions[index]) {
		return UploadBacklog{}
	}
	return r.uploadBacklog(now, history.At(index, key.Index))
}

// blameStore adds the bytes of tiered storage that wait for a saturated interface.
func (r *Recorder) blameStore(s *Shares, w Wait) {
	kind := map[Reason]edge.StoreOpKind{InterfaceIn: edge.StoreGet, InterfaceOut: edge.StorePut}[w.Reason]
	s.add(User{IsStore: true}, r.cluster.World.StoreLoad(r.sampler.step.To, w.Node, kind).QueuedBytes)
}

// noteUploads counts the bytes that uploads read from a broker's disk.
func (r *Recorder) noteUploads(id netsim.HostID, ops []edge.StoreOp) {
	for i := range ops {
		if ops[i].Kind == edge.StorePut {
			r.Users.of(Resource{Kind: DiskCold, Node: id}).add(User{IsStore: true}, ops[i].Length)
		}
	}
}
