package loadgen

import (
	"math"
	"sort"
	"time"
)

// Never is later than the end of any load. Adding the length of a load to it does not overflow.
const Never = time.Duration(math.MaxInt64 / 2)

// Schedule says when each record of a load is due, counted from the start of the load. Records count from 0.
type Schedule interface {
	Due(record int64) time.Duration
}

// Stage moves a rate linearly to a target, in records a second.
type Stage struct {
	Duration time.Duration
	Target   float64
}

// Ramp is the schedule of a rate that goes through some stages, and then stays.
type Ramp struct{ legs []leg }

// leg is a time in which the rate changes linearly.
type leg struct {
	from        time.Duration
	before      float64 // records that are due earlier
	rate, slope float64
}

// NewRamp returns the schedule that begins at a rate, in records a second.
func NewRamp(rate float64, stages ...Stage) *Ramp {
	r, next := new(Ramp), leg{rate: rate}
	for _, stage := range stages {
		if seconds := stage.Duration.Seconds(); seconds > 0 {
			next.slope = (stage.Target - next.rate) / seconds
			r.legs = append(r.legs, next)
			next = leg{from: next.from + stage.Duration, before: next.before + (next.rate+stage.Target)/2*seconds}
		}
		next.rate = stage.Target
	}
	r.legs = append(r.legs, next)
	return r
}

// Length is the time until the end of the last stage.
func (r *Ramp) Length() time.Duration { return r.legs[len(r.legs)-1].from }

// Due implements Schedule. It returns Never for a record that would come after the rate has fallen to zero for good.
func (r *Ramp) Due(record int64) time.Duration {
	g := r.legs[sort.Search(len(r.legs), func(i int) bool { return r.legs[i].before > float64(record) })-1]
	records := float64(record) - g.before
	if g.rate == 0 && g.slope == 0 {
		return Never
	}
	if records <= 0 {
		return g.from
	}
	seconds := 2 * records / (g.rate + math.Sqrt(max(0, g.rate*g.rate+2*g.slope*records)))
	return g.from + time.Duration(min(math.Round(seconds*float64(time.Second)), float64(Never/2)))
}

// DueBefore counts the records that are due before a time, up to 2^53.
func (r *Ramp) DueBefore(t time.Duration) int64 {
	return int64(sort.Search(min(1<<53, math.MaxInt), func(record int) bool { return r.Due(int64(record)) >= t }))
}
