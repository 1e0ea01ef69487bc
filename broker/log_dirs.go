package broker

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// directoryFailed makes the broker go on without a log directory.
func (n *Node) directoryFailed(c *step.Context) {
	if n.image.Offset >= 0 {
		n.partitions.DirectoryFailed(c)
		n.followReplicas(c, n.image)
	}
	n.announceDirectories(c)
}

// followReplicas lets everything that works on replicas see which ones the broker has and leads now.
func (n *Node) followReplicas(c *step.Context, old *meta.Image) {
	n.groups.Apply(c, old, n.image)
	n.shares.Apply(c, n.image)
	n.txns.Apply(c, n.image)
	n.shareState.Apply(c, n.image)
	if n.tiering != nil {
		n.tiering.Apply(c, n.image)
	}
}

// announceDirectories gives the lifecycle the directories for the registration and the heartbeats.
func (n *Node) announceDirectories(c *step.Context) {
	if len(n.logs.Dirs()) == 1 {
		return
	}
	var dirs lifecycle.Directories
	for _, d := range n.logs.Dirs() {
		if !d.IsOffline() {
			dirs.Online = append(dirs.Online, d.ID())
			continue
		}
		if d.ID() != (meta.DirectoryID{}) {
			dirs.Offline = append(dirs.Offline, d.ID())
		}
		if _, isArmed := c.Timers.Pending(failureTimer(d.Volume())); !isArmed {
			n.awaitFailureRecord(c, d.Volume())
		}
	}
	n.lifecycle.SetDirectories(c, dirs)
}

func failureTimer(volume int) timer.ID { return timer.ID{Owner: step.OwnerLogDirs, A: uint32(volume)} }

func (n *Node) awaitFailureRecord(c *step.Context, volume int) {
	c.Timers.Set(failureTimer(volume), c.Now.Add(clock.Span(n.cfg.Broker.LogDirs.FailureTimeoutMillis, time.Millisecond)))
}

// checkFailureRecorded halts a broker whose controller does not know of a failed directory. The replicas there would keep their
// leadership for ever, and only the end of the broker's session takes it away (KAFKA-15649).
func (n *Node) checkFailureRecorded(c *step.Context, volume int) {
	d, self := n.logs.Dirs()[volume], n.metadata.image().Broker(n.cfg.NodeID)
	switch {
	case self == nil || self.Epoch != n.epoch: // it has not registered, so it leads nothing
		n.awaitFailureRecord(c, volume)
	case self.Directories == nil:
		c.Halt("log directory %s has failed, and the controllers are of a release that knows no log directories: upgrade them", d.Name())
	case slices.Contains(self.Directories, d.ID()):
		c.Halt("log directory %s has failed, and the controllers have not recorded that within log.dir.failure.timeout.ms (%d)",
			d.Name(), n.cfg.Broker.LogDirs.FailureTimeoutMillis)
	}
}
