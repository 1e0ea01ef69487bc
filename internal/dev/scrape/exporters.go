package main

import (
	"context"
	"embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

//go:embed rules pom.xml
var files embed.FS

// allowList lacks LogEndOffset, as Strimzi's default does.
const allowList = "kafka_server_brokertopicmetrics.*,kafka_server_replicamanager.*,kafka_log_log_size," +
	"kafka_controller_kafkacontroller.*,kafka_network_requestmetrics_(requestspersec|totaltimems).*"

// exporter is the JMX exporter's agent with some rules, or else the Strimzi Metrics Reporter. One JVM cannot run both,
// because they need different versions of Prometheus' library.
type exporter struct {
	name         string
	agent, rules string
	reporterJars []string
}

// fetchExporters puts the jars and the rules into dir.
func fetchExporters(ctx context.Context, dir string) (list []exporter, err error) {
	if err := os.CopyFS(dir, files); err != nil {
		return nil, err
	}
	maven := exec.CommandContext(ctx, "mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=jars", "-Dmdep.stripVersion")
	maven.Dir = dir
	if output, err := maven.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("fetch the exporters with Maven: %w\n%s", err, output)
	}
	agent := filepath.Join(dir, "jars", "jmx_prometheus_javaagent.jar")
	if *rulesFile != "" {
		return []exporter{{name: "own-rules", agent: agent, rules: *rulesFile}}, nil
	}
	jars, err := filepath.Glob(filepath.Join(dir, "jars", "*.jar"))
	list = []exporter{{name: "strimzi-reporter", reporterJars: slices.DeleteFunc(jars, func(jar string) bool { return jar == agent })}}
	for _, name := range []string{"bitnami", "confluent", "example"} {
		list = append(list, exporter{name: name, agent: agent, rules: filepath.Join(dir, "rules", name+".yaml")})
	}
	return list, err
}

func (e exporter) isReporter() bool { return e.agent == "" }

// brokerOptions make a broker serve its metrics at an address.
func (e exporter) brokerOptions(address string) harness.BrokerOptions {
	o := harness.BrokerOptions{
		ServerFlags: true, Properties: map[string]string{"offsets.topic.replication.factor": "2", "offsets.topic.num.partitions": "4"},
	}
	if e.isReporter() {
		o.Properties["metric.reporters"] = "io.strimzi.kafka.metrics.KafkaPrometheusMetricsReporter"
		o.Properties["kafka.metrics.reporters"] = "io.strimzi.kafka.metrics.YammerPrometheusMetricsReporter"
		o.Properties["prometheus.metrics.reporter.listener"] = "http://" + address
		o.Properties["prometheus.metrics.reporter.allowlist"] = allowList
	} else {
		o.JVMOptions = []string{fmt.Sprintf("-javaagent:%s=%s:%s", e.agent, address, e.rules)}
	}
	return o
}
