package reports

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sync/errgroup"

	"github.com/windtunnel/windtunnel/internal/system/output"
)

// Names of the files of a run's directory. Each histogram adds NAME.hgrm and
// NAME.hlog.
const (
	FileResult  = "result.json"
	FileJUnit   = "junit.xml"
	FilePage    = "report.html"
	FileSummary = "summary.txt"
)

// Write puts everything about a run into a directory, which it creates. extra are further files by name.
// The files of an earlier report are removed first. Write refuses to replace a file that is no part of a report.
// result.json comes last, so that a directory that has one has the rest. Errors name the path and what would help.
func Write(dir string, r *Result, extra map[string][]byte) error {
	further := map[string][]byte{}
	maps.Copy(further, r.Pictures)
	maps.Copy(further, extra)
	files, err := render(r, further)
	if err != nil {
		return err
	}
	if dir == "" {
		return errors.New("write a report: the name of the directory is empty")
	}
	return output.Dir{Path: dir, Kind: output.Report}.Replace(files...)
}

// render makes all contents before anything is written. No name may come twice:
// the second would replace the first.
func render(r *Result, extra map[string][]byte) (files []output.Content, err error) {
	taken := make(map[string]string)
	add := func(name, what string, data []byte, failed error) {
		switch other, twice := taken[name]; {
		case err != nil:
		case failed != nil:
			err = failed
		case twice:
			err = fmt.Errorf("two files of a run are called %s: %s and %s", name, other, what)
		default:
			taken[name] = what
			files = append(files, output.Content{Name: name, Data: data})
		}
	}
	add(FileSummary, "the summary", []byte(Text(r, false)), nil)
	data, failed := JUnit(r)
	add(FileJUnit, "the JUnit XML", data, failed)
	data, failed = HTML(r)
	add(FilePage, "the page", data, failed)
	if r.Timeline != nil {
		data, failed = Perfetto(r)
		add(FilePerfetto, "the timeline", data, failed)
	}
	logs, failed := renderLogs(r)
	if failed != nil {
		return nil, failed
	}
	for i, h := range r.Histograms {
		name := fileName(h.Name)
		data, failed = hgrm(h.Hist)
		add(name+".hgrm", "histogram "+h.Name, data, failed)
		add(name+".hlog", "histogram "+h.Name, logs[i], nil)
	}
	for _, name := range slices.Sorted(maps.Keys(extra)) {
		failed = nil
		if name != filepath.Base(name) || name == "." || name == ".." {
			failed = fmt.Errorf("%q is not a plain file name", name)
		}
		if name == FileResult {
			failed = fmt.Errorf("%s is written by us", name)
		}
		add(name, "an extra file", extra[name], failed)
	}
	data, failed = JSON(r)
	add(FileResult, "the result", data, failed)
	return files, err
}

// renderLogs returns the log of each histogram. They are written side by side, because a long run's take seconds.
func renderLogs(r *Result) ([][]byte, error) {
	logs := make([][]byte, len(r.Histograms))
	var writers errgroup.Group
	for i, h := range r.Histograms {
		writers.Go(func() (err error) {
			if h.Hist == nil {
				return fmt.Errorf("histogram %q has no content", h.Name)
			}
			logs[i], err = Hlog(h, r.VirtualSeconds)
			return err
		})
	}
	return logs, writers.Wait()
}

// ReadFigures returns the result that Write put into a directory, without Histograms. That is much quicker than Read.
func ReadFigures(dir string) (*Result, error) {
	path := filepath.Join(dir, FileResult)
	data, err := output.Read(path)
	if err != nil {
		several, _ := filepath.Glob(filepath.Join(dir, "*", FileResult)) // of a name with [ in it none are found
		switch {
		case errors.Is(err, fs.ErrNotExist) && len(several) > 0:
			return nil, fmt.Errorf("read %s: no such file; these are the reports of several runs, such as %s", path, filepath.Dir(several[0]))
		case errors.Is(err, fs.ErrNotExist):
			return nil, fmt.Errorf("read %s: no such file (a run writes it with --out DIR; is %s such a DIR?)", path, dir)
		case errors.Is(err, syscall.ENOTDIR):
			return nil, fmt.Errorf("%s is a file; give the directory that a run wrote with --out", dir)
		}
		return nil, fmt.Errorf("read a result: %w", err)
	}
	r, err := decode(data)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return r, nil
}

// Read returns the result that Write put into a directory, with the histograms that are there.
func Read(dir string) (*Result, error) {
	r, err := ReadFigures(dir)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir) // sorted by name
	if err != nil {
		return nil, fmt.Errorf("read the histograms of a result: %w", err)
	}
	for _, e := range entries {
		name, isLog := strings.CutSuffix(e.Name(), ".hlog")
		if !isLog || !e.Type().IsRegular() {
			continue
		}
		h, err := readHistogram(filepath.Join(dir, e.Name()))
		if err != nil {
			return nil, err
		}
		if h.Hist != nil {
			h.Name = name
			r.Histograms = append(r.Histograms, h)
		}
	}
	return r, nil
}

func readHistogram(path string) (NamedHistogram, error) {
	data, err := output.Read(path)
	if err != nil {
		return NamedHistogram{}, fmt.Errorf("read a histogram log: %w", err)
	}
	h, err := readHlog(bytes.NewReader(data))
	if err != nil {
		return h, fmt.Errorf("read %s: %w", path, err)
	}
	return h, nil
}
