package cli

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

type forgottenRow struct {
	Topic     string `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32  `json:"partition" head:"PARTITION" doc:"number of the partition"`
	Committed *int64 `json:"committed" head:"COMMITTED" doc:"the deleted offset; null for a partition that a share group has not read"`
}

type forgottenOffsets struct {
	Group      string         `json:"group" doc:"name of the group"`
	Dry        bool           `json:"dryRun" doc:"whether nothing was deleted"`
	Partitions []forgottenRow `json:"partitions" doc:"the partitions whose offsets are deleted"`
}

func (v forgottenOffsets) Text(t *show.Text) {
	if v.Dry {
		t.Line("dry run; this would be deleted:")
	}
	t.Table(v.Partitions, "it has no committed offsets there")
}

func (a *App) groupDeleteOffsetsCommand() *cobra.Command {
	var topics []string
	var chosen []ops.ChosenTopic
	var dry bool
	cmd := &cobra.Command{
		Use: "delete-offsets GROUP --topic TOPIC", Short: "Delete a group's committed offsets for a topic", Args: exactly("GROUP"),
		ValidArgsFunction: first(a.completeGroups),
		Long: `Delete a group's committed offsets for topics that it no longer subscribes to. If it
reads them again, auto.offset.reset decides where it starts.`,
		Example: "  brokerctl group delete-offsets billing --topic orders:0,2 --dry-run\n  brokerctl group delete-offsets billing --topic orders --confirm billing",
		RunE: a.prepared(func([]string) (err error) {
			if len(topics) == 0 {
				return problem.Input("name a topic with --topic")
			}
			chosen, err = ops.ChosenTopics(topics)
			return err
		}, func(s *session, args []string) error {
			lag, err := s.GroupLag(args[0])
			if err != nil {
				return err
			}
			shared := lag.ProtocolType == survey.TypeShare
			if i := slices.IndexFunc(chosen, func(c ops.ChosenTopic) bool { return c.Partitions != nil }); shared && i >= 0 {
				return problem.Input("group %q is a share group, whose offsets can only be deleted for whole topics; write --topic %s", lag.Group, chosen[i].Name)
			}
			view := forgottenOffsets{Group: lag.Group, Dry: dry, Partitions: []forgottenRow{}}
			var partitions []kadm.GroupMemberLag
			for _, p := range lag.Lag.Sorted() {
				if !slices.ContainsFunc(chosen, func(c ops.ChosenTopic) bool { return c.Has(p.Topic, p.Partition) }) {
					continue
				}
				row := forgottenRow{Topic: p.Topic, Partition: p.Partition}
				if at, ok := lag.Committed(p.Topic, p.Partition); ok {
					row.Committed = &at
				} else if !shared {
					continue
				}
				view.Partitions = append(view.Partitions, row)
				partitions = append(partitions, p)
			}
			for _, topic := range chosen {
				if _, isRead := lag.Lag[topic.Name]; isRead {
					continue
				}
				if _, err := s.LookupTopics([]string{topic.Name}); err != nil {
					return err
				}
			}
			if err := s.DeleteOffsets(lag, partitions, dry); err != nil {
				return err
			}
			return s.show(view)
		}),
	}
	cmd.Flags().StringArrayVar(&topics, "topic", nil, "this `topic[:partitions]`, such as orders or orders:0,2-4; may be repeated")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "show what would be deleted without deleting it")
	addConfirmFlag(cmd)
	completeFlag(cmd, "topic", a.completeTopics)
	return cmd
}
