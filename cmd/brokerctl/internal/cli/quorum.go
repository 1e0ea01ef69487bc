package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

func (a *App) quorumCommand() *cobra.Command {
	return group("quorum", "Describe the controllers, and add or remove a voter",
		a.shows(a.quorumDescribeCommand(), "quorum describe", quorumView{}),
		a.shows(a.quorumAddCommand(), "quorum add", quorumView{}),
		a.shows(a.quorumRemoveCommand(), "quorum remove", quorumView{}))
}

type quorumRow struct {
	ID        int32  `json:"id" head:"NODE" doc:"the node's id"`
	Role      string `json:"role" head:"ROLE" doc:"leader, follower or observer"`
	Directory string `json:"directoryId" head:"DIRECTORY" doc:"the id of its storage; empty for a broker, and in a static quorum"`
	Lag       int64  `json:"lag" head:"LAG" doc:"how many offsets of the metadata log it lacks"`
	Silent    bool   `json:"silent" head:"SILENT" doc:"whether the leader has not heard from it for 10 s"`
}

type quorumView struct {
	Epoch    int32       `json:"leaderEpoch" doc:"the leader's epoch"`
	Replicas []quorumRow `json:"replicas" doc:"the voters, and then the observers"`
}

func (v quorumView) Text(t *show.Text) { t.Table(v.Replicas, "no replica") }

func (s *session) showQuorum() error {
	quorum, err := s.DescribeQuorum()
	if err != nil {
		return err
	}
	view := quorumView{Epoch: quorum.LeaderEpoch}
	for _, r := range quorum.Replicas() {
		view.Replicas = append(view.Replicas, quorumRow{ID: r.ID, Role: r.Role, Directory: r.DirectoryText(), Lag: r.Lag, Silent: r.IsSilent})
	}
	return s.show(view)
}

func (a *App) quorumDescribeCommand() *cobra.Command {
	return &cobra.Command{
		Use: "describe", Short: "List the voters and observers of the metadata log", Args: exactly(),
		RunE: a.connected(func(s *session, _ []string) error { return s.showQuorum() }),
	}
}

// changesVoter returns the work of a command whose first argument is a node id.
func (a *App) changesVoter(change func(s *session, id int32, args []string) error) func(*cobra.Command, []string) error {
	var id int32
	return a.prepared(func(args []string) error {
		number, err := strconv.ParseUint(args[0], 10, 31)
		if err != nil {
			return problem.Input("%q is no node id; brokerctl quorum describe lists the ids", args[0])
		}
		id = int32(number)
		return nil
	}, func(s *session, args []string) error {
		if err := change(s, id, args[1:]); err != nil {
			return err
		}
		return s.showQuorum()
	})
}

func (a *App) quorumAddCommand() *cobra.Command {
	return &cobra.Command{
		Use: "add NODE HOST:PORT", Short: "Make a controller that observes the log a voter", Args: exactly("NODE", "HOST:PORT"),
		Long: "Make a controller that observes the log a voter.\nHOST:PORT is the address of its controller listener. " +
			"The quorum needs kraft.version 1.",
		Example: "  brokerctl quorum add 4 10.0.0.4:9093",
		RunE: a.changesVoter(func(s *session, id int32, args []string) error {
			return s.AddVoter(ops.NewVoter{ID: id, Address: args[0]})
		}),
	}
}

func (a *App) quorumRemoveCommand() *cobra.Command {
	return &cobra.Command{
		Use: "remove NODE", Short: "Remove a voter", Args: exactly("NODE"),
		Long:    "Remove a voter.\nThe command refuses if most of the remaining voters are silent, because those could elect no leader.",
		Example: "  brokerctl quorum remove 3",
		RunE:    a.changesVoter(func(s *session, id int32, _ []string) error { return s.RemoveVoter(id) }),
	}
}
