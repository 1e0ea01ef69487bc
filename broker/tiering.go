package broker

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

func (n *Node) store(c *step.Context, r *edge.StoreResult) {
	switch r.Token.Owner {
	case step.OwnerLog:
		n.logs.Store(c, r)
	case step.OwnerFetcher:
		n.partitions.Store(c, r)
	case step.OwnerTiering:
		n.tiering.Store(c, r)
	case step.OwnerCatalogs:
		n.tiering.Coordinator.Store(c, r)
	}
}

// ProposeStoreID offers the controller an id for the cluster's object store. It is called between two steps.
func (n *Node) ProposeStoreID(id string) { n.lifecycle.ProposeStoreID(id) }

// RemoteCatalog returns the committed list of a partition's remote segments, for the simulator's invariants.
// coordinates is false unless this broker has loaded the partition of __remote_log_metadata that holds the list.
func (n *Node) RemoteCatalog(p remotelog.PartitionID) (segments remotelog.Catalog, coordinates bool) {
	if n.tiering == nil {
		return nil, false
	}
	return n.tiering.Coordinator.Catalog(p)
}

// UploadState says what the next upload of a tiered leader waits for, for the simulator's causes.
func (n *Node) UploadState(p *partition.Partition) remotelog.UploadState {
	if n.tiering == nil {
		return remotelog.UploadIdle
	}
	return n.tiering.UploadState(p.Log().Number())
}
