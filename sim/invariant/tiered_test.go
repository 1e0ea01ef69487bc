package invariant

import (
	"maps"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

type bucket map[string][]byte

func (b bucket) Keys() []string { return slices.Sorted(maps.Keys(b)) }

func (b bucket) Size(key string) (int64, bool) { return int64(len(b[key])), b[key] != nil }

func (b bucket) ReadAt(key string, off int64, into []byte) int { return copy(into, b[key][off:]) }

// epochList has the epoch of each offset.
type epochList []int32

func (l epochList) EpochAt(offset int64) int32 { return l[min(int(offset), len(l)-1)] }

func (l epochList) EndOffsetForEpoch(epoch int32) (int32, int64) {
	end, _ := slices.BinarySearch(l, epoch+1)
	return epoch, int64(end)
}

// tieredStage has a log of six offsets, of which the first three are of epoch 1 and the others of epoch 3.
type tieredStage struct {
	*stage
	tiers   *tiers
	objects bucket
}

func oneRecord(offset int64, epoch int32, value []byte) []byte {
	options := record.NoProducer(record.None)
	options.BaseOffset, options.LeaderEpoch = offset, epoch
	var b record.Builder
	b.Reset(nil, options)
	b.Append(0, nil, value, nil)
	return b.Finish()
}

// upload adds a finished segment with one record in each of some epochs, and returns its key.
func (s *tieredStage) upload(base int64, epochs ...int32) string {
	segment := &remotelog.Segment{State: remotelog.CopyFinished, End: base, TailBytes: 1}
	segment.SegmentID = remotelog.SegmentID{Base: base, Unique: uint64(len(s.objects))}
	var data []byte
	for i, epoch := range epochs {
		if i == 0 || epoch != epochs[i-1] {
			segment.Epochs = append(segment.Epochs, remotelog.Epoch{Epoch: epoch, Start: segment.End})
		}
		data = append(data, oneRecord(segment.End, epoch, make([]byte, i*windowBytes/2))...)
		segment.End++
	}
	segment.Bytes = int64(len(data))
	s.tiers.catalog.Put(segment)
	key := remotelog.ObjectKey("t", s.l.partitionID(), segment.SegmentID)
	s.objects[key] = append(data, 0)
	return key
}

// Goal: the rules of tiered storage fire when an offset has no object, or an object has other batches, and only then.
// Each case completes a store that has offsets 0 and 1.
func TestTieredRules(t *testing.T) {
	rest := func(s *tieredStage) string { return s.upload(2, 1, 3, 3, 3) }
	loseCatalog := func(s *tieredStage) *ledger {
		s.newest = &meta.Image{Topics: []*meta.Topic{{Name: remotelog.Topic, Partitions: make([]*meta.Partition, 1)}}}
		return s.ledger(log.Partition{Topic: remotelog.Topic}, meta.TopicID{9})
	}
	for name, c := range map[string]struct {
		plant func(*tieredStage)
		want  []rule
	}{
		"whole":                 {func(s *tieredStage) { rest(s) }, nil},
		"overlapping":           {func(s *tieredStage) { s.upload(1, 1, 1, 3); s.upload(3, 3, 3, 3, 3) }, nil},
		"replaced after a loss": {func(s *tieredStage) { s.upload(2, 1, 1, 1, 1); s.upload(3, 3, 3, 3) }, nil},
		"only the lost records": {func(s *tieredStage) { s.upload(2, 1, 1, 1, 1) }, []rule{ruleRetained}},
		"another epoch":         {func(s *tieredStage) { s.upload(2, 1, 2, 3, 3) }, []rule{ruleRetained}},
		"a later epoch":         {func(s *tieredStage) { s.upload(2, 3, 3, 3, 3) }, []rule{ruleRetained}},
		"hole":                  {func(s *tieredStage) { s.upload(3, 3, 3, 3) }, []rule{ruleRetained}},
		"last offset missing":   {func(s *tieredStage) { s.upload(2, 1, 3, 3) }, []rule{ruleRetained}},
		"object missing":        {func(s *tieredStage) { delete(s.objects, rest(s)) }, []rule{ruleRetained}},
		"unfinished":            {func(s *tieredStage) { rest(s); s.tiers.catalog[1].State = remotelog.CopyStarted }, []rule{ruleRetained}},
		"catalog intact":        {func(s *tieredStage) { loseCatalog(s) }, []rule{ruleRetained}},
		"catalog lost":          {func(s *tieredStage) { loseCatalog(s).hasLost = true }, []rule{ruleCatalogKept}},
		"catalog corrupted":     {func(s *tieredStage) { loseCatalog(s).on(s.nodes[0]).node.corrupted = true }, []rule{ruleCatalogKept}},
		"flipped in a record":   {func(s *tieredStage) { s.objects[rest(s)][2*windowBytes] ^= 1 }, []rule{ruleRemoteContents}},
		"flipped in an offset":  {func(s *tieredStage) { s.objects[rest(s)][7] ^= 1 }, []rule{ruleRemoteContents}},
		"flipped in an epoch":   {func(s *tieredStage) { s.objects[rest(s)][15] ^= 1 }, []rule{ruleRemoteContents}},
		"flipped in a length":   {func(s *tieredStage) { s.objects[rest(s)][8] ^= 1 }, []rule{ruleRemoteContents}},
		"as written":            {func(s *tieredStage) { rest(s); s.wroteBatches(s.nodes[0], s.l, oneRecord(2, 1, []byte{})) }, nil},
		"not as written": {
			func(s *tieredStage) { rest(s); s.wroteBatches(s.nodes[0], s.l, oneRecord(2, 1, []byte{1})) }, []rule{ruleRemoteContents},
		},
		"being deleted": {func(s *tieredStage) { s.listed(rest(s), remotelog.DeleteStarted) }, nil},
		"forgotten":     {func(s *tieredStage) { s.listed(rest(s), remotelog.DeleteFinished) }, []rule{ruleForgottenObjects}},
	} {
		t.Run(name, func(t *testing.T) {
			s := &tieredStage{objects: bucket{}}
			s.stage = newStage(func(cfg *Config) { cfg.Store = func() Objects { return s.objects } })
			s.tiers = &tiers{ledger: s.l, log: epochList{1, 1, 1, 3, 3, 3}}
			s.upload(0, 1, 1)
			c.plant(s)
			for _, run := range s.retained(s.tiers, offsets{1, 6}) {
				s.remoteContents(s.tiers, run, run.bytes)
			}
			s.expect(t, c.want...)
		})
	}
}

// Goal: an unclean election counts as a loss only if the new leader lacks committed records.
func TestLossNeedsAShorterLog(t *testing.T) {
	for end, want := range map[int64]bool{19: true, 20: false} {
		s := newStage(func(cfg *Config) { cfg.UncleanElection = func(string) bool { return true } }).commit()
		s.metadata(11, stageRegistration(func(p *meta.Partition) {
			p.Leader, p.ISR, p.LeaderEpoch, p.PartitionEpoch, p.Recovering = 3, []int32{3}, 6, 10, true
		}))
		s.see(3, with(at(partition.Leader, end, 0), func(v *view) { v.leader, v.leaderEpoch, v.latestEpoch, v.maximalISR = 3, 6, 6, nil }))
		if s.l.hasLost != want {
			t.Errorf("with a log end of %d, hasLost is %t", end, !want)
		}
	}
}

// Goal: each reason makes a segment obsolete by itself, so that no object is left behind unnoticed.
func TestObsoleteSegments(t *testing.T) {
	for name, c := range map[string]struct {
		state remotelog.State
		need  segmentNeed
		want  bool
	}{
		"its last offset is retained": {remotelog.CopyFinished, segmentNeed{logStart: 9}, false},
		"it ends at the log start":    {remotelog.CopyFinished, segmentNeed{logStart: 10}, true},
		"its deletion has begun":      {remotelog.DeleteStarted, segmentNeed{}, true},
		"the topic is deleted":        {remotelog.CopyFinished, segmentNeed{isDeleted: true}, true},
		"tiering is off":              {remotelog.CopyFinished, segmentNeed{isUntiered: true}, true},
		"its upload may still go on":  {remotelog.CopyStarted, segmentNeed{isDeleted: true}, false},
	} {
		s := new(remotelog.Segment)
		s.State, s.End = c.state, 10
		if got := c.need.excludes(s); got != c.want {
			t.Errorf("%s: obsolete: %t", name, got)
		}
	}
}

// Goal: a segment counts only as far as it has the log's epochs, and what lies before the wanted offset does not matter.
func TestAgreesUntil(t *testing.T) {
	log := epochList{1, 1, 1, 3, 3, 3}
	for name, c := range map[string]struct {
		epochs    []remotelog.Epoch
		from, end int64
	}{
		"the same epochs":              {[]remotelog.Epoch{{Epoch: 1, Start: 0}, {Epoch: 3, Start: 3}}, 0, 6},
		"an epoch that was truncated":  {[]remotelog.Epoch{{Epoch: 1, Start: 0}, {Epoch: 3, Start: 5}}, 0, 3},
		"an old epoch at the offset":   {[]remotelog.Epoch{{Epoch: 1, Start: 0}}, 4, 4},
		"an epoch after the offset":    {[]remotelog.Epoch{{Epoch: 3, Start: 3}}, 1, 6},
		"another epoch before the end": {[]remotelog.Epoch{{Epoch: 2, Start: 0}, {Epoch: 3, Start: 3}}, 3, 6},
	} {
		if got := agreesUntil(log, &remotelog.Segment{Epochs: c.epochs, End: 6}, c.from); got != c.end {
			t.Errorf("%s: the segment agrees until %d, want %d", name, got, c.end)
		}
	}
}
