package kafkatest

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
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
	event   *live.Event
}

// Heal ends the fault. A broker that was down starts again, which takes some seconds; see [Cluster.WaitHealthy].
// Healing a fault that is over does nothing, and one that still waits for its moment will never begin.
func (f *Fault) Heal() { f.event.Heal() }

// Wait waits until a fault with "when" has begun, or a [Failure] has failed its first request. The test fails if that
// takes longer than the [Settle] time.
func (f *Fault) Wait() {
	c := f.cluster
	c.t.Helper()
	c.must(f.event.Wait(context.Background(), cmp.Or(c.expect.Settle, live.DefaultSettle)))
}

// Hits returns how many requests a [Failure] has failed, or the fault of a [Dependency] has met.
// For another fault it is 1 once that has begun.
func (f *Fault) Hits() int { return f.event.Status().Hits }

// Heal ends all faults and failures.
func (c *Cluster) Heal() { c.live.Heal() }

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

// PowerLoss switches machines off. What they have not synced is lost, and their peers get no reset. A cluster from a
// scenario file loses only a random part of that data, unless the file sets cluster.disks.lose_unsynced.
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
	return c.Inject(event("disk", t, "lose: true"))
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
// exist at this moment. The verbs add_brokers, expel, poison_pill, refuse_write, reset_offsets and restore_backup are not available.
//
// With "when" the event waits for a moment of the clients' work, and that request or response waits for the event:
//
//	c.Inject("{when: after_produce, fault: kill, target: {leader_of: orders/0}}")
//
// The moments are before_produce, after_produce, before_commit, after_commit and after_fetch. If the moment never comes,
// or a fault has no effect, the test fails as inconclusive.
func (c *Cluster) Inject(event string) *Fault {
	c.t.Helper()
	e, err := c.live.Inject(event)
	c.must(err)
	return &Fault{c, e}
}

// hostNames resolves a target to a YAML list for the key "between".
func (c *Cluster) hostNames(t Target) string {
	c.t.Helper()
	names, err := c.live.Hosts(string(t))
	c.must(err)
	return "[" + strings.Join(names, ", ") + "]"
}

// A Failure makes chosen requests of the test's clients fail with a chosen error.
type Failure struct {
	// API and Error are names of Kafka's protocol, such as "Produce" and "NOT_ENOUGH_REPLICAS", or their numbers.
	API, Error string

	// Each of these that is set narrows the choice. The other topics and partitions of a request succeed.
	Topic      string
	Partitions []int32
	Group      string
	ClientID   string
	Broker     int32

	// Skip is how many matching requests succeed first.
	Skip int
	// Times is how many fail. The default is one; see also [UntilHealed].
	Times int
	// Applied lets the broker apply the request, and replaces only its response, as when a stored batch times out.
	Applied bool
}

// UntilHealed is the Times of a [Failure] without a limit.
const UntilHealed = live.UntilHealed

// Fail makes the next matching requests fail. If none ever matches, the test fails as inconclusive.
//
//	c.Fail(kafkatest.Failure{API: "OffsetCommit", Group: "billing", Error: "REBALANCE_IN_PROGRESS", Times: 2})
func (c *Cluster) Fail(f Failure) *Fault {
	c.t.Helper()
	e, err := c.live.Fail(live.Failure(f))
	c.must(err)
	return &Fault{c, e}
}
