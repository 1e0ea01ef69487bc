package sim

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/netsim"
)

// ApplyToDisk is [disk.Disk.Apply] for a host's disk, whose flusher may then have new work.
func (w *World) ApplyToDisk(h netsim.HostID, op *edge.DiskOp) edge.DiskResult {
	x := &w.hosts[h]
	defer w.diskMoved(x)
	return x.disk.Apply(w.Now(), op)
}
