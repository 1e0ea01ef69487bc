package invariant

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

const firstBroker = netsim.HostID(3)

// tierQuickly closes, uploads and deletes a few segments each second.
func tierQuickly(b *config.Broker) {
	b.Tiering.Enabled, b.Tiering.TaskIntervalMillis, b.Tiering.TopicPartitions = true, 200, 1
	b.LogInitialTaskDelayMillis, b.LogRetentionCheckIntervalMillis = 0, 200
	b.TopicDefaults.SegmentBytes, b.TopicDefaults.RetentionMillis, b.TopicDefaults.Tiering.LocalRetentionBytes = 4<<10, -1, 1
}

// tieredCluster has real brokers, and lets a test change what the checker sees of their store.
type tieredCluster struct {
	*cluster
	seen bucket
}

func newTieredCluster(retentionBytes int64) *tieredCluster {
	store := &sim.StoreConfig{Latency: time.Millisecond, UploadLatency: time.Millisecond, Timeout: time.Second}
	k := &tieredCluster{cluster: newCluster(plan{seed: 1, minISR: 2, store: store, retention: retentionBytes})}
	k.checker.cfg.Store = func() Objects {
		if k.seen != nil {
			return k.seen
		}
		return k.world.Store(firstBroker)
	}
	k.run(10 * time.Second)
	return k
}

// freeze shows the checker a copy of the store from now on, and returns the keys of the first partition, the oldest first.
func (k *tieredCluster) freeze() []string {
	store := k.world.Store(firstBroker)
	k.seen = bucket{}
	for _, key := range store.Keys() {
		size, _ := store.Size(key)
		k.seen[key] = make([]byte, size)
		store.ReadAt(key, 0, k.seen[key])
	}
	return lists.Filter(store.Keys(), func(key string) bool {
		p, _, _ := remotelog.ParseObjectKey(key)
		return p.Index == 0
	})
}

func (k *tieredCluster) expect(t *testing.T, text string) {
	t.Helper()
	found := k.checker.Violations()
	if (len(found) == 0) != (text == "") || slices.ContainsFunc(found, func(v Violation) bool { return !strings.Contains(v.Text, text) }) {
		t.Errorf("got %v, want %q", found, text)
	}
}

// Goal: the comparison at the end of a run reaches the objects of real brokers, and reads no more than its budget.
func TestStoreOfRealBrokers(t *testing.T) {
	flip := func(b bucket, key string) { b[key][70] ^= 1 }
	for name, c := range map[string]struct {
		damage func(b bucket, oldest string)
		budget int64
		want   string
	}{
		"whole":             {func(bucket, string) {}, 1 << 30, ""},
		"missing":           {func(b bucket, key string) { delete(b, key) }, 0, "lacks offset 0"},
		"flipped":           {flip, 1 << 30, "does not have the batch"},
		"beyond the budget": {flip, testPartitions * 5000, ""},
		"forgotten": {func(b bucket, key string) {
			p, id, _ := remotelog.ParseObjectKey(key)
			id.Unique++
			b[remotelog.ObjectKey(testTopic, p, id)] = b[key]
		}, 0, "no broker knows"},
	} {
		t.Run(name, func(t *testing.T) {
			k := newTieredCluster(0)
			oldest := k.freeze()[0]
			c.damage(k.seen, oldest)
			k.checker.CompareStore(c.budget)
			k.expect(t, c.want)
		})
	}
}

// Goal: during a run, the checker notices a leader that deletes a segment without an object, and a new leader that lacks an old object.
func TestMissingObjectDuringARun(t *testing.T) {
	k := newTieredCluster(0)
	k.freeze()
	k.run(time.Second)
	k.expect(t, "which lacks offset")
	if !slices.ContainsFunc(k.checker.Violations(), func(v Violation) bool { return strings.Contains(fmt.Sprint(v), testTopic+"-0") }) {
		t.Error("the first partition is not checked")
	}

	k = newTieredCluster(0)
	k.world.Store(firstBroker).Remove(k.freeze()[0])
	k.seen = nil
	k.world.Kill(firstBroker - 1 + netsim.HostID(k.checker.newest.Partition(testTopic, 0).Leader))
	k.run(6 * time.Second)
	k.checker.Sweep()
	k.expect(t, "lacks offset 0")
}

// Goal: an expired object is obsolete until the brokers have deleted it, unless the catalog takes no writes.
func TestObsoleteObjectOfRealBrokers(t *testing.T) {
	for _, losesCatalog := range []bool{false, true} {
		k := newTieredCluster(20 << 10)
		setFault := func(f sim.StoreFault) {
			for i := range netsim.HostID(3) {
				k.world.SetStoreFault(firstBroker+i, f)
			}
		}
		setFault(sim.StoreFault{Refuses: true})
		k.run(2 * time.Second)
		k.world.Kill(clientHost)
		if k.checker.ObsoleteObject() == "" {
			t.Error("no object is obsolete during the outage")
		}
		if losesCatalog {
			k.world.Kill(firstBroker)
			k.world.Kill(firstBroker + 1)
		} else {
			setFault(sim.StoreFault{})
		}
		k.run(6 * time.Second)
		if key := k.checker.ObsoleteObject(); key != "" || len(k.freeze()) == 0 {
			t.Errorf("%q is obsolete, or the store is empty", key)
		}
	}
}

// Goal: an object that the brokers have not even begun to delete is obsolete once its topic's tiering is off,
// or its topic is deleted. The test plants each of these in the state of real brokers.
func TestObjectThatBrokersLeaveBehind(t *testing.T) {
	for name, plant := range map[string]func(k *tieredCluster){
		"untiered": func(k *tieredCluster) {
			_, leader := k.checker.currentLeader(k.checker.named(testTopic, 0))
			leader.Log().Config().Tiering.Enabled = false
		},
		"deleted": func(k *tieredCluster) {
			k.checker.newest = &meta.Image{Topics: []*meta.Topic{k.checker.newest.Topic(remotelog.Topic)}}
		},
	} {
		k := newTieredCluster(0)
		if key := k.checker.ObsoleteObject(); key != "" {
			t.Fatalf("%s is obsolete too early", key)
		}
		if plant(k); k.checker.ObsoleteObject() == "" {
			t.Errorf("%s: no object is obsolete", name)
		}
	}
}

// Goal: an expired segment that is still listed as finished is obsolete by the leader's log start alone.
func TestObjectBelowTheLogStart(t *testing.T) {
	k := newTieredCluster(20 << 10)
	for i := range netsim.HostID(3) {
		k.world.SetStoreFault(firstBroker+i, sim.StoreFault{Refuses: true})
	}
	k.run(2 * time.Second)
	for index := range int32(testPartitions) {
		catalog, _ := k.checker.catalogOf(k.checker.named(testTopic, index).partitionID())
		for _, s := range catalog {
			if s.State == remotelog.DeleteStarted {
				s.State = remotelog.CopyFinished
			}
		}
	}
	if k.checker.ObsoleteObject() == "" {
		t.Error("no object is obsolete")
	}
}

// Goal: each leader epoch gets one sweep of its remote offsets, also an epoch that directly follows one with a sweep.
func TestSweepInConsecutiveEpochs(t *testing.T) {
	k := newTieredCluster(0)
	l := k.checker.named(testTopic, 0)
	k.checker.sweepTiers(l)
	oldest := k.freeze()[0]
	delete(k.seen, oldest)
	k.checker.sweepTiers(l)
	k.expect(t, "")
	l.tiersChecked = l.reg.LeaderEpoch // as if the last sweep had been in the epoch before
	k.checker.sweepTiers(l)
	k.expect(t, "lacks offset 0")
}
