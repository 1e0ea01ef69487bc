package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ListOffsets (key 2, versions 1 to 11): the first offset at or after a time, or
// one with a name: -1 latest, -2 earliest, -3 largest timestamp (version 7), -4
// earliest local (8), -5 latest tiered (9), -6 earliest not uploaded (11). A
// partition that is asked for twice is refused, as in Kafka.

const listOffsetsTimeoutVersion = 10

// listOffsetsSince is the first version that knows each named offset.
func listOffsetsSince(timestamp int64) int16 {
	switch timestamp {
	case partition.TimestampMax:
		return 7
	case partition.TimestampEarliestLocal:
		return 8
	case partition.TimestampLatestTiered:
		return 9
	case partition.TimestampEarliestUpload:
		return 11
	}
	return 1
}

// ListOffsets looks offsets up by time.
func (d *Data) ListOffsets(c *step.Context, r *conn.Request) {
	var req kmsg.ListOffsetsRequest
	if !conn.Decode(d.responder, c, r, &req) {
		return
	}
	l := d.partitions.NewListOffsets()
	l.Request, l.Version, l.ReplicaID, l.ReadCommitted = r.ID, r.Version, req.ReplicaID, req.IsolationLevel == 1
	if r.Version >= listOffsetsTimeoutVersion {
		l.TimeoutMillis = req.TimeoutMillis
	}
	d.asked.reset()
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			part := partition.ListPart{Topic: t.Topic, Partition: p.Partition, LeaderEpoch: p.CurrentLeaderEpoch, Timestamp: p.Timestamp}
			if p.Timestamp < partition.TimestampEarliestUpload || r.Version < listOffsetsSince(p.Timestamp) {
				part.Refuse(errcode.UnsupportedVersion)
			}
			if !d.gate.May(r.Session, acl.Describe, acl.Topic, t.Topic) {
				part.Refuse(errcode.TopicAuthorizationFailed)
			}
			if place, again := d.asked.place(onceKey{topic: t.Topic, partition: p.Partition}); again {
				l.Parts[place].Refuse(errcode.InvalidRequest)
				continue
			}
			l.Parts = append(l.Parts, part)
		}
	}
	d.partitions.ListOffsets(c, l)
}

// AnswerListOffsets implements partition.Answerer.
func (d *Data) AnswerListOffsets(c *step.Context, l *partition.ListOffsets) {
	resp := kmsg.NewPtrListOffsetsResponse()
	for i := range l.Parts {
		part := &l.Parts[i]
		if i == 0 || part.Topic != l.Parts[i-1].Topic {
			t := kmsg.NewListOffsetsResponseTopic()
			t.Topic = part.Topic
			resp.Topics = append(resp.Topics, t)
		}
		out := kmsg.NewListOffsetsResponseTopicPartition()
		out.Partition, out.ErrorCode = part.Partition, part.ErrorCode
		out.Offset, out.Timestamp, out.LeaderEpoch = part.Offset, part.OffsetTimestamp, part.OffsetEpoch
		t := &resp.Topics[len(resp.Topics)-1]
		t.Partitions = append(t.Partitions, out)
	}
	d.responder.Respond(c, l.Request, resp)
}
