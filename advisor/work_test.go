package advisor_test

import (
	"sync"
	"testing"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/dev/manyservices"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// effort is the work of one drill.
type effort struct{ runs, events uint64 }

// checkServices checks a generated project with all drills, and counts the work of each drill.
func checkServices(t *testing.T, project manyservices.Project) (*advisor.TreeReport, map[string]effort) {
	t.Chdir(t.TempDir())
	if err := project.Write("."); err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	work := map[string]effort{}
	options := advisor.CheckOptions{RisksOnly: true}
	options.Engine = func(s *spec.Scenario, o runner.Options) (*runner.Outcome, error) {
		out, err := runner.Run(s, o)
		if err == nil {
			mu.Lock()
			defer mu.Unlock()
			work[s.Name] = effort{work[s.Name].runs + 1, work[s.Name].events + out.Result.Events}
		}
		return out, err
	}
	check, err := advisor.NewCheck(options)
	if err != nil {
		t.Fatal(err)
	}
	tree, err := importer.ReadEach([]string{"."}, importer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	report, err := check.RunEach(t.Context(), tree, "imported")
	if err != nil {
		t.Fatal(err)
	}
	return report, work
}

// Goal: five times the services of the same kinds take about the same work, and the cures reach each of them.
// Method: a drill that shows a risk runs again for the cures, and chance decides whether some drills show one. A drill with another result
// may therefore run as often as a drill at risk does in the smaller project, but its runs may not grow.
func TestWorkFollowsKinds(t *testing.T) {
	testtier.Long(t)
	var work []map[string]effort
	var results []map[string]string
	for _, services := range []int{24, 120} { // fewer services have fewer idle partitions than a drill keeps
		r, efforts := checkServices(t, manyservices.Project{Services: services, Kinds: 2})
		cured := map[string]int{}
		for _, f := range r.Clusters[0].Findings {
			cured[f.Rule] = len(f.Cure.Changes)
		}
		if cured["acks"] != services/2 || cured["replication-factor"] < services/3 || len(cured) != 2 || r.Clusters[0].ReachedLimit {
			t.Errorf("%d services get these numbers of changes: %v", services, cured)
		}
		result := map[string]string{}
		for _, row := range r.Clusters[0].Rows {
			result[row.Drill] = string(row.Status)
		}
		work, results = append(work, efforts), append(results, result)
	}
	var runsMax, allowed, spent uint64
	for _, few := range work[0] {
		runsMax = max(runsMax, few.runs)
	}
	for name, many := range work[1] {
		few := work[0][name]
		if results[0][name] != results[1][name] {
			t.Logf("%s has another result: %+v became %+v, of at most %d runs", name, few, many, runsMax)
			few.events = few.events * min(many.runs, runsMax) / max(few.runs, 1)
		}
		allowed, spent = allowed+few.events, spent+many.events
	}
	if t.Log("events:", allowed, spent); spent > allowed+allowed/50 {
		t.Errorf("the work has grown from %d events to %d", allowed, spent)
	}
}
