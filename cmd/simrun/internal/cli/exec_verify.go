package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"
)

// The statuses with which a shell says that it could not run a command.
const (
	statusNotExecutable = 126
	statusNotFound      = 127
)

// verify runs program.verify. If the command ran, the error is its verdict.
func (u *userProgram) verify(ctx context.Context, bootstrap []string, dir string) (ran bool, err error) {
	cmd := exec.Command("sh", "-c", u.settings.Verify)
	cmd.Env = append(os.Environ(), u.runEnvironment(bootstrap, dir)...)
	if clusters := u.verifyClusters.Load(); clusters != nil {
		cmd.Env = append(cmd.Env, *clusters...)
	}
	var last outputTail
	output := io.MultiWriter(&last, u.stderr)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = output, output, time.Second
	tree, err := startTree(cmd, true)
	if err != nil {
		return false, err
	}
	defer tree.kill() // what it has left behind
	defer context.AfterFunc(ctx, tree.kill)()
	err = cmd.Wait()
	if err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return true, nil
	}
	status := cmd.ProcessState.ExitCode()
	return status != statusNotExecutable && status != statusNotFound, fmt.Errorf("ended with %w%s", err, last.suffix(1))
}
