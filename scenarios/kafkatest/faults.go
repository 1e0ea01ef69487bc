package kafkatest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/yamltree"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/simcluster"
	"github.com/windtunnel/windtunnel/scenarios/internal/simfault"
	"github.com/windtunnel/windtunnel/scenarios/internal/spec"
)

// A Target is what a fault hits, written as in a scenario's timeline. It is resolved when the fault begins.
type Target string

// Targets without a parameter.
const (
	ActiveController Target = "active_controller"
	AllBrokers       Target = "brokers"
	AllNodes         Target = "all" // brokers and controllers
	// Clients are all of the test's clients. They are in a zone of their own, and only network faults can hit them.
	Clients Target = "{zone: " + simcluster.ExternalZone + "}"
)

// Broker is the broker with an id.
func Broker(id int32) Target { return Target(fmt.Sprintf("{node: broker-%d}", id)) }

// Zone is the brokers and the controller of zone "a", "b" or "c".
func Zone(name string) Target { return Target(fmt.Sprintf("{zone: %s}", yamltree.Quote(name))) }

// LeaderOf is the leader of a partition.
func LeaderOf(topic string, partition int32) Target {
	return Target(fmt.Sprintf("{leader_of: %s/%d}", topic, partition))
}

// FollowerOf is the first in-sync follower of a partition.
func FollowerOf(topic string, partition int32) Target {
	return Target(fmt.Sprintf("{follower_of: %s/%d}", topic, partition))
}

// CoordinatorOf is the coordinator of a group. There is none before the first group has been used.
func CoordinatorOf(group string) Target {
	return Target(fmt.Sprintf("{coordinator_of: %s}", yamltree.Quote(group)))
}

// A Fault lasts until it is healed.
type Fault struct {
	cluster *Cluster
	fault   *simfault.Fault
}

// Heal ends the fault. A broker that was down starts again, which takes some seconds; see [Cluster.WaitHealthy].
// Healing a fault that is over does nothing.
func (f *Fault) Heal() {
	f.cluster.lock()
	defer f.cluster.unlock()
	f.cluster.faults.Heal(f.fault)
}

// Heal ends all faults.
func (c *Cluster) Heal() {
	c.lock()
	defer c.unlock()
	c.healAll()
}

func (c *Cluster) healAll() {
	for _, f := range c.faults.Begun {
		c.faults.Heal(f)
	}
}

// Kill ends processes at once, as SIGKILL does. What they have written survives in the page cache.
func (c *Cluster) Kill(t Target) *Fault {
	c.t.Helper()
	return c.Inject(event("kill", t))
}

// KillLeader is short for Kill(LeaderOf(topic, partition)).
func (c *Cluster) KillLeader(topic string, partition int32) *Fault {
	c.t.Helper()
	return c.Kill(LeaderOf(topic, partition))
}

// PowerLoss switches machines off. What they have not synced is lost, and their peers get no reset.
func (c *Cluster) PowerLoss(t Target) *Fault {
	c.t.Helper()
	return c.Inject(event("power_loss", t))
}

// ZoneOutage switches off the machines of zone "a", "b" or "c".
func (c *Cluster) ZoneOutage(zone string) *Fault {
	c.t.Helper()
	return c.Inject(event("zone_outage", Zone(zone)))
}

// Pause stops processes, as SIGSTOP or a long garbage collection does. Their connections stay open.
func (c *Cluster) Pause(t Target) *Fault {
	c.t.Helper()
	return c.Inject(event("pause", t))
}

// Isolate drops all packets between the target and everything else.
func (c *Cluster) Isolate(t Target) *Fault {
	c.t.Helper()
	return c.Inject(event("partition", t, "shape: isolate"))
}

// Partition drops all packets between two targets.
func (c *Cluster) Partition(a, b Target) *Fault {
	c.t.Helper()
	return c.Inject(fmt.Sprintf("{fault: partition, between: [%s, %s]}", c.hostNames(a), c.hostNames(b)))
}

// SlowLink delays all packets between two targets, in each direction.
func (c *Cluster) SlowLink(a, b Target, latency time.Duration) *Fault {
	c.t.Helper()
	return c.Inject(fmt.Sprintf("{fault: link, between: [%s, %s], latency: %s}", c.hostNames(a), c.hostNames(b), duration(latency)))
}

// DropResponses drops the packets that brokers send to the [Clients]. Requests still arrive until TCP stalls, so a
// client that retries a produce without idempotence stores it twice.
func (c *Cluster) DropResponses() *Fault {
	c.t.Helper()
	return c.Inject(event("partition", Clients, "shape: isolate", "direction: to"))
}

// SlowDisk delays each operation of the target's disks.
func (c *Cluster) SlowDisk(t Target, latency time.Duration) *Fault {
	c.t.Helper()
	return c.Inject(event("disk", t, "latency: "+duration(latency)))
}

// LoseDisk kills nodes and replaces their disks with empty ones.
func (c *Cluster) LoseDisk(t Target) *Fault {
	c.t.Helper()
	killed := c.Kill(t)
	c.lock()
	defer c.unlock()
	lose := scenarios.Event{Fault: "disk", Lose: true, Target: scenarios.Target{Kind: scenarios.TargetNodes}}
	for _, h := range killed.fault.Hosts {
		lose.Target.Nodes = append(lose.Target.Nodes, c.sim.Hosts[h].Name)
	}
	_, err := c.faults.Inject(new(plan.NewEvent(lose)))
	c.must(err)
	return killed
}

// ResetConnections resets every connection of the target once.
func (c *Cluster) ResetConnections(t Target) {
	c.t.Helper()
	c.Inject(event("reset_connections", t))
}

// Restart shuts nodes down cleanly and starts them again. Like the other actions of an operator it returns at once,
// and [Cluster.WaitHealthy] waits for its end.
func (c *Cluster) Restart(t Target) {
	c.t.Helper()
	c.Inject(fmt.Sprintf("{operator: restart, target: %s}", t))
}

// RollingRestart restarts the brokers one by one, each once all replicas are in sync again.
func (c *Cluster) RollingRestart() {
	c.t.Helper()
	c.Inject("{operator: rolling_restart}")
}

// MoveLeader makes another replica the leader of a partition, without a failure.
func (c *Cluster) MoveLeader(topic string, partition int32, to Target) {
	c.t.Helper()
	c.Inject(fmt.Sprintf("{operator: move_leader, partition: %s/%d, to: %s}", topic, partition, to))
}

func event(fault string, t Target, options ...string) string {
	return "{" + strings.Join(append([]string{"fault: " + fault, "target: " + string(t)}, options...), ", ") + "}"
}

func duration(d time.Duration) string { return strconv.FormatInt(d.Microseconds(), 10) + "us" }

// Inject begins any fault or operator's action of a scenario's timeline, written without "at":
//
//	c.Inject("{fault: disk, target: {node: broker-2}, full: true}")
//	c.Inject("{operator: add_partitions, topic: orders, partitions: 6}")
//
// A fault without "for" lasts until it is healed. The test fails if the event is invalid, or if its target does not
// exist at this moment. The verbs add_brokers, poison_pill, reset_offsets and restore_backup are not available.
func (c *Cluster) Inject(event string) *Fault {
	c.t.Helper()
	c.lock()
	defer c.unlock()
	e, err := c.parseEvent(event)
	c.must(err)
	f, err := c.faults.Inject(e)
	c.must(err)
	return &Fault{c, f}
}

// hostNames resolves a target to a YAML list for the key "between".
func (c *Cluster) hostNames(t Target) string {
	c.t.Helper()
	c.lock()
	defer c.unlock()
	e, err := c.parseEvent(event("reset_connections", t))
	c.must(err)
	var names []string
	for _, h := range c.faults.Resolve(&e.Target) {
		names = append(names, c.sim.Hosts[h].Name) // the clients' host has the name of their zone
	}
	if len(names) == 0 {
		c.must(fmt.Errorf("the target %s does not exist at this moment", t))
	}
	return "[" + strings.Join(names, ", ") + "]"
}

// eventOutline is what must be known of an event before the loader sees it.
type eventOutline struct {
	Fault, Operator, For string
	Lose                 bool
	Target, From, To     groupTarget
	Quota                struct{ Client string }
}

// groupTarget is the group of a coordinator_of; "" for other targets.
type groupTarget string

func (g *groupTarget) UnmarshalYAML(text []byte) error {
	var t struct {
		Group string `yaml:"coordinator_of"`
	}
	if yaml.Unmarshal(text, &t) == nil {
		*g = groupTarget(t.Group)
	}
	return nil
}

// parseEvent validates an event against the cluster as it is now.
func (c *Cluster) parseEvent(text string) (*plan.Event, error) {
	if c.phase != serving {
		return nil, errors.New("no fault can be injected after Check, or after the end of the test")
	}
	var o eventOutline
	_ = yaml.Unmarshal([]byte(text), &o) // the loader reports what is malformed
	switch v := spec.FindVerb(cmp.Or(o.Fault, o.Operator)); {
	case v.NotLive != "":
		return nil, fmt.Errorf("%s is not available here: %s", v.Name, v.NotLive)
	case o.Lose:
		return nil, errors.New("to replace a disk, call LoseDisk")
	case v.Operator && v.NeedsEnd() && o.For == "":
		return nil, fmt.Errorf(`%s cannot be healed: give it the key "for"`, v.Name)
	}
	c.sim.Scenario.Topics = c.currentTopics()
	s := *c.declared
	s.Topics, s.Workload.Consumers = c.sim.Scenario.Topics, slices.Clone(s.Workload.Consumers)
	for _, group := range []groupTarget{o.Target, o.From, o.To} {
		if member := s.Workload.Consumers[0]; group != "" { // any group may exist
			member.Group = string(group)
			s.Workload.Consumers = append(s.Workload.Consumers, member)
		}
	}
	if id := o.Quota.Client; id != "" { // and any client.id
		s.Workload.Producers = slices.Clone(s.Workload.Producers)
		s.Workload.Producers[0].Name, s.Workload.Consumers[0].Name = id, id
	}
	e, err := s.EventNow([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", text, withoutPosition(err))
	}
	return new(plan.NewEvent(*e)), nil
}

// currentTopics describes the topics that exist now, whoever has created them, without Kafka's internal ones.
func (c *Cluster) currentTopics() (topics []scenarios.Topic) {
	image := c.sim.Image()
	for _, t := range image.Topics {
		if strings.HasPrefix(t.Name, "__") {
			continue
		}
		overrides := image.TopicConfig(t.Name)
		settings, _ := config.ParseTopic(overrides, c.declared.Cluster.Brokers.Settings.TopicDefaults) // the controller has accepted them
		topics = append(topics, scenarios.Topic{
			Name: t.Name, Partitions: int64(len(t.Partitions)), ReplicationFactor: int64(len(t.Partitions[0].Replicas)), Config: overrides, Settings: settings,
		})
	}
	return topics
}
