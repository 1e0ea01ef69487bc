package results

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// addFaults gives a test the timeline in or below some directories, if there is one.
func addFaults(whole *loadtest.Part, paths []string) error {
	var dirs []string
	for _, path := range paths {
		dirs = append(dirs, findFaults(path, loadDepthMax)...)
	}
	if len(dirs) == 0 {
		return nil
	}
	if other := slices.IndexFunc(dirs, func(dir string) bool { return !fileio.Same(dir, dirs[0]) }); other >= 0 {
		return fmt.Errorf("%s and %s both have a %s; name only the timeline that ran beside this test", dirs[0], dirs[other], faultlog.File)
	}
	log, err := faultlog.Read(dirs[0])
	if err != nil {
		return err
	}
	if err := whole.AddFaults(log); err != nil {
		return fmt.Errorf("the timeline in %s does not fit the load test: %w", dirs[0], err)
	}
	return nil
}

// findFaults returns the directories in and below one that have the log of a timeline.
func findFaults(dir string, depth int) (found []string) {
	entries, _ := os.ReadDir(dir) // reading the shards says what is wrong with a path
	for _, e := range entries {
		switch {
		case e.Name() == faultlog.File:
			found = append(found, dir)
		case e.IsDir() && depth > 0:
			found = append(found, findFaults(filepath.Join(dir, e.Name()), depth-1)...)
		}
	}
	return found
}
