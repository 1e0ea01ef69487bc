package real

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/registry"
	"github.com/windtunnel/windtunnel/internal/run/real/driverload"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Options are what a run needs besides its scenario.
type Options struct {
	Brokerd  string            // the program
	Dir      string            // for data and logs; empty is a temporary folder, kept when the run fails
	Seed     uint64            // of the load's random choices; processes have their own
	Progress func(text string) // may be nil
	Guest    *Guest            // nil: there is none
	// Status receives how far the load is, once a second. If it is nil, Progress does.
	Status func(text string)
	// VirtualTime runs the Guest's commands in the lockstep machine, on a simulated cluster. Only simrun's own Guest can run there.
	VirtualTime bool
	// Kafka runs the scenario on Apache Kafka; nil runs it on Brokerd.
	Kafka *Kafka
	// BrokerdArgs come before a node's own arguments, for a program that has brokerd as a subcommand.
	BrokerdArgs []string
	// SeedsPlacement lets Seed decide the places of replicas, leaders and coordinators. An older brokerd cannot do that.
	SeedsPlacement bool
	// BeforeLoad is called when the cluster is ready; the clients start when it returns. It may be nil.
	BeforeLoad func()
	// Requests receives each request from the start of the clients on, in many goroutines. It may be nil.
	Requests func(reports.Request)
	// Restarted receives the time from a broker's later launch to its first registration: its start_time. It may be nil.
	Restarted func(time.Duration)
}

// Run carries the scenario out, as it is: see Shorten. An error means that the
// cluster could not be built; everything that happens then is in the result.
func Run(ctx context.Context, s *spec.Scenario, o Options) (*reports.Result, error) {
	if o.VirtualTime {
		return runInVirtualTime(ctx, s, o)
	}
	if len(s.Clusters) > 0 {
		return runClusters(ctx, s, o)
	}
	return runPlan(ctx, plan.Compile(s).Only().FullSize, o)
}

func runPlan(ctx context.Context, s *plan.Cluster, o Options) (*reports.Result, error) {
	r, err := newRun(ctx, s, o)
	if err != nil {
		return nil, err
	}
	return r.finish(r.run())
}

// newRun refuses what cannot run, installs the client libraries, and makes the run's directory.
func newRun(ctx context.Context, s *plan.Cluster, o Options) (*run, error) {
	if err := process.CheckSystem(); err != nil {
		return nil, err
	}
	if o.Kafka != nil {
		if err := process.CheckRelease(o.Kafka.jvm, s); err != nil {
			return nil, err
		}
	}
	if err := s.NeedsProgram(); err != nil && o.Guest == nil {
		return nil, err
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	schemas := registry.New()
	encoders, err := load.RegisterSchemas(s, schemas)
	if err != nil {
		return nil, err
	}
	var drivers *driverload.Drivers
	if !o.VirtualTime {
		drivers, err = installClients(ctx, s, o.Kafka, o.Progress)
	}
	if err != nil {
		return nil, err
	}
	dir := o.Dir
	if dir == "" {
		if dir, err = os.MkdirTemp("", "windtunnel-real-"); err != nil {
			return nil, fmt.Errorf("create a directory for the cluster: %w", err)
		}
	} else if err := emptyFolder(dir); err != nil {
		return nil, fmt.Errorf("create a directory for the cluster: %w", err)
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	return &run{ctx: ctx, scenario: s, options: o, dir: dir, drivers: drivers, registry: schemas, encoders: encoders}, nil
}

// finish removes the directory of a run that has passed, or says where it is.
func (r *run) finish(res *reports.Result, err error) (*reports.Result, error) {
	o, dir := &r.options, r.dir
	if r.ctx.Err() != nil { // what has failed since then says nothing
		err = errors.New("interrupted")
	}
	kept := "logs and data are in " + dir
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w\n%s", err, kept)
	case o.Dir == "" && res.Verdict == reports.Pass:
		return res, os.RemoveAll(dir)
	case o.Dir == "":
		o.Progress(kept)
	}
	return res, nil
}

// emptyFolder makes a folder, or takes one that is empty: what an earlier run has
// left would be taken for records of this one.
func emptyFolder(dir string) error {
	// Only the owner may read it, because it gets the records and the files of a user's program.
	if err := cmp.Or(os.MkdirAll(filepath.Dir(dir), 0o755), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err == nil && len(entries) > 0 {
		err = fmt.Errorf("%s holds the cluster of an earlier run: remove it, or choose another directory", dir)
	}
	return err
}
