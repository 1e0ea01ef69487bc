package cli

import (
	"context"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// addConfirmFlag marks a command that can lose data.
func addConfirmFlag(cmd *cobra.Command) {
	cmd.Flags().StringArray("confirm", nil, "accept a loss of data by repeating the `name` of what is changed, once for each")
}

// confirmation returns how a command asks its operator. It prints the losses. The operator accepts each loss by
// repeating a name, after --confirm or at a terminal. A dry run needs no confirmation.
func (a *App) confirmation(cmd *cobra.Command, brokers []string) ops.Confirm {
	confirmed, _ := cmd.Flags().GetStringArray("confirm") // a command without the flag has confirmed nothing
	dry, _ := cmd.Flags().GetBool("dry-run")
	consents := map[string]ops.Consent{} // by the action; a refusal ends the command, so the operator has accepted each one
	return func(losses []ops.Loss) error {
		var missing []string
		for _, loss := range losses {
			if consents[loss.Action].Covers(loss) {
				continue
			}
			consent, changes := consents[loss.Action].Renew(loss)
			consents[loss.Action] = consent
			a.note("%s can lose data:", loss.Action)
			for _, effect := range loss.Effects {
				a.note("  %s", effect)
			}
			for _, change := range changes {
				a.note("  %s", change)
			}
			if !slices.Contains(confirmed, loss.Name) {
				missing = lists.AppendNew(missing, loss.Name)
			}
		}
		switch {
		case dry || len(missing) == 0:
			return nil
		case len(confirmed) > 0:
			return problem.Input("--confirm says %q, so nothing was changed; to accept the loss, add %s",
				strings.Join(confirmed, ","), confirmFlags(missing))
		case !a.Terminal:
			return problem.Input("nothing was changed; to accept the loss, add %s", confirmFlags(missing))
		}
		for _, name := range missing {
			a.note("This cannot be undone. To go ahead on the cluster at %s, type %s:", brokers[0], name)
			if err := a.awaitName(cmd.Context(), name); err != nil {
				return err
			}
		}
		return ops.ErrCheckAgain
	}
}

func confirmFlags(names []string) string {
	flags := make([]string, len(names))
	for i, name := range names {
		flags[i] = "--confirm " + textlayout.ShellWord(name)
	}
	return strings.Join(flags, " ")
}

// awaitName returns an error unless the next line of stdin is the name.
func (a *App) awaitName(ctx context.Context, name string) error {
	typed := make(chan string, 1)
	go func() { typed <- readLine(a.Stdin) }()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case line := <-typed:
		if line != strings.TrimSpace(name) {
			return problem.Input("%q was not typed, so nothing was changed", name)
		}
		return nil
	}
}

// readLine reads without a buffer, because the next line belongs to the next question, or is a record to produce.
func readLine(in io.Reader) string {
	var line []byte
	next := make([]byte, 1)
	for len(line) < readerBuffer {
		if _, err := io.ReadFull(in, next); err != nil || next[0] == '\n' {
			break
		}
		line = append(line, next[0])
	}
	return strings.TrimSpace(string(line))
}
