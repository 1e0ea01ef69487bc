//go:build !unix

package process

import (
	"errors"
	"runtime"
	"syscall"
)

// These are never sent: CheckSystem refuses first.
const (
	pauseSignal  = syscall.Signal(0)
	resumeSignal = syscall.Signal(0)
)

func CheckSystem() error {
	return errors.New("real brokers are paused and stopped with Unix signals, which " + runtime.GOOS +
		" does not have; run this in WSL or in a Linux container, or run the scenario in the simulator alone")
}
