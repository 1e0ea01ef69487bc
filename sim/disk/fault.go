package disk

import (
	"path"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// Kinds is a set of kinds of operation.
type Kinds uint32

// AllKinds is every kind of operation.
const AllKinds = ^Kinds(0)

// KindsOf collects kinds of operation.
func KindsOf(kinds ...edge.DiskOpKind) Kinds {
	var s Kinds
	for _, k := range kinds {
		s |= 1 << k
	}
	return s
}

func (s Kinds) has(k edge.DiskOpKind) bool { return s&(1<<k) != 0 }

type faults struct {
	slowKinds Kinds
	slow      time.Duration
	errKinds  Kinds
	err       edge.DiskError
	errPPM    uint32
	full      bool
	throttle  Throttle
}

// Drives is the devices of a disk that a fault hits: all of them, or one.
type Drives struct {
	disk         *Disk
	first, count int
}

// Drive selects one device, counted from 0.
func (d *Disk) Drive(index int) Drives { return Drives{disk: d, first: index, count: 1} }

func (s Drives) each(f func(v *device)) {
	for i := range s.count {
		f(&s.disk.devices[s.first+i])
	}
}

// Stats returns the counters.
func (s Drives) Stats() (sum Stats) {
	s.each(func(v *device) {
		sum.Errors += v.stats.Errors
		sum.BitsFlipped += v.stats.BitsFlipped
		sum.FilesTruncated += v.stats.FilesTruncated
		sum.Slowed += v.stats.Slowed
		sum.Failed += v.stats.Failed
		sum.Refused += v.stats.Refused
		sum.Throttled += v.stats.Throttled
	})
	return sum
}

// UsedBytes is the space taken, including removed files whose removal is not stable yet or that are still open.
func (s Drives) UsedBytes() (bytes int64) {
	s.each(func(v *device) { bytes += v.used })
	return bytes
}

// extra is what the faults add to the time of an operation.
func (v *device) extra(k edge.DiskOpKind) time.Duration {
	f := &v.faults
	if f.slow > 0 && f.slowKinds.has(k) {
		v.stats.Slowed++
		return f.slow
	}
	return 0
}

// failure draws whether the faults let an operation fail.
func (d *Disk) failure(v *device, k edge.DiskOpKind) edge.DiskError {
	f := &v.faults
	if f.errPPM == 0 || d.isKilling || !f.errKinds.has(k) || d.below(1e6) >= uint64(f.errPPM) {
		return edge.DiskOK
	}
	v.stats.Failed++
	return f.err
}

// SetLatency makes each operation of these kinds take extra longer from now
// on; zero ends it. The extra time does not occupy the device.
func (s Drives) SetLatency(kinds Kinds, extra time.Duration) {
	s.each(func(v *device) { v.faults.slowKinds, v.faults.slow = kinds, extra })
}

// SetError makes ppm of a million operations of these kinds fail with err from
// now on; zero ends it.
func (s Drives) SetError(kinds Kinds, err edge.DiskError, ppm uint32) {
	s.each(func(v *device) { v.faults.errKinds, v.faults.err, v.faults.errPPM = kinds, err, ppm })
}

// SetFull makes every write that needs space fail, or ends that.
func (s Drives) SetFull(full bool) { s.each(func(v *device) { v.faults.full = full }) }

// Corruption says what FlipBit or TruncateFile has damaged.
type Corruption struct {
	Path   string
	Offset int64 // of the flipped byte, or the new size
	Bit    uint8
}

// matching returns the non-empty files whose path, or last part, matches a
// pattern of path.Match, in path order.
func (s Drives) matching(pattern string) (paths []string) {
	s.disk.Walk(func(f FileInfo) {
		if volume, _ := edge.SplitVolume(f.Path); volume < s.first || volume >= s.first+s.count {
			return
		}
		whole, err := path.Match(pattern, f.Path)
		last, _ := path.Match(pattern, path.Base(f.Path))
		if err == nil && (whole || last) && f.Size > 0 {
			paths = append(paths, f.Path)
		}
	})
	return paths
}

// FlipBit inverts one bit of one file whose path (or name) matches the
// pattern, on stable storage and in the cache. It returns false if no file
// matches. The writers' buffers are not touched: the damaged part is a copy.
func (s Drives) FlipBit(pattern string) (Corruption, bool) {
	d, paths := s.disk, s.matching(pattern)
	if len(paths) == 0 {
		return Corruption{}, false
	}
	c := Corruption{Path: paths[d.below(uint64(len(paths)))]}
	n := d.lookup(c.Path)
	c.Offset = int64(d.below(uint64(n.size)))
	c.Bit = uint8(d.below(8))
	b := edge.NewBuffer(make([]byte, 1))
	d.copyOut(n, c.Offset, b.Bytes())
	b.Bytes()[0] ^= 1 << c.Bit
	d.putSector(n, extent{off: c.Offset, slice: b.All()})
	n.device.stats.BitsFlipped++
	return c, true
}

// TruncateFile cuts bytes off the end of one file whose path (or name) matches
// the pattern, on stable storage and in the cache: of the files of a directory
// that match it takes the last one, which in a log is the newest segment.
func (s Drives) TruncateFile(pattern string, bytes int64) (Corruption, bool) {
	d := s.disk
	var newest []string
	for _, p := range s.matching(pattern) { // in path order
		if n := len(newest); n > 0 && path.Dir(newest[n-1]) == path.Dir(p) {
			newest[n-1] = p
			continue
		}
		newest = append(newest, p)
	}
	if len(newest) == 0 {
		return Corruption{}, false
	}
	c := Corruption{Path: newest[d.below(uint64(len(newest)))]}
	n := d.lookup(c.Path)
	c.Offset = max(0, n.size-bytes)
	n.refs++
	d.truncate(0, n, c.Offset)
	d.settle(n, n.lastSeq)
	n.device.stats.FilesTruncated++
	d.drop(n)
	return c, true
}
