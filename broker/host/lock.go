package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// The modes of what a node creates. Logs hold the users' records, and the metadata log holds the SCRAM credentials.
const (
	DirMode  os.FileMode = 0o700
	FileMode os.FileMode = 0o600
)

const lockFile = ".lock" // Kafka's name

var errLocked = errors.New("another process uses it; stop that one, or give this one a directory of its own")

// LockDirectory takes a data directory for this process; the kernel gives it back when the
// process ends, however it ends. It excludes other nodes, Apache Kafka, and other callers in
// this process.
func LockDirectory(dir string) (unlock func() error, err error) {
	if err := checkSystem(); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_RDWR|os.O_CREATE, FileMode)
	if err != nil {
		return nil, fmt.Errorf("lock the data directory: %w", err)
	}
	if err := lockExclusively(file); err != nil {
		return nil, errors.Join(fmt.Errorf("lock the data directory %s: %w", dir, err), file.Close())
	}
	return file.Close, nil
}
