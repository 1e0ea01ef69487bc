package real

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/reports"
)

// result collects what is known of the cluster, and gets the verdict. unsettled is what did not come to rest, and
// checked is nil without a program of the user's.
func (r *run) result(unsettled []string, checked *reports.Program) (*reports.Result, error) {
	events := r.faults.Report()
	notes := events.Notes
	res := &reports.Result{Faults: r.located(events.Done), FaultsInjected: len(events.Done)}
	res.NotChecked = notChecked(r.engine(), r.scenario)
	run := verdict.Run{Measures: metric.Real, Starvation: r.stopMeter(), FaultsInjected: events.Injected, Timeline: events.Missed}
	switch {
	case r.virtual != nil:
		r.concludeVirtual(&run, res, checked)
	case r.rehearsal != nil:
		run.Measures = metric.Deployed
		r.rehearsal.Describe(res)
	default:
		res.Nodes = r.nodes()
	}
	notes = append(notes, r.reportOthers(&run, res, checked)...)
	for _, text := range unsettled {
		run.Doubts = append(run.Doubts, reports.Reason{Kind: reports.NotSettled, Text: text})
	}
	if r.options.Kafka != nil {
		res.Against = r.options.Kafka.String()
	}
	if r.driven != nil {
		notes = append(notes, r.driven.Notes()...)
	}
	if checked != nil {
		r.program.AddReasons(&run, checked)
		res.Program = checked
		res.NotChecked = append(res.NotChecked, checked.NotChecked...)
		notes = append(notes, r.program.Notes()...)
	}
	if err := r.journal.Decide(run, res); err != nil {
		return nil, err
	}
	res.Unknown = []string{"controller_elections", "isr_shrinks", "isr_expands", "produce_retries"}
	if w := &r.scenario.Workload; len(w.Producers)+len(w.Consumers) == 0 {
		res.Claims, res.NotChecked = []reports.Claim{}, slices.Clone(checked.NotChecked) // guarantees are about the workload
	}
	if checked != nil {
		res.NotChecked = append(res.NotChecked, r.program.UntestedDependencies()...)
	}
	res.Description = strings.TrimSpace(res.Description + " " + strings.Join(notes, " "))
	return res, nil
}

func (r *run) engine() support.Engines {
	if r.virtual != nil {
		return support.Virtual
	}
	if r.rehearsal != nil {
		return support.Deployment
	}
	return engineOf(r.options.Kafka)
}

func (r *run) nodes() (nodes []reports.Node) {
	for _, n := range r.cluster.Nodes {
		role := "broker"
		if n.Controller {
			role = "controller"
		}
		nodes = append(nodes, reports.Node{Name: r.scenario.Qualified(n.Name), Zone: n.Zone, Role: role, Boots: n.Boots()})
	}
	return nodes
}

// driverFailures lists what has made a run with drivers less than its scenario asks for.
func (r *run) driverFailures() (failures []string) {
	if r.driven == nil {
		return nil
	}
	if err := r.driven.Err(); err != nil {
		failures = append(failures, err.Error())
	}
	if unknown := r.network.Unknown(); len(unknown) > 0 && r.program == nil { // a program's own commands need no faults
		failures = append(failures, fmt.Sprintf("the proxies do not know the client ids %q, so no network fault applied to their connections", unknown))
	}
	return failures
}
