package verdict

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/starvation"
	"github.com/windtunnel/windtunnel/reports"
)

// delayed adds a delay of the machine, in seconds, to a run of 100 s.
func delayed(from, to, standstill time.Duration, flaw func(*scripted)) func(*scripted) {
	return func(s *scripted) {
		delay := starvation.Delay{Process: "broker-1", From: from * time.Second, To: to * time.Second, Standstill: standstill * time.Second}
		s.run.Starvation = &starvation.Report{Measured: 100 * time.Second, Delays: []starvation.Delay{delay}}
		if flaw != nil {
			flaw(s)
		}
	}
}

// Goal: a starved machine never turns a run into a PASS, and excuses only what its delays can have caused.
func TestStarvedVerdicts(t *testing.T) {
	const starved = "machine_starved"
	atMost, atLeast := []string{fault, during + "produce_unavailability=max<=5s"}, []string{fault, during + "produce_unavailability=max>=5s"}
	inSync := []string{fault, "expect.after_heal.in_sync_replicas={ reach: 100%, within: 5s }"}
	checkVerdicts(t, map[string]verdictCase{
		"half of the run":                 {nil, delayed(0, 50, 0, nil), reports.Pass, ""},
		"more than half":                  {nil, delayed(0, 51, 0, nil), reports.Inconclusive, starved},
		"a standstill within a session":   {nil, delayed(60, 66, 6, nil), reports.Pass, ""},
		"a standstill that ends one":      {nil, delayed(60, 67, 7, nil), reports.Inconclusive, starved},
		"a stall that a delay explains":   {atMost, delayed(11, 13, 0, stall(10, 17)), reports.Inconclusive, starved},
		"a stall that it does not":        {atMost, delayed(11, 12, 0, stall(10, 17)), reports.Fail, "threshold_missed"},
		"a delay at another time":         {atMost, delayed(60, 70, 0, stall(10, 17)), reports.Fail, "threshold_missed"},
		"a minimum that a delay has met":  {atLeast, delayed(11, 14, 0, stall(10, 17)), reports.Inconclusive, starved},
		"a minimum met without it":        {atLeast, delayed(11, 13, 0, stall(10, 17)), reports.Pass, ""},
		"a state that a delay makes late": {inSync, delayed(41, 42, 0, reached(46)), reports.Inconclusive, starved},
		"a state that is late anyway":     {inSync, delayed(41, 42, 0, reached(47)), reports.Fail, "threshold_missed"},
		"a state that never returns":      {inSync, delayed(41, 60, 0, nil), reports.Fail, "threshold_missed"},
		"stuck on a starved machine":      {nil, delayed(0, 51, 0, stuck(false)), reports.Inconclusive, starved},
		"stuck on a busy one":             {nil, delayed(0, 50, 0, stuck(false)), reports.Fail, "no_progress"},
		"a loss on a starved machine":     {nil, delayed(0, 90, 0, lose(1)), reports.Fail, "records_lost guarantee_violated " + starved},
	})
}
