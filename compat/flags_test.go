package compat

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Every command of the release exists and parses all its flags, long and short.
// --help stops a command after parsing.
func TestFlags(t *testing.T) { withLastRelease(t, checkFlags) }

func checkFlags(t *testing.T, r release) {
	// It has a line for each command, with every flag set to a sample value, and then the variables that its help names.
	commandsFile := r.path("commands.txt")
	if r.recording() {
		var lines []string
		for _, program := range []string{"bench", "brokerctl", "brokerd", "simrun"} {
			lines = append(lines, recordCommand(t, []string{program})...)
		}
		writeFile(t, commandsFile, []byte(strings.Join(lines, "\n")+"\n"))
	}
	text, err := os.ReadFile(commandsFile)
	check(t, err)
	for line := range strings.Lines(string(text)) {
		words, variables, _ := strings.Cut(line, " # ")
		args := strings.Fields(words)
		path, _, _ := strings.Cut(strings.TrimSpace(words), " -")
		help, status := fullHelp(t, current(t, args[0]), args[1:])
		if status != 0 || !strings.Contains(help, path) || isHelpOfUnknownCommand(t, help, strings.Fields(path)) {
			t.Errorf("%s: exit status %d\n%s", words, status, help)
		}
		for _, variable := range strings.Fields(variables) {
			if !slices.Contains(variableName.FindAllString(help, -1), variable) {
				t.Errorf("%s --help does not name %s", path, variable)
			}
		}
	}
}

// fullHelp returns the help with every flag, and the exit status.
func fullHelp(t *testing.T, program string, args []string) (string, int) {
	help, status := run(t, command(t, program, append(slices.Clip(args), "--help")...))
	if status == 0 && strings.Contains(help, " --help-all ") {
		return run(t, command(t, program, append(slices.Clip(args), "--help-all")...))
	}
	return help, status
}

// isHelpOfUnknownCommand recognizes a subcommand that is gone: it prints its parent's help, with exit status 0.
func isHelpOfUnknownCommand(t *testing.T, help string, path []string) bool {
	if len(path) == 1 {
		return false
	}
	args := slices.Concat(path[1:len(path)-1], []string{"no-such-command", "--help"})
	unknown, _ := run(t, command(t, current(t, path[0]), args...))
	return help == unknown
}

var (
	flagLine     = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)( \S+)?`)
	commandList  = regexp.MustCompile(`(?m)^(?:Available Commands|Commands .*):\n((?:  .*\n)+)`)
	variableName = regexp.MustCompile(`\b(?:BROKERCTL|KAFKA|SIMRUN|WINDTUNNEL|CLUSTER)_\w+`)
	// samples are tried in turn until the release accepts one.
	samples = []string{
		"1", "1s", "json", "1MB", "a=b", "literal", "gzip", "all", "share", "SCRAM-SHA-512", "1:1", "2026-01-01T00:00:00Z",
		"1/2", "1GB", "kafka", "anything", "a=1,2", "1MB/s", "50%", "3xkafka.m5.large", "http://localhost:1",
	}
)

// recordCommand returns the lines of a command and of its subcommands.
func recordCommand(t *testing.T, path []string) []string {
	help := func(more ...string) (string, int) {
		return fullHelp(t, released(t, path[0]), slices.Concat(path[1:], more))
	}
	text, _ := help()
	_, flags, _ := strings.Cut(text, "\nFlags")
	words := slices.Clone(path)
	for _, match := range flagLine.FindAllStringSubmatch(flags, -1) {
		short, long, value := match[1], match[2], ""
		if long == "--help" || long == "--help-all" {
			continue
		}
		if match[3] != "" {
			i := slices.IndexFunc(samples, func(sample string) bool { _, status := help(long, sample); return status == 0 })
			if i < 0 {
				t.Fatalf("%s %s accepts none of %q; add a sample", path, long, samples)
			}
			value = " " + samples[i]
		}
		words = append(words, long+value)
		if short != "" {
			words = append(words, short+value)
		}
	}
	if variables := variableName.FindAllString(text, -1); variables != nil {
		slices.Sort(variables)
		words = append(append(words, "#"), slices.Compact(variables)...)
	}
	lines := []string{strings.Join(words, " ")}
	for _, list := range commandList.FindAllStringSubmatch(text, -1) {
		for line := range strings.Lines(list[1]) {
			if name := strings.Fields(line)[0]; name != "help" {
				lines = append(lines, recordCommand(t, append(slices.Clone(path), name))...)
			}
		}
	}
	return lines
}
