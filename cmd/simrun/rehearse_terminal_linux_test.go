package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// openTerminal returns the two ends of a pseudo-terminal.
func openTerminal(t *testing.T) (person, program *os.File) {
	t.Helper()
	person, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { _ = person.Close() })
	number, err := unix.IoctlGetInt(int(person.Fd()), unix.TIOCGPTN)
	if err != nil || unix.IoctlSetPointerInt(int(person.Fd()), unix.TIOCSPTLCK, 0) != nil {
		t.Fatal("unlock the terminal: ", err)
	}
	if program, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		t.Fatal(err)
	}
	return person, program
}

// reaction is what the person does once the screen shows a text.
type reaction struct{ shown, typed, command string }

// atTerminal rehearses killOne without commands, and returns the screen.
func (s *staging) atTerminal(reactions ...reaction) (screen string) {
	s.t.Helper()
	person, program := openTerminal(s.t)
	scenario := s.write("scenario.yaml", killOne+"\nexpect: { during_fault: { produce_latency: p50<1h } }")
	cmd := exec.CommandContext(s.t.Context(), binary, scenario, "--against", "kafka://"+s.address,
		"--journal-dir", filepath.Join(s.dir, "journals"))
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = program, program, program, append(os.Environ(), "TERM=xterm", "NO_COLOR=1")
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	_ = program.Close()
	defer func() { _ = cmd.Wait() }()
	for piece := make([]byte, 4096); ; {
		n, err := person.Read(piece)
		if screen += string(piece[:n]); err != nil {
			return screen
		}
		if len(reactions) > 0 && strings.Contains(screen, reactions[0].shown) {
			_, _ = person.WriteString(reactions[0].typed)
			if out, err := exec.Command("sh", "-c", `cd "$0/node-1"; `+reactions[0].command, s.dir).CombinedOutput(); err != nil {
				s.t.Error(err, string(out))
			}
			reactions = reactions[1:]
		}
	}
}

// Goal: simrun asks before it changes anything, and the person at the terminal injects a fault that has no command.
func TestRehearsalByHand(t *testing.T) {
	s := startDevCluster(t)
	agree := reaction{shown: "type yes:", typed: "yes\n"}
	for want, reactions := range map[string][]reaction{
		"nothing was changed": {{shown: "type yes:", typed: "\n"}},
		"INCONCLUSIVE:":       {agree},
		"kill broker-1 is over": {
			agree, {"at once kill node 1", "\n", `touch hold; kill -KILL "$(cat pid)"`}, {"Now start node 1", "", "rm hold"},
		},
	} {
		screen := s.atTerminal(reactions...)
		if !strings.Contains(screen, want) || len(reactions) == 3 && strings.Contains(screen, "no effect") {
			t.Errorf("want %q:\n%s", want, screen)
		}
		s.expectHealed(outcome{stdout: screen})
	}
}
