package confirm

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// experiment is a drill, and two clusters that differ in a cure. cured is nil without a cure.
type experiment struct {
	probe.Case
	weak, cured *lab.Variant
	reductions  []string
}

var (
	errUnseen = errors.New("only the simulator can see this symptom")
	errNoCase = errors.New("a real run tests one risk by itself, under a light load. In the simulator, such a run either lacks " +
		"this symptom, or keeps it after the cure, so a run on Kafka would prove nothing. Cure the other risks, and check again")
)

// design returns the first experiment that Apache Kafka can run.
func (c *Confirmer) design(r Risk) (experiment, error) {
	var refusal error
	for _, in := range r.Cases {
		x, err := c.shrink(r, experiment{Case: in, weak: r.Weak, cured: r.Cured})
		if err == nil {
			return x, nil
		}
		if !errors.Is(err, errNoCase) {
			refusal = cmp.Or(refusal, err)
		}
	}
	if !r.Symptom.IsSeenInRealRuns() {
		return experiment{}, errUnseen
	}
	return experiment{}, cmp.Or(refusal, errNoCase)
}

// shrink keeps each reduction after which the cure still decides the symptom.
func (c *Confirmer) shrink(r Risk, x experiment) (experiment, error) {
	if x.Drill.Kind == drill.Region {
		return x, errors.New("only the simulator runs several clusters and their mirrors")
	}
	x, decides := c.reduce(r, x, lightLoad)
	if !decides {
		return x, errNoCase
	}
	var rejected []reduction
	for i, step := range slices.Concat(shrinking, adapting) {
		for _, one := range step(r, x.weak.Scenario) {
			if smaller, decides := c.reduce(r, x, one); decides {
				x = smaller
				break
			}
			if i >= len(shrinking) {
				rejected = append(rejected, one)
			}
		}
	}
	for _, v := range []*lab.Variant{x.weak, cmp.Or(x.cured, x.weak)} {
		if err := c.check(v, x.Case); err != nil {
			return x, cmp.Or(c.explainRefusal(v, x.Case, rejected), err)
		}
	}
	return x, nil
}

func (c *Confirmer) check(v *lab.Variant, in probe.Case) error {
	s, err := c.Bench.ForRealRun(v, in)
	if err != nil {
		return err
	}
	return c.Kafka.Check(s)
}

// explainRefusal names the rejected reductions without which Kafka refuses a cluster, or returns nil if there are none.
// Kafka's own refusal would tell the user to remove a key of a scenario that the user has never seen.
func (c *Confirmer) explainRefusal(v *lab.Variant, in probe.Case, rejected []reduction) error {
	var needed []string
	for _, one := range rejected {
		if reduced, err := c.apply(v, one); err == nil && fmt.Sprint(c.check(reduced, in)) != fmt.Sprint(c.check(v, in)) {
			needed = append(needed, one.text)
		}
	}
	if len(needed) == 0 {
		return nil
	}
	return fmt.Errorf("a real run needs %s. In the simulator, such a cluster either lacks this symptom, or keeps it after the cure, "+
		"so a run on Kafka would prove nothing", strings.Join(needed, ", and "))
}

func (c *Confirmer) apply(v *lab.Variant, by reduction) (*lab.Variant, error) {
	s := drill.InProduction(v.Scenario)
	by.apply(s)
	return c.Bench.Lab.Of(s)
}

func (c *Confirmer) reduce(r Risk, x experiment, by reduction) (smaller experiment, decides bool) {
	smaller = x
	var err error
	if smaller.weak, err = c.apply(x.weak, by); err != nil {
		return x, false
	}
	if by.text != "" && !bytes.Equal(spec.Marshal(smaller.weak.Scenario), spec.Marshal(x.weak.Scenario)) {
		smaller.reductions = append(slices.Clip(x.reductions), by.text)
	}
	if shown := ofKind(symptomsOf(c.simulate(smaller.weak, x.Case)), r.Symptom.Kind); shown == nil || !shown.IsSeenInRealRuns() {
		return x, false
	}
	if x.cured == nil {
		return smaller, true
	}
	if smaller.cured, err = c.apply(x.cured, by); err != nil {
		return x, false
	}
	after := c.simulate(smaller.cured, x.Case)
	return smaller, after.Doubt+after.Skipped == "" && ofKind(symptomsOf(after), r.Symptom.Kind) == nil
}

// simulate takes a stall that lasts as long as the fault for an outage, as the one real run must.
func (c *Confirmer) simulate(v *lab.Variant, in probe.Case) *probe.Outcome {
	return c.Bench.RunJobs([]probe.Job{{Variant: v, Case: in, ExpectsOutage: true}})[0]
}
