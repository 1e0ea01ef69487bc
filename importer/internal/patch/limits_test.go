package patch

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/clusterfile"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

func mskFile(arguments string) string {
	return "-- main.tf --\nresource \"aws_msk_cluster\" \"bus\" {\n" + strings.ReplaceAll(arguments, "; ", "\n") + "\n}\n"
}

// Goal: the search learns which properties a platform refuses. The lists are those of MSK's guide and of Strimzi's source.
func TestRefusedProperties(t *testing.T) {
	standard := mskFile("number_of_broker_nodes = 3")
	express := mskFile(`number_of_broker_nodes = 3; broker_node_group_info { instance_type = "express.m7g.large" }`)
	for _, c := range []struct {
		files, property string
		isRefused       bool
	}{
		{standard, "zookeeper.session.timeout.ms=6000", false},
		{standard, "zookeeper.session.timeout.ms=5999", true},
		{standard, "replica.lag.time.max.ms=30000", false},
		{standard, "replica.lag.time.max.ms=30001", true},
		{standard, "replica.socket.timeout.ms=10000", true},
		{standard, "replica.socket.timeout.ms=null", false},
		{express, "zookeeper.session.timeout.ms=6000", true},
		{express, "log.retention.ms=86400000", false},
		{threeBrokers, "broker.heartbeat.interval.ms=1000", true},
		{threeBrokers, "controller.quorum.fetch.timeout.ms=3000", false},
	} {
		limits := NewLimits(Source{Scenario: scenarioOf(must(filetest.Read(t, c.files)))})
		if limits.Refuses(cureOf("cluster.brokers.config."+c.property)) != c.isRefused {
			t.Errorf("%s: want refused %t in %s", c.property, c.isRefused, c.files)
		}
	}
}

// Goal: a cure gets a number of brokers that MSK accepts for its subnets, also if no file shows how many those are.
func TestBrokersForSubnets(t *testing.T) {
	const twoSubnets = `number_of_broker_nodes = 2; broker_node_group_info { client_subnets = ["a", "b"] }`
	for _, c := range []struct {
		files               string
		wanted, zones, want int
	}{
		{mskFile(twoSubnets), 3, 2, 4},
		{mskFile(twoSubnets), 3, 3, 3},
		{mskFile(twoSubnets), 4, 3, 6},
		{mskFile("number_of_broker_nodes = 6"), 9, 3, 12},
		{mskFile(`number_of_broker_nodes = 6; broker_node_group_info { instance_type = "express.m7g.large" }`), 7, 3, 9},
		{threeBrokers, 4, 3, 4},
	} {
		limits := NewLimits(Source{Scenario: scenarioOf(must(filetest.Read(t, c.files)))})
		if got := limits.Brokers(c.wanted, c.zones); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

// Goal: a value of a rendered chart is found in the values, in any spelling, and no line is guessed.
func TestInValues(t *testing.T) {
	t.Chdir(t.TempDir())
	write("out.rendered", "# Source: kafka/templates/configmap.yaml\n")
	write("plan.rendered", "{}")
	write("values.yaml", "# minInsyncReplicas: 1\nminInsyncReplicas: 1\nextraConfig: |\n  num.io.threads=4\nreplicas: 1\nreplicaCount: 1\n")
	for _, c := range []struct {
		path, name, value, file string
		line                    int
	}{
		{"values.yaml=out.rendered", "min.insync.replicas", "1", "values.yaml", 2},
		{"values.yaml:7=out.rendered", "num.io.threads", "4", "values.yaml", 4},
		{"values.yaml=out.rendered", "num.io.threads", "8", "values.yaml", 0},
		{"values.yaml=out.rendered", "count", "1", "values.yaml", 0},
		{".=out.rendered", "num.io.threads", "4", "values.yaml", 4},
		{".=out.rendered", "num.io.threads", "8", "", 0},
		{"values.yaml=plan.rendered", "num.io.threads", "4", "", 0},
	} {
		s := &spec.Scenario{ImportedFrom: &spec.Import{Paths: []string{c.path}}}
		_, output, _ := strings.Cut(c.path, "=")
		if file, line := InValues(s, output, spec.KV{Name: c.name, Value: c.value}); file != c.file || line != c.line {
			t.Errorf("%+v: got %s:%d", c, file, line)
		}
	}
}

// Goal: the cure of one environment edits no shared line that would break a smaller environment.
func TestSharedFiles(t *testing.T) {
	const base = "--cluster prod .\n-- base/kustomization.yaml --\nresources: [k.yaml]\n-- base/k.yaml --\n" +
		"kind: Kafka\nmetadata: { name: bus }\nspec:\n  kafka:\n    replicas: 3\n    config:\n      min.insync.replicas: 1\n" +
		"      transaction.state.log.replication.factor: 2\n      transaction.state.log.min.isr: 1\n" +
		"-- prod/kustomization.yaml --\nresources: [../base]\n-- staging/kustomization.yaml --\nresources: [../base]\n" +
		"patches:\n  - patch: |\n      kind: Kafka\n      metadata: { name: bus }\n      spec:\n        kafka: "
	const minISR, defaultFactor = "min.insync.replicas=2", "default.replication.factor=3"
	for _, c := range []struct {
		staging, property string
		isEdited          bool
	}{
		{"{ replicas: 2 }", defaultFactor, false},
		{"{ replicas: 2 }", minISR, false},
		{"{ replicas: 2 }", "transaction.state.log.min.isr=2", false},
		{"{ replicas: 2 }", "num.io.threads=16", true},
		{"{ replicas: 3 }", defaultFactor, true},
		{"{ replicas: 3 }", minISR, true},
		{"{ replicas: 1, config: { min.insync.replicas: 1 } }", minISR, true},
		{"{ config: { offsets.topic.replication.factor: 2 } }", minISR, false},
		{"{ config: { transaction.state.log.replication.factor: 2 } }", minISR, false},
		{"{ config: { num.partitions: 1 } }", minISR, true},
		{"{ config: { offsets.topic.replication.factor: 2 } }", defaultFactor, true},
	} {
		src := Source{Scenario: scenarioOf(must(filetest.Read(t, base+c.staging+"\n")))}
		src.Environments = NewEnvironments(must(clusterfile.ReadEach([]string{"."}, userfile.Options{})).Clusters)
		p := Make(src, cureOf("cluster.brokers.config."+c.property))
		if text := screenOf(p); (len(p.Files()) == 1) != c.isEdited || strings.Contains(text, "only for this environment") == c.isEdited {
			t.Errorf("%+v: %s", c, text)
		}
	}
}

// Goal: the cure of an entry that stands for several equal clients edits each, also if one of them cannot be edited.
func TestEntryOfSeveralClients(t *testing.T) {
	s := scenarioOf(must(filetest.Read(t, "-- a.properties --\nacks=1\n")))
	entry := strings.TrimSuffix(acksAll, ".acks=all")
	for name, text := range map[string]string{"b.properties": "acks=1\n", "c.properties": "acks=1\r"} {
		write(name, text)
		s.Origins = append(s.Origins, spec.Origin{Of: []string{entry}, File: name, Default: "Java"},
			spec.Origin{Of: []string{entry + ".acks"}, File: name, Line: 1})
	}
	s.ImportedFrom.Paths = []string{"."}
	p := Make(Source{Scenario: s}, cureOf(acksAll))
	if text := screenOf(p); len(p.Files()) != 2 || !p.Partial || !strings.Contains(text, "yourself: c.properties") {
		t.Error(text)
	}
}

// Goal: of the edits that the import would read back as wanted, the patch leaves out those that a maintainer would not take.
func TestEditsThatAreLeftOut(t *testing.T) {
	const (
		retention   = "topics.t.config.retention.ms=86400000"
		idempotence = "workload.producers.to-example.config.enable.idempotence=true"
		earliest    = "workload.consumers.g.config.auto.offset.reset=earliest"
		topic       = "-- t.yaml --\nkind: KafkaTopic\nmetadata: { name: t }\nspec:\n  config:\n    "
		channel     = "-- application.properties --\nmp.messaging.incoming.a.group.id=g\n"
		ownSettings = "-- p.properties --\nacks=1\nshop.a=1\nshop.b=1\nschema.registry.url=a\n"
	)
	for _, c := range []struct{ files, cure, why string }{
		{topic + "retention.ms: 600000 # 10 minutes\n", retention, "explains the present value"},
		{topic + "# Keep one hour.\n    retention.ms: 3600000\n", retention, "explains the present value"},
		{topic + "# retention.ms=5 days\n    retention.ms: 600000 # see ticket 12\n", retention, ""},
		{topic + "segment.ms: 600000 # 10 minutes\n    retention.ms: 600000\n", retention, ""},
		{topic + "min.insync.replicas: 1 # since 2 days\n", "topics.t.config.min.insync.replicas=2", ""},
		{ownSettings, idempotence, ""},
		{ownSettings + "shop.c=1\n", idempotence, "may not pass a new key on"},
		{ownSettings + "shop.c=1\n", acksAll, ""},
		{ownSettings + "shop.c=1\ngroup.id=g\n", "workload.consumers.g.config.max.poll.records=9", "may not pass a new key on"},
		{"-- a.properties --\ngroup.id=g\nmax.poll.records=5\n", "workload.consumers.g.config.max.poll.records=9", ""},
		{"p.properties\n" + ownSettings + "shop.c=1\n", idempotence, ""},
		{ownSettings + "shop.c=1\napplication.id=a\n", idempotence, ""},
		{channel, earliest, ""},
		{"-- application.properties --\nspring.kafka.consumer.group-id=g\n", earliest, ""},
		{channel + "mp.messaging.incoming.a.commit-strategy=ignore\n", earliest, "may commit no offsets"},
		{channel + "mp.messaging.incoming.a.failure-strategy=ignore\n", earliest, ""},
		{channel + "-- b/application.properties --\nmp.messaging.incoming.b.commit-strategy=ignore\n", earliest, ""},
		{channel + "mp.messaging.incoming.a.auto.offset.reset=latest\n", earliest, "states this value"},
		{"-- g/application.properties --\nmp.messaging.incoming.a.topic=t\n", earliest, "no file states the group"},
		{"-- g.properties --\nmax.poll.records=9\n", earliest, "no file states the group"},
		{"-- compose.yaml --\nservices: { a: { image: apache/kafka } }\n", "cluster.brokers.ephemeral=false", "starts empty"},
		{"-- a.properties --\ngroup.id=g\nauto.offset.reset=latest\n", "workload.consumers.g.config.max.poll.records=9", ""},
	} {
		p := Make(Source{Scenario: scenarioOf(must(filetest.Read(t, c.files)))}, cureOf(c.cure))
		if text := screenOf(p); (len(p.Files()) == 1) != (c.why == "") || !strings.Contains(text, c.why) {
			t.Errorf("%+v: %s", c, text)
		}
	}
}

// Goal: cures come by gravity. One that builds on another does not make that one take the brokers back into one zone.
func TestCuresOutOfOrder(t *testing.T) {
	s := scenarioOf(must(filetest.Read(t, "-- k.yaml --\n{ kind: Kafka, spec: { kafka: { replicas: 1 } } }\n")))
	parsed, zones := parseCures(s, [][]reports.Change{cureOf("cluster.brokers.nodes=[a, b, c]"), cureOf("cluster.brokers.nodes=[a, a, a, a]")})
	if last := parsed[1]; zones != 3 || len(last) != 1 || last[0].sentence() != "Run 4 brokers." {
		t.Errorf("%d zones, and %+v", zones, last)
	}
}

// Goal: the snippet of several clients of kafkajs has each option once.
func TestOptionsOfKafkaJS(t *testing.T) {
	var lines []string
	for _, name := range []string{"retry.retries", "retry.retries", "maxInFlightRequests", "retry.retries", "maxInFlightRequests"} {
		lines = addOption(lines, kafkaJSLine(ofProducer, spec.KV{Name: name, Value: "1"}))
	}
	const want = "kafka.producer({ ...options, retry: { ...options.retry, retries: 1 }, maxInFlightRequests: 1 })"
	if strings.Join(lines, "") != want {
		t.Error(lines)
	}
}

// Goal: a change under Java's name is no sign that a file with the library's own name has changed.
func TestChangeUnderAnotherName(t *testing.T) {
	s := scenarioOf(must(filetest.Read(t, "-- p.properties --\nrequest.required.acks=1\nqueue.buffering.max.ms=9\n")))
	c := changeAt(s, s.ParseAddress("workload.producers.to-example.config.linger.ms"), "5")
	if got := (&locator{scenario: s}).testedValue(c); got != "9" {
		t.Errorf("the tested value is %s", got)
	}
}

// Goal: Aiven's provider gets only the arguments that its schema has.
func TestPropertiesOfAiven(t *testing.T) {
	s := scenarioOf(must(filetest.Read(t, "-- main.tf --\nresource \"aiven_kafka_topic\" \"t\" {\n  topic_name = \"t\"\n}\n")))
	limits := NewLimits(Source{Scenario: s})
	if limits.Refuses(cureOf("topics.t.config.min.insync.replicas=2")) || !limits.Refuses(cureOf("topics.t.config.compression.zstd.level=3")) {
		t.Error("want only min.insync.replicas")
	}
}

// Goal: two environments that take different values from one line do not share that value.
func TestOneLineWithTwoValues(t *testing.T) {
	reading := func(count string) *reading {
		return &reading{facts: map[key]textFact{{theCluster, brokers}: {Value: count, At: origin{File: "main.tf", Line: 3}}}}
	}
	l := locator{first: reading("3")}
	if name, found := l.ownValueBelow(reading("2"), 3, false); name != brokers || found.Value != "2" {
		t.Errorf("got %q and %+v", name, found)
	}
}

// Goal: a size that was tested for one environment is not written into a line that another environment shares.
func TestSharedHardware(t *testing.T) {
	const module = "-- main.tf --\nvariable \"env\" {}\nvariable \"size\" { default = \"kafka.m5.large\" }\n" +
		"resource \"aws_msk_cluster\" \"bus\" {\n  cluster_name = var.env\n  number_of_broker_nodes = 3\n" +
		"  broker_node_group_info { instance_type = var.size }\n}\n-- staging.tfvars --\nenv = \"staging\"\n" +
		"-- prod.tfvars --\nenv = \"prod\"\n"
	for own, isEdited := range map[string]bool{"": false, "size = \"kafka.m5.xlarge\"\n": true} {
		_, _ = filetest.Read(t, module+own) // it writes the files, and then asks for a choice
		all := must(clusterfile.ReadEach([]string{"."}, userfile.Options{})).Clusters
		p := Make(Source{Scenario: scenarioOf(all[0]), Environments: NewEnvironments(all)}, cureOf("cluster.brokers.machine=kafka.m7g.xlarge"))
		if text := screenOf(p); (len(p.Files()) == 1) != isEdited || strings.Contains(text, "only for this environment") == isEdited {
			t.Errorf("with %q: %s", own, text)
		}
	}
}

// Goal: MSK's minimums hold for a tiered topic, and for no other.
func TestLimitsOfTieredTopics(t *testing.T) {
	const topic = "resource \"kafka_topic\" \"NAME\" {\nname = \"NAME\"\npartitions = 1\nreplication_factor = 3\n"
	files := mskFile(`number_of_broker_nodes = 3; storage_mode = "TIERED"`) + strings.ReplaceAll(topic, "NAME", "plain") + "}\n" +
		strings.ReplaceAll(topic, "NAME", "tiered") + "config = { \"remote.storage.enable\" = true }\n}\n"
	limits := NewLimits(Source{Scenario: scenarioOf(must(filetest.Read(t, files)))})
	for change, want := range map[string]bool{
		"tiered.config.retention.ms=259199999": true, "tiered.config.retention.ms=259200000": false, "tiered.config.retention.ms=-1": false,
		"tiered.config.segment.bytes=50331647": true, "tiered.config.segment.ms=599999": true, "plain.config.segment.bytes=1048576": false,
	} {
		if limits.Refuses(cureOf("topics."+change)) != want {
			t.Errorf("%s: want refused %t", change, want)
		}
	}
}

// Goal: a cure that needs acks=all is left out where the acks have no edit, and only for that producer.
func TestCureWaitsForItsAcks(t *testing.T) {
	const files = "-- a.py --\nfrom confluent_kafka import Producer\nProducer({'acks': level()})\n" +
		"-- b.py --\nfrom confluent_kafka import Producer\nProducer({'acks': 'all'})\n"
	s := scenarioOf(must(filetest.Read(t, files)))
	for program, isWritten := range map[string]bool{"a": false, "b": true} {
		p := Make(Source{Scenario: s}, cureOf("workload.producers.a-to-example.config.acks=0"),
			cureOf("workload.producers."+program+"-to-example.config.retries=7"))
		if text := screenOf(p); (len(p.Files()) == 1) != isWritten || strings.Contains(text, "belongs with the change") == isWritten {
			t.Errorf("a cure for %s: %s", program, text)
		}
	}
}
