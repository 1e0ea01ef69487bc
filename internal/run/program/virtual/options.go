package virtual

import (
	"context"

	"github.com/windtunnel/windtunnel/internal/check/logread"
	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/run/kafkanodes"
	"github.com/windtunnel/windtunnel/internal/run/program/command"
	"github.com/windtunnel/windtunnel/internal/run/program/service"
	"github.com/windtunnel/windtunnel/internal/run/program/supervisor"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/realadmin"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/reports"
)

// Options are what a run needs besides its plan.
type Options struct {
	Seed uint64
	Zone string // of the program and its servers
	Dir  string // the run's own directory, which the hosts share
	// Built is a directory that the hosts see at BuiltDir. It may be empty.
	Built string
	// Kafka, unless it is nil, runs Apache Kafka on the nodes, in the same machine as the program.
	Kafka *kafkanodes.Releases
}

// BuiltDir is a fixed place for programs that are built for a search.
const BuiltDir = "/dev/shm/built"

// Cluster is the simulated cluster with the hosts around it. Only the tasks of its run may use it.
type Cluster interface {
	supervisor.Brokers
	timeline.Cluster
	realadmin.Brokers
	load.Library

	// Admin returns a client whose requests are not checked.
	Admin() logread.Client
	// StartServers returns when all servers listen.
	StartServers(ctx context.Context, run RunServer) error
	// Nodes describes the brokers and controllers.
	Nodes() []reports.Node
	// Conclude returns what only the simulator and the machine have seen.
	Conclude() Conclusion
}

// RunServer runs a server's command on the host of its name, until the context ends.
type RunServer func(ctx context.Context, server spec.Server) error

// Conclusion is what a cluster adds to the result of its run.
type Conclusion struct {
	// Missed has the events without an effect, and Doubts whatever else keeps the run from passing.
	Missed, Doubts []reports.Reason
	// Findings are about the program's connections, such as those to addresses outside the machine.
	Findings []reports.Finding
	// Hash covers every event of the simulator, every trapped call, and all bytes that the programs have printed or sent.
	Hash uint64
}

// Service is a service whose cases run in the machine.
type Service struct {
	*service.Service
	// Plan has the cluster, and the program with its servers and ends. An input without a function takes its records from the
	// templates of the plan's first producer.
	Plan  *plan.Cluster
	Zone  string
	Built string               // as in Options
	Kafka *kafkanodes.Releases // likewise
	// Program returns a new value for each case. It needs only its command, its variables and its secrets.
	Program func() *command.Program
	// Expect replaces what the plan expects of the program, unless it is nil.
	Expect *program.Config
}

// Obstacle is the error of a run that only real time makes possible.
type Obstacle struct {
	Why string // one or more sentences, the first in lower case, with what would change that
}

func (o *Obstacle) Error() string { return "cannot run in virtual time, because " + o.Why }

// Check returns an *Obstacle if a plan cannot run in virtual time on this system.
func Check(s *plan.Cluster) error {
	if reasons := support.Refusals(s, support.Virtual); len(reasons) > 0 {
		return &Obstacle{Why: "of the scenario: " + reasons[0]}
	}
	if p := s.Program; p != nil && len(p.Servers) == 0 && len(p.Dependencies) > 0 {
		return &Obstacle{Why: "the dependency " + p.Dependencies[0].Name + " runs outside simrun. " + startInside}
	}
	if err := probe(); err != nil {
		return &Obstacle{Why: err.Error() + "."}
	}
	return nil
}

// CheckOnKafka is Check for a run with Options.Kafka.
func CheckOnKafka(s *plan.Cluster) error {
	if reasons := support.Refusals(s, engineOnKafka); len(reasons) > 0 {
		return &Obstacle{Why: "of the scenario: " + reasons[0]}
	}
	return Check(s)
}

// engineOnKafka lacks what either of its parts lacks.
const engineOnKafka = support.Virtual | support.VirtualKafka

const startInside = "To run in virtual time, let simrun start that server, with --with or program.servers."
