package check

import (
	"fmt"
	"maps"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// assume returns the base with other values for some assumptions.
func (c *Check) assume(values map[string]string) (v *lab.Variant, err error) {
	v = c.base
	for _, u := range unknowns {
		if value, has := values[u.key]; has {
			if v, err = c.bench.Lab.Extend(v, changesTo(v.Scenario, u.assumed(c.Files, v.Scenario), value)); err != nil {
				return nil, err
			}
		}
	}
	return v, nil
}

// changesTo gives some settings a value. A client also gets the settings without which its library would not start.
func changesTo(s *spec.Scenario, list []setting.Setting, value string) (changes []reports.Change) {
	for _, one := range list {
		_, isOfClient := setting.ClientAt(s, one.Address)
		switch {
		case one.Value == value && value != "latest": // the drills test latest only in a consumer that states it
		case isOfClient:
			changes = lists.AppendNew(changes, advice.Complete(s, append(one.To(value), withoutIdempotence(s, one, value)...))...)
		default:
			changes = lists.AppendNew(changes, one.To(value)...)
		}
	}
	return changes
}

// withoutIdempotence returns the change that a producer needs to start with fewer acks.
func withoutIdempotence(s *spec.Scenario, one setting.Setting, value string) []reports.Change {
	p := s.Workload.ProducerAt(one.Address)
	if p == nil || one.Path != setting.Acks(p).Path || value == "all" || !asksForIdempotence(p) {
		return nil
	}
	return setting.ClientProperty(setting.Producer(p), setting.Idempotence, true).To("false")
}

// replaceUnknowns gives each value that could not be evaluated its safe value, so that it is a question and causes no finding.
func (c *Check) replaceUnknowns() {
	for _, u := range unknowns {
		s := c.base.Scenario
		hasFewReplicas := slices.ContainsFunc(s.Topics, func(t spec.Topic) bool { return t.ReplicationFactor < setting.Usual })
		if u.key == setting.MinISR && hasFewReplicas { // a higher minimum would stop writes
			continue
		}
		weak := lists.Filter(u.assumed(c.Files, s), func(one setting.Setting) bool { return c.IsUnknown(one.Path) && !u.isSafe(one.Value) })
		changes := lists.Filter(changesTo(s, weak, u.safe), func(change reports.Change) bool {
			_, isOfClient := setting.ClientAt(s, s.ParseAddress(change.Path))
			return !isOfClient || c.IsUnknown(change.Path) // idempotence must not bring acks=all to a producer that states acks=1
		})
		if v, err := c.bench.Lab.Extend(c.base, changes); err == nil && len(changes) > 0 { // or else the stated values rule it out
			c.base, c.replaced = v, append(c.replaced, u.key)
		}
	}
}

func (c *Check) unvariedSubjects() []string {
	return lists.Filter(c.Source.Guessed, func(subject string) bool {
		return !slices.ContainsFunc(unknowns, func(u unknown) bool { return u.subject == subject && len(u.assumed(c.Files, c.Source)) > 0 })
	})
}

// varyAssumptions runs the alternative to each assumption, and marks the rows whose verdict differs.
func (c *Check) varyAssumptions() {
	r := &c.Report
	safer := map[string]string{}
	c.reserveForKnownRisks()
	for _, u := range unknowns {
		list := u.assumed(c.Files, c.imported.Scenario)
		if len(list) == 0 {
			continue
		}
		a := Assumption{Key: u.key, Value: list[0].Value, Alternative: u.weak}
		wasReplaced := slices.Contains(c.replaced, u.key)
		if wasReplaced {
			a.Value = u.safe
		}
		if weak := lists.Filter(u.assumed(c.Files, c.base.Scenario), func(s setting.Setting) bool { return !u.isSafe(s.Value) }); len(weak) > 0 {
			a.Value, a.Alternative, safer[u.key], list = weak[0].Value, u.safe, u.safe, weak
		}
		a.brief = fmt.Sprintf(u.text, a.Value) + "." + c.placeOfUnknown(list)
		a.Text = fmt.Sprintf(u.text, a.Value) + c.scopeOf(list) + c.placeOfUnknown(list)
		r.Assumptions = append(r.Assumptions, a)
		if wasReplaced || slices.ContainsFunc(list, func(s setting.Setting) bool { return c.IsUnknown(s.Path) }) {
			c.markUnknown(&u)
		} else if u.weak != "" {
			c.markAddedRisks(&u, a.Alternative)
		}
	}
	c.reserve(0)
	c.markRemovedRisks(safer)
	c.markGaps()
	for i := range r.Rows {
		if len(r.Rows[i].DependsOn) > 0 {
			r.Rows[i].Status = Depends
		}
	}
}

// placeOfUnknown returns a sentence, after a space, about the first of some settings that could not be evaluated; or "".
func (c *Check) placeOfUnknown(list []setting.Setting) string {
	for _, one := range list {
		if place := c.PlaceOf(one.Path); c.IsUnknown(one.Path) && place.File != "" {
			return " The value at " + place.Location() + " is unknown."
		}
	}
	return ""
}

// scopeOf ends the sentence of an assumption with the topics that it concerns.
func (c *Check) scopeOf(list []setting.Setting) string {
	s := c.base.Scenario
	owners := map[string]bool{}
	var topics []string
	ending := "."
	for _, one := range list {
		owners[one.Kind+" "+one.Owner] = true
		if one.Path == setting.OffsetsTopicFactor(s).Path {
			topics = append(topics, "__consumer_offsets")
		}
	}
	if slices.ContainsFunc(c.OriginsOf(list[0].Path), func(o spec.Origin) bool { return o.FollowsFromGap() }) {
		ending = ", unless a file that was not read sets another value."
	}
	writers := lists.Filter(s.Workload.Producers, func(p spec.Producer) bool { return owners["producer "+p.Name] })
	for _, t := range s.Topics {
		inherits := owners[" "] && slices.ContainsFunc(list, func(one setting.Setting) bool {
			return (one.Name == setting.MinISR || one.Name == setting.Unclean) && one.Path == setting.TopicProperty(&t, one.Name, true).Path
		})
		if inherits || owners["topic "+t.Name] || slices.ContainsFunc(writers, func(p spec.Producer) bool { return p.Writes(t.Name) }) {
			topics = append(topics, t.Name)
		}
	}
	switch len(topics) {
	case 0:
		return ending
	case 1:
		return " for topic " + topics[0] + ending
	}
	return " for topics " + yamltree.ListNames(topics) + ending
}

func (c *Check) drillsWith(statuses ...Status) []*drill.Drill {
	return lists.Filter(c.options.Drills, func(d *drill.Drill) bool { return slices.Contains(statuses, c.row(d).Status) })
}

func (c *Check) assumption(key string) *Assumption {
	return &c.Report.Assumptions[slices.IndexFunc(c.Report.Assumptions, func(a Assumption) bool { return a.Key == key })]
}

func (c *Check) markDependent(d *drill.Drill, key string) {
	row, a := c.row(d), c.assumption(key)
	row.DependsOn = lists.AppendNew(row.DependsOn, key)
	a.Drills = lists.AppendNew(a.Drills, d.Name)
}

// markUnknown marks the rows that a value could decide. It runs no alternative, because the value could be anything.
func (c *Check) markUnknown(u *unknown) {
	a := c.assumption(u.key)
	a.Masked = slices.ContainsFunc(c.drillsWith(AtRisk), u.matters)
	if a.Alternative == u.weak {
		a.Alternative = ""
	}
	for _, d := range lists.Filter(c.drillsWith(OK), u.matters) {
		c.markDependent(d, u.key)
	}
}

// markAddedRisks marks the rows that have no risk, unless an alternative is shown to have none either.
func (c *Check) markAddedRisks(u *unknown, alternative string) {
	values := map[string]string{u.key: alternative}
	if u.worseWith != "" && alternative == u.weak {
		values[u.worseWith] = alternative
	}
	v, err := c.assume(values)
	if err != nil { // the files rule it out
		c.assumption(u.key).Alternative = ""
		return
	}
	c.assumption(u.key).Masked = alternative == u.weak && slices.ContainsFunc(c.drillsWith(AtRisk), u.matters)
	for _, o := range c.run(v, probe.Seeds{First: c.options.Seed, Count: 1}.Of(lists.Filter(c.drillsWith(OK, Skipped), u.matters)...)) {
		if row := c.row(o.Drill); o.WasCutOff() && (row.Status == OK || o.Doubt == probe.PastLimit) {
			row.Status, row.Why = Undecided, o.Doubt
		} else if o.Unsound() && !o.WasCutOff() {
			c.markDependent(o.Drill, u.key)
		}
	}
}

// markRemovedRisks marks the rows whose risk is gone with the safer values, by the values without which the risk returns.
func (c *Check) markRemovedRisks(safer map[string]string) {
	isSound := func(d *drill.Drill, values map[string]string) bool {
		v, err := c.assume(values)
		return err == nil && !slices.ContainsFunc(c.run(v, c.casesOf(d)), (*probe.Outcome).Unsound)
	}
	possible := map[string]string{}
	for _, u := range unknowns {
		if safer[u.key] == "" {
			continue
		}
		possible[u.key] = u.safe
		if _, err := c.assume(possible); err != nil {
			delete(possible, u.key)
		}
	}
	removed := lists.Filter(c.drillsWith(AtRisk), func(d *drill.Drill) bool { return len(possible) > 0 && isSound(d, possible) })
	// That decides the verdict. Past the limit of work, a row depends on each value that is not shown to be irrelevant.
	c.reserve(roundsForWeaknesses)
	defer c.reserve(0)
	needed := possible
	for _, d := range removed {
		if !isSound(d, needed) { // most drills depend on the same values as the drill before
			needed = possible
		}
		needed = maps.Clone(needed)
		for _, key := range slices.Sorted(maps.Keys(needed)) {
			delete(needed, key)
			if !isSound(d, needed) {
				needed[key] = possible[key]
				c.markDependent(d, key)
			}
		}
	}
}
