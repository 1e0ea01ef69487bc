package simcluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/run/simulated/preload"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// preload puts the history of the scenario's topics on the disks of a world that has not begun.
func (c *Cluster) preload(cfg *sim.Config) error {
	logs := preload.New(c.Plan, cfg.Seed, startOfTime)
	cluster := preload.Cluster{Config: *cfg, Brokers: c.Brokers, Topics: c.adminConfig(client.Identity{})}
	for cluster.Admin = 0; c.Hosts[cluster.Admin].Role != RoleAdmin; {
		cluster.Admin++
	}
	cluster.Bootstrap = c.bootstrap(&c.Hosts[cluster.Admin])
	if b := &c.Plan.Brokers.Settings; !b.ControlledShutdownEnable {
		cluster.FencingTime = 2 * time.Duration(b.SessionTimeoutMillis) * time.Millisecond
	}
	if err := logs.Install(c.World, &cluster); err != nil {
		return fmt.Errorf("%s: cannot preload the topics' history: %w", c.Plan.File, err)
	}
	c.predictor.preloaded = logs
	for t := range c.Plan.Topics {
		for p := range int(c.Plan.Topics[t].Partitions) {
			if at := history.At(t, p); logs.Of(at.Topic, at.Index) != nil {
				c.History.Preload(at, logs.Of(at.Topic, at.Index).Records)
			}
		}
	}
	return nil
}

// setInitialCommits follows preload.
func (c *Cluster) setInitialCommits() {
	for _, entry := range c.Plan.Workload.Consumers {
		if entry.Committed && !entry.Share {
			c.commitEnds(&entry)
		}
	}
	for _, entry := range c.Plan.Workload.Consumers {
		for _, lag := range entry.Lag {
			c.History.BeginBehind(entry.Group, history.At(c.Plan.TopicIndex(lag.Topic), int(lag.Partition)), lag.Records)
		}
	}
}

func (c *Cluster) commitEnds(entry *spec.Consumer) {
	for _, name := range entry.Topics {
		t := c.Plan.TopicIndex(name)
		for p := range int(c.Plan.Topics[t].Partitions) {
			c.History.BeginBehind(entry.Group, history.At(t, p), 0)
		}
	}
}

// launchAfterBalancing is when the producers of a cluster with history start. Earlier, they would keep the leaders from before the
// balancing. Their first batches would then be retried out of order, which Kafka punishes in a log that is not empty (KAFKA-14359).
const launchAfterBalancing = history.Origin - clock.Instant(time.Second)

// leaderBalancer gives partitions back to their preferred leaders before the scenario begins. A cluster with history
// boots as after a full stop, when the first broker that is back leads everything.
type leaderBalancer struct {
	cluster *Cluster
	next    clock.Instant
}

const balanceEvery = 500 * time.Millisecond

// Next implements sim.Timeline.
func (b *leaderBalancer) Next() clock.Instant { return b.next }

// Act implements sim.Timeline.
func (b *leaderBalancer) Act(now clock.Instant, _ *sim.World) {
	if b.next = now.Add(balanceEvery); b.next >= history.Origin {
		b.next = clock.Never
	}
	for t := range b.cluster.Plan.Topics {
		if b.cluster.History.Topics[t].Exists() {
			b.balance(b.cluster.Plan.Topics[t].Name)
		}
	}
	b.balance(remotelog.Topic)
}

func (b *leaderBalancer) balance(name string) {
	topic := b.cluster.Image().Topic(name)
	if topic == nil {
		return
	}
	var moves []int32
	for p, r := range topic.Partitions {
		if r.Leader != r.Replicas[0] && len(r.ISR) == len(r.Replicas) && slices.Contains(r.ISR, r.Leader) {
			moves = append(moves, int32(p))
		}
	}
	if len(moves) > 0 {
		b.cluster.Operate(client.Operation{Kind: client.ElectPreferred, Topic: name, Partitions: moves})
	}
}

// historyExpired reports whether all records below an offset are history that is older than the retention.
func (p *predictor) historyExpired(at lin.Partition, offset int64) bool {
	x := &p.retention[at.Topic]
	if offset > p.history.Partition(at).Preloaded.End || !x.deletes || x.age < 0 {
		return false
	}
	now := int64(startOfTime) + time.Duration(p.history.Now()).Milliseconds()
	return now-p.preloaded.Of(at.Topic, at.Index).Timestamp(offset-1) >= x.age.Milliseconds()
}

// historyEnd is where the history ends in a leader's log: it is all of leader epoch 0.
func historyEnd(r *partition.Partition, was history.Preloaded) int64 {
	if _, has := r.Log().EpochStart(0); !has { // it is deleted, or lost altogether
		return min(r.StartOffset(), was.Records)
	}
	_, end := r.Log().EndOffsetForEpoch(0)
	return min(end, was.Records)
}
