package cli

import (
	"bytes"
	"io"
	"strings"
	"testing"
)

// slowOperator types one line, but lets something happen first.
type slowOperator struct {
	meanwhile func()
	line      io.Reader
}

func (o *slowOperator) Read(p []byte) (int, error) {
	if o.meanwhile != nil {
		o.meanwhile()
		o.meanwhile = nil
	}
	return o.line.Read(p)
}

// runAll runs commands, separated by semicolons, in a second program. Each must succeed.
func runAll(t *testing.T, like *App, lines string) {
	for line := range strings.SplitSeq(lines, ";") {
		var output bytes.Buffer
		app := &App{Stdout: &output, Stderr: &output, Now: like.Now, Env: like.Env, ConfigDir: like.ConfigDir}
		if status := app.Main(t.Context(), strings.Fields(line)); status != 0 {
			t.Errorf("%s: status %d: %s", line, status, &output)
		}
	}
}

// Goal: a name that is typed at a prompt confirms no larger loss than the prompt has shown.
// Method: the cluster changes during the prompt. The operator types the name only once, so a second prompt ends the command.
func TestStalePrompt(t *testing.T) {
	const (
		write    = "produce orders a b c d e f g h"
		commit   = "group reset-offsets billing --topic orders --to-earliest"
		recreate = "topic delete orders --confirm orders; topic create orders -p 1 -r 1"
		shift    = "group reset-offsets billing --shift-by 1 --confirm billing"
		both     = write + ";" + commit
	)
	for name, c := range map[string]struct{ before, command, typed, meanwhile, refusal string }{
		"first record":  {"topic list", "topic delete orders", "orders", "produce orders a", "grown from 0 to 1 record"},
		"new group":     {write, "topic delete orders", "orders", commit, `also concerns group "billing"`},
		"new partition": {"topic list", "topic delete orders", "orders", "topic add-partitions orders -n 1", "concerns partition orders/1"},
		"one more":      {write, "topic delete orders", "orders", "produce orders a", ""},
		"other topic":   {write, "topic delete-records orders --before end", "orders", recreate, "another topic of this name"},
		"later records": {write, "topic delete-records orders --before end", "orders", write, ""},
		"retention":     {write, "topic retention orders 1B", "orders", write, "grown from 8 to 16 records"},
		"partitions":    {write, "topic add-partitions orders -n 1", "orders", commit, "auto.offset.reset=latest"},
		"group":         {both, "group delete billing", "billing", write, "grown from 8 to 16 records"},
		"offsets":       {both, "group delete-offsets billing --topic orders", "billing", write, "grown from 8 to 16 records"},
		"reset":         {both, "group reset-offsets billing --to-latest", "billing", write, ""},
		"moved group":   {both, "group reset-offsets billing --to-latest", "billing", shift, "has moved"},
	} {
		t.Run(name, func(t *testing.T) {
			app, _, output := newApp(t)
			runAll(t, app, c.before)
			app.Terminal = true
			app.Stdin = &slowOperator{func() { runAll(t, app, c.meanwhile) }, strings.NewReader(c.typed + "\n")}
			status := app.Main(t.Context(), strings.Fields(c.command))
			if (status == 0) != (c.refusal == "") || !strings.Contains(output.String(), c.refusal) {
				t.Errorf("status %d, want the refusal %q in:\n%s", status, c.refusal, output)
			}
		})
	}
}
