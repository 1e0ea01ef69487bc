//go:build unix

package process

import "syscall"

// The signals that pause a process and let it continue.
const (
	pauseSignal  = syscall.SIGSTOP
	resumeSignal = syscall.SIGCONT
)

// CheckSystem returns an error on a system that has no such signals.
func CheckSystem() error { return nil }
