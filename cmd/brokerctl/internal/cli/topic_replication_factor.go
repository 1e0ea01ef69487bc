package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/placement"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

func (a *App) topicReplicationFactorCommand() *cobra.Command {
	var f executeFlags
	var factor int
	cmd := &cobra.Command{
		Use: "replication-factor TOPIC N", Short: "Change how many replicas a topic has", Args: exactly("TOPIC", "N"),
		ValidArgsFunction: inOrder(a.completeTopics, words("1", "2", "3")),
		Long: `Change how many replicas a topic has. New replicas go to the brokers with the fewest, in
racks that have none yet. Leaders do not move.`,
		Example: "  brokerctl topic replication-factor orders 3 --dry-run\n  brokerctl topic replication-factor orders 3 --wait 5m",
		RunE: a.prepared(func(args []string) (err error) {
			if factor, err = strconv.Atoi(args[1]); err != nil || factor < 1 {
				return problem.Input("%q is not a number of replicas", args[1])
			}
			return nil
		}, func(s *session, args []string) error {
			if _, err := s.LookupTopics(args[:1]); err != nil {
				return err
			}
			metadata, err := s.admin.Metadata(s.ctx)
			if err != nil {
				return err
			}
			brokers, err := targetBrokers(metadata, nil)
			if err != nil {
				return err
			}
			plan, err := planMoves(metadata.Topics, args[:1], brokers, func(int) int { return factor }, (*placement.Plan).Resize)
			if err != nil {
				return err
			}
			return s.execute(plan, &f)
		}),
	}
	f.addTo(cmd)
	return cmd
}
