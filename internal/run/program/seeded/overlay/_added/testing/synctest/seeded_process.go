package synctest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A simulated process starts as this process did, whatever the tests have changed since.
var (
	seededEnvironment  = os.Environ()
	seededArguments    = slices.Clone(os.Args[1:])
	seededDirectory, _ = os.Getwd()
	seededTestName     = os.Getenv("SIMRUN_SIMULATED_TEST")
)

// seededFlags make a process run its test once, and leave the profiles and the timeout to its parent.
const seededFlags = "-test.v=test2json -test.count=1 -test.parallel=1 -test.timeout=0 -test.shuffle=off -test.cpu= -test.bench= " +
	"-test.testlogfile= -test.coverprofile= -test.cpuprofile= -test.memprofile= -test.blockprofile= -test.mutexprofile= -test.trace="

const (
	// seededLastWords is how long before go test's timeout a simulated process is made to print its goroutines.
	seededLastWords = time.Second
	// seededOutputBytesMax is how much is kept of the beginning of a process's output, and of its end.
	seededOutputBytesMax = 8 << 20
	// seededStatusOfTrouble is for a process that could not start, or that was stopped.
	seededStatusOfTrouble = -1
)

func (seededRuntime) Run(ctx context.Context, t testing.TB, seed uint64, environment []string) (log, lastWords string, status int) {
	output, status := seededRun(ctx, t.(*testing.T), seed, environment)
	parsed := seededParse(t.Name(), output)
	return parsed.log(), parsed.lastWords, status
}

// seededRun runs one test in a simulated process.
func seededRun(ctx context.Context, t *testing.T, seed uint64, environment []string) (output string, status int) {
	if deadline, hasDeadline := t.Deadline(); hasDeadline {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-seededLastWords))
		defer cancel()
	}
	temporary, err := os.MkdirTemp("", "simrun-test-") // processes with one seed would choose the same names for their files
	if err != nil {
		return "simrun test: " + err.Error(), seededStatusOfTrouble
	}
	defer os.RemoveAll(temporary)
	program, _ := os.Executable() // Run reports an empty path
	flags := len(seededArguments) - flag.NArg()
	own := append(strings.Fields(seededFlags), "-test.run="+seededPattern(t.Name())+seededSubtestsOf(t.Name()))
	cmd := exec.CommandContext(ctx, program, slices.Concat(seededArguments[:flags], own, seededArguments[flags:])...)
	cmd.Dir = seededDirectory
	cmd.Env = slices.Concat(seededEnvironment, environment, []string{
		fmt.Sprint("SIMRUN_SIMULATE=", seed), "SIMRUN_SIMULATED_TEST=" + t.Name(), "SIMRUN_MODULE=" + seededModule(),
		"GOMAXPROCS=1", "TMPDIR=" + temporary, "GOTMPDIR=" + temporary,
	})
	var printed seededOutput
	cmd.Stdout, cmd.Stderr = &printed, &printed
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) }
	cmd.WaitDelay = seededLastWords / 2
	err = cmd.Run()
	switch status = cmd.ProcessState.ExitCode(); {
	case status != 0 && ctx.Err() != nil:
		return printed.String() + "\nsimrun test: the -timeout of go test ended the simulated process.\n", seededStatusOfTrouble
	case status < 0:
		return printed.String() + "\nsimrun test: the simulated process failed: " + err.Error() + "\n", seededStatusOfTrouble
	}
	return printed.String(), status
}

// seededPattern matches one test.
func seededPattern(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}

// seededSubtestsOf returns the part of the user's -run that chooses among the subtests of a test.
func seededSubtestsOf(name string) string {
	levels := strings.Count(name, "/") + 1
	pattern := flag.Lookup("test.run").Value.String()
	parts := strings.SplitN(pattern, "/", levels+1)
	if len(parts) <= levels || strings.Contains(pattern, "|") { // with alternatives, all subtests run
		return ""
	}
	return "/" + parts[levels]
}

// seededModule returns the path of the module whose package is tested.
func seededModule() string {
	for dir := seededDirectory; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		text, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // most directories have none
		if match := regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`).FindSubmatch(text); match != nil {
			return string(match[1])
		}
	}
	return "command-line-arguments"
}

func (seededRuntime) Command(t testing.TB) string {
	dir, err := filepath.Rel(os.Getenv("SIMRUN_TEST_DIRECTORY"), seededDirectory)
	if err != nil {
		dir = seededDirectory
	} else if !strings.HasPrefix(dir, ".") {
		dir = "./" + dir
	}
	quote := func(word string) string {
		if regexp.MustCompile(`^[\w./-]+$`).MatchString(word) {
			return word
		}
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	return os.Getenv("SIMRUN_TEST_COMMAND") + " " + quote(dir) + " -run " + quote(seededPattern(t.Name())) + os.Getenv("SIMRUN_TEST_FLAGS")
}

// seededOutput keeps the beginning and the end of a process's output.
type seededOutput struct {
	head, tail []byte
	hasGap     bool
}

func (o *seededOutput) Write(p []byte) (int, error) {
	if len(o.head) < seededOutputBytesMax {
		o.head = append(o.head, p...)
		return len(p), nil
	}
	o.tail = append(o.tail, p...)
	if len(o.tail) > 2*seededOutputBytesMax {
		o.tail = slices.Delete(o.tail, 0, seededOutputBytesMax)
		o.hasGap = true
	}
	return len(p), nil
}

func (o *seededOutput) String() string {
	if o.hasGap {
		return string(o.head) + "\n(simrun has left out the middle of this long output.)\n" + string(o.tail)
	}
	return string(o.head) + string(o.tail)
}
