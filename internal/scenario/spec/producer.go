package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// TopicNames returns all topics that the producers write.
func (p *Producer) TopicNames() []string {
	if len(p.Topics) > 0 {
		return p.Topics
	}
	return []string{p.Topic}
}

// Writes reports whether the producers write a topic.
func (p *Producer) Writes(topic string) bool {
	return p.Topic == topic || slices.Contains(p.Topics, topic)
}

// setTopics keeps Topic as the first topic, and Topics for lists of several.
func (p *Producer) setTopics(names []string) {
	if p.Topic, p.Topics = names[0], nil; len(names) > 1 {
		p.Topics = names
	}
}

func (l *loader) checkProducerTopics(s *Scenario, p *Producer, path string) *yamltree.Error {
	switch {
	case p.Topic != "":
		return l.knownTopics(s, p.TopicNames(), path+"/topic")
	case l.Has(path + "/trace"):
		return nil
	}
	return l.Refuse(path+"/topic", `a producer needs the key "topic", with at least one topic`)
}

// checkEachTopic checks that each of the producer's topics takes what it sends.
func (l *loader) checkEachTopic(s *Scenario, p *Producer, path string) *yamltree.Error {
	if p.replays() {
		if err := l.checkReplay(s, p, path); err != nil {
			return err
		}
	}
	if len(p.Topics) > 1 && p.Transaction.Every > 0 {
		return l.Refuse(path+"/transaction", "transactions over several topics are not simulated; write one entry for each topic")
	}
	for _, name := range p.TopicNames() {
		topic, err := l.topic(s, name, path+"/topic")
		if err != nil {
			return err
		}
		if len(p.Topics) > 1 && s.recreates(name) {
			return l.Refuse(path+"/topic", fmt.Sprintf("the timeline deletes %s, so that topic needs an entry of its own", name))
		}
		if err := l.checkPartitionShares(p, topic, path); err != nil {
			return err
		}
		if err := l.checkRecords(s, p, topic, path); err != nil {
			return err
		}
	}
	return l.checkEventAge(s, p, path)
}

// Compresses reports whether a producer's records may be compressed, by itself or by a broker.
func (s *Scenario) Compresses(p *Producer) bool {
	recompresses := func(properties []KV) bool {
		return slices.ContainsFunc(properties, func(kv KV) bool {
			return kv.Name == "compression.type" && kv.Value != "producer" && kv.Value != "uncompressed"
		})
	}
	return p.Settings.Compression != clientconfig.CompressionNone || recompresses(s.Cluster.Brokers.Config) ||
		slices.ContainsFunc(s.Topics, func(t Topic) bool { return recompresses(t.Config) && p.Writes(t.Name) }) ||
		slices.ContainsFunc(s.Timeline, func(e Event) bool { return recompresses(As[AlterConfig](e.Action).Config) && p.Writes(e.Topic()) })
}

// compressionWarnings names producers whose values compress far better than real ones, if the
// scenario sets a capacity or a threshold that would show it.
func (s *Scenario) compressionWarnings() []string {
	c := &s.Cluster
	throttled := slices.ContainsFunc(s.Timeline, func(e Event) bool {
		return e.Bandwidth() > 0 || As[Reassign](e.Action).Throttle > 0 || new(As[AlterConfig](e.Action)).isOfBrokers()
	})
	limited := c.Network.Interface+c.Network.Flow+c.Network.CrossZone.Bandwidth+c.Network.SameZone.Bandwidth > 0
	measured := slices.ContainsFunc(s.Expect.Thresholds, func(a Assertion) bool { return strings.HasSuffix(a.Metric, "_throughput") })
	if !throttled && !limited && !measured && len(c.Network.Links)+len(s.Quotas) == 0 &&
		c.Disks.Capacity == 0 && c.Disks.Bandwidth >= diskBandwidthDefault && c.Brokers.Machine == "" {
		return nil
	}
	var names []string
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Compressibility == nil && p.Settings.Compression != clientconfig.CompressionNone {
			names = append(names, p.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The values of %s compress to almost nothing, which spares disks and links. Set compressibility to that of your data, such as 70%%.", yamltree.ListNames(names))}
}

const diskBandwidthDefault = 500_000_000
