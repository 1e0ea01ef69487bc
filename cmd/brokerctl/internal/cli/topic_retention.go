package cli

import (
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/spf13/cobra"
)

// changeLifetime applies a change and prints how long the topic now keeps its records.
func (s *session) changeLifetime(topic string, before, after ops.Lifetime, dry bool) error {
	if err := s.SetLifetime(topic, before, after, dry); err != nil {
		return err
	}
	return s.showResults(dry, []topicResult{{topic, after.String()}}, nil)
}

func (a *App) topicCompactionCommand() *cobra.Command {
	var retention string
	var dry bool
	cmd := &cobra.Command{
		Use: "compaction TOPIC enable|disable", Short: "Turn log compaction on or off",
		Args: exactly("TOPIC", "enable|disable"), ValidArgsFunction: inOrder(a.completeTopics, words("enable", "disable")),
		Long: `Turn log compaction, which keeps the last record of each key, on or off. Deletion by
age and size is unchanged; brokerctl topic retention TOPIC disable turns that off.
Disabling compaction on a topic that is only compacted needs --retention, because the
brokers' default retention would otherwise delete old records.`,
		Example: "  brokerctl topic compaction state enable --confirm state\n  brokerctl topic compaction state disable --retention 10d",
		RunE: a.prepared(func(args []string) error {
			_, err := ops.Lifetime{}.WithCompaction(args[0], args[1], retention)
			return err
		}, func(s *session, args []string) error {
			before, err := s.LifetimeOf(args[0])
			if err != nil {
				return err
			}
			after, err := before.WithCompaction(args[0], args[1], retention)
			if err != nil {
				return err
			}
			return s.changeLifetime(args[0], before, after, dry)
		}),
	}
	cmd.Flags().StringVar(&retention, "retention", "", "from now on delete records after a `duration` such as 36h or 10d, or disable")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "validate the request without changing anything")
	addConfirmFlag(cmd)
	return cmd
}

func (a *App) topicRetentionCommand() *cobra.Command {
	var dry bool
	cmd := &cobra.Command{
		Use: "retention TOPIC DURATION|SIZE|disable", Short: "Delete records by age or size, or never",
		Args: exactly("TOPIC", "DURATION|SIZE|disable"), ValidArgsFunction: inOrder(a.completeTopics, words("36h", "7d", "1GiB", ops.WordDisable)),
		Long: `Delete records after a time such as 36h or 10d, or the oldest records when a partition
exceeds a size such as 1GiB. disable turns off both. Compaction is unchanged.`,
		Example: "  brokerctl topic retention orders 36h --dry-run\n  brokerctl topic retention orders 1GiB --confirm orders\n" +
			"  brokerctl topic retention state disable",
		RunE: a.prepared(func(args []string) error {
			_, err := ops.Lifetime{}.WithRetention(args[1])
			return err
		}, func(s *session, args []string) error {
			before, err := s.LifetimeOf(args[0])
			if err != nil {
				return err
			}
			after, err := before.WithRetention(args[1])
			if err != nil {
				return err
			}
			return s.changeLifetime(args[0], before, after, dry)
		}),
	}
	cmd.Flags().BoolVar(&dry, "dry-run", false, "validate the request without changing anything")
	addConfirmFlag(cmd)
	return cmd
}
