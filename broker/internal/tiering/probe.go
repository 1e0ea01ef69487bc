package tiering

import (
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// UploadState says what the next upload of a log waits for. It changes nothing.
func (m *Manager) UploadState(logNumber uint32) remotelog.UploadState {
	switch r := m.find(logNumber); {
	case r == nil:
		return remotelog.UploadIdle
	case r.upload != nil && r.upload.stage == storing:
		return remotelog.UploadStoring
	case r.upload != nil || !r.isOwner:
		return remotelog.UploadAwaitsCatalog
	case !r.isQueued:
		return remotelog.UploadIdle
	case len(m.copiers.running) < int(m.cfg.TieringInEffect().Copiers):
		return remotelog.UploadAwaitsQuota
	}
	return remotelog.UploadAwaitsCopier
}
