package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

// placeReports gives each job its directory: the one that was named or, of
// several runs, one for each below it.
func placeReports(jobs []pool.Job, dir string) error {
	if dir == "" {
		return nil
	}
	if len(jobs) == 1 {
		jobs[0].Out = dir
		return nil
	}
	taken := map[string]string{}
	for i := range jobs {
		j := &jobs[i]
		name := fmt.Sprintf("%s-%d", j.Name, j.Seed)
		if other, twice := taken[name]; twice {
			return fmt.Errorf("%s and %s would both be written to %s; give them different names, or run them with different directories for --out",
				other, j.File, filepath.Join(dir, name))
		}
		taken[name] = j.File
		j.Out = filepath.Join(dir, name)
	}
	return nil
}

// outputFlagNames are the flags whose paths a command writes. It reads every other path on its command line.
var outputFlagNames = []string{"out", "trace", "cpuprofile", "memprofile", "patch", "record"}

// noteInputs records the files that a command line names, so that no output replaces one of them.
func (a *App) noteInputs(cmd *cobra.Command, args []string) {
	a.noteInput(args...)
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			a.noteInput(list.GetSlice()...)
		} else if !slices.Contains(outputFlagNames, flag.Name) {
			a.noteInput(flag.Value.String())
		}
	})
}

// noteInput ignores a word that is not the path of a file.
func (a *App) noteInput(words ...string) {
	for _, word := range words {
		if info, err := os.Stat(word); err == nil && info.Mode().IsRegular() {
			a.inputs = append(a.inputs, word)
		}
	}
}

// noteTraces records the traces that a scenario replays.
func (a *App) noteTraces(s *spec.Scenario) {
	for i := range s.Workload.Producers {
		a.noteInput(s.TracePath(&s.Workload.Producers[i]))
	}
}

// outDir returns the directory of --out. path may be empty.
func (a *App) outDir(path string, kind output.Kind) output.Dir {
	return output.Dir{Path: path, Kind: kind, Inputs: a.inputs}
}

// outFile returns the file of a flag. path may be empty.
func (a *App) outFile(path, flag string, isOurs func([]byte) bool) output.File {
	return output.File{Path: path, Flag: flag, IsOurs: isOurs, Inputs: a.inputs}
}

// reportsOf returns the directory of each job's report.
func (a *App) reportsOf(jobs []pool.Job) []output.Dir {
	dirs := make([]output.Dir, len(jobs))
	for i := range jobs {
		dirs[i] = a.outDir(jobs[i].Out, output.Run)
	}
	return dirs
}
