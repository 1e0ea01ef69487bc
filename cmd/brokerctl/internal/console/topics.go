package console

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

type topicsView struct {
	frame
	Search, Show, Sort string
	Rows               []topicRow
	Pager              pager
}

// topicOrders are the orders of the list besides that by name, the largest first.
var topicOrders = map[string]func(topicRow) int64{
	"rate":       func(t topicRow) int64 { return t.Rate.Records.Value },
	"size":       func(t topicRow) int64 { return t.Stored.Bytes.Value },
	"partitions": func(t topicRow) int64 { return int64(t.Partitions.All) },
}

func (c *Console) topicsPage(r *http.Request, s *state) (view, error) {
	query := r.URL.Query()
	v := &topicsView{frame: frame{Template: "topics", Title: "Topics", Section: "topics"}, Search: query.Get("q"), Show: query.Get("show"), Sort: query.Get("sort")}
	var rows []topicRow
	for _, t := range s.topics {
		shown := !t.Internal || v.Show == "all"
		if v.Show == "unhealthy" {
			shown = t.Partitions.Offline+t.Partitions.UnderReplicated > 0
		}
		if shown && containsFold(t.Name, v.Search) {
			rows = append(rows, t)
		}
	}
	if key := topicOrders[v.Sort]; key != nil {
		slices.SortStableFunc(rows, func(a, b topicRow) int { return cmp.Compare(key(b), key(a)) })
	}
	v.Rows, v.Pager = paginate(r, rows)
	return v, nil
}

// topicFrame is the heading that the pages of one topic share.
type topicFrame struct {
	frame
	Topic topicRow
}

func (s *state) topicFrame(r *http.Request, template string) (topicFrame, error) {
	name := r.PathValue("topic")
	i, found := slices.BinarySearchFunc(s.topics, name, func(t topicRow, name string) int { return cmp.Compare(t.Name, name) })
	if !found {
		return topicFrame{}, problem.Missing("topic %q does not exist%s", name, problem.Nearest(name, s.snapshot.Metadata.Topics.Names(), "the Topics page lists those that do"))
	}
	return topicFrame{frame{Template: template, Title: name, Section: "topics"}, s.topics[i]}, nil
}

type topicView struct {
	topicFrame
	// MinInSync is 0 if it is not known.
	MinInSync int
	Charts    []chart
	Rows      []partitionRow
	Pager     pager
	Readers   []groupRow
	// Tiers is nil unless the topic is tiered.
	Tiers *tierSizes
}

type partitionRow struct {
	Number   int32
	Replicas []replica
	// Start and End are -1 if they are not known.
	Start, End int64
	Size       tierSizes
	Condition  partitionCounts
}

type replica struct {
	Broker         int32
	Zone           string
	Leader, InSync bool
	// Failed marks the brokers that the what-if page takes down.
	Failed bool
}

func (s *state) replicas(p kadm.PartitionDetail) []replica {
	replicas := make([]replica, len(p.Replicas))
	for i, id := range p.Replicas {
		replicas[i] = replica{Broker: id, Zone: s.zoneOf(id), Leader: id == p.Leader, InSync: p.Leader >= 0 && slices.Contains(p.ISR, id)}
	}
	return replicas
}

func (c *Console) topicPage(r *http.Request, s *state) (view, error) {
	heading, err := s.topicFrame(r, "topic")
	if err != nil {
		return nil, err
	}
	name := heading.Topic.Name
	partitions := s.snapshot.Metadata.Topics[name].Partitions
	v := &topicView{topicFrame: heading, Charts: c.monitor.history.rateCharts(series{topicRecords, name}, series{topicBytes, name}, heading.Topic.Rate)}
	v.MinInSync, _ = s.minInSync(partitions[0])
	if s.isTiered(name) {
		v.Tiers = new(s.tierSizes(partitions.Sorted()...))
	}
	var rows []partitionRow
	for _, p := range partitions.Sorted() {
		row := partitionRow{Number: p.Partition, Replicas: s.replicas(p), Start: -1, End: -1, Condition: s.condition(p)}
		if start, end, known := s.snapshot.Offsets(name, p.Partition); known {
			row.Start, row.End = start, end
		}
		row.Size = s.tierSizes(p)
		rows = append(rows, row)
	}
	v.Rows, v.Pager = paginate(r, rows)
	for _, g := range s.groups {
		if slices.Contains(g.Topics, name) {
			g.Lag = s.snapshot.Groups[g.Name].LagSum(name)
			v.Readers = append(v.Readers, g)
		}
	}
	return v, nil
}

type settingsView struct {
	topicFrame
	Lifetime ops.Lifetime
	// Changed are the properties that were set, and Defaults the others.
	Changed, Defaults []ops.ConfigRow
	Names             []string
	// Problem is why the properties could not be read.
	Problem string
}

func (c *Console) settingsPage(r *http.Request, s *state) (view, error) {
	heading, err := s.topicFrame(r, "settings")
	if err != nil {
		return nil, err
	}
	v := &settingsView{topicFrame: heading}
	v.Static = true
	name := heading.Topic.Name
	rows, err := c.configs.get(cacheKey{s.number, name}, func() ([]ops.ConfigRow, error) {
		if s.err != nil {
			return nil, s.err
		}
		return ops.NewSession(c.ctx, c.client, nil).DescribeConfig(kmsg.ConfigResourceTypeTopic, name)
	})
	if err == nil {
		v.Lifetime, err = ops.LifetimeFrom(name, rows)
	}
	if err != nil {
		v.Problem = c.client.Explain(err).Error()
		return v, nil
	}
	v.Changed = ops.SetOnly(rows)
	for _, row := range rows {
		v.Names = append(v.Names, row.Name)
		if !slices.ContainsFunc(v.Changed, func(changed ops.ConfigRow) bool { return changed.Name == row.Name }) {
			v.Defaults = append(v.Defaults, row)
		}
	}
	return v, nil
}
