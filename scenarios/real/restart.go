package real

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// rollingRestart restarts one node after the other, each when the one before is in sync or ready, as the event says.
func (f *faults) rollingRestart(ctx context.Context, e *scenarios.Event, nodes []*node) error {
	for i, n := range nodes {
		if i > 0 && !sleep(ctx, e.Gap) {
			return ctx.Err()
		}
		err := f.restart(ctx, []*node{n}, e.DownFor)
		if err == nil && !n.Controller {
			err = f.awaitReady(ctx, n)
		}
		if err == nil && e.WaitFor != scenarios.WaitForReady {
			err = f.awaitInSync(ctx, syncLimit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// restart shuts nodes down, all together, and starts each once it has been down for a while.
func (f *faults) restart(ctx context.Context, nodes []*node, downFor time.Duration) error {
	for _, n := range nodes {
		n.end(syscall.SIGTERM)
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

func (f *faults) startAfterExit(ctx context.Context, n *node, downFor time.Duration) error {
	stop, cancel := context.WithTimeout(ctx, stopLimit)
	defer cancel()
	if err := n.wait(stop); err != nil {
		return err
	}
	if !sleep(ctx, downFor) {
		return ctx.Err()
	}
	return f.cluster.start(n)
}

// awaitReady waits until a broker is unfenced and responds to a request itself.
func (f *faults) awaitReady(ctx context.Context, n *node) error {
	return f.until(ctx, n.Name+" ready", func(ctx context.Context, m *kadm.Metadata) (bool, error) {
		if !slices.Contains(m.Brokers.NodeIDs(), n.ID) {
			return false, nil
		}
		_, err := f.admin.Broker(int(n.ID)).Request(ctx, kmsg.NewPtrApiVersionsRequest())
		return err == nil, err
	})
}

// refuseKubernetes names a setting of the cluster that only the simulator has the means for.
func refuseKubernetes(c *scenarios.Cluster) error {
	for _, x := range []struct {
		set      bool
		key, why string
	}{
		{c.Network.IdleTimeout > 0, "network.idle_timeout", "the proxies keep idle connections"},
		{c.Brokers.LivenessProbe.KillUnlessServingAfter > 0, "brokers.liveness_probe", "a start takes as long as this machine's disk needs, not the scenario's"},
		{c.Brokers.AdvertiseAddresses, "brokers.config advertised.listeners", "every broker keeps its loopback address"},
	} {
		if x.set {
			return fmt.Errorf("cluster.%s is for the simulator: in a real run %s; leave it out", x.key, x.why)
		}
	}
	return nil
}
