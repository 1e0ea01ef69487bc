//go:build linux

// Package window measures how much one follower's connection of Apache Kafka carries over a delayed link. It compares that
// rate with the simulator's, writes internal/dev/calibration/window.md, and fails if the simulator is kinder than Kafka.
package window

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

// Command defines the flags of this calibration, and returns its work.
func Command() harness.Command {
	runs := flag.Int("runs", 1, "runs on Kafka to add for each set-up; 0 uses only the stored runs")
	isolated := flag.Bool("isolated", false, "measure in this network namespace, which must be new; the command sets this flag itself")
	return func(ctx context.Context, names []string) error {
		chosen, err := harness.Choose(setups, names, func(s setup) string { return s.name })
		if err != nil {
			return err
		}
		if *runs == 0 {
			return compare()
		}
		kafka, err := kafkajvm.Fetch(ctx, release, harness.Progress) // fills the cache for the namespace, which has no network
		if err != nil {
			return err
		}
		if *isolated {
			return addRuns(ctx, kafka, chosen, *runs)
		}
		if err := runIsolated(ctx); err != nil {
			return fmt.Errorf("measure in a new network namespace, which needs root or unprivileged user namespaces: %w", err)
		}
		return compare()
	}
}

// runIsolated repeats this command in a network namespace of its own, so that the link changes nothing on the machine.
func runIsolated(ctx context.Context) error {
	child := exec.CommandContext(ctx, "/proc/self/exe", append([]string{"window", "-isolated"}, os.Args[1:]...)...)
	child.Stdout, child.Stderr = os.Stdout, os.Stderr
	child.Cancel = func() error { return child.Process.Signal(os.Interrupt) }
	child.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if os.Geteuid() != 0 {
		child.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		child.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		child.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	return child.Run()
}

func addRuns(ctx context.Context, kafka *kafkajvm.Installation, chosen []setup, runs int) error {
	l, err := openLink(ctx)
	if err != nil {
		return err
	}
	for i := 0; i < runs*len(chosen) && err == nil; i++ {
		s := chosen[i%len(chosen)]
		err = errors.Join(measure(ctx, kafka, l, s, ethernetPaths), measure(ctx, kafka, l, s, jumboPaths))
	}
	return errors.Join(err, l.device.Close())
}
