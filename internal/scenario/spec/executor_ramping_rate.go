package spec

import (
	"math"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// RampingRate is the executor ramping-arrival-rate.
type RampingRate struct {
	Rate   Rate    `key:"rate" need:"yes" doc:"the first rate."`
	Stages []Stage `key:"stages" need:"yes" doc:"rates to ramp to, linearly."`
}

// Stage is one leg of a ramp.
type Stage struct {
	Duration time.Duration `key:"duration" need:"yes" min:"1ms" max:"720h" doc:"How long the stage takes."`
	Target   Rate          `key:"target" need:"yes" doc:"The rate at its end."`
}

const rampingRate = "ramping-arrival-rate"

func init() {
	defineExecutor(&RampingRate{}, executorInfo{name: rampingRate, impliedBy: "stages", precedence: 4})
}

// OffersMost implements Executor.
func (r *RampingRate) OffersMost(sending time.Duration) float64 {
	return math.Ceil(r.fastest() * sending.Seconds())
}

func (r *RampingRate) fastest() float64 {
	fastest := r.Rate.float()
	for _, stage := range r.Stages {
		fastest = max(fastest, stage.Target.float())
	}
	return fastest
}

func (r *RampingRate) check(l *loader, path string) *yamltree.Error {
	if r.fastest() == 0 {
		return l.Refuse(path+"/stages", "the rate or the target of a stage must be above zero")
	}
	return nil
}

func (r *RampingRate) scale(n Scale) {
	r.Rate = n.rate(r.Rate)
	r.Stages = scaledEach(r.Stages, func(stage *Stage) { stage.Target = n.rate(stage.Target) })
}

func (r *RampingRate) draw(g *Generator) {
	r.Rate = g.rate("first rate", 0)
	left := int64(g.Scenario.Duration / time.Second)
	for range g.number("stages", 1, 3) {
		seconds := g.number("stage", 1, left/4)
		left -= seconds
		r.Stages = append(r.Stages, Stage{Duration: time.Duration(seconds) * time.Second, Target: g.rate("stage rate", 0)})
	}
	if r.fastest() == 0 {
		r.Stages[0].Target.Count = 1
	}
}
