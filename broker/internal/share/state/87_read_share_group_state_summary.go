package state

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ReadShareGroupStateSummary (key 87, versions 0 and 1): from which offset on a group reads a
// partition, for those who tell its lag. A share-partition that is not initialised has -1.
//
//   - 1 says how many offsets behind it nobody is given any more (KIP-1226).
//
// Authorisation: CLUSTER_ACTION.

// ReadShareGroupStateSummary answers when what was written before has been decided.
func (m *Manager) ReadShareGroupStateSummary(c *step.Context, r *conn.Request) {
	var req kmsg.ReadShareGroupStateSummaryRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrReadShareGroupStateSummaryResponse()
	q := &request{group: req.GroupID, resp: resp}
	resp.Topics = make([]kmsg.ReadShareGroupStateSummaryResponseTopic, len(req.Topics))
	for i, t := range req.Topics {
		out := &resp.Topics[i]
		q.hollow = q.hollow || len(t.Partitions) == 0
		out.TopicID, out.Partitions = t.TopicID, make([]kmsg.ReadShareGroupStateSummaryResponseTopicPartition, len(t.Partitions))
		for k, p := range t.Partitions {
			out.Partitions[k].Partition = p.Partition
			q.add(opReadSummary, t.TopicID, p.Partition, persister.State{}, &out.Partitions[k])
		}
	}
	m.begin(c, r, q)
}
