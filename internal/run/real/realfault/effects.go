package realfault

import (
	"context"

	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// effect returns what an event does to real processes, or why it cannot. index is the event's in the timeline.
type effect func(f *Injector, e *plan.Event, index int) (timeline.Action, error)

// effects lacks the verbs that only the simulator supports, those of Outside, and those that do nothing but take processes down.
var effects = plan.Effects[effect]{}

func init() {
	effects.Define(&spec.Pause{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.onNodes(e, f.pause), nil
	})
	effects.Define(&spec.ZoneOutage{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.isolate(e), nil
	})
	effects.Define(&spec.Partition{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.partition(e)
	})
	effects.Define(&spec.LinkFault{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.slowLink(e)
	})
	effects.Define(&spec.DiskFault{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		if spec.As[spec.DiskFault](e.Action).Lose {
			return f.onNodes(e, loseDisks), nil
		}
		f.Timeline.Note("A full disk is a quota of one byte, windtunnel.log.dirs.max.bytes.")
		return f.onNodes(e, f.fill), nil
	})
	effects.Define(&spec.ResetConnections{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.resetConnections(e), nil
	})
	effects.Define(&spec.DNSFault{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.dns(e), nil
	})
	effects.Define(&spec.RestoreBackup{}, func(f *Injector, e *plan.Event, index int) (timeline.Action, error) {
		return f.onNodes(e, func(_ context.Context, nodes []*process.Node) (func() error, error) {
			return nil, f.restoreBackup(nodes, index)
		}), nil
	})
	effects.Define(&spec.RollingRestart{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.onNodes(e, func(ctx context.Context, nodes []*process.Node) (func() error, error) {
			return nil, f.rollingRestart(ctx, e, nodes)
		}), nil
	})
	effects.Define(&spec.Restart{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.onNodes(e, func(ctx context.Context, nodes []*process.Node) (func() error, error) {
			return nil, f.restartAndServe(ctx, nodes, e.DownFor())
		}), nil
	})
	effects.Define(&spec.HoldRPC{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.holdRPC(e), nil
	})
	effects.Define(&spec.AlterConfig{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.alterBrokers(e), nil
	})
	effects.Define(&spec.AlterQuota{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.alterQuota(e), nil
	})
	effects.Define(&spec.Upgrade{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		if e.Upgrade().Software != "" {
			return f.changeSoftware(e), nil
		}
		return f.changeLevels(e), nil
	})
	effects.Define(&spec.Downgrade{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		if e.Upgrade().Software != "" {
			return f.changeSoftware(e), nil
		}
		return f.changeLevels(e), nil
	})
	effects.Define(&spec.AdminStorm{}, func(f *Injector, e *plan.Event, index int) (timeline.Action, error) {
		return f.storm(e, index), nil
	})
	effects.Define(&spec.AddBrokers{}, func(f *Injector, _ *plan.Event, index int) (timeline.Action, error) {
		return f.addBrokers(index), nil
	})
	effects.Define(&spec.Decommission{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		if e.Has(spec.RetiresController) {
			return f.onNodes(e, f.decommissionController), nil
		}
		return f.onNodes(e, f.decommission), nil
	})
	effects.Define(&spec.Hang{}, func(f *Injector, e *plan.Event, _ int) (timeline.Action, error) {
		return f.hang(e), nil
	})
}
