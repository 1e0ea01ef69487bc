package drill

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// steadyRegions is the part of Steady for several clusters: all topics exist, and all mirrors run, from the start.
func steadyRegions(s *spec.Scenario) {
	s.Clusters, s.Mirrors = slices.Clone(s.Clusters), slices.Clone(s.Mirrors)
	for i := range s.Clusters {
		s.Clusters[i].Brokers.Added, s.Clusters[i].Controllers.Added = nil, nil
	}
	for i := range s.Mirrors {
		s.Mirrors[i].StartAt = nil
	}
	for i := range s.Topics {
		s.Topics[i].CreatedAt = 0
	}
}

// seat is what an entry of the workload says about its place.
type seat struct{ cluster, zone, topic string }

// isIn reports whether the entry begins beside a cluster.
func (at seat) isIn(s *spec.Scenario, cluster string) bool {
	if ofZone, _, qualified := strings.Cut(at.zone, "/"); qualified || at.cluster != "" {
		return cmp.Or(at.cluster, ofZone) == cluster
	}
	t := s.Topic(at.topic)
	return t != nil && cmp.Or(t.Clusters...) == cluster
}

func workloadIn(s *spec.Scenario, cluster string) (w spec.Workload) {
	w.Producers = slices.DeleteFunc(slices.Clone(s.Workload.Producers), func(p spec.Producer) bool {
		return !seat{p.Cluster, p.Zone, p.Topic}.isIn(s, cluster)
	})
	w.Consumers = slices.DeleteFunc(slices.Clone(s.Workload.Consumers), func(c spec.Consumer) bool {
		return !seat{c.Cluster, c.Zone, cmp.Or(c.Topics...)}.isIn(s, cluster)
	})
	return w
}

// keepFirstCluster reduces a steady scenario to its first cluster, with that cluster's own topics and clients.
func keepFirstCluster(s *spec.Scenario) {
	name := s.Cluster.Name
	own := workloadIn(s, name)
	s.Workload.Producers, s.Workload.Consumers = own.Producers, own.Consumers
	s.Topics = slices.DeleteFunc(s.Topics, func(t spec.Topic) bool { return t.Implied || !slices.Contains(t.Clusters, name) })
	s.Cluster.Name, s.Clusters, s.Links, s.Mirrors = "", nil, nil, nil
	for i := range s.Topics {
		s.Topics[i].Clusters = nil
	}
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		p.Cluster, p.Zone = "", strings.TrimPrefix(p.Zone, name+"/")
	}
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		c.Cluster, c.Zone = "", strings.TrimPrefix(c.Zone, name+"/")
		c.Topics = slices.DeleteFunc(slices.Clone(c.Topics), func(topic string) bool { return s.Topic(topic) == nil })
	}
	s.Workload.Consumers = slices.DeleteFunc(s.Workload.Consumers, func(c spec.Consumer) bool { return len(c.Topics) == 0 })
	s.Groups = groupsInUse(s)
}

func groupsInUse(s *spec.Scenario) []spec.Group {
	return slices.DeleteFunc(slices.Clone(s.Groups), func(g spec.Group) bool {
		return !slices.ContainsFunc(s.Workload.Consumers, func(c spec.Consumer) bool { return c.Group == g.Name })
	})
}

// keepMovableClients removes what cannot fail over: share groups, and a lag in a topic's history.
func keepMovableClients(s *spec.Scenario) {
	s.Workload.Consumers = slices.DeleteFunc(s.Workload.Consumers, func(c spec.Consumer) bool { return c.Share })
	for i := range s.Workload.Consumers {
		s.Workload.Consumers[i].Lag = nil
	}
	s.Groups = groupsInUse(s)
}

// withRegions adds the placeholders for the first mirror whose source has producers.
func (p placeholders) withRegions(s *spec.Scenario) placeholders {
	var source, standby, producers, consumers []string
	for _, m := range s.Mirrors {
		if w := workloadIn(s, m.From); source == nil && len(w.Producers) > 0 {
			source, standby = []string{m.From}, []string{m.To}
			for _, entry := range w.Producers {
				producers = append(producers, entry.Name)
			}
			for _, entry := range w.Consumers {
				consumers = append(consumers, entry.Name)
			}
		}
	}
	const noMirror = "no mirror copies from a cluster with producers"
	p["$source"] = placeholder{words: source, single: true, lacking: noMirror}
	p["$standby"] = placeholder{words: standby, single: true, lacking: noMirror}
	p["$source_producers"] = placeholder{words: producers, lacking: noMirror}
	p["$source_consumers"] = placeholder{words: consumers, lacking: "the mirror's source has no consumers"}
	return p
}
