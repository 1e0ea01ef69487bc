package metric

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// A recovery survives a planned move of leaders, and nothing longer; a share of
// replicas survives nothing.
func TestRecoveryIsForGood(t *testing.T) {
	cases := []struct {
		name    string
		state   string
		samples string // one a second: . holds, x does not
		want    time.Duration
	}{
		{"at once", "consumer_lag", "....", 0},
		{"later", "consumer_lag", "xxx..", 3 * time.Second},
		{"with a move", "consumer_lag", "xx..xx...", 2 * time.Second},
		{"lost within the time", "consumer_lag", "x.x...", 3 * time.Second},
		{"lost within the time, back after it", "produce_latency", "x.xx..", 4 * time.Second},
		{"lost again", "consumer_lag", "xx..xxx..", 7 * time.Second},
		{"lost at the end", "consumer_lag", "xx..x", -time.Second},
		{"lost for good", "consumer_lag", "xx..xxx", -time.Second},
		{"never", "consumer_lag", "xxxx", -time.Second},
		{"in sync, lost for one", "in_sync_replicas", "xx..x.", 5 * time.Second},
		{"led again, with a move", "online_partitions", "xx..x..", 2 * time.Second},
	}
	for _, c := range cases {
		rec := NewRecovery(spec.Recovery{Name: c.state, Within: 3 * time.Second})
		for i, s := range c.samples {
			rec.Sample(clock.Instant(time.Duration(i)*time.Second), 0, s == '.')
		}
		if got := (&Sampler{Recoveries: []Recovery{rec}}).InLapse(); got != (c.name == "lost at the end") {
			t.Errorf("%s: in a lapse: %t", c.name, got)
		}
		if got := rec.Took(0); got != c.want {
			t.Errorf("%s: after %s, want %s", c.name, got, c.want)
		}
	}
}

// One record in ten million that was delivered again is not none.
func TestShareOfOneIsNotNone(t *testing.T) {
	if n := redeliveredPPM(reports.Records{Acked: 10_000_000, Redelivered: 1}); n != 1 {
		t.Errorf("%d millionths", n)
	}
}
