package api

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// AlterReplicaLogDirs (key 34, versions 1 and 2) says in which directory a replica
// belongs. A node has one log directory, so that each is there already. Tools take
// a broker without this key for one of before Kafka 1.0.
//
// Authorisation: ALTER on the cluster.

func (s *Server) alterReplicaLogDirs(c *step.Context, r *conn.Request) {
	var req kmsg.AlterReplicaLogDirsRequest
	if !conn.Decode(s.responder, c, r, &req) {
		return
	}
	allowed := s.gate.MayCluster(r.Session, acl.Alter)
	resp := kmsg.NewPtrAlterReplicaLogDirsResponse()
	for i := range req.Dirs {
		dir := &req.Dirs[i]
		for j := range dir.Topics {
			t := kmsg.NewAlterReplicaLogDirsResponseTopic()
			t.Topic = dir.Topics[j].Topic
			for _, index := range dir.Topics[j].Partitions {
				out := kmsg.NewAlterReplicaLogDirsResponseTopicPartition()
				out.Partition = index
				switch {
				case !allowed:
					out.ErrorCode = errcode.ClusterAuthorizationFailed
				case dir.Dir != s.self.LogDir:
					out.ErrorCode = errcode.LogDirNotFound
				default:
					out.ErrorCode = s.lacksReplica(t.Topic, index)
				}
				t.Partitions = append(t.Partitions, out)
			}
			resp.Topics = append(resp.Topics, t)
		}
	}
	s.responder.Respond(c, r.ID, resp)
}

// lacksReplica is 0 if this broker has a replica of a partition.
func (s *Server) lacksReplica(topic string, index int32) int16 {
	t := s.image.Topic(topic)
	switch {
	case t == nil || index < 0 || int(index) >= len(t.Partitions):
		return errcode.UnknownTopicOrPartition
	case !slices.Contains(t.Partitions[index].Replicas, s.self.NodeID):
		return errcode.ReplicaNotAvailable
	}
	return 0
}
