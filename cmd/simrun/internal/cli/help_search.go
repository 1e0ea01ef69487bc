package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios"
)

func (a *App) helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | WORDS]",
		Short: "Show a command's help, or search the help for some words",
		Run: func(cmd *cobra.Command, args []string) {
			found, rest, err := cmd.Root().Find(args)
			if err != nil || !found.HasParent() && len(rest) > 0 {
				a.print("%s", searchHelp(cmd.Root(), strings.Join(args, " ")))
				return
			}
			found.InitDefaultHelpFlag()
			found.InitDefaultVersionFlag()
			a.print("%s", helpText(found))
		},
	}
}

// searchHelp lists the topics that have the most words of a query, or else gives the overview.
func searchHelp(root *cobra.Command, query string) string {
	var lines []string
	most := 1
	for _, topic := range helpTopics(root) {
		matches := topic.count(strings.Fields(query))
		if matches > most {
			most = matches
			lines = nil
		}
		if matches == most {
			lines = append(lines, topic.line)
		}
	}
	if len(lines) == 0 {
		return fmt.Sprintf("No command, flag or built-in scenario mentions %q.\n\n%s", query, helpText(root))
	}
	return fmt.Sprintf("The best matches for %q:\n  %s\n", query, strings.Join(lines, "\n  "))
}

// helpTopic is a command, a flag or a built-in scenario. Its details are searched, but not shown.
type helpTopic struct{ line, details string }

func (t helpTopic) count(words []string) (matches int) {
	for _, word := range words {
		if strings.Contains(strings.ToLower(t.line+" "+t.details), strings.ToLower(word)) {
			matches++
		}
	}
	return matches
}

func helpTopics(root *cobra.Command) (topics []helpTopic) {
	for _, cmd := range root.Commands() {
		if cmd.Hidden {
			continue
		}
		topics = append(topics, helpTopic{line: cmd.CommandPath() + ": " + cmd.Short, details: cmd.Long + cmd.Example})
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if _, usage := pflag.UnquoteUsage(f); !f.Hidden {
				topics = append(topics, helpTopic{line: cmd.CommandPath() + " --" + f.Name + ": " + usage})
			}
		})
	}
	for _, name := range scenarios.Shipped() {
		text, _ := scenarios.ReadShipped(name) // the name is of an embedded file
		if s, err := spec.Load(text, name); err == nil {
			topics = append(topics, helpTopic{line: "simrun " + name + ": " + s.Description})
		}
	}
	return topics
}
