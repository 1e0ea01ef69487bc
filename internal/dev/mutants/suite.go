package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/windtunnel/windtunnel/internal/dev/mutants/planted"
)

// suite is the quick tests that run against the mutants of one package.
type suite struct {
	scratch string
	// tests has the fastest test first.
	tests []*test
}

// testBinary has the tests of the package in dir, compiled with the mutants.
type testBinary struct{ path, dir string }

type test struct {
	binary testBinary
	name   string
	took   time.Duration
	// touched has the mutants that change a value in this test. The test cannot notice any other mutant.
	touched map[int]bool
}

// fate is what became of a mutant.
type fate int

const (
	untouched fate = iota // it changes no value in any test
	survived
	killed
	timedOut
)

// buildSuite compiles the tests of the packages in some directories, and runs each test once without a mutant.
func buildSuite(ctx context.Context, dirs []string, overlay, scratch string) (*suite, error) {
	s := &suite{scratch: scratch}
	for i, dir := range dirs {
		binary := testBinary{path: filepath.Join(scratch, fmt.Sprint(i, ".test")), dir: dir}
		if err := s.addTests(ctx, binary, overlay); err != nil {
			return nil, err
		}
	}
	workers := newWorkers()
	for _, t := range s.tests {
		workers.Go(func() error { return s.profile(ctx, t) })
	}
	err := workers.Wait()
	slices.SortFunc(s.tests, func(a, b *test) int { return cmp.Compare(a.took, b.took) })
	return s, err
}

func (s *suite) addTests(ctx context.Context, binary testBinary, overlay string) error {
	build := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-ldflags=-s", "-overlay", overlay, "-o", binary.path, binary.dir)
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("compile the mutants: %w\n%s", err, out)
	}
	if _, err := os.Stat(binary.path); errors.Is(err, os.ErrNotExist) {
		return nil // the package has no tests
	}
	list, err := s.command(ctx, binary, "-test.list=^(Test|Example|Fuzz)").Output()
	if err != nil {
		return fmt.Errorf("list the tests: %w", err)
	}
	for name := range strings.FieldsSeq(string(list)) {
		s.tests = append(s.tests, &test{binary: binary, name: name, touched: map[int]bool{}})
	}
	return nil
}

func newWorkers() *errgroup.Group {
	workers := new(errgroup.Group)
	workers.SetLimit(runtime.GOMAXPROCS(0))
	return workers
}

// command fixes the seed of the property tests, so that each run touches the same mutants. They must not store a mutant's failure.
func (s *suite) command(ctx context.Context, binary testBinary, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, binary.path, args...)
	cmd.Dir = binary.dir
	cmd.Env = append(os.Environ(), "LONG_TESTS=0", "TMPDIR="+s.scratch, "RAPID_SEED=1", "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s")
	return cmd
}

func (s *suite) profile(ctx context.Context, t *test) error {
	logPath := t.binary.path + "." + t.name + ".log"
	if err := os.WriteFile(logPath, nil, 0o644); err != nil {
		return err
	}
	cmd := s.command(ctx, t.binary, "-test.run=^"+t.name+"$", "-test.timeout=10m")
	cmd.Env = append(cmd.Env, planted.LogVariable+"="+logPath)
	began := time.Now()
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s fails without a mutant: %w\n%s", t.name, err, out)
	}
	t.took = time.Since(began)
	numbers, err := os.ReadFile(logPath)
	for word := range strings.FieldsSeq(string(numbers)) {
		number, _ := strconv.Atoi(word) // the package planted writes only numbers
		t.touched[number] = true
	}
	return err
}

// try runs the tests that can notice a mutant, until one of them fails.
func (s *suite) try(ctx context.Context, m mutant) (fate, error) {
	result := untouched
	for _, t := range s.tests {
		if !t.touched[m.number] {
			continue
		}
		var err error
		if result, err = s.runWith(ctx, m, t); result != survived || err != nil {
			return result, err
		}
	}
	return result, nil
}

func (s *suite) runWith(ctx context.Context, m mutant, t *test) (fate, error) {
	const slowdownMax, grace = 4, 5 * time.Second
	bounded, cancel := context.WithTimeout(ctx, slowdownMax*t.took+grace)
	defer cancel()
	cmd := s.command(bounded, t.binary, "-test.run=^"+t.name+"$", "-test.failfast")
	cmd.Env = append(cmd.Env, fmt.Sprint(planted.ActiveVariable, "=", m.number))
	err := cmd.Run()
	_, failed := errors.AsType[*exec.ExitError](err)
	switch {
	case !failed || ctx.Err() != nil:
		return survived, cmp.Or(ctx.Err(), err)
	case bounded.Err() != nil:
		return timedOut, nil
	}
	return killed, nil
}
