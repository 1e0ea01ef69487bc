package shard

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// Read indexes the journals in files and directories. Its error names every shard that is
// missing, doubled, unfinished or from other work. progress is called before each file.
func Read(paths []string, progress func(done, total int)) (*Set, error) {
	files, err := findJournals(paths)
	if err != nil {
		return nil, err
	}
	var journals []*contents
	var problems []string
	for i, path := range files {
		progress(i, len(files))
		switch c, err := scanFile(path); {
		case err != nil:
			problems = append(problems, err.Error())
		case c.header == nil:
			problems = append(problems, path+" has no complete line: run its shard again")
		default:
			journals = append(journals, shareHeader(c, journals))
		}
	}
	var reference *headerLine
	if len(journals) > 0 {
		reference = mostCommonHeader(journals)
		problems = append(problems, checkJournals(journals, reference)...)
	}
	if len(problems) > 0 {
		return nil, listProblems(problems)
	}
	set := &Set{Header: reference.Header}
	for _, c := range journals {
		set.add(c.records)
	}
	set.sort()
	return set, nil
}

func scanFile(path string) (*contents, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // only read
	return scanOpen(file)
}

// shareHeader keeps one copy of the scenarios for thousands of shards.
func shareHeader(c *contents, earlier []*contents) *contents {
	if len(earlier) > 0 && c.header.difference(&earlier[0].header.Header) == "" {
		c.header.Header = earlier[0].header.Header
	}
	return c
}

// mostCommonHeader picks the header to compare with, so that the odd shard out is the one named.
func mostCommonHeader(journals []*contents) *headerLine {
	var distinct []*headerLine
	var counts []int
	for _, c := range journals {
		i := slices.IndexFunc(distinct, func(h *headerLine) bool { return h.Count == c.header.Count && h.difference(&c.header.Header) == "" })
		if i < 0 {
			i, distinct, counts = len(distinct), append(distinct, c.header), append(counts, 0)
		}
		counts[i]++
	}
	return distinct[slices.Index(counts, slices.Max(counts))]
}

func checkJournals(journals []*contents, reference *headerLine) (problems []string) {
	pathOf := make([]string, reference.Count+1)
	for _, c := range journals {
		h := c.header
		name := fmt.Sprintf("shard %s (%s)", &h.Spec, c.path)
		if h.Count != reference.Count {
			problems = append(problems, fmt.Sprintf(
				"%s is from a split into %d shards, but the other files are from a split into %d shards", name, h.Count, reference.Count))
			continue
		}
		if other := pathOf[h.Index]; other != "" {
			problems = append(problems, fmt.Sprintf("shard %s is given twice: leave out %s or %s", &h.Spec, other, c.path))
		}
		pathOf[h.Index] = c.path
		done, total := c.progress()
		switch difference := h.difference(&reference.Header); {
		case difference != "":
			problems = append(problems, name+" is from "+difference)
		case done < total:
			problems = append(problems, fmt.Sprintf("%s is unfinished, with %d of its %d runs: run it again to resume it", name, done, total))
		case !c.finished && h.Units == 0:
			problems = append(problems, name+" is unfinished: run it again to resume it")
		}
	}
	if missing := missingShards(pathOf); missing != "" {
		problems = append(problems, missing)
	}
	return problems
}

// missingShards names the indexes without a path, as ranges that sbatch --array accepts.
func missingShards(pathOf []string) string {
	var ranges []string
	missing := 0
	for first := 1; first < len(pathOf); first++ {
		if pathOf[first] != "" {
			continue
		}
		last := first
		for last+1 < len(pathOf) && pathOf[last+1] == "" {
			last++
		}
		text := strconv.Itoa(first)
		if last > first {
			text += "-" + strconv.Itoa(last)
		}
		ranges, missing, first = append(ranges, text), missing+last-first+1, last
	}
	switch missing {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("shard %s/%d is missing", ranges[0], len(pathOf)-1)
	}
	return fmt.Sprintf("shards %s of %d are missing", strings.Join(ranges, ","), len(pathOf)-1)
}

// problemsListedMax bounds an error; the last problem, which names missing shards, is always in it.
const problemsListedMax = 40

func listProblems(problems []string) error {
	if over := len(problems) - problemsListedMax; over > 1 {
		problems = slices.Replace(problems, problemsListedMax-1, len(problems)-1, fmt.Sprintf("and %d more", over))
	}
	return errors.New("cannot merge:\n  " + strings.Join(problems, "\n  "))
}

// searchDepthMax is how far below a directory journals are found. CI systems put each
// downloaded artifact into a directory of its own.
const searchDepthMax = 3

// findJournals lists each file once, however often it is named.
func findJournals(paths []string) ([]string, error) {
	var files []string
	seen := map[string]bool{}
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return nil, fmt.Errorf("cannot read the shards: %w", err)
		}
		found := []string{path}
		if info.IsDir() {
			if found, err = journalsBelow(path, searchDepthMax); err != nil {
				return nil, fmt.Errorf("cannot read the shards: %w", err)
			}
		}
		if len(found) == 0 {
			return nil, fmt.Errorf("%s has no file %s; simrun writes such files with --shard I/N --out DIR", path, FilePattern)
		}
		for _, file := range found {
			if id := fileio.RealPath(file); !seen[id] {
				seen[id], files = true, append(files, file)
			}
		}
	}
	return files, nil
}

// journalsBelow does not look below a directory with journals, which holds one report for each run.
func journalsBelow(dir string, depth int) (files []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if matches, _ := filepath.Match(FilePattern, e.Name()); matches {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	if len(files) > 0 || depth == 0 {
		return files, nil
	}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		below, err := journalsBelow(filepath.Join(dir, e.Name()), depth-1)
		if err != nil && !errors.Is(err, os.ErrPermission) { // such as lost+found
			return nil, err
		}
		files = append(files, below...)
	}
	return files, nil
}
