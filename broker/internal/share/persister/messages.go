package persister

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// The requests that share coordinators answer.
const (
	apiInitialize  int16 = 83
	apiRead        int16 = 84
	apiWrite       int16 = 85
	apiDelete      int16 = 86
	apiReadSummary int16 = 87
)

const (
	findCoordinatorVersion      = 6
	coordinatorTypeShare   int8 = 2
)

// find asks any broker for a coordinator while the coordinators have no log: it has that created.
// Where the coordinator is the metadata will say.
func (p *Persister) find(c *step.Context, k Key) {
	if c.Now < p.findAgain || p.image.Topic(meta.ShareStateTopic) != nil {
		return
	}
	active := slices.DeleteFunc(slices.Clone(p.image.Brokers), func(b *meta.Broker) bool { return !p.image.Active(b.ID) })
	if len(active) == 0 {
		return
	}
	p.findAgain = c.Now.Add(maxBackoff)
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.SetVersion(findCoordinatorVersion)
	req.CoordinatorType, req.CoordinatorKeys = coordinatorTypeShare, []string{k.String()}
	to := active[c.Random.IntN(len(active))].ID
	p.sender.Send(c, caller.EncodeCall(to, caller.ChannelShareState, req, edge.Token{Owner: p.owner, Kind: Kind}))
}

// encode returns the request with the calls of r.
func (p *Persister) encode(r *request) kmsg.Request {
	slices.SortStableFunc(r.calls, func(a, b *call) int { return a.key.Topic.Compare(b.key.Topic) })
	var req kmsg.Request
	switch r.api {
	case apiInitialize:
		req = &kmsg.InitializeShareGroupStateRequest{GroupID: r.group, Topics: byTopic(r.calls, initializeTopic)}
	case apiRead:
		req = &kmsg.ReadShareGroupStateRequest{GroupID: r.group, Topics: byTopic(r.calls, readTopic)}
	case apiWrite:
		req = &kmsg.WriteShareGroupStateRequest{GroupID: r.group, Topics: byTopic(r.calls, writeTopic)}
	case apiDelete:
		req = &kmsg.DeleteShareGroupStateRequest{GroupID: r.group, Topics: byTopic(r.calls, deleteTopic)}
	case apiReadSummary:
		req = &kmsg.ReadShareGroupStateSummaryRequest{GroupID: r.group, Topics: byTopic(r.calls, summaryTopic)}
	}
	if p.image.FeatureLevel(config.MetadataVersion) >= config.Metadata4_2 { // before all have version 0 only
		req.SetVersion(req.MaxVersion())
	}
	return req
}

// byTopic builds a topic of a request from each run of calls that have theirs in common.
func byTopic[T any](calls []*call, build func(id meta.TopicID, calls []*call) T) (topics []T) {
	for len(calls) > 0 {
		id := calls[0].key.Topic
		n := slices.IndexFunc(calls, func(x *call) bool { return x.key.Topic != id })
		if n < 0 {
			n = len(calls)
		}
		topics = append(topics, build(id, calls[:n]))
		calls = calls[n:]
	}
	return topics
}

func initializeTopic(id meta.TopicID, calls []*call) kmsg.InitializeShareGroupStateRequestTopic {
	t := kmsg.InitializeShareGroupStateRequestTopic{TopicID: id}
	for _, x := range calls {
		t.Partitions = append(t.Partitions, kmsg.InitializeShareGroupStateRequestTopicPartition{
			Partition: x.key.Partition, StateEpoch: x.state.StateEpoch, StartOffset: x.state.StartOffset,
		})
	}
	return t
}

func readTopic(id meta.TopicID, calls []*call) kmsg.ReadShareGroupStateRequestTopic {
	t := kmsg.ReadShareGroupStateRequestTopic{TopicID: id}
	for _, x := range calls {
		t.Partitions = append(t.Partitions, kmsg.ReadShareGroupStateRequestTopicPartition{Partition: x.key.Partition, LeaderEpoch: x.state.LeaderEpoch})
	}
	return t
}

func writeTopic(id meta.TopicID, calls []*call) kmsg.WriteShareGroupStateRequestTopic {
	t := kmsg.WriteShareGroupStateRequestTopic{TopicID: id}
	for _, x := range calls {
		part := kmsg.WriteShareGroupStateRequestTopicPartition{
			Partition: x.key.Partition, StateEpoch: x.state.StateEpoch, LeaderEpoch: x.state.LeaderEpoch,
			StartOffset: x.state.StartOffset, DeliveryCompleteCount: x.state.DeliveryCompleteCount,
		}
		for _, b := range x.state.Batches {
			part.StateBatches = append(part.StateBatches, kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch{
				FirstOffset: b.First, LastOffset: b.Last, DeliveryState: b.State, DeliveryCount: b.DeliveryCount,
			})
		}
		t.Partitions = append(t.Partitions, part)
	}
	return t
}

func deleteTopic(id meta.TopicID, calls []*call) kmsg.DeleteShareGroupStateRequestTopic {
	t := kmsg.DeleteShareGroupStateRequestTopic{TopicID: id}
	for _, x := range calls {
		t.Partitions = append(t.Partitions, kmsg.DeleteShareGroupStateRequestTopicPartition{Partition: x.key.Partition})
	}
	return t
}

func summaryTopic(id meta.TopicID, calls []*call) kmsg.ReadShareGroupStateSummaryRequestTopic {
	t := kmsg.ReadShareGroupStateSummaryRequestTopic{TopicID: id}
	for _, x := range calls {
		t.Partitions = append(t.Partitions, kmsg.ReadShareGroupStateSummaryRequestTopicPartition{Partition: x.key.Partition, LeaderEpoch: x.state.LeaderEpoch})
	}
	return t
}

// partition is a share-partition's place in the answer to its group.
type partition struct {
	topic meta.TopicID
	index int32
}

// decode returns what an answer says of each share-partition; nothing if there is no answer.
func decode(reply *caller.Reply, api int16) map[partition]Result {
	if reply.Status != caller.OK {
		return nil
	}
	resp := kmsg.ResponseForKey(api)
	resp.SetVersion(reply.Version)
	if resp.ReadFrom(reply.Body) != nil {
		return nil
	}
	results := make(map[partition]Result)
	add := func(topic [16]byte, index int32, code int16, message *string, s State) {
		r := Result{ErrorCode: code, State: s}
		if message != nil {
			r.Message = *message
		}
		results[partition{topic, index}] = r
	}
	switch resp := resp.(type) {
	case *kmsg.InitializeShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{})
			}
		}
	case *kmsg.ReadShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				s := State{StateEpoch: p.StateEpoch, StartOffset: p.StartOffset, DeliveryCompleteCount: -1}
				for _, b := range p.StateBatches {
					s.Batches = append(s.Batches, Batch{First: b.FirstOffset, Last: b.LastOffset, State: b.DeliveryState, DeliveryCount: b.DeliveryCount})
				}
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, s)
			}
		}
	case *kmsg.WriteShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{})
			}
		}
	case *kmsg.DeleteShareGroupStateResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage, State{})
			}
		}
	case *kmsg.ReadShareGroupStateSummaryResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode, p.ErrorMessage,
					State{StateEpoch: p.StateEpoch, LeaderEpoch: p.LeaderEpoch, StartOffset: p.StartOffset, DeliveryCompleteCount: p.DeliveryCompleteCount})
			}
		}
	}
	return results
}
