package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// completeFlag registers the completion of a flag's value, if the command has that flag.
func completeFlag(cmd *cobra.Command, name string, complete cobra.CompletionFunc) {
	_ = cmd.RegisterFlagCompletionFunc(name, complete) // fails only without the flag, or if it has a completion
}

func completeFormat(cmd *cobra.Command) {
	completeFlag(cmd, "format", cobra.FixedCompletions([]string{"text", "json"}, cobra.ShellCompDirectiveNoFileComp))
}

func completeDirectories(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return nil, cobra.ShellCompDirectiveFilterDirs
}

// completeSettingPath offers the paths that the scenario on the command line sets.
func completeSettingPath(_ *cobra.Command, args []string, prefix string) (paths []string, directive cobra.ShellCompDirective) {
	directive = cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	if len(args) == 0 {
		return nil, directive
	}
	src, err := readSource(args[0], nil)
	if err != nil {
		return nil, directive
	}
	s, err := spec.Load(src.text, src.name)
	if err != nil {
		return nil, directive
	}
	for _, setting := range s.Settings() {
		if strings.HasPrefix(setting.Path, prefix) {
			paths = append(paths, setting.Path+"=")
		}
	}
	return paths, directive
}
