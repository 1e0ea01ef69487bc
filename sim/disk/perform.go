package disk

import (
	"fmt"
	"math"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// perform carries out an operation at the instant at which it ends.
func (d *Disk) perform(at clock.Instant, p *pendingOp, r *edge.DiskResult) {
	op := &p.op
	r.Token, r.Op = op.Token, op.Kind
	if err := d.failure(d.deviceFor(op), op.Kind); err != edge.DiskOK {
		r.Err = err
		d.performFailing(at, p, r)
		return
	}
	switch op.Kind {
	case edge.OpMkdir:
		r.Err = d.mkdir(at, op.Path)
	case edge.OpList:
		r.Entries, r.Err = d.list(op.Path)
	case edge.OpOpen:
		r.Length, r.Err = d.openFile(at, op.File, op.Path)
	case edge.OpClose:
		d.closeFile(op.File)
	case edge.OpRead:
		r.Data, r.Err = d.readAt(d.open.Get(op.File), op.Offset, op.Length, edge.ErrIO)
	case edge.OpReadFile:
		r.Data, r.Err = d.readAt(d.lookup(op.Path), 0, op.Length, edge.ErrNotFound)
	case edge.OpWrite:
		r.Length, r.Err = d.writeFile(at, p)
	case edge.OpTruncate:
		r.Err = d.truncateFile(at, op)
	case edge.OpSync:
		r.Err = d.sync(p)
	case edge.OpSyncDir:
		r.Err = d.syncPath(p)
	case edge.OpRename:
		r.Err = d.rename(at, op.Path, op.NewPath)
	case edge.OpRemove:
		d.remove(at, op.Path, math.MaxInt)
	case edge.OpReplaceFile:
		r.Err = d.replaceFile(at, p, replaceDone)
	case edge.OpVolume:
		r.Length, r.Total = d.volume(d.deviceFor(op))
	case edge.OpAllocate:
		r.Err = d.allocateFile(at, op)
	default:
		panic(fmt.Sprintf("disk: operation of kind %d", op.Kind))
	}
}

// performFailing carries out what an injected error leaves of an operation:
// EIO makes what was written undefined, and after a sync the kernel may forget what was dirty.
func (d *Disk) performFailing(at clock.Instant, p *pendingOp, r *edge.DiskResult) {
	switch p.op.Kind {
	case edge.OpWrite:
		if n := d.open.Get(p.op.File); n != nil {
			r.Length = d.writePrefix(at, n, p, int64(d.below(uint64(p.bytes)+1)))
		}
	case edge.OpSync:
		if n := p.node; n != nil && !d.oneIn(2) {
			d.forget(n, p.upTo)
		}
	case edge.OpReplaceFile:
		d.replaceFile(at, p, d.below(replaceDone))
	case edge.OpRemove:
		d.removePart(at, p.op.Path)
	case edge.OpClose: // Linux frees the descriptor whatever close returns
		d.closeFile(p.op.File)
	}
}

// forget makes the kernel forget that a file's pages were dirty, as Linux does when
// they cannot be written: the next sync succeeds and proves nothing (what happened to
// PostgreSQL in 2018). One behind a later write proves what it should, and takes along what
// was forgotten, as an append does with the page in which the file ended: the hole that a
// longer write may leave is not modelled.
func (d *Disk) forget(n *node, upTo uint64) {
	n.forgotten = max(n.forgotten, upTo)
	d.clean(n, upTo)
}

func (d *Disk) mkdir(at clock.Instant, path string) edge.DiskError {
	dir, name := d.parent(path)
	if dir == nil {
		return edge.ErrNotFound
	}
	if name == "" {
		return edge.DiskOK
	}
	if i, found := search(dir.cur, name); found {
		if !dir.cur[i].node.isDir {
			return edge.ErrIO
		}
		return edge.DiskOK
	}
	d.link(at, entryChange{dir: dir, name: name, target: d.newChild(dir, true)})
	return edge.DiskOK
}

func (d *Disk) list(path string) ([]edge.DirEntry, edge.DiskError) {
	n := d.lookup(path)
	if n == nil || !n.isDir {
		return nil, edge.ErrNotFound
	}
	out := make([]edge.DirEntry, len(n.cur))
	for i, e := range n.cur {
		out[i] = edge.DirEntry{Name: e.name, Dir: e.node.isDir, Size: e.node.size}
	}
	return out, edge.DiskOK
}

func (d *Disk) openFile(at clock.Instant, id edge.FileID, path string) (int64, edge.DiskError) {
	if d.open.Get(id) != nil {
		panic(fmt.Sprintf("disk: file %d opened twice (%s)", id, path))
	}
	dir, name := d.parent(path)
	if dir == nil {
		return 0, edge.ErrNotFound
	}
	if name == "" {
		return 0, edge.ErrIO
	}
	var n *node
	if i, found := search(dir.cur, name); found {
		n = dir.cur[i].node
		if n.isDir {
			return 0, edge.ErrIO
		}
	} else {
		n = d.newChild(dir, false)
		n.generator = d.generatorOf(path)
		d.link(at, entryChange{dir: dir, name: name, target: n})
	}
	n.refs++
	d.open.Put(id, n)
	return n.size, edge.DiskOK
}

func (d *Disk) closeFile(id edge.FileID) {
	if n := d.open.Get(id); n != nil {
		d.open.Remove(id)
		d.drop(n)
	}
}

func (d *Disk) readAt(n *node, off, length int64, missing edge.DiskError) (*edge.Buffer, edge.DiskError) {
	if n == nil || n.isDir {
		return nil, missing
	}
	if off < 0 || length < 0 {
		panic(fmt.Sprintf("disk: read of %d bytes at %d", length, off))
	}
	length = max(0, min(length, n.size-off))
	if length == 0 {
		return d.pool.Get(0), edge.DiskOK
	}
	d.cache.touch(d, n, off, off+length)
	return d.read(n, off, length), edge.DiskOK
}

func (d *Disk) writeFile(at clock.Instant, p *pendingOp) (int64, edge.DiskError) {
	n := d.open.Get(p.op.File)
	if n == nil {
		return 0, edge.ErrIO // EBADF: the open has failed
	}
	if p.op.Offset < 0 {
		panic(fmt.Sprintf("disk: write at %d", p.op.Offset))
	}
	if grow := p.op.Offset + p.bytes - n.size; grow > 0 {
		if free := d.room(n.device, grow); grow > free {
			return d.writePrefix(at, n, p, max(0, p.bytes-(grow-free))), edge.ErrNoSpace
		}
	}
	return d.writePrefix(at, n, p, p.bytes), edge.DiskOK
}

// writePrefix writes the first length bytes of an operation's data. The file
// takes over the references; the slot releases the rest.
func (d *Disk) writePrefix(at clock.Instant, n *node, p *pendingOp, length int64) int64 {
	if length == 0 {
		return 0
	}
	data := p.op.Data
	if length < p.bytes {
		k := 0
		for left := length; left > 0; k++ {
			s := &data[k]
			if int64(s.Len()) > left {
				s.To = s.From + int32(left)
			}
			left -= int64(s.Len())
		}
		data = data[:k]
	}
	d.write(at, n, p.op.Offset, length, data)
	for i := range data {
		data[i].Buffer = nil
	}
	return length
}

func (d *Disk) truncateFile(at clock.Instant, op *edge.DiskOp) edge.DiskError {
	n := d.open.Get(op.File)
	if n == nil {
		return edge.ErrIO
	}
	if op.Length < 0 {
		panic(fmt.Sprintf("disk: truncate to %d", op.Length))
	}
	d.truncate(at, n, op.Length)
	return edge.DiskOK
}

// allocateFile makes a file longer if there is room for all of it.
func (d *Disk) allocateFile(at clock.Instant, op *edge.DiskOp) edge.DiskError {
	n := d.open.Get(op.File)
	if n == nil {
		return edge.ErrIO
	}
	grow := op.Length - n.size
	switch {
	case grow <= 0:
		return edge.DiskOK
	case grow > d.room(n.device, grow):
		return edge.ErrNoSpace
	}
	d.allocate(at, n, grow)
	return edge.DiskOK
}

func (d *Disk) sync(p *pendingOp) edge.DiskError {
	n := d.open.Get(p.op.File)
	if n == nil && p.node == nil {
		return edge.ErrIO
	}
	if p.node != nil {
		d.settle(p.node, p.upTo)
	}
	if n != nil && n.unreported {
		n.unreported = false
		return edge.ErrIO
	}
	return edge.DiskOK
}

func (d *Disk) syncPath(p *pendingOp) edge.DiskError {
	if p.node == nil {
		return edge.ErrNotFound
	}
	d.syncDir(p.node, p.upTo)
	return edge.DiskOK
}

func (d *Disk) rename(at clock.Instant, from, to string) edge.DiskError {
	dir, name := d.parent(from)
	dir2, name2 := d.parent(to)
	if dir == nil || dir2 == nil || name == "" || name2 == "" {
		return edge.ErrNotFound
	}
	i, found := search(dir.cur, name)
	if !found {
		return edge.ErrNotFound
	}
	n := dir.cur[i].node
	if dir == dir2 && name == name2 {
		return edge.DiskOK
	}
	if n.isDir && strings.HasPrefix(to, from+"/") {
		return edge.ErrIO // a directory cannot move into itself
	}
	if j, found := search(dir2.cur, name2); found {
		if old := dir2.cur[j].node; old.isDir != n.isDir || len(old.cur) > 0 {
			return edge.ErrIO
		}
	}
	if dir.device != dir2.device {
		return edge.ErrIO // EXDEV
	}
	d.link(at, entryChange{dir: dir, name: name},
		entryChange{dir: dir2, name: name2, target: n})
	return edge.DiskOK
}

// remove takes a file, or a directory from its leaves up, as far as limit entries
// reach: a power loss in the middle may leave any part of it.
func (d *Disk) remove(at clock.Instant, path string, limit int) {
	dir, name := d.parent(path)
	if dir == nil {
		return
	}
	if name == "" {
		d.removeAll(at, dir, limit)
		return
	}
	if i, found := search(dir.cur, name); found && d.removeAll(at, dir.cur[i].node, limit) > 0 {
		d.link(at, entryChange{dir: dir, name: name})
	}
}

// removeAll empties a directory, and returns what is left of the limit.
func (d *Disk) removeAll(at clock.Instant, n *node, limit int) int {
	for k := len(n.cur); k > 0; k = len(n.cur) {
		e := n.cur[k-1]
		if limit = d.removeAll(at, e.node, limit); limit == 0 {
			return 0
		}
		d.link(at, entryChange{dir: n, name: e.name})
		limit--
	}
	return limit
}

// removePart is a removal that ends somewhere before its end.
func (d *Disk) removePart(at clock.Instant, path string) {
	if n := d.lookup(path); n != nil && n.isDir {
		d.remove(at, path, int(d.below(uint64(n.entries()+1))))
	}
}

// entries counts what is in a directory and below it.
func (n *node) entries() int {
	count := len(n.cur)
	for _, e := range n.cur {
		count += e.node.entries()
	}
	return count
}

// How far a replacement has come: what a crash or an error in its middle may
// leave is any of these.
const (
	replaceNothing = iota
	replaceTorn    // a part of the temporary file, in the cache
	replaceSynced  // the temporary file, stable, its entry not
	replaceRenamed // the new file in place of the old, which a power loss may bring back
	replaceDone    // the same, all stable
)

func (d *Disk) replaceFile(at clock.Instant, p *pendingOp, stage uint64) edge.DiskError {
	dir, name := d.parent(p.op.Path)
	if dir == nil || name == "" {
		return edge.ErrNotFound
	}
	if stage == replaceNothing {
		return edge.DiskOK
	}
	if i, found := search(dir.cur, name); found && dir.cur[i].node.isDir {
		return edge.ErrIO
	}
	n := d.newChild(dir, false)
	n.refs++
	n.whole = true
	defer d.drop(n)
	// A temporary file that comes and goes in this very instant is seen by nobody.
	temporary := name + ".tmp"
	_, left := search(dir.cur, temporary)
	seen := left || stage != replaceDone || p.bytes > d.room(n.device, p.bytes)
	if seen {
		d.link(at, entryChange{dir: dir, name: temporary, target: n})
	}
	length, err := p.bytes, edge.DiskOK
	if free := d.free(n.device); length > free {
		length, err = free, edge.ErrNoSpace
	}
	if stage == replaceTorn {
		length = int64(d.below(uint64(length) + 1))
	}
	d.writePrefix(at, n, p, length)
	if err != edge.DiskOK || stage == replaceTorn {
		return err
	}
	n.sealed = n.lastSeq
	d.settle(n, n.lastSeq)
	if stage == replaceSynced {
		return edge.DiskOK
	}
	if seen {
		d.link(at, entryChange{dir: dir, name: temporary}, entryChange{dir: dir, name: name, target: n})
	} else {
		d.link(at, entryChange{dir: dir, name: name, target: n})
	}
	if stage == replaceRenamed {
		return edge.DiskOK
	}
	d.syncDir(dir, d.journalSeq)
	return edge.DiskOK
}

// volume is how many bytes can still be written, and how many there are.
func (d *Disk) volume(v *device) (left, total int64) {
	if d.cfg.Capacity == 0 {
		return -1, -1
	}
	return d.free(v), d.cfg.Capacity
}

// room is free for somebody who wants so much: before a file system says that it is full, it
// commits its journal, and has the room of what was removed.
func (d *Disk) room(v *device, want int64) int64 {
	if want > d.free(v) && !v.faults.full {
		d.commitJournal()
	}
	return d.free(v)
}

// free is how many bytes the files of a device can still grow.
func (d *Disk) free(v *device) int64 {
	if v.faults.full {
		return 0
	}
	if d.cfg.Capacity == 0 {
		return 1 << 62
	}
	return max(0, d.cfg.Capacity-v.used)
}
