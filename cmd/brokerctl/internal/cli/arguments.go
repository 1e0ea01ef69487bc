package cli

import (
	"bufio"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/problem"
	"github.com/spf13/cobra"
)

// exactly wants the named arguments, no more and no fewer.
func exactly(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == len(names) {
			return nil
		}
		return wantedArguments(cmd, args, strings.Join(names, " "))
	}
}

// atLeastOne wants one or more of what is named.
func atLeastOne(name string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return nil
		}
		return wantedArguments(cmd, args, name+"...")
	}
}

func wantedArguments(cmd *cobra.Command, args []string, wanted string) error {
	path := strings.TrimPrefix(cmd.CommandPath(), "brokerctl ")
	if wanted == "" {
		return problem.Input("%s takes no arguments, but got %q", path, args[0])
	}
	return problem.Input("%s needs %s, but %s given; see %s --help", path, wanted, wereGiven(len(args)), cmd.CommandPath())
}

func wereGiven(n int) string {
	switch n {
	case 0:
		return "none was"
	case 1:
		return "one was"
	}
	return fmt.Sprintf("%d were", n)
}

// keyValues reads words such as retention.ms=1000 in their order.
func keyValues(flag string, words []string) ([][2]string, error) {
	out := make([][2]string, 0, len(words))
	for _, word := range words {
		key, value, ok := strings.Cut(word, "=")
		if !ok || key == "" {
			return nil, problem.Input("%s %q: write key=value", flag, word)
		}
		out = append(out, [2]string{key, value})
	}
	return out, nil
}

// confirmation is the name that must be repeated before something is destroyed.
type confirmation struct{ names []string }

func (c *confirmation) addTo(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&c.names, "confirm", nil, "confirm by repeating the `name` of what is deleted, once for each")
}

// demand wants every name repeated, by the flag or, where somebody sits at a
// terminal, by typing it.
func (c *confirmation) demand(a *App, action string, names []string) error {
	for _, name := range names {
		if slices.Contains(c.names, name) {
			continue
		}
		if len(c.names) > 0 {
			return problem.Input("%s %q: --confirm says %q; it must repeat the name", action, name, strings.Join(c.names, ","))
		}
		if !a.Terminal {
			return problem.Input("%s %q cannot be undone; add --confirm %s", action, name, name)
		}
		a.note("%s %q cannot be undone. Type its name to continue:", action, name)
		line, err := bufio.NewReader(a.Stdin).ReadString('\n')
		if strings.TrimSpace(line) != name {
			return problem.Input("%s %q: not confirmed (%v); nothing was done", action, name, readOutcome(err))
		}
	}
	return nil
}

func readOutcome(err error) string {
	if err != nil {
		return "nothing was typed"
	}
	return "a different name was typed"
}

// sortBy sorts by a name.
func sortBy[T any](rows []T, name func(T) string) {
	slices.SortFunc(rows, func(a, b T) int { return strings.Compare(name(a), name(b)) })
}
