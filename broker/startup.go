package broker

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/step"
)

// A broker with our behavior recovers its logs and then registers, so that it is back as
// soon as both are done. Apache Kafka registers, catches up with the metadata, recovers its
// logs and then asks to be unfenced, each after the other.

// The bounds of the uptime that is drawn for Config.LongRunning. Any span that is much
// longer than the periods of the tasks makes their phases uniform.
const (
	uptimeMin  = 24 * time.Hour
	uptimeSpan = 30 * 24 * time.Hour
)

func (n *Node) followsKafka() bool { return n.cfg.Broker.Behavior.IsKafka() }

func (n *Node) boot(c *step.Context) {
	if n.followsKafka() {
		c.Schedule = step.Schedule{FixedRate: true, Boot: c.Now}
		if n.cfg.LongRunning {
			c.Schedule.Uptime = uptimeMin + time.Duration(c.Random.Int64N(int64(uptimeSpan)))
		}
	}
	if n.controller != nil {
		n.controller.Boot(c)
	}
	if n.logs == nil {
		return
	}
	if n.followsKafka() {
		n.logs.Open(c)
	} else {
		n.logs.Boot(c)
	}
	n.metadata.start(c)
}

// advanceStartup takes the next step of a broker's start, and reports whether there was one.
func (n *Node) advanceStartup(c *step.Context) bool {
	switch {
	case n.logs.Ready():
		n.start(c)
	case n.logs.AwaitsRecovery() && n.lifecycle.State() == lifecycle.NotRunning:
		n.register(c)
	case n.logs.AwaitsRecovery() && n.lifecycle.State() == lifecycle.Recovery:
		n.logs.Recover(c)
	default:
		return false
	}
	return true
}

func (n *Node) register(c *step.Context) {
	previous := int64(-1)
	if n.logs.CleanShutdown() {
		previous = n.logs.PreviousBrokerEpoch()
	}
	n.announceDirectories(c)
	n.lifecycle.Start(c, previous)
}

// start is what a broker does once its logs are recovered: it takes up the replicas that the
// metadata gives it, and gets itself unfenced.
func (n *Node) start(c *step.Context) {
	n.started = true
	n.partitions.Start(c)
	if !n.followsKafka() {
		n.register(c)
		n.releaseRegistration(c)
	}
	n.applyImage(c, n.metadata.image())
	n.lifecycle.LogsRecovered(c)
}

// metadataChanged handles a newer image.
func (n *Node) metadataChanged(c *step.Context) {
	if !n.started && n.followsKafka() {
		n.lifecycle.SetMetadataOffset(c, n.metadata.image().Offset) // it catches up before it recovers
	}
	n.applyImage(c, n.metadata.image())
}
