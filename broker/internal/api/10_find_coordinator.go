package api

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// FindCoordinator (key 10, versions 0 to 6): the leader of the partition of
// __consumer_offsets that the group's name hashes to, or of __transaction_state
// for a transactional id. From version 4 on it takes several keys (KIP-699), from version 6 on
// those of share-partitions, whose state is in __share_group_state (KIP-932).

const (
	coordinatorTypeGroup       = 0
	coordinatorTypeTransaction = 1
	coordinatorTypeShare       = 2
	// shareVersion is the first that knows share coordinators.
	shareVersion = 6
)

func (s *Server) findCoordinator(c *step.Context, r *conn.Request) {
	var req kmsg.FindCoordinatorRequest
	if !conn.Decode(s.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrFindCoordinatorResponse()
	asked := req.CoordinatorKeys
	if r.Version < 4 {
		asked = []string{req.CoordinatorKey}
	}
	for _, key := range asked {
		broker, code := s.coordinator(c, r, req.CoordinatorType, key)
		var e meta.Endpoint
		if code == 0 {
			var ok bool
			if e, ok = s.endpoint(broker, r.Listener); !ok {
				code = errcode.CoordinatorNotAvailable
			}
		}
		found := kmsg.NewFindCoordinatorResponseCoordinator()
		found.Key, found.ErrorCode, found.NodeID, found.Port = key, code, -1, -1
		if code != 0 {
			found.ErrorMessage = kmsg.StringPtr(kerr.ErrorForCode(code).Error())
		} else {
			found.NodeID, found.Host, found.Port = broker.ID, e.Host, e.Port
		}
		resp.Coordinators = append(resp.Coordinators, found)
	}
	if r.Version < 4 {
		f := resp.Coordinators[0]
		resp.ErrorCode, resp.ErrorMessage, resp.NodeID, resp.Host, resp.Port = f.ErrorCode, f.ErrorMessage, f.NodeID, f.Host, f.Port
		resp.Coordinators = nil
	}
	s.responder.Respond(c, r.ID, resp)
}

func (s *Server) coordinator(c *step.Context, r *conn.Request, kind int8, key string) (*meta.Broker, int16) {
	name := meta.OffsetsTopic
	switch kind {
	case coordinatorTypeGroup:
		if !s.gate.May(r.Session, acl.Describe, acl.Group, key) {
			return nil, errcode.GroupAuthorizationFailed
		}
	case coordinatorTypeTransaction:
		if !s.gate.May(r.Session, acl.Describe, acl.TransactionalID, key) {
			return nil, errcode.TransactionalIDAuthorizationFailed
		}
		name = meta.TransactionsTopic
	case coordinatorTypeShare:
		if r.Version < shareVersion {
			return nil, errcode.InvalidRequest
		}
		if !s.gate.MayCluster(r.Session, acl.ClusterAction) {
			return nil, errcode.ClusterAuthorizationFailed
		}
		k, err := persister.ParseKey(key)
		if err != nil {
			return nil, errcode.InvalidRequest
		}
		name, key = meta.ShareStateTopic, k.String()
	default:
		return nil, errcode.InvalidRequest
	}
	topic := s.image.Topic(name)
	if topic == nil {
		s.createInternalTopic(c, name)
		return nil, errcode.CoordinatorNotAvailable
	}
	p := topic.Partitions[meta.CoordinatorPartition(key, len(topic.Partitions))]
	b := s.image.Broker(p.Leader)
	if b == nil || b.Fenced {
		return nil, errcode.CoordinatorNotAvailable
	}
	return b, 0
}
