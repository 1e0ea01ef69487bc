package cli

import (
	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

type deletedRow struct {
	Topic     string `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32  `json:"partition" head:"PARTITION" doc:"number of the partition"`
	Before    int64  `json:"startBefore" head:"START BEFORE" doc:"log start offset before the deletion"`
	After     int64  `json:"start" head:"START" doc:"log start offset now"`
	Deleted   int64  `json:"deleted" head:"DELETED" doc:"difference of the two"`
}

type deletedRecords struct {
	Dry        bool         `json:"dryRun" doc:"whether nothing was deleted"`
	Partitions []deletedRow `json:"partitions" doc:"the partitions from which records were deleted"`
}

func (v deletedRecords) Text(t *show.Text) {
	if v.Dry {
		t.Line("dry run; this would be deleted:")
	}
	t.Table(v.Partitions, "there is nothing before that offset")
}

func (a *App) topicDeleteRecordsCommand() *cobra.Command {
	var before, partitions string
	var wanted []int32
	var target ops.Position
	var dry bool
	cmd := &cobra.Command{
		Use: "delete-records TOPIC --before OFFSET", Short: "Delete the records before an offset or a time",
		Args: exactly("TOPIC"), ValidArgsFunction: first(a.completeTopics),
		Example: "  brokerctl topic delete-records orders --before @-36h --dry-run\n  brokerctl topic delete-records orders --before end --partitions 0,2 --confirm orders",
		RunE: a.prepared(func([]string) (err error) {
			if before == "" {
				return problem.Input("give --before: an offset, end, -N from the end, or @time")
			}
			if wanted, err = ops.PartitionNumbers(partitions); err != nil {
				return err
			}
			target, err = ops.ParsePosition(before, a.Now())
			return err
		}, func(s *session, args []string) error {
			bounds, err := s.Bounds(args, wanted)
			if err != nil {
				return err
			}
			targets, err := s.Resolve(bounds, target)
			if err != nil {
				return err
			}
			responses, err := s.DeleteRecords(bounds, targets, dry)
			if err = s.partly("the partitions", err); err != nil {
				return err
			}
			view := deletedRecords{Dry: dry, Partitions: []deletedRow{}}
			for _, b := range bounds {
				switch r, isRequested := responses.Lookup(b.Topic, b.Partition); {
				case r.Err != nil:
					s.fail(ops.Refusal("delete records of "+b.String(), r.Err, ""))
				case isRequested:
					view.Partitions = append(view.Partitions, deletedRow{b.Topic, b.Partition, b.Start, r.LowWatermark, r.LowWatermark - b.Start})
				}
			}
			if len(view.Partitions) == 0 && len(s.failures) > 0 {
				return nil
			}
			return s.show(view)
		}),
	}
	cmd.Flags().StringVar(&before, "before", "", "`offset`: N, end, +N after the start, -N before the end, @time")
	cmd.Flags().StringVarP(&partitions, "partitions", "p", "", "only these `partitions`, such as 0,3,5-7")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "show what would be deleted without deleting it")
	addConfirmFlag(cmd)
	return cmd
}
