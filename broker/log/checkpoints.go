package log

import (
	"bytes"
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/step"
)

// checkpointKind is one of a log directory's offset checkpoints.
type checkpointKind uint8

const (
	checkpointRecovery checkpointKind = iota
	checkpointHighWatermark
	checkpointStart
	checkpointCleaner
	checkpointKinds
)

// checkpointFiles are their names.
var checkpointFiles = [checkpointKinds]string{
	checkpointRecovery:      recoveryPointFile,
	checkpointHighWatermark: highWatermarkFile,
	checkpointStart:         startOffsetFile,
	checkpointCleaner:       cleanerOffsetFile,
}

// checkpoint is the state of one such file.
type checkpoint struct {
	written  []byte // what the file holds
	writing  []byte // what is on its way, if something is
	underWay bool
	again    bool // and must be written once more after that
}

// CheckpointStarts writes the log starts now rather than with the next interval:
// what was deleted by request must not come back with a crash.
func (m *Manager) CheckpointStarts(c *step.Context) { m.writeCheckpoint(c, checkpointStart) }

func (m *Manager) checkpointNow(c *step.Context) {
	m.writeCheckpoint(c, checkpointRecovery)
	m.writeCheckpoint(c, checkpointStart)
}

// writeCheckpoint writes one kind of checkpoint in every log directory that is online.
func (m *Manager) writeCheckpoint(c *step.Context, kind checkpointKind) {
	for _, d := range m.online {
		d.writeCheckpoint(c, kind)
	}
}

// checkpointedOffsets is what the checkpoints say of one log, by their kind.
type checkpointedOffsets [checkpointKinds]int64

// checkpointOffset is what a checkpoint of the log as it is says.
func (l *Log) checkpointOffset(kind checkpointKind) int64 {
	if l.state == deleted {
		return 0
	}
	switch kind {
	case checkpointRecovery:
		return l.recoveryPoint
	case checkpointHighWatermark:
		return l.highWatermark
	case checkpointStart:
		return l.start
	default:
		return l.cleaned
	}
}

// trusted says that the checkpoint of a kind, on disk or on its way, is true of the
// log as it is: all below its recovery point is stable, all below its high watermark
// committed, all that is to be read lies above its log start, and all below the
// cleaner's offset is compacted.
func (l *Log) trusted(kind checkpointKind) bool {
	return max(l.checkpointed[kind], l.checkpointing[kind]) <= l.checkpointOffset(kind)
}

// trustedAll says so of all kinds.
func (l *Log) trustedAll() bool {
	for kind := range checkpointKinds {
		if !l.trusted(kind) {
			return false
		}
	}
	return true
}

// writeCheckpoint writes one file, unless it says the same already. One write
// of a file is in flight at a time; another one follows it if asked for.
func (d *Dir) writeCheckpoint(c *step.Context, kind checkpointKind) {
	m, k := d.m, &d.checkpoints[kind]
	if d.isOffline {
		return
	}
	if k.underWay {
		k.again = true
		return
	}
	lines := m.lines[:0]
	for _, l := range d.logs {
		if kind == checkpointCleaner {
			if l.gaps == gapsNone && !l.cfg.CleanupPolicy.Has(config.CleanupCompact) {
				l.checkpointing[kind] = 0 // a deleted log of its name may have had a line
				continue
			}
			l.gaps = max(l.gaps, gapsListed)
		}
		offset := l.checkpointOffset(kind)
		l.checkpointing[kind] = offset
		if kind != checkpointStart || offset > 0 {
			lines = append(lines, offsetOf{l.partition, offset})
		}
	}
	for _, l := range m.all {
		if l != nil && l.state == deleted && l.home == d {
			l.checkpointing[kind] = 0
		}
	}
	m.lines = lines
	k.writing = encodeOffsets(k.writing[:0], lines)
	if bytes.Equal(k.writing, k.written) {
		d.checkpointApplied(c, kind)
		return
	}
	k.underWay = true
	d.op(c, replaceOp(c, d.path(checkpointFiles[kind]), k.writing), tokenCheckpoint, uint32(kind))
}

func (d *Dir) checkpointWritten(c *step.Context, kind checkpointKind) {
	k := &d.checkpoints[kind]
	k.written, k.writing, k.underWay = k.writing, k.written, false
	d.checkpointApplied(c, kind)
	if k.again {
		k.again = false
		d.writeCheckpoint(c, kind)
	}
	d.m.continueBoot(c)
	d.m.commitMoves(c)
}

// probeDirs makes the next checkpoint of high watermarks a write, even if nothing has changed. Apache Kafka always writes that file, and
// so notices the failure of a disk whose replicas are idle.
func (m *Manager) probeDirs() {
	if len(m.dirs) == 1 || !m.cfg.Behavior.IsKafka() {
		return
	}
	for _, d := range m.online {
		if k := &d.checkpoints[checkpointHighWatermark]; len(d.logs) > 0 {
			k.written = k.written[:0]
		}
	}
}

// checkpointing reports whether a checkpoint is being written to a disk.
func (m *Manager) checkpointing() bool {
	return slices.ContainsFunc(m.online, func(d *Dir) bool {
		return slices.ContainsFunc(d.checkpoints[:], func(k checkpoint) bool { return k.underWay })
	})
}

func (d *Dir) checkpointApplied(c *step.Context, kind checkpointKind) {
	for _, l := range d.m.all {
		if l == nil || l.home != d {
			continue
		}
		l.checkpointed[kind] = l.checkpointing[kind]
		if kind == checkpointCleaner && l.gaps == gapsListed {
			l.gaps = gapsKnown
		}
	}
	for _, l := range d.logs {
		if l.state != parked {
			l.checkpointsWritten(c)
			l.deleteSegments(c)
		}
	}
}
