package real

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/run/kafkanodes"
	"github.com/windtunnel/windtunnel/internal/run/program/virtual"
	"github.com/windtunnel/windtunnel/internal/run/real/franzload"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/realadmin"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/reports"
)

// CheckVirtualTime returns why a scenario cannot run in virtual time on this system, or nil if it can.
func CheckVirtualTime(s *spec.Scenario, onKafka bool) error {
	switch {
	case len(s.Clusters) > 0:
		return &virtual.Obstacle{Why: "the scenario has several clusters."}
	case onKafka:
		return virtual.CheckOnKafka(plan.Compile(s).Only().FullSize)
	}
	return virtual.Check(plan.Compile(s).Only().FullSize)
}

// runInVirtualTime is runPlan with the cluster, the clock and the network of package virtual.
func runInVirtualTime(ctx context.Context, s *spec.Scenario, o Options) (res *reports.Result, err error) {
	if err := CheckVirtualTime(s, o.Kafka != nil); err != nil {
		return nil, err
	}
	r, err := newRun(ctx, plan.Compile(s).Only().FullSize, o)
	if err != nil {
		return nil, err
	}
	place := virtual.Options{Seed: o.Seed, Zone: o.Guest.Zone, Dir: r.dir}
	if o.Kafka != nil {
		if place.Kafka, err = kafkanodes.FindReleases(ctx, r.scenario, o.Kafka.home, r.options.Progress); err != nil {
			return r.finish(nil, err)
		}
	}
	err = virtual.Run(ctx, r.scenario, place, func(inside context.Context, c virtual.Cluster) (err error) {
		defer r.close()
		r.ctx, r.tasks, r.virtual = inside, wait.SchedulerOf(inside), c
		if err = r.prepareVirtual(); err == nil {
			res, err = r.runLoad()
		}
		return err
	})
	r.ctx = ctx
	if _, isObstacle := errors.AsType[*virtual.Obstacle](err); isObstacle && o.Dir == "" {
		return nil, errors.Join(err, os.RemoveAll(r.dir))
	}
	return r.finish(res, err)
}

// prepareVirtual readies the clients and the program's servers.
func (r *run) prepareVirtual() (err error) {
	if r.journal, err = journal.New(r.scenario, journal.Options{Dir: r.dir, Guest: true, Tasks: r.tasks}); err != nil {
		return err
	}
	r.onClose(r.journal.Close)
	r.brokers, r.admin = r.virtual, realadmin.Observing(r.scenario, r.virtual.Admin())
	r.replicas = realadmin.NewReplicaWatch(r.admin.MinISR)
	r.workload = load.New(r.ctx, r.scenario, r.journal, r.options.Seed)
	r.workload.Encoders = r.encoders
	r.workload.NumberBase = load.NumberBase(r.scenario.Program, xxh3.HashStringSeed(r.scenario.Name, r.options.Seed))
	r.franz = franzload.New(r.workload, franzload.Cluster{})
	return nil
}

// startServers returns when the program's servers listen.
func (r *run) startServers() error {
	if r.virtual == nil {
		return nil
	}
	return r.virtual.StartServers(r.ctx, func(ctx context.Context, server spec.Server) error {
		return r.options.Guest.Serve(ctx, server, r.virtual.Unchecked(), r.program.StateDir(), filepath.Join(r.dir, server.Name+".log"))
	})
}

// concludeVirtual adds what only the simulator and the machine have seen. checked is what the program has done.
func (r *run) concludeVirtual(run *verdict.Run, res *reports.Result, checked *reports.Program) {
	seen := r.virtual.Conclude()
	run.Timeline, run.Doubts = append(run.Timeline, seen.Missed...), append(run.Doubts, seen.Doubts...)
	res.TraceHash, res.Nodes = fmt.Sprintf("%016x", seen.Hash), r.virtual.Nodes()
	checked.Findings = append(checked.Findings, seen.Findings...)
}
