package log

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// tieredModel is a tiered log that keeps all records. Its one producer writes single records, whose sequences equal their offsets.
type tieredModel struct {
	*rig
	epoch   int32
	catalog remotelog.Catalog
	objects map[string][]byte
}

// lead waits until the log is usable, and returns it with everything committed.
func (m *tieredModel) lead() *Log {
	if !m.log().Usable() {
		m.settle()
	}
	l := m.log()
	l.SetConfig(m.cfg.TopicDefaults)
	l.SetHighWatermark(l.EndOffset())
	l.Remote().SetCatalog(m.catalog, true)
	return l
}

func (m *tieredModel) upload(t *rapid.T) {
	for u := m.lead().Remote().NextUpload(0); u != nil; u = m.lead().Remote().NextUpload(0) {
		if snapshot := m.disk.entries[u.SnapshotPath]; snapshot != nil {
			u.SetProducers(snapshot.data)
		}
		if !u.Segment.HasProducers {
			t.Fatalf("%s is missing or damaged", u.SnapshotPath)
		}
		u.Segment.Unique = uint64(len(m.objects))
		tail := u.Tail.Encode(u.Segment.SegmentID)
		u.Segment.TailBytes = int64(len(tail))
		m.objects[m.log().Remote().ObjectKey(u.Segment.SegmentID)] = slices.Concat(m.disk.entries[u.Path].data[:u.Segment.Bytes], tail)
		m.catalog.Put(u.Segment.WithState(remotelog.CopyFinished))
	}
}

func (m *tieredModel) verify(t *rapid.T) {
	m.settle()
	l := m.lead()
	if l.StartOffset() != 0 {
		t.Fatalf("the log starts at %d", l.StartOffset())
	}
	if known := l.Producers(); l.EndOffset() > 0 && (len(known) != 1 || int64(known[0].LastSequence) != l.EndOffset()-1) {
		t.Fatalf("the log ends at %d with the producers %+v", l.EndOffset(), known)
	}
	for at := int64(0); at < l.EndOffset(); {
		got := l.Read(&m.c, at, 1, l.EndOffset(), true, nil)
		for i := 0; i < len(m.out.Store); i++ {
			op := m.out.Store[i]
			m.m.Store(&m.c, &edge.StoreResult{Token: op.Token, Data: edge.NewBuffer(m.objects[op.Key][op.Offset:][:op.Length])})
		}
		m.collect()
		m.settle()
		if got.Err != nil {
			t.Fatalf("offset %d: %v", at, got.Err)
		}
		for _, s := range got.Slices {
			if b := record.Batch(s.Bytes()); b.BaseOffset() != at || b.LeaderEpoch() != l.EpochAt(at) {
				t.Fatalf("offset %d of epoch %d returns offset %d of epoch %d", at, l.EpochAt(at), b.BaseOffset(), b.LeaderEpoch())
			}
			at++
		}
	}
}

func (m *tieredModel) crashAndRecover(t *rapid.T) {
	var synced int64
	if m.log().Usable() {
		synced = max(m.log().FlushedOffset(), m.log().LocalStartOffset())
	}
	for range rapid.IntRange(1, 2).Draw(t, "crashes") {
		if rapid.Bool().Draw(t, "power loss") {
			m.disk.powerLoss(m.random)
		} else {
			m.disk.kill()
		}
		m.boot()
		m.someSteps(t)
	}
	m.settle()
	if m.out.Halt != "" || m.log().EndOffset() < synced {
		t.Fatalf("the log ends at %d, although %d was synced. %s", m.log().EndOffset(), synced, m.out.Halt)
	}
	m.epoch++
	m.verify(t)
}

func (m *tieredModel) someSteps(t *rapid.T) {
	m.collect()
	for n := rapid.IntRange(0, 60).Draw(t, "disk steps"); n > 0 && len(m.disk.queues) > 0; n-- {
		m.one(m.random.IntN(len(m.disk.queues)))
	}
}

// Goal: whenever a crash interrupts a local deletion, a truncation or a restore, the log keeps its start, its producers and every
// offset below its end, and returns no remote record that a truncation has cut off.
func TestTieredLogSurvivesCrashes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg := testConfig()
		cfg.Tiering = config.DefaultBroker().Tiering
		cfg.TopicDefaults.Tiering = config.TopicTiering{Enabled: true, LocalRetentionMillis: -1, LocalRetentionBytes: 0}
		m := &tieredModel{rig: newRig(cfg), objects: map[string][]byte{}}
		m.create()
		m.settle()
		t.Repeat(map[string]func(*rapid.T){
			"": m.someSteps, "upload": m.upload, "crash": m.crashAndRecover, "verify": m.verify,
			"append": func(t *rapid.T) {
				for range rapid.IntRange(1, 12).Draw(t, "batches") {
					m.mustAppend(t, batchOptions{bytes: 200, producer: 1, sequence: int32(m.lead().AppendEnd())}, m.epoch)
				}
			},
			"retention": func(t *rapid.T) {
				m.upload(t)
				m.m.Retention(&m.c)
			},
			"truncate": func(t *rapid.T) {
				m.lead().TruncateTo(&m.c, max(m.log().EndOffset()-rapid.Int64Range(0, 6).Draw(t, "records"), 0))
				m.epoch++
			},
			"restore": func(t *rapid.T) {
				r := m.lead().Remote()
				if s := r.RestorePoint(rapid.Bool().Draw(t, "skips uploaded")); s != nil {
					if err := r.Restore(&m.c, 0, s, m.objects[r.ObjectKey(s.SegmentID)][s.Bytes:]); err != nil {
						t.Fatal(err)
					}
					m.epoch++
				}
			},
		})
	})
}
