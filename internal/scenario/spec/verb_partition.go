package spec

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Partition is the fault partition.
type Partition struct {
	Between   [][]string `key:"between" need:"one" doc:"two sets of zones, nodes or clients, for example [[a], [b, c]]."`
	Shape     string     `key:"shape" need:"one" enum:"halves|majority|bridge|majorities-ring|isolate" doc:"a shape over zones (over brokers when there is one zone), drawn from the seed, instead of 'between'. isolate cuts the target off."`
	Direction string     `key:"direction" default:"both" enum:"both|to|from" doc:"both ways, only packets to the first set of between (or the target of isolate), or only packets from it."`
}

func init() {
	defineVerb(&Partition{}, Verb{
		Name: "partition", noun: "network partition", lasts: required, target: optional, targets: AtZones | AtNodes | AtClients,
		Odds:    Odds{Scopes: everyScope, Weight: 8, Aims: AtZones | AtNodes | AtClients},
		Example: "{ at: 10s, for: 8s, fault: partition, between: [[a], [b, c]] }",
		doc:     "Packets between two sets are dropped.",
	})
}

const shapeIsolate = "isolate"

// shapePartsMin is how many zones, or brokers of a single zone, a shape needs.
var shapePartsMin = map[string]int{"halves": 2, "bridge": 3, "majorities-ring": 3, "majority": 3}

func (p *Partition) traits(*Event) Trait {
	return HitsClients | CutsNetwork | when(p.Shape == shapeIsolate, Isolates)
}

func (p *Partition) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	if err := l.exclusive(path, "between", "shape"); err != nil {
		return err
	}
	isolate := p.Shape == shapeIsolate
	switch hasTarget := l.Has(path + "/target"); {
	case l.Has(path+"/direction") && p.Shape != "" && !isolate:
		return l.Refuse(path+"/direction", fmt.Sprintf("the shape %s cuts both ways; direction belongs to between and isolate", p.Shape))
	case isolate && !hasTarget:
		return l.Refuse(path+"/shape", "isolate needs a target")
	case hasTarget && !isolate:
		return l.Fail(l.At(path+"/target"), "only the shape isolate takes a target", e.Target.Text)
	}
	if least := shapePartsMin[p.Shape]; least > 0 {
		if parts := s.shapedParts(e); parts < least {
			return l.Refuse(path+"/shape", fmt.Sprintf("%s needs at least %d zones (or %d brokers in one zone), there are %d", p.Shape, least, least, parts))
		}
	}
	return l.checkSets(s, p.Between, path)
}

// shapedParts is how many zones a shape divides, or brokers where there is only one zone.
func (s *Scenario) shapedParts(e *Event) int {
	if zones := s.inhabitedZones(); len(zones) > 1 {
		return len(zones)
	}
	return int(s.brokersAt(e))
}

func (p *Partition) misses(s *Scenario, e *Event) (key, why string) {
	if len(p.Between) == 2 {
		return s.missesStrangers("/between", p.Between[0], p.Between[1])
	}
	return s.missesIsolation(e)
}

func (p *Partition) draw(g *Generator, e *Event) (fits bool) {
	if g.freely("shaped", 40) {
		if shape := pick(g, "shape", "halves", "majority", "bridge", "majorities-ring"); g.Scenario.shapedParts(e) >= shapePartsMin[shape] {
			p.Shape = shape
			e.Target = Target{}
			return true
		}
	}
	p.Direction = pick(g, "direction", "both", "both", "both", "both", "to", "from")
	if g.Scope == Survivable || e.Target.Kind == TargetClients || g.chance("isolate", 25) {
		p.Shape = shapeIsolate
		return true
	}
	p.Between, fits = g.sides(e)
	return fits
}

func (p *Partition) likelyHits(f *forecast, e *Event) bool {
	switch {
	case e.For < trafficGap:
		return false
	case len(p.Between) > 0:
		return f.exchangePackets(p.Between[0], p.Between[1])
	case p.Shape == shapeIsolate:
		return f.anyRuns(&e.Target) && e.Target.Kind != TargetAll
	}
	all := f.firstNodes(brokers)
	if len(f.inhabitedZones()) > 1 {
		return 2*f.stoppedAmong(all, 0) < len(all)
	}
	return f.allServe(brokers) && f.replicatesBetween(2*(len(all)-1)) // in one zone the shape divides only the brokers
}
