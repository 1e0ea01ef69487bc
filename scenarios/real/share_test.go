package real

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/wire"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// shareTalk has two members of a share group talk to a broker that says what a test wants, over
// connections with a tap.
type shareTalk struct {
	t       *testing.T
	members [2]*sharer
	ids     int32
	epochs  [2]int32
}

// says sends a request of a member and returns once the broker's answer has come; nil cuts the connection.
func (s *shareTalk) says(member int, req kmsg.Request, resp kmsg.Response) {
	s.t.Helper()
	client, broker := net.Pipe()
	c, err := listen(s.members[member], func(context.Context, string, string) (net.Conn, error) { return client, nil }, map[string]int32{"b": 1})(s.t.Context(), "tcp", "b")
	if err != nil {
		s.t.Fatal(err)
	}
	s.ids++
	go func() {
		head := make([]byte, 4)
		if _, err := io.ReadFull(broker, head); err != nil {
			s.t.Error(err)
		}
		if _, err := io.CopyN(io.Discard, broker, int64(binary.BigEndian.Uint32(head))); err != nil {
			s.t.Error(err)
		}
		if resp != nil {
			resp.SetVersion(1)
			body := resp.AppendTo(wire.AppendResponseHeader(nil, req.Key(), 1, s.ids))
			_, _ = broker.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)) // the reader will notice
		}
		_ = broker.Close() // likewise
	}()
	req.SetVersion(1)
	body := req.AppendTo(wire.AppendRequestHeader(nil, &wire.RequestHeader{Key: req.Key(), Version: 1, CorrelationID: s.ids}, true))
	if _, err := c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)); err != nil {
		s.t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, c); err != nil && resp != nil {
		s.t.Fatal(err)
	}
}

// fetch is a member's next request for records.
func (s *shareTalk) fetch(member int) *kmsg.ShareFetchRequest {
	req := kmsg.NewPtrShareFetchRequest()
	req.ShareSessionEpoch = s.epochs[member]
	s.epochs[member]++
	req.Topics = []kmsg.ShareFetchRequestTopic{{Partitions: []kmsg.ShareFetchRequestTopicPartition{{}}}}
	return req
}

// fetches gives a member records, as often delivered as the broker says.
func (s *shareTalk) fetches(member int, first, last int64, count int16) {
	s.t.Helper()
	resp := kmsg.NewPtrShareFetchResponse()
	p := kmsg.NewShareFetchResponseTopicPartition()
	if first <= last {
		p.AcquiredRecords = []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{{FirstOffset: first, LastOffset: last, DeliveryCount: count}}
	}
	resp.Topics = []kmsg.ShareFetchResponseTopic{{Partitions: []kmsg.ShareFetchResponseTopicPartition{p}}}
	s.says(member, s.fetch(member), resp)
}

// acknowledges has a member say something of records, and the broker answer with an error or none.
func (s *shareTalk) acknowledges(member int, first, last int64, kind int8, code int16) {
	s.t.Helper()
	req, resp := kmsg.NewPtrShareAcknowledgeRequest(), kmsg.NewPtrShareAcknowledgeResponse()
	req.ShareSessionEpoch = s.epochs[member]
	s.epochs[member]++
	req.Topics = []kmsg.ShareAcknowledgeRequestTopic{{Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{{
		AcknowledgementBatches: []kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{{FirstOffset: first, LastOffset: last, AcknowledgeTypes: []int8{kind}}}}}}}
	resp.Topics = []kmsg.ShareAcknowledgeResponseTopic{{Partitions: []kmsg.ShareAcknowledgeResponseTopicPartition{{ErrorCode: code}}}}
	s.says(member, req, resp)
}

// Goal: what members of a share group hear from brokers is judged. Method: records 0 to 9 are there. Each
// case plants one fault in what a broker says to two members.
func TestSharesAreJudged(t *testing.T) {
	const accept, release = 1, 2
	s := load(t, `
topics: { jobs: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
groups: { workers: { config: { share.auto.offset.reset: earliest } } }
workload:
  producers: [{ name: shop, topic: jobs, executor: constant-arrival-rate, rate: 1/s, config: { acks: all } }]
  consumers: [{ name: worker, group: workers, share: true, count: 2, topic: jobs }]
`)
	at := lin.Partition{}
	for _, c := range []struct {
		name string
		talk func(*shareTalk)
		want string
	}{
		{"right", func(s *shareTalk) {
			s.fetches(0, 0, 9, 1)
			s.acknowledges(0, 0, 4, accept, 0)
			s.acknowledges(0, 5, 9, release, 0)
			s.fetches(1, 5, 9, 2)
			s.acknowledges(1, 5, 9, accept, 0)
		}, ""},
		{"accepted, and given again", func(s *shareTalk) {
			s.fetches(0, 0, 9, 1)
			s.acknowledges(0, 0, 9, accept, 0)
			s.fetches(1, 3, 3, 2)
		}, lin.DeliveredAgain.String()},
		{"refused, and given again", func(s *shareTalk) {
			s.fetches(0, 0, 9, 1)
			s.acknowledges(0, 0, 9, accept, kerr.InvalidRecordState.Code)
			s.fetches(1, 3, 3, 2)
		}, ""},
		{"given to two", func(s *shareTalk) {
			s.fetches(0, 0, 9, 1)
			s.fetches(1, 3, 3, 2)
			s.fetches(0, 1, 0, 0) // the session of the first has not ended
		}, lin.TwoHolders.String()},
		{"not counted", func(s *shareTalk) {
			s.fetches(0, 0, 9, 1)
			s.acknowledges(0, 0, 9, release, 0)
			s.fetches(1, 0, 9, 1)
		}, lin.WrongDeliveryCount.String()},
		{"counted too often", func(s *shareTalk) { s.fetches(0, 0, 9, 3) }, lin.WrongDeliveryCount.String()},
		{"an answer was lost", func(s *shareTalk) {
			s.says(1, s.fetch(1), nil)
			s.fetches(0, 0, 9, 2)
		}, ""},
		{"left out", func(s *shareTalk) { s.fetches(0, 2, 9, 1) }, "skipped-by-group"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listening(s)
			l.terms.callFailed(1, at, 5, -time.Minute, -time.Minute)
			l.terms.callFailed(1, at, 5, time.Hour, time.Hour)
			w := &workload{scenario: s, recorder: l, ids: map[[16]byte]int32{{}: 0}}
			for i := range 10 {
				id := lin.BatchID(1<<idShift | i + 1)
				l.invoked(&identity{id: id, at: at}, true)
				l.answered(at, id, 0, int64(i), nil, false, false)
			}
			talk := &shareTalk{t: t}
			for i := range talk.members {
				talk.members[i] = w.newSharer(&s.Workload.Consumers[0], w.readerOf(&s.Workload.Consumers[0], int32(i)))
			}
			c.talk(talk)
			l.Checkers.Log.ReaderReset(9, at, 0, l.moment())
			for i := range 10 {
				l.delivered(&reader{number: 9, auditor: true}, &delivery{identity: identity{id: lin.BatchID(1<<idShift | i + 1), at: at}, offset: int64(i), producer: -1})
			}
			l.Checkers.Log.Drained(9, at, 10, l.moment())
			expectFound(t, l, c.want)
		})
	}
}

// Who was not asked for a while, or has led in another epoch meanwhile, may have forgotten what he had given.
func TestTerms(t *testing.T) {
	var x terms
	x.list = map[ledBy][]term{}
	at := lin.Partition{}
	for _, said := range []struct {
		epoch           int32
		asked, answered time.Duration
	}{{1, 1, 2}, {1, 5, 6}, {3, 9, 10}, {3, 20, 21}} {
		x.callFailed(1, at, said.epoch, said.asked, said.answered)
	}
	for _, c := range []struct {
		broker   int32
		from, to time.Duration
		want     int32
	}{{1, 2, 5, 1}, {1, 1, 5, -1}, {1, 2, 6, -1}, {1, 4, 12, -1}, {1, 10, 20, 3}, {2, 2, 5, -1}} {
		if got := x.of(c.broker, at, c.from, c.to); got != c.want {
			t.Errorf("broker %d led from %d to %d in epoch %d, want %d", c.broker, c.from, c.to, got, c.want)
		}
	}
}
