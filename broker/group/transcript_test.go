package group

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/fakelog"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: every answer of the coordinator, and every record that it writes, in the
// stories that the classic protocol is made of. Method: transcripts of requests,
// time and failures of the log against a log that exists in memory only. "#3"
// names the third request, "m2" the second member id that anybody has seen.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata/transcripts", func(t *testing.T, path string) {
		w := newWorld()
		s := &script{world: w}
		w.Answered = s.answer
		w.marked = func(producerID int64, c int16) { s.printf("marker of %d %s", producerID, code(c)) }
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			s.lines = s.lines[:0]
			s.d = d
			s.run(t)
			for id := conn.RequestID(1); id <= w.LastID; id++ {
				if w.Requests[id] != nil && id == s.sent {
					s.printf("#%d waits", id)
				}
			}
			s.sent = 0
			if len(s.lines) == 0 {
				return "ok"
			}
			return w.short(strings.Join(s.lines, "\n"))
		})
	})
}

type script struct {
	*world
	d     *datadriven.TestData
	lines []string
	sent  conn.RequestID
}

func (s *script) printf(format string, args ...any) {
	s.lines = append(s.lines, fmt.Sprintf(format, args...))
}

func (s *script) run(t *testing.T) {
	if s.Obey(t, s.d) {
		return
	}
	switch s.d.Cmd {
	case "config":
		s.cfg.GroupInitialRebalanceDelayMillis = s.number("delay", s.cfg.GroupInitialRebalanceDelayMillis)
		s.cfg.GroupMaxSize = s.number("max-size", s.cfg.GroupMaxSize)
		s.cfg.OffsetMetadataMaxBytes = s.number("metadata-max", s.cfg.OffsetMetadataMaxBytes)
		s.cfg.ConsumerGroups.AssignmentIntervalMillis = s.number("assignment-interval", s.cfg.ConsumerGroups.AssignmentIntervalMillis)
		s.cfg.ConsumerGroups.MigrationPolicy = s.text("migration", s.cfg.ConsumerGroups.MigrationPolicy)
		s.cfg.ConsumerGroups.SizeMax = s.number("consumers-max", s.cfg.ConsumerGroups.SizeMax)
		s.cfg.ShareGroups.SizeMax = s.number("shares-max", s.cfg.ShareGroups.SizeMax)
		s.cfg.StreamsGroups.SizeMax = s.number("streams-max", s.cfg.StreamsGroups.SizeMax)
		s.start()
	case "live":
		s.repeat(t, "heartbeat")
	case "live-beats": // of a consumer group
		s.repeat(t, "beat")
	case "live-streams":
		s.repeat(t, "streams-beat")
	case "slow": // to confirm transactions
		s.Log.Slow = true
	case "confirm":
		s.Log.Slow = false
		s.Log.Confirm(int16(s.number("code", 0)))
		s.Settle()
	case "end":
		t := record.ControlAbort
		if s.d.HasArg("commit") {
			t = record.ControlCommit
		}
		s.end(s.number("producer", 7), t)
	case "failover":
		if topics := s.text("topics", ""); topics != "" { // that are left when the next one is elected
			s.image = image(strings.Split(topics, ",")...)
		}
		s.failover(s.d.HasArg("lose"), s.d.HasArg("lag"))
	case "topics":
		var names []string
		for _, a := range s.d.CmdArgs {
			names = append(names, a.Key)
		}
		s.apply(image(names...))
	case "configure": // the group g: NAME=VALUE ...
		next := *s.image
		next.GroupConfigs = []meta.ResourceConfig{{Resource: "g"}}
		for _, a := range s.d.CmdArgs {
			next.GroupConfigs[0].Values = append(next.GroupConfigs[0].Values, meta.ConfigValue{Name: a.Key, Value: a.Vals[0]})
		}
		s.apply(&next)
	case "share-coordinator": // silent, or answers with a code, or elected after it has lost all; it tells what it knows, also what it should have forgotten
		if left := s.text("left", ""); left != "" {
			s.share.starts = map[string]shareStart{"g " + left: {5, int32(s.number("epoch", 0))}}
		}
		s.share.silent, s.share.code = s.d.HasArg("silent"), int16(s.number("code", 0))
		if s.d.HasArg("lost") {
			clear(s.share.starts)
		}
		if s.d.HasArg("elected") || s.d.HasArg("recreated") {
			s.apply(electShareCoordinator(s.image, s.d.HasArg("recreated")))
		}
		s.Settle()
		s.share.tell(s)
	case "topic-creator": // refuses=WHY
		s.refusal = s.text("refuses", "")
	case "groups":
		s.groups()
	case "log":
		s.dump()
	default:
		s.request(t)
	}
}

// repeat lets a member do nothing but send heartbeats for a while; the answers to
// the last are told.
func (s *script) repeat(t *testing.T, command string) {
	d, err := time.ParseDuration(s.text("for", ""))
	if err != nil {
		t.Fatal(err)
	}
	until, every := s.Now.Add(d), time.Duration(s.number("session", 10_000))*time.Millisecond*9/10
	s.d.Cmd = command
	for s.Now < until {
		s.Advance(min(every, until.Sub(s.Now)))
		s.lines = s.lines[:0]
		s.request(t)
	}
}

func (s *script) text(name, otherwise string) string { return fakelog.Text(s.d, name, otherwise) }

func (s *script) number(name string, otherwise int64) int64 {
	return fakelog.Number(s.d, name, otherwise)
}

func (s *script) optional(name string) *string {
	if text := s.text(name, ""); text != "" {
		return &text
	}
	return nil
}

func (s *script) version(otherwise int16) int16 { return int16(s.number("v", int64(otherwise))) }

func (s *script) request(t *testing.T) {
	client, group, member := s.text("client", "c"), s.text("group", "g"), s.long(s.text("member", ""))
	if group == "none" {
		group = ""
	}
	var req kmsg.Request
	switch s.d.Cmd {
	case "join":
		req = s.joinRequest(group, member)
	case "sync":
		r := kmsg.NewPtrSyncGroupRequest()
		r.Group, r.MemberID, r.InstanceID, r.Generation = group, member, s.optional("instance"), int32(s.number("generation", 1))
		r.ProtocolType, r.Protocol = s.optional("type"), s.optional("protocol")
		newest := int16(5)
		if r.ProtocolType == nil && r.Protocol == nil {
			newest = 4 // that does not have to say them
		}
		r.SetVersion(s.version(newest))
		for _, part := range strings.Fields(strings.ReplaceAll(s.text("assign", ""), ",", " ")) {
			a := kmsg.NewSyncGroupRequestGroupAssignment()
			name, value, _ := strings.Cut(part, "/")
			a.MemberID, a.MemberAssignment = s.long(name), []byte(value)
			if has, ok := strings.CutPrefix(value, "has:"); ok { // m1/has:orders+0+1
				var v kmsg.ConsumerMemberAssignment
				f := strings.Split(has, "+")
				v.Topics = []kmsg.ConsumerMemberAssignmentTopic{{Topic: f[0], Partitions: numbers(f[1:])}}
				a.MemberAssignment = v.AppendTo(nil)
			}
			r.GroupAssignment = append(r.GroupAssignment, a)
		}
		req = r
	case "heartbeat":
		r := kmsg.NewPtrHeartbeatRequest()
		r.SetVersion(s.version(4))
		r.Group, r.MemberID, r.InstanceID, r.Generation = group, member, s.optional("instance"), int32(s.number("generation", 1))
		req = r
	case "leave":
		req = s.leaveRequest(group)
	case "commit":
		req = s.commitRequest(group, member)
	case "txn-commit":
		req = s.txnCommitRequest(group, member)
	case "fetch":
		req = s.fetchRequest(group)
	case "fetch-as": // a member of a consumer group
		r := s.fetchRequest(group).(*kmsg.OffsetFetchRequest)
		r.Groups[0].MemberID, r.Groups[0].MemberEpoch = &member, int32(s.number("epoch", -1))
		req = r
	case "describe":
		r := kmsg.NewPtrDescribeGroupsRequest()
		r.SetVersion(s.version(6))
		r.Groups = strings.Split(group, ",")
		req = r
	case "list":
		r := kmsg.NewPtrListGroupsRequest()
		r.SetVersion(s.version(5))
		r.StatesFilter, r.TypesFilter = strings.Fields(s.text("states", "")), strings.Fields(s.text("types", ""))
		req = r
	case "delete-offsets":
		r := kmsg.NewPtrOffsetDeleteRequest()
		r.Group = group
		for _, part := range strings.Split(s.text("offsets", ""), ",") {
			name, index, _ := strings.Cut(part, "/")
			topic := kmsg.NewOffsetDeleteRequestTopic()
			p := kmsg.NewOffsetDeleteRequestTopicPartition()
			n, _ := strconv.Atoi(index)
			topic.Topic, p.Partition = name, int32(n)
			topic.Partitions = append(topic.Partitions, p)
			r.Topics = append(r.Topics, topic)
		}
		req = r
	case "delete":
		r := kmsg.NewPtrDeleteGroupsRequest()
		r.SetVersion(s.version(2))
		r.Groups = strings.Split(group, ",")
		req = r
	case "beat":
		req = s.beatRequest(group, member)
	case "streams-beat":
		req = s.streamsBeatRequest(group, member)
	case "describe-streams":
		r := kmsg.NewPtrStreamsGroupDescribeRequest()
		r.SetVersion(s.version(1))
		r.Groups = strings.Split(group, ",")
		req = r
	case "share-beat":
		req = s.shareBeatRequest(group, member)
	case "describe-share":
		r := kmsg.NewPtrShareGroupDescribeRequest()
		r.SetVersion(s.version(1))
		r.GroupIDs = strings.Split(group, ",")
		req = r
	case "describe-share-offsets", "alter-share-offsets", "delete-share-offsets":
		req = s.shareOffsetsRequest(group)
	case "describe-consumer":
		r := kmsg.NewPtrConsumerGroupDescribeRequest()
		r.SetVersion(s.version(1))
		r.Groups = strings.Split(group, ",")
		req = r
	default:
		t.Fatalf("unknown command %q", s.d.Cmd)
	}
	s.sent = s.LastID + 1
	s.send(client, req)
}

func code(c int16) string {
	if c == 0 {
		return "ok"
	}
	return kerr.ErrorForCode(c).(*kerr.Error).Message
}

func or(s *string, otherwise string) string {
	if s == nil {
		return otherwise
	}
	return *s
}

func (s *script) answer(id conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
	switch r := resp.(type) {
	case *kmsg.JoinGroupResponse:
		if r.ErrorCode != 0 {
			s.printf("#%d join %s member=%s generation=%d", id, code(r.ErrorCode), r.MemberID, r.Generation)
			return
		}
		line := fmt.Sprintf("#%d join ok member=%s generation=%d type=%s protocol=%s leader=%s", id, r.MemberID, r.Generation,
			or(r.ProtocolType, "?"), or(r.Protocol, "null"), r.LeaderID)
		if r.SkipAssignment {
			line += " skip-assignment"
		}
		for _, m := range r.Members {
			line += fmt.Sprintf(" %s/%s/%s", m.MemberID, or(m.InstanceID, "-"), subscription(m.ProtocolMetadata))
		}
		s.lines = append(s.lines, line)
	case *kmsg.SyncGroupResponse:
		s.printf("#%d sync %s %q", id, code(r.ErrorCode), assignment(r.MemberAssignment))
	case *kmsg.HeartbeatResponse:
		s.printf("#%d heartbeat %s", id, code(r.ErrorCode))
	case *kmsg.LeaveGroupResponse:
		s.printf("#%d leave %s", id, code(r.ErrorCode))
		for _, m := range r.Members {
			s.printf("  %s/%s %s", m.MemberID, or(m.InstanceID, "-"), code(m.ErrorCode))
		}
	case *kmsg.OffsetCommitResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				s.printf("#%d commit %s%s-%d %s", id, t.Topic, strings.TrimRight(string(t.TopicID[:]), "\x00"), p.Partition, code(p.ErrorCode))
			}
		}
	case *kmsg.TxnOffsetCommitResponse:
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				s.printf("#%d txn-commit %s%s-%d %s", id, t.Topic, topicText(t.TopicID), p.Partition, code(p.ErrorCode))
			}
		}
	case *kmsg.OffsetFetchResponse:
		s.answerFetch(id, r)
	case *kmsg.ConsumerGroupHeartbeatResponse:
		s.answerBeat(id, r)
	case *kmsg.ConsumerGroupDescribeResponse:
		s.answerDescribeConsumer(id, r)
	case *kmsg.StreamsGroupHeartbeatResponse:
		s.answerStreamsBeat(id, r)
	case *kmsg.StreamsGroupDescribeResponse:
		s.answerDescribeStreams(id, r)
	case *kmsg.ShareGroupHeartbeatResponse:
		s.answerShareBeat(id, r)
	case *kmsg.ShareGroupDescribeResponse:
		s.answerDescribeShare(id, r)
	case *kmsg.DescribeShareGroupOffsetsResponse, *kmsg.AlterShareGroupOffsetsResponse, *kmsg.DeleteShareGroupOffsetsResponse:
		s.answerShareOffsets(id, resp)
	default:
		s.answerAdmin(id, resp)
	}
}

func (s *script) groups() {
	for _, sh := range s.m.Shards() {
		if sh.State != coordinator.Active {
			s.printf("partition %d %s", sh.Partition, sh.State)
		}
	}
	for _, v := range s.m.Groups() {
		switch v.Type {
		case consumerType:
			s.consumerGroup(&v)
			continue
		case shareType:
			s.shareGroup(&v)
			continue
		case streamsType:
			s.streamsGroup(&v)
			continue
		}
		line := fmt.Sprintf("%s %s generation=%d type=%q protocol=%q leader=%s", v.ID, v.State, v.Generation, v.ProtocolType, v.Protocol, v.Leader)
		for _, m := range v.Members {
			line += fmt.Sprintf(" %s/%s/%s", m.ID, m.InstanceID, assignment(m.Assignment))
		}
		for _, o := range s.m.Offsets(v.ID) {
			line += fmt.Sprintf(" %s-%d@%d", o.Topic, o.Partition, o.Offset)
		}
		s.lines = append(s.lines, line)
	}
	if len(s.lines) == 0 {
		s.printf("no groups")
	}
}

// dump prints the records that the log holds, a * behind those above the high
// watermark.
func (s *script) dump() {
	var reader record.Reader
	var scratch record.Scratch
	for _, b := range s.Log.Batches {
		batch := record.Batch(b.Bytes())
		if err := reader.Reset(batch, &scratch); err != nil {
			panic(err)
		}
		producer := ""
		if batch.Attributes().Transactional() {
			producer = fmt.Sprintf(" producer=%d", batch.ProducerID())
		}
		for rec, ok, err := reader.Next(); ok || err != nil; rec, ok, err = reader.Next() {
			if err != nil {
				panic(err)
			}
			text := ""
			if marker, err := batch.Marker(); batch.Attributes().Control() && err == nil {
				text = marker.Type.String()
			} else {
				text = recordText(rec.Key, rec.Value)
			}
			line := fmt.Sprintf("%d %s%s", reader.Offset(), text, producer)
			if reader.Offset() >= s.Log.Mark {
				line += " *"
			}
			s.lines = append(s.lines, line)
		}
	}
}

func recordText(key, value []byte) string {
	switch {
	case consumer.Known(consumer.KeyType(key[1])):
		return consumerRecordText(key, value)
	case share.Known(consumer.KeyType(key[1])):
		return shareRecordText(key, value)
	case streams.Known(consumer.KeyType(key[1])):
		return streamsRecordText(key, value)
	}
	var ok kmsg.OffsetCommitKey
	var gk kmsg.GroupMetadataKey
	var ov kmsg.OffsetCommitValue
	var gv kmsg.GroupMetadataValue
	switch {
	case key[1] == byte(keyOffsetCommit) && ok.ReadFrom(key) == nil:
		text := fmt.Sprintf("offset %s %s-%d", ok.Group, ok.Topic, ok.Partition)
		if value == nil {
			return text + " null"
		}
		if err := ov.ReadFrom(value); err != nil {
			return err.Error()
		}
		return text + fmt.Sprintf(" v%d %d epoch=%d %q at %d expires %d", ov.Version, ov.Offset, ov.LeaderEpoch, ov.Metadata,
			ov.CommitTimestamp, ov.ExpireTimestamp)
	case gk.ReadFrom(key) == nil:
		if value == nil {
			return "group " + gk.Group + " null"
		}
		if err := gv.ReadFrom(value); err != nil {
			return err.Error()
		}
		text := fmt.Sprintf("group %s v%d generation=%d type=%q protocol=%s leader=%s at %d", gk.Group, gv.Version, gv.Generation,
			gv.ProtocolType, or(gv.Protocol, "null"), or(gv.Leader, "null"), gv.CurrentStateTimestamp)
		for _, m := range gv.Members {
			text += fmt.Sprintf(" %s/%s/%s/%s/%d/%d=%s", m.MemberID, or(m.InstanceID, "-"), m.ClientID, subscription(m.Subscription),
				m.SessionTimeoutMillis, m.RebalanceTimeoutMillis, assignment(m.Assignment))
		}
		return text
	}
	return fmt.Sprintf("unknown key %x", key)
}

// modernRecordText shows a record of a modern group by what it does to an empty group of its kind.
func modernRecordText(key, value []byte, names map[modern.KeyType]string, empty interface {
	Replay(k modern.Key, value []byte) error
}, show func(t modern.KeyType) string) string {
	k, err := modern.ReadKey(key)
	if err != nil {
		return err.Error()
	}
	text := strings.TrimSpace(fmt.Sprintf("%s %s %s", names[k.Type], k.Group, k.Name))
	if value == nil {
		return text + " null"
	}
	if err := empty.Replay(k, value); err != nil {
		return err.Error()
	}
	return text + " " + strings.TrimPrefix(show(k.Type), "  "+k.Name+" ")
}
