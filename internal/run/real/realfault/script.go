package realfault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/run/operator"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

const (
	// scriptLimit bounds a whole script, and scriptRequestLimit one of its requests.
	scriptLimit        = 3 * time.Minute
	scriptRequestLimit = 30 * time.Second
	// scriptPause is the time between two requests of a script.
	scriptPause = 100 * time.Millisecond
)

// runScript sends the requests of a script until the script ends.
func (f *Outside) runScript(ctx context.Context, script operator.Script) error {
	ctx, cancel := wait.WithTimeout(ctx, scriptLimit)
	defer cancel()
	for {
		isComplete, err := script.Handle(f.send(ctx, script.Next()))
		if why, hadNoEffect := errors.AsType[operator.NoEffect](err); hadNoEffect {
			return timeline.NoEffect(why)
		}
		if isComplete || err != nil {
			return err
		}
		if !wait.Sleep(ctx, scriptPause) {
			return fmt.Errorf("when simrun stopped waiting, %s", script.Pending())
		}
	}
}

// send returns nil if no response came.
func (f *Outside) send(ctx context.Context, req operator.Request) kmsg.Response {
	ctx, cancel := wait.WithTimeout(ctx, scriptRequestLimit)
	defer cancel()
	var receiver kmsg.Requestor = f.Admin.Client
	if req.Broker != operator.AnyBroker {
		receiver = f.Admin.Client.Broker(int(req.Broker))
	}
	resp, err := receiver.Request(ctx, req.Request)
	if err != nil {
		return nil
	}
	return resp
}

// alterBrokers changes the dynamic properties of the brokers of an event's target.
func (f *Injector) alterBrokers(e *plan.Event) timeline.Action {
	return f.onNodes(e, func(ctx context.Context, nodes []*process.Node) (func() error, error) {
		script := &operator.BrokerConfig{Config: spec.As[spec.AlterConfig](e.Action).Config}
		for _, n := range nodes {
			if !n.Controller {
				script.Brokers = append(script.Brokers, n.ID)
			}
		}
		if len(script.Brokers) == 0 {
			return nil, timeline.NoEffect("the target matched no broker")
		}
		return nil, f.runScript(ctx, script)
	})
}
