//go:build linux && amd64

package virtual

import (
	"context"
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// Check implements timeline.Cluster.
func (w *world) Check(e *plan.Event) error {
	if w.kafka != nil {
		return support.CheckEvent(w.plan, e, engineOnKafka)
	}
	return support.CheckEvent(w.plan, e, support.Virtual)
}

// BackUp implements timeline.Cluster.
func (w *world) BackUp(_ context.Context, e *plan.Event, _ int) error { return w.Check(e) }

// ActionOf implements timeline.Cluster with the simulator's own injector. Conclude reports the faults that had no effect.
func (w *world) ActionOf(e *plan.Event, _ int) (timeline.Action, error) {
	return func(ctx context.Context) (target string, heal func() error, err error) {
		fault, err := w.faults.Inject(new(*e))
		if err != nil {
			return "", nil, err
		}
		target = w.faults.Subject(fault)
		if e.Operator != "" {
			return target, nil, w.awaitOperator(ctx, fault)
		}
		if !w.faults.Active(fault) {
			return target, nil, nil
		}
		return target, func() error {
			w.faults.Heal(fault)
			return nil
		}, nil
	}, nil
}

// awaitOperator returns when an operator's action is complete.
func (w *world) awaitOperator(ctx context.Context, action *simfault.Fault) error {
	const limit = time.Hour
	ctx, cancel := wait.WithTimeout(ctx, limit)
	defer cancel()
	if !w.tasks.Until(ctx, func() bool { return action.To != clock.Never }) {
		return fmt.Errorf("it was not complete after %s", quantity.LengthText(limit))
	}
	return nil
}
