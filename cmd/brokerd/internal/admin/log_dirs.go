package admin

import (
	"github.com/windtunnel/windtunnel/broker/partition"
)

var (
	offlineDirs     = desc("kafka_log_logmanager_offlinelogdirectorycount", "Log directories that have failed.")
	dirIsOffline    = desc("kafka_log_logmanager_logdirectoryoffline", "Whether a log directory has failed.", "logDirectory")
	offlineReplicas = desc("kafka_server_replicamanager_offlinereplicacount", "Replicas that are offline with their log directory.")
)

// logDirsState is empty on a node that is no broker.
type logDirsState struct {
	isOffline       map[string]bool // by path
	offlineReplicas int
}

func takeLogDirs(m *partition.Manager) logDirsState {
	s := logDirsState{isOffline: map[string]bool{}, offlineReplicas: m.OfflineReplicas()}
	for _, d := range m.Logs().Dirs() {
		s.isOffline[d.Name()] = d.IsOffline()
	}
	return s
}

func (e emitter) logDirs(s logDirsState) {
	offline := 0
	for path, isOffline := range s.isOffline {
		e.flag(dirIsOffline, isOffline, path)
		if isOffline {
			offline++
		}
	}
	e.gauge(offlineDirs, float64(offline))
	e.gauge(offlineReplicas, float64(s.offlineReplicas))
}
