package log

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// placement is what decides the log directory of a replica, besides the logs that exist.
type placement struct {
	// preferred has the directories that an operator has named for replicas which the broker does not have yet (KIP-113).
	preferred map[Partition]*Dir
	// lost has the logs that were in a directory when it failed.
	lost map[Partition]lostLog
}

type lostLog struct {
	topicID meta.TopicID // zero if the directory failed before the log was recovered
	dir     *Dir
}

func (x *placement) noteLost(l *Log) {
	if x.lost == nil {
		x.lost = make(map[Partition]lostLog)
	}
	x.lost[l.partition] = lostLog{l.topicID, l.home}
}

// Prefer names the directory for a log that will be created. The caller bounds the number of partitions.
func (m *Manager) Prefer(p Partition, d *Dir) {
	if m.placement.preferred == nil {
		m.placement.preferred = make(map[Partition]*Dir)
	}
	m.placement.preferred[p] = d
}

// ForgetPreference undoes Prefer for a partition that no longer exists.
func (m *Manager) ForgetPreference(p Partition) { delete(m.placement.preferred, p) }

// ForgetLost says that the broker no longer has the replica whose log was in a failed directory.
func (m *Manager) ForgetLost(p Partition) { delete(m.placement.lost, p) }

// place chooses the directory of a new log. Like Kafka, it takes the one with the fewest logs, however full or busy its disk is.
func (m *Manager) place(c *step.Context, p Partition) *Dir {
	for _, d := range m.online {
		if left := logsOf(d.logs, p); len(left) > 0 { // by a move whose target has failed
			m.giveUp(c, left[0], deletedDirSuffix)
		}
	}
	preferred := m.placement.preferred[p]
	m.ForgetPreference(p)
	m.ForgetLost(p)
	if preferred != nil && !preferred.isOffline {
		return preferred
	}
	return slices.MinFunc(m.online, func(a, b *Dir) int { return cmp.Compare(len(a.logs), len(b.logs)) })
}

// IsOffline reports whether a replica's log may lie in a failed directory. The broker must not begin another log for it, because the
// controller may count on the records of the first. assigned is the replica's directory according to the metadata (KIP-858).
//
// While all directories are online, an assigned directory that the broker does not have is a disk that was replaced.
func (m *Manager) IsOffline(p Partition, id meta.TopicID, assigned meta.DirectoryID) bool {
	if !m.HasOfflineDir() {
		return false
	}
	if m.find[p] == nil && m.LostDir(p, id) != nil {
		return true
	}
	isOnline := slices.ContainsFunc(m.online, func(d *Dir) bool { return d.id == assigned })
	// A log that is missing from its online directory may be in the failed one, if a move to the online directory was cut off.
	return assigned != meta.DirectoryID{} && (!isOnline || m.find[p] == nil)
}

// LostDir returns the failed directory in which this process has seen a replica's log, or nil.
func (m *Manager) LostDir(p Partition, id meta.TopicID) *Dir {
	lost := m.placement.lost[p]
	if lost.topicID == id || lost.topicID == (meta.TopicID{}) {
		return lost.dir
	}
	return nil
}

// Adopt returns the recovered log of a replica, or nil, and gives up every other log of that name.
//
// A log with another topic id is of a topic that was deleted while this broker was down (KIP-516). Two directories have a log of the same
// replica after a crash at the end of a move, or if one directory was offline when the broker created the replica again. Apache Kafka
// refuses to start then. Here the log that has come furthest wins.
func (m *Manager) Adopt(c *step.Context, p Partition, id meta.TopicID) *Log {
	best := m.Furthest(p, id)
	for _, l := range slices.Clone(logsOf(m.logs, p)) {
		switch {
		case l.topicID != id:
			m.removeStray(c, l)
		case l != best:
			m.hazards.HasFoundLogTwice = true
			c.Logf(edge.Warn, "log %s is in both %s and %s: deleting it in %[3]s, where it is not ahead", p, best.home.name, l.home.name)
			m.giveUp(c, l, deletedDirSuffix)
		}
	}
	return best
}

// Furthest returns the log that Adopt would choose, or nil.
func (m *Manager) Furthest(p Partition, id meta.TopicID) (best *Log) {
	for _, l := range logsOf(m.logs, p) {
		if l.topicID == id && (best == nil || l.isAheadOf(best)) {
			best = l
		}
	}
	return best
}

func (l *Log) isAheadOf(o *Log) bool {
	return cmp.Or(cmp.Compare(l.LatestEpoch(), o.LatestEpoch()), cmp.Compare(l.end, o.end), cmp.Compare(l.start, o.start)) > 0
}
