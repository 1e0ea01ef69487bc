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
}

// WriteAt implements io.WriterAt.
func (f *TempFile) WriteAt(b []byte, off int64) (n int, err error) {
	if f.file == nil {
		if f.file, err = createUnnamed(os.TempDir()); err != nil {
			return 0, err
		}
	}
	n, err = f.file.WriteAt(b, off)
	f.size = max(f.size, off+int64(n))
	return n, err
}

// ReadAt implements io.ReaderAt.
func (f *TempFile) ReadAt(b []byte, off int64) (int, error) {
	if f.file == nil {
		return 0, io.EOF
	}
	return f.file.ReadAt(b, off)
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
