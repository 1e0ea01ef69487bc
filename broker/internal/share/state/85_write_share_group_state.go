package state

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// WriteShareGroupState (key 85, versions 0 and 1): a partition's leader says what has become of
// records that a group was given. Only what has changed need be said.
//
//   - 1 says how many offsets nobody is given any more (KIP-1226).
//
// Authorisation: CLUSTER_ACTION.

// WriteShareGroupState answers when it is committed.
func (m *Manager) WriteShareGroupState(c *step.Context, r *conn.Request) {
	var req kmsg.WriteShareGroupStateRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrWriteShareGroupStateResponse()
	q := &request{group: req.GroupID, resp: resp}
	resp.Topics = make([]kmsg.WriteShareGroupStateResponseTopic, len(req.Topics))
	for i, t := range req.Topics {
		out := &resp.Topics[i]
		q.hollow = q.hollow || len(t.Partitions) == 0
		out.TopicID, out.Partitions = t.TopicID, make([]kmsg.WriteShareGroupStateResponseTopicPartition, len(t.Partitions))
		for k, p := range t.Partitions {
			out.Partitions[k].Partition = p.Partition
			q.add(opWrite, t.TopicID, p.Partition, written(&p), &out.Partitions[k])
		}
	}
	m.begin(c, r, q)
}

func written(p *kmsg.WriteShareGroupStateRequestTopicPartition) persister.State {
	s := persister.State{StateEpoch: p.StateEpoch, LeaderEpoch: p.LeaderEpoch, StartOffset: p.StartOffset, DeliveryCompleteCount: p.DeliveryCompleteCount}
	for _, b := range p.StateBatches {
		s.Batches = append(s.Batches, persister.Batch{First: b.FirstOffset, Last: b.LastOffset, State: b.DeliveryState, DeliveryCount: b.DeliveryCount})
	}
	return s
}
