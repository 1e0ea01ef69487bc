package state

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// InitializeShareGroupState (key 83, version 0): a group's coordinator says from which offset on the
// group reads a partition, -1 if its leader is to find out. The state epoch tells a later beginning
// from an earlier one; with the same epoch it begins anew, too.
//
// Authorisation: CLUSTER_ACTION.

// InitializeShareGroupState answers when the share-partitions have begun.
func (m *Manager) InitializeShareGroupState(c *step.Context, r *conn.Request) {
	var req kmsg.InitializeShareGroupStateRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrInitializeShareGroupStateResponse()
	q := &request{group: req.GroupID, resp: resp}
	resp.Topics = make([]kmsg.InitializeShareGroupStateResponseTopic, len(req.Topics))
	for i, t := range req.Topics {
		out := &resp.Topics[i]
		q.hollow = q.hollow || len(t.Partitions) == 0
		out.TopicID, out.Partitions = t.TopicID, make([]kmsg.InitializeShareGroupStateResponseTopicPartition, len(t.Partitions))
		for k, p := range t.Partitions {
			out.Partitions[k].Partition = p.Partition
			q.add(opInitialize, t.TopicID, p.Partition, persister.State{StateEpoch: p.StateEpoch, StartOffset: p.StartOffset}, &out.Partitions[k])
		}
	}
	m.begin(c, r, q)
}
