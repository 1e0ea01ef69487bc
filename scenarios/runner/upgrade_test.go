package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/sim"
)

// Goal: nodes get the software that an upgrade gives them one by one, one that is broken off is
// undone, and levels wait for the last broker. Method: a cluster is looked at while that happens.
func TestUpgrade(t *testing.T) {
	testtier.Long(t)
	old := strings.Replace(small, "config: { ", "config: { windtunnel.kafka.release: 3.9, ", 1)
	s := loadText(t, old, safe, `[
  { at: 2s, operator: upgrade, software: 4.4, gap: 2s },
  { at: 16s, operator: downgrade, software: 3.9 },
  { at: 32s, operator: upgrade, software: 4.4 },
  { at: 33s, operator: upgrade, release_version: 4.4 }]`, "{}")
	r := prepare(t, s, 3)
	of := func(release string) (n int) {
		for _, h := range r.Hosts {
			if h.Role <= simcluster.RoleBroker && h.Software.String() == release {
				n++
			}
		}
		return n
	}
	level := func() int16 { return r.Image().FeatureLevel(config.TransactionVersion) }
	for _, c := range []struct {
		at        time.Duration
		new       func(int) bool
		level     int16
		done, all int
	}{
		{1 * time.Second, func(n int) bool { return n == 0 }, 0, 0, 0},
		{15 * time.Second, func(n int) bool { return n > 2 && n < 6 }, 0, 0, 1},
		{31 * time.Second, func(n int) bool { return n == 0 }, 0, 2, 2},
		{36 * time.Second, func(n int) bool { return n > 0 && n < 6 }, 0, 2, 4},
		{60 * time.Second, func(n int) bool { return n == 6 }, 2, 4, 4},
	} {
		r.until(history.Origin.Add(c.at))
		done := 0
		for i := range r.faults.Begun {
			if r.faults.Begun[i].Over(r.World.Now()) {
				done++
			}
		}
		if !c.new(of("4.4")) || level() != c.level || done != c.done || len(r.faults.Begun) != c.all {
			t.Errorf("at %v: %d nodes of 4.4, transaction.version %d, %d of %d events done", c.at, of("4.4"), level(), done, len(r.faults.Begun))
		}
	}
	for _, h := range r.Brokers {
		if r.World.State(h) != sim.Running {
			t.Errorf("%s does not run", r.World.Name(h))
		}
	}
	if missed := append(r.faults.Missed, r.faults.Unfinished()...); len(missed) > 0 {
		t.Errorf("missed: %+v", missed)
	}
}
