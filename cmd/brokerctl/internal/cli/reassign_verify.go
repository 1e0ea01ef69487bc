package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// What has become of a partition that a plan moves.
const (
	moveDone      = "done"
	moveOngoing   = "moving"
	moveElsewhere = "elsewhere" // neither there nor on its way
)

type verifiedMove struct {
	Topic     string   `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32    `json:"partition" head:"PARTITION" doc:"number of the partition"`
	Planned   show.IDs `json:"planned" head:"PLANNED" doc:"ids of the planned replicas"`
	Replicas  show.IDs `json:"replicas" head:"REPLICAS" doc:"ids of its current and new replicas"`
	State     string   `json:"state" head:"STATE" doc:"done, moving, or elsewhere if it is neither on nor moving to the planned replicas"`
}

type reassignVerdict struct {
	Moves []verifiedMove `json:"moves" doc:"the partitions of the plan"`
}

func (v reassignVerdict) Text(t *show.Text) { t.Table(v.Moves, "no reassignment is in progress") }

func (a *App) reassignVerifyCommand() *cobra.Command {
	var plan *reassignPlan
	var preserve preserveFlag
	cmd := &cobra.Command{
		Use: "verify PLAN", Short: "Check whether a plan file has been completed", Args: exactly("PLAN"),
		Long: "Compare a plan file with the current replicas. The exit status is 1 while any partition\ndiffers from the plan. " +
			"The throttle is removed once no reassignment remains.",
		RunE: a.prepared(func(args []string) (err error) {
			plan, err = readPlan(args[0])
			return err
		}, func(s *session, args []string) error {
			view, err := s.verify(plan)
			if err != nil {
				return err
			}
			if err := preserve.orUnthrottle(s, plan.topics()); err != nil {
				return err
			}
			if err := s.show(view); err != nil {
				return err
			}
			if slices.ContainsFunc(view.Moves, func(m verifiedMove) bool { return m.State != moveDone }) {
				return problem.Refused("%w", errSaid)
			}
			return nil
		}),
	}
	preserve.addTo(cmd)
	return cmd
}

func (s *session) verify(plan *reassignPlan) (*reassignVerdict, error) {
	now, err := s.replicasNow(plan)
	if err != nil {
		return nil, err
	}
	ongoing, err := s.movesInProgress()
	if err != nil {
		return nil, err
	}
	view := &reassignVerdict{Moves: []verifiedMove{}}
	for _, m := range plan.Partitions {
		row := verifiedMove{m.Topic, m.Partition, m.Replicas, now[ops.TopicPartition{Topic: m.Topic, Partition: m.Partition}], moveElsewhere}
		switch {
		case slices.ContainsFunc(ongoing, func(p moveInProgress) bool { return p.Topic == m.Topic && p.Partition == m.Partition }):
			row.State = moveOngoing
		case slices.Equal(row.Replicas, row.Planned):
			row.State = moveDone
		}
		view.Moves = append(view.Moves, row)
	}
	return view, nil
}
