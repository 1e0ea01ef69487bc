package size

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

const (
	// nearlyAsCheap is by how much the recommended cluster may cost more than the cheapest, if it has fewer brokers.
	nearlyAsCheap = 1.05
	// sameCost is the factor within which two bills count as equal.
	sameCost = 1.005
)

// search is the candidates for one demand, and what the simulations have shown about them.
type search struct {
	*sizer
	demand     *demand
	candidates []*candidate
	ruledOut   int
	// trials has the latest trial of each simulated candidate, the newest last.
	trials []*trial
	// today is today's cluster, if it has passed and could be recommended.
	today *trial
	// best is the recommended cluster, or nil.
	best *trial
}

// firstSearch is the search for the user's own load.
func (z *sizer) firstSearch() *search {
	d := newDemand(z.scenario)
	d.spreadsPartitions, d.assumesClients, d.rebuildMax = z.SpreadsPartitions, z.AssumesClients, z.MaxRebuild
	d.tiered = z.withTiering(d)
	return z.newSearch(d)
}

func (z *sizer) newSearch(d *demand) *search {
	x := &search{sizer: z, demand: d}
	x.candidates, x.ruledOut = z.candidatesFor(d)
	x.addTieredCandidates()
	return x
}

// run finds the cheapest cluster that passes with one seed, and then proves the most compact one of nearly that cost.
func (x *search) run() {
	for x.best == nil && !x.simulator.isStopped() {
		if c := x.nextCheaper(); c != nil {
			x.try(x.quickestAtCostOf(c), oneSeed)
			continue
		}
		cheapest := x.cheapest()
		if cheapest == nil {
			return
		}
		if x.today != nil && x.today.cost <= nearlyAsCheap*cheapest.cost { // so small a saving does not pay for a migration
			break
		}
		hasPassed := func(c *candidate) bool { return x.trialOf(c) != nil && x.trialOf(c).passes() }
		isWorthATry := func(c *candidate) bool { return x.canGoOn() && x.isOpen(c) && x.isQuickToProve(c) }
		hopeful := lists.Filter(x.candidates, func(c *candidate) bool { return hasPassed(c) || isWorthATry(c) })
		if t := x.try(mostCompact(hopeful, cheapest.cost), severalSeeds); t.passes() {
			x.best = t
		}
	}
	x.best = cmp.Or(x.best, x.today)
}

// tryRoomier shows what larger machines cost: half as many brokers or twice the cores, whichever is cheaper.
// It does so only if the recommended cluster would be alone in the table.
func (x *search) tryRoomier() {
	const ampleRoom, twice, eventsMax = 5, 1.9, 8e6
	best := x.best
	if best == nil || best != x.cheapest() || best.RoomToGrow >= ampleRoom || x.simulator.events() > eventsMax {
		return
	}
	c := lists.First(x.candidates, func(c *candidate) bool {
		hasTwiceTheCores := twice*processors.pressure(c) <= processors.pressure(best.candidate)
		hasHalfTheBrokers := 2*c.Brokers <= best.Brokers && x.isOpen(c)
		return c.cost > best.cost && c.Brokers <= best.Brokers && (hasTwiceTheCores || hasHalfTheBrokers)
	})
	if c != nil && x.isOpen(c) && x.isQuickToProve(c) && !x.simulator.isStopped() {
		x.stage(c.name())
		x.trials = append(x.trials, x.sizer.try(c, x.demand, oneSeed))
	}
}

// mostCompact returns the cheapest of the candidates with the fewest brokers, among those that are nearly as cheap as a cost.
// So small a saving does not pay for tiered storage.
func mostCompact(candidates []*candidate, cost float64) *candidate {
	near := lists.Filter(candidates, func(c *candidate) bool { return c.cost <= nearlyAsCheap*cost })
	if plain := lists.Filter(near, func(c *candidate) bool { return !c.addsTiering }); len(plain) > 0 {
		near = plain
	}
	return slices.MinFunc(near, func(a, b *candidate) int { return cmp.Compare(a.Brokers, b.Brokers) })
}

// canGoOn reports whether another size is worth a try. A failure in which no resource of the brokers has run out buys no machines.
func (x *search) canGoOn() bool {
	isBeyondSize := func(t *trial) bool { return !t.passes() && t.exhausted() == nil && !t.addsTiering }
	if slices.ContainsFunc(x.trials, isBeyondSize) {
		return false
	}
	return len(x.trials) == 0 || len(x.trials) < trialsMax && x.simulator.events() <= firstPassEventsMax
}

// nextCheaper returns the candidate to try as the cheapest, or nil. After a few failures it doubles what ran out until a cluster
// passes, and then narrows the gap.
func (x *search) nextCheaper() *candidate {
	const smallSteps = 2
	open, hasPass := x.open(), slices.ContainsFunc(x.trials, (*trial).passes)
	switch {
	case len(open) == 0, !x.canGoOn(), hasPass && x.simulator.events() > refineEventsMax:
		return nil
	case len(x.trials) < smallSteps:
		return open[0]
	case hasPass:
		return open[len(open)/4] // a failure takes fewer runs than a pass
	}
	last := x.trials[len(x.trials)-1]
	if last.exhausted() == nil { // it has ruled out tiering
		return open[0]
	}
	pressure := last.exhausted().pressure
	return cmp.Or(lists.First(open, func(c *candidate) bool { return 2*pressure(c) <= pressure(last.candidate) }), open[0])
}

// cheapest returns the cheapest cluster that has passed, or nil.
func (x *search) cheapest() *trial {
	cheapest := x.today
	for _, t := range x.trials {
		if t.passes() && (cheapest == nil || t.cost < cheapest.cost) {
			cheapest = t
		}
	}
	return cheapest
}

// open returns the untested candidates that would be the cheapest, and that no failure has ruled out.
func (x *search) open() []*candidate {
	return lists.Filter(x.cheaper(), x.isOpen)
}

// cheaper returns the candidates that cost less than every cluster that has passed.
func (x *search) cheaper() []*candidate {
	cheapest := x.cheapest()
	return lists.Filter(x.candidates, func(c *candidate) bool { return cheapest == nil || sameCost*c.cost < cheapest.cost })
}

func (x *search) isOpen(c *candidate) bool { return x.trialOf(c) == nil && x.failureOf(c) == nil }

func (x *search) trialOf(c *candidate) *trial {
	return lists.First(x.trials, func(t *trial) bool { return t.candidate == c })
}

// failureOf returns the trial that rules out a candidate, or nil.
func (x *search) failureOf(c *candidate) *trial {
	return lists.First(x.trials, func(t *trial) bool { return t.rulesOut(c) })
}

func (x *search) try(c *candidate, rigor rigor) *trial {
	x.stage(c.name())
	t := x.withClientCures(func() *trial { return x.sizer.try(c, x.demand, rigor) })
	x.trials = append(lists.Without(x.trials, []*trial{x.trialOf(c)}), t)
	return t
}

// limitOf returns why no fewer brokers of a candidate's machine would do.
func (x *search) limitOf(c *candidate) Limit {
	fewer := c.Brokers - len(x.demand.zones)
	if fewer < x.demand.brokersMin() {
		return byReplicas
	}
	for _, other := range slices.Backward(x.candidates) {
		isAlike := other.Machine == c.Machine && other.Brokers == fewer && other.addsTiering == c.addsTiering
		if isAlike && x.failureOf(other) != nil && x.failureOf(other).exhausted() != nil {
			return x.failureOf(other).exhausted().limit
		}
	}
	if worst := worstShortage(x.serviceOf(c.Machine), c.Machine, x.demand.of(c).needOf(fewer, x.factor)); worst.ratio() > 1 {
		return worst.limit
	}
	return byChoice
}
