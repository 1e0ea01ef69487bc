package state

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// DeleteShareGroupState (key 86, version 0): a group reads a partition no more. That there is no
// state is fine.
//
// Authorisation: CLUSTER_ACTION.

// DeleteShareGroupState answers when the state is gone.
func (m *Manager) DeleteShareGroupState(c *step.Context, r *conn.Request) {
	var req kmsg.DeleteShareGroupStateRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrDeleteShareGroupStateResponse()
	q := &request{group: req.GroupID, resp: resp}
	resp.Topics = make([]kmsg.DeleteShareGroupStateResponseTopic, len(req.Topics))
	for i, t := range req.Topics {
		out := &resp.Topics[i]
		q.hollow = q.hollow || len(t.Partitions) == 0
		out.TopicID, out.Partitions = t.TopicID, make([]kmsg.DeleteShareGroupStateResponseTopicPartition, len(t.Partitions))
		for k, p := range t.Partitions {
			out.Partitions[k].Partition = p.Partition
			q.add(opDelete, t.TopicID, p.Partition, persister.State{}, &out.Partitions[k])
		}
	}
	m.begin(c, r, q)
}
