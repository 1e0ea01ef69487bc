package disk

import (
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/base/table"
)

// Kill ends the process that uses the disk. The page cache survives. Of each
// queue, a prefix of the operations that had been submitted still happens, the
// last of it perhaps in part; nobody is told. All files are closed.
func (d *Disk) Kill() {
	d.endOperations(true)
	d.closeAll()
}

// PowerLoss leaves what is on stable storage and a legal part of what was not:
// any subset of the directory changes that respects their dependencies, and of
// each file's unsynced changes a prefix, torn at a sector, perhaps with
// sectors missing in it.
func (d *Disk) PowerLoss() {
	d.endOperations(!d.cfg.LoseUnsynced)
	d.abandonWriteBack()
	d.closeAll()
	d.surviveJournal()
	d.surviveTree(d.root)
	d.cache.forgetAll()
}

// Lose replaces the disk by an empty one of the same size.
func (d *Disk) Lose() {
	d.endOperations(false)
	d.abandonWriteBack()
	d.closeAll()
	d.commitJournal()
	d.drop(d.root)
	d.newRoot()
	d.cache.forgetAll()
}

// LoseDevice replaces one device, counted from 0, by an empty one. No process may be using the disk.
func (d *Disk) LoseDevice(index int) {
	root := d.lookup(edge.VolumeRoot(index))
	for _, e := range slices.Clone(root.cur) {
		if e.node.device == root.device {
			d.remove(0, edge.VolumePath(index, e.name), math.MaxInt)
		}
	}
	d.commitJournal()
}

// endOperations lets a prefix of each queue happen, if any may, and forgets
// the rest.
func (d *Disk) endOperations(mayHappen bool) {
	d.isKilling = true
	for _, q := range d.queues.list {
		alive := mayHappen
		for p := q.head; p != nil; p = q.head {
			q.head = p.next
			if alive {
				alive = d.endKilled(p)
			}
			d.release(p)
		}
	}
	d.isKilling = false
	keep := d.running.list[:0]
	for _, r := range d.running.list {
		if r.op.node != nil { // a write-back: the others have been released
			keep = append(keep, r)
		}
	}
	d.running.rebuild(keep)
	d.queues = queueTable{}
}

// endKilled decides what becomes of one operation of a killed process, and
// whether the next of its queue may have happened too.
func (d *Disk) endKilled(p *pendingOp) bool {
	at := d.running.now
	whole := d.oneIn(2)
	switch p.op.Kind {
	case edge.OpRead, edge.OpReadFile, edge.OpList, edge.OpClose, edge.OpVolume:
		return whole
	case edge.OpOpen: // the close before it has been skipped, if the file is opened again in another place
		d.closeFile(p.op.File)
	case edge.OpWrite:
		if n := d.open.Get(p.op.File); !whole && n != nil {
			// write(2) looks for a signal between two pages.
			if pages := p.bytes / page; pages > 0 {
				d.writePrefix(at, n, p, int64(d.below(uint64(pages)+1))*page)
			}
			return false
		}
	case edge.OpReplaceFile:
		if !whole {
			d.replaceFile(at, p, d.below(replaceDone))
			return false
		}
	case edge.OpRemove:
		if !whole {
			d.removePart(at, p.op.Path)
			return false
		}
	case edge.OpSync:
		// A later operation of the queue proves that the sync has ended; one
		// that had not started covers what is written by then.
		if n := d.open.Get(p.op.File); n != nil && p.node == nil {
			n.refs++
			n.sealed = n.lastSeq
			p.node, p.upTo = n, n.lastSeq
		}
	case edge.OpSyncDir:
		if n := d.lookup(p.op.Path); n != nil && n.isDir && p.node == nil {
			n.refs++
			p.node, p.upTo = n, d.journalSeq
		}
	}
	if whole {
		var r edge.DiskResult
		d.perform(at, p, &r)
		return r.Err == edge.DiskOK
	}
	return false
}

// abandonWriteBack lets each write-back end or not, and leaves the devices idle.
func (d *Disk) abandonWriteBack() {
	for _, r := range d.running.list {
		if d.oneIn(2) && !d.cfg.LoseUnsynced {
			d.settle(r.op.node, r.op.upTo)
		}
		d.release(r.op)
	}
	d.running.rebuild(d.running.list[:0])
	d.coldUntil = 0
	for i := range d.devices {
		v := &d.devices[i]
		v.direct, v.background, v.backgroundBytes, v.coldUntil = lane{}, lane{}, 0, 0
	}
}

func (d *Disk) closeAll() {
	for _, n := range d.open.All {
		d.drop(n)
	}
	d.open = table.Table[edge.FileID, node]{}
}

// surviveJournal chooses which directory changes have reached the disk. A
// change is lost with an earlier one of the same entry.
func (d *Disk) surviveJournal() {
	var lost []entryChange
	mode := d.below(4) // none, all, and twice a coin for each
	if d.cfg.LoseUnsynced {
		mode = 0
	}
	for i := range d.journal {
		op := &d.journal[i]
		if op.n == 0 {
			continue
		}
		keep := mode == 1 || mode > 1 && d.oneIn(2)
		if keep && !op.sharesEntry(lost) {
			d.makeStable(op)
		} else {
			lost = append(lost, op.changes[:op.n]...)
		}
	}
	for i := range d.journal {
		d.forgetMeta(&d.journal[i])
	}
	d.journal, d.journalHead = d.journal[:0], 0
}

// surviveTree makes the stable entries the current ones, from the top down.
func (d *Disk) surviveTree(dir *node) {
	old := append([]entry(nil), dir.cur...)
	clear(dir.cur)
	dir.cur = append(dir.cur[:0], dir.stable...)
	for _, e := range dir.cur {
		e.node.refs++
	}
	for _, e := range old {
		d.drop(e.node)
	}
	for _, e := range dir.cur {
		if e.node.isDir {
			d.surviveTree(e.node)
		} else {
			d.surviveFile(e.node)
		}
	}
}

// What a power loss leaves of a file's unsynced changes, as shares of eight.
const (
	surviveNothing = 2 // 0 and 1: none of them
	surviveAll     = 3 // 2: all of them
	survivePrefix  = 7 // 3 to 6: a prefix; 7: a prefix with sectors of zeros
)

func (d *Disk) surviveFile(n *node) {
	n.hot = n.hot[:0]
	holes := false
	if len(n.pending) > 0 {
		choice := d.below(8)
		if d.cfg.LoseUnsynced {
			choice = 0
		}
		switch {
		case choice < surviveNothing:
			d.undoTo(n, 0, 0)
		case choice < surviveAll:
		default:
			k := int(d.below(uint64(len(n.pending))))
			c := &n.pending[k]
			keep := c.off
			if !c.truncate {
				keep = c.off + int64(d.below(uint64(c.len)+1))
				keep = max(c.off, keep/sector*sector)
			}
			holes = choice >= survivePrefix
			d.undoTo(n, k, keep)
		}
	}
	if holes {
		grown := n.shortest()
		d.punchHoles(n, (grown+sector-1)/sector*sector, n.size)
		d.revertSectors(n, grown)
	}
	for i := range n.pending {
		releaseExtents(n.pending[i].displaced)
	}
	n.pending = emptyChanges(n.pending)
	n.unreported = false
	d.forgetDirty(n)
}

// undoTo takes back the changes after number k, and number k itself from
// offset keep on.
func (d *Disk) undoTo(n *node, k int, keep int64) {
	for i := len(n.pending) - 1; i > k; i-- {
		d.undo(n, &n.pending[i], n.pending[i].off)
	}
	if c := &n.pending[k]; keep > c.off {
		d.undo(n, c, keep)
	} else {
		d.undo(n, c, c.off)
	}
	n.pending = n.pending[:k+1]
}

// shortest is the least size that the file has had since its contents were stable:
// what lies behind has grown.
func (n *node) shortest() int64 {
	size := n.pending[0].oldSize
	for i := range n.pending {
		if c := &n.pending[i]; c.truncate && len(c.displaced) > 0 {
			size = min(size, c.displaced[0].off)
		}
	}
	return size
}

// revertSectors gives some sectors before offset end, which were overwritten, what
// they held before: the device had not come to them.
func (d *Disk) revertSectors(n *node, end int64) {
	end = min(end, n.size)
	for i := range n.pending {
		c := &n.pending[i]
		for _, e := range c.displaced {
			if c.truncate {
				continue
			}
			for off := (e.off + sector - 1) / sector * sector; off+sector <= min(e.end(), end); off += sector {
				if d.oneIn(4) {
					old := e.clip(off, off+sector)
					old.retain()
					d.putSector(n, old)
				}
			}
		}
	}
}

// punchHoles turns some sectors that were appended after the last sync into
// zeros: the file had grown, the data had not arrived.
func (d *Disk) punchHoles(n *node, from, end int64) {
	for off := from; off < end; off += sector {
		if !d.oneIn(4) || off >= n.filled { // what was allocated and not written is zeros
			continue
		}
		to := min(off+sector, end)
		d.putSector(n, virtualExtent(zeros, off, to))
	}
}

// putSector puts what a sector holds in truth in the place of what was written to it.
func (d *Disk) putSector(n *node, e extent) {
	i := d.discard(n, e.off, e.end())
	n.extents = slices.Insert(n.extents, i, e)
}
