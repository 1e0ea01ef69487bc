package cli

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// createFlags describe the topics to create.
type createFlags struct {
	partitions  int32
	replicas    int16
	config      []string
	retention   string
	compaction  bool
	ifNotExists bool
	dry         bool
}

func (f *createFlags) addTo(cmd *cobra.Command) {
	set := cmd.Flags()
	set.SortFlags = false
	set.Int32VarP(&f.partitions, "partitions", "p", -1, "`number` of partitions; -1 is the brokers' num.partitions")
	set.Int16VarP(&f.replicas, "replication-factor", "r", -1, "`number` of replicas; -1 is the brokers' default.replication.factor")
	set.StringVar(&f.retention, "retention", "", "delete records after a `duration` such as 36h or 10d, or disable")
	set.BoolVar(&f.compaction, "compaction", false, "keep the last record of each key; without --retention, forever")
	set.StringArrayVarP(&f.config, "config", "c", nil, "`key=value` of a topic property; may be repeated")
	set.BoolVar(&f.ifNotExists, "if-not-exists", false, "succeed if the topic already exists")
	set.BoolVar(&f.dry, "dry-run", false, "validate the request without changing anything")
	addConfirmFlag(cmd)
}

// properties joins the flags to Kafka's properties.
func (f *createFlags) properties() (map[string]*string, error) {
	pairs, err := keyValues("--config", f.config)
	if err != nil {
		return nil, err
	}
	return ops.NewTopicConfig(pairs, f.retention, f.compaction)
}

func (a *App) topicCreateCommand() *cobra.Command {
	var f createFlags
	var properties map[string]*string
	cmd := &cobra.Command{
		Use: "create TOPIC...", Short: "Create topics", Args: atLeastOne("TOPIC"), ValidArgsFunction: words(),
		Example: "  brokerctl topic create orders --partitions 6 --replication-factor 3 --retention 10d\n  brokerctl topic create state --compaction -c min.insync.replicas=2",
		RunE: a.prepared(func([]string) (err error) {
			if f.partitions == 0 || f.partitions < -1 || f.replicas == 0 || f.replicas < -1 {
				return problem.Input("--partitions %d and --replication-factor %d: write numbers from 1, or -1 for the brokers' default", f.partitions, f.replicas)
			}
			properties, err = f.properties()
			return err
		}, func(s *session, args []string) error {
			if err := s.ConfirmCreation(args...); err != nil {
				return err
			}
			create := s.admin.CreateTopics
			if f.dry {
				create = s.admin.ValidateCreateTopics
			}
			responses, err := create(s.ctx, f.partitions, f.replicas, properties, args...)
			if err != nil {
				return err
			}
			var results []topicResult
			for _, name := range slices.Sorted(maps.Keys(responses)) { // kadm would sort them by their random ids
				r := responses[name]
				switch {
				case r.Err == nil && r.NumPartitions > 0:
					results = append(results, topicResult{r.Topic, fmt.Sprintf("created with %s and %s",
						plural.Of(r.NumPartitions, "partition"), plural.Of(int32(r.ReplicationFactor), "replica"))})
				case r.Err == nil:
					results = append(results, topicResult{r.Topic, "created"})
				case f.ifNotExists && errors.Is(r.Err, kerr.TopicAlreadyExists):
					results = append(results, topicResult{r.Topic, "exists already"})
				default:
					s.fail(s.TopicProblem("create topic", r.Topic, r.Err, r.ErrMessage))
				}
			}
			return s.showResults(f.dry, results, nil)
		}),
	}
	f.addTo(cmd)
	return cmd
}

func (a *App) topicDeleteCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "delete TOPIC...", Short: "Delete topics and all their records", Args: atLeastOne("TOPIC"), ValidArgsFunction: a.completeTopics,
		Example: "  brokerctl topic delete orders --confirm orders",
		RunE: a.connected(func(s *session, args []string) error {
			responses, err := s.DeleteTopics(args...)
			if err != nil {
				return err
			}
			var results []topicResult
			for _, name := range slices.Sorted(maps.Keys(responses)) { // kadm would sort them by their random ids
				r := responses[name]
				if r.Err == nil {
					results = append(results, topicResult{r.Topic, "deleted"})
				} else {
					s.fail(s.TopicProblem("delete topic", r.Topic, r.Err, r.ErrMessage))
				}
			}
			return s.showResults(false, results, nil)
		}),
	}
	addConfirmFlag(cmd)
	return cmd
}

func (a *App) topicAddPartitionsCommand() *cobra.Command {
	var add, total int
	var dry bool
	cmd := &cobra.Command{
		Use: "add-partitions TOPIC...", Short: "Add partitions to topics", Args: atLeastOne("TOPIC"), ValidArgsFunction: a.completeTopics,
		Long: "Add partitions to topics. This cannot be undone, and afterwards a key may map to a\n" +
			"different partition than its earlier records. A topic with records or groups needs a\nconfirmation.",
		Example: "  brokerctl topic add-partitions orders --num 2\n  brokerctl topic add-partitions orders --total 12 --confirm orders",
		RunE: a.prepared(func([]string) error {
			if (add > 0) == (total > 0) {
				return problem.Input("give either --num, the partitions to add, or --total, the partitions to reach")
			}
			return nil
		}, func(s *session, args []string) error {
			topics, err := s.LookupTopics(args)
			if err != nil {
				return err
			}
			var results []topicResult
			var growths []ops.Growth
			for _, topic := range topics {
				have := len(topic.Partitions)
				want := max(total, 0)
				if add > 0 {
					want = have + add
				}
				if want <= have {
					return problem.Input("topic %q already has %d partitions, and partitions cannot be removed", topic.Topic, have)
				}
				growths = append(growths, ops.Growth{Topic: topic.Topic, Total: want})
				results = append(results, topicResult{topic.Topic, fmt.Sprintf("%d partitions, %d before", want, have)})
			}
			changed, err := s.AddPartitions(growths, dry)
			return s.showResults(dry, results[:changed], err)
		}),
	}
	cmd.Flags().IntVarP(&add, "num", "n", 0, "`number` of partitions to add")
	cmd.Flags().IntVar(&total, "total", 0, "`number` of partitions to reach")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "validate the request without changing anything")
	addConfirmFlag(cmd)
	return cmd
}

func (a *App) topicAlterConfigCommand() *cobra.Command {
	var f configChange
	var changes []kadm.AlterConfig
	cmd := &cobra.Command{
		Use: "alter-config TOPIC...", Short: "Set and unset properties of topics", Args: atLeastOne("TOPIC"), ValidArgsFunction: a.completeTopics,
		Example: "  brokerctl topic alter-config orders --set retention.ms=86400000 --delete max.message.bytes --confirm orders",
		RunE: a.prepared(func([]string) (err error) {
			changes, err = f.changes()
			return err
		}, func(s *session, args []string) error {
			if _, err := s.LookupTopics(args); err != nil {
				return err
			}
			if err := f.exist(s, args[0]); err != nil {
				return err
			}
			var resources []ops.Resource
			for _, topic := range slices.Compact(slices.Sorted(slices.Values(args))) {
				resources = append(resources, ops.TopicResource(topic))
			}
			changed, err := s.Alter(resources, changes, f.dry)
			var results []topicResult
			for _, r := range changed {
				results = append(results, topicResult{r.Name, describeChanges(changes)})
			}
			return s.showResults(f.dry, results, err)
		}),
	}
	f.addTo(cmd)
	return cmd
}
