package bench

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/reports"
)

// BenchmarkAgainstRelease runs a scenario with the release and with this tree, exactly and with --fast. Each has
// its own shipped scenarios.
func BenchmarkAgainstRelease(b *testing.B) {
	if *release == "" {
		b.Skip("run make bench B=release")
	}
	exact, fast := []string{"exact"}, []string{"fast"}
	for _, c := range []struct {
		name, file string
		modes      []string
	}{
		{"production-10s", scenarioFile(b, production("10s", "")), exact},
		{"zone-failure", "zone-failure", slices.Concat(exact, fast)},
		{"production-1m", scenarioFile(b, production("60s", productionOutage)), fast},
		{"billion", "billion", exact},
		{"billion-zone-outage", "billion-zone-outage", exact},
	} {
		b.Run(c.name, func(b *testing.B) {
			for _, mode := range c.modes {
				b.Run(mode, func(b *testing.B) {
					args := []string{c.file, fmt.Sprint("--fast=", mode == "fast")}
					today := buildSimrun(b)
					for b.Loop() {
						now := reportBeside(b, today, filepath.Join(*release, "simrun"), args)
						reportEstimate(b, c.file, mode == "fast", now.CPUSeconds)
					}
				})
			}
		})
	}
}

// reportBeside runs the release and today's program, and returns today's result. A virtual machine's speed drifts by more than the
// two differ, so they take short turns. Each has the whole machine during its turn.
func reportBeside(b *testing.B, today, released string, args []string) *reports.Result {
	old, current := newTakingTurns(b, released, args), newTakingTurns(b, today, args)
	for old.result == nil || current.result == nil {
		old.turn(b)
		current.turn(b)
	}
	before, now := old.result, current.result
	b.ReportMetric(current.clock.Seconds()/old.clock.Seconds(), "clock/release")
	reportCost(b, now)
	b.ReportMetric(float64(now.Events)/1e6, "Mevents")
	b.ReportMetric(now.CPUSeconds/before.CPUSeconds, "cpu/release")
	b.ReportMetric(float64(now.PeakRSSBytes)/float64(before.PeakRSSBytes), "peak/release")
	return now
}

const turnLength = 500 * time.Millisecond

// takingTurns is a run of simrun that is stopped between its turns.
type takingTurns struct {
	cmd    *exec.Cmd
	output bytes.Buffer
	ended  chan error
	clock  time.Duration   // of its turns
	result *reports.Result // nil until it has ended
}

func newTakingTurns(b *testing.B, program string, args []string) *takingTurns {
	t := &takingTurns{cmd: exec.CommandContext(b.Context(), program, slices.Concat(args, []string{"--format", "json", "--quiet"})...)}
	t.cmd.Stdout, t.cmd.Stderr = &t.output, os.Stderr
	return t
}

func (t *takingTurns) turn(b *testing.B) {
	if t.result != nil {
		return
	}
	start := time.Now()
	if t.ended != nil {
		_ = t.cmd.Process.Signal(syscall.SIGCONT) // it may have ended just now
	} else {
		if err := t.cmd.Start(); err != nil {
			b.Fatal(err)
		}
		t.ended = make(chan error, 1)
		go func() { t.ended <- t.cmd.Wait() }()
	}
	select {
	case err := <-t.ended:
		t.result = passedResult(b, t.output.Bytes(), err)
	case <-time.After(turnLength):
		_ = t.cmd.Process.Signal(syscall.SIGSTOP) // the same
	}
	t.clock += time.Since(start)
}
