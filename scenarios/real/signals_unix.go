//go:build unix

package real

import "syscall"

// The signals that pause a process and let it continue.
const (
	pauseSignal  = syscall.SIGSTOP
	resumeSignal = syscall.SIGCONT
)

// checkSystem returns an error on a system that has no such signals.
func checkSystem() error { return nil }
