package keepup

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a backlog of the last 30 of 90 seconds passes only if it shrinks, or is small and level.
func TestBacklog(t *testing.T) {
	for name, c := range map[string]struct {
		// delays are those of each ten seconds.
		delays [9]float64
		want   bool
	}{
		"small and level":           {[9]float64{5.9, 5.9, 5.9, 5.9, 5.9, 5.9, 5.9, 5.9, 5.9}, true},
		"large and level":           {[9]float64{6, 6, 6, 6, 6, 6, 6, 6, 6}, false},
		"small, and growing":        {[9]float64{1, 1, 1, 1.2, 1.2, 1.2, 1.4, 1.4, 1.4}, false},
		"growing within the noise":  {[9]float64{1, 1, 1, 1.1, 1.1, 1.1, 1.4, 1.4, 1.4}, true},
		"growing, with a dip":       {[9]float64{1, 1, 1, 2, 2, 2, 5, 4, 3}, false},
		"small, and growing lately": {[9]float64{3, 3, 3, 3, 3, 3, 2, 3, 4}, false},
		"large, and shrinking now":  {[9]float64{9, 9, 9, 9, 9, 9, 12, 10, 8}, true},
		"large, and wavering":       {[9]float64{9, 9, 9, 9, 9, 9, 12, 8, 9}, false},
		"large, and come to rest":   {[9]float64{30, 30, 30, 20, 20, 20, 9, 9, 9}, false},
		"large, shrinking in steps": {[9]float64{30, 30, 30, 20, 20, 20, 9, 9, 8}, true},
		"large, and just shrunk":    {[9]float64{30, 30, 30, 20, 20, 20, 9, 8, 8}, true},
	} {
		s := State{CalmDelay: 1}
		for second := range 90 {
			s.Delays = append(s.Delays, c.delays[second/10])
		}
		if got := s.Shortfall(); (got == "") != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// Goal: without a backlog, a state still cannot last if a resource is full or producers give up records.
func TestHiddenOverloads(t *testing.T) {
	using := func(r reports.Resource, percent float64) []reports.ResourceUse {
		return []reports.ResourceUse{{Resource: r, UsedPercent: percent}}
	}
	for _, c := range []struct {
		state State
		want  string
	}{
		{State{Resources: using(reports.ResourceDisk, 97.9), MayHideBacklog: true}, ""},
		{State{Resources: using(reports.ResourceDisk, 98), MayHideBacklog: true}, "no headroom"},
		{State{Resources: using(reports.ResourceCores, 101), MayHideBacklog: true}, "no headroom"},
		{State{Resources: using(reports.ResourceDiskSpace, 100), MayHideBacklog: true}, ""},
		{State{Resources: using(reports.ResourceDisk, 104), TakesWhatIsFree: true}, ""},
		{State{Resources: using(reports.ResourceDisk, 105), TakesWhatIsFree: true}, "page cache"},
		{State{Resources: using(reports.ResourceCores, 101)}, ""},
		{State{Resources: using(reports.ResourceDisk, 100)}, ""},
		{State{Resources: using(reports.ResourceDisk, 101)}, "page cache"},
		{State{FailedShare: 0.005}, ""},
		{State{FailedShare: 0.006}, "give up 0.6%"},
		{State{Delays: []float64{9, 0, 0.1, 0.2, 0.3, 0.4, 0.5}}, "grows by 100 ms"},
	} {
		if got := c.state.Shortfall(); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, want %q", c.state, got, c.want)
		}
	}
}

// Goal: a trend is the slope of a straight line, and too few seconds have none.
func TestTrend(t *testing.T) {
	var line []float64
	for second := range 30 {
		line = append(line, float64(second)/4)
	}
	if Trend(line) != 0.25 || Trend(line[:5]) != 0 || Median(nil) != 0 {
		t.Error(Trend(line), Trend(line[:5]), Median(nil))
	}
}

// Goal: the waits that the slowest clients have chosen are no backlog.
func TestCalmDelay(t *testing.T) {
	var s spec.Scenario
	s.Workload.Producers, s.Workload.Consumers = make([]spec.Producer, 2), make([]spec.Consumer, 2)
	p, c := &s.Workload.Producers[0], &s.Workload.Consumers[0]
	p.Settings.LingerMillis, p.Transaction.Every = 250, 3*time.Second
	c.Settings.FetchMaxWaitMillis, c.ProcessingTime = 500, 2*time.Second
	if got := CalmDelay(&s, 10); got != 0.5+2*3.25+20.5 {
		t.Error(got)
	}
}

// Goal: a trend compares the medians of three equal thirds.
func TestTrendOfThirds(t *testing.T) {
	if got := Trend([]float64{0, 0, 0, 0, 4, 4, 4, 4, 8, 8, 8, 8}); got != 1 {
		t.Errorf("three steps have a trend of %g", got)
	}
	if got := Trend([]float64{0, 0, 0, 0, 0, 0, 4, 4, 8, 8, 8, 8}); got != 1 {
		t.Errorf("a late start has a trend of %g", got)
	}
}
