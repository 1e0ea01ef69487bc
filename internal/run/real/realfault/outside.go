package realfault

import (
	"context"
	"math/rand/v2"
	"sync"

	"github.com/windtunnel/windtunnel/internal/run/operator"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/realadmin"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Run is the load and the plan of a real run, whoever has started its nodes.
type Run struct {
	Plan     *plan.Cluster
	Seed     uint64
	Admin    *realadmin.Admin
	Workload *load.Workload
	Journal  *journal.Journal
	// Clients are those of the workload, and the instances of the program.
	Clients []load.Client
	// Poison makes the next record of a partition a poison pill.
	Poison  func(p lin.Partition, from int64)
	Loading context.Context // once it is over no event begins, and what lasts heals
	Say     func(text string)
}

// Outside resolves targets, and runs the events that need no access to the nodes: admin requests about topics and groups, and the
// faults of the workload's clients.
type Outside struct {
	Run
	members func() []plan.Node

	mu     sync.Mutex
	random *rand.Rand
	orders orders
}

// NewOutside returns the Outside of a run. members lists the nodes that belong to the cluster at the time of the call.
func NewOutside(r Run, members func() []plan.Node) *Outside {
	return &Outside{Run: r, members: members, random: rand.New(rand.NewPCG(r.Seed, 0))}
}

// Action returns what an event does, or nil if the event needs access to the nodes.
func (f *Outside) Action(e *plan.Event) timeline.Action {
	if e.Target.Kind == spec.TargetClients {
		return f.clientAction(e)
	}
	switch e.Action.(type) {
	case *spec.PoisonPill:
		return f.poison(e)
	case *spec.AddPartitions:
		return f.addPartitions(e)
	case *spec.AlterConfig:
		if e.Topic() != "" {
			return f.alterTopic(e)
		}
	case *spec.ResetOffsets:
		return f.resetOffsets(e)
	case *spec.DeleteRecords:
		return f.deleteRecords(e)
	case *spec.Reassign:
		return f.reassign(e)
	case *spec.MoveLeader:
		return f.moveLeader(e)
	case *spec.PreferredElection, *spec.UncleanElection:
		return func(ctx context.Context) (string, func() error, error) {
			return e.Change(), nil, f.runScript(ctx, operator.ElectionOf(e))
		}
	}
	return nil
}

func (f *Outside) clientAction(e *plan.Event) timeline.Action {
	switch {
	case e.Has(spec.TakesDown):
		return f.killClients(e)
	case e.Has(spec.Restarts):
		return f.restartClients(e)
	case e.Has(spec.Freezes):
		return f.pauseClients(e)
	}
	return nil
}
