package disk

import (
	"fmt"
	"path"
	"strings"

	"github.com/klauspost/compress/s2"
	"github.com/windtunnel/windtunnel/broker/edge"
)

// Backup is a copy of a disk's files as they were at one moment, the page cache
// included: what a snapshot of a volume under a running process has in it.
type Backup struct{ files []savedFile }

type savedFile struct {
	path      string
	generated int64  // bytes at its beginning that its generator has
	packed    []byte // the rest, up to where it has been written
	size      int64
}

// Backup copies the files as they are now. Empty directories are left out.
func (d *Disk) Backup() *Backup {
	b := &Backup{}
	d.Walk(func(f FileInfo) {
		n := d.lookup(f.Path)
		generated := d.generatedPrefix(n)
		plain := make([]byte, max(0, min(n.size, n.filled)-generated))
		d.copyOut(n, generated, plain)
		b.files = append(b.files, savedFile{path: strings.Clone(f.Path), generated: generated, packed: s2.Encode(nil, plain), size: n.size})
	})
	return b
}

// Restore replaces the disk by a copy that was made of it, or of another one, all of
// it on stable storage. What runs on it must have ended before.
func (d *Disk) Restore(b *Backup) {
	d.Lose()
	for i := range b.files {
		f := &b.files[i]
		plain, err := s2.Decode(nil, f.packed)
		if err != nil {
			panic(fmt.Sprintf("disk: the backup of %s: %v", f.path, err))
		}
		d.plant(f, plain)
	}
	d.commitJournal()
	d.cache.forgetAll()
}

// plant makes a file that has always been there.
func (d *Disk) plant(f *savedFile, plain []byte) *node {
	file, size := f.path, f.size
	for i, r := range file {
		if r == '/' {
			d.mkdir(0, file[:i])
		}
	}
	n := d.newNode(false)
	n.refs++
	dir, _ := d.parent(file)
	d.link(0, entryChange{dir: dir, name: path.Base(file), target: n})
	n.generator = d.generatorOf(file)
	if f.generated > 0 {
		n.extents, n.filled = append(n.extents, d.generatedExtent(0, f.generated)), f.generated
		d.resize(n, f.generated)
	}
	if len(plain) > 0 {
		d.write(0, n, n.size, int64(len(plain)), []edge.Slice{edge.NewBuffer(plain).All()})
	}
	if size > n.size {
		d.allocate(0, n, size-n.size)
	}
	d.settle(n, n.lastSeq)
	d.drop(n)
	return n
}
