package model

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"golang.org/x/tools/txtar"

	"github.com/windtunnel/windtunnel/importer/internal/clusterfile"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/live"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

func fromFiles(t *testing.T, options userfile.Options, names ...string) *Cluster {
	t.Helper()
	t.Chdir("testdata")
	defer t.Chdir("..")
	d, err := clusterfile.Read(names, options)
	if err != nil {
		t.Fatal(err)
	}
	return FromFiles(d)
}

// Goal: each format gives the settings that it states, names what it leaves open with file and line, and keeps its secrets.
func TestFiles(t *testing.T) {
	for names, want := range map[string][]string{
		"strimzi.yaml": {"release: 4.0", "No file names a zone", "log.retention.ms: 604800000", "min.insync.replicas: 2",
			"replication.factor: 3 }", "count: 2, capacity: 100GiB", "cores: 2", "tls: true", "Orders_v1: { partitions: 6"},
		"topics.txt groups.txt producer.properties": {"replicas: [[2, 3], [3, 1]]", `"compact,delete", min.insync.replicas: 2`,
			"acks: 1, linger.ms: 20", "producer.properties:3: enable.idempotence is left out", "group: billing, count: 2"},
		"msk": {"zones: [eu-west-1a, eu-west-1b]", "main.tf:22: log.retention.hours depends on", "main.tf:28: Kafka 3.5 is older",
			"unclean.leader.election.enable: true", "shop.orders: { partitions: 8, replication.factor: 3", "machine: kafka.m7g.xlarge"},
		"spring server.properties": {`acks: "-1"`, "batch.size: 32KiB", "linger.ms: 20", "isolation.level: read_committed",
			"application.yml:24: max.poll.records depends on", "--spring-profile fast", "nodes: [eu-1a, zone-b, zone-c]"},
		"spring/application.yml spring/application-prod.properties": {"acks: 1"},
		"chart": {"release: 3.8", "metadata: zookeeper", "racks: false"},
	} {
		_, text := load(t, fromFiles(t, userfile.Options{}, strings.Fields(names)...), Outage{})
		flat := strings.Join(strings.Fields(strings.ReplaceAll(filepath.ToSlash(text), "\n#", "")), " ")
		for _, piece := range want {
			if !strings.Contains(flat, piece) {
				t.Errorf("%s: no %q in:\n%s", names, piece, text)
			}
		}
		if strings.Contains(text, "hunter2") || strings.Contains(text, "kafka-1") {
			t.Errorf("%s: a secret or an address in:\n%s", names, text)
		}
	}
}

// Goal: files lead to the right verdict on a zone outage. Without racks, or with one replica, the cluster fails it.
func TestVerdictOfFiles(t *testing.T) {
	testtier.Long(t)
	for name, passes := range map[string]bool{"strimzi.yaml": true, "topics.txt": true, "chart": false, "msk": false} {
		s, text := load(t, fromFiles(t, userfile.Options{}, name), Outage{})
		outcome, err := runner.Run(s, runner.Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if got := outcome.Result.Verdict; got != map[bool]reports.Verdict{true: reports.Pass, false: reports.Fail}[passes] {
			t.Errorf("%s: %v:\n%s", name, got, text)
		}
	}
}

// Goal: a producer with acks=1 loses records with every seed, although a guessed load has hardly any in flight.
func TestAcksOneFailsWithEverySeed(t *testing.T) {
	testtier.Long(t)
	s, text := load(t, fromFiles(t, userfile.Options{}, "strimzi.yaml", "producer.properties"), Outage{})
	for seed := range uint64(3) {
		outcome, err := runner.Run(s, runner.Options{Seed: seed + 1})
		if err != nil {
			t.Fatal(err)
		}
		if r := outcome.Result; r.Verdict != reports.Fail || r.Records.Lost == 0 || !strings.Contains(r.PlainReasons()[0], "acks=1") {
			t.Errorf("seed %d: %s %q:\n%s", seed+1, r.Verdict, r.ReasonTexts(), text)
		}
	}
	if safe, text := load(t, fromFiles(t, userfile.Options{}, "strimzi.yaml"), Outage{}); len(safe.Timeline) != 1 {
		t.Errorf("with acks=all the outage must be the only event:\n%s", text)
	}
}

// Goal: if either of two zones blocks partitions, the one fails that does not also hold the guessed majority of controllers.
func TestOutageDoesNotRestOnGuessedControllers(t *testing.T) {
	_, text := load(t, fromFiles(t, userfile.Options{}, "msk"), Outage{})
	if !strings.Contains(text, "controllers: { nodes: [eu-west-1a, eu-west-1b, eu-west-1a] }") ||
		!strings.Contains(text, "target: { zone: eu-west-1b }") {
		t.Errorf("it is imported as:\n%s", text)
	}
}

// Goal: files give a live cluster its clients' properties, and the cluster wins where they disagree.
func TestFilesCompleteALiveCluster(t *testing.T) {
	c := &Cluster{Reading: live.Reading{Before: snapshot(0, 10, "orders"), After: snapshot(30, 3010, "orders")}}
	c.files = fromFiles(t, userfile.Options{}, "topics.txt", "producer.properties").files
	s, text := load(t, c, Outage{})
	p := s.Workload.Producers[0]
	if s.Topic("orders").Partitions != 1 || p.Rate().Count != 100 || !slices.Contains(p.Config, spec.KV{Name: "acks", Value: "1"}) ||
		!strings.Contains(text, "topics.txt:3: orders has 3 partitions here and 1") {
		t.Errorf("it is imported as:\n%s", text)
	}
}

// Goal: a managed service that lists no replicas, and a topic with an error, give a scenario that names both.
func TestManagedService(t *testing.T) {
	c := &Cluster{Reading: live.Reading{Before: snapshot(0, 10, "hub"), After: snapshot(30, 100, "hub")}}
	c.After.Metadata.Topics["hub"].Partitions[0] = kadm.PartitionDetail{Topic: "hub", Leader: 20}
	c.After.TopicErrors = map[string]error{"broken": kerr.LeaderNotAvailable}
	s, text := load(t, c, Outage{})
	if !slices.Equal(s.Topic("hub").Replicas[0], []int32{2}) || !strings.Contains(text, "lists no replicas") ||
		!strings.Contains(text, "broken (LEADER_NOT_AVAILABLE)") {
		t.Errorf("it is imported as:\n%s", text)
	}
}

// Goal: any text is refused with an error or becomes a scenario that loads.
func FuzzFiles(f *testing.F) {
	for _, name := range strings.Fields(`strimzi.yaml topics.txt groups.txt server.properties producer.properties
		spring/application.yml msk/modules/topics/main.tf chart/templates/kafka.yaml`) {
		data, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(data))
	}
	for _, input := range filetest.Samples(f) {
		if files := txtar.Parse([]byte(input)).Files; len(files) == 1 {
			f.Add(string(files[0].Data))
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		if d, err := clusterfile.Read([]string{"-"}, userfile.Options{Stdin: strings.NewReader(text)}); err == nil {
			load(t, FromFiles(d), Outage{})
		}
	})
}

// Goal: a cluster whose groups cannot commit during the outage fails, although its consumers go on fetching.
func TestOffsetsTopicWithOneReplicaFails(t *testing.T) {
	c := fromFiles(t, userfile.Options{}, "strimzi.yaml")
	c.files.Cluster.Config = slices.DeleteFunc(c.files.Cluster.Config, func(p fact.Property) bool {
		return strings.HasPrefix(p.Name, "offsets.")
	})
	c.files.Cluster.Config = append(c.files.Cluster.Config, fact.Property{Name: "offsets.topic.replication.factor", Value: "1"})
	s, text := load(t, c, Outage{})
	outcome, err := runner.Run(s, runner.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(outcome.Result.ReasonTexts(),
		func(reason string) bool { return strings.HasPrefix(reason, "coordinator_unavailability") }) {
		t.Errorf("%s %q:\n%s", outcome.Result.Verdict, outcome.Result.ReasonTexts(), text)
	}
}

// Goal: brokers without a zone share those that the files name for controllers, so that an outage takes both.
func TestBrokersJoinTheZonesOfControllers(t *testing.T) {
	c := fromFiles(t, userfile.Options{}, "strimzi.yaml")
	broker, controller := inventory.Node{Broker: true}, inventory.Node{Controller: true, Zones: []string{"b", "c"}}
	c.files.Cluster.Nodes = slices.Repeat([]inventory.Node{broker, controller}, 3)
	s, text := load(t, c, Outage{})
	if len(s.Cluster.Zones) != 3 || !slices.Contains(s.Cluster.Brokers.Nodes, "b") || !strings.Contains(text, "target: { zone: b }") {
		t.Errorf("the outage must take two controllers and a broker:\n%s", text)
	}
}
