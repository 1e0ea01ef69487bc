// Command mutants plants small bugs in packages, and prints those that the package's own quick tests do not notice.
//
//	mutants [-base COMMIT] [-also DIRECTORY]... PATH...
//
// A PATH is a package's directory, a tree such as importer/..., or a Go file. With -base, only the lines that are new since that
// commit get mutants, also the uncommitted ones. With -also, the quick tests of another package may notice the mutants too.
//
// Linking a test binary takes longer than most tests do. The command therefore compiles all mutants of a package into one binary, and
// runs each mutant only in the tests in which it changes a value. It changes no file.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/tools/go/packages"

	"github.com/windtunnel/windtunnel/internal/dev/mutants/planted"
)

func main() {
	log.SetFlags(0)
	var o options
	flag.StringVar(&o.base, "base", "", "mutate only the lines that are new since this `commit`")
	flag.Func("also", "also run the tests of the package in this `directory`; repeatable", func(dir string) error {
		absolute, err := filepath.Abs(dir)
		o.also = append(o.also, absolute)
		return err
	})
	flag.Parse()
	if flag.NArg() == 0 {
		log.Fatal("usage: mutants [-base COMMIT] [-also DIRECTORY]... PATH...")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Stdout, o, flag.Args()); err != nil {
		log.Fatal(err)
	}
}

// options are the command's flags.
type options struct {
	base string
	also []string // absolute directories
}

// campaign is one run of the command.
type campaign struct {
	options
	out  io.Writer
	root string
	// changes is nil without a base.
	changes *changes
	total   map[fate]int
}

// run goes on after a package has failed, because its survivors are not the only ones.
func run(ctx context.Context, out io.Writer, o options, paths []string) (err error) {
	c := &campaign{options: o, out: out, total: map[fate]int{}}
	if c.root, err = os.Getwd(); err != nil {
		return err
	}
	if c.base != "" {
		if c.changes, err = readChanges(c.base); err != nil {
			return err
		}
	}
	files, err := c.selectFiles(paths)
	if err != nil {
		return err
	}
	var dirs []string
	for _, file := range files {
		dirs = append(dirs, filepath.Dir(file))
	}
	slices.Sort(dirs)
	dirs = slices.Compact(dirs)
	var failures []error
	for i := 0; i < len(dirs) && ctx.Err() == nil; i++ {
		log.Printf("== %s (package %d of %d)", c.relative(dirs[i]), i+1, len(dirs))
		if err := c.mutatePackage(ctx, dirs[i], files); err != nil {
			failures = append(failures, fmt.Errorf("%s has no result: %w", c.relative(dirs[i]), err))
		}
	}
	_, err = fmt.Fprintf(out, "%d survived, %d were killed, and %d timed out\n",
		c.total[survived]+c.total[untouched], c.total[killed], c.total[timedOut])
	return errors.Join(err, errors.Join(failures...))
}

// selectFiles leaves out the packages that only help tests, unless a path names their file, and
// with a base the files that have not changed.
func (c *campaign) selectFiles(paths []string) (files []string, err error) {
	for _, path := range paths {
		pattern := "./" + filepath.ToSlash(filepath.Clean(path))
		namesFile := strings.HasSuffix(path, ".go")
		if namesFile {
			pattern = "file=" + path
		}
		loaded, err := packages.Load(&packages.Config{Mode: packages.NeedFiles | packages.NeedImports}, pattern)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(loaded, func(p *packages.Package) bool { return len(p.GoFiles) > 0 }) {
			return nil, fmt.Errorf("%s has no Go code; name a directory, a tree such as importer/..., or a Go file", path)
		}
		for _, p := range loaded {
			for _, file := range p.GoFiles {
				isNamed := !namesFile || file == filepath.Join(c.root, path)
				isChanged := c.changes == nil || c.changes.files[c.relative(file)]
				if isNamed && isChanged && (namesFile || p.Imports["testing"] == nil) {
					files = append(files, file)
				}
			}
		}
	}
	return files, nil
}

func (c *campaign) relative(path string) string {
	return filepath.ToSlash(strings.TrimPrefix(path, c.root+string(filepath.Separator)))
}

func (c *campaign) mutatePackage(ctx context.Context, dir string, files []string) error {
	scratch, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	overlay := filepath.Join(scratch, "overlay.json")
	mutants, err := c.writeOverlay(dir, files, overlay)
	if err != nil || len(mutants) == 0 {
		return err
	}
	log.Printf("compiling %d mutants, and running the tests without them", len(mutants))
	others := slices.DeleteFunc(slices.Clone(c.also), func(other string) bool { return other == dir })
	s, err := buildSuite(ctx, append(others, dir), overlay, scratch)
	if err != nil {
		return err
	}
	fates, err := tryAll(ctx, s, mutants)
	if err != nil {
		return err
	}
	return c.report(mutants, fates)
}

// writeOverlay writes the selected files of a package with their mutants, and beside them the file for the compiler's flag -overlay.
func (c *campaign) writeOverlay(dir string, files []string, overlay string) ([]mutant, error) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadSyntax}, dir)
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(loaded) > 0 {
		return nil, errors.New("the package does not compile")
	}
	p := &planter{files: loaded[0].Fset, info: loaded[0].TypesInfo}
	replacements := map[string]string{}
	for _, syntax := range loaded[0].Syntax {
		name := p.files.File(syntax.Pos()).Name()
		if !slices.Contains(files, name) {
			continue
		}
		source, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		selected := func(int) bool { return true }
		if c.changes != nil {
			selected = c.changes.newLines(source)
		}
		if mutated := p.plant(syntax, source, selected); mutated != nil {
			replacements[name] = filepath.Join(filepath.Dir(overlay), filepath.Base(name))
			if err := os.WriteFile(replacements[name], mutated, 0o644); err != nil {
				return nil, err
			}
		}
	}
	if len(p.mutants) > planted.MutantsMax {
		return nil, fmt.Errorf("the package has more than %d mutants; name some of its files", planted.MutantsMax)
	}
	text, err := json.Marshal(map[string]map[string]string{"Replace": replacements})
	return p.mutants, cmp.Or(err, os.WriteFile(overlay, text, 0o644))
}

// tryAll returns the fate of each mutant, and shows its progress.
func tryAll(ctx context.Context, s *suite, mutants []mutant) ([]fate, error) {
	const progressEvery = 15 * time.Second
	progress := time.NewTicker(progressEvery)
	defer progress.Stop()
	fates := make([]fate, len(mutants))
	var tried atomic.Int64
	workers := newWorkers()
	for i, m := range mutants {
		workers.Go(func() (err error) {
			fates[i], err = s.try(ctx, m)
			tried.Add(1)
			select {
			case <-progress.C:
				log.Printf("%d of %d mutants tried", tried.Load(), len(mutants))
			default:
			}
			return err
		})
	}
	return fates, workers.Wait()
}

// remarks end the line of a mutant that no failing test has killed.
var remarks = map[fate]string{survived: "survived", untouched: "survived, and changes no value in any test", timedOut: "timed out"}

func (c *campaign) report(mutants []mutant, fates []fate) error {
	var lines strings.Builder
	for i, m := range mutants {
		c.total[fates[i]]++
		if fates[i] != killed {
			fmt.Fprintf(&lines, "%s:%d:%d: %s: %s\n", c.relative(m.place.Filename), m.place.Line, m.place.Column, m.change, remarks[fates[i]])
		}
	}
	_, err := io.WriteString(c.out, lines.String())
	return err
}
