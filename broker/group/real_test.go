package group

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// Goal: the coordinator runs on the broker's real logs and partitions: writes
// wait for the disk, and after a restart all is read back from it. Method: one
// broker, alone in its cluster, and a simulated disk.
func TestRealPartitions(t *testing.T) {
	w, d := newWorld(), disk.New(disk.Config{}, 1)
	var answers []kmsg.Response
	w.Answered = func(_ conn.RequestID, _ kmsg.Request, resp kmsg.Response) { answers = append(answers, resp) }
	w.image.Offset = 1
	w.image.Topics[0].Partitions[0] = &meta.Partition{Replicas: []int32{1}, ISR: []int32{1}, Leader: 1}
	b := startBroker(t, w, d)

	join := kmsg.NewPtrJoinGroupRequest()
	join.SetVersion(3)
	join.Group, join.ProtocolType, join.SessionTimeoutMillis, join.RebalanceTimeoutMillis = "g", "consumer", 10_000, 60_000
	join.Protocols = append(join.Protocols, kmsg.JoinGroupRequestProtocol{Name: "range", Metadata: []byte("x")})
	b.send(join)
	b.advance(3 * time.Second)
	joined := answers[0].(*kmsg.JoinGroupResponse)
	sync := kmsg.NewPtrSyncGroupRequest()
	sync.SetVersion(3)
	sync.Group, sync.MemberID, sync.Generation = "g", joined.MemberID, joined.Generation
	sync.GroupAssignment = append(sync.GroupAssignment, kmsg.SyncGroupRequestGroupAssignment{MemberID: joined.MemberID, MemberAssignment: []byte("A")})
	b.send(sync)
	if got := string(answers[1].(*kmsg.SyncGroupResponse).MemberAssignment); got != "A" {
		t.Fatalf("assigned %q: %+v %+v", got, joined, answers[1])
	}
	for offset := range int64(2000) {
		b.send(commitOf("g", joined, offset))
		if code := answers[len(answers)-1].(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode; code != 0 {
			t.Fatalf("commit of %d: code %d", offset, code)
		}
	}
	before, offsets := w.m.Groups(), w.m.Offsets("g")
	if len(offsets) != 1 || offsets[0].Offset != 1999 || before[0].State != Stable.String() {
		t.Fatalf("before the restart: %+v %+v", before, offsets)
	}

	d.Kill()
	b = startBroker(t, w, d)
	if diff := cmp.Diff(before, w.m.Groups()); diff != "" {
		t.Fatalf("after the restart (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(offsets, w.m.Offsets("g")); diff != "" {
		t.Fatalf("after the restart (-want +got):\n%s", diff)
	}
	b.send(commitOf("g", joined, 2000))
	if got := w.m.Offsets("g")[0].Offset; got != 2000 {
		t.Fatalf("committed %d", got)
	}
}

func commitOf(group string, joined *kmsg.JoinGroupResponse, offset int64) kmsg.Request {
	r := kmsg.NewPtrOffsetCommitRequest()
	r.SetVersion(8)
	r.Group, r.MemberID, r.Generation = group, joined.MemberID, joined.Generation
	r.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset}}}}
	return r
}

// realBroker is as much of a node as a coordinator needs.
type realBroker struct {
	*world
	logs  *log.Manager
	parts *partition.Manager
	disk  *disk.Disk
}

// startBroker boots from the disk and takes up the image.
func startBroker(t *testing.T, w *world, d *disk.Disk) *realBroker {
	b := &realBroker{world: w, logs: log.NewManager(w.cfg), disk: d}
	b.parts = partition.NewManager(w.cfg, 1, b.logs, nobody{})
	w.boot(NewManager(w.cfg, b.parts, w, &w.share))
	b.logs.Boot(w.Context())
	b.work()
	b.parts.Start(w.Context())
	b.parts.Apply(w.Context(), meta.Empty(), w.image)
	w.m.Apply(w.Context(), meta.Empty(), w.image)
	b.work()
	if got := w.m.Shards(); len(got) != 1 || got[0].State.String() != "active" {
		t.Fatalf("shards: %v", got)
	}
	return b
}

// nobody is whom a lonely broker calls.
type nobody struct{}

func (nobody) Send(*step.Context, caller.Call) { panic("a call") }

func (nobody) HangUp(*step.Context, caller.NodeID, caller.Channel) { panic("a connection") }

func (b *realBroker) send(req kmsg.Request) {
	b.world.send("c", req)
	b.work()
}

// work lets disk, logs, partitions and coordinator go on until all is quiet.
func (b *realBroker) work() {
	for busy := true; busy || len(b.Out.Disk) > 0; {
		for i := range b.Out.Disk {
			b.disk.Submit(b.Now, &b.Out.Disk[i], disk.Thread{})
		}
		b.Out.Reset()
		busy = b.disk.Busy()
		for b.disk.Busy() {
			at := b.disk.Next()
			for r, ended := b.disk.Pop(at); ended; r, ended = b.disk.Pop(at) {
				b.logs.Disk(b.Context(), &r)
			}
		}
		if b.logs.HasChanges() {
			busy = true
			b.parts.LogChanges(b.Context(), b.logs.TakeChanges(nil))
		}
		busy = b.m.Settle(b.Context()) || busy
	}
}

func (b *realBroker) advance(d time.Duration) {
	b.Now = b.Now.Add(d)
	for {
		id, due := b.Timers.Pop(b.Now)
		if !due {
			break
		}
		switch id.Owner {
		case step.OwnerGroup:
			b.m.Timer(b.Context(), id)
		case step.OwnerLog:
			b.logs.Timer(b.Context(), id)
		default:
			b.parts.Timer(b.Context(), id)
		}
	}
	b.work()
}
