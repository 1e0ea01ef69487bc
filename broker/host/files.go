package host

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// largeWriteBytes is from where on a write counts as one that occupies a processor.
const largeWriteBytes = 64 << 10

// descriptorRetriesMax bounds how often an operation is repeated for want of a descriptor.
const descriptorRetriesMax = 16

// files is the data directories and what is open of them.
type files struct {
	handles
	buffers *edge.Pool // of reads
	log     *slog.Logger
	// copying holds a token for each large write under way. To copy into the page
	// cache is work for a processor, and with a write for each of them nobody would
	// be left to answer those who read: consumers would fall behind producers.
	copying chan struct{}
}

func newFiles(dirs volumes, buffers *edge.Pool, log *slog.Logger) *files {
	return &files{
		handles: handles{volumes: dirs, byID: make(map[edge.FileID]*handle), descriptorsMax: func() int { return math.MaxInt }},
		buffers: buffers, log: log, copying: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)),
	}
}

// perform runs one operation. One that finds the process without a free descriptor has had no
// effect, and runs again once idle files have given theirs up.
func (f *files) perform(op *edge.DiskOp, r *edge.DiskResult) {
	err := f.attempt(op, r)
	for i := 0; i < descriptorRetriesMax && isOutOfDescriptors(err) && f.closeIdle(f.count()/2); i++ {
		err = f.attempt(op, r)
	}
	r.Err = f.outcome(op, err)
}

func isOutOfDescriptors(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

func (f *files) attempt(op *edge.DiskOp, r *edge.DiskResult) (err error) {
	if f.volumes.of(op.Path).failure != nil {
		return errNotOpen
	}
	switch op.Kind {
	case edge.OpMkdir:
		if err = os.Mkdir(f.path(op.Path), DirMode); errors.Is(err, fs.ErrExist) {
			err = nil
		}
	case edge.OpList:
		r.Entries, err = f.list(op.Path)
	case edge.OpOpen:
		r.Length, err = f.open(op.File, op.Path)
	case edge.OpClose:
		err = f.close(op.File)
	case edge.OpRead, edge.OpWrite, edge.OpTruncate, edge.OpAllocate, edge.OpSync:
		err = f.attemptOnFile(op, r)
	case edge.OpReadFile:
		r.Data, err = f.readFile(op)
	case edge.OpSyncDir:
		err = syncPath(f.path(op.Path))
	case edge.OpRename:
		err = f.rename(op.Path, op.NewPath)
	case edge.OpRemove:
		err = f.remove(op.Path)
	case edge.OpReplaceFile:
		err = f.replace(op)
	case edge.OpVolume:
		r.Length, r.Total, err = f.volumes.of(op.Path).room()
	}
	return err
}

// attemptOnFile runs an operation on a file that the machine has opened.
func (f *files) attemptOnFile(op *edge.DiskOp, r *edge.DiskResult) error {
	h, err := f.acquire(op.File)
	if err != nil {
		return err
	}
	defer f.release(h)
	switch op.Kind {
	case edge.OpRead:
		r.Data, err = f.read(h.file, op)
	case edge.OpWrite:
		r.Length, err = f.write(h, op)
	case edge.OpTruncate:
		err = h.file.Truncate(op.Length)
	case edge.OpAllocate:
		err = f.allocate(h, op)
	default:
		err = syncData(h.file)
	}
	return err
}

// outcome says what the machine may know of an error. It halts for most, and says
// only that there was one: the cause is for people.
func (f *files) outcome(op *edge.DiskOp, err error) edge.DiskError {
	result := diskError(err)
	if result == edge.DiskOK || result == edge.ErrNotFound || errors.Is(err, errNotOpen) {
		return result
	}
	cure := ""
	if isOutOfDescriptors(err) {
		cure = "; raise the limit of open files (ulimit -n)"
	}
	f.log.Error(op.Kind.String() + " failed: " + err.Error() + cure)
	return result
}

// diskError says what a machine may know of an error.
func diskError(err error) edge.DiskError {
	switch {
	case err == nil:
		return edge.DiskOK
	case isGone(err):
		return edge.ErrNotFound
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return edge.ErrNoSpace
	}
	return edge.ErrIO
}

// isGone says of an error that there is nothing at a path.
func isGone(err error) bool { return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) }

func (f *files) list(path string) ([]edge.DirEntry, error) {
	entries, err := os.ReadDir(f.path(path)) // in name order
	if err != nil {
		return nil, err
	}
	out := make([]edge.DirEntry, 0, len(entries))
	for _, e := range entries {
		info, err := e.Info()
		if isGone(err) {
			continue // since it was listed
		}
		if err != nil {
			return nil, err
		}
		d := edge.DirEntry{Name: e.Name(), Dir: e.IsDir()}
		if !d.Dir {
			d.Size = info.Size()
		}
		out = append(out, d)
	}
	return out, nil
}

func (f *files) read(file *os.File, op *edge.DiskOp) (*edge.Buffer, error) {
	b := f.buffers.Get(int(op.Length))
	n, err := file.ReadAt(b.Bytes(), op.Offset)
	if err != nil && !errors.Is(err, io.EOF) {
		b.Release()
		return nil, err
	}
	b.Shorten(n)
	return b, nil
}

func (f *files) readFile(op *edge.DiskOp) (*edge.Buffer, error) {
	file, err := os.Open(f.path(op.Path))
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	b, err := io.ReadAll(io.LimitReader(file, op.Length))
	if err != nil {
		return nil, err
	}
	return edge.NewBuffer(b), nil
}

// write writes all parts behind each other; the length is what was written.
func (f *files) write(h *handle, op *edge.DiskOp) (int64, error) {
	file := h.file
	if h.dir.quota.limited() {
		info, err := file.Stat()
		if err != nil {
			return 0, err
		}
		// What was allocated before counts already.
		end := op.Offset + bytesOf(op.Data)
		if err := h.dir.quota.take(max(0, end-max(op.Offset, info.Size()))); err != nil {
			return 0, err
		}
	}
	if bytesOf(op.Data) >= largeWriteBytes {
		f.copying <- struct{}{}
		defer func() { <-f.copying }()
	}
	return writeAt(file, op.Data, op.Offset)
}

// allocate makes a file longer, with blocks of its own where the file system can
// reserve them.
func (f *files) allocate(h *handle, op *edge.DiskOp) error {
	file := h.file
	info, err := file.Stat()
	if err != nil || info.Size() >= op.Length {
		return err
	}
	if err := h.dir.quota.take(op.Length - info.Size()); err != nil {
		return err
	}
	if err := reserve(file, op.Length); err != nil {
		return errors.Join(err, file.Truncate(info.Size())) // it may have got a part
	}
	return nil
}

// room returns what can still be written and what there is altogether, on the
// file system and within the quota.
func (d *dataDir) room() (left, total int64, err error) {
	if left, total, err = volume(d.path); err != nil {
		return 0, 0, err
	}
	bytesMax, used, err := d.quota.state()
	if err != nil || bytesMax == 0 {
		return left, total, err
	}
	if room := max(0, bytesMax-used); left < 0 || room < left {
		left = room
	}
	if total < 0 || bytesMax < total {
		total = bytesMax
	}
	return left, total, nil
}

// syncPath makes a directory's entries stable.
func syncPath(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }() // what matters is the sync
	return dir.Sync()
}

// replace writes a file beside the old one and puts it in its place.
func (f *files) replace(op *edge.DiskOp) error {
	if err := f.volumes.of(op.Path).quota.take(bytesOf(op.Data)); err != nil {
		return err
	}
	path := f.path(op.Path)
	temporary := path + ".tmp"
	file, err := os.OpenFile(temporary, os.O_RDWR|os.O_CREATE|os.O_TRUNC, FileMode)
	if err != nil {
		return err
	}
	_, err = writeAt(file, op.Data, 0)
	if err == nil {
		err = syncData(file)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return err
	}
	if err := f.rename(op.Path+".tmp", op.Path); err != nil {
		return err
	}
	return syncPath(filepath.Dir(path))
}
