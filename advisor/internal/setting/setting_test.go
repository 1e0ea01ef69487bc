package setting

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

const source = `name: shop
duration: 1m
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { count: 3, config: { min.insync.replicas: 2, offsets.topic.num.partitions: 1 } }
topics:
  orders: { partitions: 1, replication.factor: 2, replicas: [[1, 2]] }
  app.config: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 1, retention.ms: 5000 } }
workload:
  producers:
    - { name: java, topic: orders, rate: 1/s, config: { linger.ms: 7 } }
    - { name: go, client: sarama, topic: orders, rate: 1/s }
    - { name: c, client: librdkafka, topic: orders, rate: 1/s, config: { queue.buffering.max.ms: 9 } }
  consumers:
    - { name: reader, group: g, topic: orders, config: { session.timeout.ms: 20000 } }
`

func changed(t *testing.T, changes ...reports.Change) *spec.Scenario {
	t.Helper()
	var settings []yamltree.Setting
	for _, c := range changes {
		settings = append(settings, yamltree.Setting(c))
	}
	text, err := spec.Apply([]byte(source), "shop.yaml", settings)
	if err != nil {
		t.Fatalf("%v: %v", changes, err)
	}
	s, err := spec.Load(text, "shop.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Goal: a setting is changed where the user has written it, in the user's spelling, and with what the loader requires beside it.
func TestWhereASettingIsChanged(t *testing.T) {
	s := changed(t, Set(OffsetsReplicas, "[[1, 2, 3]]")...)
	orders, dotted, producers := &s.Topics[0], &s.Topics[1], s.Workload.Producers
	for _, c := range []struct {
		Setting
		to, owner, want string
	}{
		{TopicProperty(orders, MinISR, int64(2)), "3", " ", "[cluster.brokers.config.min.insync.replicas=3]"},
		{TopicProperty(dotted, MinISR, int64(1)), "2", "topic app.config", "[topics.app.config.config.min.insync.replicas=2]"},
		{TopicFactor(orders), "3", "topic orders", "[topics.orders.replication.factor=3 topics.orders.replicas=null]"},
		{TopicFactor(dotted), "2", "topic app.config", "[topics.app.config.replication.factor=2]"},
		{OffsetsTopicFactor(s), "2", " ", "[cluster.brokers.config.offsets.topic.replication.factor=2 cluster.offsets_replicas=null]"},
		{Acks(&producers[1]), "all", "producer go", "[workload.producers.go.config.Producer.RequiredAcks=WaitForAll]"},
		{ClientProperty(Producer(&producers[2]), "linger.ms", ""), "5", "producer c", "[workload.producers.c.config.queue.buffering.max.ms=5]"},
		{ClientProperty(Producer(&producers[1]), "max.block.ms", ""), "5", "producer go", "[]"},
		{Plain(spec.OfEvent.Numbered(0).At("gap"), "1s"), "5s", " ", "[timeline.0.gap=5s]"},
	} {
		if got := fmt.Sprint(c.To(c.to)); got != c.want || c.Kind+" "+c.Owner != c.owner {
			t.Errorf("%s of %s %s: got %s, want %s", c.Name, c.Kind, c.Owner, got, c.want)
		}
	}
}

// Goal: a change has Java's name and unit whatever its library calls it, and the effective value is that of its own owner.
func TestPropertyOf(t *testing.T) {
	s := changed(t)
	for change, want := range map[string]string{
		"cluster.brokers.config.offsets.topic.num.partitions=3":  "{offsets.topic.num.partitions } 3 1",
		"cluster.brokers.config.zookeeper.session.timeout.ms=1":  "{broker.session.timeout.ms } 1 9000",
		"topics.app.config.config.min.insync.replicas=3":         "{min.insync.replicas } 3 1",
		"workload.producers.java.config.linger.ms=1":             "{linger.ms java} 1 7",
		"workload.producers.c.config.queue.buffering.max.ms=1":   "{linger.ms librdkafka} 1 9",
		"workload.producers.go.config.Producer.Retry.Backoff=2s": "{retry.backoff.ms sarama} 2000 100",
		"workload.consumers.reader.config.session.timeout.ms=1":  "{session.timeout.ms java} 1 20000",
	} {
		path, value, _ := strings.Cut(change, "=")
		p := PropertyOf(s, reports.Change{Path: path, Value: value})
		if got := fmt.Sprintf("%v %s %d", p.Property, p.Value, p.Effective); got != want || !p.IsNumber ||
			p.Spell(int64(Number(p.Value))) != value {
			t.Errorf("%s: got %s, want %s", change, got, want)
		}
	}
	const written = "workload.producers.c.config.queue.buffering.max.ms"
	if got := AsWritten(s, reports.Change{Path: "workload.producers.c.config.linger.ms"}); got.Path != written {
		t.Error(got)
	}
}

// Goal: a change of the cluster's shape loads, takes the zones in turn, and moves only the nodes that it must.
func TestLayouts(t *testing.T) {
	assumed := &spec.Scenario{Guessed: []string{"x"}, Origins: []spec.Origin{{Of: []string{"cluster.controllers"}, Subject: "x"}}}
	stated := &spec.Scenario{}
	oneZone := slices.Concat(Set(Cluster.At("zones"), "[a]"), Set(Controllers.At("count"), 3))
	combined := slices.Concat(Set(Controllers.At("count"), 3), Set(Controllers.At("combined_with"), "[broker-1, broker-2, broker-3]"))
	for _, c := range []struct {
		base          []reports.Change
		source        *spec.Scenario
		find          func(*Files, *spec.Scenario) Setting
		was, to, want string
	}{
		{nil, stated, BrokerCount, "3", "4", "[a b c a] [a]"},
		{nil, stated, ControllerCount, "1", "3", "[a b c] [a b c]"},
		{nil, stated, ZoneCount, "3", "2", "[a b a] [a]"},
		{oneZone, stated, ZoneCount, "1", "3", "[a zone-2 zone-3] [a a a]"},
		{oneZone, assumed, ZoneCount, "1", "3", "[a zone-2 zone-3] [a zone-2 zone-3]"},
		{oneZone, stated, ControllerZoneCount, "1", "2", "[a a a] [a zone-2 a]"},
		{combined, stated, ZoneCount, "3", "2", "[a b a] [a b a]"},
		{combined, stated, ControllerCount, "3", "1", "[a b c] [a]"},
	} {
		found := c.find(&Files{Source: c.source}, changed(t, c.base...))
		s := changed(t, slices.Concat(c.base, found.To(c.to))...)
		if got := fmt.Sprint(BrokerZones(s), ControllerZones(s)); got != c.want || found.Value != c.was {
			t.Errorf("%s from %s to %s: got %s, want %s", found.Path, found.Value, c.to, got, c.want)
		}
	}
	if same := BrokerCount(nil, changed(t)).To("3"); same != nil {
		t.Error(same)
	}
}

// Goal: replicas share a zone only if another zone is free for them.
func TestSharesZones(t *testing.T) {
	s := changed(t, slices.Concat(Set(Cluster.At("zones"), "[a, b]"), Set(Brokers.At("count"), 4))...)
	for _, c := range []struct {
		replicas spec.Assignment
		want     bool
	}{{spec.Assignment{{1, 2}, {1, 3}}, true}, {spec.Assignment{{1}, {1, 2}, {1, 2, 3}}, false}} {
		if SharesZones(s, c.replicas) != c.want {
			t.Errorf("%v: want %v", c.replicas, c.want)
		}
	}
	if got := LargestZone([]string{"a", "b", "b", "c"}); got != 2 {
		t.Error(got)
	}
}

// Goal: a value has the place of its first origin with a file, is assumed only while the scenario says so, and shares a finding
// only with equal settings of the same line.
func TestPlaces(t *testing.T) {
	f := &Files{Source: &spec.Scenario{Guessed: []string{"open"}, Origins: []spec.Origin{
		{Of: []string{"topics.a", "topics.b", "topics.c"}, Subject: "stated since"},
		{Of: []string{"topics.a", "topics.b", "topics.c"}, File: "t.yaml", Line: 3, Column: 5},
		{Of: []string{"topics.d"}, File: "t.yaml", Subject: "open"},
	}}}
	factor := func(topic string, value int) Setting {
		return Plain(spec.OfTopic.Named(topic).At("replication.factor"), value)
	}
	a, b, c, d := factor("a", 1), factor("b", 1), factor("c", 2), factor("d", 1)
	if f.PlaceOf(a.Path) != (Place{"t.yaml", 3, 5}) || f.PlaceOf(a.Path).Location() != "t.yaml:3" || f.PlaceOf(d.Path).Location() != "t.yaml" {
		t.Error(f.PlaceOf(a.Path), f.PlaceOf(d.Path))
	}
	if f.IsAssumed(a.Path) || !f.IsAssumed(d.Path) || f.PlaceOf("cluster") != (Place{}) {
		t.Error("only the factor of d is assumed, and the cluster has no place")
	}
	if groups := f.ByPlace([]Setting{a, c, d, b}); len(groups) != 3 || len(groups[0]) != 2 {
		t.Error(groups)
	}
}

// Goal: a default that an import has written out is no line that the user could remove, also if a gap has put it in doubt.
func TestIsWritten(t *testing.T) {
	at := Producer(&changed(t).Workload.Producers[0]).at.Config("linger.ms")
	client := spec.Origin{Of: []string{"workload.producers.java.config"}, File: "a.go", Line: 4, Column: 2, Default: "Java"}
	for _, c := range []struct {
		spec.Origin
		want bool
	}{
		{spec.Origin{File: "a.go", Line: 4, Column: 9}, true},
		{spec.Origin{File: "a.go", Line: 4, Column: 9, Assumed: "computed"}, true},
		{spec.Origin{File: "a.go", Line: 5, Column: 2, Assumed: "computed"}, true},
		{spec.Origin{File: "a.go", Line: 5, Assumed: "computed"}, true},
		{spec.Origin{File: "a.go", Line: 4, Column: 2}, true},
		{spec.Origin{File: "b.go", Line: 4, Column: 2, Assumed: "computed"}, true},
		{spec.Origin{File: "a.go", Line: 4, Column: 2, Assumed: "the version is not known"}, false},
		{spec.Origin{File: "go.mod", Line: 7, Default: "version 1"}, false},
	} {
		s := changed(t)
		c.Of = []string{at.String()}
		s.Origins = []spec.Origin{client, c.Origin}
		if got := (&Files{Source: s}).IsWritten(at); got != c.want {
			t.Errorf("%+v: got %t", c.Origin, got)
		}
	}
	ofBrokers := Brokers.Config("num.replica.fetchers")
	for column, want := range map[int64]bool{0: false, 9: true} { // MSK's default follows from the line of an assumed size
		s := changed(t)
		s.Origins = []spec.Origin{{Of: []string{ofBrokers.String()}, File: "a.yaml", Line: 4, Column: column, Assumed: "a parameter"}}
		if got := (&Files{Source: s}).IsWritten(ofBrokers); got != want {
			t.Errorf("column %d: got %t", column, got)
		}
	}
	if !(&Files{Source: changed(t)}).IsWritten(at) {
		t.Error("a scenario without origins has written all its properties")
	}
}
