package group

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// MarkerAnswerer hears how a WriteMarker ended.
type MarkerAnswerer interface {
	// MarkerWritten has one of the codes that a transaction coordinator expects of a
	// partition's leader. With 0 the marker is in the log, and what it decides can be seen.
	// NOT_LEADER_OR_FOLLOWER asks for another try, here or elsewhere. INVALID_PRODUCER_EPOCH
	// and TRANSACTION_COORDINATOR_FENCED say that the marker is out of date.
	MarkerWritten(c *step.Context, token edge.Token, code int16)
}

// SetMarkerAnswerer names who hears of markers; call it before the first WriteMarker.
func (m *Manager) SetMarkerAnswerer(a MarkerAnswerer) { m.markers = a }

// WriteMarker ends a transaction in a partition of __consumer_offsets: it decides the offsets
// that are pending there for its producer. It may be repeated, since a marker without pending
// offsets changes nothing. Every call ends in one MarkerWritten with the token, which may
// come before WriteMarker returns.
func (m *Manager) WriteMarker(c *step.Context, partition int32, marker record.Marker, token edge.Token) {
	code := m.runtime.Check(partition)
	if code == errcode.None && m.runtime.Full(partition) {
		code = errcode.CoordinatorNotAvailable
	}
	if code != errcode.None {
		m.markers.MarkerWritten(c, token, markerCode(code))
		return
	}
	m.runtime.WriteMarker(c, partition, marker, op{kind: opMarker, marker: token})
}

// markerCode turns codes for clients into such as a transaction coordinator tries again
// after: it sent the marker to the leader of a partition, and knows of no group coordinator.
func markerCode(code int16) int16 {
	switch code {
	case errcode.CoordinatorNotAvailable, errcode.CoordinatorLoadInProgress, errcode.NotCoordinator:
		return errcode.NotLeaderForPartition
	}
	return code
}
