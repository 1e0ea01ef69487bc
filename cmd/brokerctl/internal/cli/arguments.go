package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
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

// sortBy sorts by a name.
func sortBy[T any](rows []T, name func(T) string) {
	slices.SortFunc(rows, func(a, b T) int { return strings.Compare(name(a), name(b)) })
}
