package realfault

import (
	"context"
	"fmt"
	"net/netip"
	"syscall"

	"github.com/windtunnel/windtunnel/internal/run/operator"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func init() {
	effects.Define(&spec.AddControllers{}, func(f *Injector, _ *plan.Event, index int) (timeline.Action, error) {
		return func(ctx context.Context) (string, func() error, error) {
			added, err := f.startAddedNodes(index)
			if err != nil {
				return "", nil, err
			}
			return names(added), nil, f.changeVoters(ctx, added, operator.AddVoter)
		}, nil
	})
	effects.Define(&spec.ReplaceController{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.onNodes(e, func(ctx context.Context, nodes []*process.Node) (func() error, error) {
			return nil, f.changeVoters(ctx, nodes, operator.ReplaceVoter)
		}), nil
	})
}

// changeVoters takes some controllers to a goal.
func (f *Injector) changeVoters(ctx context.Context, nodes []*process.Node, goal operator.VoterGoal) error {
	if len(nodes) == 0 {
		return timeline.NoEffect("the target matched no controller")
	}
	script := &operator.VoterChange{Goal: goal}
	for _, n := range nodes {
		address, err := netip.ParseAddrPort(n.Address)
		if err != nil {
			return fmt.Errorf("read the address of %s: %w", n.Name, err)
		}
		script.Controllers = append(script.Controllers, operator.Controller{ID: n.ID, Host: address.Addr().String(), Port: address.Port()})
	}
	return f.runScript(ctx, script)
}

// decommissionController removes a voter, and then shuts its node down for good.
func (f *Injector) decommissionController(ctx context.Context, nodes []*process.Node) (func() error, error) {
	if err := f.changeVoters(ctx, nodes, operator.RemoveVoter); err != nil {
		return nil, err
	}
	nodes[0].Leave()
	nodes[0].End(syscall.SIGTERM)
	stop, cancel := context.WithTimeout(ctx, stopLimit)
	defer cancel()
	return nil, nodes[0].Wait(stop)
}
