package cli

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/placement"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

func (a *App) reassignCommand() *cobra.Command {
	return group("reassign", "Move replicas between brokers",
		a.shows(a.reassignPlanCommand(), "reassign plan", reassignPlan{}),
		a.shows(a.reassignExecuteCommand(), "reassign execute", reassignPlan{}),
		a.shows(a.reassignStatusCommand(), "reassign status", reassignStatus{}),
		a.shows(a.reassignVerifyCommand(), "reassign verify", reassignVerdict{}),
		a.shows(a.reassignCancelCommand(), "reassign cancel", reassignStatus{}))
}

// move is where the replicas of one partition go.
type move struct {
	Topic     string   `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32    `json:"partition" head:"PARTITION" doc:"number of the partition"`
	Before    show.IDs `json:"before" head:"BEFORE" doc:"ids of its current replicas, the preferred leader first"`
	Replicas  show.IDs `json:"replicas" head:"AFTER" doc:"ids of its target replicas"`
}

// reassignPlan is also what kafka-reassign-partitions reads, with before as an
// addition that lets execute --back undo it.
type reassignPlan struct {
	Version    int    `json:"version" doc:"1, as kafka-reassign-partitions requires"`
	Partitions []move `json:"partitions" doc:"the partitions that move"`
	said       string // what text says above the moves
}

func (v reassignPlan) Text(t *show.Text) {
	if len(v.Partitions) > 0 && v.said != "" {
		t.Line("%s", v.said)
	}
	t.Table(v.Partitions, "nothing has to move")
}

func (a *App) reassignPlanCommand() *cobra.Command {
	var topics []string
	var brokers []int32
	var factor int
	cmd := &cobra.Command{
		Use: "plan [TOPIC...]", Short: "Plan how to spread replicas evenly over brokers and racks", ValidArgsFunction: a.completeTopics,
		Long: `Plan how to spread the replicas of the named topics, or of all topics, evenly over
brokers and racks with as few moves as possible. Nothing is changed. Both reassign
execute and kafka-reassign-partitions read the plan's JSON.`,
		Example: "  brokerctl reassign plan --to 1,2,3 --format json > plan.json\n  brokerctl reassign execute plan.json --wait 10m",
		RunE: a.prepared(func([]string) error {
			if factor < 0 {
				return problem.Input("--replication-factor %d: write a number from 1", factor)
			}
			return nil
		}, func(s *session, args []string) error {
			topics = args
			metadata, err := s.admin.Metadata(s.ctx)
			if err != nil {
				return err
			}
			targets, err := targetBrokers(metadata, brokers)
			if err != nil {
				return err
			}
			if _, err := s.LookupTopics(topics); err != nil {
				return err
			}
			plan, err := planMoves(metadata.Topics, topics, targets, func(before int) int {
				if factor > 0 {
					return factor
				}
				return before
			}, (*placement.Plan).Rebalance)
			if err != nil {
				return err
			}
			plan.said = "nothing was changed; --format json prints this as a plan for reassign execute:"
			return s.show(plan)
		}),
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().Int32SliceVar(&brokers, "to", nil, "`ids` of the brokers to spread over, such as 1,2,3; the default is all")
	cmd.Flags().Lookup("to").DefValue = "" // help would print "(default [])"
	cmd.Flags().IntVar(&factor, "replication-factor", 0, "`number` of replicas; the default is the current number")
	return cmd
}

// targetBrokers finds the brokers that may get replicas; none named means all.
func targetBrokers(metadata kadm.Metadata, wanted []int32) ([]placement.Broker, error) {
	var out []placement.Broker
	for _, b := range metadata.Brokers {
		if len(wanted) > 0 && !slices.Contains(wanted, b.NodeID) {
			continue
		}
		target := placement.Broker{ID: b.NodeID}
		if b.Rack != nil {
			target.Rack = *b.Rack
		}
		out = append(out, target)
	}
	for _, id := range wanted {
		if !slices.ContainsFunc(out, func(b placement.Broker) bool { return b.ID == id }) {
			return nil, problem.Missing("broker %d does not exist or is down; the cluster has %s", id, show.IDs(metadata.Brokers.NodeIDs()))
		}
	}
	return out, nil
}

// planMoves places the partitions of topics (none named means all that are not
// internal) and gives those that change.
func planMoves(all kadm.TopicDetails, topics []string, brokers []placement.Broker, factor func(before int) int,
	place func(*placement.Plan, placement.Partition, int) ([]int32, error)) (*reassignPlan, error) {
	var moving, others []placement.Partition
	replicas := 0
	for _, topic := range all.Sorted() {
		chosen := slices.Contains(topics, topic.Topic) || len(topics) == 0 && !topic.IsInternal
		for _, p := range topic.Partitions.Sorted() {
			partition := placement.Partition{Topic: topic.Topic, Partition: p.Partition, Replicas: p.Replicas}
			if !chosen {
				others = append(others, partition)
				continue
			}
			moving = append(moving, partition)
			replicas += factor(len(p.Replicas))
		}
	}
	plan := placement.New(brokers, others, len(moving), replicas)
	out := &reassignPlan{Version: 1, Partitions: []move{}}
	for _, partition := range moving {
		after, err := place(plan, partition, factor(len(partition.Replicas)))
		if err != nil {
			return nil, problem.Input("%w", err)
		}
		if !slices.Equal(after, partition.Replicas) {
			out.Partitions = append(out.Partitions, move{partition.Topic, partition.Partition, partition.Replicas, after})
		}
	}
	return out, nil
}

// topics are those of which partitions move.
func (v reassignPlan) topics() (out []string) {
	for _, m := range v.Partitions {
		out = lists.AppendNew(out, m.Topic)
	}
	return out
}

type moveInProgress struct {
	Topic     string   `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32    `json:"partition" head:"PARTITION" doc:"number of the partition"`
	Replicas  show.IDs `json:"replicas" head:"REPLICAS" doc:"ids of its current and new replicas"`
	Adding    show.IDs `json:"adding" head:"ADDING" doc:"ids of the replicas being added"`
	Removing  show.IDs `json:"removing" head:"REMOVING" doc:"ids of the replicas being removed"`
}

type reassignStatus struct {
	Moves []moveInProgress `json:"moves" doc:"the partitions that move, by topic"`
	said  string
}

func (v reassignStatus) Text(t *show.Text) {
	if len(v.Moves) > 0 && v.said != "" {
		t.Line("%s", v.said)
	}
	t.Table(v.Moves, "no reassignment is in progress")
}

// movesInProgress asks without kadm, to which no topic named means no answer.
func (s *session) movesInProgress() ([]moveInProgress, error) {
	request := kmsg.NewPtrListPartitionReassignmentsRequest()
	request.TimeoutMillis = int32(s.client.Timeout().Milliseconds())
	ctx, cancel := s.Limited()
	defer cancel()
	response, err := request.RequestWith(ctx, s.client)
	if err != nil {
		return nil, err
	}
	if err := ops.Refusal("list reassignments", kerr.ErrorForCode(response.ErrorCode), ""); err != nil {
		return nil, err
	}
	out := []moveInProgress{}
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			out = append(out, moveInProgress{topic.Topic, p.Partition, p.Replicas, p.AddingReplicas, p.RemovingReplicas})
		}
	}
	slices.SortFunc(out, func(a, b moveInProgress) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return out, nil
}

func (a *App) reassignStatusCommand() *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show which replicas are moving", Args: exactly(),
		RunE: a.connected(func(s *session, _ []string) error {
			moves, err := s.movesInProgress()
			if err != nil {
				return err
			}
			return s.show(reassignStatus{Moves: moves})
		}),
	}
}

func (a *App) reassignCancelCommand() *cobra.Command {
	var preserve preserveFlag
	cmd := &cobra.Command{
		Use: "cancel [TOPIC...]", Short: "Cancel reassignments", ValidArgsFunction: a.completeTopics,
		Long: "Cancel the reassignments of the named topics, or of all topics. The partitions keep\ntheir original replicas. " +
			"The throttle is removed if no reassignment remains.",
		RunE: a.connected(func(s *session, args []string) error {
			if _, err := s.LookupTopics(args); err != nil {
				return err
			}
			moves, err := s.movesInProgress()
			if err != nil {
				return err
			}
			if len(args) > 0 {
				moves = slices.DeleteFunc(moves, func(m moveInProgress) bool { return !slices.Contains(args, m.Topic) })
			}
			request := kadm.AlterPartitionAssignmentsReq{}
			originals := ops.Assignments{}
			for _, m := range moves {
				request.CancelAssign(m.Topic, m.Partition)
				originals[ops.TopicPartition{Topic: m.Topic, Partition: m.Partition}] = lists.Without(m.Replicas, m.Adding)
			}
			if err := s.ConfirmCancellation(originals); err != nil {
				return err
			}
			if len(moves) > 0 {
				if err := s.alterAssignments("cancel the move of", request); err != nil {
					return err
				}
			}
			var topics []string
			for _, m := range moves {
				topics = append(topics, m.Topic)
			}
			if err := preserve.orUnthrottle(s, topics); err != nil {
				return err
			}
			return s.show(reassignStatus{moves, "stopped:"})
		}),
	}
	preserve.addTo(cmd)
	addConfirmFlag(cmd)
	return cmd
}
