package state

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ReadShareGroupState (key 84, version 0): who has been elected leader of a partition asks what the
// one before has left there. From then on those with an older leader epoch are fenced.
//
// Authorisation: CLUSTER_ACTION.

// ReadShareGroupState answers when what was written before has been decided.
func (m *Manager) ReadShareGroupState(c *step.Context, r *conn.Request) {
	var req kmsg.ReadShareGroupStateRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrReadShareGroupStateResponse()
	q := &request{group: req.GroupID, resp: resp}
	resp.Topics = make([]kmsg.ReadShareGroupStateResponseTopic, len(req.Topics))
	for i, t := range req.Topics {
		out := &resp.Topics[i]
		q.hollow = q.hollow || len(t.Partitions) == 0
		out.TopicID, out.Partitions = t.TopicID, make([]kmsg.ReadShareGroupStateResponseTopicPartition, len(t.Partitions))
		for k, p := range t.Partitions {
			out.Partitions[k].Partition = p.Partition
			q.add(opRead, t.TopicID, p.Partition, persister.State{LeaderEpoch: p.LeaderEpoch}, &out.Partitions[k])
		}
	}
	m.begin(c, r, q)
}
