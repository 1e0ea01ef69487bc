package process

import (
	"os/exec"
	"syscall"
)

// tie has a process end with this one, however that ends: killed, or by a closed pipe.
func tie(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}
