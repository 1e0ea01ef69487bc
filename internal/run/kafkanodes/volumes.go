//go:build linux && amd64

package kafkanodes

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
)

// A node has one log directory on each volume of its simulated disk. Its JVM sees them side by side, with their numbers as names.

func volumesOf(h *simcluster.Host) int { return max(len(h.LogDirs()), 1) }

// logDirsOf returns the property log.dirs for the directories below a root.
func logDirsOf(h *simcluster.Host, root string) string {
	var dirs []string
	for volume := range volumesOf(h) {
		dirs = append(dirs, path.Join(root, strconv.Itoa(volume)))
	}
	return strings.Join(dirs, ",")
}

// simulatedPath returns where a file of a JVM is on the simulated disk.
func simulatedPath(ofJVM string) string {
	number, name, _ := strings.Cut(ofJVM, "/")
	volume, _ := strconv.Atoi(number) // their parent stands for the first
	return edge.VolumePath(volume, name)
}

// jvmPath is the inverse of simulatedPath.
func jvmPath(simulated string) string {
	volume, name := edge.SplitVolume(simulated)
	return path.Join(strconv.Itoa(volume), name)
}

// entriesOf lists a volume, without the other volumes that are mounted in it.
func (n *node) entriesOf(volume int) []edge.DirEntry {
	return slices.DeleteFunc(n.list(edge.VolumeRoot(volume)), func(e edge.DirEntry) bool {
		mounted, _ := edge.SplitVolume(e.Name)
		return mounted > 0
	})
}

// directoryOf returns the path of a partition's log on the simulated disk. A copy on a failed volume counts only if there is no other.
func (n *node) directoryOf(topic string, index int32) string {
	found := history.PartitionName(topic, index)
	for volume := range volumesOf(n.Host) {
		directory := edge.VolumePath(volume, history.PartitionName(topic, index))
		if volumesOf(n.Host) == 1 || len(n.list(directory)) == 0 {
			continue
		}
		if found = directory; !n.hasFailed(volume) {
			break
		}
	}
	return found
}

func (n *node) hasFailed(volume int) bool {
	return slices.ContainsFunc(n.diskFailures, func(f simcluster.DiskFailure) bool { return f.IsOffline && f.Disk == volume })
}

// noteDiskFailure follows Kafka, which takes a log directory offline at its first error.
func (n *node) noteDiskFailure(simulated string, err edge.DiskError) {
	if volume, _ := edge.SplitVolume(simulated); volumesOf(n.Host) > 1 && !n.hasFailed(volume) {
		n.diskFailures = append(n.diskFailures, simcluster.DiskFailure{Disk: volume, At: n.cluster.World.Now(), Err: err, IsOffline: true})
	}
}

// DiskFailures implements simcluster.OutsideNodes.
func (n *nodes) DiskFailures(id netsim.HostID) []simcluster.DiskFailure {
	if int(id) >= len(n.all) {
		return nil
	}
	return slices.Clone(n.all[id].diskFailures)
}

// IsOffline implements simcluster.OutsideNodes.
func (n *nodes) IsOffline(broker netsim.HostID, topic string, index int32) bool {
	one := n.all[broker]
	volume, _ := edge.SplitVolume(one.directoryOf(topic, index))
	return one.process != nil && one.hasFailed(volume)
}
