package settings

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Goal: a property means the same wherever it is written, the stronger source
// wins, and an error names the place. Method: small files and what comes of them.

func written(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFormsOfOneFile(t *testing.T) {
	forms := map[string]string{
		"a.properties": "# comment\n! comment\nnode.id = 7\nlog.retention.ms:1000\nprocess.roles broker,\\\n   controller\nbroker.rack=\\u007a\\ one\n",
		"a.yaml":       "node.id: 7\nlog.retention.ms: 1000\nprocess.roles: [broker, controller]\nbroker.rack: z one # a zone\n",
		"b.yml":        "node: {id: 7}\nlog:\n  retention:\n    ms: 1000\nprocess.roles: broker,controller\nbroker.rack: \"z one\"\n",
	}
	for name, text := range forms {
		given, err := File(written(t, name, text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		s, err := Parser{}.Parse(given)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		got := []any{s.Node.NodeID, s.Node.ProcessRoles, s.Broker.TopicDefaults.RetentionMillis, s.Broker.BrokerRack}
		if diff := cmp.Diff([]any{int64(7), "broker,controller", int64(1000), "z one"}, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestTheStrongerSourceWins(t *testing.T) {
	file, err := File(written(t, "a.properties", "node.id=1\nnum.partitions=2\nlog.retention.ms=3\n"))
	if err != nil {
		t.Fatal(err)
	}
	environment := Environment([]string{"PATH=/bin", "WINDTUNNEL_NUM_PARTITIONS=4", "WINDTUNNEL_LOG_RETENTION_MS=5",
		"WINDTUNNEL_LISTENER_NAME_EXTERNAL_SSL_KEYSTORE_LOCATION=/key.pem"})
	flags, err := Flags([]string{"log.retention.ms=6"})
	if err != nil {
		t.Fatal(err)
	}
	s, err := Parser{}.Parse(file, environment, flags)
	if err != nil {
		t.Fatal(err)
	}
	tls, err := s.TLS("EXTERNAL", false)
	if err != nil {
		t.Fatal(err)
	}
	got := []any{s.Node.NodeID, s.Broker.NumPartitions, s.Broker.TopicDefaults.RetentionMillis, tls.KeystoreLocation}
	if diff := cmp.Diff([]any{int64(1), int64(4), int64(6), "/key.pem"}, got); diff != "" {
		t.Error(diff)
	}
}

// Goal: a node starts beside a Service of its own name. Method: what Kubernetes sets for two
// of them, with one variable that is meant.
func TestServicesAreNoProperties(t *testing.T) {
	got := Environment([]string{
		"WINDTUNNEL_SERVICE_HOST=10.0.0.1", "WINDTUNNEL_SERVICE_PORT=9092", "WINDTUNNEL_SERVICE_PORT_CLIENTS=9092",
		"WINDTUNNEL_PORT=tcp://10.0.0.1:9092", "WINDTUNNEL_PORT_9092_TCP=tcp://10.0.0.1:9092", "WINDTUNNEL_PORT_9092_TCP_PROTO=tcp",
		"WINDTUNNEL_PORT_9092_TCP_PORT=9092", "WINDTUNNEL_PORT_9092_TCP_ADDR=10.0.0.1",
		"WINDTUNNEL_ADMIN_SERVICE_HOST=10.0.0.2", "WINDTUNNEL_ADMIN_PORT=tcp://10.0.0.2:9644",
		"WINDTUNNEL_NODE_ID=1",
	})
	if len(got) != 1 || got[0].Name != "node.id" {
		t.Errorf("%v; want node.id alone", got)
	}
}

// Goal: every property can be set by the environment, credentials and names with
// hyphens and underscores too. Method: variables and the names that they mean.
func TestVariablesAreProperties(t *testing.T) {
	var got []string
	for _, g := range Environment([]string{
		"WINDTUNNEL_LISTENER_NAME_CLIENTS_SCRAM_SHA_512_SASL_JAAS_CONFIG=a",
		"WINDTUNNEL_LISTENER_NAME_CLIENTS_SCRAM___SHA___256_SASL_JAAS_CONFIG=b",
		"WINDTUNNEL_LISTENER_NAME_SASL__SSL_PLAIN_SASL_JAAS_CONFIG=c",
		"WINDTUNNEL_WINDTUNNEL_BOOTSTRAP_SCRAM=d=e",
		"WINDTUNNEL_=f", "OTHER=g",
	}) {
		got = append(got, g.Name+" is "+g.Value)
	}
	want := []string{
		"listener.name.clients.scram-sha-512.sasl.jaas.config is a",
		"listener.name.clients.scram-sha-256.sasl.jaas.config is b",
		"listener.name.sasl_ssl.plain.sasl.jaas.config is c",
		"windtunnel.bootstrap.scram is d=e",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestErrorsNameThePlaceAndTheCure(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"a.properties", "\nlog.retentoin.ms=1\n", `a.properties:2: broker property "log.retentoin.ms" is unknown to Kafka 4.4; did you mean "log.retention.ms"?`},
		{"a.properties", "listenres=PLAINTEXT://:1\n", `a.properties:1: broker property "listenres" is unknown to Kafka 4.4; did you mean "listeners"?`},
		{"a.properties", "num.io.thread=8\n", `a.properties:1: broker property "num.io.thread" is unknown to Kafka 4.4; did you mean "num.io.threads"?`},
		{"a.properties", "log.cleaner.threads=0\n",
			`a.properties:1: broker property "log.cleaner.threads" is not supported (compaction has no threads of its own): set log.cleaner.enable`},
		{"a.properties", "\nssl.key.password=${env:PW}\n", `a.properties:2: ssl.key.password: the config provider "env" is not declared`},
		{"a.yaml", "a: 1\nnum.partitions: many\n", `a.yaml:`},
		{"a.yaml", "num.partitions: many\n", `a.yaml:1: broker property num.partitions="many" must be a whole number in 1 .. 10000`},
		{"a.yaml", "num:\n  partitions: {a: [b]}\n  x: 1\n", `a.yaml:2: broker property "num.partitions.a" is unknown`},
		{"a.yaml", "- a\n", "a.yaml:1: expected a mapping"},
		{"a.properties", "node.id=1\nbroker.id=2\n", "a.properties:2: node property \"broker.id\" is another name of node.id"},
		{"a.properties", "listener.name.x.num.partitions=1\n", `cannot be set for one listener`},
		{"a.properties", "ssl.client.auth=maybe\n", `a.properties:1: ssl property ssl.client.auth="maybe" must be one of: none, requested, required`},
		{"a.properties", "a=\\uzzzz\n", "a.properties:1: \\u needs four hexadecimal digits"},
	} {
		given, err := File(written(t, c.name, c.text))
		if err == nil {
			_, err = Parser{}.Parse(given)
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v\nwant %s", c.text, err, c.want)
		}
	}
}

// Whoever brings a file of Kafka's learns of all that it must lose at once, not of
// one line with each start.
func TestAllMistakesAreTold(t *testing.T) {
	given, err := File(written(t, "a.properties",
		"node.id=x\nconfluent.tier.enable=true\nlog.dirs=/data\nbroker.rack=${env:ZONE}\nlog.retentoin.ms=1\nssl.client.auth=maybe\n"))
	if err != nil {
		t.Fatal(err)
	}
	_, err = Parser{}.Parse(given)
	if err == nil {
		t.Fatal("nothing is wrong")
	}
	var lines []string
	for line := range strings.Lines(err.Error()) {
		_, place, _ := strings.Cut(line, "a.properties:")
		lines = append(lines, place[:1])
	}
	slices.Sort(lines)
	if diff := cmp.Diff([]string{"1", "2", "4", "5", "6"}, lines); diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

// Goal: harmless lines and repeated keys are reported by default, and refused with their
// place in strict mode.
func TestWarningsAndStrictMode(t *testing.T) {
	path := written(t, "a.properties", "num.partitions=1\nnum.io.threads=8\nnode.id=1\nbroker.id=1\nnum.partitions=6\n")
	given, err := File(path)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Parser{}.Parse(given)
	if err != nil {
		t.Fatal(err)
	}
	want := [][]string{{"num.io.threads", "broker.id"}, {"num.partitions (" + path + ":1, replaced by " + path + ":5)"}}
	if diff := cmp.Diff(want, [][]string{s.Ignored, s.Repeated}); diff != "" || s.Broker.NumPartitions != 6 {
		t.Errorf("num.partitions=%d\n%s", s.Broker.NumPartitions, diff)
	}
	_, err = Parser{Strict: true}.Parse(given)
	for _, want := range []string{`:2: property "num.io.threads" has no effect`, `:4: property "broker.id"`, ":5) is set twice"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("strict: %v\nwant %s", err, want)
		}
	}
}

// Goal: KAFKA_* variables become the properties that Kafka's container image makes of them,
// and those for the JVM, for Kubernetes and for clients become none.
func TestKafkaEnvironment(t *testing.T) {
	secrets := filepath.Dir(written(t, "password", "hush\n"))
	given, err := KafkaEnvironment([]string{
		"KAFKA_NODE_ID=1", "KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG=a=b",
		"KAFKA_SSL_KEYSTORE_FILENAME=node.jks", "KAFKA_SSL_KEYSTORE_CREDENTIALS=password",
		"KAFKA_OPTS=-Da", "KAFKA_HEAP_OPTS=-Xmx1G", "KAFKA_LOG4J_ROOT_LOGLEVEL=WARN", "KAFKA_JMX_PORT=1", "KAFKA_VERSION=4",
		"KAFKA_PORT=tcp://10.0.0.1:9092", "KAFKA_SERVICE_HOST=10.0.0.1", "KAFKA_URL=kafka://a:1", "KAFKA_CLIENT_CERT_KEY=k", "CLUSTER_ID=c",
	}, secrets)
	var got []string
	for _, g := range given {
		got = append(got, g.Name+" is "+g.Value)
	}
	want := []string{"node.id is 1", "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config is a=b",
		"ssl.keystore.location is " + filepath.Join(secrets, "node.jks"), "ssl.keystore.password is hush"}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

func FuzzYAML(f *testing.F) {
	f.Add("a: b\nc:\n  d: [1, 2]\n")
	f.Fuzz(func(t *testing.T, text string) {
		given, err := parseYAML("f", []byte(text))
		for _, g := range given {
			if err == nil && g.Where == "" {
				t.Errorf("%q has no place", g.Name)
			}
		}
	})
}

// Goal: tuning lines, features that are switched off and empty values are accepted, and listed as ignored.
func TestHarmlessLinesOfRealFiles(t *testing.T) {
	ignored := []string{
		"broker.id=1", "authorizer.class.name=", "sasl.enabled.mechanisms=", "num.network.threads=2", "num.io.threads=4",
		"socket.send.buffer.bytes=65536", "socket.receive.buffer.bytes=65536", "num.recovery.threads.per.data.dir=2",
		"confluent.tier.enable=false",
	}
	given, err := File(written(t, "a.properties", "node.id=1\nssl.endpoint.identification.algorithm=HTTPS\n"+strings.Join(ignored, "\n")))
	if err != nil {
		t.Fatal(err)
	}
	s, err := Parser{}.Parse(given)
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range ignored {
		ignored[i], _, _ = strings.Cut(line, "=")
	}
	if diff := cmp.Diff(ignored, s.Ignored); diff != "" {
		t.Error(diff)
	}
}

// Goal: the built-in assignors can be named by their classes, as in Kafka 3.9, and other classes cannot.
func TestAssignorClasses(t *testing.T) {
	parse := func(classes string) (*Parsed, error) {
		given, err := File(written(t, "a.properties", "group.consumer.assignors="+classes))
		if err != nil {
			t.Fatal(err)
		}
		return Parser{}.Parse(given)
	}
	const builtIn = "org.apache.kafka.coordinator.group.assignor."
	byClass, err := parse(builtIn + "RangeAssignor, " + builtIn + "UniformAssignor")
	if byName, _ := parse("range,uniform"); err != nil || !slices.Equal(byClass.Broker.ConsumerGroups.Assignors, byName.Broker.ConsumerGroups.Assignors) {
		t.Errorf("the built-in classes: %v", err)
	}
	if _, err := parse("com.example.RangeAssignor"); err == nil || !strings.Contains(err.Error(), "uniform, range") {
		t.Errorf("a plugin: %v", err)
	}
}
