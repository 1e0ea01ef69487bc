package txn

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/fakelog"
	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: every answer of the coordinator, every marker and every record that it writes, in
// the stories that transactions are made of. Method: transcripts of requests, time, and
// failures of the log and of those who lead partitions, all of which the test plays. "#3"
// names the third request, "1000/2" a producer id and its epoch.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata/transcripts", func(t *testing.T, path string) {
		w := newWorld()
		s := &script{world: w, t: t, codes: make(map[topicPartition]int16)}
		w.Answered = s.answer
		w.told = func(broker int32) { s.printf("markers to broker %d", broker) }
		w.marked = func(at topicPartition, m *kmsg.WriteTxnMarkersRequestMarker) int16 {
			if s.codes[at] != errcode.None {
				return s.codes[at]
			}
			s.printf("  %s-%d: %s of %d/%d, coordinator epoch %d", at.topic, at.partition, outcome(m.Committed), m.ProducerID, m.ProducerEpoch, m.CoordinatorEpoch)
			return errcode.None
		}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			s.lines, s.d, s.sent = s.lines[:0], d, 0
			s.run()
			if s.Requests[s.sent] != nil {
				s.printf("#%d waits", s.sent)
			}
			for _, l := range s.Out.Logs {
				if l.Severity >= edge.Warn {
					s.printf("logged: %s", l.Text)
				}
			}
			s.Out.Reset()
			if len(s.lines) == 0 {
				return "ok"
			}
			return strings.Join(s.lines, "\n")
		})
	})
}

func outcome(commit bool) string {
	if commit {
		return "commit"
	}
	return "abort"
}

type script struct {
	*world
	t     *testing.T
	d     *datadriven.TestData
	lines []string
	sent  conn.RequestID
	codes map[topicPartition]int16 // what partitions answer to a marker instead of writing it
}

func (s *script) printf(format string, args ...any) {
	s.lines = append(s.lines, fmt.Sprintf(format, args...))
}

func (s *script) run() {
	if s.Obey(s.t, s.d) {
		return
	}
	switch s.d.Cmd {
	case "failover":
		s.failover(s.d.HasArg("lose"))
	case "silence": // other nodes do not answer
		s.silent = true
	case "lost": // nor ever will, to what they have been asked
		for range len(s.calls) {
			s.answerNext(caller.Disconnected, false)
		}
		s.Settle()
	case "speak":
		s.silent = false
		s.Settle()
	case "marker": // a partition's answer from now on
		s.codes[s.partitions()[0]] = int16(s.number("code", 0))
	case "leader": // broker=N leads all, of these topics
		topics := strings.Split(s.text("topics", "orders,users"), ",")
		s.apply(image(int32(s.number("broker", 1)), topics...))
	case "epochs": // the producer of an id is as old as this
		s.age(int16(s.number("epoch", 0)))
	case "block": // ids that the controller gives at a time
		s.blockLen = int32(s.number("ids", 0))
	case "log":
		s.dump()
	default:
		s.request()
	}
}

func (s *script) text(name, otherwise string) string { return fakelog.Text(s.d, name, otherwise) }

func (s *script) number(name string, otherwise int64) int64 {
	return fakelog.Number(s.d, name, otherwise)
}

// producer is ID/EPOCH.
func (s *script) producer(otherwise string) (p identity) {
	if _, err := fmt.Sscanf(s.text("as", otherwise), "%d/%d", &p.id, &p.epoch); err != nil {
		s.t.Fatal(err)
	}
	return p
}

// partitions are TOPIC/INDEX,...
func (s *script) partitions() (list []topicPartition) {
	for _, text := range strings.Split(s.text("to", "orders/0"), ",") {
		name, index, _ := strings.Cut(text, "/")
		n, err := strconv.ParseInt(index, 10, 32)
		if err != nil {
			s.t.Fatal(err)
		}
		list = append(list, topicPartition{name, int32(n)})
	}
	return list
}

// age puts a record in the log as a coordinator would have written it after many producers.
func (s *script) age(epoch int16) {
	t, code := s.m.lookUp(s.text("id", "t"))
	if code != errcode.None {
		s.t.Fatal(code)
	}
	next := t.status
	next.epoch = epoch
	s.m.write(s.Context(), t, next, op{kind: opComplete})
	s.Settle()
}

func (s *script) request() {
	id, version := s.text("id", "t"), func(newest int64) int16 { return int16(s.number("v", newest)) }
	switch s.d.Cmd {
	case "init":
		req := kmsg.NewPtrInitProducerIDRequest()
		req.Version, req.TransactionTimeoutMillis = version(5), int32(s.number("timeout", 60_000))
		if req.TransactionalID = &id; s.d.HasArg("idempotent") {
			req.TransactionalID = nil
		}
		p := s.producer("-1/-1")
		req.ProducerID, req.ProducerEpoch = p.id, p.epoch
		s.sent = s.send(req)
	case "add", "join", "verify": // a client's, and those of who leads the partitions
		s.sent = s.send(s.addition(id, version))
	case "offsets":
		req := kmsg.NewPtrAddOffsetsToTxnRequest()
		p := s.producer("1000/0")
		req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Group = version(4), id, p.id, p.epoch, s.text("group", "g")
		s.sent = s.send(req)
	case "commit", "abort":
		req := kmsg.NewPtrEndTxnRequest()
		p := s.producer("1000/0")
		req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = version(4), id, p.id, p.epoch, s.d.Cmd == "commit"
		s.sent = s.send(req)
	case "describe":
		req := kmsg.NewPtrDescribeTransactionsRequest()
		req.TransactionalIDs = strings.Split(id, ",")
		s.sent = s.send(req)
	case "list":
		req := kmsg.NewPtrListTransactionsRequest()
		req.Version, req.DurationFilterMillis = version(2), s.number("duration", -1)
		if states := s.text("states", ""); states != "" {
			req.StateFilters = strings.Split(states, ",")
		}
		if p := s.number("producer", -1); p >= 0 {
			req.ProducerIDFilters = []int64{p}
		}
		if pattern := s.text("pattern", ""); pattern != "" {
			req.TransactionalIDPattern = &pattern
		}
		s.sent = s.send(req)
	default:
		s.d.Fatalf(s.t, "there is no %q", s.d.Cmd)
	}
}

func (s *script) addition(id string, version func(int64) int16) kmsg.Request {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	p := s.producer("1000/0")
	req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch = version(3), id, p.id, p.epoch
	if s.d.Cmd != "add" {
		req.Version = version(5)
	}
	for _, id := range strings.Split(id, ",") { // several from version 4 on
		t := kmsg.NewAddPartitionsToTxnRequestTransaction()
		t.TransactionalID, t.ProducerID, t.ProducerEpoch, t.VerifyOnly = id, p.id, p.epoch, s.d.Cmd == "verify"
		for _, at := range s.partitions() {
			t.Topics = append(t.Topics, kmsg.AddPartitionsToTxnRequestTransactionTopic{Topic: at.topic, Partitions: []int32{at.partition}})
		}
		req.Transactions = append(req.Transactions, t)
	}
	for _, t := range req.Transactions[0].Topics {
		req.Topics = append(req.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: t.Topic, Partitions: t.Partitions})
	}
	return req
}

func codeName(code int16) string {
	if code == errcode.None {
		return "ok"
	}
	return kerr.ErrorForCode(code).(*kerr.Error).Message
}

func (s *script) answer(id conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
	switch r := resp.(type) {
	case *kmsg.InitProducerIDResponse:
		s.printf("#%d %s %d/%d", id, codeName(r.ErrorCode), r.ProducerID, r.ProducerEpoch)
	case *kmsg.AddPartitionsToTxnResponse:
		if r.ErrorCode != errcode.None {
			s.printf("#%d %s", id, codeName(r.ErrorCode))
		}
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				s.printf("#%d %s-%d %s", id, t.Topic, p.Partition, codeName(p.ErrorCode))
			}
		}
		for _, txn := range r.Transactions {
			for _, t := range txn.Topics {
				for _, p := range t.Partitions {
					s.printf("#%d %s %s-%d %s", id, txn.TransactionalID, t.Topic, p.Partition, codeName(p.ErrorCode))
				}
			}
		}
	case *kmsg.AddOffsetsToTxnResponse:
		s.printf("#%d %s", id, codeName(r.ErrorCode))
	case *kmsg.EndTxnResponse:
		if r.Version < endRaisesVersion || r.ErrorCode != errcode.None {
			s.printf("#%d %s", id, codeName(r.ErrorCode))
			return
		}
		s.printf("#%d ok %d/%d", id, r.ProducerID, r.ProducerEpoch)
	case *kmsg.DescribeTransactionsResponse:
		for _, t := range r.TransactionStates {
			s.printf("#%d %s %s %s %d/%d timeout=%d started=%d %s", id, t.TransactionalID, codeName(t.ErrorCode), t.State, t.ProducerID, t.ProducerEpoch,
				t.TimeoutMillis, t.StartTimestamp, topicsText(len(t.Topics), func(i int) (string, []int32) { return t.Topics[i].Topic, t.Topics[i].Partitions }))
		}
	case *kmsg.ListTransactionsResponse:
		s.printf("#%d %s unknown states %v", id, codeName(r.ErrorCode), r.UnknownStateFilters)
		for _, t := range r.TransactionStates {
			s.printf("  %s %s %d", t.TransactionalID, t.TransactionState, t.ProducerID)
		}
	}
}

func topicsText(n int, at func(int) (string, []int32)) string {
	list := make([]string, 0, n)
	for i := range n {
		topic, partitions := at(i)
		list = append(list, fmt.Sprintf("%s%v", topic, partitions))
	}
	return "{" + strings.Join(list, " ") + "}"
}

// dump prints the log.
func (s *script) dump() {
	err := s.Log.Records(func(offset int64, r *record.Record) {
		var k kmsg.TxnMetadataKey
		if err := k.ReadFrom(r.Key); err != nil {
			s.t.Fatal(err)
		}
		if r.Value == nil {
			s.printf("%d %s -", offset, k.TransactionalID)
			return
		}
		var v kmsg.TxnMetadataValue
		if err := v.ReadFrom(r.Value); err != nil {
			s.t.Fatal(err)
		}
		s.printf("%d %s v%d %s %d/%d before=%d timeout=%d started=%d updated=%d %s", offset, k.TransactionalID, v.Version, v.State, v.ProducerID, v.ProducerEpoch,
			v.PreviousProducerID, v.TimeoutMillis, v.StartTimestamp, v.LastUpdateTimestamp,
			topicsText(len(v.Topics), func(i int) (string, []int32) { return v.Topics[i].Topic, v.Topics[i].Partitions }))
	})
	if err != nil {
		s.t.Fatal(err)
	}
}
