package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: leaders that delete a segment although what is left has less than retention.bytes are found, and so are those
// that delete nothing although retention.ms is over. Method: the judge takes the properties for half a segment more, or
// for less time, than they have been told.
func TestRetentionIsJudged(t *testing.T) {
	testtier.Long(t)
	for _, c := range []struct {
		property string
		taken    simcluster.Retention // how much more the judge takes it for
		verdict  reports.Verdict
	}{
		{"retention.bytes: 20000, segment.ms: 2000", simcluster.Retention{}, reports.Pass},
		{"retention.bytes: 20000, segment.ms: 2000", simcluster.Retention{Bytes: 3000}, reports.Fail},
		{"retention.ms: 600000", simcluster.Retention{}, reports.Pass},
		{"retention.ms: 600000", simcluster.Retention{Longest: time.Second - 10*time.Minute}, reports.Fail},
	} {
		r := prepare(t, retaining(t, c.property, "{}"), 1)
		r.RetentionOf(0).Bytes += c.taken.Bytes
		r.RetentionOf(0).Longest += c.taken.Longest
		r.drive()
		if res := r.outcome().Result; res.Verdict != c.verdict {
			t.Errorf("%s, taken for %+v more: %s", c.property, c.taken, reports.Text(res, false))
		}
	}
}

// retaining is the small scenario with properties of its topic by which records go soon.
func retaining(t *testing.T, properties, expect string) *spec.Scenario {
	t.Helper()
	text := strings.NewReplacer("config: { min.insync.replicas: 2 } }", "config: { min.insync.replicas: 2, log.retention.check.interval.ms: 1000 } }",
		"config: { min.insync.replicas: 2 }\n", "config: { min.insync.replicas: 2, "+properties+" }\n").Replace(small)
	return loadText(t, text, safe, "[]", expect)
}
