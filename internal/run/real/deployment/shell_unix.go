//go:build unix

package deployment

import (
	"os/exec"
	"syscall"
)

// detach gives a command a session of its own. The terminal's signals then miss it, and its timeout ends its children too.
func detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
