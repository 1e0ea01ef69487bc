//go:build linux && amd64

package kafkanodes

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/run/lockstep"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// A node's files are on its simulated disk. A JVM works on a real copy, which it gets at its start. Each change goes to the
// simulated disk first, which decides how long the change takes, whether it fails, and what a crash leaves of it.

func (n *node) disk() *disk.Disk { return n.cluster.World.Disk(n.id) }

// apply performs an operation at once, whatever faults the disk has.
func (n *node) apply(op edge.DiskOp) edge.DiskResult { return n.cluster.World.ApplyToDisk(n.id, &op) }

// list returns nothing for a directory that does not exist.
func (n *node) list(directory string) []edge.DirEntry {
	return n.apply(edge.DiskOp{Kind: edge.OpList, Path: directory}).Entries
}

// copyDisk gives a new JVM the files of the simulated disk.
func (p *jvm) copyDisk() (err error) {
	for volume := range volumesOf(p.Host) {
		err = errors.Join(err, p.copyDirectory(edge.VolumeRoot(volume), p.entriesOf(volume)))
	}
	return err
}

func (p *jvm) copyDirectory(directory string, entries []edge.DirEntry) error {
	err := p.files.Mkdir(jvmPath(directory), 0o700)
	for _, entry := range entries {
		if name := path.Join(directory, entry.Name); entry.Dir {
			err = errors.Join(err, p.copyDirectory(name, p.list(name)))
		} else {
			err = errors.Join(err, p.copyFile(name))
		}
	}
	return err
}

// copyFile leaves holes for blocks of zeros. The copy is in memory, and a preallocated segment is a gigabyte of those.
func (p *jvm) copyFile(name string) error {
	const blockBytes = 64 << 10
	f, err := p.files.OpenFile(jvmPath(name), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	block, zeros := make([]byte, blockBytes), make([]byte, blockBytes)
	var size int64
	for n := blockBytes; n == blockBytes && err == nil; size += int64(n) {
		if n = p.disk().ContentsAt(name, size, block); !bytes.Equal(block[:n], zeros[:n]) {
			_, err = f.WriteAt(block[:n], size)
		}
	}
	return errors.Join(err, f.Truncate(size), f.Close())
}

// followDamage copies the segments again after a fault has flipped a bit or cut a file.
func (p *jvm) followDamage() {
	stats := p.disk().Stats()
	if damage := stats.BitsFlipped + stats.FilesTruncated; damage != p.damage {
		p.damage = damage
		p.disk().Walk(func(f disk.FileInfo) {
			if _, err := p.files.Stat(jvmPath(f.Path)); err == nil && path.Ext(f.Path) == ".log" {
				p.fail(p.copyFile(f.Path))
			}
		})
	}
}

// Submit implements lockstep.Disk.
func (p *jvm) Submit(call *lockstep.FileOp) {
	p.lastToken++
	op := edge.DiskOp{Path: simulatedPath(call.Path), File: edge.FileID(p.lastToken), Queue: edge.QueueID(call.Thread)}
	op.Token.B = p.lastToken
	open := func() (size int64) {
		return p.apply(edge.DiskOp{Kind: edge.OpOpen, File: op.File, Path: op.Path}).Length
	}
	switch call.Kind {
	case lockstep.CreateFile:
		op.Kind = edge.OpOpen
	case lockstep.MakeDirectory:
		op.Kind = edge.OpMkdir
	case lockstep.WriteFile:
		open()
		op.Kind, op.Offset, op.Data = edge.OpWrite, call.Offset, slicesOf(call.Data)
	case lockstep.ResizeFile:
		op.Kind, op.Length = edge.OpTruncate, call.Offset
		if size := open(); call.Offset > size && !isIndex(call.Path) { // an index grows into a hole, which takes no space
			op.Kind = edge.OpAllocate
		}
	case lockstep.SyncMapping:
		p.saveIndex(op.Path)
		fallthrough
	case lockstep.SyncFile:
		open()
		op.Kind = edge.OpSync
	case lockstep.SyncDirectory:
		op.Kind = edge.OpSyncDir
	case lockstep.Rename:
		op.Kind, op.NewPath = edge.OpRename, simulatedPath(call.NewPath)
		p.noteRename(op.Path, op.NewPath)
	case lockstep.Remove:
		op.Kind = edge.OpRemove
	}
	p.diskCalls[op.Token.B] = call
	p.diskOps = append(p.diskOps, op)
	p.cluster.World.Wake(p.id)
}

func slicesOf(data []byte) []edge.Slice { return []edge.Slice{edge.NewBuffer(data).All()} }

var errnoOf = [...]unix.Errno{edge.DiskOK: 0, edge.ErrIO: unix.EIO, edge.ErrNoSpace: unix.ENOSPC, edge.ErrNotFound: unix.ENOENT}

// finishDiskCall gives the JVM the result of the simulated disk.
func (p *jvm) finishDiskCall(r *edge.DiskResult) {
	call := p.diskCalls[r.Token.B]
	delete(p.diskCalls, r.Token.B)
	p.apply(edge.DiskOp{Kind: edge.OpClose, File: edge.FileID(r.Token.B)})
	switch {
	case r.Err == edge.ErrIO || r.Err == edge.ErrNoSpace:
		p.diskFailure = edge.DiskFailure{Op: r.Op, Err: r.Err}
		p.noteDiskFailure(simulatedPath(call.Path), r.Err)
	case r.Op == edge.OpSync:
		p.disk().CommitJournal() // as ext4 and XFS do; Kafka relies on that for the directory of a new partition
	}
	call.Finish(r.Length, errnoOf[r.Err])
}

// isIndex reports whether Kafka maps a file into its memory. The cleaner gives such files longer names.
func isIndex(name string) bool {
	name = path.Base(name)
	return strings.Contains(name, ".index") || strings.Contains(name, ".timeindex")
}

// saveIndex writes what the JVM has in a mapped file into the simulated page cache.
func (p *jvm) saveIndex(name string) {
	entries, err := p.readIndex(name)
	saved, exists := p.disk().Contents(name)
	if errors.Is(err, fs.ErrNotExist) || !exists || bytes.Equal(entries, saved) { // a kill can come between the two renames of a file
		return
	}
	p.fail(err)
	p.lastToken++
	id := edge.FileID(p.lastToken)
	p.apply(edge.DiskOp{Kind: edge.OpOpen, File: id, Path: name})
	p.apply(edge.DiskOp{Kind: edge.OpTruncate, File: id, Length: int64(len(entries))})
	p.apply(edge.DiskOp{Kind: edge.OpWrite, File: id, Data: slicesOf(entries)})
	p.apply(edge.DiskOp{Kind: edge.OpClose, File: id})
}

// readIndex returns an index up to the end of its first block of zeros. An active index has 10 MiB more of those.
func (p *jvm) readIndex(name string) (entries []byte, err error) {
	const blockBytes = 170 * 24 // whole entries of both kinds
	f, err := p.files.OpenFile(jvmPath(name), os.O_RDONLY, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it was only read
	zeros := make([]byte, blockBytes)
	for {
		block, err := io.ReadAll(io.LimitReader(f, blockBytes))
		entries = append(entries, block...)
		if err != nil || len(block) < blockBytes || bytes.Equal(block, zeros) {
			return entries, err
		}
	}
}

// saveIndexes keeps the mapped files of a JVM that has ended, as the page cache of its kernel does.
func (p *jvm) saveIndexes() {
	p.disk().Walk(func(f disk.FileInfo) {
		if isIndex(f.Path) {
			p.saveIndex(f.Path)
		}
	})
}
