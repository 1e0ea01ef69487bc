package realfault

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/windtunnel/windtunnel/internal/wait"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/model/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/real/process"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// rollingRestart restarts one node after the other, each when the one before is in sync or ready, as the event says.
func (f *Injector) rollingRestart(ctx context.Context, e *plan.Event, nodes []*process.Node) error {
	for i, n := range nodes {
		if i > 0 && !wait.Sleep(ctx, e.Gap) {
			return ctx.Err()
		}
		err := f.restartAndServe(ctx, []*process.Node{n}, e.DownFor)
		if err == nil && e.WaitFor != scenarios.WaitForReady {
			err = f.Admin.AwaitInSync(ctx, syncLimit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// restartAndServe restarts nodes, and returns when the brokers among them serve again.
func (f *Injector) restartAndServe(ctx context.Context, nodes []*process.Node, downFor time.Duration) error {
	err := f.restart(ctx, nodes, downFor)
	for _, n := range nodes {
		if err == nil && !n.Controller {
			err = f.awaitReady(ctx, n)
		}
	}
	return err
}

// restart shuts nodes down, all together, and starts each once it has been down for a while.
func (f *Injector) restart(ctx context.Context, nodes []*process.Node, downFor time.Duration) error {
	for _, n := range nodes {
		n.End(syscall.SIGTERM)
	}
	failures := make(chan error, len(nodes))
	for _, n := range nodes {
		go func() { failures <- f.startAfterExit(ctx, n, downFor) }()
	}
	var all error
	for range nodes {
		all = errors.Join(all, <-failures)
	}
	return all
}

func (f *Injector) startAfterExit(ctx context.Context, n *process.Node, downFor time.Duration) error {
	grace := f.Plan.Brokers.GracePeriod
	if grace > 0 && !n.Controller {
		patience, cancel := context.WithTimeout(ctx, grace)
		defer cancel()
		if n.Wait(patience) != nil {
			n.Kill()
		}
	}
	stop, cancel := context.WithTimeout(ctx, stopLimit)
	defer cancel()
	if err := n.Wait(stop); err != nil {
		return err
	}
	f.unsynced.sync(n.Disk)
	if !wait.Sleep(ctx, downFor) {
		return ctx.Err()
	}
	return n.Start()
}

// awaitReady waits until a broker is unfenced and responds to a request itself.
func (f *Injector) awaitReady(ctx context.Context, n *process.Node) error {
	return f.Admin.Until(ctx, n.Name+" ready", func(ctx context.Context, m *kadm.Metadata) (bool, error) {
		if !slices.Contains(m.Brokers.NodeIDs(), n.ID) {
			return false, nil
		}
		_, err := f.Admin.Client.Broker(int(n.ID)).Request(ctx, kmsg.NewPtrApiVersionsRequest())
		return err == nil, err
	})
}
