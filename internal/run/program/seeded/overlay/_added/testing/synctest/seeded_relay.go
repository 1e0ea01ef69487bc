package synctest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// With -test.v=test2json, package testing marks its own lines with seededFrame, and indents what a test logs.
const (
	seededFrame     = "\x16"
	seededIndent    = "    "
	seededBeginning = seededFrame + "=== SIMULATE "
)

// seededTest is what a simulated process has printed about a test.
type seededTest struct {
	name      string
	result    string // PASS, FAIL or SKIP; empty if the test has not ended
	lines     []string
	subtests  []*seededTest
	lastWords string // of a process that has crashed or was stopped
}

// seededParse leaves out what the test printed before it needed the simulation, because the parent process has printed that too.
func seededParse(name, output string) *seededTest {
	root := &seededTest{name: name}
	output, root.lastWords = seededCutLastWords(output)
	_, simulated, hasBegun := strings.Cut(output, seededBeginning+name+"\n")
	if !hasBegun && root.lastWords == "" {
		root.lastWords = "simrun test: in the simulated process, this test ended before it started its cluster or its bubble:\n" +
			strings.ReplaceAll(output, seededFrame, "")
	}
	marks := strings.NewReplacer(seededFrame, "\n"+seededFrame, "\n"+seededFrame, "\n"+seededFrame, "\x0e", "", "\x0f", "", "\x1b\x1b", "\x1b")
	current := root
	for line := range strings.Lines(strings.TrimPrefix(marks.Replace("\n"+simulated), "\n")) {
		frame, isFrame := strings.CutPrefix(line, seededFrame)
		words := strings.Fields(frame) // such as "--- PASS: NAME (0.1s)" or "=== RUN NAME"
		switch {
		case root.result != "":
		case !isFrame:
			current.lines = append(current.lines, line)
		case len(words) < 3:
		case words[1] == "RUN":
			parent := root.find(words[2])
			current = &seededTest{name: words[2]}
			parent.subtests = append(parent.subtests, current)
		case words[0] == "---" && root.find(words[2]).name == words[2]:
			root.find(words[2]).result = strings.TrimSuffix(words[1], ":")
		default:
			current = root.find(words[2])
		}
	}
	return root
}

// seededCutLastWords separates the report of a crash from the output before it. A process that has printed its summary did not crash.
func seededCutLastWords(output string) (before, lastWords string) {
	hasSummary := strings.Contains(output, seededFrame+"PASS\n") || strings.Contains(output, seededFrame+"FAIL\n")
	if hasSummary {
		return output, ""
	}
	at := regexp.MustCompile(`(?m)^(panic: |fatal error: |simrun test: |SIGQUIT: )`).FindStringIndex(output)
	if at == nil {
		const tailBytes = 2000
		tail := strings.ReplaceAll(output[max(0, len(output)-tailBytes):], seededFrame, "")
		return output, "simrun test: the simulated process exited in the middle of the test. Its last output was:\n" + tail
	}
	return strings.TrimRight(output[:at[0]], "\n") + "\n", output[at[0]:]
}

// find returns the test with a name, or else the closest test above it.
func (s *seededTest) find(name string) *seededTest {
	for _, subtest := range slices.Backward(s.subtests) {
		if strings.HasPrefix(name+"/", subtest.name+"/") {
			return subtest.find(name)
		}
	}
	return s
}

// relay makes a test of this process print and end as the simulated test did.
func (s *seededTest) relay(t *testing.T) {
	for _, line := range s.lines {
		if logged, isLogged := strings.CutPrefix(line, seededIndent); isLogged {
			fmt.Fprint(t.Output(), logged)
		} else {
			fmt.Print(line)
		}
	}
	for _, subtest := range s.subtests {
		t.Run(strings.TrimPrefix(subtest.name, s.name+"/"), subtest.relay)
	}
	fmt.Fprint(t.Output(), s.lastWords)
	if s.result == "SKIP" {
		testing.SeededSkip(t)
	} else if s.result != "PASS" {
		t.Fail()
	}
}

// log returns what the test and its subtests have printed.
func (s *seededTest) log() string {
	var text strings.Builder
	for _, line := range s.lines {
		text.WriteString(strings.TrimPrefix(line, seededIndent))
	}
	for _, subtest := range s.subtests {
		text.WriteString(subtest.log())
	}
	return text.String()
}
