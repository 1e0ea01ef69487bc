package api

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
)

// A client that is above its quota is told so in its answer, and then nothing more of its
// connection begins until it is within the quota again (KIP-219).

// clientOf is whom a request's quotas are for.
func clientOf(r *conn.Request) quota.Client {
	return quota.Client{User: r.Session.Principal.Name, ID: r.ClientID}
}

// throttleProduce counts a request that is about to be answered, also with errors, and
// also if it gets no answer. It returns for how many milliseconds the client is silenced.
func (d *Data) throttleProduce(c *step.Context, p *partition.Produce) int32 {
	if !d.quotas.Produce.On() && !d.quotas.Work.On() {
		return 0
	}
	r := d.responder.Get(p.Request)
	if r == nil {
		return 0
	}
	wait := d.quotas.Produce.Use(c.Now, clientOf(r), int64(r.Frame.Len()))
	if p.Acks != 0 { // with Kafka the work for who wants no answer is free
		wait = max(wait, d.quotas.Work.Owes(c.Now, clientOf(r)))
	}
	d.responder.Throttle(c, p.Request, wait)
	return wait
}

// Owes implements conn.Debts. What nodes ask of each other is exempt.
func (s *Server) Owes(c *step.Context, r *conn.Request) int32 {
	if !s.quotas.Work.On() || s.self.Listeners[r.Listener].Controller || kmsg.Key(r.Key) == kmsg.WriteTxnMarkers {
		return 0
	}
	return s.quotas.Work.Owes(c.Now, clientOf(r))
}

// Quotas returns what clients are limited by.
func (s *Server) Quotas() *quota.Clients { return s.quotas }

// throttleMutation silences a client as the controller has told it to be: whoever has created
// or deleted too many partitions (KIP-599).
func (s *Server) throttleMutation(c *step.Context, f *forward, body []byte) {
	switch kmsg.Key(f.key) {
	case kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions:
		if len(body) >= 4 { // throttle_time_ms comes first in each version
			s.responder.Throttle(c, f.request, int32(binary.BigEndian.Uint32(body)))
		}
	}
}

// resultBytes is about what a partition takes in the answer to a fetch besides its batches.
const resultBytes = 64

// Withholds implements partition.Answerer.
func (d *Data) Withholds(c *step.Context, f *partition.Fetch) bool {
	if !d.quotas.Fetch.On() && !d.quotas.Work.On() {
		return false
	}
	r := d.responder.Get(f.Request)
	if r == nil {
		return false
	}
	bytes := int64(resultBytes * (1 + len(f.Results)))
	for i := range f.Results {
		bytes += int64(f.Results[i].Bytes)
	}
	if f.ThrottleMillis = d.quotas.Work.Owes(c.Now, clientOf(r)); f.ThrottleMillis == 0 {
		f.ThrottleMillis = d.quotas.Fetch.Ask(c.Now, clientOf(r), bytes)
	}
	d.responder.Throttle(c, f.Request, f.ThrottleMillis)
	return f.ThrottleMillis > 0
}
