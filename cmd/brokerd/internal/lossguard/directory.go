package lossguard

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Each start has a random id, which goes into the directory's memory and then into the broker's registration. A directory that does not
// remember the registered start is new, is another one, or is an older copy.
const startNote = "start"

// isDirectoryOf reports whether the registered start ran on this directory. An older release leaves no id, and no memory.
func (g *Guard) isDirectoryOf(registered string) bool {
	if g.memory == nil || registered == "" {
		return len(g.topics) > 0
	}
	return slices.Contains(g.memory.starts, registered)
}

// directoryConfirmation is tied to the broker's registration, so it expires when the broker registers again.
func (g *Guard) directoryConfirmation(image *meta.Image) string {
	epoch := int64(0)
	if b := image.Broker(g.nodeID()); b != nil {
		epoch = b.Epoch
	}
	return fmt.Sprintf("directory-of-broker-%d-epoch-%d", g.nodeID(), epoch)
}

// checkDirectory refuses a directory that is not the broker's latest, if the cluster depends on that one.
func (g *Guard) checkDirectory(image *meta.Image) error {
	partitions, hasOtherReplicas := g.onlyCopies(image)
	if len(partitions) == 0 {
		return nil
	}
	if g.isConfirmed(g.replaced) {
		g.Logger.Warn("giving up the records on this broker's previous data directory, as confirmed", "partitions", abridged(partitions))
		return nil
	}
	state, wait := "has no logs", ""
	switch {
	case g.isCurrent:
		state = "comes without another log directory of this broker, or that one is empty"
	case len(g.topics) > 0:
		state = "is not the directory on which this broker last ran, or is an older copy of it"
	}
	if hasOtherReplicas {
		wait = "\nIf another replica of these partitions is down, start it first: it may still have their records."
	}
	return fmt.Errorf("refusing to start: %s %s, and broker %d has the only up-to-date copy of these partitions: %s.\n"+
		"To keep their records, set log.dirs to the right directory, or mount its volume.%s\n"+
		"If that directory is gone, accept the loss of its records: %s",
		g.Dir, state, g.nodeID(), abridged(partitions), wait, g.howToConfirm(g.directoryConfirmation(image)))
}

// mayLack reports whether this start may not have the broker's latest log of a partition. With several log directories one disk can be
// missing by itself. The broker keeps the replicas of a missing directory offline as long as any directory is offline.
func (g *Guard) mayLack(key log.Partition, p *meta.Partition) bool {
	wasCreated := p.Directory(g.nodeID()) != meta.DirectoryID{}
	return !g.isCurrent || wasCreated && !g.logs[key] && !g.HasOfflineDir
}

// onlyCopies names the partitions that depend on logs which the broker may lack, and reports whether any of them has a second replica.
func (g *Guard) onlyCopies(image *meta.Image) (partitions []string, hasOtherReplicas bool) {
	for _, t := range image.Topics {
		for i, p := range t.Partitions {
			if dependsOn(p, g.nodeID()) && g.mayLack(log.Partition{Topic: t.Name, Index: int32(i)}, p) {
				partitions = append(partitions, fmt.Sprintf("%s-%d", t.Name, i))
				hasOtherReplicas = hasOtherReplicas || len(p.Replicas) > 1
			}
		}
	}
	return usersFirst(partitions), hasOtherReplicas
}

// dependsOn reports whether no other replica is in sync, and the controller may elect the broker as the one that has lost least.
func dependsOn(p *meta.Partition, broker int32) bool {
	if len(p.ISR) > 0 {
		return slices.Equal(p.ISR, []int32{broker})
	}
	return slices.Equal(p.ELR, []int32{broker}) || slices.Contains(p.LastKnownELR, broker)
}
