package probe

import (
	"slices"
	"sync"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// appliedDrills applies each drill to each scenario only once. Applying a drill loads a whole scenario, and the result does not
// depend on the seed. Several goroutines may use it at a time. The zero value is empty.
type appliedDrills struct {
	mutex sync.Mutex
	known map[drillOnBase]func() (*spec.Scenario, error)
}

// drillOnBase is everything that decides the scenario of a drill.
type drillOnBase struct {
	drill         *drill.Drill
	base          *spec.Scenario
	usesLightLoad bool
}

// scenario returns a copy of the drill's scenario. The caller may set the copy's fields, and the fields of its timeline's events.
func (a *appliedDrills) scenario(key drillOnBase) (*spec.Scenario, error) {
	a.mutex.Lock()
	if a.known == nil {
		a.known = map[drillOnBase]func() (*spec.Scenario, error){}
	}
	if a.known[key] == nil {
		a.known[key] = sync.OnceValues(key.apply)
	}
	apply := a.known[key]
	a.mutex.Unlock()

	shared, err := apply()
	if err != nil {
		return nil, err
	}
	own := *shared
	own.Timeline = slices.Clone(shared.Timeline)
	return &own, nil
}

func (d drillOnBase) apply() (*spec.Scenario, error) {
	if d.usesLightLoad {
		return d.drill.Apply(drill.Light(d.base))
	}
	return d.drill.Apply(d.base)
}
