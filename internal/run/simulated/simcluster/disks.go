package simcluster

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

// LogDirs returns the log.dirs of a broker with several disks, one on each; else nil.
func (h *Host) LogDirs() (dirs []string) {
	if h.Role != RoleBroker || h.machine.Disks.Count < 2 {
		return nil
	}
	for disk := range h.machine.Disks.Count {
		dirs = append(dirs, spec.LogDirOf(disk))
	}
	return dirs
}

// DiskFailure is a log directory that has gone offline while its broker went on.
type DiskFailure struct {
	Disk int
	At   clock.Instant
	Err  edge.DiskError
	// IsOffline is set if the broker has not restarted since.
	IsOffline bool
}

// diskHistory keeps the failures of a broker's log directories across its processes.
type diskHistory struct {
	earlier []DiskFailure
	dirs    []*log.Dir // of the newest process
}

// diskFailuresMax bounds the failures that are kept of one broker.
const diskFailuresMax = 256

func (c *Cluster) watchDisks(h *Host, n *broker.Node) {
	if h.LogDirs() == nil {
		return
	}
	id, _ := c.World.Host(h.Name)
	all := c.DiskFailures(id)
	for i := range all {
		all[i].IsOffline = false
	}
	c.Hosts[id].disks = diskHistory{earlier: all[max(0, len(all)-diskFailuresMax):], dirs: n.Logs().Dirs()}
}

// DiskFailures returns the failures of a broker's log directories, those of older processes first.
func (c *Cluster) DiskFailures(id netsim.HostID) []DiskFailure {
	if !c.SeesReplicas() {
		return c.outside.DiskFailures(id)
	}
	disks := &c.Hosts[id].disks
	all := slices.Clone(disks.earlier)
	for _, d := range disks.dirs {
		if d.IsOffline() {
			all = append(all, DiskFailure{Disk: d.Volume(), At: c.World.Clock(id).True(d.Failure().At), Err: d.Failure().Err, IsOffline: true})
		}
	}
	return all
}

// describeFailedDisks has the last failure of each disk of a host.
func (c *Cluster) describeFailedDisks(id netsim.HostID) (disks []reports.FailedDisk) {
	for _, f := range c.DiskFailures(id) {
		disks = slices.DeleteFunc(disks, func(d reports.FailedDisk) bool { return d.Disk == f.Disk })
		disks = append(disks, reports.FailedDisk{
			Node: c.Hosts[id].Name, Disk: f.Disk, AtSeconds: history.Seconds(f.At), Full: f.Err == edge.ErrNoSpace, Offline: f.IsOffline,
		})
	}
	return disks
}
