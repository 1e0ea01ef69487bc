package cli

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
)

// shutdownGrace is how long a program may take to exit after SIGTERM. Then it is killed.
const shutdownGrace = 10 * time.Second

// userProgram is the command of simrun exec.
type userProgram struct {
	app     *App
	command []string
	seed    uint64
	// supervised gives each process a process group and no standard input. Otherwise the program keeps the terminal.
	supervised bool
}

// run runs one process until it exits, or shuts it down when the context ends.
func (u *userProgram) run(ctx context.Context, v Visit) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("listen for events: %w", err)
	}
	events := &http.Server{Handler: eventsOf(v), ReadHeaderTimeout: shutdownGrace}
	go func() { _ = events.Serve(l) }() // until it is closed
	defer func() {
		// An event that has begun is waited for, but not for long: it may itself wait for this process to end.
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_ = events.Shutdown(limited)
	}()
	cmd := exec.Command(u.command[0], u.command[1:]...)
	cmd.Env = append(os.Environ(), u.environment(v, "http://"+l.Addr().String())...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = u.app.Stdout, u.app.Stderr, shutdownGrace
	if !u.supervised {
		cmd.Stdin = u.app.Stdin
	}
	tree, err := startTree(cmd, u.supervised)
	if err != nil {
		return fmt.Errorf("start %s: %w", u.command[0], err)
	}
	v.Control(tree.kill, tree.pause, tree.resume)
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	select {
	case err = <-exited:
		if u.supervised && tree.running() {
			u.shutDown(tree) // what it has left behind must not run beside its next process
		}
	case <-ctx.Done():
		u.shutDown(tree)
		err = <-exited
	}
	if err != nil {
		return fmt.Errorf("%s ended with %w", u.command[0], err)
	}
	return nil
}

// environment avoids the prefix WINDTUNNEL_, which a brokerd that the program starts would take for a property.
func (u *userProgram) environment(v Visit, eventsURL string) []string {
	return []string{
		"KAFKA_BOOTSTRAP_SERVERS=" + strings.Join(v.Bootstrap(), ","),
		"KAFKA_URL=kafka://" + strings.Join(v.Bootstrap(), ",kafka://"),
		"KAFKA_TRUSTED_CERT=", "KAFKA_CLIENT_CERT=", "KAFKA_CLIENT_CERT_KEY=", // those of another cluster would turn TLS on
		"SIMRUN_EVENTS=" + eventsURL,
		"SIMRUN_PROCESSED=" + v.ProcessedFile(),
		"SIMRUN_INSTANCE=" + strconv.Itoa(v.Instance()),
		"SIMRUN_SEED=" + strconv.FormatUint(u.seed, 10),
	}
}

// shutDown sends SIGTERM and waits for all processes: a shell exits at once, while its child may still be committing.
func (u *userProgram) shutDown(tree *processTree) {
	tree.terminate()
	for deadline := time.Now().Add(shutdownGrace); tree.running(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			u.app.warn("simrun: %s did not exit within %v of SIGTERM, and is killed\n", u.command[0], shutdownGrace)
			tree.kill()
			return
		}
	}
}

// supervises reports whether a scenario starts, stops or hits the program.
func supervises(s *scenarios.Scenario) bool {
	return s.Program != nil || slices.ContainsFunc(s.Timeline, func(e scenarios.Event) bool { return s.IsProgram(&e.Target) })
}
