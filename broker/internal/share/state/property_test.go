package state

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: whatever leaders, time, failing coordinators and pruning do,
//   - every request is answered;
//   - what a leader was told to be kept is what the next one reads, until the state begins anew;
//   - who reads with a newer leader epoch shuts out those before, until then, too;
//   - what a coordinator knows when all is quiet is what its successor reads from what is left of
//     the log.
//
// Method: requests in any order about three share-partitions, with epochs that are old as often
// as not. A model remembers, offset by offset, the least that the next reader must be told.
func TestRandomRequests(t *testing.T) {
	for range 5 { // one check is a hundred runs
		rapid.Check(t, func(rt *rapid.T) {
			r := &run{world: newWorld(), t: rt, sent: make(map[conn.RequestID]operation), known: make(map[persister.Key]*promise)}
			r.Answered = r.answer
			r.cfg.ShareCoordinator.PruneIntervalMillis, r.cfg.ShareCoordinator.ColdIntervalMillis = 1000, 1500
			r.start()
			for range rapid.IntRange(20, 150).Draw(rt, "steps") {
				r.step()
			}
			r.quiet()
			r.succeed()
		})
	}
}

type run struct {
	*world
	t     *rapid.T
	sent  map[conn.RequestID]operation
	known map[persister.Key]*promise
}

// promise is what has been said of a share-partition.
type promise struct {
	stateEpoch, leaderEpoch int32
	start                   int64
	offsets                 [20]persister.Batch
	// doubt: it may have begun anew or been deleted, and nobody knows.
	doubt bool
}

func (r *run) step() {
	r.Advance(time.Millisecond)
	switch op := rapid.IntRange(0, 40).Draw(r.t, "op"); op {
	case 0, 1:
		r.Advance(rapid.SampledFrom([]time.Duration{100 * time.Millisecond, 2 * time.Second, 6 * time.Second}).Draw(r.t, "time"))
	case 2, 3:
		r.Log.Hold = true
	case 4, 5, 6, 7, 8:
		r.Release()
	case 9:
		r.Log.Refuse = rapid.SampledFrom([]int16{6, 10, 19}).Draw(r.t, "refuse")
	case 10, 11:
		r.Log.Refuse = 0
	case 12:
		r.Log.Doubt()
		r.Settle()
	case 13:
		r.failover(rapid.Bool().Draw(r.t, "lose"))
	case 14:
		r.quiet()
		r.succeed()
	default:
		r.ask()
	}
}

// ask sends a request about one share-partition.
func (r *run) ask() {
	key := persister.Key{Group: "g", Topic: meta.TopicID{1}, Partition: rapid.Int32Range(0, 2).Draw(r.t, "partition")}
	if key.Partition == 2 {
		key.Topic, key.Partition = meta.TopicID{2}, 0
	}
	o := operation{key: key, kind: rapid.SampledFrom([]kind{opInitialize, opRead, opRead, opWrite, opWrite, opWrite, opWrite, opWrite, opDelete}).Draw(r.t, "kind")}
	p := r.promise(key)
	o.said = persister.State{
		StateEpoch: p.stateEpoch + rapid.SampledFrom([]int32{-1, 0, 0, 0, 1}).Draw(r.t, "epoch"), LeaderEpoch: p.leaderEpoch + rapid.SampledFrom([]int32{-1, 0, 0, 0, 1}).Draw(r.t, "leader"),
		StartOffset: rapid.Int64Range(-1, 6).Draw(r.t, "start"),
	}
	if o.kind == opWrite {
		first := rapid.Int64Range(0, 19).Draw(r.t, "first")
		o.said.Batches = []persister.Batch{{First: first, Last: rapid.Int64Range(first, 19).Draw(r.t, "last"), State: rapid.SampledFrom([]int8{0, 2, 4}).Draw(r.t, "state"),
			DeliveryCount: rapid.Int16Range(1, 5).Draw(r.t, "count")}}
	}
	r.LastID++
	r.sent[r.LastID] = o
	r.LastID--
	r.send(requestOf(&o))
}

func (r *run) promise(key persister.Key) *promise {
	if r.known[key] == nil {
		r.known[key] = &promise{start: -1}
	}
	return r.known[key]
}

func requestOf(o *operation) kmsg.Request {
	id, index := o.key.Topic, o.key.Partition
	switch o.kind {
	case opInitialize:
		return &kmsg.InitializeShareGroupStateRequest{GroupID: o.key.Group, Topics: []kmsg.InitializeShareGroupStateRequestTopic{{TopicID: id,
			Partitions: []kmsg.InitializeShareGroupStateRequestTopicPartition{{Partition: index, StateEpoch: o.said.StateEpoch, StartOffset: o.said.StartOffset}}}}}
	case opRead:
		return &kmsg.ReadShareGroupStateRequest{GroupID: o.key.Group, Topics: []kmsg.ReadShareGroupStateRequestTopic{{TopicID: id,
			Partitions: []kmsg.ReadShareGroupStateRequestTopicPartition{{Partition: index, LeaderEpoch: o.said.LeaderEpoch}}}}}
	case opWrite:
		b := o.said.Batches[0]
		return &kmsg.WriteShareGroupStateRequest{GroupID: o.key.Group, Topics: []kmsg.WriteShareGroupStateRequestTopic{{TopicID: id,
			Partitions: []kmsg.WriteShareGroupStateRequestTopicPartition{{Partition: index, StateEpoch: o.said.StateEpoch, LeaderEpoch: o.said.LeaderEpoch, StartOffset: o.said.StartOffset,
				StateBatches: []kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch{{FirstOffset: b.First, LastOffset: b.Last, DeliveryState: b.State, DeliveryCount: b.DeliveryCount}}}}}}}
	}
	return &kmsg.DeleteShareGroupStateRequest{GroupID: o.key.Group, Topics: []kmsg.DeleteShareGroupStateRequestTopic{{TopicID: id,
		Partitions: []kmsg.DeleteShareGroupStateRequestTopicPartition{{Partition: index}}}}}
}

// answer takes up what a request was told. Answers about one share-partition come in the order in
// which it was changed.
func (r *run) answer(id conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
	o := r.sent[id]
	delete(r.sent, id)
	p := r.promise(o.key)
	switch resp := resp.(type) {
	case *kmsg.InitializeShareGroupStateResponse:
		r.begun(&o, resp.Topics[0].Partitions[0].ErrorCode, promise{stateEpoch: o.said.StateEpoch, start: o.said.StartOffset})
	case *kmsg.DeleteShareGroupStateResponse:
		r.begun(&o, resp.Topics[0].Partitions[0].ErrorCode, promise{start: -1})
	case *kmsg.WriteShareGroupStateResponse:
		if resp.Topics[0].Partitions[0].ErrorCode != errcode.None || p.doubt {
			return
		}
		if o.said.LeaderEpoch < p.leaderEpoch || o.said.StateEpoch < p.stateEpoch {
			r.t.Fatalf("%+v is written after %+v", o.said, *p)
		}
		p.start = max(p.start, o.said.StartOffset)
		b := o.said.Batches[0]
		for at := b.First; at <= b.Last; at++ {
			if was := p.offsets[at]; stronger(b, was) {
				p.offsets[at] = b
			}
		}
	case *kmsg.ReadShareGroupStateResponse:
		if got := resp.Topics[0].Partitions[0]; got.ErrorCode == errcode.None {
			r.read(&o, p, &got)
		}
	}
}

// begun takes up how Initialize or Delete has ended.
func (r *run) begun(o *operation, code int16, now promise) {
	p := r.promise(o.key)
	switch code {
	case errcode.None:
		*p = now
	case errcode.InvalidRequest, errcode.FencedStateEpoch:
	default: // perhaps
		p.doubt = true
	}
}

func stronger(a, b persister.Batch) bool {
	return a.DeliveryCount > b.DeliveryCount || a.DeliveryCount == b.DeliveryCount && a.State > b.State
}

func (r *run) read(o *operation, p *promise, got *kmsg.ReadShareGroupStateResponseTopicPartition) {
	if p.doubt {
		*p = promise{start: -1} // and what it says now is all that is known
	}
	if o.said.LeaderEpoch < p.leaderEpoch || got.StateEpoch < p.stateEpoch || got.StartOffset < p.start {
		r.t.Fatalf("epoch %d reads %+v after %+v", o.said.LeaderEpoch, got, *p)
	}
	p.stateEpoch, p.leaderEpoch, p.start = got.StateEpoch, o.said.LeaderEpoch, got.StartOffset
	var told [20]persister.Batch
	for _, b := range got.StateBatches {
		for at := b.FirstOffset; at <= b.LastOffset; at++ {
			told[at] = persister.Batch{State: b.DeliveryState, DeliveryCount: b.DeliveryCount}
		}
	}
	for at := max(p.start, 0); at < int64(len(told)); at++ {
		if stronger(p.offsets[at], told[at]) {
			r.t.Fatalf("offset %d of %v is told to be %+v after %+v", at, o.key, told[at], p.offsets[at])
		}
	}
	p.offsets = told
}

// quiet lets all end that is under way.
func (r *run) quiet() {
	r.Heal()
	if len(r.sent) > 0 {
		r.t.Fatalf("%d requests are never answered", len(r.sent))
	}
}

// succeed compares a coordinator with its successor.
func (r *run) succeed() {
	before := r.m.shards[0].parts
	r.failover(false)
	after := r.m.shards[0].parts
	if diff := cmp.Diff(before, after, cmp.AllowUnexported(sharePartition{}, recordValue{}), cmpopts.EquateEmpty(), cmpopts.IgnoreFields(sharePartition{}, "leaderEpoch")); diff != "" {
		r.t.Fatalf("(-before +after):\n%s", diff)
	}
}
