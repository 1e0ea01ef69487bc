package model

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/windtunnel/windtunnel/importer/internal/clusterfile"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: a topic that the brokers create gets a producer exactly if the files let it be weak, and no declared topic stands for it.
func TestBrokersTopicsGetProbes(t *testing.T) {
	const sound = "default.replication.factor: 3, min.insync.replicas: 2"
	for _, c := range []struct {
		config, topic string
		want          []string
	}{
		{sound, "replicas: 3", nil},
		{"min.insync.replicas: 2", "replicas: 3", []string{"to-auto-created"}},
		{"min.insync.replicas: 2", "partitions: 3", nil},
		{"min.insync.replicas: 2, auto.create.topics.enable: false", "replicas: 3", nil},
		{"default.replication.factor: 3", "config: { min.insync.replicas: 2 }", []string{"to-auto-created"}},
		{sound + ", unclean.leader.election.enable: true", "config: { unclean.leader.election.enable: false }", []string{"to-auto-created"}},
		{sound + ", transaction.state.log.min.isr: 3", "replicas: 3", []string{"transactions"}},
		{sound + ", transaction.state.log.min.isr: 2", "replicas: 3", nil},
		{sound + ", transaction.state.log.min.isr: 3, transaction.state.log.replication.factor: 4", "replicas: 3", []string{"transactions"}},
		{sound + ", transaction.state.log.replication.factor: 2", "replicas: 3", []string{"transactions"}},
		{sound + ", transaction.state.log.replication.factor: 3", "replicas: 3", nil},
	} {
		t.Chdir(t.TempDir())
		text := "{ kind: Kafka, metadata: { name: bus }, spec: { kafka: { replicas: 3, config: { " + c.config + " } } } }\n---\n" +
			"{ kind: KafkaTopic, metadata: { name: t }, spec: { " + c.topic + " } }\n"
		if err := os.WriteFile("k.yaml", []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		for probes, want := range map[bool][]string{true: c.want, false: nil} {
			if got := producersOf(t, Outage{None: true, ProbesBrokersTopics: probes}); !slices.Equal(got[1:], want) {
				t.Errorf("%s, and a topic with %s: the producers are %v, want to-t and %v", c.config, c.topic, got, want)
			}
		}
	}
}

// Goal: the transaction log gets a probe only for what the files state, and only if no producer has transactions already.
func TestWhenTransactionsGetAProbe(t *testing.T) {
	const cluster = "{ kind: Kafka, metadata: { name: bus }, spec: { kafka: { replicas: %d, config: { %s } } } }\n"
	const noSpare = "transaction.state.log.min.isr: 3"
	for _, c := range []struct {
		brokers          int
		config, producer string
		want             bool
	}{
		{3, noSpare, "acks=all", true},
		{3, noSpare, "transactional.id=a", false},
		{2, "", "acks=all", false},
		{2, "transaction.state.log.min.isr: 2", "acks=all", true},
		{1, "transaction.state.log.min.isr: 1", "acks=all", false},
		{3, "transaction.state.log.min.isr: '${ISR:-3}'", "acks=all", false},
	} {
		s := checkedScenario(t, "k.yaml", fmt.Sprintf(cluster, c.brokers, c.config), "producer.properties", c.producer+"\n")
		if slices.ContainsFunc(s.Workload.Producers, func(p spec.Producer) bool { return p.Name == "transactions" }) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

// Goal: of a program's computed settings, only acks runs as all. A stated acks stays.
func TestComputedAcks(t *testing.T) {
	for arguments, want := range map[string]string{"acks=wanted()": "all", "acks=1, retries=wanted()": "1"} {
		s := checkedScenario(t, "requirements.txt", "kafka-python==2.0.2\n",
			"a.py", "from kafka import KafkaProducer\nKafkaProducer("+arguments+")\n")
		p := s.Workload.Producers[0]
		hasOtherAll := slices.ContainsFunc(p.Config, func(kv spec.KV) bool { return kv.Name != "acks" && kv.Value == "-1" })
		if (p.Settings.Acks < 0) != (want == "all") || hasOtherAll {
			t.Errorf("%s: got %v", arguments, p.Config)
		}
	}
}

// Goal: a computed setting other than acks stays unknown, also if it would take -1. So do Java's acks, which a scenario sets to all.
func TestWhatStaysComputed(t *testing.T) {
	for name, text := range map[string]string{
		"a.py":   "from confluent_kafka import Producer\nProducer({'acks': 1, 'linger.ms': wanted()})\n",
		"A.java": "import org.apache.kafka.clients.producer.*;\nclass A { Object p = new KafkaProducer<>(Map.of(\"acks\", wanted())); }\n",
	} {
		d, err := filetest.Read(t, ".\n-- "+name+" --\n"+text)
		if err != nil {
			t.Fatal(err)
		}
		isComputed := func(p fact.Property) bool { return p.At.Kind == fact.Unresolved }
		if got := withComputedAcksAsAll(d.Clients[0]); !slices.ContainsFunc(got, isComputed) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func producersOf(t *testing.T, outage Outage) (names []string) {
	d, err := clusterfile.Read([]string{"."}, userfile.Options{})
	if err != nil {
		t.Fatal(err)
	}
	text, _, err := FromFiles(d).Scenario(outage)
	if err != nil {
		t.Fatal(err)
	}
	s, err := spec.Load(text, "imported")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range s.Workload.Producers {
		if (p.Name == "transactions") != (p.Transaction.Every > 0) {
			t.Errorf("%s has transactions of %s", p.Name, p.Transaction.Every)
		}
		names = append(names, p.Name)
	}
	return names
}

// Goal: a chart that needs Helm puts only its own values in doubt.
func TestGapsOverrideOnlyTheirOwnFiles(t *testing.T) {
	gap := fact.Note{At: origin{File: "values/a.yaml"}, Reach: fact.OfTopics | fact.Overrides, Within: userfile.Absolute("charts/a/t.yaml")}
	o := origins{gaps: []fact.Note{gap}, modules: userfile.Modules{}}
	for file, isInDoubt := range map[string]bool{"charts/a/t.yaml": true, "charts/ab/t.yaml": false, "t.yaml": false} {
		if o.withGaps("topics.t.replication.factor", origin{File: file}).InDoubt() != isInDoubt {
			t.Errorf("a value in %s: want in doubt %v", file, isInDoubt)
		}
	}
	for file, isInDoubt := range map[string]bool{"charts/a/u.yaml": true, "values/b.yaml": true, "t.yaml": false} {
		if o.withGaps("topics.t.replication.factor", origin{File: file}.DefaultOf("Kafka")).InDoubt() != isInDoubt {
			t.Errorf("a default in %s: want in doubt %v", file, isInDoubt)
		}
	}
}

// Goal: a gap overrides no literal that it lists.
func TestLiteralsThatAGapKeeps(t *testing.T) {
	gap := fact.Note{Reach: fact.OfTopics | fact.Overrides, Literals: "a/t.yaml:12\na/t.yaml:30\n"}
	for at, want := range map[origin]bool{
		{File: "a/t.yaml", Line: 12}: false, {File: "a/t.yaml", Line: 30}: false,
		{File: "a/t.yaml", Line: 3}: true, {File: "t.yaml", Line: 12}: true,
	} {
		if overrides(gap, at) != want {
			t.Errorf("%s: want %t", at, want)
		}
	}
}

// Goal: a gap overrides each file that it lists, and every file if it lists none.
func TestFilesThatAGapOverrides(t *testing.T) {
	for _, within := range []string{"", userfile.Absolute("a.yaml") + string(os.PathListSeparator) + userfile.Absolute("b.yaml")} {
		if !overrides(fact.Note{Reach: fact.OfTopics | fact.Overrides, Within: within}, origin{File: "b.yaml"}) {
			t.Errorf("%q does not override b.yaml", within)
		}
	}
}

// Goal: a consumer that starts at the end has that setting once, under its library's own name.
func TestLatestIsStatedOnce(t *testing.T) {
	const program = "-- go.mod --\nmodule a\nrequire github.com/segmentio/kafka-go v0.4.47\n-- a.go --\npackage a\n" +
		"import \"github.com/segmentio/kafka-go\"\nvar r = kafka.NewReader(kafka.ReaderConfig{GroupID: \"g\", %s})\n"
	for files, want := range map[string]string{
		fmt.Sprintf(program, "StartOffset: kafka.LastOffset"): "[{StartOffset LastOffset}]",
		fmt.Sprintf(program, ""):                              "[]",
		"-- c.properties --\ngroup.id=g\n":                    "[{auto.offset.reset latest}]",
		"-- go.mod --\nmodule a\nrequire github.com/IBM/sarama v1.45.0\n-- a.go --\npackage a\nimport \"github.com/IBM/sarama\"\n" +
			"func f() { sarama.NewConsumerGroup(nil, \"g\", sarama.NewConfig()) }\n": "[{Consumer.Offsets.Initial OffsetNewest}]",
	} {
		var pairs []string
		for _, f := range txtar.Parse([]byte(files)).Files {
			pairs = append(pairs, f.Name, string(f.Data))
		}
		s := checkedScenario(t, pairs...)
		if got := fmt.Sprint(s.Workload.Consumers[0].Config); got != want {
			t.Errorf("got %s, want %s in %s", got, want, files)
		}
	}
}
