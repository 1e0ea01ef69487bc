package drill

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const (
	// pollsToOverrun is how many times max.poll.interval.ms a slowdown lasts if a full poll would exceed that interval. Each poll takes
	// what has arrived during the poll before it, so the polls of an application that is overloaded by a third need that long to grow.
	pollsToOverrun = 5
	slowdownMax    = 30 * time.Minute
)

// slowDown adds an event to a timeline for each entry of consumers whose speed is known, and lengthens the scenario with them.
func (surge *Surge) slowDown(s *spec.Scenario, timeline *yamltree.Node) error {
	var longest time.Duration
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		each := min(c.ProcessingTime*time.Duration(surge.Times), time.Hour)
		if each == c.ProcessingTime {
			continue
		}
		lasts, interval := surge.For, time.Duration(c.Settings.MaxPollIntervalMillis)*time.Millisecond
		if c.Settings.MaxPollRecords > int64(interval/each) {
			lasts = max(lasts, min(pollsToOverrun*interval, slowdownMax))
		}
		longest = max(longest, lasts)
		timeline.Values = append(timeline.Values, yamltree.Map().
			Add("at", yamltree.Text(surge.At.String())).
			Add("for", yamltree.Text(lasts.String())).
			Add("fault", yamltree.Text("slow_application")).
			Add("target", yamltree.Map().Add("clients", yamltree.Words([]string{c.Name}))).
			Add("processing_time", yamltree.Text(each.String())))
	}
	if longest == 0 {
		return NotApplicable("no application's speed is known")
	}
	s.Duration += longest - surge.For
	return nil
}
