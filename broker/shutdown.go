package broker

import (
	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// shutdown begins the orderly end of a node: brokers hand over what they lead first.
func (n *Node) shutdown(c *step.Context) {
	if n.stopping {
		return
	}
	n.stopping = true
	if n.lifecycle != nil && n.cfg.Broker.ControlledShutdownEnable {
		n.lifecycle.Shutdown(c)
	}
}

// shutdownProgress ends the process once the leaders have moved away, then the quorum's
// too, and the logs are flushed. A controller that went first, as others do at the same
// time, would leave nobody who is active for long enough to let a broker go.
func (n *Node) shutdownProgress(c *step.Context) {
	if n.lifecycle != nil && n.cfg.Broker.ControlledShutdownEnable && n.lifecycle.State() != lifecycle.ShuttingDown {
		return
	}
	if n.controller != nil && !n.handedOver {
		n.handedOver = true
		n.controller.HandOver(c)
		n.settle(c)
	}
	if n.controller != nil && n.controller.HandingOver() {
		return
	}
	if n.logs == nil {
		c.Out.Stopped = true
		return
	}
	if n.started {
		if !n.stopTimeIsOver(c) {
			return
		}
		n.closeLogs(c)
	}
	if !n.started || n.logs.Stopped() {
		n.conns.DropAll(c)
		c.Out.Stopped = true
	}
}

// closeLogs begins the last step of a shutdown. Apache Kafka has closed its connections by then, so a record that it has appended
// gets no response, and a retry can duplicate the record. Without such a record no client can tell the order of the two steps.
func (n *Node) closeLogs(c *step.Context) {
	if n.cfg.Broker.Behavior.IsKafka() && n.partitions.HasWaitingProduce() {
		n.conns.DropAll(c)
	}
	n.logs.Shutdown(c)
}

// stopTimeIsOver starts the scenario's stop time at its first call.
func (n *Node) stopTimeIsOver(c *step.Context) bool {
	if n.closesAt == 0 && c.Conditions != nil && c.Conditions.StopTime() > 0 {
		n.closesAt = c.Now.Add(c.Conditions.StopTime())
		c.Timers.Set(timer.ID{Owner: step.OwnerNode}, n.closesAt)
	}
	return c.Now >= n.closesAt
}
