package console

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
)

// overviewRows is how many findings, topics and groups the overview lists.
const overviewRows = 5

type overviewView struct {
	frame
	summary
	ClusterID string
	Groups    int
	// Findings are the worst of FindingCount.
	Findings     []ops.Finding
	FindingCount int
	Charts       []chart
	Busiest      []topicRow
	Lagging      []groupRow
}

func (c *Console) overviewPage(_ *http.Request, s *state) (view, error) {
	h := &c.monitor.history
	topics := slices.DeleteFunc(slices.Clone(s.topics), func(t topicRow) bool { return t.Internal })
	slices.SortStableFunc(topics, func(a, b topicRow) int { return cmp.Compare(b.Rate.Records.Value, a.Rate.Records.Value) })
	groups := slices.Clone(s.groups)
	slices.SortStableFunc(groups, byLag)
	return &overviewView{
		frame: frame{Template: "overview", Title: "Overview", Section: "overview"}, summary: s.summary,
		ClusterID: s.snapshot.Metadata.Cluster, Groups: len(groups),
		Findings: s.findings[:min(len(s.findings), overviewRows)], FindingCount: len(s.findings),
		Charts: append(h.rateCharts(series{metric: clusterRecords}, series{metric: clusterBytes}, s.Rate),
			chart{ID: "lag", Title: "Consumer lag", Now: total(s.Lag), Data: h.json(series{metric: clusterLag})}),
		Busiest: topics[:min(len(topics), overviewRows)], Lagging: groups[:min(len(groups), overviewRows)],
	}, nil
}
