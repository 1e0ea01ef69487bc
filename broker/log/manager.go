package log

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// FileID and QueueID are numbered per machine. A component numbers its own from
// its owner's number in bits 24 to 31; files go on above them.
const (
	firstID = uint32(step.OwnerLog) << 24
	idsMax  = 1 << 24
)

// maxMillis is what flush.ms says to leave flushing to the operating system.
const maxMillis = 1<<63 - 1

// Manager holds all logs of one broker, in all its log directories. It is made for
// one boot: Boot reads what is on disk, and once Ready, logs can be used.
type Manager struct {
	cfg  config.Broker
	logs []*Log // sorted by partition; until Adopt, a partition may have a log in several directories
	find map[Partition]*Log
	all  []*Log // by id; 0 is the manager's own, nil when gone
	// leaving are the logs that have been given up and are not gone yet, oldest first.
	leaving map[Partition][]*Log

	files  uint64 // opened so far
	queues uint32

	dirs, online []*Dir
	placement    placement
	mover        mover

	boot    boot
	changes []Change

	brokerEpoch int64      // of this incarnation
	followed    meta.LogID // the metadata log that gives the broker its replicas
	stopping    bool
	stopped     bool
	stop        shutdown

	// Caches, see cache.go.
	newest, oldest *Log
	tailBytes      int64
	released       []*edge.Buffer // soon; see releasedTogether
	cold           coldCache      // see cold_cache.go
	remote         remoteReader

	clean   cleaner
	hazards *Hazards

	limits  limits
	reader  record.Reader
	scratch record.Scratch

	// Memory for the next, see reuse.go.
	paths   strings.Builder
	spares  []*segment
	encoded []byte // a small file's contents
	lines   []offsetOf
}

// NewManager returns a manager without logs; Boot finds them. dirs are the names of the log directories, in the order of the host's
// volumes. Without any, the manager has one.
func NewManager(cfg config.Broker, dirs ...string) *Manager {
	m := &Manager{cfg: cfg, find: make(map[Partition]*Log), leaving: make(map[Partition][]*Log), all: make([]*Log, 1), brokerEpoch: -1, hazards: new(Hazards)}
	if len(dirs) == 0 {
		dirs = []string{""}
	}
	for i, name := range dirs {
		m.dirs = append(m.dirs, &Dir{m: m, volume: i, name: name, queue: m.takeQueues(1)})
	}
	m.online = slices.Clone(m.dirs)
	m.mover.copied = quota.NewReplication(quota.NewWindows(cfg.LogDirs.QuotaWindows, cfg.LogDirs.QuotaWindowSeconds))
	m.limits = limits{tailBytesPerLogMax, tailBytesMax, coldBytes, scanBytes}
	m.cold.pools[fetchPool].bytesMax, m.cold.pools[otherPool].bytesMax = fetchPoolBytes, otherPoolBytes
	m.cold.pools[remotePool].bytesMax = remotePoolBytes
	m.remote.fetched = quota.NewReplication(quota.NewWindows(cfg.Tiering.FetchQuota.Windows, cfg.Tiering.FetchQuota.WindowSeconds))
	m.boot.previousEpoch = -1
	return m
}

// SetConfig takes up changed dynamic properties; logs keep their topics' own.
func (m *Manager) SetConfig(cfg config.Broker) { m.cfg = cfg }

func (m *Manager) takeQueues(n uint32) edge.QueueID {
	q := firstID + m.queues
	if m.queues += n; m.queues > idsMax {
		panic(fmt.Sprintf("log manager: %d disk queues in one boot", m.queues))
	}
	return edge.QueueID(q)
}

func (m *Manager) nextFile() edge.FileID {
	m.files++
	return edge.FileID(m.files/idsMax<<32 | uint64(firstID) | m.files%idsMax)
}

// Ready says that recovery is over.
func (m *Manager) Ready() bool { return m.boot.phase == bootDone }

// CleanShutdown says that the shutdown before this boot was a clean one, and that every log directory is as that shutdown left it.
// Known once Ready or AwaitsRecovery.
func (m *Manager) CleanShutdown() bool { return m.boot.clean && !m.HasOfflineDir() }

// PreviousBrokerEpoch is the broker epoch of the incarnation that shut down
// cleanly, -1 without one (KIP-966). Known when CleanShutdown is.
func (m *Manager) PreviousBrokerEpoch() int64 { return m.boot.previousEpoch }

// SetBrokerEpoch notes the epoch of this incarnation; Shutdown writes it into
// the clean shutdown file.
func (m *Manager) SetBrokerEpoch(_ *step.Context, epoch int64) { m.brokerEpoch = epoch }

// Follow says which metadata log gives the broker its replicas from now on.
func (m *Manager) Follow(id meta.LogID) { m.followed = id }

// StraysRemoved says that there are no more logs which the metadata does not know. If none had
// to be kept, all are of the log that is followed now.
func (m *Manager) StraysRemoved(c *step.Context) {
	for _, d := range m.online {
		if d.strays == 0 && d.metadata != m.followed {
			d.metadata = m.followed
			d.op(c, replaceOp(c, d.path(MetadataLogFile), d.metadata[:]), tokenManagerPlain, 0)
		}
	}
	m.restartMoves(c)
}

// Logs returns all logs, sorted by topic and index. Do not keep the slice.
func (m *Manager) Logs() []*Log { return m.logs }

// Get returns the log of a partition, or nil.
func (m *Manager) Get(p Partition) *Log { return m.find[p] }

// Create makes a log for a partition that has none. It can be used at once, or, where
// the checkpoints still tell of a deleted log of that name, when Change Truncated says so.
func (m *Manager) Create(c *step.Context, p Partition, id meta.TopicID, cfg config.Topic) *Log {
	if m.find[p] != nil {
		panic(fmt.Sprintf("log manager: create %s, which exists", p))
	}
	l := m.addLog(m.place(c, p), p, cfg)
	l.topicID = id
	l.state, l.configured, l.lastFlush = usable, true, c.Now
	l.op(c, edge.DiskOp{Kind: edge.OpMkdir, Path: l.dir}, tokenPlain)
	l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.home.root()}, tokenPlain)
	l.replace(c, nil, l.dir+"/"+partitionFile, encodePartitionMetadata(id))
	l.openSegment(c, 0)
	l.mayHaveGaps(c)
	if !l.trustedAll() {
		l.state = rebuilding
		l.truncation = &truncation{}
		l.awaitCheckpoint(c)
		l.truncationDone(c)
	}
	return l
}

// addLog enters a log into the tables. All logs of one partition share their queues. A log that is created while its predecessor's
// directory is still being renamed therefore comes behind the rename.
func (m *Manager) addLog(d *Dir, p Partition, cfg config.Topic) *Log {
	l := d.addLog(p, cfg)
	if earlier := m.leaving[p]; len(earlier) > 0 {
		l.queue = earlier[len(earlier)-1].queue
	}
	if twin := m.find[p]; twin != nil {
		l.queue = twin.queue
	}
	if l.queue == 0 {
		l.queue = m.takeQueues(queuesPerLog)
	}
	m.find[p] = l
	m.logs = insertLog(m.logs, l)
	return l
}

func insertLog(sorted []*Log, l *Log) []*Log {
	i := sort.Search(len(sorted), func(i int) bool { return sorted[i].partition.Compare(l.partition) > 0 })
	return slices.Insert(sorted, i, l)
}

// logsOf returns the part of a sorted list that belongs to a partition.
func logsOf(sorted []*Log, p Partition) []*Log {
	from := sort.Search(len(sorted), func(i int) bool { return sorted[i].partition.Compare(p) >= 0 })
	to := from
	for to < len(sorted) && sorted[to].partition == p {
		to++
	}
	return sorted[from:to]
}

func withoutLog(list []*Log, l *Log) []*Log {
	return slices.DeleteFunc(list, func(o *Log) bool { return o == l })
}

// removeLog forgets a log whose directory is gone.
func (m *Manager) removeLog(l *Log) {
	m.all[l.id] = nil
	m.leaving[l.partition] = withoutLog(m.leaving[l.partition], l)
	if len(m.leaving[l.partition]) == 0 {
		delete(m.leaving, l.partition)
	}
}

// Delete removes a partition's log: it is gone at once, its directory renamed
// to *-delete and removed after file.delete.delay.ms.
func (m *Manager) Delete(c *step.Context, p Partition) {
	for m.find[p] != nil {
		m.giveUp(c, m.find[p], deletedDirSuffix)
	}
}

// RemoveStray gives up a log of which the metadata says nothing, or that it gives to others:
// its topic was deleted while this broker was down, or the replica moved. That is certain
// only of the metadata log which has given the broker its replicas. One that a quorum has
// begun anew, having lost its disks, knows of no topic; then the directory is renamed to
// *-stray, as by Kafka, and left to the operator.
func (m *Manager) RemoveStray(c *step.Context, p Partition) {
	for m.find[p] != nil {
		m.removeStray(c, m.find[p])
	}
}

func (m *Manager) removeStray(c *step.Context, l *Log) {
	suffix := deletedDirSuffix
	if l.home.metadata != m.followed {
		suffix = strayDirSuffix
		l.home.strays++
	}
	m.giveUp(c, l, suffix)
}

// retire ends the use of a log, and drops what it has not written yet.
func (m *Manager) retire(c *step.Context, l *Log) {
	if m.clean.log == l {
		m.cleanAbort(c)
	}
	m.logs, l.home.logs = withoutLog(m.logs, l), withoutLog(l.home.logs, l)
	if m.find[l.partition] == l {
		delete(m.find, l.partition)
		if twins := logsOf(m.logs, l.partition); len(twins) > 0 {
			m.find[l.partition] = twins[0]
		}
	}
	waiting := l.ops[l.issued:]
	for i := range waiting {
		release(waiting[i].slices)
	}
	clear(waiting)
	l.ops = l.ops[:l.issued]
	l.tailCut(-1)
	l.state = deleted
}

func (m *Manager) giveUp(c *step.Context, l *Log, suffix string) {
	p, d := l.partition, l.home
	if l.move != nil {
		l.move.end(c)
	}
	m.retire(c, l)
	m.leaving[p] = append(m.leaving[p], l)
	gone := d.path(goneDir(p, c.Random.Uint64(), c.Random.Uint64(), suffix))
	if l.stray = suffix == strayDirSuffix; l.stray {
		c.Logf(edge.Warn, "log of %s belongs to a different metadata log than the controllers': moved its directory to %s", p, gone)
	}
	l.op(c, edge.DiskOp{Kind: edge.OpRename, Path: l.dir, NewPath: gone}, tokenPlain)
	l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.home.root()}, tokenDirRenamed)
	l.dir = gone
	at := c.Now.Add(clock.Span(l.cfg.FileDeleteDelayMillis, time.Millisecond))
	for _, s := range l.segments {
		s.closing = at
		l.forget(s.file, -1)
		l.dead = append(l.dead, s)
	}
	l.segments = nil
	// A log that is created under the same name must not be taken for this one after
	// a crash: the log start of this one would throw its records away, and the
	// recovery point vouch for them.
	d.writeCheckpoint(c, checkpointRecovery)
	d.writeCheckpoint(c, checkpointStart)
	d.writeCheckpoint(c, checkpointHighWatermark)
	if l.gaps != gapsNone {
		d.writeCheckpoint(c, checkpointCleaner)
	}
}

// fileNameBytesMax is what a file system takes.
const fileNameBytesMax = 255

const (
	deletedDirSuffix = "-delete"
	strayDirSuffix   = "-stray"
	futureDirSuffix  = "-future"
)

// goneDir is Kafka's name for the directory of a log that was deleted, set aside or is being moved: the
// topic is cut short where the name would be too long.
func goneDir(p Partition, unique1, unique2 uint64, suffix string) string {
	suffix = fmt.Sprintf("-%d.%016x%016x%s", p.Index, unique1, unique2, suffix)
	return p.Topic[:min(len(p.Topic), fileNameBytesMax-len(suffix))] + suffix
}

// removeDir takes a deleted log's directory away once its files are closed; that of a
// stray stays. A new log of that name shares the ordered queue, and would wait long.
func (l *Log) removeDir(c *step.Context) {
	l.removeDead(c)
	if len(l.dead) > 0 || l.inFlight() || !l.trustedAll() {
		l.m.armTimer(c, timerGone, l.id, c.Now.Add(time.Second))
		return
	}
	op := edge.DiskOp{Kind: edge.OpRemove, Path: l.dir}
	if l.stray {
		op = edge.DiskOp{Kind: edge.OpSyncDir, Path: l.home.root()} // the last of its operations
	}
	l.besideOp(c, queueSyncs, op, tokenDirGone)
}

// HasChanges tells whether TakeChanges has any.
func (m *Manager) HasChanges() bool { return len(m.changes) > 0 }

// TakeChanges returns what has happened since the last call, in order. A kind is
// told once per log even if it happened repeatedly. It takes the memory of a list
// that is not needed any more for the next one.
func (m *Manager) TakeChanges(old []Change) []Change {
	taken := m.changes
	for i := range taken {
		taken[i].Log.changes = 0
	}
	m.changes = old[:0]
	return taken
}

func (m *Manager) changed(l *Log, kind ChangeKind) {
	if l.changes&(1<<kind) != 0 {
		return
	}
	l.changes |= 1 << kind
	m.changes = append(m.changes, Change{l, kind})
}

// Disk handles the result of a disk operation, and reports whether a log directory has failed with it. The logs of that directory are
// gone then. A broker that cannot do without the directory halts instead.
func (m *Manager) Disk(c *step.Context, r *edge.DiskResult) (hasFailed bool) {
	l := m.all[r.Token.A]
	switch {
	case r.Err != edge.DiskOK && !m.isHarmless(r) && !l.repeatSync(c, r):
		discard(r)
		hasFailed = m.fail(c, r)
	case r.Token.A == 0:
		m.dirOf(r).disk(c, r)
	case l == nil:
		discard(r)
	case r.Token.Kind == tokenDirGone:
		m.removeLog(l)
	default:
		l.disk(c, r)
	}
	if m.stopping && !m.stopped && c.Out.Halt == "" {
		m.shutdownStep(c)
	}
	return hasFailed
}

func discard(r *edge.DiskResult) {
	if r.Data != nil {
		r.Data.Release()
	}
}

// isHarmless reports whether a failed operation says nothing about its log directory. Some files may be missing, and a log that has
// moved closes files on the disk that it has left.
func (m *Manager) isHarmless(r *edge.DiskResult) bool {
	if r.Op == edge.OpClose && len(m.dirs) > 1 {
		return true
	}
	return r.Err == edge.ErrNotFound && (r.Op == edge.OpReadFile || r.Token.Kind == tokenRename || m.renamedBefore(r))
}

// renamedBefore says that a directory, whose sync beside the log's queue was overtaken by
// its deletion, has another name, or none: nobody needs what the operation was for.
func (m *Manager) renamedBefore(r *edge.DiskResult) bool {
	l := m.all[r.Token.A]
	return (r.Op == edge.OpSyncDir || r.Op == edge.OpRename) && l != nil && l.state == deleted
}

// where names what a failed operation was about.
func (m *Manager) where(r *edge.DiskResult) string {
	l := m.all[r.Token.A]
	if l == nil {
		return "the data directory"
	}
	_, name := edge.SplitVolume(l.pathOf(r))
	return name
}

func (l *Log) pathOf(r *edge.DiskResult) string {
	for _, s := range slices.Concat(l.segments, l.dead) {
		if uint64(s.file) == r.Token.B {
			return l.path(s.base, logSuffix)
		}
	}
	if r.Token.Kind == tokenSync || r.Token.Kind == tokenWrite {
		return l.path(l.ops[l.ended].segment.base, logSuffix)
	}
	return l.dir
}
