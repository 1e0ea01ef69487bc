package examples

import (
	"encoding/json"
	"flag"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var seededTests = flag.Bool("seeded", false, "run the tests of simrun test, whose first build takes some minutes")

// userModule is a copy of this module's Go tests, in which simrun test can save its cases.
type userModule struct {
	t           *testing.T
	dir, simrun string
}

// newUserModule always uses the same directory, because Go's build cache knows a package by its directory.
func newUserModule(t *testing.T) *userModule {
	if !*seededTests {
		t.Skip("needs -seeded; make test-seeded runs it")
	}
	dir, err := filepath.Abs("../bin/seeded-module")
	must(t, err)
	must(t, os.RemoveAll(dir))
	must(t, os.CopyFS(dir, os.DirFS("testdata/gotest")))
	must(t, os.CopyFS(filepath.Join(dir, "property-test"), os.DirFS("property-test")))
	must(t, os.RemoveAll(filepath.Join(dir, "property-test/testdata")))
	build(t, ".", "cp", "go.mod", "go.sum", dir)
	build(t, dir, "go", "mod", "edit", "-replace", "github.com/windtunnel/windtunnel=../..")
	return &userModule{t: t, dir: dir, simrun: buildSimrun(t)}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// run runs a shell command, and returns its output and its exit status.
func (m *userModule) run(command string) (output string, status int) {
	cmd := exec.CommandContext(m.t.Context(), "sh", "-c", command)
	cmd.Dir = m.dir
	cmd.Env = append(os.Environ(), "GOFLAGS=-vet=off", "PATH="+filepath.Dir(m.simrun)+string(os.PathListSeparator)+os.Getenv("PATH"))
	text, _ := cmd.CombinedOutput() // the status tells
	return string(text), cmd.ProcessState.ExitCode()
}

// expect checks a command's exit status, and that it prints some phrases, however they are wrapped.
func (m *userModule) expect(command string, wantStatus int, phrases ...string) string {
	m.t.Helper()
	output, status := m.run(command)
	words := strings.Join(strings.Fields(output), " ")
	missing := slices.DeleteFunc(phrases, func(phrase string) bool { return strings.Contains(words, phrase) })
	if status != wantStatus || len(missing) > 0 {
		m.t.Errorf("%s: status %d, want %d; missing %q in:\n%.10000s", command, status, wantStatus, missing, output)
	}
	return output
}

// find returns the first group of a pattern.
func (m *userModule) find(pattern, output string) string {
	m.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if match == nil {
		m.t.Fatalf("no %s in:\n%s", pattern, output)
	}
	return match[1]
}

// Goal: the example's bug is found, saved, replayed first and reported with the service's log, and its fix passes.
func TestSeededExample(t *testing.T) {
	m := newUserModule(t)
	output := m.expect("simrun test ./property-test -run Buggy --out out", 1, "no result in invoices", `key "order-`,
		"The group committed past the record all the same", "Faults, in seconds since the cluster started") // as in the manual
	m.expect(m.find(`Replay +(.*)`, output), 1, "no result in invoices", "cannot write an invoice")
	m.expect("simrun test ./property-test -run Buggy --seed 2", 1, "the saved case fails")
	m.expect("cat "+m.find(`Report +(.*)`, output), 0, `"kind":"log"`, "cannot write an invoice")
	m.expect("simrun test ./property-test -run TestBilling --seed 1 --cases 10 --shard 2/3", 0, "3 cases passed")
	m.expect("simrun test ./property-test -run TestBilling --seed 1 --for 1ns", 0, "1 case passed")
	m.expect("go tool simrun test ./property-test -run Buggy", 1, "Replay go tool simrun test")
	m.expect("go test -v ./property-test -run TestBilling", 0, "It leaves out kills", "--- SKIP")
}

// Goal: neither the output nor the report has a secret that the service logs, and the report replaces no file of a user.
// Method: the secret is a part of a line that the example logs.
func TestSeededReportIsSafe(t *testing.T) {
	m := newUserModule(t)
	const search = `API_TOKEN="write an invoice" simrun test ./property-test -run Buggy --out out`
	output := m.expect(search, 1, "no result in invoices")
	m.expect(`grep -rh "cannot HIDDEN" out && ! grep -r "write an invoice" out`, 0)
	if strings.Contains(output, "write an invoice") {
		t.Errorf("the output has the secret:\n%s", output)
	}
	log := filepath.Join(filepath.Dir(m.find(`Report +(.*)`, output)), "service.log")
	m.expect("echo mine >"+log+" && "+search, 1, "service.log, which Windtunnel did not write")
	m.expect("cat "+log, 0, "mine")
}

// Goal: the results and the lines of -json are those of go test, apart from times and the command that replays a failure.
func TestSeededOutput(t *testing.T) {
	m := newUserModule(t)
	type event struct{ Action, Test, Output string }
	events := func(command string) (list []event) {
		times := regexp.MustCompile(`\d+\.\d+s`)
		for line := range strings.Lines(times.ReplaceAllString(m.expect(command+" -json ./behavior -run TestSame 2>/dev/null", 1), "")) {
			var e event
			must(t, json.Unmarshal([]byte(line), &e))
			if !strings.Contains(e.Output, "Replay ") {
				list = append(list, e)
			}
		}
		return list
	}
	if diff := cmp.Diff(events("go test"), events("simrun test")); diff != "" {
		t.Error(diff)
	}
}

// Goal: what would end determinism, or stop the clock, is named. No connection leaves the process.
func TestSeededLimits(t *testing.T) {
	m := newUserModule(t)
	outside, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	t.Setenv("OUTSIDE_SERVER", outside.Addr().String())
	t.Setenv("SHARED_DIRECTORY", t.TempDir())
	for test, phrases := range map[string][]string{
		"OutsideServer": {"connects to " + outside.Addr().String(), "simrun exec"},
		"ChildProcess":  {"starts the child process", "simrun exec"},
		"Spin":          {"a goroutine spins", "behavior.TestSpin"},
		"BusyLoop":      {"spins in behavior.TestBusyLoop", "the timer has fired"},
		"SecondInput":   {"of refunds"},
		"OwnPorts":      {"inconclusive", "each instance has its own port"},
		"FileLock":      {"inconclusive", "each process gets the lock"},
		"Hang":          {"the test hangs", "chan receive in behavior.TestHang"},
		"Leak":          {"goroutines still wait"},
		"Exit":          {"exited in the middle of the test"},
		"Panic":         {"index out of range", "behavior.TestPanic"},
		"NoResults":     {"inconclusive", "nothing shows which records"},
		"NotRepeatable": {"did not repeat"},
		"OwnValue":      {"the limit is too high", "limit = 37 "},
	} {
		m.expect("simrun test ./behavior -run Test"+test, 1, phrases...)
	}
	m.expect("simrun test ./behavior -run TestDatagram", 0)
	m.expect("simrun test ./cgo", 1, "calls C code through cgo", "simrun exec")
	must(t, outside.SetDeadline(time.Now().Add(100*time.Millisecond)))
	if _, err := outside.Accept(); err == nil {
		t.Error("a simulated process has reached a real server")
	}
	must(t, outside.Close())
}

// Goal: the usual ways to write a service pass or get the true reason, and bugs that need a slow or a rare fault are found.
func TestSeededOrdinaryServices(t *testing.T) {
	m := newUserModule(t)
	command := func(test string) string { return "simrun test ./ordinary -run '^Test" + test + "$'" }
	for _, test := range []string{"GlobalRegistrations", "FlushBySize", "WatchedPartitions"} {
		m.expect(command(test)+" --cases 12", 0, "12 cases passed")
	}
	if output := m.expect(command("NoSignalHandler")+" --cases 12", 0); strings.Contains(output, "did not stop") {
		t.Error(output)
	}
	for test, phrases := range map[string][]string{
		"FlushBySizeAfterCommit":   {"committed not processed"},
		"OneClientForAll":          {"the package variable ordinary.onlyClient"},
		"Login":                    {"inconclusive", "tried to log in with SASL"},
		"Encryption":               {"inconclusive", "began a TLS handshake"},
		"SlowFlush":                {"no result in invoices", "refused it with"},
		"CountsInAPackageVariable": {"inconclusive", "ordinary.counts changed"},
		"OverwrittenResult":        {"overwrote or deleted it"},
		"IgnoredPartitions":        {"add_partitions", "WatchPartitionChanges"},
		"AbortedInput":             {"aborted_input", "records of aborted transactions"},
	} {
		m.expect(command(test), 1, phrases...)
	}
}

// Goal: a killed instance runs neither deferred functions nor timers, and neither log lines nor the garbage collector change a run.
func TestSeededInstances(t *testing.T) {
	m := newUserModule(t)
	const command = "simrun test ./behavior --case kill.yaml -run "
	m.expect(command+"Instances", 0, "3 starts, 2 deferred calls, 2 timers", "instance-2 was paused")
	hash := m.find(`(hash \w+)`, m.expect(command+"LogLines", 0))
	m.expect("LOGS=1 "+command+"LogLines", 0, hash, "got")
	m.expect(command+"LogLines -exec 'env GOGC=5'", 0, hash)
}

// Goal: each library repeats every byte without a dialer, and another seed gives another run.
func TestSeededLibraries(t *testing.T) {
	m := newUserModule(t)
	hashes := func(flags string) []string {
		return regexp.MustCompile(`hash \w+`).FindAllString(m.expect("simrun test -v ./libraries "+flags, 0), -1)
	}
	first, again, other := hashes("--seed 1"), hashes("--seed 1 -exec 'env GOGC=20'"), hashes("--seed 2")
	isOfFirst := func(hash string) bool { return slices.Contains(first, hash) }
	if len(first) != 3 || !slices.Equal(first, again) || slices.ContainsFunc(other, isOfFirst) {
		t.Errorf("one seed gave %q and %q, and another %q", first, again, other)
	}
}

// Goal: tests that were written for plain go test run unchanged, and a client that hangs there names simrun test.
func TestSeededPlainTests(t *testing.T) {
	m := newUserModule(t)
	m.expect("simrun test ./plain -run 'BubbleHang|FalseAlarm'", 0)
	m.expect("simrun test ./plain -run NeverCrashed -rapid.nofailfile -rapid.shrinktime 1s", 1, "before")
	m.expect("simrun test -v ./plain -run Resend", 0, "identical record")
	m.expect("go test ./plain -run BubbleHang -timeout 30s", 1, "Run it with simrun test")
}
