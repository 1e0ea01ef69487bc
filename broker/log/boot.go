package log

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
)

// recoverParallelMax is how many logs recover at a time.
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
	bootList uint64 = iota
	bootCleanShutdown
	bootMetadataLog
	bootMarkerGone
	bootCheckpoint // and those behind it: the checkpoints by their kind
)

// boot is the manager's part of the recovery.
type boot struct {
	phase         bootPhase
	waiting       int
	hold          bool // stop at bootOpened
	clean         bool
	previousEpoch int64
	checkpoints   [checkpointKinds]map[Partition]int64 // looked up by partition only
	queue         []*Log                               // still to be recovered
	active        int                                  // being recovered
}

// Boot starts recovery: lists the data directory, reads checkpoints and the
// clean shutdown file, and recovers every log found. Ready tells when it is over.
func (m *Manager) Boot(c *step.Context) {
	b := &m.boot
	b.phase = bootReading
	m.op(c, edge.DiskOp{Kind: edge.OpList, Path: ""}, tokenBoot, bootList)
	b.waiting = 1
	m.bootRead(c, bootCleanShutdown, cleanShutdownFile)
	for kind, path := range checkpointFiles {
		m.bootRead(c, bootCheckpoint+uint64(kind), path)
	}
	m.bootRead(c, bootMetadataLog, MetadataLogFile)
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
	b := &m.boot
	if !b.clean {
		b.phase = bootLogs
		m.recoverNext(c)
		return
	}
	// The marker must be gone before anything changes: a crash after this
	// must not look like a clean shutdown (KAFKA-10471).
	b.phase, b.waiting = bootMarker, 1
	m.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: cleanShutdownFile}, tokenManagerPlain, 0)
	m.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: ""}, tokenBoot, bootMarkerGone)
}

func (m *Manager) bootRead(c *step.Context, id uint64, path string) {
	m.op(c, edge.DiskOp{Kind: edge.OpReadFile, Path: path, Length: checkpointBytesMax}, tokenBoot, id)
	m.boot.waiting++
}

// booted handles the result of one of the boot's operations.
func (m *Manager) booted(c *step.Context, r *edge.DiskResult) {
	b := &m.boot
	if r.Token.B == bootList {
		m.foundDirs(c, r.Entries)
	} else if r.Err == edge.DiskOK && r.Data != nil {
		m.bootFile(c, r.Token.B, r.Data.Bytes())
	}
	if r.Data != nil {
		r.Data.Release()
	}
	if b.waiting--; b.waiting > 0 {
		return
	}
	switch {
	case b.phase != bootReading:
		b.phase = bootLogs
		m.recoverNext(c)
	case b.hold:
		b.phase = bootOpened
	default:
		m.Recover(c)
	}
}

// bootFile notes what one file says. A checkpoint that cannot be read is no
// checkpoint: everything is then looked at.
func (m *Manager) bootFile(c *step.Context, id uint64, data []byte) {
	b := &m.boot
	var err error
	switch id {
	case bootCleanShutdown:
		b.clean, b.previousEpoch = true, decodeCleanShutdown(data)
		m.brokerEpoch = b.previousEpoch // until it registers: nothing is written to its logs before
	case bootMetadataLog:
		copy(m.metadata[:], data)
	default:
		b.checkpoints[id-bootCheckpoint], err = decodeOffsets(data)
	}
	if err != nil {
		c.Logf(edge.Error, "data directory: %v", err)
	}
}

// foundDirs enters a log for every partition's directory and removes what
// deleted ones left behind.
func (m *Manager) foundDirs(c *step.Context, entries []edge.DirEntry) {
	for _, e := range entries {
		if !e.Dir {
			continue
		}
		if isDeletedDir(e.Name) {
			m.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: e.Name}, tokenManagerPlain, 0)
			continue
		}
		p, ok := parsePartitionDir(e.Name)
		if !ok || m.find[p] != nil {
			continue
		}
		m.addLog(p, m.cfg.TopicDefaults)
	}
	m.boot.queue = append(m.boot.queue, m.logs...)
}

// recoverNext starts recoveries up to the limit; after the last one the manager
// is ready.
func (m *Manager) recoverNext(c *step.Context) {
	b := &m.boot
	parallel := recoverParallelMax
	if m.cfg.Behavior.IsKafka() {
		parallel = int(m.cfg.RecoveryThreads)
	}
	for b.active < parallel && len(b.queue) > 0 {
		l := b.queue[0]
		b.queue = b.queue[1:]
		b.active++
		l.recover(c)
	}
	if b.active > 0 || b.phase != bootLogs {
		return
	}
	// A crash in the middle of a truncation leaves checkpoints that are above what is
	// left of the log, one behind a deletion leaves lines about a log that is gone. The
	// next recovery must not believe them, of this log or one that comes in its place.
	for kind := range checkpointKinds {
		if !m.bootTrusts(kind) {
			m.writeCheckpoint(c, kind)
		}
	}
	if m.checkpointing() {
		b.phase = bootCheckpoints
		return
	}
	m.bootOver(c)
}

// bootTrusts says whether all that a checkpoint says is true of a log that is there.
func (m *Manager) bootTrusts(kind checkpointKind) bool {
	told := 0
	for _, l := range m.logs {
		if _, ok := m.boot.checkpoints[kind][l.partition]; ok {
			told++
		}
		if !l.trusted(kind) {
			return false
		}
	}
	return told == len(m.boot.checkpoints[kind])
}

// bootOver makes the manager ready and starts what it does from time to time.
func (m *Manager) bootOver(c *step.Context) {
	b := &m.boot
	*b = boot{phase: bootDone, clean: b.clean, previousEpoch: b.previousEpoch}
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
