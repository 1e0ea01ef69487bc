package memory

import (
	"io"
	"os"
)

// TempFile is a file in the directory for temporary files. It is created with the first write, and the
// operating system removes it when it is closed or the process ends, even by a kill.
type TempFile struct {
	file *os.File
	size int64
	tail []byte // the end of the file, not written yet
}

// tailBytesMax bounds the appends that share one system call.
const tailBytesMax = 256 << 10

// WriteAt implements io.WriterAt.
func (f *TempFile) WriteAt(b []byte, off int64) (n int, err error) {
	if f.file == nil {
		if f.file, err = createUnnamed(os.TempDir()); err != nil {
			return 0, err
		}
	}
	if !f.fitsTail(len(b), off) {
		if err := f.flush(); err != nil {
			return 0, err
		}
	}
	if f.fitsTail(len(b), off) {
		f.tail = append(append(f.tail, make([]byte, off-f.size)...), b...)
		f.size = off + int64(len(b))
		return len(b), nil
	}
	n, err = f.file.WriteAt(b, off)
	f.size = max(f.size, off+int64(n))
	return n, err
}

func (f *TempFile) fitsTail(n int, off int64) bool {
	return off >= f.size && int64(len(f.tail)+n)+off-f.size <= tailBytesMax
}

// flush writes the tail. If that fails, the tail stays readable in memory.
func (f *TempFile) flush() error {
	if _, err := f.file.WriteAt(f.tail, f.tailStart()); err != nil {
		return err
	}
	f.tail = f.tail[:0]
	return nil
}

func (f *TempFile) tailStart() int64 { return f.size - int64(len(f.tail)) }

// ReadAt implements io.ReaderAt.
func (f *TempFile) ReadAt(b []byte, off int64) (n int, err error) {
	if f.file == nil {
		return 0, io.EOF
	}
	if written := min(f.tailStart()-off, int64(len(b))); written > 0 {
		if n, err = f.file.ReadAt(b[:written], off); err != nil {
			return n, err
		}
	}
	if at := off + int64(n) - f.tailStart(); n < len(b) && at < int64(len(f.tail)) {
		n += copy(b[n:], f.tail[at:])
	}
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

// Size is the length that the file has reached.
func (f *TempFile) Size() int64 { return f.size }

// Close removes the file.
func (f *TempFile) Close() error {
	if f.file == nil {
		return nil
	}
	return f.file.Close()
}
