package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/kafka/keystore"
)

// What Kafka's users already have: their files, variables, keystores and admin requests.

const someClusterID = "4L6g3nShT-eMCtK--X86sw"

// unusedPorts returns ports that were free a moment ago.
func unusedPorts(t *testing.T, n int) (ports []string) {
	t.Helper()
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = l.Close() }()
		ports = append(ports, fmt.Sprint(l.Addr().(*net.TCPAddr).Port))
	}
	return ports
}

// configFile writes a configuration in which @DIR@ is a new data directory.
func configFile(t *testing.T, text string) string {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "server.properties")
	if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "@DIR@", filepath.ToSlash(filepath.Join(dir, "data")))), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// launch starts a node without waiting for it, as the first of a quorum must be started.
func launch(t *testing.T, args ...string) *process {
	t.Helper()
	p := &process{t: t, cmd: command(t, args...), log: newOutput()}
	p.cmd.Stderr = p.log
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.end(syscall.SIGKILL) })
	return p
}

func (p *process) client(opts ...kgo.Opt) *kgo.Client {
	return (&brokers{t: p.t, bootstrap: p.bootstrap}).client(opts...)
}

func produceOne(t *testing.T, p *process, opts ...kgo.Opt) {
	t.Helper()
	cl := p.client(append(opts, kgo.AllowAutoTopicCreation())...)
	if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "t", Value: []byte("v")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

// valuesOf flattens a DescribeConfigs response for one resource.
func valuesOf(t *testing.T, described kadm.ResourceConfigs, err error) map[string]string {
	t.Helper()
	if err != nil || described[0].Err != nil {
		t.Fatal(err, described)
	}
	values := make(map[string]string)
	for _, c := range described[0].Configs {
		values[c.Key] = c.MaybeValue()
	}
	return values
}

// Goal: files like the three that Kafka ships start and take a record, with the static quorum
// of 3.9 and the bootstrap servers of 4.x, and with one warning.
func TestKafkasSampleFiles(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	for _, quorum := range []string{"controller.quorum.voters=1@localhost:", "controller.quorum.bootstrap.servers=localhost:"} {
		for _, files := range [][]string{{"server"}, {"controller", "broker"}} {
			ports := unusedPorts(t, 2)
			// Tests listen on loopback only.
			fill := strings.NewReplacer("@QUORUM@", quorum+ports[1], "@CLIENT@", ports[0], "@CONTROLLER@", ports[1], "://:", "://localhost:")
			var p *process
			for _, name := range files {
				file := configFile(t, fill.Replace(readFile(t, filepath.Join("testdata", "kafka", name+".properties"))))
				p = run(t, "--config", file, "--cluster-id", someClusterID)
				p.awaitLog("num.io.threads, num.network.threads, num.recovery.threads.per.data.dir, socket.receive.buffer.bytes, socket.send.buffer.bytes")
				if n := strings.Count(p.log.String(), "ignoring properties"); n != 1 {
					t.Errorf("%s: %d warnings", name, n)
				}
			}
			produceOne(t, p)
			p.end(syscall.SIGKILL)
		}
	}
}

// Goal: controllers that know each other by address form one cluster, remember their voters,
// and are found by a broker that knows only one of them, even after that one has died.
func TestBootstrapServers(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	ports := unusedPorts(t, 3)
	var addresses, voters, files []string
	for i, port := range ports {
		addresses = append(addresses, "127.0.0.1:"+port)
		voters = append(voters, fmt.Sprintf("%d@127.0.0.1:%s:AAAAAAAAAAAAAAAAAAAA%dQ", i+1, port, i))
	}
	for i := range ports {
		files = append(files, configFile(t, fmt.Sprintf("process.roles=controller\nnode.id=%d\nlog.dirs=@DIR@\nlisteners=CONTROLLER://%s\n"+
			"controller.quorum.bootstrap.servers=%s\n", i+1, addresses[i], strings.Join(addresses, ","))))
	}
	for _, flags := range [][]string{nil, {"--standalone"}} {
		status, complaint := fails(t, append([]string{"--config", files[0], "--cluster-id", someClusterID}, flags...)...)
		if status != 2 || !strings.Contains(complaint, "--initial-controllers ID@"+addresses[0]) {
			t.Errorf("with %v: exit status %d, %s", flags, status, complaint)
		}
	}
	var controllers []*process
	for _, file := range files {
		controllers = append(controllers, launch(t, "--config", file, "--cluster-id", someClusterID, "--initial-controllers", strings.Join(voters, ",")))
	}
	for _, c := range controllers {
		c.awaitLog("msg=serving")
	}
	controllers[1].end(syscall.SIGTERM)
	run(t, "--config", files[1]) // without the flags
	broker := run(t, "--cluster-id", someClusterID, "--config", configFile(t,
		"process.roles=broker\nnode.id=4\nlog.dirs=@DIR@\nlisteners=PLAINTEXT://localhost:0\ncontroller.quorum.bootstrap.servers="+addresses[0]))
	broker.awaitLog("the voters of the metadata quorum are [1 2 3]")
	controllers[0].end(syscall.SIGKILL)
	produceOne(t, broker, kgo.UnknownTopicRetries(-1)) // only a controller can create the topic
}

// Goal: without tiered storage, a topic that MirrorMaker copies with remote.storage.enable=false keeps its other
// properties, and --strict refuses it.
func TestHarmlessPropertiesInRequests(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	topic := map[string]*string{"cleanup.policy": new("compact"), "retention.ms": new("-1"),
		"remote.storage.enable": new("false"), "message.format.version": new("3.0-IV1")}
	data := t.TempDir()
	p := run(t, "--dev", "--data", data, "--listen", "localhost:0", "--override", "remote.log.storage.system.enable=false")
	admin := kadm.NewClient(p.client())
	if _, err := admin.CreateTopic(t.Context(), 1, 1, topic, "kept"); err != nil {
		t.Fatal(err)
	}
	p.awaitLog("have no effect here: message.format.version, remote.storage.enable")
	for value, want := range map[string]error{"false": nil, "true": kerr.InvalidConfig} {
		altered, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "remote.storage.enable", Value: &value}}, "kept")
		if err != nil || !errors.Is(altered[0].Err, want) {
			t.Errorf("remote.storage.enable=%s: %v, %v", value, err, altered)
		}
	}
	if altered, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "num.io.threads", Value: new("16")}}); err != nil || altered[0].Err != nil {
		t.Errorf("num.io.threads: %v, %v", err, altered)
	}
	(&brokers{t: t}).awaitInSync(p.client(), "kept")
	described, err := admin.DescribeTopicConfigs(t.Context(), "kept")
	if got := valuesOf(t, described, err); got["cleanup.policy"] != "compact" || got["retention.ms"] != "-1" || got["remote.storage.enable"] != "false" {
		t.Errorf("the topic has %v", got)
	}
	described, err = admin.DescribeBrokerConfigs(t.Context(), 1)
	if got := valuesOf(t, described, err); got["node.id"] != "1" || got["log.dirs"] != data || !strings.HasPrefix(got["listeners"], "PLAINTEXT://localhost:0,") {
		t.Errorf("the broker has %v", got)
	}
	// Brokers of the first release would drop all of the topic's properties for one that they refuse.
	journals, _ := filepath.Glob(filepath.Join(data, "*", "*.raft"))
	if len(journals) != 1 || !strings.Contains(readFile(t, journals[0]), "cleanup.policy") || strings.Contains(readFile(t, journals[0]), "remote.storage") {
		t.Errorf("the metadata log %v must hold cleanup.policy and no ignored property", journals)
	}
	strict := run(t, "--dev", "--strict", "--data", t.TempDir(), "--listen", "localhost:0")
	if _, err := kadm.NewClient(strict.client()).CreateTopic(t.Context(), 1, 1, topic, "kept"); !errors.Is(err, kerr.InvalidConfig) {
		t.Errorf("with --strict: %v", err)
	}
}

// Goal: a container's variables alone start a node with a JKS keystore and a password from a
// config provider. The placeholder's text is no password, and the open controller listener is reported.
func TestKafkaVariablesStoresAndProviders(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const stores = "../../internal/kafka/keystore/testdata/"
	variables := []string{
		"CLUSTER_ID=" + someClusterID, "KAFKA_NODE_ID=1", "KAFKA_PROCESS_ROLES=broker,controller", "KAFKA_LOG_DIRS=" + t.TempDir(),
		"KAFKA_LISTENERS=SASL_SSL://localhost:0,PLAINTEXT://localhost:0,CONTROLLER://localhost:0", "KAFKA_HEAP_OPTS=-Xmx1G",
		"KAFKA_SSL_KEYSTORE_LOCATION=" + stores + "keytool.jks", "KAFKA_SSL_KEYSTORE_TYPE=JKS", "KAFKA_SSL_KEYSTORE_PASSWORD=storepass",
		"KAFKA_SSL_KEY_PASSWORD=keypass", "KAFKA_SSL_TRUSTSTORE_LOCATION=" + stores + "trust.p12", "KAFKA_SSL_TRUSTSTORE_PASSWORD=storepass",
		"KAFKA_LISTENER_NAME_SASL__SSL_SSL_CLIENT_AUTH=required", "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN",
		"KAFKA_CONFIG_PROVIDERS=env", "KAFKA_CONFIG_PROVIDERS_ENV_CLASS=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
		"KAFKA_LISTENER_NAME_SASL__SSL_PLAIN_SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule required user_app='${env:APP_PW}';",
	}
	with := func(cmd *exec.Cmd, more ...string) *exec.Cmd {
		cmd.Env = append(append(cmd.Env, variables...), more...)
		return cmd
	}
	if out, err := with(command(t, "--kafka-env")).CombinedOutput(); err == nil || !strings.Contains(string(out), "APP_PW is not set") {
		t.Errorf("without the variable: %v, %s", err, out)
	}
	p := start(t, with(command(t, "--kafka-env"), "APP_PW=hush"))
	p.awaitLog("INSECURE: the controller listener")
	p.bootstrap, _, _ = strings.Cut(p.bootstrap, ",")
	own, err := keystore.Keystore{Location: stores + "keytool.p12", Password: "storepass"}.Load()
	if err != nil {
		t.Fatal(err)
	}
	// The test's certificate names no host.
	encrypted := kgo.DialTLSConfig(&tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{*own}})
	cl := p.client(encrypted, kgo.SASL(plain.Auth{User: "app", Pass: "hush"}.AsMechanism()))
	if m, err := kadm.NewClient(cl).BrokerMetadata(t.Context()); err != nil || m.Cluster != someClusterID {
		t.Errorf("cluster %q, %v", m.Cluster, err)
	}
	if err := p.client(encrypted, kgo.SASL(plain.Auth{User: "app", Pass: "${env:APP_PW}"}.AsMechanism())).Ping(t.Context()); !errors.Is(err, kerr.SaslAuthenticationFailed) {
		t.Errorf("the placeholder as password: %v", err)
	}
	p = start(t, with(command(t, "--dev", "--data", t.TempDir(), "--listen", "localhost:0")))
	p.awaitLog("ignoring KAFKA_* environment variables")
	p.awaitLog("brokerctl console --brokers " + p.bootstrap)
}

// Goal: what brokerd env prints is all that a client needs for a dev-cluster with TLS, also
// after its directory has moved, and no key reaches a log.
func TestDevClusterWithTLS(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	before, dir := filepath.Join(t.TempDir(), "before"), filepath.Join(t.TempDir(), "it's")
	c := superviseIn(t, before, "--tls", "--nodes", "2")
	if err := errors.Join(c.supervisor.Process.Signal(syscall.SIGTERM), c.supervisor.Wait(), os.Rename(before, dir)); err != nil {
		t.Fatal(err)
	}
	c = superviseIn(t, dir, "--nodes", "2")
	c.complaints.await("brokerctl console --brokers "+c.bootstrap+" --tls-ca '", 1)
	for _, format := range []string{"shell", "dotenv"} {
		script := `eval "$("$0" env --data "$1" --format "$2")"; printf '%s|' "$KAFKA_URL" "$KAFKA_TRUSTED_CERT" "$KAFKA_CLIENT_CERT" "$KAFKA_CLIENT_CERT_KEY"`
		out, err := exec.Command("sh", "-c", script, brokerd, dir, format).Output()
		v := strings.Split(string(out), "|")
		if err != nil || v[0] != "kafka+ssl://"+strings.ReplaceAll(c.bootstrap, ",", ",kafka+ssl://") {
			t.Fatalf("%s: %v, KAFKA_URL=%s", format, err, v[0])
		}
		trusted, trustErr := keystore.Truststore{Certificates: v[1]}.Load()
		own, err := tls.X509KeyPair([]byte(v[2]), []byte(v[3]))
		if err = errors.Join(err, trustErr); err != nil {
			t.Fatal(err)
		}
		produceOne(t, &process{t: t, bootstrap: c.bootstrap}, kgo.DialTLSConfig(&tls.Config{RootCAs: trusted, Certificates: []tls.Certificate{own}}))
		if err := c.client(kgo.DialTLSConfig(&tls.Config{RootCAs: trusted})).Ping(t.Context()); err == nil {
			t.Error("a client without a certificate was let in")
		}
	}
	if strings.Contains(c.complaints.String()+readFile(t, filepath.Join(c.nodes[0].dir, "log")), "PRIVATE KEY") {
		t.Error("a key was logged")
	}
	if _, complaint := fails(t, "env", "--data", t.TempDir()); !strings.Contains(complaint, "holds no dev-cluster") {
		t.Error(complaint)
	}
}

func TestShellCompletion(t *testing.T) {
	for want, args := range map[string][]string{"bash completion V2 for brokerd": {"completion", "bash"}, "dotenv": {"__complete", "env", "--format", ""}} {
		if out, err := command(t, args...).Output(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("brokerd %v: %v, no %q", args, err, want)
		}
	}
}

// Goal: users from Bitnami's variables and from the JAAS file of KAFKA_OPTS log in, and nobody else does.
func TestUsersOfImagesLogIn(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	jaasFile := configFile(t, `KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_app="hush"; };`)
	for prefix, users := range map[string][]string{
		"KAFKA_CFG_": {"KAFKA_CLIENT_USERS=app", "KAFKA_CLIENT_PASSWORDS=hush", "KAFKA_ENABLE_KRAFT=yes"},
		"KAFKA_":     {"KAFKA_OPTS=-Djava.security.auth.login.config=" + jaasFile, "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN"},
	} {
		cmd := command(t, "--kafka-env")
		cmd.Env = append(append(cmd.Env, users...), "KAFKA_KRAFT_CLUSTER_ID="+someClusterID, prefix+"NODE_ID=0",
			prefix+"PROCESS_ROLES=controller,broker", prefix+"LOG_DIRS="+t.TempDir(),
			prefix+"LISTENERS=SASL_PLAINTEXT://localhost:0,PLAINTEXT://localhost:0,CONTROLLER://localhost:0")
		p := start(t, cmd)
		p.bootstrap, _, _ = strings.Cut(p.bootstrap, ",")
		cl := p.client(kgo.SASL(plain.Auth{User: "app", Pass: "hush"}.AsMechanism()))
		if m, err := kadm.NewClient(cl).BrokerMetadata(t.Context()); err != nil || m.Cluster != someClusterID {
			t.Errorf("%s: cluster %q, %v", prefix, m.Cluster, err)
		}
		stranger := p.client(kgo.SASL(plain.Auth{User: "user", Pass: "bitnami"}.AsMechanism()))
		if err := stranger.Ping(t.Context()); !errors.Is(err, kerr.SaslAuthenticationFailed) {
			t.Errorf("%s: the image's default password: %v", prefix, err)
		}
	}
}
