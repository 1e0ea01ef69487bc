package confirm

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// reduction makes a steady copy of a scenario smaller or simpler. Its text follows "The real cluster had".
type reduction struct {
	text  string
	apply func(*spec.Scenario)
}

// step returns some reductions, of which the first that keeps the risk is taken.
type step func(Risk, *spec.Scenario) []reduction

// The steps that shrink save resources. The steps that adapt take away what a real run cannot do.
var (
	shrinking = []step{oneTopic, oneProducer, oneConsumer, always(fewPartitions), fewBrokers}
	adapting  = []step{always(inKRaftMode), oneController, always(withoutTiering), always(plainPods), always(plainApplications), javaClients}
)

func always(one reduction) step {
	return func(Risk, *spec.Scenario) []reduction { return []reduction{one} }
}

// lightLoad keeps what makes a light load a risk: a single bootstrap server, and a slow application.
var lightLoad = reduction{"a light load", func(s *spec.Scenario) {
	light := drill.Light(s)
	for i, p := range s.Workload.Producers {
		light.Workload.Producers[i].OneBootstrap = p.OneBootstrap
	}
	for i, c := range s.Workload.Consumers {
		light.Workload.Consumers[i].ProcessingTime = c.ProcessingTime
	}
	*s = *light
}}

// oneTopic tries only the topics that stand for all others in a drill.
func oneTopic(_ Risk, s *spec.Scenario) (list []reduction) {
	if len(s.Topics) == 1 {
		return nil
	}
	var names []string
	for _, p := range drill.Thinned(s).Workload.Producers {
		names = lists.AppendNew(names, p.TopicNames()...)
	}
	for _, name := range names {
		list = append(list, reduction{"only the topic " + name, func(s *spec.Scenario) { keepTopic(s, name) }})
	}
	return list
}

func keepTopic(s *spec.Scenario, name string) {
	w := &s.Workload
	s.Topics = lists.Filter(s.Topics, func(t spec.Topic) bool { return t.Name == name })
	w.Producers = lists.Filter(w.Producers, func(p spec.Producer) bool { return p.Writes(name) })
	w.Consumers = lists.Filter(w.Consumers, func(c spec.Consumer) bool {
		return slices.Contains(c.Topics, name) && c.CopyTo == "" && c.State == nil
	})
	for i := range w.Producers {
		w.Producers[i].Topic, w.Producers[i].Topics = name, nil
	}
	for i := range w.Consumers {
		w.Consumers[i].Topics = []string{name}
	}
}

func oneProducer(_ Risk, s *spec.Scenario) (list []reduction) {
	for _, kept := range drill.Thinned(s).Workload.Producers {
		list = append(list, reduction{"only the producer " + kept.Name, func(s *spec.Scenario) {
			s.Workload.Producers = lists.Filter(s.Workload.Producers, func(p spec.Producer) bool { return p.Name == kept.Name })
		}})
	}
	return list
}

// oneConsumer first tries no consumer, unless the risk is about reading. The final read finds a loss without one.
func oneConsumer(r Risk, s *spec.Scenario) (list []reduction) {
	if r.Symptom.Stops == "" && r.Symptom.Group == "" {
		list = append(list, reduction{"no consumer", func(s *spec.Scenario) { s.Workload.Consumers, s.Groups = nil, nil }})
	}
	for _, kept := range drill.Thinned(s).Workload.Consumers {
		list = append(list, reduction{"only the consumer " + kept.Name, func(s *spec.Scenario) {
			s.Workload.Consumers = lists.Filter(s.Workload.Consumers, func(c spec.Consumer) bool { return c.Name == kept.Name })
		}})
	}
	return list
}

const partitionsMax = 6

var fewPartitions = reduction{fmt.Sprintf("at most %d partitions in a topic", partitionsMax), func(s *spec.Scenario) {
	for i := range s.Topics {
		t := &s.Topics[i]
		t.Partitions, t.Replicas = min(t.Partitions, partitionsMax), t.Replicas[:min(len(t.Replicas), partitionsMax)]
	}
}}

func fewBrokers(_ Risk, s *spec.Scenario) (list []reduction) {
	const brokersMax = 9
	for count := setting.Usual; count < len(setting.BrokerZones(s)) && count <= brokersMax; count++ {
		list = append(list, reduction{fmt.Sprint(count, " brokers"), func(s *spec.Scenario) {
			b, zones := &s.Cluster.Brokers, lists.AppendNew(nil, setting.BrokerZones(s)...)
			b.PerZone, b.Count, b.Nodes, b.Overrides = 0, 0, slices.Repeat(zones, count)[:count], nil
			s.Cluster.OffsetsReplicas, s.Cluster.Controllers.CombinedWith = nil, nil
			for i := range s.Topics {
				s.Topics[i].Replicas = nil
			}
		}})
	}
	return list
}

// oneController is only for a risk with a cure, whose run shows that a single controller does not cause the symptom.
func oneController(r Risk, _ *spec.Scenario) []reduction {
	if r.Cured == nil {
		return nil
	}
	return []reduction{{"one separate controller", func(s *spec.Scenario) {
		c := &s.Cluster.Controllers
		c.PerZone, c.Count, c.Nodes, c.CombinedWith = 0, 0, s.Cluster.Zones[len(s.Cluster.Zones)-1:], nil
	}}}
}

var inKRaftMode = reduction{"KRaft in place of ZooKeeper", func(s *spec.Scenario) {
	if s.Cluster.UsesZooKeeper() {
		s.Cluster.Metadata, s.Cluster.Brokers.Config = "kraft", without(s.Cluster.Brokers.Config, "zookeeper.")
	}
}}

var withoutTiering = reduction{"no tiered storage", func(s *spec.Scenario) {
	s.Cluster.Tiered, s.Cluster.Brokers.Config = false, without(s.Cluster.Brokers.Config, "remote.", "rlmm.", "log.local.")
	for i := range s.Topics {
		s.Topics[i].Config = without(s.Topics[i].Config, "remote.", "local.")
	}
}}

var plainPods = reduction{"none of your platform's probes, delays and limits on connections", func(s *spec.Scenario) {
	c := &s.Cluster
	c.Network.IdleTimeout, c.Brokers.StopTime, c.Brokers.LivenessProbe.KillUnlessServingAfter = 0, 0, 0
	c.Brokers.Config = without(c.Brokers.Config, "max.connections", "advertised.listeners")
	c.OffsetsHistory.Size, c.TransactionsHistory.Size = 0, 0
}}

var plainApplications = reduction{"applications that only send and poll", func(s *spec.Scenario) {
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		p.StartTime, p.NewClients, p.OnError, p.RestartBackoff = nil, nil, "", nil
	}
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		c.StartTime, c.NewClients, c.OnError, c.RestartBackoff = nil, nil, "", nil
		c.Sink, c.LeaveGroup, c.CommitsChanges, c.LivenessProbe.KillUnlessServingAfter = nil, nil, false, 0
	}
}}

// javaClients replaces the libraries that have no driver, for a risk of the brokers or of a topic.
func javaClients(r Risk, _ *spec.Scenario) []reduction {
	if r.IsOfClient {
		return nil
	}
	return []reduction{{"Java's client in place of a library that simrun cannot drive", func(s *spec.Scenario) {
		for i := range s.Workload.Producers {
			if p := &s.Workload.Producers[i]; p.Settings.Library.WithoutModel() != "" {
				p.Client, p.Config = "", []spec.KV{{Name: "acks", Value: p.Settings.Acks.String()}}
			}
		}
		for i := range s.Workload.Consumers {
			if c := &s.Workload.Consumers[i]; c.Settings.Library.WithoutModel() != "" || c.Settings.Library.Streams {
				c.Client, c.Config = "", []spec.KV{{Name: "auto.offset.reset", Value: "earliest"}}
			}
		}
	}}}
}

func without(config []spec.KV, prefixes ...string) []spec.KV {
	return lists.Filter(config, func(kv spec.KV) bool {
		return !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(kv.Name, prefix) })
	})
}
