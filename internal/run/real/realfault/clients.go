package realfault

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// clientsOf returns the names of the clients of a target.
func (f *Outside) clientsOf(t *spec.Target) (names []string) {
	for _, want := range t.Clients {
		for _, client := range f.Clients {
			if client.IsCalled(want) {
				names = append(names, client.Name)
			}
		}
	}
	return names
}

func (f *Outside) onClients(e *plan.Event, apply func(names []string, target string) (func() error, error)) timeline.Action {
	return func(context.Context) (string, func() error, error) {
		names := f.clientsOf(&e.Target)
		if len(names) == 0 {
			return "", nil, fmt.Errorf("%s matches no node or client", e.Target.Text)
		}
		target := strings.Join(names, ",")
		heal, err := apply(names, target)
		return target, heal, err
	}
}

// killClients ends the processes of clients.
func (f *Outside) killClients(e *plan.Event) timeline.Action {
	return f.onClients(e, func(names []string, target string) (func() error, error) {
		start, met := f.Workload.Kill(names)
		if met == 0 {
			start()
			return nil, timeline.NoEffect(target + " was not running")
		}
		if e.For == 0 && e.RestartAfter() == 0 {
			f.Workload.StayDown(names)
			return nil, nil
		}
		return func() error { start(); return nil }, nil
	})
}

func (f *Outside) pauseClients(e *plan.Event) timeline.Action {
	return f.onClients(e, func(names []string, target string) (func() error, error) {
		var resumes []func()
		for _, name := range names {
			if resume := f.Workload.Pause(name); resume != nil {
				resumes = append(resumes, resume)
			}
		}
		if len(resumes) == 0 {
			return nil, timeline.NoEffect(target + " had no running process")
		}
		return func() error {
			for _, resume := range resumes {
				resume()
			}
			return nil
		}, nil
	})
}

// clientStartTime is how long a rolling restart gives a new client, which does not say when it is ready.
const clientStartTime = time.Second

// restartClients shuts clients down and starts them again, all together or one after the other.
func (f *Outside) restartClients(e *plan.Event) timeline.Action {
	return f.onClients(e, func(names []string, target string) (func() error, error) {
		var all sync.WaitGroup
		var met atomic.Bool
		for i, name := range names {
			if i > 0 && e.Has(spec.OneAtATime) {
				all.Wait()
				wait.Sleep(f.Loading, clientStartTime+e.Gap())
			}
			all.Go(func() {
				if start := f.Workload.Stop(name); start != nil {
					met.Store(true)
					wait.Sleep(f.Loading, e.DownFor())
					start()
				}
			})
		}
		if all.Wait(); !met.Load() {
			return nil, timeline.NoEffect(target + " was not running")
		}
		return nil, nil
	})
}

// poison makes the next record of a partition a poison pill.
func (f *Outside) poison(e *plan.Event) timeline.Action {
	topic, index, _ := spec.ParsePartition(e.Partition())
	return func(ctx context.Context) (string, func() error, error) {
		ends, err := kadm.NewClient(f.Admin.Client).ListEndOffsets(ctx, topic)
		if err != nil {
			return "", nil, fmt.Errorf("find the end of %s: %w", e.Partition(), err)
		}
		end, _ := ends.Lookup(topic, index)
		f.Poison(f.Workload.Partition(topic, index), end.Offset)
		return e.Partition(), nil, nil
	}
}
