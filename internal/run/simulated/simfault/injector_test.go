package simfault_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
	"github.com/windtunnel/windtunnel/sim"
)

const cluster = `
name: verbs
duration: 30s
cluster:
  zones: [a, b, c]
  controllers: 3
  disks: { capacity: 1TB }
  brokers: { count: 4, start_time: 1s, config: { windtunnel.kafka.release: 4.3, offsets.topic.num.partitions: 1 } }
topics: { orders: { partitions: 3, replication.factor: 3 } }
workload:
  producers: [{ name: writer, topic: orders, rate: 10/s, message_size: 32B, keys: uniform }]
  consumers: [{ name: reader, group: readers, topic: orders, pauses: [{ at: 8s, for: 5s }] }]
timeline: [%s]
`

// start builds a cluster with a timeline.
func start(t *testing.T, timeline string) *simfault.Injector {
	t.Helper()
	return startScenario(t, fmt.Sprintf(cluster, timeline))
}

func startScenario(t *testing.T, text string) *simfault.Injector {
	t.Helper()
	c := simcluster.New(plan.Compile(scenariotest.Parse(t, text)).Only())
	in := simfault.New(c, 1)
	if err := c.Start(simcluster.Options{Seed: 1, Timelines: []sim.Timeline{in}, Operator: in}); err != nil {
		t.Fatal(err)
	}
	return in
}

func runTo(in *simfault.Injector, at time.Duration) { in.World.Run(history.Origin.Add(at)) }

// Goal: the example of every verb is valid, begins on time, has an effect and is reported.
func TestEveryVerbHasAnEffect(t *testing.T) {
	testtier.Long(t)
	for _, v := range spec.VerbTable() {
		if v.Traits().Has(spec.MovesClients | spec.NeedsOwnProgram | spec.NeedsTiering | spec.NeedsDisks | spec.ElectsLeaders) {
			// These need another scenario, and have their own tests.
			continue
		}
		t.Run(v.Name, func(t *testing.T) {
			t.Parallel()
			timeline := v.Example
			if v.Traits().Has(spec.ReplacesDisk) {
				timeline += ", { at: 9s, for: 5s, fault: kill, target: { node: broker-1 } }"
			}
			in := start(t, timeline)
			runTo(in, 20*time.Second)
			in.CheckEffects()
			reported := slices.ContainsFunc(in.Report(), func(f reports.Fault) bool { return f.Name == v.Name && f.FromSeconds == 10 })
			if faults, actions := in.Injected(); len(in.Missed) > 0 || !reported || faults+actions != len(in.Plan.Timeline) {
				t.Errorf("reported: %+v; missed: %+v", in.Report(), in.Missed)
			}
		})
	}
}

// Goal: the end of one fault does not heal another that is still active on the same node.
func TestOverlappingFaults(t *testing.T) {
	for verb, during := range map[string]sim.State{"pause": sim.Paused, "kill": sim.Exited, "power_loss": sim.Off} {
		// The loader refuses an overlap of named nodes, so the second target is found in the run.
		in := start(t, fmt.Sprintf("{ at: 1s, for: 2s, fault: %s, target: { node: broker-1 } }, { at: 2s, for: 6s, fault: %[1]s, target: brokers }", verb))
		broker, _ := in.Broker(1)
		if runTo(in, 7*time.Second); in.World.State(broker) != during {
			t.Errorf("%s: broker-1 is %v while the second fault is active", verb, in.World.State(broker))
		}
		if runTo(in, 10*time.Second); in.World.State(broker) != sim.Running {
			t.Errorf("%s: broker-1 is %v after both", verb, in.World.State(broker))
		}
	}
}

// Goal: a fault that finds no target, or only a node that is down, is named and not counted.
func TestFaultWithoutAnEffect(t *testing.T) {
	for event, want := range map[string]reports.ReasonKind{
		"{ at: 9s, for: 1s, fault: pause, target: active_controller }":                 reports.TargetMissing,
		"{ at: 9s, for: 1s, fault: stress, target: { node: controller-1 }, cpu: 90% }": reports.NoEffect,
	} {
		in := start(t, "{ at: 1s, fault: kill, target: controllers }, "+event)
		runTo(in, 11*time.Second)
		in.CheckEffects()
		if faults, _ := in.Injected(); faults != 1 || len(in.Missed) != 1 || in.Missed[0].Kind != want {
			t.Errorf("%s: %d faults count, and these missed: %+v", event, faults, in.Missed)
		}
	}
}
