//go:build unix

package host

import (
	"errors"
	"math"
	"os"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// checkSystem returns an error if a node cannot run on this system.
func checkSystem() error { return nil }

// sendNow writes what a non-blocking socket has room for.
func sendNow(socket uintptr, parts [][]byte) (int, error) {
	return unix.SendmsgBuffers(int(socket), parts, nil, nil, 0)
}

// flockExcludesFcntl says that the system has one kind of file lock, as macOS and the BSDs have.
// There a process that holds an flock cannot take an fcntl lock on the same file, and needs none.
const flockExcludesFcntl = runtime.GOOS != "linux" && runtime.GOOS != "android"

// lockExclusively excludes other nodes and other holders in this process, which take an flock,
// and Apache Kafka, which takes an fcntl lock.
func lockExclusively(file *os.File) error {
	err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil && !flockExcludesFcntl {
		err = syscall.FcntlFlock(file.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK})
	}
	if errors.Is(err, syscall.EWOULDBLOCK) || errors.Is(err, syscall.EACCES) {
		return errLocked
	}
	return err
}

// descriptorsMax is how many files and sockets the process may hold together; 0 is
// not known.
func descriptorsMax() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return int(min(uint64(limit.Cur), math.MaxInt32))
}
