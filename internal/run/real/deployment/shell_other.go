//go:build !unix

package deployment

import "os/exec"

// detach does nothing, because Prepare refuses this system.
func detach(*exec.Cmd) {}
