package persister

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Goal: whatever becomes of coordinators and their answers, each call ends with one result, within
// a bounded time, and of each share-partition the coordinators have what was last written with
// success, or something later. Method: writes that are numbered, to coordinators that move, refuse,
// or carry out a request and lose the answer.
func TestRandomWrites(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := newRun(t)
		for range rapid.IntRange(10, 100).Draw(t, "steps") {
			r.step()
		}
		r.move(rapid.SampledFrom([]int32{1, meta.NoLeader}).Draw(t, "in the end"))
		for range 200 {
			r.answer(0)
			r.advance(time.Second)
			r.take()
		}
		if len(r.calls) > 0 || len(r.p.behind) > 0 || len(r.p.requests) > 0 || r.timers.Len() > 0 {
			t.Fatalf("%d calls have no result, %d share-partitions wait, %d requests are under way", len(r.calls), len(r.p.behind), len(r.p.requests))
		}
	})
}

type run struct {
	world
	t      *rapid.T
	epoch  int // of the coordinator
	leader int32
	sent   []sent
	kept   map[Key]int64 // by the coordinators
	last   map[Key]int64 // that was written with success
	calls  map[uint64]Key
	serial uint64
}

func newRun(t *rapid.T) *run {
	r := &run{t: t, kept: make(map[Key]int64), last: make(map[Key]int64), calls: make(map[uint64]Key)}
	r.p = New(step.OwnerGroup, r)
	r.move(1)
	return r
}

type sent struct {
	caller.Call
	epoch int
}

// Send implements caller.Sender.
func (r *run) Send(_ *step.Context, call caller.Call) { r.sent = append(r.sent, sent{call, r.epoch}) }

func (r *run) step() {
	switch op := rapid.IntRange(0, 12).Draw(r.t, "op"); op {
	case 0:
		r.move(rapid.Int32Range(-1, 2).Draw(r.t, "leader"))
	case 1, 2:
		r.advance(rapid.SampledFrom([]time.Duration{50 * time.Millisecond, time.Second, 20 * time.Second}).Draw(r.t, "time"))
	case 3, 4, 5, 6:
		r.answer(op - 3)
	default:
		r.serial++
		k := Key{Group: "g", Partition: rapid.Int32Range(0, 3).Draw(r.t, "partition")}
		r.calls[r.serial] = k
		r.p.Write(r.context(), k, State{StartOffset: int64(r.serial)}, edge.Token{B: r.serial})
	}
	r.take()
}

func (r *run) move(leader int32) {
	r.epoch++
	r.leader = leader
	r.p.Apply(r.context(), &meta.Image{Brokers: []*meta.Broker{{ID: 1}, {ID: 2}},
		Topics: []*meta.Topic{{Name: meta.ShareStateTopic, Partitions: []*meta.Partition{{Leader: leader}}}}})
}

// answer ends the oldest request: 0 carries it out, 1 does and loses the answer, 2 refuses it for a
// reason that passes, 3 for another.
func (r *run) answer(how int) {
	if len(r.sent) == 0 {
		return
	}
	call := r.sent[0]
	r.sent = r.sent[1:]
	var req kmsg.WriteShareGroupStateRequest
	req.SetVersion(call.Version)
	if err := req.ReadFrom(call.Body); err != nil {
		r.t.Fatal(err)
	}
	code := [...]int16{0, 0, errcode.CoordinatorLoadInProgress, 74}[how]
	if call.epoch != r.epoch {
		code = errcode.NotCoordinator
	}
	resp := kmsg.NewPtrWriteShareGroupStateResponse()
	resp.SetVersion(call.Version)
	for _, t := range req.Topics {
		out := kmsg.WriteShareGroupStateResponseTopic{TopicID: t.TopicID}
		for _, p := range t.Partitions {
			if code == 0 {
				r.kept[Key{Group: "g", Partition: p.Partition}] = p.StartOffset
			}
			out.Partitions = append(out.Partitions, kmsg.WriteShareGroupStateResponseTopicPartition{Partition: p.Partition, ErrorCode: code})
		}
		resp.Topics = append(resp.Topics, out)
	}
	status := caller.OK
	if how == 1 {
		status = caller.Disconnected
	}
	r.p.Reply(r.context(), &caller.Reply{Token: call.Token, From: call.To, Version: call.Version, Status: status, Body: resp.AppendTo(nil)})
}

func (r *run) take() {
	for _, res := range r.p.Take(nil) {
		k, ok := r.calls[res.Token.B]
		if !ok {
			r.t.Fatalf("call %d ends twice", res.Token.B)
		}
		delete(r.calls, res.Token.B)
		if res.ErrorCode == 0 {
			r.last[k] = int64(res.Token.B)
		}
	}
	for k, n := range r.last {
		if r.kept[k] < n {
			r.t.Fatalf("%v: %d is kept after %d was written", k, r.kept[k], n)
		}
	}
}

// Goal: no request is longer than a broker reads. Method: a hundred share-partitions, each with as many
// batches as can be, after the coordinator has been away.
func TestLongRequests(t *testing.T) {
	r := newRun(nil)
	s := State{Batches: make([]Batch, 10_000)}
	for i := range int32(100) {
		r.p.Write(r.context(), Key{Group: "g", Partition: i}, s, edge.Token{})
	}
	for n := 0; len(r.sent) > 0; n++ {
		if size := len(r.sent[0].Body); size > wire.StructureBytesMin {
			t.Fatalf("request %d has %d bytes", n, size)
		}
		r.answer(0)
	}
	if got := len(r.p.Take(nil)); got != 100 {
		t.Errorf("%d results", got)
	}
}

// Goal: FindCoordinator's keys are read as they are written, whatever a group's name is.
func TestKey(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		k := Key{Group: rapid.StringMatching(`[a-z:]*[a-z][a-z: ]*`).Draw(t, "group"), Partition: rapid.Int32().Draw(t, "partition")}
		copy(k.Topic[:], rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "topic"))
		if got, err := ParseKey(k.String()); err != nil || got != k {
			t.Fatalf("%q is read as %+v: %v", k, got, err)
		}
	})
}
