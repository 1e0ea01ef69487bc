package hunt

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// SearchRuns is the number of runs in a whole search, without those that reduce a finding.
const SearchRuns = 100

// DefaultGap is the default of Options.Gap.
const DefaultGap = 10 * time.Second

// Options are the limits of a hunt.
type Options struct {
	Seed uint64
	// Budget is one zone if it is zero, or one node for a cluster in a single zone.
	Budget Budget
	// Gap is how long a machine still counts against the budget after its fault has healed and its process has started.
	Gap time.Duration
	// Verbs names the events to draw. None is the usual ones, and "all" is every one.
	Verbs []string
	// First are tried alone, on each zone or node, before any random schedule. The budget and Verbs apply to them too.
	First []SingleFault
}

// Simulator runs a scenario with its own seed. It calls proceed now and then, and ends the run early if that returns
// false. Searches that run in parallel call it in parallel.
type Simulator func(s *spec.Scenario, proceed func(events uint64) bool) (*reports.Result, error)

// Hunt is a scenario with the limits of its faults. It does not change, so searches can share it.
type Hunt struct {
	options  Options
	simulate Simulator
	base     *spec.Scenario // the user's, without its faults
	sites    []*cluster     // each cluster of the scenario
	cluster  *cluster       // all of them together
	verbs    []*spec.Verb
}

// Load is [spec.Apply] and [spec.Load] for a hunt, which supplies the faults: the scenario may have
// expectations about faults and no timeline. It also returns the changed text.
func Load(data []byte, name string, settings []yamltree.Setting) (*spec.Scenario, []byte, error) {
	return spec.LoadForHunt(data, name, settings)
}

// New prepares a hunt. The faults of the scenario's timeline are dropped; its operator's actions stay.
func New(s *spec.Scenario, o Options, simulate Simulator) (*Hunt, error) {
	base := *s
	base.Runs, base.Expect.Minimums.Faults = 1, 0
	if slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.Fault != "" }) {
		base.Description = "" // it describes faults that are dropped
	}
	base.Timeline = slices.DeleteFunc(slices.Clone(s.Timeline), func(e spec.Event) bool { return e.Fault != "" || e.ReplacesDisk() })
	h := &Hunt{options: o, simulate: simulate}
	var err error
	if h.verbs, err = selectVerbs(s, o.Verbs); err != nil {
		return nil, err
	}
	fitted := base
	fitted.FitExpectations()
	loaded, err := spec.Load(spec.Marshal(&fitted), s.File)
	if err != nil {
		return nil, fmt.Errorf("a hunt replaces the faults of the timeline, and the scenario is not valid without them: %w", err)
	}
	if h.sites, err = clustersOf(loaded); err != nil {
		return nil, err
	}
	loaded.Expect = base.Expect // each schedule keeps those that apply to it
	h.base, h.cluster = loaded, joined(h.sites)
	if o.Budget == (Budget{}) {
		if h.options.Budget = (Budget{Zones: 1}); slices.ContainsFunc(h.sites, (*cluster).hasOneZone) {
			h.options.Budget = Budget{Nodes: 1}
		}
	}
	if err := h.options.Budget.check(h.cluster); err != nil {
		return nil, err
	}
	if _, ok := h.firstValid(newGenerator(h, rand.New(rand.NewPCG(1, 1)), s.Duration).fresh); !ok {
		return nil, errors.New("none of the selected faults fits this scenario and the budget " + h.options.Budget.String() + "; select other faults or widen the budget")
	}
	return h, nil
}

// Budget is the budget in effect.
func (h *Hunt) Budget() Budget { return h.options.Budget }

// Verbs names the events that the hunt draws.
func (h *Hunt) Verbs() (list []string) {
	for _, v := range h.verbs {
		list = append(list, v.Name)
	}
	return list
}

// KeptEvents counts the operator's actions of the scenario that are in every run.
func (h *Hunt) KeptEvents() int { return len(h.base.Timeline) }

// schedulesMax bounds the attempts to draw a schedule that the loader accepts.
const schedulesMax = 100

// firstValid draws schedules until one has faults and is a valid scenario.
func (h *Hunt) firstValid(draw func() schedule) (candidate, bool) {
	for range schedulesMax {
		if drawn := draw(); len(drawn.faults) > 0 {
			if c, err := h.load(drawn); err == nil {
				return c, true
			}
		}
	}
	return candidate{}, false
}
