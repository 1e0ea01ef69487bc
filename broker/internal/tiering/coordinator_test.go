package tiering

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/shards"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// rig is a coordinator with two shards, whose writes the test commits or fails.
type rig struct {
	shards.Runtime[write]
	conn.Responder
	t *testing.T
	c *step.Context
	k *Coordinator

	code     int16 // of each shard
	isFull   bool
	pending  []pendingWrite
	logs     [2][]coordinator.Record
	response remotelog.CatalogResponse
}

type pendingWrite struct {
	shard   int32
	records *coordinator.Records
	write   write
}

func (r *rig) Check(int32) int16                                { return r.code }
func (r *rig) Full(int32) bool                                  { return r.isFull }
func (r *rig) Timer(*step.Context, timer.ID) bool               { return false }
func (r *rig) ResponseHead(_ conn.RequestID, dst []byte) []byte { return dst }

func (r *rig) Write(_ *step.Context, shard int32, records *coordinator.Records, w write) {
	r.pending = append(r.pending, pendingWrite{shard, records, w})
}

func (r *rig) RespondEncoded(_ *step.Context, _ conn.RequestID, send edge.Send) {
	r.expect("decoding", r.response.Decode(send.Head), nil)
}

// createdAt is the offset of the metadata at which the leaders know the topic.
const createdAt = 10

func newRig(t *testing.T) *rig {
	r := &rig{t: t, c: &step.Context{Out: new(edge.Effects), Timers: new(timer.Queue), Random: rand.New(rand.NewPCG(1, 2))}}
	cfg := config.DefaultBroker()
	cfg.Tiering.Deleters = 2
	image := &meta.Image{Topics: []*meta.Topic{{Name: remotelog.Topic, Partitions: make([]*meta.Partition, 2)}}}
	r.k = &Coordinator{cfg: &cfg, responder: r, runtime: r, image: image}
	return r
}

func (r *rig) expect(what string, got, want any) {
	r.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

func partitionIn(shard int32) remotelog.PartitionID {
	p := remotelog.PartitionID{Topic: [16]byte{1}}
	for p.Shard(2) != shard {
		p.Index++
	}
	return p
}

func ids(bases ...int64) (list []remotelog.SegmentID) {
	for _, base := range bases {
		list = append(list, remotelog.SegmentID{Base: base})
	}
	return list
}

func begin(bases ...int64) (req remotelog.CatalogRequest) {
	for _, id := range ids(bases...) {
		s := &remotelog.Segment{SegmentID: id, State: remotelog.CopyStarted, End: id.Base + 1, Epochs: []remotelog.Epoch{{Start: id.Base}}}
		req.Begin = append(req.Begin, s)
	}
	return req
}

func (r *rig) send(shard, leaderEpoch int32, req remotelog.CatalogRequest) {
	req.Partition, req.Owner = partitionIn(shard), &remotelog.Owner{TopicName: "t", LeaderEpoch: leaderEpoch, MetadataOffset: createdAt}
	r.k.handle(r.c, 0, &req)
}

func (r *rig) read(known remotelog.Version) (isWhole bool, segments int) {
	r.k.handle(r.c, 0, &remotelog.CatalogRequest{Partition: partitionIn(0), Known: known})
	return r.response.IsWhole, len(r.response.Segments)
}

// decide ends the pending writes, and those that follow from them.
func (r *rig) decide(code int16) {
	for ; len(r.pending) > 0; r.pending = r.pending[1:] {
		w := r.pending[0]
		for i := 0; i < w.records.Len() && code == errcode.None; i++ {
			r.logs[w.shard] = append(r.logs[w.shard], w.records.At(i))
			r.k.Replay(r.c, w.shard, w.records.At(i))
		}
		r.k.Landed(r.c, w.shard, &w.write)
		r.k.Decided(r.c, w.shard, &w.write, code, false)
	}
}

func (r *rig) commit(shard int32, requests ...remotelog.CatalogRequest) {
	for _, req := range requests {
		r.send(shard, 5, req)
		r.decide(errcode.None)
	}
}

func (r *rig) uploadAndExpire(shard int32, bases ...int64) {
	r.commit(shard, begin(bases...), remotelog.CatalogRequest{Finish: ids(bases...)}, remotelog.CatalogRequest{Delete: ids(bases...)})
}

func (r *rig) catalog(shard int32) (list []string) {
	segments, _ := r.k.Catalog(partitionIn(shard))
	for _, s := range segments {
		list = append(list, fmt.Sprint(s.Base, []string{"", ":copying", "", ":deleting"}[s.State]))
	}
	return list
}

// deleting lists the first offsets of the objects whose deletion is in flight.
func (r *rig) deleting() (bases []int64) {
	for _, op := range r.c.Out.Store {
		_, id, _ := remotelog.ParseObjectKey(op.Key)
		bases = append(bases, id.Base)
	}
	return bases
}

func (r *rig) endDeletion(base int64, err edge.StoreError) {
	i := slices.Index(r.deleting(), base)
	result := &edge.StoreResult{Token: r.c.Out.Store[i].Token, Err: err}
	r.c.Out.Store = slices.Delete(r.c.Out.Store, i, i+1)
	r.k.Store(r.c, result)
}

func (r *rig) sweep() { r.k.Timer(r.c, sweepTimer) }

func TestRefusedWritesChangeNothing(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*rig)
		epoch   int32
		want    int16
	}{
		"an earlier leader":   {func(*rig) {}, 4, errcode.FencedLeaderEpoch},
		"a write in flight":   {func(r *rig) { r.send(0, 5, begin()) }, 5, errcode.CoordinatorNotAvailable},
		"a full shard":        {func(r *rig) { r.isFull = true }, 5, errcode.CoordinatorNotAvailable},
		"another coordinator": {func(r *rig) { r.code = errcode.NotCoordinator }, 5, errcode.NotCoordinator},
		"no metadata topic":   {func(r *rig) { r.k.image = meta.Empty() }, 5, errcode.NotCoordinator},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.commit(0, begin(0))
			c.prepare(r)
			writes := len(r.pending)
			r.send(0, c.epoch, begin(1))
			r.expect("the error", r.response.ErrorCode, c.want)
			r.expect("writes", len(r.pending), writes)
			_, coordinates := r.k.Catalog(partitionIn(0))
			r.expect("coordinates", coordinates, c.want != errcode.NotCoordinator)
		})
	}
}

func TestSegmentsNeverGoBackOrSkipAState(t *testing.T) {
	r := newRig(t)
	r.uploadAndExpire(0, 0)
	r.commit(0, begin(1, 2), remotelog.CatalogRequest{Finish: ids(1)})
	r.commit(0, begin(0, 1), remotelog.CatalogRequest{Renew: ids(0, 1), Finish: ids(0, 3), Delete: ids(2)})
	r.expect("the catalog", r.catalog(0), "[0:deleting 1 2:copying]")
}

func TestReplicasGetWhatTheyHaveMissed(t *testing.T) {
	r := newRig(t)
	r.expect("an unknown partition", fmt.Sprint(r.read(remotelog.Version{})), "true 0")
	const all = recentChangesMax + 5
	for base := range int64(all) {
		r.commit(0, begin(base))
	}
	load, whole := r.response.Version.Load, fmt.Sprint(true, all)
	for known, want := range map[remotelog.Version]string{
		{Load: load, Changes: all}: "false 0", {Load: load, Changes: all - 2}: "false 2", {Load: load, Changes: 5}: fmt.Sprint(false, all-5),
		{Load: load, Changes: 4}: whole, {Load: load, Changes: all + 1}: whole, {Load: load + 1, Changes: all}: whole,
	} {
		r.expect(fmt.Sprint("since ", known), fmt.Sprint(r.read(known)), want)
	}
}

func TestSegmentsStayListedUntilTheirObjectsAreGone(t *testing.T) {
	r := newRig(t)
	r.uploadAndExpire(0, 0, 1, 2)
	r.expect("two deleters", r.deleting(), "[0 1]")
	r.endDeletion(1, edge.StoreOK)
	r.decide(errcode.None)
	r.endDeletion(0, edge.StoreUnavailable)
	r.expect("after a failure", r.deleting(), "[2]")
	r.endDeletion(2, edge.StoreOK)
	r.decide(errcode.NotCoordinator)
	r.expect("the catalog", r.catalog(0), "[0:deleting 2:deleting]")
	r.sweep()
	r.expect("after a sweep", r.deleting(), "[0 2]")
	r.isFull = true
	r.endDeletion(0, edge.StoreOK)
	r.isFull, r.code = false, errcode.NotCoordinator
	r.endDeletion(2, edge.StoreOK)
	r.expect("writes to a shard that takes none", len(r.pending), 0)
	r.expect("log lines", len(r.c.Out.Logs), 1)
}

func TestAShardIsReloadedAlone(t *testing.T) {
	r := newRig(t)
	r.uploadAndExpire(0, 0, 1, 2)
	r.uploadAndExpire(1, 10)
	r.k.Unloaded(r.c, 0)
	r.expect("the catalogs", fmt.Sprint(r.catalog(0), r.catalog(1)), "[] [10:deleting]")
	r.code = errcode.CoordinatorLoadInProgress
	for _, record := range r.logs[0] {
		r.k.Replay(r.c, 0, record)
	}
	r.code = errcode.None
	r.k.Loaded(r.c, 0)
	var order []int64
	for len(r.deleting()) > 0 {
		order = append(order, r.deleting()[0])
		r.endDeletion(r.deleting()[0], edge.StoreOK)
	}
	r.expect("the deletions", order, "[0 1 10 0 1 2]")
	r.expect("tombstones, without those of the first load", len(r.pending), 4)
}

func TestOnlyNewerMetadataShowsThatATopicIsDeleted(t *testing.T) {
	r := newRig(t)
	r.commit(0, begin(0), remotelog.CatalogRequest{Finish: ids(0)})
	r.commit(1, begin(10))
	r.k.image.Offset = createdAt - 1
	r.sweep()
	r.k.image.Offset, r.isFull = createdAt, true
	r.sweep()
	r.expect("writes", len(r.pending), 0)
	r.isFull = false
	r.sweep()
	r.sweep()
	r.expect("writes of two sweeps", len(r.pending), 1)
	r.decide(errcode.NotCoordinator)
	r.sweep()
	r.decide(errcode.None)
	r.endDeletion(0, edge.StoreOK)
	r.decide(errcode.None)
	r.sweep()
	r.decide(errcode.None)
	r.expect("catalogs", len(r.k.catalogs), 1)
	r.expect("an upload that may still arrive", r.catalog(1), "[10:copying]")
}
