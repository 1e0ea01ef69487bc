package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// check reads the current directory, and its exit status tells a risk from an assumption and from bad input.
func TestCheckExitStatus(t *testing.T) {
	t.Chdir("../../../../advisor/internal/check/testdata/sound/compose")
	for _, c := range []struct {
		flags  string
		status int
		text   string
	}{
		{"", exitInconclusive, "with 2 questions"},
		{"--given acks=all --given replication.factor=3", exitInconclusive, "Docker host"},
		{"--given acks=all --given replication.factor=3 --given unread-files=harmless", exitPass, "PASS"},
		{"--risks-only", exitInconclusive, "--risks-only --init"},
		{"--given acks=1", exitFail, "Set acks=all."},
		{"--show noise-disk", exitPass, "fault: disk"},
		{"--show triple-load", exitInput, "the load is not known"},
		{"--given acks=2", exitInput, "acks takes all or 1 or 0"},
		{"--given zone=3", exitInput, "zones"},
		{"--drill crash", exitInput, "broker-crash"},
		{"--drill ./none.yaml", exitInput, "none.yaml"},
		{"--runs 0", exitInput, "--runs must be"},
		{"smoke .", exitInput, "smoke is a scenario"},
	} {
		var out bytes.Buffer
		app := App{Engine: runner.Run, Stdout: &out, Stderr: &out}
		status := app.Main(strings.Fields("check --drill connections-break --runs 1 " + c.flags))
		if status != c.status || !strings.Contains(out.String(), c.text) {
			t.Errorf("%s: status %d, want %d with %q\n%s", c.flags, status, c.status, c.text, &out)
		}
	}
}
