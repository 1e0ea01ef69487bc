package disk

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/clock"
)

// node is a file or a directory. It lives as long as something refers to it: a
// directory entry (current or stable), a change of the journal, an open
// handle, or an operation.
type node struct {
	id    uint64 // never used again, although the struct is
	isDir bool
	refs  int32

	device *device

	cur, stable []entry  // of a directory, in name order
	unstable    []uint64 // of a directory: the numbers of its changes in the journal, oldest first

	// Of a file: the current contents are the extents; undoing the changes
	// from the last to the first gives the contents on stable storage.
	size       int64
	filled     int64 // where the last write ended: behind it the file is only allocated
	extents    []extent
	open       *openBlock // that packed writes go to; see pack.go
	whole      bool       // written at once and soon replaced, so not worth packing
	generator  Generator  // of its generated extents; nil for most files
	tail       tailBlock
	pending    []change
	lastSeq    uint64 // of the newest change
	sealed     uint64 // changes up to here are being synced and take no more bytes
	hot        []uint64
	forgotten  uint64 // changes up to here could not be written, and the kernel has forgotten that they are dirty
	unreported bool   // and it was the flusher's attempt, of which the next sync tells

	dirtySince           clock.Instant
	flushAt              clock.Instant // when the flusher writes it back
	dirtyBytes           int64
	writing              int64         // of these, what the flusher is writing back: a sync only waits for that
	writtenAt            clock.Instant // and until when
	dirtyPrev, dirtyNext *node
	inDirty              bool
}

// entry is one entry of a directory.
type entry struct {
	name string
	node *node
}

// metaOp is one atomic change of one or two directory entries.
type metaOp struct {
	seq     uint64
	at      clock.Instant
	n       int // 0 once the change has become stable ahead of older ones
	changes [2]entryChange
}

// entryChange sets an entry; target nil removes it.
type entryChange struct {
	dir    *node
	name   string
	target *node
}

const (
	nodesKept   = 1024
	extentsKept = 4096 // a freed node with more gives its list to the garbage collector
)

func (d *Disk) newNode(isDir bool) *node {
	var n *node
	if k := len(d.freed); k > 0 {
		n = d.freed[k-1]
		d.freed = d.freed[:k-1]
	} else {
		n = &node{}
	}
	d.nodeSeq++
	n.id, n.isDir, n.device = d.nodeSeq, isDir, &d.devices[0]
	return n
}

// drop ends one reference; with the last one the node's buffers are released.
func (d *Disk) drop(n *node) {
	n.refs--
	if n.refs > 0 {
		return
	}
	d.forgetDirty(n)
	d.used -= n.size
	n.device.used -= n.size
	releaseExtents(n.extents)
	for i := range n.pending {
		releaseExtents(n.pending[i].displaced)
	}
	n.tail.release()
	clear(n.extents)
	if n.extents = n.extents[:0]; n.open != nil {
		d.archive.seal(n.open)
	}
	for _, e := range n.cur {
		d.drop(e.node)
	}
	for _, e := range n.stable {
		d.drop(e.node)
	}
	clear(n.cur)
	clear(n.stable)
	if cap(n.extents) > extentsKept {
		n.extents = nil
	}
	*n = node{cur: n.cur[:0], stable: n.stable[:0], unstable: n.unstable[:0], extents: n.extents[:0], pending: emptyChanges(n.pending), hot: n.hot[:0]}
	if len(d.freed) < nodesKept {
		d.freed = append(d.freed, n)
	}
}

// search returns where name is, or belongs, in a list of entries.
func search(list []entry, name string) (int, bool) {
	return slices.BinarySearchFunc(list, name, func(e entry, name string) int { return strings.Compare(e.name, name) })
}

// set changes one entry of a list and keeps the counts of references.
func (d *Disk) set(list []entry, name string, target *node) []entry {
	i, found := search(list, name)
	var old *node
	switch {
	case target != nil && found:
		old = list[i].node
		list[i].node = target
	case target != nil:
		list = slices.Insert(list, i, entry{name: name, node: target})
	case found:
		old = list[i].node
		list = slices.Delete(list, i, i+1)
	}
	if target != nil {
		target.refs++
	}
	if old != nil {
		d.drop(old)
	}
	return list
}

// parent splits a path into the directory that holds its last part, and that
// part. The directory is nil if it does not exist; the name is empty for the
// data directory itself.
func (d *Disk) parent(path string) (*node, string) {
	n := d.root
	path = strings.Trim(path, "/")
	if path == "." {
		path = ""
	}
	for {
		i := strings.IndexByte(path, '/')
		if i < 0 {
			return n, path
		}
		k, found := search(n.cur, path[:i])
		if !found || !n.cur[k].node.isDir {
			return nil, path
		}
		n = n.cur[k].node
		path = path[i+1:]
	}
}

// lookup returns the node at a path, or nil.
func (d *Disk) lookup(path string) *node {
	dir, name := d.parent(path)
	if dir == nil || name == "" {
		return dir
	}
	if i, found := search(dir.cur, name); found {
		return dir.cur[i].node
	}
	return nil
}

// link records and performs a change of the current directory entries.
func (d *Disk) link(at clock.Instant, changes ...entryChange) {
	d.journalSeq++
	op := metaOp{seq: d.journalSeq, at: at, n: len(changes)}
	for i, c := range changes {
		c.dir.refs++
		if c.target != nil {
			c.target.refs++
		}
		if op.changes[i] = c; i == 0 || c.dir != changes[0].dir {
			c.dir.unstable = append(c.dir.unstable, op.seq)
		}
	}
	d.journal = append(d.journal, op)
	for _, c := range changes {
		c.dir.cur = d.set(c.dir.cur, c.name, c.target)
	}
}

// makeStable performs one journalled change on the stable entries.
func (d *Disk) makeStable(op *metaOp) {
	for _, c := range op.changes[:op.n] {
		c.dir.stable = d.set(c.dir.stable, c.name, c.target)
	}
}

// forgetMeta gives back what a journalled change refers to.
func (d *Disk) forgetMeta(op *metaOp) {
	for _, c := range op.changes[:op.n] {
		switch i, found := slices.BinarySearch(c.dir.unstable, op.seq); {
		case found && i == 0 && len(c.dir.unstable) > 256: // a short list is moved instead, and keeps its capacity
			c.dir.unstable = c.dir.unstable[1:]
		case found:
			c.dir.unstable = slices.Delete(c.dir.unstable, i, i+1)
		}
		if c.target != nil {
			d.drop(c.target)
		}
		d.drop(c.dir)
	}
	*op = metaOp{seq: op.seq}
}

// syncDir makes the entries of one directory stable, as they were at change
// upTo. A rename between two directories is atomic: it takes along what it
// depends on in the other one.
func (d *Disk) syncDir(dir *node, upTo uint64) {
	dir.refs++
	// From the newest change back. The other directories' changes are looked at only behind such a rename.
	needed, need := d.needed[:0], d.need[:0]
	own, _ := slices.BinarySearch(dir.unstable, upTo+1)
	own-- // the newest that the sync covers
	for i := len(d.journal) - 1; i >= d.journalHead && (own >= 0 || len(need) > 0); i-- {
		if len(need) == 0 {
			i, _ = slices.BinarySearchFunc(d.journal, dir.unstable[own], func(op metaOp, seq uint64) int { return cmp.Compare(op.seq, seq) })
		}
		op := &d.journal[i]
		touches := own >= 0 && op.seq == dir.unstable[own]
		if touches {
			own--
		}
		if op.seq > upTo || !touches && !op.sharesEntry(need) {
			continue
		}
		needed = append(needed, i)
		for _, c := range op.changes[:op.n] {
			if c.dir != dir {
				need = append(need, c)
			}
		}
	}
	for _, i := range slices.Backward(needed) {
		d.makeStable(&d.journal[i])
		d.forgetMeta(&d.journal[i])
	}
	d.trimJournal()
	clear(need)
	d.needed, d.need = needed, need
	d.drop(dir)
}

// trimJournal takes stable changes off both ends of the journal.
func (d *Disk) trimJournal() {
	for len(d.journal) > d.journalHead && d.journal[len(d.journal)-1].n == 0 {
		d.journal = d.journal[:len(d.journal)-1]
	}
	for d.journalHead < len(d.journal) && d.journal[d.journalHead].n == 0 {
		d.journalHead++
	}
	if d.journalHead > len(d.journal)/2 || d.journalHead == len(d.journal) {
		d.journal, d.journalHead = slices.Delete(d.journal, 0, d.journalHead), 0
	}
}

// commitJournal makes all entries stable, as the filesystem does by itself.
func (d *Disk) commitJournal() {
	for i := range d.journal {
		d.makeStable(&d.journal[i])
		d.forgetMeta(&d.journal[i])
	}
	d.journal, d.journalHead = d.journal[:0], 0
}

func (op *metaOp) sharesEntry(list []entryChange) bool {
	for _, c := range op.changes[:op.n] {
		for _, o := range list {
			if c.dir == o.dir && c.name == o.name {
				return true
			}
		}
	}
	return false
}

// dirtyList holds the files with changes that wait for the flusher, the
// longest waiting first.
type dirtyList struct {
	head, tail *node
}

func (l *dirtyList) insert(n *node) {
	after := l.tail
	for after != nil && after.dirtySince > n.dirtySince {
		after = after.dirtyPrev
	}
	n.inDirty, n.dirtyPrev = true, after
	if after == nil {
		n.dirtyNext, l.head = l.head, n
	} else {
		n.dirtyNext, after.dirtyNext = after.dirtyNext, n
	}
	if n.dirtyNext == nil {
		l.tail = n
	} else {
		n.dirtyNext.dirtyPrev = n
	}
}

func (l *dirtyList) remove(n *node) {
	if !n.inDirty {
		return
	}
	if n.dirtyPrev == nil {
		l.head = n.dirtyNext
	} else {
		n.dirtyPrev.dirtyNext = n.dirtyNext
	}
	if n.dirtyNext == nil {
		l.tail = n.dirtyPrev
	} else {
		n.dirtyNext.dirtyPrev = n.dirtyPrev
	}
	n.inDirty, n.dirtyPrev, n.dirtyNext = false, nil, nil
}

// forgetDirty takes a file's dirty bytes out of the books.
func (d *Disk) forgetDirty(n *node) {
	n.device.dirty.remove(n)
	d.dirtyBytes -= n.dirtyBytes
	n.dirtyBytes, n.writing = 0, 0
}
