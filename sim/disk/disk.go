// Package disk simulates the disk of one machine: what edge.DiskOp asks for,
// how long it takes, and what is left of it after a kill or a power loss.
//
// It owns a tree of files whose contents are references to the immutable
// buffers that were written or, in a large simulation, to packed blocks (see Archive). For every file and for every directory entry it
// knows what is in the page cache and what is on stable storage. It opens
// no real file, knows no Kafka, and decides only by its own seeded stream.
//
// Life of an operation: submitted -> waiting behind its queue -> running (its
// duration is drawn when it starts) -> ended (its effect and its result happen
// at that instant). Effects therefore follow the order of the results.
package disk

import (
	"math/bits"
	"math/rand/v2"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/table"
)

// Config says how big and how fast a disk is. Defaults gives a usual cloud disk.
type Config struct {
	Capacity   int64 // bytes that the files of each device can hold; 0 is unlimited
	CacheBytes int64 // page cache; older clean pages are dropped; 0 is unlimited
	// ReadAheadBytes is the unit of the page cache; 0 is ReadAheadDefault.
	ReadAheadBytes int64

	CacheLatency       time.Duration // of an operation that needs the page cache only
	CacheBytesPerMilli int64         // copy speed of the page cache, bytes per millisecond
	WriteLatency       time.Duration // of the device: a sync
	ReadLatency        time.Duration // of the device: a read that misses the page cache
	BytesPerMilli      int64         // bandwidth of the device, bytes per millisecond
	// BurstBytesPerMilli is the bandwidth of a device whose BytesPerMilli is only a limit on its mean rate; 0 is none. A sync or a
	// read then ends sooner, by at most BurstCredit. The next one starts no sooner.
	BurstBytesPerMilli int64
	// OperationsPerSecond is the device's limit of IOPS, each of at most cpucost.DiskOperationBytesMax; 0 is none.
	OperationsPerSecond int64
	// ReadScale is the N of a 1/N scale model, or 0. Its OperationsPerSecond are divided by N, so every operation but the sync
	// of a file counts as the Nth part of the operations that N times its bytes need.
	ReadScale int64
	// QueueDepth is how many operations the device serves at once. Their latencies overlap, and they
	// share its bandwidth and IOPS. 0 is 1.
	QueueDepth int64
	// Devices is how many such devices lie behind the one page cache. Each holds one data directory:
	// see edge.VolumeRoot. 0 is 1.
	Devices int64

	// Spread is the table of quantiles from which each latency's factor is
	// drawn, in thousandths. Empty means constant latencies.
	Spread []int32

	// As Linux: data older than DirtyExpire is written back by a flusher that
	// wakes every FlushInterval (vm.dirty_expire_centisecs and
	// vm.dirty_writeback_centisecs); directory entries reach stable storage at
	// the latest JournalCommit after the change (ext4's commit=5). Zero means
	// never: only an explicit sync makes anything stable.
	DirtyExpire   time.Duration
	FlushInterval time.Duration
	JournalCommit time.Duration
	// DirtyBytesMax is where writers start to wait for the device (vm.dirty_bytes), and half
	// of it where the flusher waits for no age (vm.dirty_background_bytes); 0 is never.
	DirtyBytesMax int64

	// LoseUnsynced makes a power loss take all that is not stable: the worst
	// legal outcome instead of a drawn one.
	LoseUnsynced bool
}

// Defaults is a machine with 8 GiB of page cache over a network SSD: 200 us a
// sync, 500 MB/s, and the defaults of Linux and ext4 for write-back.
func Defaults() Config {
	return Config{
		CacheBytes: 8 << 30, CacheLatency: 5 * time.Microsecond, CacheBytesPerMilli: 2_900_000,
		WriteLatency: 200 * time.Microsecond, ReadLatency: 150 * time.Microsecond, BytesPerMilli: 500_000,
		Spread: []int32{
			800, 820, 850, 870, 890, 900, 910, 920, 930, 940, 950, 960, 970, 980, 990, 1000,
			1000, 1010, 1020, 1030, 1040, 1050, 1070, 1090, 1120, 1160, 1220, 1300, 1450, 1700, 2200, 4000,
		},
		DirtyExpire: 30 * time.Second, FlushInterval: 5 * time.Second, JournalCommit: 5 * time.Second,
		DirtyBytesMax: 1 << 30,
	}
}

// Stats counts since New what faults have done.
type Stats struct {
	Errors                      uint64 // operations that have failed, for whatever reason
	BitsFlipped, FilesTruncated uint64
	// Slowed, Failed and Refused are operations that SetLatency, SetError and SetFull
	// have met.
	Slowed, Failed, Refused uint64
	Throttled               uint64 // transfers that SetThrottle has made slower
}

// Disk is one machine's disk. It outlives the machine's boots.
type Disk struct {
	Drives // all of them

	cfg  Config
	rng  rand.PCG
	pool *edge.Pool // where the buffers of reads come from

	root    *node
	freed   []*node // for reuse with their slices
	nodeSeq uint64
	used    int64                          // bytes of all files that have not been freed
	open    table.Table[edge.FileID, node] // open files

	journal     []metaOp // directory changes that are not stable yet, oldest first
	journalHead int      // index of the oldest; some behind it may be stable already
	journalSeq  uint64
	dirtyBytes  int64
	cache       pageCache

	ended   *pendingOp // for reuse, each with the next one
	queues  queueTable
	running runHeap
	seq     uint64

	devices    []device
	coldUntil  clock.Instant // see ColdUntil
	flushPhase time.Duration

	archive    *Archive
	scratch    []extent
	needed     []int         // of syncDir: which changes of the journal
	need       []entryChange // and what they change
	generators func(path string) Generator
	isKilling  bool // the operations of a killed process are ending, and meet no injected error
	hasShare   bool // it counts among the disks of its archive
}

// New returns an empty disk. Everything it ever chooses follows from the seed.
func New(cfg Config, seed uint64) *Disk {
	cfg.QueueDepth = max(cfg.QueueDepth, 1)
	d := &Disk{cfg: cfg, devices: make([]device, max(cfg.Devices, 1))}
	d.Drives = Drives{disk: d, count: len(d.devices)}
	d.Share(NewArchive(), new(edge.Pool))
	d.rng.Seed(seed, 0x6469736b) // "disk"
	d.newRoot()
	if cfg.FlushInterval > 0 {
		d.flushPhase = time.Duration(d.below(uint64(cfg.FlushInterval)))
	}
	return d
}

// Share makes a disk that is still empty keep its packed blocks in an archive
// together with others, and take the buffers of its reads from a pool that others
// use too: what lies idle in it is then bounded once, not once for each disk.
func (d *Disk) Share(a *Archive, pool *edge.Pool) {
	d.archive, d.pool = a, pool
}

// DirtyBytes is what a power loss would put at risk now.
func (d *Disk) DirtyBytes() int64 { return d.dirtyBytes }

// ColdUntil is when the newest read that has missed the page cache ends.
func (d *Disk) ColdUntil() clock.Instant { return d.coldUntil }

// below returns a number in [0, n) from the disk's stream; n > 0.
func (d *Disk) below(n uint64) uint64 {
	hi, _ := bits.Mul64(d.rng.Uint64(), n)
	return hi
}

// oneIn is true once in n times.
func (d *Disk) oneIn(n uint64) bool { return d.below(n) == 0 }

// pendingOp is an operation on its way, or a write-back of the kernel's own.
type pendingOp struct {
	op    edge.DiskOp // Data is a copy, whose memory is reused
	bytes int64       // of Data
	queue *opQueue    // nil for a write-back
	next  *pendingOp  // of its queue, or of those that have ended
	node  *node       // sync and write-back: what is being made stable; retained
	upTo  uint64      // and up to which change of it

	notBefore clock.Instant // see Thread
	hold      time.Duration

	device *device // if it ends when that device has done something
	moved  int64   // bytes that the device transfers for it
}

// Thread is the time of the thread that performs an operation.
type Thread struct {
	// Lead passes before the operation can start. Hold is the least time for which the operation then occupies its queue.
	Lead, Hold time.Duration
}

// Submit hands over one operation of a thread. The disk copies what it needs; the buffers of op.Data were retained for it.
func (d *Disk) Submit(now clock.Instant, op *edge.DiskOp, t Thread) {
	p := d.newOp()
	p.notBefore, p.hold = now.Add(t.Lead), t.Hold
	data := p.op.Data[:0]
	for _, s := range op.Data { // one or two: less than a copy of all takes
		data = append(data, s)
		p.bytes += int64(s.Len())
	}
	p.op = *op
	p.op.Data = data
	q := d.queues.find(op.Queue)
	p.queue = q
	if q.head != nil {
		q.tail.next, q.tail = p, p
		return
	}
	q.head, q.tail = p, p
	d.start(now, p)
}

// Next is when Pop has something to do; clock.Never if it has not.
func (d *Disk) Next() clock.Instant {
	next := d.running.next()
	if at := d.flushAt(); at < next {
		next = at
	}
	return next
}

// Pop performs what has ended by now and returns the next result. It returns
// false when nothing more ends by now; the flusher's own work gives no result.
func (d *Disk) Pop(now clock.Instant) (r edge.DiskResult, ended bool) {
	ended = d.PopInto(now, &r)
	return r, ended
}

// PopInto is Pop without a copy of the result, which must be zero before.
func (d *Disk) PopInto(now clock.Instant, r *edge.DiskResult) (ended bool) {
	for {
		at := d.running.next()
		if f := d.flushAt(); f <= now && f < at {
			d.flush(f)
			continue
		}
		if at > now {
			return false
		}
		p := d.running.pop().op
		if p.queue == nil {
			d.endWriteBack(at, p)
			continue
		}
		d.end(p, at, r)
		return true
	}
}

// end performs an operation's effect and starts the next one of its queue.
func (d *Disk) end(p *pendingOp, at clock.Instant, r *edge.DiskResult) {
	d.perform(at, p, r)
	if r.Err != edge.DiskOK {
		v := d.deviceFor(&p.op)
		v.stats.Errors++
		if r.Err == edge.ErrNoSpace && v.faults.full {
			v.stats.Refused++
		}
	}
	next := p.next
	p.queue.head = next
	d.release(p)
	if next != nil {
		d.start(at, next)
	}
}

func (d *Disk) newOp() *pendingOp {
	p := d.ended
	if p == nil {
		return new(pendingOp)
	}
	d.ended, p.next = p.next, nil
	return p
}

// release gives back what an operation still holds, and itself.
func (d *Disk) release(p *pendingOp) {
	data := p.op.Data
	for j := range data {
		if b := data[j].Buffer; b != nil {
			b.Release()
			data[j].Buffer = nil
		}
	}
	if p.node != nil {
		d.drop(p.node)
	}
	*p = pendingOp{op: edge.DiskOp{Data: data[:0]}, next: d.ended}
	d.ended = p
}

// Capacity is how many bytes the files of each device can hold; 0 is unlimited.
func (d *Disk) Capacity() int64 { return d.cfg.Capacity }

// Enlarge raises a limited capacity, and reports whether the disk was smaller.
func (d *Disk) Enlarge(bytes int64) bool {
	if d.cfg.Capacity == 0 || d.cfg.Capacity >= bytes {
		return false
	}
	d.cfg.Capacity = bytes
	return true
}
