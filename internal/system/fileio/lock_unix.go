//go:build linux || darwin

package fileio

import (
	"errors"
	"os"
	"syscall"
)

// TryLock returns false if another process has locked the file. Some cluster file systems
// have no locks, which must not stop the caller.
func TryLock(file *os.File) bool {
	return !errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
