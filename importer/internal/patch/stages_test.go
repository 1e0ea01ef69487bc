package patch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func strimziWith(kafka, more string) string {
	return "-- k.yaml --\nkind: Kafka\nmetadata: { name: bus }\nspec:\n  kafka: { " + kafka + " }\n" + more
}

func topicWith(spec string) string {
	return "-- t.yaml --\nkind: KafkaTopic\nmetadata: { name: t }\nspec: { " + spec + " }\n"
}

// Goal: the drills of the first stage get each change that takes effect when it is deployed, and no other.
func TestImmediateChanges(t *testing.T) {
	const client = "-- p.properties --\nacks=1\nbootstrap.servers=bus-kafka-0.bus-kafka-brokers:9092\n"
	s := scenarioOf(must(filetest.Read(t, strimziWith("replicas: 3", "")+topicWith("replicas: 3, partitions: 3")+client)))
	for cure, want := range map[string]int{
		"cluster.brokers.config.min.insync.replicas=2":        1,
		"cluster.brokers.config.default.replication.factor=3": 0,
		"cluster.brokers.count=4":                             0,
		"topics.t.partitions=6":                               1,
		"workload.producers.to-t.one_bootstrap=false":         1,
	} {
		if p := Make(Source{Scenario: s}, cureOf(cure)); len(p.Files()) != 1 || len(p.Immediate) != want {
			t.Errorf("%s: %v\n%s", cure, p.Immediate, screenOf(p))
		}
	}
}

// Goal: an edit waits exactly if a restart would empty a partition, or if Kafka would refuse its replicas.
func TestEditsThatWait(t *testing.T) {
	const (
		ephemeral = "replicas: 3, storage: { type: ephemeral }, config: { num.io.threads: 4 }"
		threads   = "cluster.brokers.config.num.io.threads="
		grown     = "cluster.brokers.count=5; cluster.brokers.config.default.replication.factor="
		pods      = "-- compose.yaml --\nservices:\n  a:\n    image: apache/kafka\n    deploy: { replicas: 3 }\n" +
			"    environment:\n      KAFKA_NUM_PARTITIONS: 2\n"
	)
	oneReplica := topicWith("replicas: 1")
	for _, c := range []struct{ files, cure, later string }{
		{strimziWith(ephemeral, "") + oneReplica, threads + "16", "Set num.io.threads=16 (k.yaml:4). The edit restarts"},
		{strimziWith(ephemeral, "") + oneReplica, threads + "null", "Remove num.io.threads (k.yaml:4). The edit restarts"},
		{strimziWith(ephemeral, "") + oneReplica, "topics.t.replication.factor=3", "Set replication.factor=3 (t.yaml:3)"},
		{strimziWith(ephemeral, "") + topicWith(""), "topics.t.replication.factor=3", "Set default.replication.factor=3 (k.yaml:1)"},
		{strimziWith(ephemeral, "") + oneReplica, "cluster.brokers.count=4", ""},
		{strimziWith("replicas: 3", "  zookeeper: { replicas: 3, storage: { type: ephemeral } }\n") + oneReplica, threads + "16", ""},
		{pods, grown + "3", ""},
		{pods, grown + "4", "Kafka refuses 4 replicas"},
	} {
		p := Make(Source{Scenario: scenarioOf(must(filetest.Read(t, c.files)))}, cureOf(c.cure))
		later := strings.Join(p.Cures[0].Later, "\n")
		if (len(p.Files()) == 1) != (c.later == "") || (later == "") != (c.later == "") || !strings.Contains(later, c.later) {
			t.Errorf("%+v: %s", c, screenOf(p))
		}
	}
}

// Goal: a finding says what to do in place of each edit that the platform does not take, also without the files.
func TestInstead(t *testing.T) {
	s := scenarioOf(must(filetest.Read(t, strimziWith("replicas: 1, storage: { type: ephemeral }", ""))))
	got := NewLimits(Source{Scenario: s}).Instead(cureOf("cluster.brokers.ephemeral=false"), cureOf("cluster.brokers.racks=true"),
		cureOf("cluster.brokers.nodes=[a, b, c]"))
	if len(got[0]) != 1 || len(got[1]) != 0 || !strings.Contains(fmt.Sprint(got[2]), "stays in the zone") {
		t.Errorf("got %q", got)
	}
	const text = "name: a\nduration: 1m\ncluster: { zones: 3, controllers: 3, brokers: 3, managed_by: msk }\n" +
		"topics: { t: { partitions: 1, replication.factor: 3 } }\n"
	written := NewLimits(Source{Scenario: must(spec.Load([]byte(text), "s.yaml"))})
	timeout := cureOf("cluster.brokers.config.replica.socket.timeout.ms=10000")
	if !written.Refuses(timeout) || written.Refuses(cureOf("topics.t.config.segment.ms=600000")) {
		t.Error("MSK refuses only the property of the brokers")
	}
	var none *Limits
	if none.Refuses(timeout) || none.Brokers(5, 3) != 5 || len(none.Instead(timeout)[0]) > 0 {
		t.Error("no limits permit everything")
	}
}

// Goal: a change gets the strictest answer of its own cluster and of its topic's tool.
func TestStrictestLimit(t *testing.T) {
	answering := func(v inventory.Verdict, text string) inventory.LimitsFunc {
		return func(*inventory.Cluster, inventory.Change) inventory.Limit {
			return inventory.Limit{Verdict: v, Text: text}
		}
	}
	d := must(filetest.Read(t, strimziWith("replicas: 3", "")+topicWith("replicas: 2")))
	s := scenarioOf(d)
	l := locator{scenario: s, first: newReading(d)}
	ofTopic := changeAt(s, s.ParseAddress("topics.t.replication.factor"), "3")
	for _, c := range []struct {
		cluster, topic inventory.LimitsFunc
		want           string
	}{
		{answering(inventory.Completed, "cluster"), answering(inventory.Manual, "topic"), "topic"},
		{answering(inventory.Manual, "cluster"), answering(inventory.Completed, "topic"), "cluster"},
		{answering(inventory.Accepted, ""), answering(inventory.Accepted, "topic"), "topic"},
	} {
		if d.Cluster.Limits, d.Topics[0].Limits = c.cluster, c.topic; l.limitOf(ofTopic, 3).Text != c.want {
			t.Errorf("got %+v, want the answer of the %s", l.limitOf(ofTopic, 3), c.want)
		}
	}
	d.Cluster.Limits = answering(inventory.Manual, "own")
	for _, name := range []string{"east", "west"} {
		d.Sites = append(d.Sites, inventory.Site{Name: name, Cluster: inventory.Cluster{Limits: answering(inventory.Manual, name)}})
	}
	for site, want := range map[string]string{"": "own", "east": "east", "west": "west", "north": "own"} {
		if got := l.limitOf(change{kind: ofCluster, site: site}, 3).Text; got != want {
			t.Errorf("%q: got %s", site, got)
		}
	}
	if got := l.limitOf(change{kind: ofProducer}, 3); got != (inventory.Limit{}) {
		t.Errorf("a client is not the platform's: %+v", got)
	}
}
