package simcluster

import (
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/client"
	"github.com/windtunnel/windtunnel/sim/disk"
	"github.com/windtunnel/windtunnel/sim/invariant"
)

// compareBytesMax bounds how much of the replicas' segments is compared at the
// end of a run, byte by byte.
const compareBytesMax = 32 << 20

// NewInvariants returns a checker of the invariants that hold inside the cluster.
func (c *Cluster) NewInvariants() *invariant.Checker {
	s := c.Plan
	cfg := invariant.Config{
		SweepEvery: uint64(s.Checks.SweepEvery), Events: c.History.Event,
		FlushBeforeAck:  s.Disks.Flush.Mode == spec.FlushBeforeAck,
		ProducersExpire: s.ProducersExpire(), AdvancesUnderMinISR: s.EverFollowsKafkaBefore("3.7"),
		LastMayLead: s.LeastLevel(config.EligibleLeaderReplicasVersion) == 0,
		MinInsyncReplicas: func(topic string) int {
			if n, ok := c.minISR[topic]; ok {
				return n
			}
			return int(s.Brokers.Settings.TopicDefaults.MinInsyncReplicas)
		},
		Compacted: func(topic string) bool {
			i, known := c.indexOf[topic]
			return isCompactedInternal(topic) || known && s.Topics[i].Compacted()
		},
		Resurrects: func(topic string) bool {
			return !isCompactedInternal(topic) && !c.History.Guarantees.MadeOf(guarantee.ClaimNoResurrectedKeys, topic)
		},
		UncleanElection: func(topic string) bool {
			if i, known := c.indexOf[topic]; known {
				return s.UncleanElection(&s.Topics[i])
			}
			return s.InternalUncleanElection()
		},
		Images: c.observeBroker,
		Leads:  c.observeLeader,
	}
	if s.HasObjectStore() && c.SeesReplicas() {
		cfg.Store = func() invariant.Objects { return c.Store() }
	}
	for i, h := range c.Hosts {
		if h.Role.IsNode() && c.SeesReplicas() {
			cfg.Nodes = append(cfg.Nodes, invariant.Node{
				Host: netsim.HostID(i), Name: h.Name, ID: h.NodeID, Controller: h.Role == RoleController,
			})
		}
	}
	return invariant.New(cfg, c.Node)
}

func (c *Cluster) observeLeader(p *partition.Partition) {
	if skipped := c.predictor.leads(p); skipped >= 0 && p.Log().Config().Tiering.Enabled {
		c.Invariants.SkippedRemote(p, skipped)
	}
}

// Violations implements verdict.Inside.
func (c *Cluster) Violations() verdict.Violations {
	c.Invariants.Sweep()
	c.Invariants.CompareContents(c.World.Disk, compareBytesMax)
	c.Invariants.CompareFiles(c.World.Disk)
	c.Invariants.CompareStore(compareBytesMax)
	out := verdict.Violations{Total: int(c.Invariants.Total()), Checked: c.Invariants.Checks() > 0}
	for _, v := range c.Invariants.Violations() {
		a := reports.Finding{Kind: "invariant: " + v.Invariant, Offset: -1, Text: v.Text, AtSeconds: history.Seconds(v.Time), Event: v.Event}
		if v.Topic != "" {
			a.Partition = history.PartitionName(v.Topic, v.Partition)
		}
		out.List = append(out.List, a)
	}
	return out
}

// Election implements verdict.Inside.
func (c *Cluster) Election(p lin.Partition, before clock.Instant) (verdict.Election, bool) {
	e := c.predictor.ledBy(p, before)
	if e == nil {
		return verdict.Election{}, false
	}
	return verdict.Election{Leader: e.leader, Epoch: e.epoch, LogEnd: e.begin, At: e.at}, true
}

// PredictedLoss implements verdict.Inside.
func (c *Cluster) PredictedLoss(p lin.Partition) int64 { return c.predictor.of(p).lost() }

// MissingData implements verdict.Inside.
func (c *Cluster) MissingData() (m verdict.Missing) {
	m.Records, m.Bytes, m.Window = c.predictor.missing()
	return m
}

// InvariantName is the invariants' name for a partition.
func (c *Cluster) InvariantName(p lin.Partition) invariant.Partition {
	t := &c.History.Topics[p.Topic]
	return invariant.Partition{Topic: t.Name, ID: t.ID, Index: p.Index}
}

// offsetOf finds the base offset of a committed batch whose acknowledgement had none, because it was a duplicate of
// one appended long ago. The client cannot know it, but the predictor must. It searches the disk of the broker that
// responded, and returns -1 if the batch is gone or has new sequence numbers by now.
func (c *Cluster) offsetOf(b *client.Batch) int64 {
	host, ok := c.Broker(b.Leader)
	if !ok || b.ProducerID < 0 {
		return -1
	}
	d := c.World.Disk(host)
	directory := history.PartitionName(c.History.Topics[b.Topic].Name, b.Partition) + "/"
	offset := int64(-1)
	d.Walk(func(f disk.FileInfo) {
		if _, name := edge.SplitVolume(f.Path); !strings.HasPrefix(name, directory) || !strings.HasSuffix(f.Path, ".log") {
			return
		}
		data, _ := d.Contents(f.Path)
		for {
			stored, rest, err := record.Next(data)
			if err != nil {
				return // the end, or a write in progress
			}
			if stored.ProducerID() == b.ProducerID && stored.ProducerEpoch() == b.Epoch && stored.BaseSequence() == b.Sequence && stored.Count() == b.Count {
				offset = stored.BaseOffset()
			}
			data = rest
		}
	})
	return offset
}

func isCompactedInternal(topic string) bool {
	return topic == offsetsTopic || topic == meta.RemoteLogTopic || mark.If(topic == meta.TransactionsTopic, "compacted-transaction-log")
}
