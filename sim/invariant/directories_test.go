package invariant

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// Goal: a leader in an offline directory is found, whether the partition or the broker's registration has changed last.
func TestLeaderInOfflineDirectory(t *testing.T) {
	first, second := meta.DirectoryID{1}, meta.DirectoryID{2}
	ledFrom := func(dir meta.DirectoryID) []*meta.Topic {
		return []*meta.Topic{{Name: "t", Partitions: []*meta.Partition{{Replicas: []int32{1}, Leader: 1, Directories: []meta.DirectoryID{dir}}}}}
	}
	online := func(dirs ...meta.DirectoryID) []*meta.Broker { return []*meta.Broker{{ID: 1, Directories: dirs}} }
	inFirst, inSecond, both, onlyFirst := ledFrom(first), ledFrom(second), online(first, second), online(first)
	for name, c := range map[string]struct {
		before, after *meta.Image
		want          uint64
	}{
		"its directory fails":     {&meta.Image{Topics: inSecond, Brokers: both}, &meta.Image{Topics: inSecond, Brokers: onlyFirst}, 1},
		"it is assigned to that":  {&meta.Image{Topics: inFirst, Brokers: onlyFirst}, &meta.Image{Topics: inSecond, Brokers: onlyFirst}, 1},
		"another directory fails": {&meta.Image{Topics: inFirst, Brokers: both}, &meta.Image{Topics: inFirst, Brokers: onlyFirst}, 0},
	} {
		checker := New(Config{}, nil)
		if checker.leadersOnline(c.before, c.after); checker.Total() != c.want {
			t.Errorf("%s: %v", name, checker.Violations())
		}
	}
}

// Goal: within one partition epoch only the directories may differ.
func TestOnlyDirectoriesMayDiffer(t *testing.T) {
	p := &meta.Partition{Replicas: []int32{1, 2}, Leader: 1}
	assigned := &meta.Partition{Replicas: p.Replicas, Leader: 1, Directories: []meta.DirectoryID{{1}, {2}}}
	if !equalButDirectories(p, assigned) || equalButDirectories(&meta.Partition{Replicas: p.Replicas, Leader: 2}, assigned) {
		t.Error("an assignment is not told from a new leader")
	}
}

// Goal: a failed directory excuses only a log that is missing, and nothing else excuses one.
func TestOnlyAFailedDirectoryExcusesAMissingLog(t *testing.T) {
	logs := log.NewManager(config.DefaultBroker(), "first", "second")
	ctx := &step.Context{Out: new(edge.Effects), Timers: new(timer.Queue), Buffers: new(edge.Pool)}
	present := &ledger{key: log.Partition{Topic: "t"}, id: meta.TopicID{1}}
	missing := &ledger{key: log.Partition{Topic: "t", Index: 1}, id: present.id}
	logs.Create(ctx, present.key, present.id, config.Topic{})
	if mayBeOffline(logs, missing) {
		t.Error("a missing log is excused while every directory works")
	}

	ctx.Out.Disk = nil
	logs.Create(ctx, missing.key, missing.id, config.Topic{}) // in the second directory, which is empty
	mkdir := ctx.Out.Disk[0]
	logs.Disk(ctx, &edge.DiskResult{Token: mkdir.Token, Op: mkdir.Kind, Err: edge.ErrIO})
	if !mayBeOffline(logs, missing) {
		t.Error("the log of a failed directory is not excused")
	}
	if mayBeOffline(logs, present) {
		t.Error("a log in a working directory is excused")
	}
}
