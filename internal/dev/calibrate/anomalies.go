package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/reports"
)

// countTolerance is how far Kafka's count of an anomaly may lie outside the simulated range.
const countTolerance = 0.25

// anomalies are the figures lost, duplicated and reordered.
var anomalies = metrics[len(metrics)-3:]

func isCountClose(c comparison) bool {
	return c.Median >= (1-countTolerance)*c.Least && c.Median <= (1+countTolerance)*c.Most
}

// compareAnomalies writes the table of the random scenarios. Every stored run counts, however busy its machine was.
func compareAnomalies(ctx context.Context, o *options, all []subject) error {
	stored, err := readRuns(o.dir)
	var rows []row
	for i := 0; i < len(all) && err == nil; i++ {
		r := row{name: all[i].Name, description: all[i].Description, kafka: all[i].among(stored)}
		if r.simulated, err = simulate(ctx, all[i].Scenario, o.Seeds); len(r.kafka) > 0 {
			rows = append(rows, r)
		}
	}
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(o.dir, "table.md"), []byte(anomalyTable(rows, o.Seeds)), 0o644)
}

func anomalyTable(rows []row, seeds int) string {
	text := fmt.Sprintf("## Lost, duplicated and reordered records\n\n`make calibrate-anomalies` writes this page. Each cell has Kafka's "+
		"count, then the simulator's range over %d seeds.\nA count in bold is more than 25 %% outside that range. "+
		"A run passes if all three counts are zero.\n\n"+
		"| scenario | what happens | runs that pass, Kafka / simulated | lost | duplicated | reordered |\n|---|---|---|---|---|---|\n", seeds)
	var withAnomaly, sameVerdict, allClose int
	for _, r := range rows {
		text += fmt.Sprintf("| `%s` | %s | %d of %d / %d of %d |", r.name, r.description, passes(r.measured()), len(r.kafka),
			passes(r.simulated), len(r.simulated))
		hasAnomaly, isClose := false, true
		for _, m := range anomalies {
			c, _ := r.compare(m)
			text += fmt.Sprintf(map[bool]string{true: " %s / %s |", false: " **%s / %s** |"}[isCountClose(c)], m.text(c.Median), c.rangeText())
			hasAnomaly, isClose = hasAnomaly || c.Median > 0, isClose && isCountClose(c)
		}
		text += "\n"
		one := map[bool]int{true: 1}
		withAnomaly, allClose = withAnomaly+one[hasAnomaly], allClose+one[hasAnomaly && isClose]
		sameVerdict += one[usualVerdict(r.measured()) == usualVerdict(r.simulated)]
	}
	return text + fmt.Sprintf("\nKafka's verdict is that of most seeds in %d of %d scenarios. Kafka lost, duplicated or reordered records "+
		"in %d, and all three counts are within 25 %% in %d of those.\n\n", sameVerdict, len(rows), withAnomaly, allClose) +
		evidenceTable(anomalies, rows, isCountClose)
}

func usualVerdict(runs []figures) reports.Verdict {
	counts := map[reports.Verdict]int{}
	for _, f := range runs {
		counts[f.Verdict]++
	}
	return slices.MaxFunc(runs, func(a, b figures) int { return counts[a.Verdict] - counts[b.Verdict] }).Verdict
}
