package state

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/fakelog"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: every answer of the share coordinator, and every record that it writes, in the stories
// that share-partitions have. Method: transcripts of requests, time, and failures of the log.
// "#3" names the third request, "5-7:2/1" a batch that is acknowledged and was delivered once.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := &script{world: newWorld(), t: t}
		s.Answered = s.answer
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			s.lines, s.d = nil, d
			sent := s.LastID
			s.run()
			if s.LastID > sent && s.Requests[s.LastID] != nil {
				s.printf("#%d waits", s.LastID)
			}
			for _, l := range s.Out.Logs {
				if l.Severity >= edge.Warn {
					s.printf("logged: %s", l.Text)
				}
			}
			s.Out.Reset()
			return strings.Join(s.lines, "\n")
		})
	})
}

type script struct {
	*world
	t     *testing.T
	d     *datadriven.TestData
	lines []string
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
	case "topics": // that there are, by the first bytes of their ids
		var ids []byte
		for _, a := range s.d.CmdArgs {
			ids = append(ids, a.Key[0]-'0')
		}
		s.apply(image(ids...))
	case "log":
		s.dump()
	default:
		s.send(s.request())
	}
}

func (s *script) number(name string, otherwise int64) int64 {
	return fakelog.Number(s.d, name, otherwise)
}

// request builds what the command names, about one share-partition or, with parts, the first ones.
func (s *script) request() kmsg.Request {
	group, topic, epoch, leader := "g", [16]byte{byte(s.number("topic", 1))}, int32(s.number("epoch", 1)), int32(s.number("leader", 0))
	for _, a := range s.d.CmdArgs {
		if a.Key == "group" {
			group = a.Vals[0]
		}
	}
	first, last := int32(s.number("part", 0)), int32(s.number("part", s.number("parts", 1)-1))
	switch s.d.Cmd {
	case "initialize":
		t := kmsg.InitializeShareGroupStateRequestTopic{TopicID: topic}
		for i := first; i <= last; i++ {
			t.Partitions = append(t.Partitions, kmsg.InitializeShareGroupStateRequestTopicPartition{Partition: i, StateEpoch: epoch, StartOffset: s.number("start", 0)})
		}
		return &kmsg.InitializeShareGroupStateRequest{GroupID: group, Topics: []kmsg.InitializeShareGroupStateRequestTopic{t}}
	case "read":
		t := kmsg.ReadShareGroupStateRequestTopic{TopicID: topic}
		for i := first; i <= last; i++ {
			t.Partitions = append(t.Partitions, kmsg.ReadShareGroupStateRequestTopicPartition{Partition: i, LeaderEpoch: leader})
		}
		return &kmsg.ReadShareGroupStateRequest{GroupID: group, Topics: []kmsg.ReadShareGroupStateRequestTopic{t}}
	case "write":
		t := kmsg.WriteShareGroupStateRequestTopic{TopicID: topic}
		for i := first; i <= last; i++ {
			t.Partitions = append(t.Partitions, kmsg.WriteShareGroupStateRequestTopicPartition{Partition: i, StateEpoch: epoch, LeaderEpoch: leader,
				StartOffset: s.number("start", -1), DeliveryCompleteCount: int32(s.number("complete", -1)), StateBatches: s.batches()})
		}
		return &kmsg.WriteShareGroupStateRequest{Version: 1, GroupID: group, Topics: []kmsg.WriteShareGroupStateRequestTopic{t}}
	case "delete":
		t := kmsg.DeleteShareGroupStateRequestTopic{TopicID: topic}
		for i := first; i <= last; i++ {
			t.Partitions = append(t.Partitions, kmsg.DeleteShareGroupStateRequestTopicPartition{Partition: i})
		}
		return &kmsg.DeleteShareGroupStateRequest{GroupID: group, Topics: []kmsg.DeleteShareGroupStateRequestTopic{t}}
	case "summary":
		t := kmsg.ReadShareGroupStateSummaryRequestTopic{TopicID: topic}
		for i := first; i <= last; i++ {
			t.Partitions = append(t.Partitions, kmsg.ReadShareGroupStateSummaryRequestTopicPartition{Partition: i})
		}
		return &kmsg.ReadShareGroupStateSummaryRequest{Version: 1, GroupID: group, Topics: []kmsg.ReadShareGroupStateSummaryRequestTopic{t}}
	}
	s.d.Fatalf(s.t, "there is no %q", s.d.Cmd)
	return nil
}

func (s *script) batches() (list []kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch) {
	for _, a := range s.d.CmdArgs {
		if a.Key != "batches" {
			continue
		}
		for _, text := range a.Vals {
			var b kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch
			if _, err := fmt.Sscanf(text, "%d-%d:%d/%d", &b.FirstOffset, &b.LastOffset, &b.DeliveryState, &b.DeliveryCount); err != nil {
				s.t.Fatal(err)
			}
			list = append(list, b)
		}
	}
	return list
}

func (s *script) answer(id conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
	parts := 0
	print := func(partition int32, code int16, message *string, found string) {
		parts++
		if code != errcode.None {
			found = kerr.ErrorForCode(code).(*kerr.Error).Message
			if !strings.HasPrefix(*message, found) {
				found += " " + *message
			}
		}
		s.printf("#%d %d: %s", id, partition, found)
	}
	switch r := resp.(type) {
	case *kmsg.InitializeShareGroupStateResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				print(p.Partition, p.ErrorCode, p.ErrorMessage, "ok")
			}
		}
	case *kmsg.ReadShareGroupStateResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				found := fmt.Sprintf("epoch %d, from %d", p.StateEpoch, p.StartOffset)
				for _, b := range p.StateBatches {
					found += fmt.Sprintf(" %d-%d:%d/%d", b.FirstOffset, b.LastOffset, b.DeliveryState, b.DeliveryCount)
				}
				print(p.Partition, p.ErrorCode, p.ErrorMessage, found)
			}
		}
	case *kmsg.WriteShareGroupStateResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				print(p.Partition, p.ErrorCode, p.ErrorMessage, "ok")
			}
		}
	case *kmsg.DeleteShareGroupStateResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				print(p.Partition, p.ErrorCode, p.ErrorMessage, "ok")
			}
		}
	case *kmsg.ReadShareGroupStateSummaryResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				print(p.Partition, p.ErrorCode, p.ErrorMessage, fmt.Sprintf("epoch %d, leader epoch %d, from %d, %d complete",
					p.StateEpoch, p.LeaderEpoch, p.StartOffset, p.DeliveryCompleteCount))
			}
		}
	}
	if parts == 0 {
		s.printf("#%d nothing", id)
	}
}

// dump prints the log.
func (s *script) dump() {
	err := s.Log.Records(func(offset int64, r *record.Record) {
		k, err := readKey(r.Key)
		if err != nil {
			s.t.Fatal(err)
		}
		name := fmt.Sprintf("%d: %s/%d/%d", offset, k.Group, k.Topic[0], k.Partition)
		if r.Value == nil {
			s.printf("%s deleted", name)
			return
		}
		v, err := readValue(k.keyType, r.Value)
		if err != nil {
			s.t.Fatal(err)
		}
		s.printf("%s %s %s", name, [...]string{"snapshot", "update"}[k.keyType], describe(v))
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

func describe(v *recordValue) string {
	text := fmt.Sprintf("%d epoch=%d leader=%d from=%d complete=%d", v.SnapshotEpoch, v.StateEpoch, v.LeaderEpoch, v.StartOffset, v.DeliveryCompleteCount)
	if v.keyType == keySnapshot {
		text += fmt.Sprintf(" created=%d written=%d", v.Created, v.Written)
	}
	return text + batchesText(v.Batches)
}

func batchesText(list []persister.Batch) (text string) {
	for _, b := range list {
		text += fmt.Sprintf(" %d-%d:%d/%d", b.First, b.Last, b.State, b.DeliveryCount)
	}
	return text
}
