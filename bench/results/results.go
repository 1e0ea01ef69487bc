// Package results joins the reports of the k6 processes of one load test, as simrun merge does:
//
//	result, err := results.Merge([]string{"results/pod-1", "results/pod-2"}, "results/all")
package results

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
	"github.com/windtunnel/windtunnel/reports"
)

// The k6 metrics that count what the final read of a load test has found.
const (
	MetricLost       = loadtest.MetricLost
	MetricReordered  = loadtest.MetricReordered
	MetricDuplicated = loadtest.MetricDuplicated

	MetricNotLinearizable = loadtest.MetricNotLinearizable
)

// ErrNoLoadTest means that none of the paths holds the report of a load test.
var ErrNoLoadTest = errors.New("no report of a load test")

// Merge joins the reports in and below some directories, and the faults that simrun has injected beside the test. Unless out is empty, it
// writes the joint report there.
func Merge(paths []string, out string) (*reports.Result, error) {
	sources, err := readSources(paths, out)
	if err != nil {
		return nil, err
	}
	whole, err := loadtest.Merge(sources)
	if err != nil {
		return nil, err
	}
	if err := addFaults(whole, paths); err != nil {
		return nil, err
	}
	result := whole.Result()
	if out == "" {
		return result, nil
	}
	if slices.ContainsFunc(sources, func(s loadtest.Source) bool { return fileio.Same(s.Dir, out) }) {
		return nil, fmt.Errorf("--out %s would replace the report of one k6 process; choose another directory", out)
	}
	return result, whole.Write(out, result)
}

func readSources(paths []string, out string) ([]loadtest.Source, error) {
	var sources []loadtest.Source
	var without []string
	for _, path := range paths {
		found, err := findLoadTests(path, loadDepthMax)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 && len(findFaults(path, loadDepthMax)) == 0 {
			without = append(without, path)
		}
		isEarlierMerge := func(s loadtest.Source) bool { return fileio.Same(s.Dir, out) && len(s.Generators) > 1 }
		sources = append(sources, slices.DeleteFunc(found, isEarlierMerge)...)
	}
	if len(sources) == 0 && len(findFaults(paths[0], loadDepthMax)) > 0 {
		return nil, fmt.Errorf("%s has only faults; also name the KAFKA_REPORT_DIR of the k6 test that ran beside them", paths[0])
	}
	if len(sources) == 0 {
		return nil, ErrNoLoadTest
	}
	if len(without) > 0 {
		return nil, fmt.Errorf("%s holds no report of k6 (no %s), as %s does; k6 writes one with KAFKA_REPORT_DIR",
			without[0], loadtest.FilePart, sources[0].Dir)
	}
	return sources, nil
}

// loadDepthMax is how far below an argument the report of a k6 process is looked for.
const loadDepthMax = 3

// findLoadTests reads the reports of load tests in and below a directory.
func findLoadTests(dir string, depth int) ([]loadtest.Source, error) {
	var below []loadtest.Source
	entries, _ := os.ReadDir(dir) // reading the shards says what is wrong with a path
	for _, e := range entries {
		if e.IsDir() && depth > 0 {
			found, err := findLoadTests(filepath.Join(dir, e.Name()), depth-1)
			if err != nil {
				return nil, err
			}
			below = append(below, found...)
		}
	}
	if !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == loadtest.FilePart }) {
		return below, nil
	}
	part, err := loadtest.ReadPart(dir)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(below, func(s loadtest.Source) bool { return supersedes(s.Part, part) }) {
		return below, nil
	}
	return append(below, loadtest.Source{Dir: dir, Part: part}), nil
}

// supersedes reports whether the report in a directory above another is only an earlier merge, or is of an earlier run.
// Any other report there is a process's own, and leaving it out would hide that process's lost records.
func supersedes(below, above *loadtest.Part) bool {
	isMerge := len(above.Generators) > 1 || slices.Equal(above.Generators, below.Generators)
	return isMerge || above.Running.To < below.Running.From
}
