package api

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// inspector looks at the batches of Produce requests: their CRC, and each of
// their records, decompressed if need be, and compresses them as the topic wants; and at the CRC of those that a leader
// answers with. What cannot be read it leaves to the step that consumes the frame.
type inspector struct {
	header  wire.RequestHeader
	produce wire.ProduceRequest
	scratch record.Scratch
	spare   *partition.FetchVerdict // not given out: the last answer was to no fetch
}

// NewInspector returns what inspects the requests of clients and the answers of
// leaders.
func NewInspector() edge.Inspector { return &inspector{} }

// Needs implements edge.Inspector.
func (*inspector) Needs(frame *edge.Buffer) bool { return wire.IsProduce(frame.Bytes()) }

// Inspect implements edge.Inspector.
func (i *inspector) Inspect(frame *edge.Buffer, brief any, used edge.Verdict) edge.Verdict {
	if !i.Needs(frame) {
		return nil
	}
	body, err := i.header.ParseUnnamed(frame.Bytes())
	if err != nil || i.header.Version < wire.ProduceVersionMin || i.header.Version > wire.ProduceVersionMax {
		return nil
	}
	i.produce.Version = i.header.Version
	if i.produce.ReadFrom(body) != nil {
		return nil
	}
	verdict, _ := used.(*partition.Verdict)
	if verdict == nil || verdict.IsAwaited() {
		verdict = new(partition.Verdict)
	}
	verdict.Reset(frame)
	compressions, _ := brief.(*partition.Compressions)
	i.scratch.BeginRequest(frame.Len())
	defer i.scratch.EndRequest()
	for t := range i.produce.Topics {
		topic := &i.produce.Topics[t]
		stored := compressions.Of(topic.Topic, topic.TopicID)
		for p := range topic.Partitions {
			verdict.Inspect(topic.Partitions[p].Records, stored, &i.scratch)
		}
	}
	return verdict
}

// InspectAnswer implements edge.Inspector.
func (i *inspector) InspectAnswer(frame *edge.Buffer, used edge.Verdict) edge.Verdict {
	verdict, _ := used.(*partition.FetchVerdict)
	if verdict == nil {
		if i.spare == nil {
			i.spare = new(partition.FetchVerdict)
		}
		verdict = i.spare
	}
	if !verdict.Inspect(frame) {
		return nil
	}
	if verdict == i.spare {
		i.spare = nil
	}
	return verdict
}
