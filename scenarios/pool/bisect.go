package pool

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/sim"
)

// divergence is where two runs part.
type divergence struct {
	summary string // one sentence
	text    string // for people: the last common lines, and the first different ones
}

// bisect finds where two runs part. Their checkpoints give the interval; then
// both run once more up to its end, with a full trace of it.
func (v *verifier) bisect(j *Job, first, second []sim.Checkpoint) divergence {
	same, differ, ok := sim.FirstDifference(first, second)
	again := *j
	from := time.Duration(same.Time) - spec.WarmUp // the trace has the report's clock
	where := fmt.Sprintf("after event %d (%v)", same.Events, from)
	if ok {
		again.StopAtEvent = differ.Events
		where = fmt.Sprintf("between event %d (%v) and event %d (%v)",
			same.Events, from, differ.Events, time.Duration(differ.Time)-spec.WarmUp)
	}
	found, err := v.compareTraces(&again, from)
	switch {
	case err != nil:
		return divergence{summary: fmt.Sprintf("the first difference is %s; tracing it failed: %v", where, err)}
	case found == nil:
		return divergence{summary: "the first difference is " + where + "; when both runs were repeated, " +
			"no line of their traces differed"}
	}
	var text strings.Builder
	fmt.Fprintf(&text, "\nFirst difference: %s\n", where)
	for _, line := range found.before {
		fmt.Fprintf(&text, "    both            %s\n", line)
	}
	for i, line := range found.lines {
		fmt.Fprintf(&text, "    GOMAXPROCS=%-4d %s\n", v.threads[i], line)
	}
	return divergence{
		summary: fmt.Sprintf("the first difference is %s: %q against %q", where, found.lines[0], found.lines[1]),
		text:    strings.TrimRight(text.String(), "\n"),
	}
}

// parting is the first line in which two traces differ.
type parting struct {
	before []string // the last lines that they share
	lines  [2]string
}

// sharedLinesMax is how many common lines are shown before the first difference.
const sharedLinesMax = 5

// compareTraces runs a job in two processes at the same time and reads their
// traces side by side, so that neither has to be stored. nil is no difference.
func (v *verifier) compareTraces(j *Job, from time.Duration) (*parting, error) {
	first, err := startTrace(j, v.threads[0], from)
	if err != nil {
		return nil, err
	}
	second, err := startTrace(j, v.threads[1], from)
	if err != nil {
		return nil, errors.Join(err, first.Close())
	}
	found, err := v.firstParting([2]*trace{first, second})
	ended := cmp.Or(first.Close(), second.Close())
	if found != nil { // the processes were dismissed in the middle of their traces
		return found, nil
	}
	return nil, cmp.Or(err, ended)
}

const traceEnded = "(the run ended)"

func (v *verifier) firstParting(traces [2]*trace) (*parting, error) {
	var before []string
	for {
		var lines [2]string
		ended := 0
		for i, trace := range traces {
			line, err := trace.ReadString('\n')
			switch {
			case v.pool.stopped():
				return nil, errors.New("interrupted")
			case errors.Is(err, io.EOF) && line == "":
				line = traceEnded
				ended++
			case err != nil && !errors.Is(err, io.EOF):
				return nil, err
			}
			lines[i] = strings.TrimSuffix(line, "\n")
		}
		switch {
		case ended == len(traces):
			return nil, nil
		case lines[0] != lines[1]:
			return &parting{before, lines}, nil
		}
		if len(before) == sharedLinesMax {
			before = append(before[:0], before[1:]...)
		}
		before = append(before, lines[0])
	}
}
