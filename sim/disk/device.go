package disk

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// device is one of the drives behind the page cache. It holds one data directory: see edge.VolumeRoot.
type device struct {
	direct     lane // syncs and reads
	background lane // write-back

	backgroundFrom  clock.Instant // when the oldest write-back in progress began
	backgroundBytes int64         // of all write-backs in progress
	coldUntil       clock.Instant // when the last read that missed the page cache ends

	dirty  dirtyList
	used   int64 // bytes of its files that have not been freed
	usage  usage
	faults faults
	stats  Stats
}

// lane is a pipeline of operations. The next operation starts when the device has room for it,
// which with a queue depth above 1 is before the earlier operations have ended.
type lane struct {
	freeAt clock.Instant // when the next operation can start
	endsAt clock.Instant // when all operations have ended
}

// service is the time of one operation on a device.
type service struct {
	took time.Duration // from its start to its end
	// held is for how long the operation keeps the next one from starting: the time of its bytes and of its
	// IOPS, or its share of the queue depth.
	held        time.Duration
	move, floor time.Duration // see Throttle.cost
}

func (s service) transfer() time.Duration { return max(s.move, s.floor) }

// service returns the time of an operation under some limits.
func (d *Disk) service(limits Throttle, latency time.Duration, bytes, scale int64) (s service) {
	s.move, s.floor = limits.cost(bytes, scale)
	s.took = max(latency+s.move, s.floor)
	s.held = max(s.took/time.Duration(d.cfg.QueueDepth), s.transfer())
	return s
}

// scaleOf is 1 for the sync of a file, which in a scale model can stand for the syncs of many batches. All other operations, and the
// write-backs, are as frequent as at full size, and have Config.ReadScale.
func (d *Disk) scaleOf(p *pendingOp) int64 {
	if p.op.Kind == edge.OpSync {
		return 1
	}
	return max(d.cfg.ReadScale, 1)
}

// occupy draws the time of an operation that has waited for a device, and accounts for it.
func (d *Disk) occupy(v *device, waited, latency time.Duration, bytes, scale int64) service {
	latency = d.spread(latency)
	limits := d.limits(v)
	s := d.service(limits, latency, bytes, scale)
	v.usage.add(latency, s)
	if d.cfg.QueueDepth > 1 {
		v.usage.addWait(waited, s)
	}
	v.usage.demand += s.held - limits.stream(bytes) // the bytes count when they are written or read
	if v.faults.throttle != (Throttle{}) {
		usual := d.service(Throttle{d.cfg.BytesPerMilli, d.cfg.OperationsPerSecond}, latency, bytes, scale)
		if s.took > usual.took || s.held > usual.held {
			v.stats.Throttled++
		}
	}
	return s
}

// serve queues a sync or a read behind those before it, and returns when it starts and ends. While
// the flusher writes, both get half of the bandwidth.
func (d *Disk) serve(v *device, now clock.Instant, p *pendingOp, latency time.Duration, bytes int64) (start, end clock.Instant) {
	p.device, p.moved = v, p.moved+bytes
	start = max(now, v.direct.freeAt)
	s := d.occupy(v, start.Sub(now), latency, bytes, d.scaleOf(p))
	shared := max(0, min(s.transfer(), v.background.freeAt.Sub(start)))
	end = start.Add(s.took + shared - d.burstGain(v, s, bytes))
	v.direct = lane{freeAt: start.Add(s.held + shared), endsAt: max(v.direct.endsAt, end)}
	return start, end
}

// SyncTime is the usual time of a sync of one write on an idle device.
func (d *Disk) SyncTime(write *edge.DiskOp) time.Duration {
	var bytes int64
	for _, s := range write.Data {
		bytes += int64(s.Len())
	}
	v := d.deviceFor(write)
	s := d.service(d.limits(v), d.cfg.WriteLatency, bytes, 1)
	took := s.took - d.burstGain(v, s, bytes)
	if v.faults.slowKinds.has(edge.OpSync) {
		took += v.faults.slow
	}
	return took
}

// BurstCredit is how far a transfer can get ahead of a device's mean rate.
const BurstCredit = 100 * time.Millisecond

// burstGain is by how much the rate of a burst shortens an operation. A throttled device has no bursts.
func (d *Disk) burstGain(v *device, s service, bytes int64) time.Duration {
	if d.cfg.BurstBytesPerMilli <= d.cfg.BytesPerMilli || v.faults.throttle != (Throttle{}) {
		return 0
	}
	return min(s.move-transfer(bytes, d.cfg.BurstBytesPerMilli), s.took-s.floor, BurstCredit)
}

// newChild returns a node for an entry of a directory.
func (d *Disk) newChild(parent *node, isDir bool) *node {
	n := d.newNode(isDir)
	n.device = parent.device
	return n
}

// newRoot makes an empty tree, with a stable directory for each further device.
func (d *Disk) newRoot() {
	d.root = d.newNode(true)
	d.root.refs++
	for i := 1; i < len(d.devices); i++ {
		mount := d.newNode(true)
		mount.device = &d.devices[i]
		d.root.cur = d.set(d.root.cur, edge.VolumeRoot(i), mount)
		d.root.stable = d.set(d.root.stable, edge.VolumeRoot(i), mount)
	}
}

// deviceFor returns the device of an operation's open file, or else of its path.
func (d *Disk) deviceFor(op *edge.DiskOp) *device {
	if len(d.devices) == 1 {
		return &d.devices[0]
	}
	return d.findDevice(op)
}

func (d *Disk) findDevice(op *edge.DiskOp) *device {
	if n := d.open.Get(op.File); n != nil {
		return n.device
	}
	volume, _ := edge.SplitVolume(op.Path)
	return &d.devices[volume]
}

// FullestBytes is the space taken on the fullest device.
func (d *Disk) FullestBytes() (bytes int64) {
	for i := range d.devices {
		bytes = max(bytes, d.devices[i].used)
	}
	return bytes
}
