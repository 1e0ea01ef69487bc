//go:build !linux

package process

import "os/exec"

// tie does nothing: here a process outlives this one if that is killed.
func tie(*exec.Cmd) {}
