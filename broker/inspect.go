package broker

import (
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/group"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/txn"
	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/share"
	"github.com/windtunnel/windtunnel/clock"
)

// ID returns the node's id.
func (n *Node) ID() int32 { return n.cfg.NodeID }

// Image returns the metadata that the broker acts upon.
func (n *Node) Image() *meta.Image { return n.image }

// Controller returns the controller, or nil on a node that is none. It is for
// those who look at a node from outside; they change nothing.
func (n *Node) Controller() *controller.Controller { return n.controller }

// Partitions returns the replicas, or nil on a node that is no broker.
func (n *Node) Partitions() *partition.Manager { return n.partitions }

// Logs returns the logs, or nil on a node that is no broker.
func (n *Node) Logs() *log.Manager { return n.logs }

// Groups returns the group coordinators, or nil on a node that is no broker.
func (n *Node) Groups() *group.Manager { return n.groups }

// Shares returns what serves share groups, or nil on a node that is no broker.
func (n *Node) Shares() *share.Manager { return n.shares }

// Transactions returns the transaction coordinator, or nil on a node that is no broker.
func (n *Node) Transactions() *txn.Manager { return n.txns }

// Requests returns the inbound connections and their requests.
func (n *Node) Requests() *conn.Table { return n.conns }

// State returns where a broker stands with the controller.
func (n *Node) State() lifecycle.State {
	if n.lifecycle == nil {
		return lifecycle.NotRunning
	}
	return n.lifecycle.State()
}

// Deadline returns when the node next wants to be woken.
func (n *Node) Deadline() clock.Instant { return n.timers.Next() }
