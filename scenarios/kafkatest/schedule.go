package kafkatest

import (
	"fmt"
	"time"

	"pgregory.net/rapid"
)

// A Schedule is a series of faults, one at a time.
type Schedule []Step

// A Step is one fault or operator's action of a [Schedule].
type Step struct {
	After time.Duration // the wait before it begins
	Event string        // as for [Cluster.Inject]
	For   time.Duration // the wait before it is healed
}

// GoString makes rapid print a step as Go source, ready to be pasted into a regression test.
func (s Step) GoString() string {
	return fmt.Sprintf("kafkatest.Step{After: %s, Event: %q, For: %s}", goDuration(s.After), s.Event, goDuration(s.For))
}

func goDuration(d time.Duration) string {
	switch {
	case d == 0:
		return "0"
	case d%time.Second == 0:
		return fmt.Sprintf("%d * time.Second", d/time.Second)
	case d%time.Millisecond == 0:
		return fmt.Sprintf("%d * time.Millisecond", d/time.Millisecond)
	}
	return fmt.Sprint(int64(d))
}

// Run runs a schedule, and returns when the cluster has recovered from its last step. For each step it waits, injects
// the event, waits, heals it and calls [Cluster.WaitHealthy]. Start the code under test in goroutines first.
//
// A step whose target does not exist at its time, such as the coordinator of a group that has not started, is skipped
// and logged.
func (c *Cluster) Run(s Schedule) {
	c.t.Helper()
	c.lock()
	defer c.unlock()
	for _, step := range s {
		c.sleep(step.After)
		e, err := c.parseEvent(step.Event)
		c.must(err)
		f, err := c.faults.Inject(e)
		if err != nil {
			c.t.Logf("kafkatest: skipped a step: %v", err)
			continue
		}
		c.sleep(step.For)
		c.faults.Heal(f)
		c.must(c.waitHealthy())
	}
}

// The bounds of a generated schedule. A fault can outlast a consumer's session (45 s), but not a producer's
// delivery.timeout.ms (2 min).
const (
	stepsMax        = 5
	afterMillisMax  = 10_000
	faultSecondsMax = 60
)

// Schedules generates schedules of up to five [Cluster.Steps]. They shrink towards fewer, earlier and shorter faults.
func (c *Cluster) Schedules(groups ...string) *rapid.Generator[Schedule] {
	steps := rapid.SliceOfN(c.Steps(groups...), 0, stepsMax)
	return rapid.Map(steps, func(s []Step) Schedule { return s })
}

// Steps generates steps for this cluster: the kill, pause, isolation, restart or power loss of one node, a zone outage,
// a moved leader, a rolling restart, and reset connections, dropped responses or the isolation of the [Clients]. It aims
// at brokers, the active controller, the leaders of the topics given to [Start], and the coordinators of the groups
// given here. A topic with three replicas survives each of these steps.
func (c *Cluster) Steps(groups ...string) *rapid.Generator[Step] {
	var targets []Target
	var moves []string
	for i := range c.addrs {
		targets = append(targets, Broker(int32(i+1)))
	}
	for _, t := range c.declared.Topics[1:] {
		for p := range int32(t.Partitions) {
			if targets = append(targets, LeaderOf(t.Name, p)); t.ReplicationFactor > 1 {
				moves = append(moves, moveLeader(t.Name, p, FollowerOf(t.Name, p)))
			}
		}
	}
	for _, group := range groups {
		targets = append(targets, CoordinatorOf(group))
	}
	target := rapid.SampledFrom(append(targets, ActiveController))
	aimed := func(fault string, options ...string) *rapid.Generator[string] {
		return rapid.Map(target, func(t Target) string { return event(fault, t, options...) })
	}
	instant := []*rapid.Generator[string]{rapid.Just(event("reset_connections", Clients)), rapid.Map(target, restart), rapid.Just(rollingRestart)}
	if len(moves) > 0 {
		instant = append(instant, rapid.SampledFrom(moves))
	}
	lasting := []*rapid.Generator[string]{
		aimed("kill"), aimed("pause"), aimed("partition", "shape: isolate"), aimed("power_loss"),
		rapid.Just(event("partition", Clients, "shape: isolate", "direction: to")), rapid.Just(event("partition", Clients, "shape: isolate")),
		rapid.Map(rapid.SampledFrom([]string{"a", "b", "c"}), func(zone string) string { return event("zone_outage", Zone(zone)) }),
	}
	events := append(lasting, instant...)
	return rapid.Custom(func(t *rapid.T) Step {
		kind := rapid.IntRange(0, len(events)-1).Draw(t, "kind")
		s := Step{Event: events[kind].Draw(t, "event")}
		s.After = time.Duration(rapid.IntRange(0, afterMillisMax).Draw(t, "after")) * time.Millisecond
		if kind < len(lasting) {
			s.For = time.Duration(rapid.IntRange(1, faultSecondsMax).Draw(t, "for")) * time.Second
		}
		return s
	})
}
