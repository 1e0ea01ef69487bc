package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/step"
)

// OffsetForLeaderEpoch (key 23, versions 2 to 4): where a leader epoch ended, so
// that a consumer can tell whether its position was truncated (KIP-320). Only
// the leader answers (KIP-101).

// OffsetForLeaderEpoch answers at once.
func (d *Data) OffsetForLeaderEpoch(c *step.Context, r *conn.Request) {
	var req kmsg.OffsetForLeaderEpochRequest
	if !conn.Decode(d.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrOffsetForLeaderEpochResponse()
	follower := d.gate.MayCluster(r.Session, acl.ClusterAction)
	for i := range req.Topics {
		allowed := follower || d.gate.May(r.Session, acl.Describe, acl.Topic, req.Topics[i].Topic)
		t := kmsg.NewOffsetForLeaderEpochResponseTopic()
		t.Topic = req.Topics[i].Topic
		for _, p := range req.Topics[i].Partitions {
			out := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
			out.Partition, out.ErrorCode = p.Partition, errcode.TopicAuthorizationFailed
			if allowed {
				end := d.partitions.EndOffsetForEpoch(log.Partition{Topic: t.Topic, Index: p.Partition}, p.CurrentLeaderEpoch, p.LeaderEpoch)
				out.ErrorCode, out.LeaderEpoch, out.EndOffset = end.ErrorCode, end.LeaderEpoch, end.EndOffset
			}
			t.Partitions = append(t.Partitions, out)
		}
		resp.Topics = append(resp.Topics, t)
	}
	d.responder.Respond(c, r.ID, resp)
}
