package cli

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

func (a *App) groupCommand() *cobra.Command {
	return group("group", "Inspect, reset and delete consumer, share and streams groups",
		a.shows(a.groupListCommand(), "group list", groupList{}),
		a.shows(a.groupDescribeCommand(), "group describe", groupDescriptions{}),
		a.shows(a.groupResetOffsetsCommand(), "group reset-offsets", offsetReset{}),
		a.shows(a.groupDeleteOffsetsCommand(), "group delete-offsets", forgottenOffsets{}),
		a.shows(a.groupDeleteCommand(), "group delete", groupResults{}))
}

type groupRow struct {
	Name        string     `json:"name" head:"GROUP" doc:"name of the group"`
	State       string     `json:"state" head:"STATE" doc:"its state: Stable, Empty, PreparingRebalance, ..."`
	Type        string     `json:"type" head:"TYPE" doc:"classic, consumer, share or streams; empty for old brokers"`
	Members     *int       `json:"members" head:"MEMBERS" doc:"number of members; null if not reported"`
	Lag         show.Total `json:"lag" head:"LAG" doc:"records between its committed offsets and the end offsets; null if unknown"`
	Coordinator int32      `json:"coordinator" head:"COORDINATOR" wide:"yes" doc:"id of its coordinator"`
}

type groupList struct {
	Groups []groupRow `json:"groups" doc:"the groups by name"`
}

func (l groupList) Text(t *show.Text) { t.Table(l.Groups, "no group that this user can see") }

func (a *App) groupListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List groups with their state and lag", Args: exactly(),
		RunE: a.connected(func(s *session, _ []string) error {
			listed, err := s.admin.ListGroups(s.ctx)
			if err = s.partly("the groups", err); err != nil {
				return err
			}
			s.checkCoordinators(ops.OffsetsTopic, "some groups")
			lags, err := s.Lags(listed.Groups())
			if err != nil {
				return err
			}
			view := groupList{Groups: []groupRow{}}
			for _, g := range listed.Sorted() {
				row := groupRow{Name: g.Group, State: g.State, Type: g.GroupType, Coordinator: g.Coordinator, Lag: show.Count{Unknown: true}.Total()}
				switch lag := lags[g.Group]; {
				case lag.Error() != nil:
					s.incomplete(fmt.Sprintf("the members and the lag of group %q", g.Group), lag.Error())
				case lag.State == survey.StateDead: // listed by one broker, but unknown to its coordinator
					s.incomplete(fmt.Sprintf("the members and the lag of group %q", g.Group), kerr.GroupIDNotFound)
				default:
					row.Members, row.Lag = new(len(lag.Members)), totalLag(lag)
					s.checkLag(lag)
				}
				view.Groups = append(view.Groups, row)
			}
			return s.show(view)
		}),
	}
}

type groupPartition struct {
	Topic     string      `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32       `json:"partition" head:"PARTITION" doc:"number of the partition"`
	Committed *int64      `json:"committed" head:"COMMITTED" doc:"next offset to read, or a share group's start offset; null if there is none"`
	End       *int64      `json:"end" head:"END" doc:"high watermark; null when unknown"`
	Lag       *int64      `json:"lag" head:"LAG" doc:"records not yet read, or not yet acknowledged by a share group; null if unknown"`
	Read      *show.Share `json:"read" head:"READ" doc:"records read or acknowledged, out of those in the partition; null if unknown"`
	Client    string      `json:"client" head:"CLIENT" doc:"client id of the member that owns the partition (in a share group, of all such members); empty for none"`
	Host      string      `json:"host" head:"HOST" wide:"yes" doc:"that member's host"`
	Member    string      `json:"member" head:"MEMBER" wide:"yes" doc:"its id"`
	Problem   string      `json:"problem" head:"PROBLEM" wide:"yes" doc:"why the lag is unknown; empty when it is known"`
}

type groupDescription struct {
	Name        string     `json:"name" head:"Group" doc:"name of the group"`
	State       string     `json:"state" head:"State" doc:"its state"`
	Protocol    string     `json:"protocol" head:"Assignor" doc:"how partitions are assigned; empty without members"`
	Epoch       *int32     `json:"epoch" head:"Epoch" doc:"epoch of a consumer group (KIP-848), share group or streams group, which rises when members, subscriptions or topics change; null for a classic one"`
	TargetEpoch *int32     `json:"targetEpoch" head:"Target epoch" wide:"yes" doc:"epoch of the target assignment; null for a classic group"`
	Coordinator int32      `json:"coordinator" head:"Coordinator" doc:"id of its coordinator"`
	Members     int        `json:"members" head:"Members" doc:"number of members"`
	Lag         show.Total `json:"lag" head:"Lag" doc:"records between its committed offsets and the end offsets; null if unknown"`

	Consumers  []groupMember    `json:"consumers" doc:"the members"`
	Partitions []groupPartition `json:"partitions" doc:"the partitions it reads or has committed"`
}

type groupDescriptions struct {
	Groups []groupDescription `json:"groups" doc:"the groups by name"`
}

func (v groupDescriptions) Text(t *show.Text) {
	for _, g := range v.Groups {
		t.Gap()
		t.Fields(g)
		t.Gap()
		if len(g.Consumers) > 0 {
			t.Table(g.Consumers, "")
			t.Gap()
		}
		t.Table(g.Partitions, "it has no assignment and no committed offsets")
	}
}

func (a *App) groupDescribeCommand() *cobra.Command {
	return &cobra.Command{
		Use: "describe GROUP...", Short: "Show members, committed offsets and lag of groups",
		Args: atLeastOne("GROUP"), ValidArgsFunction: a.completeGroups,
		RunE: a.connected(func(s *session, args []string) error {
			view := groupDescriptions{Groups: []groupDescription{}}
			for _, name := range args {
				lag, err := s.GroupLag(name)
				if err != nil {
					return err
				}
				s.checkLag(lag)
				for _, warning := range ops.OffsetWarnings(lag) {
					s.note("group %q: %s", name, warning)
				}
				view.Groups = append(view.Groups, describeGroup(lag))
			}
			return s.show(view)
		}),
	}
}

// checkLag records a failure if a part of a group's lag is unknown.
func (s *session) checkLag(group survey.Group) {
	for _, p := range group.Lag.Sorted() {
		if err := cmp.Or(p.End.Err, p.Start.Err); err != nil {
			s.incomplete(fmt.Sprintf("the lag of group %q in %s/%d", group.Group, p.Topic, p.Partition), err)
			return
		}
	}
	if _, known := group.TotalLag(); !known {
		s.incomplete(fmt.Sprintf("the lag of group %q", group.Group), problem.Refused("its coordinator did not return every offset"))
	}
}

func totalLag(group survey.Group) show.Total {
	sum, known := group.TotalLag()
	return show.Count{Sum: sum, Unknown: !known}.Total()
}

func describeGroup(lag survey.Group) groupDescription {
	d := groupDescription{
		Name: lag.Group, State: lag.State, Protocol: lag.Protocol, Coordinator: lag.Coordinator.NodeID,
		Members: len(lag.Members), Lag: totalLag(lag), Consumers: membersOf(lag), Partitions: []groupPartition{},
	}
	if lag.Coordinated != nil {
		d.Epoch, d.TargetEpoch = &lag.Coordinated.Epoch, &lag.Coordinated.AssignmentEpoch
	}
	for _, p := range lag.Lag.Sorted() {
		row := groupPartition{Topic: p.Topic, Partition: p.Partition}
		if p.Commit.At >= 0 {
			row.Committed = new(p.Commit.At)
		}
		if p.End.Err == nil {
			row.End = new(p.End.Offset)
		}
		if p.Err == nil {
			row.Lag = new(p.Lag)
		} else {
			row.Problem = p.Err.Error()
		}
		if p.Start.Err == nil && p.End.Err == nil {
			row.Read = &show.Share{Of: p.End.Offset - p.Start.Offset}
			if p.Err == nil {
				row.Read.Count = max(row.Read.Of-p.Lag, 0)
			}
		}
		if p.Member != nil {
			row.Client, row.Host, row.Member = p.Member.ClientID, p.Member.ClientHost, p.Member.MemberID
		}
		d.Partitions = append(d.Partitions, row)
	}
	return d
}

type groupResult struct {
	Group  string `json:"group" doc:"name of the group"`
	Result string `json:"result" doc:"a description of what was done"`
}

type groupResults struct {
	Results []groupResult `json:"results" doc:"the result for each group"`
}

func (r groupResults) Text(t *show.Text) {
	for _, result := range r.Results {
		t.Line("%s: %s", result.Group, result.Result)
	}
}

func (a *App) groupDeleteCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "delete GROUP...", Short: "Delete groups and their committed offsets",
		Args: atLeastOne("GROUP"), ValidArgsFunction: a.completeGroups,
		Example: "  brokerctl group delete billing --confirm billing",
		RunE: a.connected(func(s *session, args []string) error {
			responses, err := s.DeleteGroups(args...)
			if err = s.partly("the groups", err); err != nil {
				return err
			}
			var view groupResults
			for _, r := range responses.Sorted() {
				if r.Err == nil {
					view.Results = append(view.Results, groupResult{r.Group, "deleted"})
				} else {
					s.fail(s.GroupProblem("delete group", r.Group, r.Err))
				}
			}
			if len(view.Results) == 0 {
				return nil
			}
			return s.show(view)
		}),
	}
	addConfirmFlag(cmd)
	return cmd
}
