package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/repofile"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// A drill that shows an accepted risk can hide another risk. So a check passes only if all drills also pass on a cluster in which
// the accepted weaknesses are cured.

// namesAt returns the names by which a team accepts the weak settings of one place. A name has the weak value and no line, so it
// covers no weaker value. A second place with the same name gets a number.
func (c *Check) namesAt(place setting.Place, rule string, settings []setting.Setting) (names []string) {
	for _, s := range settings {
		owner, where := cmp.Or(s.Owner, "cluster"), s.Path
		if _, isOfClient := setting.ClientAt(c.Source, s.Address); isOfClient && place.File != "" {
			owner, where = c.options.Entries.Own(place.File), fmt.Sprint(place)
		}
		name := rule + ":" + owner
		if s.Value != "" && !slices.Contains(probe.Gravity[:], probe.SymptomKind(rule)) {
			name += "=" + s.Value
		}
		c.named[name] = lists.AppendNew(c.named[name], where)
		if earlier := slices.Index(c.named[name], where); earlier > 0 {
			name += fmt.Sprintf("#%d", earlier+1)
		}
		names = lists.AppendNew(names, name)
	}
	return names
}

// namesOf returns all that a team must accept to accept a finding. It returns nothing for a finding that is not known well enough.
func (c *Check) namesOf(f *Finding) (names []string) {
	isOfFault := slices.ContainsFunc(c.options.Drills, func(d *drill.Drill) bool { return slices.Contains(f.Drills, d.Name) })
	if f.Severity != Risk || len(f.DependsOn) > 0 || f.isUnfinished || !isOfFault || c.Report.Interrupted {
		return nil
	}
	for _, site := range f.Places {
		names = lists.AppendNew(names, site.Names...)
	}
	return slices.Concat(names, c.settingsCuredInPassing(f), c.lastingSymptoms(f))
}

// settingsCuredInPassing names the other settings of a client that the cure of a finding replaces, as idempotence replaces acks=1 and
// retries=0. The search for hidden risks applies that cure, and so cannot find those settings.
func (c *Check) settingsCuredInPassing(f *Finding) (names []string) {
	if f.Cure == nil {
		return nil
	}
	s := c.base.Scenario
	for _, change := range f.Cure.Changes {
		cured := setting.PropertyOf(s, change)
		_, isOfClient := setting.ClientAt(s, cured.Address)
		written := setting.ValueIn(s, cured.Address)
		isReplaced := written != "" && written != cured.Value
		if !isOfClient || !isReplaced || slices.Contains(f.Paths, change.Path) {
			continue
		}
		for _, place := range c.PlacesOf(change.Path) {
			names = lists.AppendNew(names, c.namesAt(place, cured.Name, []setting.Setting{setting.Plain(cured.Address, written)})...)
		}
	}
	return names
}

// lastingSymptoms names each symptom that the drills of a finding without a cure keep after all cures.
func (c *Check) lastingSymptoms(f *Finding) (names []string) {
	if f.Cure != nil || f.isInherent {
		return nil
	}
	drills := lists.Filter(c.options.Drills, func(d *drill.Drill) bool { return slices.Contains(f.Drills, d.Name) })
	for _, o := range c.run(c.cured, c.casesOf(drills...)) {
		for _, s := range o.Symptoms {
			names = lists.AppendNew(names, nameOfSymptom(s, o))
		}
	}
	return names
}

func nameOfSymptom(s probe.Symptom, o *probe.Outcome) string {
	return string(s.Kind) + ":" + o.Drill.Name
}

// tolerance is the accepted symptoms that no cure removes.
type tolerance struct {
	symptoms   []string
	ofInherent bool
}

func (t tolerance) without(outcomes []*probe.Outcome) (rest []*probe.Outcome) {
	if len(t.symptoms) == 0 && !t.ofInherent {
		return outcomes
	}
	for _, o := range outcomes {
		own := *o
		own.Symptoms = lists.Filter(o.Symptoms, func(s probe.Symptom) bool { return !slices.Contains(t.symptoms, nameOfSymptom(s, o)) })
		if t.ofInherent {
			own.Inherent = nil
		}
		rest = append(rest, &own)
	}
	return rest
}

// AcceptRisks follows FindRisks. It takes the accepted risks out of the findings, and looks for the risks that those have hidden.
func (c *Check) AcceptRisks() {
	const roundsMax = 4 // each round accepts at least one more risk
	for round := 0; round < roundsMax && c.options.Entries.AcceptsRisks(); round++ {
		accepted := c.takeAccepted()
		hasCertainRisk := slices.ContainsFunc(c.Report.Findings, func(f Finding) bool { return len(f.DependsOn) == 0 })
		if len(accepted) == 0 || hasCertainRisk || !c.suppose(accepted) {
			return
		}
		before := c.Report.Rows
		c.Report.Rows, c.Report.Assumptions, c.Report.Findings, c.withoutSafeCure = nil, nil, []Finding{}, nil
		clear(c.ids) // a risk that is found again keeps its id, which a baseline may have
		c.RunDrills()
		c.FindRisks()
		for i, row := range c.Report.Rows {
			isSound := row.Status == OK || row.Status == Skipped
			if isSound && i < len(before) && (before[i].Status == AtRisk || before[i].HasAcceptedRisk) {
				row = before[i]
				row.Status, row.HasAcceptedRisk, row.Symptoms, row.Findings = OK, true, nil, nil
				c.Report.Rows[i] = row
			}
		}
	}
}

// takeAccepted removes the findings whose every name is accepted.
func (c *Check) takeAccepted() (accepted []Finding) {
	entries, rest := c.options.Entries, []Finding{}
	isOpen := func(name string) bool { return entries.Accepts(entries.Accepted, name) == "" }
	for _, f := range c.Report.Findings {
		names := c.namesOf(&f)
		open := lists.Filter(names, isOpen)
		if len(names) > 0 && len(open) == 0 {
			accepted = append(accepted, f)
			where := strings.TrimPrefix(f.Where()+": ", ": ")
			c.Report.Accepted = append(c.Report.Accepted, fmt.Sprintf("%s%s (%s)", where, f.Effect, entries.Accepts(entries.Accepted, names[0])))
			continue
		}
		if len(open) < len(names) {
			f.Weakness += " " + repofile.Name + " accepts a part of this risk, but not " + yamltree.ListNames(open) + "."
		}
		rest = append(rest, f)
	}
	c.Report.Findings = rest
	return accepted
}

// suppose makes the base a cluster without some risks. It reports whether there is such a cluster.
func (c *Check) suppose(accepted []Finding) bool {
	var changes []reports.Change
	tolerated := c.tolerated
	for _, f := range accepted {
		if f.Cure != nil {
			changes = append(changes, f.Cure.Changes...)
		}
		tolerated.symptoms = append(tolerated.symptoms, c.lastingSymptoms(&f)...)
		tolerated.ofInherent = tolerated.ofInherent || f.isInherent
	}
	// The changes keep the order in which they were tested. A change that no accepted finding has stays out.
	inOrder := lists.Filter(c.cured.Changes[len(c.base.Changes):], func(one reports.Change) bool { return slices.Contains(changes, one) })
	v, err := c.bench.Lab.Extend(c.base, inOrder)
	if err != nil {
		c.note("The accepted risks could not be told from the others. Answer the open questions first.")
		return false
	}
	c.base, c.cured, c.tolerated = v, v, tolerated
	return true
}
