package advisor

import (
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/hunt"
)

// SingleFaults returns the faults of the standard drills that have only one fault. A hunt begins with them.
func SingleFaults(s *spec.Scenario) (list []hunt.SingleFault) {
	steady := drill.Steady(s)
	for _, d := range drill.Standard() {
		if len(d.Timeline) != 1 || d.Kind == drill.Noise {
			continue
		}
		drilled, err := d.Apply(steady)
		if err != nil || len(drilled.Timeline) != 1 || drilled.Timeline[0].Fault == "" {
			continue
		}
		single := hunt.SingleFault{Event: drilled.Timeline[0], OfZone: d.HitsZone()}
		// A hunt tries each node, so the crash of a broker stands for that of a controller and a coordinator.
		isSame := func(other hunt.SingleFault) bool {
			return other.Event.Fault == single.Event.Fault && other.OfZone == single.OfZone
		}
		if !slices.ContainsFunc(list, isSame) {
			list = append(list, single)
		}
	}
	return list
}
