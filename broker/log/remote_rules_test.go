package log

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// tieredLog has the closed segments 0, 2, 4 and 6 of two records each, and offset 8 in the active segment. The record at offset n has the
// timestamp 100+n, and the leader epoch 2 or, from offset 4 on, 4.
type tieredLog struct {
	*rig
	*Log
	uploads    remotelog.Catalog // of the closed segments
	objects    map[string][]byte
	batchBytes int64
}

func newTieredLog(t *testing.T) *tieredLog {
	x := newEmptyTieredLog()
	for offset := range int64(9) {
		x.mustAppend(t, batchOptions{bytes: 300, timestamp: 100 + offset}, int32(2+2*min(offset/4, 1)))
	}
	x.uploadAll()
	x.batchBytes = x.Size() / 9
	return x
}

func newEmptyTieredLog() *tieredLog {
	cfg := testConfig()
	cfg.Tiering = config.DefaultBroker().Tiering
	cfg.TopicDefaults.Tiering = config.TopicTiering{Enabled: true, LocalRetentionMillis: -1, LocalRetentionBytes: 1}
	x := &tieredLog{rig: newRig(cfg), objects: map[string][]byte{}}
	x.Log = x.rig.create()
	x.rig.settle()
	return x
}

// uploadAll commits the whole log, and uploads its closed segments.
func (x *tieredLog) uploadAll() {
	x.rig.settle()
	x.SetHighWatermark(x.EndOffset())
	r := x.Remote()
	for u := r.NextUpload(0); u != nil; u = r.NextUpload(0) {
		u.SetProducers(x.rig.disk.entries[u.SnapshotPath].data)
		s := u.Segment.WithState(remotelog.CopyFinished)
		tail := u.Tail.Encode(s.SegmentID)
		s.TailBytes = int64(len(tail))
		x.objects[r.ObjectKey(s.SegmentID)] = slices.Concat(x.rig.disk.entries[u.Path].data[:s.Bytes], tail)
		x.uploads.Put(s)
		r.SetCatalog(x.uploads, true)
	}
}

// list makes a complete catalog of the uploads with these base offsets.
func (x *tieredLog) list(bases ...int64) {
	isLeftOut := func(s *remotelog.Segment) bool { return !slices.Contains(bases, s.Base) }
	x.Remote().SetCatalog(slices.DeleteFunc(slices.Clone(x.uploads), isLeftOut), true)
}

func (x *tieredLog) configure(change func(*config.Topic)) {
	change(&x.rig.cfg.TopicDefaults)
	x.SetConfig(x.rig.cfg.TopicDefaults)
}

// suspendDeletions also sets a retention that would otherwise delete everything.
func suspendDeletions(c *config.Topic) { c.SuspendsDeletions, c.RetentionBytes = true, 0 }

// doubtTiering gives the settings of a topic whose remote.storage.enable cannot be parsed.
func doubtTiering(c *config.Topic) {
	suspendDeletions(c)
	c.Tiering.Enabled = false
}

func (x *tieredLog) deleteLocal() {
	x.rig.m.Retention(&x.c)
	x.collect()
	x.rig.settle()
}

// tieredCase prepares a log, and has what the test must then observe.
type tieredCase struct {
	name, want string
	prepare    func(*tieredLog)
}

func runTiered(t *testing.T, observe func(*tieredLog) string, cases []tieredCase) {
	for _, c := range cases {
		x := newTieredLog(t)
		c.prepare(x)
		if got := observe(x); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestLocalRetentionDeletesOnlyWhatIsUploaded(t *testing.T) {
	runTiered(t, func(x *tieredLog) string {
		x.deleteLocal()
		return fmt.Sprint(x.StartOffset(), "..", x.LocalStartOffset())
	}, []tieredCase{
		{"everything is uploaded", "0..8", func(*tieredLog) {}},
		{"deletions are suspended", "0..0", func(x *tieredLog) { x.configure(suspendDeletions) }},
		{"deletions are suspended without tiering", "0..0", func(x *tieredLog) { x.configure(doubtTiering) }},
		{"a segment is missing", "0..2", func(x *tieredLog) { x.list(0, 4, 6) }},
		{"an upload is not finished", "0..4", func(x *tieredLog) { x.uploads[2].State = remotelog.CopyStarted }},
		{"an upload has another leader's records", "0..4", func(x *tieredLog) { x.uploads[2].Epochs[0].Epoch = 3 }},
		{"an upload ends with another leader's record", "0..2", func(x *tieredLog) {
			x.uploads[1].Epochs = append(x.uploads[1].Epochs, remotelog.Epoch{Epoch: 3, Start: 3})
		}},
		{"this replica has not seen the commit", "0..4", func(x *tieredLog) { x.highWatermark = 5 }},
		{"expired records wait for their upload", "0..0", func(x *tieredLog) {
			x.list()
			x.configure(func(c *config.Topic) { c.RetentionBytes = 1 })
		}},
		{"local.retention.bytes", "0..4", func(x *tieredLog) {
			x.configure(func(c *config.Topic) { c.Tiering.LocalRetentionBytes = 4 * x.batchBytes })
		}},
		{"local.retention.ms", "0..4", func(x *tieredLog) {
			x.c.Wall = 114
			x.configure(func(c *config.Topic) { c.Tiering.LocalRetentionBytes, c.Tiering.LocalRetentionMillis = -1, 10 })
		}},
	})
}

func TestRemoteRetention(t *testing.T) {
	keepMillis := func(x *tieredLog, millis int64) { x.configure(func(c *config.Topic) { c.RetentionMillis = millis }) }
	runTiered(t, func(x *tieredLog) string {
		var bases []int64
		for _, id := range x.Remote().Expire(114, 3) {
			bases = append(bases, id.Base)
		}
		return fmt.Sprint(x.StartOffset(), bases)
	}, []tieredCase{
		{"no limit", "0 []", func(*tieredLog) {}},
		{"deletions are suspended", "0 []", func(x *tieredLog) { x.configure(suspendDeletions) }},
		{"the topic may still be tiered", "0 []", func(x *tieredLog) { x.deleteLocal(); x.configure(doubtTiering) }},
		{"retention.ms", "4 [0 2]", func(x *tieredLog) { keepMillis(x, 10) }},
		{"more segments than one write takes", "8 [0 2 4]", func(x *tieredLog) { keepMillis(x, 1) }},
		{"retention.bytes counts each record once", "2 [0]", func(x *tieredLog) {
			x.list(0, 2, 4)
			x.configure(func(c *config.Topic) { c.RetentionBytes = 6 * x.batchBytes })
		}},
		{"local records lie between two uploads", "2 [0]", func(x *tieredLog) { x.list(0, 4); keepMillis(x, 1) }},
		{"a hole lies between two uploads", "6 [0 4]", func(x *tieredLog) { x.deleteLocal(); x.list(0, 4); keepMillis(x, 1) }},
		{"a deletion has begun", "4 [2]", func(x *tieredLog) {
			x.deleteLocal()
			x.uploads[0].State = remotelog.DeleteStarted
			keepMillis(x, 10)
		}},
		{"an epoch from before the log", "0 [6]", func(x *tieredLog) { x.uploads[3].Epochs[0].Epoch = 1 }},
		{"an epoch that an election can bring back", "0 []", func(x *tieredLog) { x.uploads[3].Epochs[0].Epoch = 3 }},
		{"no cleanup policy", "0 []", func(x *tieredLog) { x.configure(func(c *config.Topic) { c.CleanupPolicy, c.RetentionMillis = 0, 1 }) }},
		{"tiering is switched off", "2 [0 4]", func(x *tieredLog) {
			x.list(0, 4)
			x.deleteLocal()
			x.configure(func(c *config.Topic) { c.Tiering.Enabled = false })
		}},
	})
}

func TestANewLeaderStartsAtTheFirstOffsetThatExists(t *testing.T) {
	runTiered(t, func(x *tieredLog) string {
		x.Remote().SkipDeleted()
		return fmt.Sprint(x.StartOffset())
	}, []tieredCase{
		{"all segments are local", "0", func(x *tieredLog) { x.list(4, 6) }},
		{"some remote segments are deleted", "4", func(x *tieredLog) { x.deleteLocal(); x.list(4, 6) }},
		{"the topic may still be tiered", "0", func(x *tieredLog) { x.deleteLocal(); x.configure(doubtTiering) }},
		{"all remote segments are deleted", "8", func(x *tieredLog) { x.deleteLocal(); x.list() }},
	})
}

func TestOnlyACompleteCatalogShowsAHole(t *testing.T) {
	x := newTieredLog(t)
	x.deleteLocal()
	for isComplete, want := range map[bool]error{true: ErrOffsetOutOfRange, false: ErrRemoteNotReady} {
		x.Remote().SetCatalog(x.uploads[1:3], isComplete)
		for _, offset := range []int64{1, 6} {
			if _, err := x.segmentFor(offset); !errors.Is(err, want) {
				t.Errorf("offset %d: got %v, want %v", offset, err, want)
			}
		}
	}
}

func TestWhenAnUploadIsDue(t *testing.T) {
	lag := func(millis, batches int64) func(*tieredLog) {
		return func(x *tieredLog) {
			x.configure(func(c *config.Topic) { c.Tiering.CopyLagMillis, c.Tiering.CopyLagBytes = millis, batches*x.batchBytes })
		}
	}
	runTiered(t, func(x *tieredLog) string {
		x.list(0, 2, 4)
		u := x.Remote().Usage()
		return fmt.Sprint(x.Remote().HasUpload(117), u.RemoteSegments, u.RemoteBytes/x.batchBytes, u.LagSegments, u.LagBytes/x.batchBytes)
	}, []tieredCase{
		{"old enough", "true 3 6 1 2", lag(10, 2)},
		{"followed by enough bytes", "true 3 6 1 2", lag(11, 1)},
		{"neither", "false 3 6 1 2", lag(11, 2)},
		{"no limit on its age", "false 3 6 1 2", lag(-1, 2)},
		{"no limit on the bytes that follow", "false 3 6 1 2", func(x *tieredLog) {
			x.configure(func(c *config.Topic) {
				c.Tiering.CopyLagMillis, c.Tiering.CopyLagBytes, c.Tiering.LocalRetentionBytes = 11, -1, -1
			})
		}},
		{"no bytes need to follow", "true 3 6 1 2", lag(11, 0)},
		{"not committed", "false 3 6 1 2", func(x *tieredLog) { x.highWatermark = 7 }},
		{"just committed", "true 3 6 1 2", func(x *tieredLog) { x.highWatermark = 8 }},
		{"uploads are stopped", "false 3 6 0 0", func(x *tieredLog) { x.configure(func(c *config.Topic) { c.Tiering.CopyDisabled = true }) }},
	})
}

func TestRestorePoints(t *testing.T) {
	runTiered(t, func(x *tieredLog) string {
		r := x.Remote()
		if r.ServesFollowers() {
			return "none"
		}
		return fmt.Sprint(r.RestorePoint(false).End, r.RestorePoint(true).End)
	}, []tieredCase{
		{"the local log begins at 4", "4 8", func(x *tieredLog) { x.list(0, 2); x.deleteLocal(); x.list(0, 2, 4, 6) }},
		{"a segment is missing", "2 4", func(x *tieredLog) { x.list(0, 2, 6) }},
		{"two uploads have the same start", "1 8", func(x *tieredLog) {
			short := x.uploads[0].WithState(remotelog.CopyFinished)
			short.Unique, short.End = 1, 1
			x.uploads.Put(short)
			x.Remote().SetCatalog(x.uploads, true)
		}},
		{"no producer snapshot", "none", func(x *tieredLog) { x.deleteLocal(); x.uploads[3].HasProducers = false }},
		{"a deletion has begun", "none", func(x *tieredLog) { x.deleteLocal(); x.uploads[3].State = remotelog.DeleteStarted }},
		{"another leader's records", "none", func(x *tieredLog) { x.deleteLocal(); x.uploads[3].Epochs[0].Epoch = 3 }},
	})
}

// Goal: a follower is sent to the store, and gets no remote records, until the leader knows that no restore point exists.
func TestAStaleCatalogServesNoFollower(t *testing.T) {
	x := newTieredLog(t)
	x.deleteLocal()
	if x.Remote().SetCatalog(nil, false); x.Remote().ServesFollowers() {
		t.Error("the leader serves followers from a catalog that may lack their restore point")
	}
}

func TestARestoredLogStartsWhereItsLeaderDoes(t *testing.T) {
	for leaderStart, want := range map[int64]int64{0: 0, 3: 3, 7: 6} {
		x := newTieredLog(t)
		r, s := x.Remote(), x.uploads[2]
		if err := r.Restore(&x.c, leaderStart, s, x.objects[r.ObjectKey(s.SegmentID)][s.Bytes:]); err != nil {
			t.Fatal(err)
		}
		x.collect()
		x.rig.settle()
		if x.StartOffset() != want || x.EndOffset() != 6 {
			t.Errorf("the leader starts at %d, and the restored log has %d..%d, want %d..6", leaderStart, x.StartOffset(), x.EndOffset(), want)
		}
	}
}

// Goal: an object is not finished if a truncation may have replaced the records of its file.
func TestATruncationOutdatesAnUpload(t *testing.T) {
	x := newTieredLog(t)
	x.list(0, 2, 4)
	u := x.Remote().NextUpload(0)
	if !u.IsCurrent() {
		t.Fatal("a new upload is not current")
	}
	x.TruncateTo(&x.c, 7)
	x.collect()
	x.rig.settle()
	if u.IsCurrent() {
		t.Error("the upload is current after a truncation of its segment")
	}
}

// Goal: KIP-1023's offset is unknown only while the log has remote records that its catalog does not list.
func TestThePendingOffset(t *testing.T) {
	x := newTieredLog(t)
	r := x.Remote()
	got := []int64{r.PendingOffset()}
	x.deleteLocal()
	r.highest = UndefinedOffset // as after a restart
	got = append(got, r.PendingOffset(), newEmptyTieredLog().Remote().PendingOffset())
	if want := []int64{8, -1, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
