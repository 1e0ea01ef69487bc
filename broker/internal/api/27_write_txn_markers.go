package api

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// WriteTxnMarkers (key 27, versions 1 and 2): the transaction coordinator ends a
// transaction in the partitions that this broker leads. The answer comes when the markers
// are below their high watermarks. Those for __consumer_offsets go by the groups, which
// decide about offsets that were committed in the transaction.
//
//   - 2 says by which transaction.version the producer works. Since 2 a marker bears the epoch of the
//     next transaction, which one that comes late must not end.
//
// Authorisation: CLUSTER_ACTION, or ALTER on the cluster for an operator who ends a hanging
// transaction (KIP-664).

// markersWait is a request whose markers are being written.
type markersWait struct {
	id      uint32
	request conn.RequestID
	resp    *kmsg.WriteTxnMarkersResponse
	places  []*kmsg.WriteTxnMarkersResponseMarkerTopicPartition
	waiting int
}

func (s *Server) writeTxnMarkers(c *step.Context, r *conn.Request) {
	var req kmsg.WriteTxnMarkersRequest
	if !conn.Decode(s.responder, c, r, &req) {
		return
	}
	s.nextToken++
	w := &markersWait{id: uint32(s.nextToken), request: r.ID, resp: markersResponse(&req)}
	for i := range w.resp.Markers {
		for k := range w.resp.Markers[i].Topics {
			for j := range w.resp.Markers[i].Topics[k].Partitions {
				w.places = append(w.places, &w.resp.Markers[i].Topics[k].Partitions[j])
			}
		}
	}
	may := s.gate.MayCluster(r.Session, acl.ClusterAction) || s.gate.MayCluster(r.Session, acl.Alter)
	if w.waiting = len(w.places); w.waiting == 0 || !may {
		for _, p := range w.places {
			p.ErrorCode = errcode.ClusterAuthorizationFailed
		}
		s.responder.Respond(c, r.ID, w.resp)
		return
	}
	s.markers = append(s.markers, w)
	place := uint64(0)
	for i := range req.Markers {
		in := &req.Markers[i]
		m := record.Marker{ProducerID: in.ProducerID, ProducerEpoch: in.ProducerEpoch, CoordinatorEpoch: in.CoordinatorEpoch,
			Type: record.ControlAbort, TimestampMs: int64(c.Wall)}
		if in.Committed {
			m.Type = record.ControlCommit
		}
		for _, t := range in.Topics {
			for _, index := range t.Partitions {
				key, token := log.Partition{Topic: t.Topic, Index: index}, edge.Token{Owner: step.OwnerMarkers, A: w.id, B: place}
				place++
				if in.TransactionVersion >= 2 && s.data.partitions.Ongoing(key, m.ProducerID, m.ProducerEpoch) {
					s.MarkerWritten(c, token, errcode.InvalidProducerEpoch)
					continue
				}
				s.writeMarker(c, key, m, token)
			}
		}
	}
}

// markersResponse is the answer without its codes.
func markersResponse(req *kmsg.WriteTxnMarkersRequest) *kmsg.WriteTxnMarkersResponse {
	resp := kmsg.NewPtrWriteTxnMarkersResponse()
	for i := range req.Markers {
		m := kmsg.NewWriteTxnMarkersResponseMarker()
		m.ProducerID = req.Markers[i].ProducerID
		for _, t := range req.Markers[i].Topics {
			out := kmsg.NewWriteTxnMarkersResponseMarkerTopic()
			out.Topic = t.Topic
			for _, index := range t.Partitions {
				p := kmsg.NewWriteTxnMarkersResponseMarkerTopicPartition()
				p.Partition = index
				out.Partitions = append(out.Partitions, p)
			}
			m.Topics = append(m.Topics, out)
		}
		resp.Markers = append(resp.Markers, m)
	}
	return resp
}

// writeMarker appends a marker; MarkerWritten tells of its end, in this step or later.
func (s *Server) writeMarker(c *step.Context, key log.Partition, m record.Marker, token edge.Token) {
	if key.Topic == meta.OffsetsTopic {
		s.groups.WriteMarker(c, key.Index, m, token)
		return
	}
	batch := s.builder.AppendMarker(nil, m)
	b := edge.NewBuffer(batch)
	s.data.partitions.AppendInternal(c, key, b, token)
	b.Release()
}

// Settle handles the markers that have been written; it tells whether there were any.
func (s *Server) Settle(c *step.Context) bool {
	s.written = s.data.partitions.TakeInternal(step.OwnerMarkers, s.written[:0])
	for i := range s.written {
		s.MarkerWritten(c, s.written[i].Token, s.written[i].Error)
	}
	return len(s.written) > 0
}

// MarkerWritten ends one marker of a request, with a Kafka error code.
func (s *Server) MarkerWritten(c *step.Context, token edge.Token, code int16) {
	i := slices.IndexFunc(s.markers, func(w *markersWait) bool { return w.id == token.A })
	w := s.markers[i]
	w.places[token.B].ErrorCode = code
	if w.waiting--; w.waiting == 0 {
		s.markers = slices.Delete(s.markers, i, i+1)
		s.responder.Respond(c, w.request, w.resp)
	}
}
