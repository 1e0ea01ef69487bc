package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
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
	last := outputTail{secrets: u.secrets}
	output := io.MultiWriter(&last, u.stderr)
	cmd.Stdout, cmd.Stderr = output, output
	if err = u.runShell(ctx, cmd, bootstrap, dir); err == nil || cmd.ProcessState == nil {
		return err == nil, err
	}
	status := cmd.ProcessState.ExitCode()
	return status != statusNotExecutable && status != statusNotFound, fmt.Errorf("ended with %w%s", err, last.suffix(1))
}

// shell runs a command of program.setup, a source or a sink.
func (u *userProgram) shell(ctx context.Context, cmd *exec.Cmd, bootstrap []string, dir string) error {
	last := outputTail{secrets: u.secrets}
	cmd.Stderr = &last
	if err := u.runShell(ctx, cmd, bootstrap, dir); err != nil {
		return fmt.Errorf("ended with %w%s", err, last.suffix(crashLines))
	}
	return nil
}

// runShell gives a command the run's variables, and ends whatever the command has left behind.
func (u *userProgram) runShell(ctx context.Context, cmd *exec.Cmd, bootstrap []string, dir string) error {
	clusters := *cmp.Or(u.verifyClusters.Load(), new([]string))
	cmd.Env = slices.Concat(os.Environ(), u.runEnvironment(bootstrap, dir), clusters, cmd.Env)
	cmd.WaitDelay = time.Second
	tree, err := startTree(cmd, true)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, tree.kill)()
	err = cmd.Wait()
	if tree.running() {
		tree.kill()
	}
	if errors.Is(err, exec.ErrWaitDelay) {
		return nil
	}
	return err
}
