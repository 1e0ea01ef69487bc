package partition

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

const (
	// assignmentsMax is how many replicas one AssignReplicasToDirs names, as in Kafka.
	assignmentsMax = 2250
	// After each response the broker waits for the metadata before it compares again. The wait doubles while requests fail.
	assignPause    = 100 * time.Millisecond
	assignPauseMax = 10 * time.Second
)

// lostDirectory is Kafka's reserved id for a replica in a failed directory whose id the broker does not know.
var lostDirectory = meta.DirectoryID{15: 1}

// directories is what a broker with several log directories knows besides its replicas. It compares the directory of each replica with
// the metadata, and reports the differences to the controller (KIP-858). So no failure, move or restart can make it forget a report.
type directories struct {
	// offline has the replicas whose log may lie in a failed directory. They have no Partition.
	offline []offlineReplica // sorted

	isDue  bool // the comparison
	isBusy bool // a request is in flight, or the pause after it
	pause  time.Duration
}

type offlineReplica struct {
	key log.Partition
	id  meta.TopicID
}

// Logs returns the logs of the replicas.
func (m *Manager) Logs() *log.Manager { return m.logs }

// OfflineReplicas counts the replicas that the broker cannot serve, because a log directory has failed.
func (m *Manager) OfflineReplicas() int { return len(m.dirs.offline) }

// IsOffline reports whether the broker has a replica that it cannot serve, because a log directory has failed.
func (m *Manager) IsOffline(key log.Partition) bool {
	_, found := m.findOffline(key)
	return found
}

func (m *Manager) findOffline(key log.Partition) (int, bool) {
	return slices.BinarySearchFunc(m.dirs.offline, key, func(r offlineReplica, key log.Partition) int { return r.key.Compare(key) })
}

func (m *Manager) markOffline(key log.Partition, id meta.TopicID) {
	at, _ := m.findOffline(key)
	m.dirs.offline = slices.Insert(m.dirs.offline, at, offlineReplica{key, id})
	m.topology++
}

// forgetOffline handles a replica that the broker no longer has, and reports whether that replica was offline.
func (m *Manager) forgetOffline(key log.Partition) bool {
	m.logs.ForgetLost(key)
	at, found := m.findOffline(key)
	if found {
		m.dirs.offline = slices.Delete(m.dirs.offline, at, at+1)
		m.topology++
	}
	return found
}

// staysOffline reports whether the broker must leave a replica of its own alone.
func (m *Manager) staysOffline(key log.Partition, id meta.TopicID, reg *meta.Partition) bool {
	switch {
	case !m.logs.HasOfflineDir() || m.Get(key) != nil:
		return false
	case m.cfg.Bugs.Has(bugs.RecreateOfflineReplica):
		m.forgetOffline(key)
	case m.IsOffline(key):
		return true
	case m.logs.IsOffline(key, id, reg.Directory(m.brokerID)):
		m.markOffline(key, id)
		return true
	}
	return false
}

// DirectoryFailed takes the replicas of a failed log directory offline. Requests for them get KAFKA_STORAGE_ERROR (KIP-112).
func (m *Manager) DirectoryFailed(c *step.Context) {
	for at := len(m.partitions) - 1; at >= 0; at-- {
		if p := m.partitions[at]; p.log.Dir().IsOffline() {
			m.markOffline(p.key, p.id)
			m.failAcks(c, p, errcode.KafkaStorageError)
			m.drop(c, at)
		}
	}
	m.brief(c)
	m.wakeDeletes()
	m.settle(c)
}

func (m *Manager) inOfflineDirectory(p *Partition, broker int32) bool {
	reg := m.registration(p.key.Topic, p.key.Index)
	return reg != nil && m.image.InOfflineDirectory(reg, broker)
}

// MoveReplica moves a replica to a log directory, and returns the error code for AlterReplicaLogDirs (KIP-113). For a replica that the
// broker does not have yet it notes the directory, and the tool repeats its request once the reassignment has begun.
func (m *Manager) MoveReplica(c *step.Context, key log.Partition, dir string) int16 {
	at := slices.IndexFunc(m.logs.Dirs(), func(d *log.Dir) bool { return d.Name() == dir })
	switch {
	case !log.CanMove(key):
		return errcode.InvalidTopicException
	case at < 0:
		return errcode.LogDirNotFound
	case m.logs.Dirs()[at].IsOffline() || m.IsOffline(key):
		return errcode.KafkaStorageError
	case m.registration(key.Topic, key.Index) == nil:
		return errcode.UnknownTopicOrPartition
	}
	p := m.Get(key)
	if p == nil {
		m.logs.Prefer(key, m.logs.Dirs()[at])
		return errcode.ReplicaNotAvailable
	}
	p.log.MoveTo(c, m.logs.Dirs()[at])
	return errcode.None
}

// sendAssignments reports the replicas whose directory differs from the metadata, and lets the moves of the others end. A controller that
// has not recorded the broker's directories is of a release without that request.
func (m *Manager) sendAssignments(c *step.Context) {
	m.dirs.isDue = false
	self := m.image.Broker(m.brokerID)
	if self == nil {
		return
	}
	req := kmsg.NewPtrAssignReplicasToDirsRequest()
	req.BrokerID, req.BrokerEpoch = m.brokerID, m.brokerEpoch
	count := 0
	compare := func(key log.Partition, id meta.TopicID, dir meta.DirectoryID) (isRecorded bool) {
		if self.Directories == nil || dir == (meta.DirectoryID{}) || dir == m.recordedDir(key) {
			return true
		}
		if count < assignmentsMax {
			addAssignment(req, dir, id, key.Index)
			count++
		}
		return false
	}
	for _, r := range m.dirs.offline { // first, because the controller may still count on them
		compare(r.key, r.id, m.offlineDir(self, r))
	}
	for _, p := range m.partitions {
		if compare(p.key, p.id, p.log.AssignedDir().ID()) {
			p.log.ConfirmDir()
		}
	}
	if count == 0 {
		return
	}
	m.dirs.isBusy = true
	call := caller.EncodeCall(caller.ActiveController, caller.ChannelControl, req, edge.Token{Owner: step.OwnerPartition, Kind: tokenAssign})
	call.Timeout = time.Duration(m.cfg.ControllerSocketTimeoutMillis) * time.Millisecond
	m.sender.Send(c, call)
}

func (m *Manager) recordedDir(key log.Partition) meta.DirectoryID {
	return m.registration(key.Topic, key.Index).Directory(m.brokerID)
}

// offlineDir returns a directory that makes the controller see a replica as offline.
func (m *Manager) offlineDir(self *meta.Broker, r offlineReplica) meta.DirectoryID {
	if dir := m.logs.LostDir(r.key, r.id); dir != nil && dir.ID() != (meta.DirectoryID{}) {
		return dir.ID()
	}
	if recorded := m.recordedDir(r.key); !self.HasOnline(recorded) {
		return recorded
	}
	return lostDirectory
}

func addAssignment(req *kmsg.AssignReplicasToDirsRequest, dir meta.DirectoryID, topic meta.TopicID, index int32) {
	at := slices.IndexFunc(req.Directories, func(d kmsg.AssignReplicasToDirsRequestDirectory) bool { return d.ID == dir })
	if at < 0 {
		at = len(req.Directories)
		req.Directories = append(req.Directories, kmsg.AssignReplicasToDirsRequestDirectory{ID: dir})
	}
	d := &req.Directories[at]
	if n := len(d.Topics); n == 0 || d.Topics[n-1].TopicID != topic {
		d.Topics = append(d.Topics, kmsg.AssignReplicasToDirsRequestDirectoryTopic{TopicID: topic})
	}
	t := &d.Topics[len(d.Topics)-1]
	t.Partitions = append(t.Partitions, kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition{Partition: index})
}

// assignReply ignores the errors of single replicas. Those replicas are gone, and the next image shows that.
func (m *Manager) assignReply(c *step.Context, r *caller.Reply) {
	resp := kmsg.NewPtrAssignReplicasToDirsResponse()
	d := &m.dirs
	if r.Status == caller.OK && resp.ReadFrom(r.Body) == nil && resp.ErrorCode == errcode.None {
		d.pause = 0
	}
	d.isDue, d.pause = true, min(max(2*d.pause, assignPause), assignPauseMax)
	c.Timers.Set(timer.ID{Owner: step.OwnerPartition, Kind: timerAssign}, c.Now.Add(d.pause))
}
