package host

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// Goal: a node and a holder of either kind of lock exclude each other, whichever comes first.
// An open file description lock stands in for Apache Kafka's fcntl lock: it conflicts with the
// same locks, and does so within one process.
func TestLockExcludesBothKinds(t *testing.T) {
	for name, lock := range map[string]func(*os.File) error{
		"flock": func(f *os.File) error { return unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) },
		"fcntl": func(f *os.File) error {
			return unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
		},
	} {
		dir := t.TempDir()
		unlock, err := LockDirectory(dir)
		if err != nil {
			t.Fatal(err)
		}
		other, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		if lock(other) == nil {
			t.Errorf("%s succeeds while a node has the directory", name)
		}
		if err := errors.Join(unlock(), lock(other)); err != nil {
			t.Fatalf("%s after the node: %v", name, err)
		}
		if _, err := LockDirectory(dir); !errors.Is(err, errLocked) {
			t.Errorf("a node after %s: %v", name, err)
		}
		if err := other.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
