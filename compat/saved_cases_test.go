package compat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// faultKinds has each kind of fault that a saved case can have.
var faultKinds = strings.Fields("kill pause restart scale isolate broker request_error dependency")

// The cases that a release's simrun test has saved still load and run, with all their faults and their drawn values.
// The case that has found a bug finds that bug again.
func TestSavedCases(t *testing.T) {
	eachReleaseSince(t, sixthRelease, func(t *testing.T, r release) {
		if r.recording() {
			recordCases(t, r)
		}
		service := newService(t, current)
		check(t, os.CopyFS(service.cases(), os.DirFS(r.unpack(t, "cases"))))

		out, status := run(t, service.test("-run", "TestBuggy", "--cases", "1"))
		if status != 1 || !strings.Contains(out, "the saved case fails") || !strings.Contains(out, "no result in invoices") {
			t.Errorf("TestBuggy: exit status %d\n%s", status, out)
		}
		sound, err := filepath.Glob(filepath.Join(service.cases(), "TestSound", "*.yaml"))
		check(t, err)
		if len(sound) == 0 {
			t.Fatal("TestSound has no saved case")
		}
		for _, file := range sound {
			service.requireReplay(file)
		}
	})
}

// service is a module with the tests of testdata/service.
type service struct {
	t           *testing.T
	dir, simrun string
}

// newService makes the module depend on the source of a build, with the requirements of that source's examples.
func newService(t *testing.T, program func(*testing.T, string) string) service {
	s := service{t: t, dir: t.TempDir(), simrun: program(t, "simrun")}
	root, err := filepath.Abs(program(t, sourceTree))
	check(t, err)
	check(t, os.CopyFS(s.dir, os.DirFS("testdata/service")))
	for _, name := range []string{"go.mod", "go.sum"} {
		writeFile(t, filepath.Join(s.dir, name), []byte(readFiles(t, filepath.Join(root, "examples"), name)))
	}
	succeed(t, exec.CommandContext(t.Context(), "go", "mod", "edit", "-C", s.dir, "-replace", module+"="+root))
	return s
}

func (s service) cases() string { return filepath.Join(s.dir, "testdata", "cases") }

// test keeps the tester's home directory, which has Go's caches.
func (s service) test(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), s.simrun, append([]string{"test", ".", "-count=1", "-vet=off"}, args...)...)
	cmd.Dir = s.dir
	return cmd
}

func (s service) requireReplay(file string) {
	saved := readFiles(s.t, filepath.Dir(file), filepath.Base(file))
	out := succeed(s.t, s.test("-v", "-run", "TestSound", "--case", file))
	injected := findAll(`simrun +fault: `, out)
	batch := findNames("the batch is ", `batch: (\d+)`, saved)[0]
	if len(injected) != len(kindsOfFaults(saved)) || !strings.Contains(out, batch+"\n") {
		s.t.Errorf("the replay of\n%s\nhas other faults or another batch:\n%s", saved, out)
	}
}

// kindsOfFaults returns the kind of each fault in the text of some cases.
func kindsOfFaults(cases string) []string { return findNames("", `^ *- (?:\{ )?fault: (\w+)`, cases) }

// recordCases saves drawn cases of TestSound until they have every kind of fault.
func recordCases(t *testing.T, r release) {
	const seedsMax = 50
	s := newService(t, released)
	if out, status := run(t, s.test("-run", "TestBuggy")); status != 1 {
		t.Fatalf("TestBuggy: exit status %d\n%s", status, out)
	}
	kept := t.TempDir()
	check(t, os.CopyFS(kept, os.DirFS(s.cases())))
	lacking := slices.Clone(faultKinds)
	for seed := 1; len(lacking) > 0; seed++ {
		if seed > seedsMax {
			t.Fatalf("no case has a fault of the kinds %q", lacking)
		}
		s.saveDrawnCase(seed)
		kinds := kindsOfFaults(readFiles(t, s.cases(), "TestSound/*.yaml"))
		isDrawn := func(kind string) bool { return slices.Contains(kinds, kind) }
		if slices.ContainsFunc(lacking, isDrawn) {
			check(t, os.CopyFS(kept, os.DirFS(s.cases())))
			lacking = slices.DeleteFunc(lacking, isDrawn)
		}
	}
	r.pack(t, "cases", kept)
}

// saveDrawnCase leaves the first case of a seed as the module's only saved case.
func (s service) saveDrawnCase(seed int) {
	check(s.t, os.RemoveAll(s.cases()))
	marker := filepath.Join(s.dir, "fail-once")
	writeFile(s.t, marker, nil)
	cmd := s.test("-run", "TestSound", "--cases", "1", "--seed", fmt.Sprint(seed))
	cmd.Env = append(cmd.Environ(), "FAIL_ONCE="+marker)
	if out, _ := run(s.t, cmd); !strings.Contains(out, "this case is to be saved") {
		s.t.Fatalf("seed %d has failed for another reason:\n%s", seed, out)
	}
}
