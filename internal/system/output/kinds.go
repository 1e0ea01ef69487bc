package output

import (
	"path"
	"slices"
)

// Kind is one kind of output directory.
type Kind struct {
	// group names the kinds that replace each other. Outputs of different groups can share a directory.
	group string
	// names are patterns of all files that the kind may have, so that a command can refuse before its run. See glob.
	names []string
	// unlisted describes what releases without a list of files have written.
	unlisted []layout
}

const groupReport = "report"

var (
	reportNames = slices.Concat(
		[]string{"result.json", "junit.xml", "report.html", "summary.txt", "perfetto.json", "load.json"},
		[]string{"porcupine-[0-9].html", "porcupine-[0-9][0-9]*.html", "*-porcupine-[0-9].html", "*-porcupine-[0-9][0-9]*.html"},
		histogramNames())
	scenarioNames = []string{"scenario.yaml", "scenario.traces/**"}
	realNames     = []string{"worlds.txt", "cluster/**"}
	caseNames     = []string{"service.log", "case.yaml"}
	sweepNames    = []string{"sweep.html", "sweep.jsonl"}
	checkNames    = []string{"check.json", "check.sarif", "junit.xml", "report.html", "summary.md"}
	compareNames  = []string{"compare.html", "compare.jsonl"}
	sizeNames     = []string{"size.html", "size.json", "size.yaml"}
	k6LogNames    = []string{"produce.hlog", "end-to-end.hlog"}
)

// The kinds of directory.
var (
	// Report is the report of one load test, or of any result. Run also has a scenario, RealRun a cluster, and Case a case of a test.
	Report  = reportKind(reportNames)
	Run     = reportKind(reportNames, scenarioNames)
	RealRun = reportKind(reportNames, scenarioNames, realNames)
	Case    = reportKind(reportNames, caseNames)
	// Parent has only reports in directories below it. Runs, Sweep and Check also have files about those reports.
	Parent = reportKind()
	Runs   = reportKind([]string{"junit.xml", "report.html", "summary.txt"})
	Sweep  = reportKind([]string{"junit.xml"}, sweepNames)
	Check  = reportKind(checkNames, below("drills/*", Run.names), below("clusters/*", checkNames), below("clusters/*/drills/*", Run.names))

	Comparison = Kind{"compare", compareNames, unlistedComparison}
	Gate       = Kind{"compare", append([]string{"gate.json"}, compareNames...), unlistedComparison}
	Hunt       = Kind{"hunt", []string{"hunt.json", "worst-outage.yaml", "worst-read-outage.yaml"}, unlistedHunt}
	Limit      = Kind{"limit", []string{"limit.html"}, unlistedLimit}
	Size       = Kind{"size", sizeNames, unlistedSize}
	K6Logs     = Kind{"k6-logs", k6LogNames, unlistedK6Logs}
	// Faults has the timeline that has run beside a load test.
	Faults = Kind{group: "faults", names: []string{"faults.json"}}
)

// Bench returns the kind of a benchmark's directory. Each series is one workload on one target, with a name that is no pattern.
func Bench(series []string) Kind {
	kind := Kind{group: "bench", names: []string{"table.md"}, unlisted: []layout{unlistedBenchTable}}
	for _, name := range series {
		results, logs := name+"-[0-9]*.json", name+"-[0-9]*-*.hlog"
		kind.names = append(kind.names, results, logs)
		kind.unlisted = append(kind.unlisted, unlistedBench(name, results, logs)...)
	}
	return kind
}

func reportKind(names ...[]string) Kind {
	return Kind{groupReport, slices.Concat(names...), unlistedReports}
}

func histogramNames() (names []string) {
	for _, latency := range []string{"produce", "e2e"} {
		for _, phase := range []string{"", ".before", ".during", ".after"} {
			names = append(names, latency+phase+".hgrm", latency+phase+".hlog")
		}
	}
	return names
}

func below(dir string, names []string) (patterns []string) {
	for _, name := range names {
		patterns = append(patterns, path.Join(dir, name))
	}
	return patterns
}
