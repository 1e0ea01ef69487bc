package spec

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// OnSharedCluster returns the scenario for a cluster that others use too. The names of its topics and groups get a prefix. The loader
// checks the result, so an event cannot keep the name of a topic that is not the scenario's.
func (s *Scenario) OnSharedCluster(c Cluster, prefix string) (*Scenario, error) {
	moved := *s
	moved.Cluster, moved.Origins, moved.ImportedFrom, moved.Notes, moved.NotRead, moved.Guessed = c, nil, nil, nil, nil, nil
	moved.Topics = slices.Clone(s.Topics)
	for i := range moved.Topics {
		moved.Topics[i].Name = prefix + s.Topics[i].Name
	}
	moved.Expect = s.expectWithPrefix(prefix)
	root := moved.encode()
	for _, section := range []string{"workload", "timeline"} {
		if n := root.Get(section); n != nil {
			root = root.With(section, withPrefix(n, prefix, false))
		}
	}
	return Load(yamltree.Print(root), s.File)
}

// namingKeys are the keys of the workload and the timeline whose values begin with the name of a topic or a group.
var namingKeys = []string{"topic", "topics", "copy_to", "partition", "leader_of", "follower_of", "group", "group.id", "coordinator_of"}

func withPrefix(n *yamltree.Node, prefix string, isName bool) *yamltree.Node {
	if n.Kind == yamltree.Scalar && isName {
		return n.WithText(prefix + n.Text)
	}
	out := *n
	out.Values = slices.Clone(n.Values)
	for i, value := range n.Values {
		switch {
		case n.Kind == yamltree.Sequence:
			out.Values[i] = withPrefix(value, prefix, isName)
		case n.Keys[i].Text != "record": // a template has keys of the user's
			out.Values[i] = withPrefix(value, prefix, slices.Contains(namingKeys, n.Keys[i].Text))
		}
	}
	return &out
}

func (s *Scenario) expectWithPrefix(prefix string) Expect {
	x, groups := s.Expect, s.groupNames()
	x.DuringFault, x.Thresholds, x.Stuck = slices.Clone(x.DuringFault), slices.Clone(x.Thresholds), slices.Clone(x.Stuck)
	for _, list := range [][]Assertion{x.DuringFault, x.Thresholds} {
		for i, a := range list {
			if m, _ := findMetric(a.Metric); m.clients == "groups" && slices.Contains(groups, a.Series) {
				list[i].Series = prefix + a.Series
			}
		}
	}
	for i, name := range x.Stuck {
		if slices.Contains(groups, name) {
			x.Stuck[i] = prefix + name
		}
	}
	return x
}
