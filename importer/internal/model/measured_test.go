package model

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/live"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: a load keeps its skew only where the skew is more than 5 % and more than chance.
func TestPartitionShares(t *testing.T) {
	for want, rates := range map[string][][]int64{
		"[]":                {{10, 10}, {3, 5}, {10_000, 10_500}, {0, 1}},
		"[25% 75%]":         {{10, 30}},
		"[26% 26% 26% 22%]": {{2600, 2600, 2600, 2200}},
		"[24% 24% 24% 28%]": {{2400, 2400, 2400, 2800}},
	} {
		for _, rate := range rates {
			m := (&Cluster{Reading: live.Reading{Before: lagging(10, rate, rate), After: lagging(20, rate, rate)}}).newModel()
			if got := fmt.Sprint(m.partitionShares(m.topic("t"))); got != want {
				t.Errorf("the rates %v have the shares %s, want %s", rate, got, want)
			}
		}
	}
}

// Goal: a group that is behind gets its lag, and the time for a record that its commits show. 100 records a second are written.
func TestLagAndProcessingTime(t *testing.T) {
	for _, c := range []struct {
		age, read, lag int64
		each           time.Duration
	}{
		{age: 20, read: 100},
		{age: 20, read: 80},           // four seconds behind, as between two commits
		{age: 60, read: 90, lag: 600}, // behind, but nearly keeping up
		{age: 20, read: 50, lag: 1000, each: 20 * time.Millisecond},
		{age: 1000, read: 80, lag: 20_000, each: 12_500 * time.Microsecond},
		{age: 1000, read: 0, lag: 100_000},
	} {
		written, read := []int64{100}, []int64{c.read}
		s, text := load(t, &Cluster{Reading: live.Reading{Before: lagging(c.age-10, written, read),
			After: lagging(c.age, written, read)}}, Outage{})
		got := s.Workload.Consumers[0]
		if lag := append(got.Lag, spec.Lag{})[0].Records; lag != c.lag || got.ProcessingTime != c.each {
			t.Errorf("%+v is imported as:\n%s", c, text)
		}
	}
}

// Goal: markers are no part of a lag, and a lag is cut to the history that retention.bytes leaves.
func TestLagFitsTheLog(t *testing.T) {
	written, read := []int64{100, 100}, []int64{0, 100}
	c := &Cluster{Reading: live.Reading{Before: lagging(990, written, read), After: lagging(1000, written, read)}}
	c.Before.Producers = map[survey.Partition][]survey.Producer{{Topic: "t"}: {{LastSequence: 0}}}
	c.After.Producers = map[survey.Partition][]survey.Producer{{Topic: "t"}: {{LastSequence: 750}}}
	if s, text := load(t, c, Outage{}); s.Workload.Consumers[0].Lag[0].Records != 75_000 {
		t.Errorf("a quarter of the offsets are markers:\n%s", text)
	}
	c.After.Producers = nil
	c.Topics = map[string]survey.Config{"t": ownConfig("retention.bytes=3000000 segment.bytes=2000000")}
	s, text := load(t, c, Outage{})
	if s.Topic("t").History.Size != 10e6 || s.Workload.Consumers[0].Lag[0].Records != (5_000_000-historyBatchBytes)/(200+recordOverhead) {
		t.Errorf("each partition keeps 3 MB and a segment:\n%s", text)
	}
}

func ownConfig(pairs string) survey.Config {
	config := survey.Config{}
	for pair := range strings.FieldsSeq(pairs) {
		name, value, _ := strings.Cut(pair, "=")
		config[name] = survey.Property{Value: value, Source: kmsg.ConfigSourceDynamicTopicConfig}
	}
	return config
}

// Goal: a history has three digits of the log's size, a record fits its topic, and a disk that is too small has no capacity.
func TestSizes(t *testing.T) {
	rates := []int64{100, 100}
	for disk, want := range map[int64]spec.Size{60e6: 60e6, 40e6: 0} {
		c := &Cluster{Reading: live.Reading{Before: lagging(1224, rates, rates), After: lagging(1234, rates, rates)}}
		c.Topics = map[string]survey.Config{"t": ownConfig("max.message.bytes=400 retention.bytes=23000000 segment.bytes=2000000")}
		machine := inventory.Machine{DiskBytes: fact.Fact[int64]{Value: disk}}
		c.files.Cluster.Nodes = slices.Repeat([]inventory.Node{{Broker: true, Machine: machine}}, 3)
		s, text := load(t, c, Outage{})
		if s.Topic("t").History.Size != 49.3e6 || s.Workload.Producers[0].MessageSize != 400-batchOverhead || s.Cluster.Disks.Capacity != want {
			t.Errorf("with a disk of %d bytes:\n%s", disk, text)
		}
	}
}

// Goal: a live group keeps its static members, racks and properties, and a broker keeps a default that is not the simulator's.
func TestLiveSettings(t *testing.T) {
	for _, rack := range []string{"", "a"} {
		rates := []int64{10}
		c := &Cluster{Reading: live.Reading{Before: lagging(0, rates, rates), After: lagging(30, rates, rates)}}
		g := c.After.Groups["slow"]
		g.Coordinated.Members[0].RackID = &rack
		if rack != "" {
			g.Members[0].InstanceID = &rack
		}
		c.Groups = map[string]survey.Config{"slow": {"consumer.session.timeout.ms": {Value: "50000", Source: kmsg.ConfigSourceGroupConfig}}}
		c.Brokers = map[string]survey.Config{"10": {"replica.lag.time.max.ms": {Value: "10000", Source: kmsg.ConfigSourceDefaultConfig}}}
		s, text := load(t, c, Outage{})
		got := s.Workload.Consumers[0]
		if got.Racks != (rack != "") || got.InstanceIDs != (rack != "") || len(s.Groups) != 1 || len(s.Cluster.Brokers.Config) != 1 {
			t.Errorf("with the rack %q:\n%s", rack, text)
		}
	}
}

// Goal: a live cluster loses the zone of its leader or, without racks, that broker. Replicas that are out of sync are named.
func TestLiveOutage(t *testing.T) {
	c := &Cluster{Reading: live.Reading{Before: snapshot(0, 10, "t"), After: snapshot(30, 100, "t")}}
	if s, text := load(t, c, Outage{}); s.Timeline[0].Target.Zone != "eu-west-1_2" || strings.Contains(text, "out of sync") {
		t.Errorf("with racks:\n%s", text)
	}
	for i := range c.After.Metadata.Brokers {
		c.After.Metadata.Brokers[i].Rack = nil
	}
	c.After.Metadata.Topics["t"].Partitions[0] = kadm.PartitionDetail{Topic: "t", Leader: 20, Replicas: []int32{20, 10}, ISR: []int32{20}}
	s, text := load(t, c, Outage{})
	if fmt.Sprint(s.Cluster.Zones, s.Timeline[0].Target.Nodes) != "[no-rack] [broker-2]" || !strings.Contains(text, "out of sync") {
		t.Errorf("without racks:\n%s", text)
	}
}

// Goal: topics and groups are kept up to a scenario's limits, and every partition keeps a record each five seconds.
func TestLimitsOfAScenario(t *testing.T) {
	at := fact.Origin{File: "f"}
	fact := func(n int) fact.Fact[int] { return fact.Fact[int]{Value: n, At: at} }
	var d inventory.Description
	for _, name := range []string{"a", "b", "c"} {
		d.Topics = append(d.Topics, &inventory.Topic{Name: name, At: at, Partitions: fact(partitionsMax), Factor: fact(5)})
		partitions := map[string]int{"a": 1}
		d.Groups = append(d.Groups, &inventory.Group{Name: name, At: at, Members: fact(membersMax), Partitions: partitions})
	}
	m := FromFiles(&d).newModel()
	m.addProducers()
	m.addConsumers()
	if len(m.topicList) != 2 || len(m.consumers) != 2 || m.producers[0].perSecond != partitionsMax/5 {
		t.Errorf("%d topics, %d groups, %v records a second", len(m.topicList), len(m.consumers), m.producers[0].perSecond)
	}
}

// Goal: a classic group keeps the racks that its members sent when they joined.
func TestRacksOfAClassicGroup(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "t"))
	must(t, err)
	defer cluster.Close()
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("t"), kgo.Rack("a"))
	must(t, err)
	defer client.Close()
	must(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: "t"}).FirstErr())
	must(t, client.PollFetches(t.Context()).Err())
	now, err := survey.Take(t.Context(), client, time.Minute)
	must(t, err)
	if s, text := load(t, &Cluster{Reading: live.Reading{Before: now, After: now}}, Outage{}); !s.Workload.Consumers[0].Racks {
		t.Errorf("it is imported as:\n%s", text)
	}
}

// Goal: a group that is left out for its name is not said to read other topics.
func TestGroupWithBracesIsNamed(t *testing.T) {
	c := &Cluster{Reading: live.Reading{Before: snapshot(0, 0, "a"), After: snapshot(30, 90, "a")}}
	c.After.Groups = survey.Groups{"team {a,b} *": {
		DescribedGroupLag: kadm.DescribedGroupLag{ProtocolType: survey.TypeConsumer, Members: make([]kadm.DescribedGroupMember, 1)},
		Coordinated:       &kadm.DescribedConsumerGroup{Members: []kadm.ConsumerGroupMember{{SubscribedTopics: []string{"a"}}}},
	}}
	if _, text := load(t, c, Outage{}); !strings.Contains(text, "braces") || strings.Contains(text, "none of these topics") {
		t.Errorf("the note is wrong:\n%s", text)
	}
}

// Goal: the user's choice of an outage replaces the worst outage, which is that of the leader's zone.
func TestChosenOutage(t *testing.T) {
	c := &Cluster{Reading: live.Reading{Before: snapshot(0, 10, "t"), After: snapshot(30, 100, "t")}}
	if s, text := load(t, c, Outage{None: true}); len(s.Timeline) > 0 {
		t.Errorf("without an outage:\n%s", text)
	}
	if s, text := load(t, c, Outage{Zones: []string{"EU West/1"}}); len(s.Timeline) != 1 || s.Timeline[0].Target.Zone != "eu-west-1" {
		t.Errorf("with a zone:\n%s", text)
	}
	if s, text := load(t, c, Outage{Brokers: []int32{30}}); len(s.Timeline) != 1 || fmt.Sprint(s.Timeline[0].Target.Nodes) != "[broker-3]" {
		t.Errorf("with a broker:\n%s", text)
	}
}

// Goal: a placement has each known broker once. Partitions without a known broker go to the brokers in turn.
func TestPlacementOnKnownBrokers(t *testing.T) {
	m := &model{}
	m.nodes = []node{{id: 10}, {id: 20}, {id: 30}}
	for want, replicas := range map[string][][]int32{"[[3 1]]": {{30, 99, 30, 10}}, "[[1] [2]]": {{99}, {99}}} {
		var placed topic
		if m.place(&placed, replicas); fmt.Sprint(placed.replicas) != want {
			t.Errorf("%v: got %v, want %s", replicas, placed.replicas, want)
		}
	}
}
