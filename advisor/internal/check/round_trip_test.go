package check

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: the first screen and the details name the flag if a pass or a failure turns on the assumed round trip.
func TestRoundTripIsOnTheFirstScreen(t *testing.T) {
	for latencyMax, want := range map[time.Duration]string{time.Millisecond / 2: "latency=140us", time.Millisecond: "latency=1750us"} {
		c := withBehaviour(small("workload.producers.shop.rate=5000/s"), false, func(s *spec.Scenario) behaviour {
			return behaviour{fallsBehind: s.Cluster.Network.CrossZone.Latency > latencyMax}
		}, capacity.Peak)
		wantText(t, c, "--set cluster.network.cross_zone."+want)
		if screen := NewScreen(Terminal{}).Rest(&c.Report); !strings.Contains(screen, want) {
			t.Errorf("no %q in:\n%s", want, screen)
		}
	}
}
