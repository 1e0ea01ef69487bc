package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
)

// DeleteRecords (key 21, versions 0 to 2) moves the log start of partitions that
// this broker leads; -1 means up to the high watermark (KIP-107).
//
// Authorisation: DELETE on each topic.

// DeleteRecords answers when every live replica has followed.
func (d *Data) DeleteRecords(c *step.Context, r *conn.Request) {
	var req kmsg.DeleteRecordsRequest
	if !conn.Decode(d.responder, c, r, &req) {
		return
	}
	out := &partition.DeleteRecords{Request: r.ID, TimeoutMillis: req.TimeoutMillis}
	d.asked.reset()
	for i := range req.Topics {
		topic := req.Topics[i].Topic
		allowed := d.gate.May(r.Session, acl.Delete, acl.Topic, topic)
		for _, p := range req.Topics[i].Partitions {
			part := partition.DeletePart{Topic: topic, Partition: p.Partition, Offset: p.Offset}
			if !allowed {
				part.Refuse(errcode.TopicAuthorizationFailed)
			}
			if place, again := d.asked.place(onceKey{topic: topic, partition: p.Partition}); again { // of two offsets the later counts
				out.Parts[place] = part
			} else {
				out.Parts = append(out.Parts, part)
			}
		}
	}
	d.partitions.DeleteRecords(c, out)
}

// AnswerDeleteRecords implements partition.Answerer.
func (d *Data) AnswerDeleteRecords(c *step.Context, r *partition.DeleteRecords) {
	resp := kmsg.NewPtrDeleteRecordsResponse()
	for i := range r.Parts {
		part := &r.Parts[i]
		if i == 0 || part.Topic != r.Parts[i-1].Topic {
			t := kmsg.NewDeleteRecordsResponseTopic()
			t.Topic = part.Topic
			resp.Topics = append(resp.Topics, t)
		}
		out := kmsg.NewDeleteRecordsResponseTopicPartition()
		out.Partition, out.ErrorCode, out.LowWatermark = part.Partition, part.ErrorCode, part.LowWatermark
		t := &resp.Topics[len(resp.Topics)-1]
		t.Partitions = append(t.Partitions, out)
	}
	d.responder.Respond(c, r.Request, resp)
}
