package real

import (
	"context"
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/registry"
	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/reports"
)

// topicsReadyTime is how long a deployment may take to serve the scenario's topics.
const topicsReadyTime = 3 * time.Minute

// Rehearse runs a scenario on a cluster that exists. Of the options it uses Seed, Progress and Status. Whatever it returns, the caller
// must then let the rehearsal heal the cluster.
func Rehearse(ctx context.Context, rehearsal *deployment.Rehearsal, o Options) (*reports.Result, error) {
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	r := &run{scenario: rehearsal.Compiled, options: o, rehearsal: rehearsal, brokers: rehearsal, registry: registry.New()}
	var err error
	if r.encoders, err = load.RegisterSchemas(r.scenario, r.registry); err != nil {
		return nil, err
	}
	if r.ctx, err = rehearsal.Begin(ctx); err != nil {
		return nil, err
	}
	res, err := r.rehearse()
	if r.ctx.Err() != nil { // what has failed since then says nothing
		return nil, context.Cause(r.ctx)
	}
	return res, err
}

func (r *run) rehearse() (res *reports.Result, err error) {
	defer r.close()
	if r.admin, err = r.newAdmin(); err != nil {
		return nil, err
	}
	r.options.Progress("creating the topics")
	creating, cancel := context.WithTimeout(r.ctx, topicsReadyTime)
	defer cancel()
	if err := r.admin.CreateTopics(creating, r.rehearsal.Brokers()); err != nil {
		return nil, err
	}
	placed, err := r.admin.Metadata(creating)
	if err != nil {
		return nil, fmt.Errorf("read the places of the replicas: %w", err)
	}
	r.rehearsal.NotePlacement(placed)
	if err := r.prepareClients(); err != nil {
		return nil, err
	}
	return r.runLoad()
}
