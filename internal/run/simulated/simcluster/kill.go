package simcluster

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Kill ends a process at once.
func (c *Cluster) Kill(h netsim.HostID) {
	c.abandonRequests(h)
	c.World.Kill(h)
}

// CutPower takes a machine's power.
func (c *Cluster) CutPower(h netsim.HostID) {
	c.abandonRequests(h)
	c.World.PowerLoss(h)
}

// Abandon kills a client for a failover, and returns how many records its producer held. They count as errors, because the
// application had handed them over.
func (c *Cluster) Abandon(h netsim.HostID) (records int64) {
	if p := client.ProducerOf(c.World.Machine(h)); p != nil && c.Hosts[h].Role == RoleProducer {
		for _, b := range p.Undecided() {
			records += c.History.Abandoned(c.Observer.datedBatchOf(b), b.Attempts > 0)
		}
	}
	c.Kill(h)
	return records
}

// halted follows the exit of a process. Only a consumer that has closed first leaves no request open.
func (c *Cluster) halted(h netsim.HostID) {
	if consumer := client.ConsumerOf(c.World.Machine(h)); consumer == nil || !consumer.Closed() {
		c.abandonRequests(h)
	} else {
		c.abandonWork(h)
	}
}

// abandonRequests records that a client will never see the responses to its requests, so that their outcome is unknown.
func (c *Cluster) abandonRequests(h netsim.HostID) {
	if p := client.ProducerOf(c.World.Machine(h)); p != nil {
		for _, b := range p.Undecided() {
			c.History.Orphaned(c.Observer.datedBatchOf(b), b.Attempts > 0)
		}
	}
	if c.Hosts[h].Role == RoleProducer && slices.Contains(c.DownForGood, h) {
		c.History.ProducerKilled(c.Hosts[h].Number)
	}
	if c.Hosts[h].Role == RoleMirror {
		c.Joint.Mirrors[c.Hosts[h].Entry].abandonRequests()
	}
	if c.Hosts[h].Role == RoleConsumer {
		c.abandonWork(h)
		c.killConsumer(c.Hosts[h].Number)
	}
}

func (c *Cluster) killConsumer(reader int32) {
	o := c.Observer
	if process := c.Consumer(reader); process != nil { // otherwise it had crashed, and was about to restart
		for _, m := range process.Undecided() {
			o.Committed(&m, false, 0)
		}
		for _, a := range process.UndecidedAcknowledgements() {
			o.Acknowledged(&a, kerr.NetworkException.Code)
		}
		o.keptAfterKill[reader] = o.keptUntil(reader)
		c.History.ReaderKilled(reader)
	}
	g := c.History.GroupOf(reader)
	mayRun := func(member int32) bool {
		return !slices.Contains(c.DownForGood, c.Consumers[member]) && !c.Hosts[c.Consumers[member]].Spare
	}
	if slices.Contains(c.DownForGood, c.Consumers[reader]) && !slices.ContainsFunc(g.Members, mayRun) {
		c.History.GroupKilled(g)
	}
}
