package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

type groupsView struct {
	frame
	Search, Sort string
	Rows         []groupRow
	Pager        pager
	// Problem is why groups may be missing.
	Problem string
}

func byLag(a, b groupRow) int { return cmp.Compare(b.Lag.Value, a.Lag.Value) }

func (c *Console) groupsPage(r *http.Request, s *state) (view, error) {
	v := &groupsView{frame: frame{Template: "groups", Title: "Groups", Section: "groups"}, Search: r.URL.Query().Get("q"), Sort: r.URL.Query().Get("sort")}
	if err := s.snapshot.GroupsErr; err != nil {
		v.Problem = c.client.Explain(err).Error()
	}
	matches := func(name string) bool { return containsFold(name, v.Search) }
	rows := lists.Filter(s.groups, func(g groupRow) bool { return matches(g.Name) || slices.ContainsFunc(g.Topics, matches) })
	if v.Sort == "lag" {
		slices.SortStableFunc(rows, byLag)
	}
	v.Rows, v.Pager = paginate(r, rows)
	return v, nil
}

type groupView struct {
	frame
	Group   groupRow
	Charts  []chart
	Members []memberRow
	Rows    []lagRow
	Pager   pager
	// LagMax is the largest lag of a partition, the full length of a bar.
	LagMax int64
	// Warnings explain committed offsets that lie outside the logs.
	Warnings []string
}

type memberRow struct{ Client, Instance, Host, Partitions string }

type lagRow struct {
	Topic     string
	Partition int32
	// Committed is -1 if the group has committed nothing, and End if it is not known.
	Committed, End int64
	Lag            survey.Sum
	Client         string
}

func (c *Console) groupPage(r *http.Request, s *state) (view, error) {
	name := r.URL.Query().Get("name")
	v := &groupView{frame: frame{Template: "group", Title: name, Section: "groups"}}
	if i := slices.IndexFunc(s.groups, func(g groupRow) bool { return g.Name == name }); i >= 0 {
		v.Group = s.groups[i]
	} else if err := s.snapshot.GroupsErr; err != nil {
		v.Group = groupRow{Name: name, Lag: survey.Sum{Missing: 1}, Problem: c.client.Explain(err).Error()}
	} else {
		return nil, problem.Missing("group %q does not exist", name)
	}
	g := s.snapshot.Groups[name]
	v.Warnings = ops.OffsetWarnings(g)
	v.Charts = []chart{{ID: "lag", Title: "Lag", Now: total(v.Group.Lag), Data: c.monitor.history.json(series{groupLag, name})}}
	for i, m := range g.Members {
		row := memberRow{Client: m.ClientID, Host: strings.TrimPrefix(m.ClientHost, "/")}
		if m.InstanceID != nil {
			row.Instance = *m.InstanceID
		}
		for _, topic := range g.Assignment(i).Sorted() {
			row.Partitions += topic.Topic + ":" + ops.Runs(topic.Partitions) + " "
		}
		v.Members = append(v.Members, row)
	}
	var rows []lagRow
	for _, p := range g.Lag.Sorted() {
		row := lagRow{Topic: p.Topic, Partition: p.Partition, Committed: p.Commit.At, End: -1}
		if p.End.Err == nil {
			row.End = p.End.Offset
		}
		if p.Member != nil {
			row.Client = p.Member.ClientID
		}
		row.Lag.Add(p.Lag, p.Err == nil)
		v.LagMax = max(v.LagMax, p.Lag)
		rows = append(rows, row)
	}
	v.Rows, v.Pager = paginate(r, rows)
	return v, nil
}

type resetView struct {
	frame
	Group string
	Rows  []ops.ResetRow
	// Replayed and Skipped count the records that the group would read again, and never read.
	Replayed, Skipped int64
	// Uncommitted counts the partitions for which the group has no offset yet.
	Uncommitted int
	// At is the time that the reset goes to, as the console has understood it. It is zero for other targets.
	At time.Time
	// Plan is Rows as JSON. Applying it commits exactly the offsets that were shown.
	Plan string
}

// previewReset computes new offsets and changes nothing.
func (c *Console) previewReset(ch *change) (outcome, error) {
	reset, err := c.resetOf(ch)
	if err != nil {
		return outcome{}, err
	}
	ch.isPreview = true
	v := &resetView{frame: frame{Template: "group"}, Group: ch.form.Get("group"), At: reset.Target.At}
	if v.Rows, err = ch.ResetOffsets(v.Group, reset); err != nil {
		return outcome{}, err
	}
	for _, row := range v.Rows {
		v.Replayed += row.Replayed
		v.Skipped += row.Skipped
		if row.Before == nil {
			v.Uncommitted++
		}
	}
	plan, err := json.Marshal(v.Rows)
	v.Plan = string(plan)
	return outcome{preview: v}, err
}

func (c *Console) resetOf(ch *change) (reset ops.Reset, err error) {
	reset.Dry = true
	if reset.Topics, err = ops.ChosenTopics(strings.Fields(ch.text("topics"))); err != nil {
		return reset, err
	}
	at := ch.text("at")
	number, numberErr := strconv.ParseInt(at, 10, 62) // two of them can be added
	switch ch.text("to") {
	case "earliest":
		reset.Target.From = ops.FromStart
	case "latest":
		reset.Target.From = ops.FromEnd
	case "time":
		reset.Target.From = ops.FromTime
		reset.Target.At, err = ops.ParseMoment(isoTime(at), c.monitor.now())
	case "offset":
		if reset.Target.Number = number; numberErr != nil || number < 0 {
			err = problem.Input("offset %q: write a whole number from 0", at)
		}
	case "shift":
		if reset.Shift = &number; numberErr != nil {
			err = problem.Input("shift %q: write a number of records such as 100 or -100", at)
		}
	default:
		err = problem.Input("choose where to move the offsets")
	}
	return reset, err
}

// applyReset commits the offsets of a preview.
func (c *Console) applyReset(ch *change) (outcome, error) {
	group := ch.form.Get("group")
	var reset ops.Reset
	if err := json.Unmarshal([]byte(ch.text("plan")), &reset.Preview); err != nil || len(reset.Preview) == 0 {
		return outcome{}, problem.Input("the preview is missing or damaged; preview the reset again")
	}
	rows, err := ch.ResetOffsets(group, reset)
	if err != nil {
		return outcome{}, err
	}
	c.monitor.await(c.ctx, func(*state) bool { return true }) // the coordinator has the offsets once it acknowledges them
	return outcome{next: groupURL(group), notice: fmt.Sprintf("Reset the offsets of %s.", plural.Of(len(rows), "partition"))}, nil
}
