package realfault

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: the table promises exactly the verbs that have an effect here.
func TestTableHasEveryVerb(t *testing.T) {
	for _, v := range spec.VerbTable() {
		e := plan.NewEvent(v.Blank())
		_, hasEffect := effects.Of(&e)
		hasEffect = hasEffect || new(Outside).Action(&e) != nil
		isPromised := support.InsteadOf(v.Name, support.Brokerd) == ""
		if isPromised != (hasEffect || e.Has(spec.TakesDown|spec.NeedsOwnProgram)) {
			t.Error(v.Name)
		}
	}
}

// Goal: a power loss takes only what a node has appended since Linux, or a clean shutdown, last wrote the file.
func TestPageCache(t *testing.T) {
	for name, c := range map[string]struct {
		seconds int
		then    func(c *pageCache, disk string) error
		want    int64
	}{
		"young":        {29, (*pageCache).drop, 0},
		"written once": {45, (*pageCache).drop, 30},
		"another node": {45, func(c *pageCache, disk string) error { return c.drop(disk + "2") }, 45},
		"shut down":    {45, func(c *pageCache, disk string) error { c.sync(disk); return c.drop(disk) }, 45},
	} {
		cache, disk := &pageCache{}, t.TempDir()
		replica := filepath.Join(disk, "orders-0")
		err := os.Mkdir(replica, 0o700)
		for second := range c.seconds + 1 {
			err = cmp.Or(err, os.WriteFile(filepath.Join(replica, "00.log"), make([]byte, second), 0o600))
			cache.look(replica, time.Duration(second)*time.Second)
		}
		err = cmp.Or(err, c.then(cache, disk))
		if _, size := activeSegment(replica); size != c.want || err != nil {
			t.Errorf("%s: %d bytes are left: %v", name, size, err)
		}
	}
}

// Goal: a power loss cuts only the bytes that a node's active segment got while it was dirty: not those of a segment that has
// rolled since, and not those of a node that has shut down cleanly beside it.
func TestSegmentsInThePageCache(t *testing.T) {
	cache, disk := &pageCache{}, t.TempDir()
	replica := filepath.Join(disk, "orders-0")
	write := func(name string, size int) {
		if err := cmp.Or(os.MkdirAll(replica, 0o700), os.WriteFile(filepath.Join(replica, name), make([]byte, size), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	wantAfterLoss := func(want int64) {
		t.Helper()
		cache.sync(disk + "2")
		err := cache.drop(disk)
		if _, size := activeSegment(replica); size != want || err != nil {
			t.Errorf("%d bytes are left, want %d: %v", size, want, err)
		}
	}
	write("00.log", 5)
	write("00.timeindex", 99)
	cache.look(replica, 0)
	cache.look(replica, 20*time.Second) // the segment is still clean, so its 30 s begin later
	write("00.log", 9)
	cache.look(replica, 40*time.Second)
	wantAfterLoss(5)
	write("00.log", 2) // a follower has truncated its log
	wantAfterLoss(2)
	write("09.log", 7)
	wantAfterLoss(7)
	cache.look(replica, 41*time.Second)
	write("09.log", 8)
	wantAfterLoss(7)
}

// Goal: simrun removes unsynced data only from Apache Kafka, on request, in a power loss, and if Kafka itself syncs nothing.
func TestWhenUnsyncedDataIsDropped(t *testing.T) {
	const text = `
name: a
duration: 20s
cluster: { zones: 3, controllers: 1, brokers: 3, disks: { lose_unsynced: true } }
topics: { t: { partitions: 1, replication.factor: 3, config: { retention.ms: 1h } } }
workload: { producers: [{ name: p, topic: t, rate: 1/s }] }
timeline: [{ at: 1s, for: 1s, fault: power_loss, target: one }]`
	for _, edit := range [][2]string{
		{"", ""}, {"lose_unsynced: true", "lose_unsynced: false"}, {"power_loss", "kill"}, {"retention.ms: 1h", "flush.messages: 1"},
		{"retention.ms: 1h", "flush.ms: 1000"}, {"lose_unsynced: true", "lose_unsynced: true, flush: before-ack"},
	} {
		s := plan.Compile(scenariotest.Parse(t, strings.Replace(text, edit[0], edit[1], 1))).Only()
		if DropsUnsynced(s, support.Kafka) != (edit[0] == "") || DropsUnsynced(s, support.Brokerd) {
			t.Errorf("%q", edit)
		}
	}
}
