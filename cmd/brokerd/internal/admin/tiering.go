package admin

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

const ofLedPartitions = ", of the partitions that this broker leads."

var (
	remoteBytes    = desc("kafka_server_brokertopicmetrics_remotelogsizebytes", "Bytes in the object store"+ofLedPartitions, "topic")
	remoteSegments = desc("kafka_server_brokertopicmetrics_remotelogmetadatacount", "Segments in the object store"+ofLedPartitions, "topic")
	copyLagBytes   = desc("kafka_server_brokertopicmetrics_remotecopylagbytes", "Bytes of closed segments to upload"+ofLedPartitions, "topic")
	copyLagCount   = desc("kafka_server_brokertopicmetrics_remotecopylagsegments", "Closed segments to upload"+ofLedPartitions, "topic")

	storeRequests = desc("windtunnel_object_store_requests_total", "Operations on segments in the object store.", "operation")
	storeErrors   = desc("windtunnel_object_store_errors_total", "Operations on the object store that have failed.", "operation", "error")
	storeBytes    = desc("windtunnel_object_store_bytes_total", "Bytes uploaded to the object store, or read from it.", "operation")
)

var storeErrorLabels = map[edge.StoreError]string{
	edge.StoreUnavailable: "unavailable", edge.StoreThrottled: "throttled", edge.StoreRefused: "refused",
	edge.StoreNotFound: "not_found", edge.StoreSourceFailed: "local_file",
}

// takeTiering counts all closed segments as lag while a leader does not know its remote segments, because it cannot upload then.
func (s *snapshot) takeTiering(m *partition.Manager) {
	s.tiered = make(map[string]remotelog.Usage)
	for _, p := range m.Partitions() {
		if l := p.Log(); p.Role() == partition.Leader && l.Config().Tiering.Enabled && l.Usable() {
			s.tiered[p.Key().Topic] = s.tiered[p.Key().Topic].Plus(l.Remote().Usage())
		}
	}
}

func (e emitter) tiering(s *snapshot) {
	for topic, usage := range s.tiered {
		e.gauge(remoteBytes, float64(usage.RemoteBytes), topic)
		e.gauge(remoteSegments, float64(usage.RemoteSegments), topic)
		e.gauge(copyLagBytes, float64(usage.LagBytes), topic)
		e.gauge(copyLagCount, float64(usage.LagSegments), topic)
	}
}

// objectStore also shows the counters that are 0, so that Prometheus sees the first error as an increase.
func (e emitter) objectStore(s *snapshot) {
	for _, op := range []edge.StoreOpKind{edge.StorePut, edge.StoreGet, edge.StoreDelete} {
		all := s.store[host.StoreOutcome{Op: op}]
		for kind, label := range storeErrorLabels {
			failed := s.store[host.StoreOutcome{Op: op, Err: kind}].Operations
			e.counter(storeErrors, failed, op.String(), label)
			all.Operations += failed
		}
		e.counter(storeRequests, all.Operations, op.String())
		if op != edge.StoreDelete {
			e.counter(storeBytes, all.Bytes, op.String())
		}
	}
}
