package share

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// Goal: what members are told, and what share coordinators have to keep, in the stories that a group
// has with the leaders of its partitions. Method: transcripts of requests as they are on the wire.
// Records acquired are shown as FIRST-LAST/DELIVERIES, then the batches in which they come.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata/transcripts", func(t *testing.T, path string) {
		w := newWorld()
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			w.said = nil
			w.command(t, d)
			return strings.Join(w.said, "\n")
		})
	})
}

func number(t *testing.T, d *datadriven.TestData, name string, otherwise int) int {
	d.MaybeScanArgs(t, name, &otherwise)
	return otherwise
}

func text(t *testing.T, d *datadriven.TestData, name, otherwise string) string {
	d.MaybeScanArgs(t, name, &otherwise)
	return otherwise
}

func (w *world) command(t *testing.T, d *datadriven.TestData) {
	switch d.Cmd {
	case "produce": // one batch
		w.padding = number(t, d, "size", 0)
		w.produce(int32(number(t, d, "p", 0)), number(t, d, "n", 1), int64(number(t, d, "producer", -1)), text(t, d, "key", ""))
	case "end": // a transaction
		marker := record.Marker{ProducerID: int64(number(t, d, "producer", 0)), Type: record.ControlCommit}
		if d.HasArg("abort") {
			marker.Type = record.ControlAbort
		}
		var b record.Builder
		w.append(int32(number(t, d, "p", 0)), b.AppendMarker(nil, marker))
	case "fetch":
		w.fetch(t, d)
	case "acknowledge":
		w.acknowledge(t, d)
	case "advance":
		for _, a := range d.CmdArgs {
			by, err := time.ParseDuration(a.Key)
			if err != nil {
				t.Fatal(err)
			}
			w.advance(by)
		}
	case "close":
		w.close(edge.ConnID(number(t, d, "conn", 1)))
	case "coordinator":
		w.holds, w.refuses, w.quiet = d.HasArg("holds"), int16(number(t, d, "refuses", 0)), d.HasArg("quiet")
		w.settle()
	case "kept": // by the coordinator: all below an offset, and then some
		k := newKept(int64(number(t, d, "start", 0)))
		for at := number(t, d, "from", 0); at < number(t, d, "to", 0); at++ {
			k.offsets[int64(at)] = kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch{DeliveryState: int8(number(t, d, "state", int(inflight.Acknowledged))), DeliveryCount: 1}
		}
		w.states[persister.Key{Group: "g", Topic: meta.TopicID{7}, Partition: int32(number(t, d, "p", 0))}] = k
	case "elect":
		topic := w.topic("t", 7, int32(number(t, d, "leader", 1)), int32(number(t, d, "epoch", 1)))
		if d.HasArg("silent") { // the other replica, which holds the high watermark back
			for _, p := range topic.Partitions {
				p.Replicas, p.ISR = []int32{1, 2}, []int32{1, 2}
			}
		}
		w.apply(func(im *meta.Image) { im.Topics[len(im.Topics)-1] = topic })
	case "delete-topic":
		w.apply(func(im *meta.Image) { im.Topics = im.Topics[:1] })
	case "delete-records":
		p := w.parts.Get(log.Partition{Topic: "t", Index: 0})
		p.Log().AdvanceStart(w.context(), int64(number(t, d, "to", 0)))
		w.settle()
	case "group", "topic":
		var values []meta.ConfigValue
		for _, a := range d.CmdArgs {
			values = append(values, meta.ConfigValue{Name: a.Key, Value: a.Vals[0]})
		}
		w.apply(func(im *meta.Image) {
			if d.Cmd == "group" {
				im.GroupConfigs = []meta.ResourceConfig{{Resource: "g", Values: values}}
			} else {
				im.TopicConfigs = []meta.ResourceConfig{{Resource: "t", Values: values}}
			}
		})
	case "queue": // there is a topic dlq.g now, or the leader of its partitions changes its mind
		w.returns = int16(number(t, d, "returns", 0))
		w.apply(func(im *meta.Image) {
			im.Topics = append(slices.DeleteFunc(im.Topics, func(t *meta.Topic) bool { return t.Name == "dlq.g" }), w.topic("dlq.g", 8, int32(number(t, d, "leader", 2)), 0))
			slices.SortFunc(im.Topics, func(a, b *meta.Topic) int { return strings.Compare(a.Name, b.Name) })
			im.TopicConfigs = []meta.ResourceConfig{{Resource: "dlq.g", Values: []meta.ConfigValue{{Name: "errors.deadletterqueue.group.enable", Value: text(t, d, "enable", "true")}, {Name: "max.message.bytes", Value: text(t, d, "bytes", "1048588")}}}}
		})
	case "allow": // nobody may do anything else
		w.allow(d.Input)
	case "limits":
		w.m.cfg.ShareGroups.SessionsMax = int64(number(t, d, "sessions", 2000))
		w.apply(func(*meta.Image) {})
	case "state":
		for _, k := range inOrder(w.every()) {
			w.printf("%s/%d: %d to %d, next %d, done %d", k.group.name, k.key.Partition, k.records.Start(), k.records.End(), k.records.Next(), k.records.Done())
		}
		w.printf("%d sessions, %d groups, %d timers", len(w.m.sessions.byKey), len(w.m.groups), w.shareTimers())
	default:
		t.Fatalf("unknown command %s", d.Cmd)
	}
}

func (w *world) every() (all []*part) {
	for _, k := range w.m.serials {
		all = append(all, k)
	}
	return all
}

// shareTimers counts what would wake an idle broker.
func (w *world) shareTimers() (n int) {
	for _, k := range w.m.serials {
		for _, id := range []timer.ID{locksTimer(k), lettersTimer(k)} {
			if _, set := w.timers.Pending(id); set {
				n++
			}
		}
	}
	return n + len(w.m.requests)
}

func (w *world) close(id edge.ConnID) {
	for _, r := range w.requests {
		if r.Conn == id && r.Parked != 0 {
			w.m.EndWait(w.context(), r.Parked)
		}
	}
	w.m.Closed(w.context(), id)
	w.settle()
}

func (w *world) allow(lines string) {
	var bindings []acl.Binding
	for _, line := range strings.Split(strings.TrimSpace(lines), "\n") {
		f := strings.Fields(line)
		op, err := kmsg.ParseACLOperation(f[1])
		must(err)
		kind, err := kmsg.ParseACLResourceType(f[2])
		must(err)
		bindings = append(bindings, acl.Binding{Resource: acl.Resource{Type: kind, Pattern: acl.Literal, Name: f[3]},
			Principal: "User:" + f[0], Host: "*", Operation: op, Permission: acl.Allow})
	}
	w.gate = security.NewGate(nil, false)
	w.gate.SetBindings(bindings)
	w.m.SetGate(w.gate)
}

// kinds are the types of acknowledgements, by their letters.
var kinds = map[rune]int8{'g': 0, 'a': 1, 'r': 2, 'x': 3, 'n': 4}

// ranges parses acknowledgements such as 0:5-9:a or 0:5-7:arx: a partition, its offsets, and one type for all
// or one for each: gap, accept, release, reject (x) or renew (n).
func ranges(t *testing.T, list string, add func(index int32, first, last int64, types []int8)) {
	for _, word := range strings.Split(list, ",") {
		f := strings.Split(word, ":")
		if len(f) != 3 {
			t.Fatalf("malformed acknowledgement %q", word)
		}
		var index int32
		var first, last int64
		if _, err := fmt.Sscanf(f[0]+" "+strings.Replace(f[1], "-", " ", 1), "%d %d %d", &index, &first, &last); err != nil {
			last = first
		}
		var types []int8
		for _, letter := range f[2] {
			types = append(types, kinds[letter])
		}
		add(index, first, last, types)
	}
}

func (w *world) fetch(t *testing.T, d *datadriven.TestData) {
	req := kmsg.NewPtrShareFetchRequest()
	req.SetVersion(int16(number(t, d, "version", 2)))
	req.GroupID, req.MemberID = kmsg.StringPtr(text(t, d, "group", "g")), kmsg.StringPtr(text(t, d, "m", "a"))
	req.ShareSessionEpoch = int32(number(t, d, "epoch", 0))
	req.MaxWaitMillis, req.MinBytes = int32(number(t, d, "wait", 0)), int32(number(t, d, "min-bytes", 1))
	req.MaxBytes, req.MaxRecords = int32(number(t, d, "max-bytes", 1<<20)), int32(number(t, d, "max", 500))
	req.BatchSize = int32(number(t, d, "batch-size", 500))
	if d.HasArg("exact") {
		req.ShareAcquireMode = 1
	}
	if req.IsRenewAck = d.HasArg("renew"); req.IsRenewAck {
		req.MinBytes, req.MaxBytes, req.MaxRecords = 0, 0, 0
	}
	id := meta.TopicID{byte(number(t, d, "topic", 7))}
	topic := kmsg.ShareFetchRequestTopic{TopicID: id}
	part := func(index int32) *kmsg.ShareFetchRequestTopicPartition {
		for i := range topic.Partitions {
			if topic.Partitions[i].Partition == index {
				return &topic.Partitions[i]
			}
		}
		topic.Partitions = append(topic.Partitions, kmsg.ShareFetchRequestTopicPartition{Partition: index})
		return &topic.Partitions[len(topic.Partitions)-1]
	}
	for _, index := range strings.Fields(strings.ReplaceAll(text(t, d, "p", ""), ",", " ")) {
		n, err := strconv.Atoi(index)
		must(err)
		part(int32(n))
	}
	if d.HasArg("ack") {
		ranges(t, text(t, d, "ack", ""), func(index int32, first, last int64, types []int8) {
			p := part(index)
			p.AcknowledgementBatches = append(p.AcknowledgementBatches, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{FirstOffset: first, LastOffset: last, AcknowledgeTypes: types})
		})
	}
	if len(topic.Partitions) > 0 {
		req.Topics = append(req.Topics, topic)
	}
	if d.HasArg("forget") {
		req.ForgottenTopicsData = append(req.ForgottenTopicsData, kmsg.ShareFetchRequestForgottenTopicsData{TopicID: id, Partitions: []int32{int32(number(t, d, "forget", 0))}})
	}
	w.send(req, edge.ConnID(number(t, d, "conn", 1)), text(t, d, "user", "alice"))
}

func (w *world) acknowledge(t *testing.T, d *datadriven.TestData) {
	req := kmsg.NewPtrShareAcknowledgeRequest()
	req.SetVersion(int16(number(t, d, "version", 2)))
	req.GroupID, req.MemberID = kmsg.StringPtr(text(t, d, "group", "g")), kmsg.StringPtr(text(t, d, "m", "a"))
	req.ShareSessionEpoch = int32(number(t, d, "epoch", 1))
	req.IsRenewAck = d.HasArg("renew")
	topic := kmsg.ShareAcknowledgeRequestTopic{TopicID: meta.TopicID{byte(number(t, d, "topic", 7))}}
	if d.HasArg("ack") {
		ranges(t, text(t, d, "ack", ""), func(index int32, first, last int64, types []int8) {
			n := len(topic.Partitions)
			if n == 0 || topic.Partitions[n-1].Partition != index {
				topic.Partitions = append(topic.Partitions, kmsg.ShareAcknowledgeRequestTopicPartition{Partition: index})
				n++
			}
			p := &topic.Partitions[n-1]
			p.AcknowledgementBatches = append(p.AcknowledgementBatches, kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{FirstOffset: first, LastOffset: last, AcknowledgeTypes: types})
		})
		req.Topics = append(req.Topics, topic)
	}
	w.send(req, edge.ConnID(number(t, d, "conn", 1)), text(t, d, "user", "alice"))
}
