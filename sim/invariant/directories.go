package invariant

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// offlineSince says when the log directory of a replica failed.
type offlineSince struct {
	life           uint32 // of the node; 0: never
	partitionEpoch int32
}

func (r *replica) isOffline() bool { return r.offline.life != 0 && r.offline.life == r.node.life }

// goOffline keeps the last view: the next life of the broker must find the log as after a kill.
// Nobody has noted its producers.
func (r *replica) goOffline() {
	r.offline = offlineSince{r.node.life, r.view.partitionEpoch}
	r.left = remembrance{}
}

// staysOffline: a broker does not begin another log for a replica whose directory has failed, because the controller and the leader
// still take it for the first one (KAFKA-16234). It is asked about a replica that the broker has now. A reassignment may have taken the
// replica away and brought it back, which needs two changes, and makes the controller forget its directory.
func (c *Checker) staysOffline(r *replica) {
	if !r.isOffline() {
		return
	}
	l, n := r.ledger, r.node
	reg := n.process.Image().Partition(l.key.Topic, l.key.Index)
	if reg != nil && n.process.Image().InOfflineDirectory(reg, n.ID) || reg != nil && reg.PartitionEpoch < r.offline.partitionEpoch+2 {
		c.violated(ruleStaysOffline, l, "%s has created the replica again in another log directory", n.Name)
	}
	r.remove()
}

// leadersOnline: the controller takes the leadership from a replica whose directory it knows to be offline, and never elects one (KIP-858).
func (c *Checker) leadersOnline(old, image *meta.Image) {
	hasDirectories := slices.ContainsFunc(image.Brokers, func(b *meta.Broker) bool { return b.Directories != nil })
	if c.quorumVoid || !hasDirectories || slices.Equal(old.Topics, image.Topics) && slices.Equal(old.Brokers, image.Brokers) {
		return
	}
	for _, t := range image.Topics {
		for i, p := range t.Partitions {
			if image.InOfflineDirectory(p, p.Leader) {
				l := c.ledger(log.Partition{Topic: t.Name, Index: int32(i)}, t.ID)
				c.violated(ruleOfflineLeader, l, "broker %d leads at leader epoch %d, and its directory is offline", p.Leader, p.LeaderEpoch)
			}
		}
	}
}

// mayBeOffline reports whether a broker may lack a log only because a directory has failed during its start.
func mayBeOffline(logs *log.Manager, l *ledger) bool {
	return logs.HasOfflineDir() && logs.Furthest(l.key, l.id) == nil
}

// equalButDirectories: the assignment of a directory leaves the partition epoch alone.
func equalButDirectories(a, b *meta.Partition) bool {
	same := *a
	same.Directories = b.Directories
	return same.Equal(b)
}
