//go:build linux || darwin

package shard

import (
	"errors"
	"os"
	"syscall"
)

// tryLock returns false if another process has locked the file. Some cluster file systems
// have no locks, which must not stop a shard.
func tryLock(file *os.File) bool {
	return !errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
