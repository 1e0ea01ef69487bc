//go:build linux && amd64

package lockstep

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// The tests start this binary as their program. The variable names the function that it runs.
const programVariable = "LOCKSTEP_TEST_PROGRAM"

var programs = map[string]func(){}

// program registers a function that a test runs as a guest.
func program(name string, run func()) string {
	programs[name] = run
	return name
}

func TestMain(m *testing.M) {
	if run := programs[os.Getenv(programVariable)]; run != nil {
		runtime.LockOSThread()
		run()
		os.Exit(0)
	}
	os.Exit(m.Run())
}

var (
	epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	probe = sync.OnceValue(Probe)
)

func needMachine(t *testing.T) {
	t.Helper()
	if forbidden := new(Forbidden); errors.As(probe(), &forbidden) {
		t.Skip(forbidden)
	} else if probe() != nil {
		t.Fatal(probe())
	}
}

func self(name string) Command {
	path, _ := os.Executable()
	return Command{Name: "guest", Args: []string{path}, Env: []string{programVariable + "=" + name, "PATH=/usr/bin:/bin"}}
}

// outcome is what a run in the machine has left.
type outcome struct {
	Output string
	Digest uint64
	Took   time.Duration
}

func runInMachine(config Config, c Command) (o outcome, err error) {
	var output bytes.Buffer
	c.Output, c.Errors, config.Epoch = &output, &output, epoch
	err = Run(config, func(m *Machine) error {
		g, err := m.Start(c)
		if err != nil {
			return err
		}
		err = m.RunUntil(time.Hour, nil, func() bool { return g.Exited() != nil })
		if status := g.Exited(); err == nil && (status == nil || *status != 0) {
			err = fmt.Errorf("the program has not exited with 0 after %s", m.Now())
		}
		g.Kill()
		o.Digest, o.Took = m.Digest(), m.Now()
		return err
	})
	o.Output = output.String()
	return o, err
}

// repeatable runs a program twice with one seed, and fails the test unless both runs are the same in every call and every byte.
func repeatable(t *testing.T, c Command) outcome {
	t.Helper()
	needMachine(t)
	var runs [2]outcome
	for i := range runs {
		var err error
		if runs[i], err = runInMachine(Config{Seed: 1}, c); err != nil {
			t.Fatalf("%v\n%s", err, runs[i].Output)
		}
	}
	if diff := cmp.Diff(runs[0], runs[1]); diff != "" {
		t.Errorf("two runs differ:\n%s", diff)
	}
	return runs[0]
}

// likeTheKernel also compares what the program prints in the machine with what it prints on the real kernel.
func likeTheKernel(t *testing.T, name string) {
	t.Helper()
	c := self(name)
	got := repeatable(t, c).Output
	direct := exec.Command(c.Args[0])
	direct.Env = append(c.Env, "GODEBUG=asyncpreemptoff=1") // on a busy machine the signal of a preemption would interrupt a call
	want, err := direct.CombinedOutput()
	if err != nil || len(want) == 0 {
		t.Fatalf("on the real kernel: %v\n%s", err, want)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("(-kernel +machine):\n%s", diff)
	}
}

// short is the time for which the programs wait.
const short = 20 * time.Millisecond

// timed prints what a call has returned, and whether it has waited. A busy machine can only make a wait longer.
func timed(name string, call func() string) {
	began := time.Now()
	result := call()
	fmt.Println(name, result, time.Since(began) >= short)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(err error) { must(0, err) }
