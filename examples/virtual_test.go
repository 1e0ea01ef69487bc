//go:build linux && amd64

package examples

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// inVirtualTime runs simrun exec, checks its status and a phrase of its output, and returns its trace hash.
func inVirtualTime(t *testing.T, simrun, dir string, arguments []string, status int, says string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), simrun, slices.Concat([]string{"exec", "--time", "virtual", "--out", t.TempDir()}, arguments)...)
	cmd.Dir = dir
	output, _ := cmd.CombinedOutput() // the status is the verdict
	if cmd.ProcessState.ExitCode() != status || !strings.Contains(strings.Join(strings.Fields(string(output)), " "), says) {
		t.Errorf("%s, want status %d and %q:\n%s", cmd.ProcessState, status, says, output)
	}
	return traceHash.FindString(string(output))
}

// Goal: in virtual time a bug is found and its fix passes. A seed repeats the run in another process, and another seed does not.
func TestVirtualTimeRepeats(t *testing.T) {
	t.Parallel()
	const dir, says = "commit-before-processing", "commits before processing"
	simrun, program := buildSimrun(t), goProgram(t, dir)[0]
	hashOf := func(seed string) string {
		return inVirtualTime(t, simrun, dir, []string{"--seed", seed, "scenario.yaml", "--", program}, 1, says)
	}
	if first, again, other := hashOf("1"), hashOf("1"), hashOf("2"); first == "" || first != again || first == other {
		t.Errorf("seed 1 gave %q and %q, and seed 2 gave %q", first, again, other)
	}
	inVirtualTime(t, simrun, dir, []string{"scenario.yaml", "--", program, "--fixed"}, 0, "PASS")
}

// Goal: the drills decide in virtual time, also when a kill takes no time.
func TestVirtualDrills(t *testing.T) {
	t.Parallel()
	const dir = "unacknowledged-writer"
	simrun := buildSimrun(t)
	command := slices.Concat(strings.Fields(invoices+" --drill held-writes,output-leader --"), goProgram(t, dir))
	inVirtualTime(t, simrun, dir, command, 1, "With acks=0")
	inVirtualTime(t, simrun, dir, append(command, "--fixed"), 0, "PASS")
}

// Goal: random cases find a bug that the chosen drill misses. The shrunk case repeats from its file, and passes with the fix.
func TestVirtualSearch(t *testing.T) {
	t.Parallel()
	const dir = "unacknowledged-writer"
	simrun, program, out := buildSimrun(t), goProgram(t, dir)[0], t.TempDir()
	search := slices.Concat(strings.Fields(invoices+" --drill no-fault --cases 20"), []string{"--out", out, "--", program})
	found := inVirtualTime(t, simrun, dir, search, 1, "A second run repeated every byte")
	files, _ := filepath.Glob(filepath.Join(out, "*.yaml")) // the pattern is well-formed
	if len(files) != 1 {
		t.Fatalf("saved cases: %q", files)
	}
	replay := append(strings.Fields(invoices), "--case", files[0], "--", program)
	if replayed := inVirtualTime(t, simrun, dir, replay, 1, "With acks=0"); found == "" || replayed != found {
		t.Errorf("the search had %q, and the replay %q", found, replayed)
	}
	inVirtualTime(t, simrun, dir, append(replay, "--fixed"), 0, "PASS")
	fixed := slices.Concat(strings.Fields(invoices+" --drill no-fault --cases 6 --shard 2/2 --"), []string{program, "--fixed"})
	inVirtualTime(t, simrun, dir, fixed, 0, "PASS 3 cases passed")
}

// Goal: one connection to a server carries more bytes, in each direction, than its buffers hold.
func TestVirtualLargeTransfer(t *testing.T) {
	t.Parallel()
	const dir = "unacknowledged-writer"
	echo := goProgram(t, "testdata/echo")[0]
	flags := []string{"--drill", "no-fault", "--with", "echo=" + echo, "--setup", echo + " client", "--"}
	inVirtualTime(t, buildSimrun(t), dir, slices.Concat(strings.Fields(invoices), flags, goProgram(t, dir), []string{"--fixed"}), 0, "PASS")
}

// Goal: what only real time can do is refused with the way out.
func TestVirtualTimeRefuses(t *testing.T) {
	t.Parallel()
	simrun := buildSimrun(t)
	for flags, says := range map[string]string{
		"--dependency db=localhost:1":        "let simrun start that server",
		"--brokerd brokerd":                  "leave out --time virtual",
		"--set program.tls=true --time real": "work only in virtual time",
		"--with db=true":                     "the server db exited by itself",
		"--cases 5 --time real":              "work only in virtual time",
		"--shard 1/2":                        "--shard divides the cases",
		"--case missing.yaml":                "read the case",
		"--with db":                          "--with takes NAME=COMMAND",
		"--with db=true --time real":         "work only in virtual time",
		"--with db=true --time moving":       "--time takes virtual or real",
	} {
		inVirtualTime(t, simrun, ".", strings.Fields(orders+" "+flags+" -- true"), 2, says)
	}
}

// Goal: without --time, what virtual time cannot do runs in real time, and the first line says why.
func TestVirtualTimeFallsBack(t *testing.T) {
	t.Parallel()
	const dir = "commit-before-processing"
	simrun, program := buildSimrun(t), goProgram(t, dir)[0]
	cmd := exec.CommandContext(t.Context(), simrun, "exec", "--out", t.TempDir(), "scenario.yaml",
		"--set", "program.dependencies=[{name: db, address: 'localhost:1'}]", "--", program, "--fixed")
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if first, _, _ := strings.Cut(string(output), "\n"); err != nil || !strings.Contains(first, "running in real time") {
		t.Errorf("%v:\n%s", err, output)
	}
}

// Goal: under plain go test, a main package is searched, its failure is saved and replayed, and no result comes from go test's cache.
func TestVirtualGoTest(t *testing.T) {
	t.Parallel()
	m := &userModule{t: t, dir: "testdata/whole-program"}
	t.Cleanup(func() { must(t, os.RemoveAll("testdata/whole-program/testdata")) })
	output := m.expect("go test -run Buggy", 1, "no result in invoices", "With acks=0", "to 1", "A second run repeated every byte")
	m.expect(m.find(`Replay +(.*)`, output), 1, "the saved case fails", traceHash.FindString(output))
	m.expect("SIMRUN_TEST_CASES=3 go test -v -run Secured", 0, "3 cases passed")
	m.expect("go test -run Unsecured", 1, "The fields TLS, User and Password")
	m.dir = "command-test"
	for range 2 {
		if output := m.expect("SIMRUN_TEST_CASES=3 go test -v .", 0, "3 cases passed"); strings.Contains(output, "(cached)") {
			t.Error(output)
		}
	}
}

// Goal: real servers start empty in each run, take faults, and repeat.
func TestVirtualServers(t *testing.T) {
	if *inTime != "virtual" {
		t.Skip("needs PostgreSQL and Redis: run make virtual-examples")
	}
	simrun, program := buildSimrun(t), pythonProgram(t, "")

	redis := append([]string{"scenario.yaml", "--"}, program...)
	lose := func() string {
		return inVirtualTime(t, simrun, "kafka-to-redis", redis, 1, "The server store was killed at 10 s")
	}
	if first, again := lose(), lose(); first == "" || first != again {
		t.Errorf("one seed gave %q and %q", first, again)
	}
	t.Setenv("APPEND_ONLY", "yes")
	inVirtualTime(t, simrun, "kafka-to-redis", redis, 0, "PASS")

	t.Setenv("DATABASE_URL", "postgres://shop@localhost/postgres")
	postgres := append([]string{
		"--from", "orders", "--with", "db=./postgres.sh", "--results-from", `psql "$DATABASE_URL" -c "select id from invoices"`,
		"--drill", "dependency-refuse", "--",
	}, program...)
	inVirtualTime(t, simrun, "kafka-to-postgres", postgres, 1, "The dependency db refused connections")
	inVirtualTime(t, simrun, "kafka-to-postgres", append(postgres, "--fixed"), 0, "PASS")

	t.Setenv("PYTHON", *python)
	m := &userModule{t: t, dir: "testdata/whole-program"}
	m.expect("SIMRUN_TEST_CASES=4 go test -v -run WithRedis", 0, "4 cases passed")
}
