package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// division divides a file with several clusters into its parts.
type division struct {
	*loader
	file     *Scenario
	clusters []*clusterDraft
	clients  []*placedClient
	// considered counts, by mirror, the topics of its source that have been copied or left out.
	considered []int
}

// clusterDraft is what has been placed in a cluster so far.
type clusterDraft struct {
	*Cluster
	Part
	topics         []*placedTopic
	topicNamed     map[string]*placedTopic
	events, shared []placedEvent
}

func newDivision(l *loader, s *Scenario) *division {
	d := &division{loader: l, file: s, considered: make([]int, len(s.Mirrors))}
	for i := range s.Clusters {
		part := Part{Number: i, OfProgram: s.Program != nil || !l.Has("workload")}
		d.clusters = append(d.clusters, &clusterDraft{Cluster: &s.Clusters[i], Part: part, topicNamed: map[string]*placedTopic{}})
	}
	return d
}

// cluster returns nil if there is no such cluster.
func (d *division) cluster(name string) *clusterDraft {
	return d.firstCluster(func(c *clusterDraft) bool { return c.Name == name })
}

func (d *division) firstCluster(fits func(*clusterDraft) bool) *clusterDraft {
	return lists.First(d.clusters, fits)
}

// loadParts checks each cluster by itself, and gives the file what those checks have filled in.
func (d *division) loadParts() *yamltree.Error {
	for _, c := range d.clusters {
		if len(c.topics) == 0 && !c.OfProgram {
			return d.Refuse(fmt.Sprintf("clusters[%d]/name", c.Number),
				"this cluster has no topic; add a mirror to it, or a topic with cluster: "+c.Name)
		}
		l := newLoader(d.file.File)
		l.Source = d.WithoutErrors()
		l.root = d.treeOf(c)
		part := &Scenario{File: d.file.File, Part: c.Part}
		l.Decode(l.root, "", "the scenario", part)
		part.Cluster.Name = c.Name
		part.Program = d.file.Program
		l.check(part)
		if first := l.Errors(); first != nil {
			for err := first; err != nil; err = err.Next {
				err.Message = "in " + c.Name + ": " + strings.ReplaceAll(err.Message, " cluster.", " clusters."+c.Name+".")
			}
			return first
		}
		d.Note(assumedOfTraces, l.Notes(assumedOfTraces)...)
		d.parts = append(d.parts, part)
	}
	for i, c := range d.clusters {
		d.adopt(c, d.parts[i])
	}
	d.file.Cluster = d.file.Clusters[0]
	return nil
}

// treeOf writes the file of one cluster, and completes its Part.
func (d *division) treeOf(c *clusterDraft) *yamltree.Node {
	tree := d.root.Empty(yamltree.Mapping).Add("cluster", d.root.Get("clusters").Get(c.Name))
	for _, key := range []string{"name", "description", "seed", "duration", "settle", "fast", "known_bugs", "checks"} {
		if value := d.root.Get(key); value != nil {
			tree.Add(key, value)
		}
	}
	topics, timeline := tree.Empty(yamltree.Mapping), tree.Empty(yamltree.Sequence)
	for _, t := range c.topics {
		topics.Put(t.entry.WithText(t.name), t.entry)
	}
	for _, e := range c.events {
		timeline.Values = append(timeline.Values, e.entry)
		c.Events = append(c.Events, e.number)
	}
	return d.addClients(c, tree.Add("topics", topics).Add("timeline", timeline))
}

// addClients adds the clients that use a cluster at any time, with their groups' properties and their quotas.
func (d *division) addClients(c *clusterDraft, tree *yamltree.Node) *yamltree.Node {
	workload, groups, quotas := tree.Empty(yamltree.Mapping), tree.Empty(yamltree.Mapping), tree.Empty(yamltree.Sequence)
	var absent []string
	for _, client := range d.clients {
		if !slices.Contains(client.stays, c) {
			absent = append(absent, client.name)
			continue
		}
		key := "producers"
		if client.consumer != nil {
			key = "consumers"
		}
		if workload.Get(key) == nil {
			workload.Add(key, tree.Empty(yamltree.Sequence))
		}
		workload.Get(key).Values = append(workload.Get(key).Values, d.entryIn(c, client))
		if len(client.stays) > 1 {
			c.Moving = append(c.Moving, client.name)
		}
		if client.home() != c {
			c.Guests = append(c.Guests, client.name)
		}
		if entry := d.root.Get("groups").Get(client.group); entry != nil && groups.Get(client.group) == nil {
			groups.Add(client.group, entry)
		}
	}
	for i, quota := range d.file.Quotas {
		if len(workload.Keys) > 0 && !slices.Contains(absent, quota.Client) {
			quotas.Values = append(quotas.Values, d.root.Get("quotas").Values[i])
		}
	}
	return tree.Add("workload", workload).Add("groups", groups).Add("quotas", quotas)
}

// adopt copies the checked values of a part into the file's scenario.
func (d *division) adopt(c *clusterDraft, part *Scenario) {
	s := d.file
	*c.Cluster = part.Cluster
	s.Settle = max(s.Settle, part.Settle)
	for _, t := range part.Topics {
		switch declared := s.Topic(t.Name); {
		case declared == nil:
			t.Implied, t.Clusters = true, []string{c.Name}
			s.Topics = append(s.Topics, t)
		case declared.Clusters[0] == c.Name:
			t.Clusters = declared.Clusters
			*declared = t
		}
	}
	for _, p := range part.Workload.Producers {
		if !slices.Contains(c.Guests, p.Name) {
			p.Cluster = c.Name
			s.Workload.Producers[slices.IndexFunc(s.Workload.Producers, func(o Producer) bool { return o.Name == p.Name })] = p
		}
	}
	for _, m := range part.Workload.Consumers {
		if !slices.Contains(c.Guests, m.Name) {
			written := &s.Workload.Consumers[slices.IndexFunc(s.Workload.Consumers, func(o Consumer) bool { return o.Name == m.Name })]
			m.Cluster, m.Topics = c.Name, written.Topics
			*written = m
		}
	}
	for i, e := range part.Timeline {
		written := &s.Timeline[c.Events[i]]
		if written.Target.Kind == TargetCluster {
			e.Target = written.Target
		} else if e.Target.Kind != TargetClients {
			e.Cluster = c.Name
		}
		*written = e
	}
}

// checkNamesOfClients refuses the names of groups that no consumer joins in any cluster.
func (d *division) checkNamesOfClients() *yamltree.Error {
	known := d.file.groupNames()
	for i := range d.file.Mirrors {
		for k, name := range d.file.Mirrors[i].Groups {
			if legalTopic(name) && !slices.Contains(known, name) {
				return d.Refuse(d.item(fmt.Sprintf("mirrors[%d]/groups", i), k), "no consumer joins this group", nearest(name, known))
			}
		}
	}
	for i, g := range d.file.Groups {
		if !slices.Contains(known, g.Name) {
			return d.Refuse(fmt.Sprintf("groups[%d]/name", i), "no consumer joins this group", nearest(g.Name, known))
		}
	}
	return nil
}

// shareExpectations lets each part measure what the file's thresholds need.
func (d *division) shareExpectations() *yamltree.Error {
	for _, part := range d.parts {
		part.Settle, part.Expect = d.file.Settle, d.file.Expect
	}
	return nil
}
