package pool

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/internal/search/shard"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Merge fills in each job from its record, and passes on its outcome as [Pool.Run] would have. jobs has an entry for each
// unit of the header. Unless out is "", the reports are gathered in that directory. Merge returns how many reports it had
// to rebuild from the journals, which lack the histograms.
func Merge(set *Shards, jobs []Job, out string, each func(index int, f Finished)) (rebuilt int, err error) {
	for unit := range jobs {
		last, _, err := shard.Last[record](set, unit) // ReadShards has found every unit
		if err != nil {
			return rebuilt, err
		}
		run, j := &last.Data, &jobs[unit]
		if !run.IsValid(len(set.Header.Scenarios)) {
			return rebuilt, fmt.Errorf(
				"the result of run %d in %s is damaged; delete the shard-*.jsonl file with that result, and run that shard again",
				unit, last.Dir)
		}
		done := run.Finished()
		j.Name = set.Header.Scenarios[run.Scenario].File // for a record that does not name its job
		if run.Job != nil {
			*j = *run.Job
		}
		j.Scenario = run.Scenario
		if !filepath.IsLocal(cmp.Or(run.Report, ".")) {
			return rebuilt, fmt.Errorf("the result of run %d in %s names a report outside that directory; run that shard again", unit, last.Dir)
		}
		from := filepath.Join(last.Dir, filepath.FromSlash(run.Report))
		_, absent := os.Stat(filepath.Join(from, reports.FileResult))
		if out != "" {
			j.Out = filepath.Join(out, filepath.FromSlash(run.Report))
		} else if absent == nil {
			j.Out = from
		}
		switch {
		case out == "" || run.Result == nil:
		case absent != nil && run.Retry:
			done.StandIn = true
		case absent == nil:
			err = copyReport(from, j.Out)
		default:
			rebuilt++
			err = WriteReport(j.Out, &Job{Source: []byte(set.Header.Scenarios[run.Scenario].Text)}, &runner.Outcome{Result: run.Result})
		}
		done.Err = errors.Join(done.Err, err)
		each(unit, done)
	}
	return rebuilt, nil
}

// copyReport copies result.json last, because it marks a report as complete.
func copyReport(from, to string) error {
	if fileio.Same(from, to) {
		return nil
	}
	isResult := func(name string) bool { return name == reports.FileResult }
	names, err := output.Dir{Path: from, Kind: output.Run}.Files()
	if err != nil {
		return err
	}
	var files []output.Content
	for _, name := range append(slices.DeleteFunc(names, isResult), reports.FileResult) {
		files = append(files, output.Content{Name: name, CopyOf: filepath.Join(from, name)})
	}
	return output.Dir{Path: to, Kind: output.Run}.Replace(files...)
}
