package simcluster

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Goal: a log start moves for the reasons that its topic's settings give, and for no
// other. Method: the log of a leader in epoch 3 begins at 20 now, 100 s after the
// cluster was started; its records below were due at 40 s at the latest, those behind
// at 60 s.
func TestReasonOfALogStart(t *testing.T) {
	const now = clock.Instant(100 * time.Second)
	at := func(seconds int) clock.Instant { return clock.Instant(time.Duration(seconds) * time.Second) }
	p := &predicted{
		epochs: []epochBegin{{epoch: 3}},
		acked:  ackedList{recent: []ackedBatch{{base: 0, count: 10, due: at(40)}, {base: 10, count: 10, due: at(30)}, {base: 20, count: 10, due: at(60)}}},
	}
	for _, c := range []struct {
		name string
		x    Retention
		log  leaderLog
		want lin.LogStartReason
	}{
		{"kept for ever", Retention{deletes: true, age: -1, Bytes: -1}, leaderLog{3, 20, 0}, 0},
		{"only compacted", Retention{age: 0, Bytes: 0, compacted: true}, leaderLog{3, 20, 0}, 0},
		{"old enough", Retention{deletes: true, age: 60 * time.Second, Bytes: -1}, leaderLog{3, 20, 0}, lin.RetentionReason},
		{"too young", Retention{deletes: true, age: 61 * time.Second, Bytes: -1}, leaderLog{3, 20, 0}, 0},
		{"younger by less than timestamps tell", Retention{deletes: true, age: 60*time.Second + 600*time.Microsecond, Bytes: -1}, leaderLog{3, 20, 0}, lin.RetentionReason},
		{"one batch too far", Retention{deletes: true, age: 60 * time.Second, Bytes: -1}, leaderLog{3, 30, 0}, 0},
		{"too young, deleted before the election", Retention{deletes: true, age: 61 * time.Second, Bytes: -1}, leaderLog{4, 20, 0}, lin.RetentionReason},
		{"the last of them is old, and size took the first", Retention{deletes: true, age: 65 * time.Second, Bytes: 1000}, leaderLog{3, 20, 999}, lin.RetentionReason},
		{"the last of them is young, whatever size took", Retention{deletes: true, age: 60 * time.Second, Bytes: 1000}, leaderLog{3, 30, 999}, 0},
		{"the last of them has no ack", Retention{deletes: true, age: time.Minute, Bytes: 1000}, leaderLog{3, 31, 999}, lin.RetentionReason},
		{"too young, before one without an ack", Retention{deletes: true, age: time.Minute, Bytes: -1}, leaderLog{3, 31, 999}, 0},
		{"too young, unless a cleaner has taken those", Retention{deletes: true, age: 61 * time.Second, Bytes: -1, compacted: true}, leaderLog{3, 20, 0}, lin.RetentionReason},
		{"older than the cluster", Retention{deletes: true, age: 101 * time.Second, Bytes: -1}, leaderLog{4, 20, 0}, 0},
		{"clocks are set", Retention{deletes: true, age: 101 * time.Second, Bytes: -1, vague: true}, leaderLog{3, 20, 0}, lin.RetentionReason},
		{"kept for ever, though clocks are set", Retention{deletes: true, age: -1, Bytes: -1, vague: true}, leaderLog{3, 20, 0}, 0},
		{"too large", Retention{deletes: true, age: -1, Bytes: 1000}, leaderLog{3, 20, 1000}, lin.RetentionReason},
		{"not too large", Retention{deletes: true, age: -1, Bytes: 1000}, leaderLog{3, 20, 999}, 0},
		{"too large once, deleted before the election", Retention{deletes: true, age: -1, Bytes: 1000}, leaderLog{4, 20, 999}, lin.RetentionReason},
		{"too large once, and compacted since", Retention{deletes: true, age: -1, Bytes: 1000, compacted: true}, leaderLog{3, 20, 999}, lin.RetentionReason},
	} {
		if got := c.x.reason(p, c.log, now); got != c.want {
			t.Errorf("%s: reason %d, want %d", c.name, got, c.want)
		}
	}
}

// A leader that is cut off acknowledges more batches than are remembered: all of them must be lost.
func TestMoreIsLostThanIsRemembered(t *testing.T) {
	p := &predictor{history: &history.History{}, parts: [][]predicted{{{}}}}
	p.parts[0][0].epochs = []epochBegin{{epoch: 0, before: -1}, {epoch: 1, before: 0}}
	for i := range int64(2 * ackedMax) {
		p.ackedBy(&client.Batch{Count: 1}, i, 0, seenAt(-1, false))
	}
	if lost := p.parts[0][0].lost(); lost != 2*ackedMax {
		t.Errorf("%d records, want %d", lost, 2*ackedMax)
	}
}

// Goal: a loss belongs to the first leader without the batch, also if that leader's log is longer and has other records there.
func TestLostByALongerLog(t *testing.T) {
	p := &predicted{epochs: []epochBegin{
		{epoch: 0, before: -1}, {epoch: 1, begin: 5, before: 0}, {epoch: 2, begin: 20, before: 0}, {epoch: 3, begin: 30, before: 2},
	}}
	if e := p.lostBy(&ackedBatch{base: 7, count: 1, epoch: 1, wrote: 1}); e.epoch != 2 {
		t.Errorf("lost by epoch %d, want 2", e.epoch)
	}
}

// Goal: an election that cuts off a retry loses nothing if a reader has seen the first attempt, unless acks=all promised the offset.
func TestRetryIsCutOff(t *testing.T) {
	for _, c := range []struct {
		seen           seenAttempt
		isElectedFirst bool
		lost           int64
	}{
		{seenAt(-1, false), true, 1}, {seenAt(0, false), true, 0}, {seenAt(0, true), true, 0},
		{seenAt(-1, false), false, 1}, {seenAt(0, false), false, 0}, {seenAt(0, true), false, 1},
	} {
		epochs := []epochBegin{{epoch: 0, before: -1}, {epoch: 1, begin: 1, before: 0}}
		p := onePartition(epochs[0], 0)
		part := &p.parts[0][0]
		if c.isElectedFirst {
			part.epochs = epochs
		}
		held := p.ackedBy(&client.Batch{Count: 1}, 1, 0, c.seen)
		part.epochs = epochs
		if part.resort(&p.storage); part.lost() != c.lost || held == c.isElectedFirst {
			t.Errorf("%+v: %d lost, held: %t", c, part.lost(), held)
		}
	}
}

// Goal: an offset of an old epoch is lowered only by the later leaders whose records are in the newest log.
func TestCutOfAnOldLog(t *testing.T) {
	p := &predicted{epochs: []epochBegin{
		{epoch: 0, before: -1}, {epoch: 1, begin: 5, before: 0}, {epoch: 2, begin: 20, before: 0}, {epoch: 3, begin: 30, before: 2},
	}}
	for epoch, want := range map[int32]int64{noEpoch: 40, 0: 20, 2: 30, 3: 40} {
		if got := p.cutOf(epoch, 40).From; got != want {
			t.Errorf("epoch %d: %d, want %d", epoch, got, want)
		}
	}
}

func onePartition(first epochBegin, logStart int64) *predictor {
	h := &history.History{Topics: []history.Topic{{Partitions: []history.Partition{{LogStart: logStart}}}}}
	return &predictor{history: h, parts: [][]predicted{{{epochs: []epochBegin{first}}}}, storage: newAckedStorage(nil, 1)}
}

// Goal: an empty leader loses a batch, unless all of the batch was deleted before its acknowledgement arrived.
func TestDeletedBeforeItsAck(t *testing.T) {
	for logStart, want := range map[int64]int64{1: 2, 2: 0} {
		p := onePartition(epochBegin{before: -1}, logStart)
		p.ackedBy(&client.Batch{Count: 2}, 0, 0, seenAt(-1, false))
		part := &p.parts[0][0]
		part.epochs = append(part.epochs, epochBegin{epoch: 1, before: -1})
		if part.resort(&p.storage); part.lost() != want {
			t.Errorf("with the log start at %d: %d lost, want %d", logStart, part.lost(), want)
		}
	}
}

// Goal: only the deletion of a tiered topic excuses a log start, and only up to the first offset on the leader's disk.
func TestLogStartOfADeletedTopic(t *testing.T) {
	deleted, kept := new(history.Topic), new(history.Topic)
	deleted.Deleted = 1
	remotePartLost := leaderTiers{isTiered: true, start: 20, localStart: 20}
	if remotePartLost.reason(deleted) != lin.DeleteRecordsReason || remotePartLost.reason(kept) != 0 {
		t.Error("the deletion does not decide")
	}
	for _, l := range []leaderTiers{{start: 20, localStart: 20}, {isTiered: true, start: 21, localStart: 20}} {
		if l.reason(deleted) != 0 {
			t.Errorf("%+v is excused", l)
		}
	}
}

func seenAt(base int64, acksAll bool) seenAttempt {
	return seenAttempt{base: func() int64 { return base }, acksAll: acksAll}
}
