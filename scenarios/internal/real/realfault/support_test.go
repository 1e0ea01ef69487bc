package realfault

import (
	"cmp"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/internal/model/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/model/spec"
	"github.com/windtunnel/windtunnel/scenarios/internal/model/support"
)

// Goal: the table promises exactly the verbs that have an effect here.
func TestTableHasEveryVerb(t *testing.T) {
	for _, v := range spec.VerbTable() {
		e := plan.NewEvent(spec.Event{Fault: v.Name})
		_, hasEffect := effects.Of(&e)
		if isPromised := support.InsteadOf(v.Name, support.Brokerd) == ""; isPromised != (hasEffect || e.Has(spec.TakesDown)) {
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
