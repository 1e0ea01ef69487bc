// Command simrun runs scenarios against a deterministic Kafka cluster and judges
// what it sees. It only joins the command line to the simulator.
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/windtunnel/windtunnel/cmd/brokerd/embedded"
	"github.com/windtunnel/windtunnel/cmd/simrun/internal/cli"
	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/real"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// nodeCommand makes simrun act as a brokerd node. Real runs start simrun itself that way.
const nodeCommand = "__brokerd"

func main() {
	if len(os.Args) > 1 && os.Args[1] == nodeCommand {
		os.Exit(embedded.Node(os.Args[2:]))
	}
	runtime.MemProfileRate = 0 // until --memprofile asks where memory is taken
	memory.Tune()
	app := cli.App{Engine: runner.Run, World: world{}, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr}
	if dir, err := os.UserCacheDir(); err == nil {
		app.CacheDir = filepath.Join(dir, "windtunnel", "runs")
	}
	os.Exit(app.Main(os.Args[1:]))
}

// world joins the command line to real processes.
type world struct{}

func (world) Shorten(s *spec.Scenario) (*spec.Scenario, string) {
	return real.Shorten(s, real.DefaultLimits())
}

func (world) CheckJava() error { return real.CheckJava() }

func (world) CheckVirtualTime(s *spec.Scenario, onKafka bool) error {
	return real.CheckVirtualTime(s, onKafka)
}

func (world) CheckForKafka(s *spec.Scenario) (inVirtualTime, inRealTime error) {
	return runner.CheckForKafka(s), real.CheckForKafka(s)
}

func (world) Check(ctx context.Context, s *spec.Scenario, o cli.WorldOptions) error {
	if !o.Kafka {
		return real.InstallClients(ctx, s, nil, o.Progress)
	}
	if err := real.CheckForKafka(s); err != nil {
		return err
	}
	kafka, err := real.FindKafka(ctx, s, o.KafkaHome, o.Progress)
	if err != nil {
		return err
	}
	return real.InstallClients(ctx, s, kafka, o.Progress)
}

func (world) Run(ctx context.Context, s *spec.Scenario, o cli.WorldOptions) (*reports.Result, error) {
	var guest *real.Guest
	if o.Guest != nil {
		guest = &real.Guest{Zone: o.Guest.Zone, Run: func(ctx context.Context, v *real.Visit) error { return o.Guest.Run(ctx, v) }}
		guest.Shell, guest.Serve = o.Guest.Shell, o.Guest.Serve
		guest.Verify = func(ctx context.Context, bootstrap []string, dir string) error {
			ran, err := o.Guest.Verify(ctx, bootstrap, dir)
			if !ran {
				return fmt.Errorf("%w: %w", real.ErrNotVerified, err)
			}
			return err
		}
	}
	options := real.Options{Dir: o.Dir, Seed: o.Seed, Progress: o.Progress, Guest: guest, VirtualTime: o.VirtualTime}
	if o.Progress == nil {
		options.Progress = func(string) {}
	}
	var err error
	if o.Kafka {
		options.Kafka, err = real.FindKafka(ctx, s, o.KafkaHome, options.Progress)
	} else {
		options.Brokerd, options.BrokerdArgs, err = findBrokerd(o.Brokerd)
		options.SeedsPlacement = options.BrokerdArgs != nil
	}
	if err != nil {
		return nil, err
	}
	return real.Run(ctx, s, options)
}

func (world) Rehearse(ctx context.Context, r *deployment.Rehearsal, o cli.WorldOptions) (*reports.Result, error) {
	return real.Rehearse(ctx, r, real.Options{Seed: o.Seed, Progress: o.Progress, Status: o.Status})
}

// findBrokerd returns the brokerd that the user has named, or this program with the arguments that make it one.
func findBrokerd(named string) (path string, args []string, err error) {
	if self, err := os.Executable(); err == nil && named == "" {
		return self, []string{nodeCommand}, nil
	}
	path, err = real.FindBrokerd(named)
	return path, nil, err
}
