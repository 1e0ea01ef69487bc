package cli

import (
	"context"
	"os/exec"

	"github.com/windtunnel/windtunnel/internal/run/program/command"
	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// World is the real one: Shorten makes a scenario short enough to wait for, and
// Run carries it out on real processes.
type World interface {
	Shorten(s *spec.Scenario) (short *spec.Scenario, note string)
	// CheckJava says what to install on a machine that cannot run Apache Kafka.
	CheckJava() error
	// Check returns what prevents a run, before any process starts.
	Check(ctx context.Context, s *spec.Scenario, o WorldOptions) error
	// CheckVirtualTime returns why a scenario and its program cannot run in virtual time.
	CheckVirtualTime(s *spec.Scenario, onKafka bool) error
	// CheckForKafka returns why Apache Kafka cannot run a scenario without a program, in each kind of time. It fetches nothing.
	CheckForKafka(s *spec.Scenario) (inVirtualTime, inRealTime error)
	Run(ctx context.Context, s *spec.Scenario, o WorldOptions) (*reports.Result, error)
	// Rehearse runs a scenario on a cluster that exists. The caller heals that cluster afterwards.
	Rehearse(ctx context.Context, r *deployment.Rehearsal, o WorldOptions) (*reports.Result, error)
}

// WorldOptions are what a real run needs besides its scenario.
type WorldOptions struct {
	Brokerd   string // as named by the user; empty is found
	Kafka     bool   // Apache Kafka runs instead of brokerd
	KafkaHome string // as named by the user; empty is fetched with Maven
	Dir       string // for data and logs; empty is a temporary one
	Seed      uint64
	Progress  func(text string)
	Status    func(text string) // of Rehearse: how far the load is
	Guest     *Guest            // nil: there is none
	// VirtualTime runs the guest in the lockstep machine, on a simulated cluster.
	VirtualTime bool
}

// Guest is the user's own program. Run is one process of it, which shuts down when the context ends.
type Guest struct {
	Zone string // of its clients
	Run  func(ctx context.Context, v command.Visit) error
	// Verify runs program.verify. If the command ran, the error is its verdict.
	Verify func(ctx context.Context, bootstrap []string, dir string) (ran bool, err error)
	// Shell runs a command of program.setup, a source or a sink.
	Shell func(ctx context.Context, cmd *exec.Cmd, bootstrap []string, dir string) error
	// Serve runs one of program.servers.
	Serve func(ctx context.Context, server spec.Server, bootstrap []string, dir, outputFile string) error
}
