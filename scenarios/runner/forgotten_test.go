package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// Goal: controllers that have lost all their disks do not take the brokers' data with them.
// Method: lose them, let the brokers find out, and look for the records on their disks when
// every delay of a deletion has passed.
func TestForgottenTopicsStayOnDisk(t *testing.T) {
	testtier.Long(t)
	controllers := "{ nodes: [controller-1, controller-2, controller-3] }"
	s := load(t, "{ acks: all }", "[{ at: 5s, for: 5s, fault: kill, target: "+controllers+" }, { at: 7s, fault: disk, lose: true, target: "+controllers+" }]", "{}")
	r := prepare(t, s, 1)
	r.until(history.Origin.Add(2 * time.Minute))
	for _, h := range r.Brokers {
		logs := 0
		r.World.Disk(h).Walk(func(file disk.FileInfo) {
			if strings.HasPrefix(file.Path, "orders-") && strings.Contains(file.Path, "-stray/") && strings.HasSuffix(file.Path, ".log") && file.Size > 0 {
				logs++
			}
		})
		if logs != 3 {
			t.Errorf("%s has %d of its 3 logs", r.Hosts[h].Name, logs)
		}
	}
}
