package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: in a consumer group (KIP-848) a partition waits until its owner has revoked it, or is
// out of the group; a classic one takes it away with a new generation. Method: a ledger is
// told that a second reader has the partition of the first.
func TestPartitionsWaitForTheirOwner(t *testing.T) {
	for _, c := range []struct {
		protocol clientconfig.GroupProtocol
		kept     time.Duration
		revoked  bool
		want     int64
	}{
		{clientconfig.ProtocolClassic, time.Minute, false, 0},
		{clientconfig.ProtocolConsumer, time.Minute, false, 1},
		{clientconfig.ProtocolConsumer, time.Minute, true, 0},
		{clientconfig.ProtocolConsumer, 0, false, 0},
	} {
		s := load(t, safe, "[]", "{}")
		s.Workload.Consumers[0].Count, s.Workload.Consumers[0].Settings.GroupProtocol = 2, c.protocol
		r := prepare(t, s, 1)
		l, its := r.History, []lin.Partition{{}}
		l.KeptUntil = func(reader int32) clock.Instant { return []clock.Instant{r.World.Now().Add(c.kept), 0}[reader] }
		l.Assigned(0, 5, its)
		if c.revoked {
			l.Released(0, its)
		}
		l.Assigned(1, 6, its)
		if got := l.Checkers.Owners.Finish().Findings.Total; int64(got) != c.want {
			t.Errorf("%+v: %d findings, want %d", c, got, c.want)
		}
	}
}

// Goal: a static member whose process dies without a word is refused until its session is
// over, and its process started again each time, as Kafka's and its supervisor would. Method:
// one is killed for two seconds, with a session of ten.
func TestStaticMemberIsBackTooSoon(t *testing.T) {
	testtier.Long(t)
	s := load(t, safe, "[{ at: 10s, for: 2s, fault: kill, target: { clients: reader-1 } }]", "{ safety: [single_owner, no_offset_rewind, all_read] }")
	c := &s.Workload.Consumers[0]
	c.InstanceIDs, c.Settings.GroupProtocol = true, clientconfig.ProtocolConsumer
	c.Settings.SessionTimeoutMillis = 10_000
	g := &s.Cluster.Brokers.Settings.ConsumerGroups
	g.SessionTimeoutMillis, g.HeartbeatIntervalMillis = 10_000, 3000
	res := runSeed(t, s, 1)
	if res.Verdict != reports.Pass || len(res.Halts) != 1 || res.Halts[0].Count != 2 || !strings.HasPrefix(res.Halts[0].Why, "UNRELEASED_INSTANCE_ID") {
		t.Errorf("%+v\n%s", res.Halts, reports.Text(res, false))
	}
}
