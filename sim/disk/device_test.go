package disk

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

// parallel is a device of 100 MB/s whose syncs take 10 ms, behind a page cache that takes no time.
func parallel(depth, devices int64) Config {
	return Config{WriteLatency: 10 * time.Millisecond, BytesPerMilli: 100_000, QueueDepth: depth, Devices: devices}
}

// logs makes some directories with one open file each, on one device after the other.
func (r *driver) logs(count int) (files []edge.FileID) {
	for i := range count {
		dir := edge.VolumePath(i%r.d.Devices(), fmt.Sprint("t-", i))
		r.do(edge.DiskOp{Kind: edge.OpMkdir, Path: dir})
		files = append(files, r.file(dir+"/log"))
	}
	return files
}

// appendTo submits some rounds of writes to each file, in a queue for each file.
func (r *driver) appendTo(files []edge.FileID, rounds, bytes int, sync bool) {
	block := edge.NewBuffer(make([]byte, bytes))
	for round := range rounds {
		for _, f := range files {
			write := edge.DiskOp{Kind: edge.OpWrite, Queue: edge.QueueID(f), File: f, Offset: int64(round * bytes)}
			write.Data = []edge.Slice{block.Retain().All()}
			if r.submit(write); sync {
				r.submit(edge.DiskOp{Kind: edge.OpSync, Queue: edge.QueueID(f), File: f})
			}
		}
	}
}

// Goal: the latencies of syncs overlap up to the queue depth, while the bandwidth and the IOPS stay shared. The load
// names the limit, and counts a saturated device as busy all the time.
func TestQueueDepth(t *testing.T) {
	for _, c := range []struct {
		name               string
		depth, iops, files int64
		bytes              int
		want, busy         time.Duration
		bound              Bound
	}{
		{"no depth", 0, 0, 16, 1, 16 * time.Second, 16 * time.Second, BoundLatency},
		{"serial", 1, 0, 16, 1, 16 * time.Second, 16 * time.Second, BoundLatency},
		{"four at once", 4, 0, 16, 1, 4 * time.Second, 4 * time.Second, BoundLatency},
		{"all at once", 32, 0, 16, 1, time.Second, time.Second / 2, BoundLatency},
		{"one file", 32, 0, 1, 1, time.Second, time.Second / 32, BoundLatency},
		{"bandwidth", 32, 0, 16, 200_000, 3200 * time.Millisecond, 3200 * time.Millisecond, BoundBandwidth},
		{"IOPS", 32, 400, 16, 1, 4 * time.Second, 4 * time.Second, BoundOperations},
	} {
		cfg := parallel(c.depth, 1)
		cfg.OperationsPerSecond = c.iops
		r := newDriver(cfg, 1)
		r.appendTo(r.logs(int(c.files)), 100, c.bytes, true)
		r.drain(nil)
		l := r.d.Load(r.now)
		if !near(time.Duration(r.now), c.want) || !near(l.Busy, c.busy) || !near(l.Demand, c.busy) || l.Bound != c.bound {
			t.Errorf("%s: took %v with %+v, want %v, busy for %v and bound %d", c.name, time.Duration(r.now), l, c.want, c.busy, c.bound)
		}
	}
}

// Goal: the write-backs of many small files overlap too, and reach the bandwidth of each device but no more.
func TestWriteBackReachesTheBandwidth(t *testing.T) {
	for devices := int64(1); devices <= 2; devices++ {
		cfg := parallel(32, devices)
		cfg.WriteLatency, cfg.BytesPerMilli, cfg.DirtyBytesMax = 20*time.Millisecond, 1000, 100_000
		r := newDriver(cfg, 1)
		r.appendTo(r.logs(100), 100, 1000, false)
		r.drain(nil)
		written := 10_000_000 - r.d.DirtyBytes()
		if want := time.Duration(written/devices) * time.Microsecond; !near(time.Duration(r.now), want) || r.d.DirtyBytes() > 250_000 {
			t.Errorf("%d devices: took %v, want %v; %d bytes are dirty", devices, time.Duration(r.now), want, r.d.DirtyBytes())
		}
	}
}

// Goal: a throttle slows the overlapping operations that every device has queued, and is counted.
func TestThrottleOfParallelDevices(t *testing.T) {
	r := newDriver(parallel(32, 2), 1)
	r.appendTo(r.logs(200), 1, 1, true)
	for r.d.Next() == 0 {
		r.d.Pop(0)
	}
	r.d.SetThrottle(0, Throttle{OperationsPerSecond: 200})
	if r.drain(nil); !near(time.Duration(r.now), 505*time.Millisecond) || r.d.Stats().Throttled == 0 {
		t.Errorf("100 syncs on each device at 200 IOPS took %v, %+v", time.Duration(r.now), r.d.Stats())
	}
}

// Goal: a file lies on the device of its data directory, and no rename leads to another device.
func TestPlacement(t *testing.T) {
	r := newDriver(parallel(32, 3), 1)
	files := r.logs(4)
	if got := r.do(edge.DiskOp{Kind: edge.OpRename, Path: "@2/t-2", NewPath: "t-2"}); got.Err != edge.ErrIO {
		t.Errorf("a rename across devices: %v", got.Err)
	}
	files = append(files, r.file("@2/log"))
	for i, f := range files {
		r.appendTo([]edge.FileID{f}, 1, 1_000_000<<i, true)
	}
	r.drain(nil)
	for i, want := range []int64{1e6 + 8e6, 2e6, 4e6 + 16e6} {
		if got := r.d.DeviceLoad(r.now, i).Written; got != want {
			t.Errorf("device %d got %d bytes, want %d", i, got, want)
		}
	}
	l := r.d.Load(r.now)
	if !near(time.Duration(r.now), 210*time.Millisecond) || !near(l.Busy, 200*time.Millisecond) || l.Written != 31e6 {
		t.Errorf("took %v with %+v, want the time of the busiest device", time.Duration(r.now), l)
	}
}

// Goal: a device is full although another one has room.
func TestEachDeviceHasItsCapacity(t *testing.T) {
	cfg := parallel(1, 2)
	cfg.Capacity = 1000
	r := newDriver(cfg, 1)
	files := r.logs(2)
	full := r.do(edge.DiskOp{Kind: edge.OpWrite, File: files[1], Data: data(strings.Repeat("x", 1001))})
	other := r.do(edge.DiskOp{Kind: edge.OpWrite, File: files[0], Data: data("fits")})
	volume := r.do(edge.DiskOp{Kind: edge.OpVolume})
	if full.Err != edge.ErrNoSpace || other.Err != edge.DiskOK || volume.Length != 996 || volume.Total != 1000 {
		t.Errorf("%+v, %+v, %+v", full, other, volume)
	}
	if !r.d.Load(r.now).Full || r.d.FullestBytes() != 1000 || r.d.UsedBytes() != 1004 {
		t.Errorf("%+v, %d of %d bytes on the fullest device", r.d.Load(r.now), r.d.FullestBytes(), r.d.UsedBytes())
	}
}

// Goal: a single sync goes at the rate of a burst, and syncs that follow each other at the mean rate.
func TestBurstsOfADevice(t *testing.T) {
	for rounds, want := range map[int]time.Duration{1: time.Millisecond, 10: 91 * time.Millisecond} {
		r := newDriver(Config{BytesPerMilli: 100_000, BurstBytesPerMilli: 1_000_000, QueueDepth: 32}, 1)
		files := r.logs(1)
		start := r.now
		r.appendTo(files, rounds, 1_000_000, true)
		r.drain(nil)
		if took := r.now.Sub(start); took != want {
			t.Errorf("%d syncs took %v, want %v", rounds, took, want)
		}
	}
}

// Goal: under a limit of IOPS, an operation in a scale model takes as long as the full size's operation on N times its bytes.
// Only the sync of a file takes a whole operation of the model.
func TestOperationsOfAScaleModel(t *testing.T) {
	const asAtFullSize = 4 * time.Millisecond
	model := New(Config{OperationsPerSecond: 10, ReadScale: 100}, 1)
	for kind, want := range map[edge.DiskOpKind]time.Duration{
		edge.OpRead: asAtFullSize, edge.OpReplaceFile: asAtFullSize, edge.OpSyncDir: asAtFullSize, edge.OpSync: 100 * time.Millisecond,
	} {
		_, end := model.serve(new(device), 0, &pendingOp{op: edge.DiskOp{Kind: kind}}, 0, 4*cpucost.DiskOperationBytesMax/100)
		if end.Sub(0) != want {
			t.Errorf("%v takes %s, want %s", kind, end.Sub(0), want)
		}
	}
}

// Goal: a scale model has as many files as the full size, so their write-backs keep its disk as busy as the full size's, and no busier.
func TestWriteBacksOfAScaleModel(t *testing.T) {
	const files, iops, bytes = 36, 1000, 4 * cpucost.DiskOperationBytesMax
	for _, scale := range []int64{1, 100} {
		r := newDriver(Config{OperationsPerSecond: iops / scale, ReadScale: scale}, 1)
		logs := r.logs(files)
		r.appendTo(logs, 1, int(bytes/scale), false)
		r.drain(nil)
		for _, file := range logs {
			r.d.writeBack(r.now, r.d.open.Get(file))
		}
		if took, want := r.d.devices[0].background.endsAt.Sub(r.now), files*4*time.Second/iops; took != want {
			t.Errorf("1/%d: the write-backs take %s, want %s", scale, took, want)
		}
	}
}

// Goal: the usual time of a sync has its latency, its bytes at the rate of a burst, and only a fault that slows syncs.
func TestUsualTimeOfASync(t *testing.T) {
	write := &edge.DiskOp{Data: edge.NewBuffer(make([]byte, 40)).Whole()}
	for slowed, want := range map[edge.DiskOpKind]time.Duration{edge.OpRead: 11 * time.Millisecond, edge.OpSync: 111 * time.Millisecond} {
		d := New(Config{WriteLatency: time.Millisecond, BytesPerMilli: 1, BurstBytesPerMilli: 4}, 1)
		if d.SetLatency(KindsOf(slowed), 100*time.Millisecond); d.SyncTime(write) != want {
			t.Errorf("a slow %v: %s, want %s", slowed, d.SyncTime(write), want)
		}
	}
}

// Goal: cold reads get the bandwidth that the write-back leaves and no more, whichever of the two has the larger transfers.
func TestColdReadsShareTheBandwidth(t *testing.T) {
	const millis, bandwidth, writeBytes = 1000, 100_000, 40_000 // the last two in each millisecond
	old, block := make([]byte, millis*bandwidth), edge.NewBuffer(make([]byte, writeBytes))
	for _, c := range []struct{ readers, dirtyMax int64 }{{1, 1e6}, {1, 4e6}, {4, 2e6}, {4, 10e6}} {
		r := newDriver(Config{BytesPerMilli: bandwidth, QueueDepth: 32, CacheBytes: 1, DirtyBytesMax: c.dirtyMax}, 1)
		r.d.Plant("old", old)
		read := edge.DiskOp{Kind: edge.OpRead, File: r.file("old"), Length: 1 << 20}
		write := edge.DiskOp{Kind: edge.OpWrite, File: r.file("new")}
		var reading, moved int64
		for range millis {
			for ; reading < c.readers; reading++ {
				read.Queue++
				r.submit(read)
				read.Offset += read.Length
			}
			write.Data = []edge.Slice{block.Retain().All()}
			r.submit(write)
			write.Offset += writeBytes
			for r.now = r.now.Add(time.Millisecond); r.d.Next() <= r.now; {
				if res, ok := r.d.Pop(r.d.Next()); ok && res.Op == edge.OpRead {
					reading, moved = reading-1, moved+read.Length
					res.Data.Release()
				} else if ok {
					moved += writeBytes
				}
			}
		}
		if percent := 100 * (moved - r.d.DirtyBytes()) / (millis * bandwidth); percent < 90 || percent > 101 {
			t.Errorf("%+v: the device moves %d %% of its bandwidth", c, percent)
		}
	}
}

// Goal: a fault of one device leaves the others alone, and so does its replacement.
func TestFaultOfOneDevice(t *testing.T) {
	for faulty := range 3 {
		r := newDriver(parallel(1, 3), 1)
		files := r.logs(3)
		r.appendTo(files, 1, 10, true)
		r.drain(nil)
		r.d.Drive(faulty).SetError(AllKinds, edge.ErrIO, 1_000_000)
		for i, f := range files {
			read := r.do(edge.DiskOp{Kind: edge.OpRead, File: f, Length: 1})
			list := r.do(edge.DiskOp{Kind: edge.OpList, Path: edge.VolumeRoot(i)})
			if want := i == faulty; (read.Err != edge.DiskOK) != want || (list.Err != edge.DiskOK) != want {
				t.Errorf("device %d of which %d fails: read %v, list %v", i, faulty, read.Err, list.Err)
			}
		}
		if own, all := r.d.Drive(faulty).Stats().Failed, r.d.Stats().Failed; own != 2 || all != 2 {
			t.Errorf("%d failures on the device and %d on the disk, want 2", own, all)
		}
		r.d.Kill()
		r.d.LoseDevice(faulty)
		r.d.PowerLoss()
		for i := range files {
			_, exists := r.d.Contents(edge.VolumePath(i, fmt.Sprint("t-", i, "/log")))
			if exists != (i != faulty) || exists != (r.d.Drive(i).UsedBytes() == 10) {
				t.Errorf("device %d after %d was replaced: file exists %v, %d bytes", i, faulty, exists, r.d.Drive(i).UsedBytes())
			}
		}
	}
}
