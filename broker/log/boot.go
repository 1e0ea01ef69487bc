package log

import (
	"encoding/binary"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// recoverParallelMax is how many logs of one log directory recover at a time.
const recoverParallelMax = 8

// bootPhase is how far a boot has come, in this order.
type bootPhase uint8

const (
	bootNone        bootPhase = iota
	bootReading               // the directory's list and the files beside the logs
	bootOpened                // they are read, and Recover has yet to be called
	bootMarker                // the clean shutdown file is being removed, durably
	bootLogs                  // logs are being recovered
	bootCheckpoints           // what the checkpoints say too much is being put right
	bootDone
)

// The files that a boot reads first, by their number in the token.
const (
	bootList uint32 = iota
	bootCleanShutdown
	bootMetadataLog
	bootMarkerGone
	bootCheckpoint // and those behind it: the checkpoints by their kind

	bootIdentity  = bootCheckpoint + uint32(checkpointKinds)
	bootFormatted = bootIdentity + 1
)

// boot is the manager's part of the recovery.
type boot struct {
	phase         bootPhase
	hold          bool // stop at bootOpened
	clean         bool // in every directory, and by the same incarnation
	previousEpoch int64
}

// dirBoot is a log directory's part of the recovery.
type dirBoot struct {
	waiting       int
	clean         bool
	previousEpoch int64
	checkpoints   [checkpointKinds]map[Partition]int64 // looked up by partition only
	queue         []*Log                               // still to be recovered
	active        int                                  // being recovered
}

// Boot starts recovery: lists the log directories, reads checkpoints and the
// clean shutdown files, and recovers every log found. Ready tells when it is over.
func (m *Manager) Boot(c *step.Context) {
	m.boot.phase = bootReading
	for _, d := range m.dirs {
		d.bootOp(c, edge.DiskOp{Kind: edge.OpList, Path: d.root()}, bootList)
		d.bootRead(c, bootCleanShutdown, cleanShutdownFile)
		for kind, name := range checkpointFiles {
			d.bootRead(c, bootCheckpoint+uint32(kind), name)
		}
		d.bootRead(c, bootMetadataLog, MetadataLogFile)
		if len(m.dirs) > 1 {
			d.bootRead(c, bootIdentity, IdentityFile)
		}
	}
}

// Open is the first half of Boot: it only reads. AwaitsRecovery tells when it is over.
func (m *Manager) Open(c *step.Context) {
	m.boot.hold = true
	m.Boot(c)
}

// AwaitsRecovery reports that Open is over and Recover has not been called.
func (m *Manager) AwaitsRecovery() bool { return m.boot.phase == bootOpened }

// Recover is the second half of Boot: it recovers the logs that Open has found.
func (m *Manager) Recover(c *step.Context) {
	m.boot.phase = bootMarker
	for _, d := range m.online {
		// The marker must be gone before anything changes: a crash after this
		// must not look like a clean shutdown (KAFKA-10471).
		if d.boot.clean {
			d.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: d.path(cleanShutdownFile)}, tokenManagerPlain, 0)
			d.bootOp(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: d.root()}, bootMarkerGone)
		}
	}
	m.continueBoot(c)
}

func (d *Dir) bootOp(c *step.Context, op edge.DiskOp, id uint32) {
	d.op(c, op, tokenBoot, id)
	d.boot.waiting++
}

func (d *Dir) bootRead(c *step.Context, id uint32, name string) {
	d.bootOp(c, edge.DiskOp{Kind: edge.OpReadFile, Path: d.path(name), Length: checkpointBytesMax}, id)
}

// booted handles the result of one of the boot's operations.
func (d *Dir) booted(c *step.Context, r *edge.DiskResult) {
	switch id := uint32(r.Token.B); {
	case id == bootList:
		d.foundDirs(c, r.Entries)
	case id == bootIdentity && r.Err == edge.ErrNotFound:
		d.format(c)
	case r.Err == edge.DiskOK && r.Data != nil:
		d.bootFile(c, id, r.Data.Bytes())
	}
	d.boot.waiting--
	d.m.continueBoot(c)
}

// continueBoot goes on with the next phase, once no directory that is online waits for the present one.
func (m *Manager) continueBoot(c *step.Context) {
	b := &m.boot
	if b.phase == bootDone || slices.ContainsFunc(m.online, func(d *Dir) bool { return d.boot.waiting > 0 }) {
		return
	}
	switch b.phase {
	case bootReading:
		m.compareShutdowns()
		b.phase = bootOpened
		if !b.hold {
			m.Recover(c)
		}
	case bootMarker, bootLogs:
		b.phase = bootLogs
		m.recoverNext(c)
	case bootCheckpoints:
		if !m.checkpointing() {
			m.bootOver(c)
		}
	}
}

// compareShutdowns decides whether the broker has all that it had at a clean shutdown. A disk that was replaced, or that was offline
// then, lacks the marker of that incarnation.
func (m *Manager) compareShutdowns() {
	epoch := m.dirs[0].boot.previousEpoch
	differs := func(d *Dir) bool { return d.isOffline || !d.boot.clean || d.boot.previousEpoch != epoch }
	if !slices.ContainsFunc(m.dirs, differs) {
		m.boot.clean, m.boot.previousEpoch = true, epoch
		m.brokerEpoch = epoch // until it registers: nothing is written to its logs before
	}
}

// format gives an empty disk its id. brokerd formats its directories itself, with the ids of the cluster and the node.
func (d *Dir) format(c *step.Context) {
	binary.BigEndian.PutUint64(d.id[:8], c.Random.Uint64())
	binary.BigEndian.PutUint64(d.id[8:], c.Random.Uint64())
	d.bootOp(c, replaceOp(c, d.path(IdentityFile), encodeIdentity(d.id)), bootFormatted)
}

// bootFile notes what one file says. A checkpoint that cannot be read is no
// checkpoint: everything is then looked at.
func (d *Dir) bootFile(c *step.Context, id uint32, data []byte) {
	b := &d.boot
	var err error
	switch id {
	case bootCleanShutdown:
		b.clean, b.previousEpoch = true, decodeCleanShutdown(data)
	case bootMetadataLog:
		copy(d.metadata[:], data)
	case bootIdentity:
		d.id = decodeIdentity(data)
		if d.id == (meta.DirectoryID{}) {
			c.Halt("%s of log directory %s has no valid directory.id: restore the file, or empty the directory", IdentityFile, d.name)
		}
	default:
		b.checkpoints[id-bootCheckpoint], err = decodeOffsets(data)
	}
	if err != nil {
		c.Logf(edge.Error, "data directory: %v", err)
	}
}

// foundDirs enters a log for every partition's directory and removes what
// deleted ones left behind.
func (d *Dir) foundDirs(c *step.Context, entries []edge.DirEntry) {
	m := d.m
	for _, e := range entries {
		if !e.Dir {
			continue
		}
		if p, isLog := parsePartitionDir(e.Name); isLog {
			m.addLog(d, p, m.cfg.TopicDefaults)
		} else if p, isFuture := parseFutureDir(e.Name); isFuture {
			m.mover.interrupted = append(m.mover.interrupted, interruptedMove{p, d, e.Name})
		} else if isDeletedDir(e.Name) {
			d.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: d.path(e.Name)}, tokenManagerPlain, 0)
		}
	}
	d.boot.queue = slices.Clone(d.logs)
}

// recoverNext starts recoveries up to the limit; after the last one the manager
// is ready.
func (m *Manager) recoverNext(c *step.Context) {
	parallel := recoverParallelMax
	if m.cfg.Behavior.IsKafka() {
		parallel = int(m.cfg.RecoveryThreads)
	}
	active := 0
	for _, d := range m.online {
		b := &d.boot
		for b.active < parallel && len(b.queue) > 0 {
			l := b.queue[0]
			b.queue = b.queue[1:]
			b.active++
			l.recover(c)
		}
		active += b.active
	}
	if active > 0 || m.boot.phase != bootLogs {
		return
	}
	// A crash in the middle of a truncation leaves checkpoints that are above what is
	// left of the log, one behind a deletion leaves lines about a log that is gone. The
	// next recovery must not believe them, of this log or one that comes in its place.
	for _, d := range m.online {
		for kind := range checkpointKinds {
			if !d.bootTrusts(kind) {
				d.writeCheckpoint(c, kind)
			}
		}
	}
	m.boot.phase = bootCheckpoints
	m.continueBoot(c)
}

// bootTrusts says whether all that a checkpoint says is true of a log that is there.
func (d *Dir) bootTrusts(kind checkpointKind) bool {
	told := 0
	for _, l := range d.logs {
		if _, ok := d.boot.checkpoints[kind][l.partition]; ok {
			told++
		}
		if !l.trusted(kind) {
			return false
		}
	}
	return told == len(d.boot.checkpoints[kind])
}

// bootOver makes the manager ready and starts what it does from time to time.
func (m *Manager) bootOver(c *step.Context) {
	m.boot.phase = bootDone
	for _, d := range m.dirs {
		d.boot = dirBoot{}
	}
	delayed := func(periodMillis int64) step.Task {
		return step.Task{InitialDelay: millis(m.cfg.LogInitialTaskDelayMillis), Period: millis(periodMillis)}
	}
	m.startTask(c, timerRetention, delayed(m.cfg.LogRetentionCheckIntervalMillis))
	m.startTask(c, timerRecoveryPoints, delayed(m.cfg.LogFlushOffsetCheckpointIntervalMillis))
	m.startTask(c, timerStartOffsets, delayed(m.cfg.LogFlushStartOffsetCheckpointIntervalMillis))
	m.startTask(c, timerHighWatermarks, step.Every(millis(m.cfg.ReplicaHighWatermarkCheckpointIntervalMillis)))
	m.startTask(c, timerProducers, step.Every(millis(m.cfg.ProducerIDExpirationCheckIntervalMillis)))
	m.startTask(c, timerCleaner, step.Every(millis(m.cfg.LogCleanerBackoffMillis)))
	if m.cfg.Behavior.IsKafka() {
		m.startTask(c, timerFlushScheduler, delayed(m.cfg.LogFlushSchedulerIntervalMillis))
	}
}
