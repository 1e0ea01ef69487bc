package real

import (
	"errors"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: the parts of a run on Apache Kafka that need no JVM. kafka_jvm_test.go has whole runs.

func TestCheckForKafka(t *testing.T) {
	for name, want := range map[string]string{
		"smoke": "", "acks-1-loss": "", "client-crash": "", "transactions": "", "rolling-restart": "",
		"slow-disk": "the nodes write to this machine's file system", "wrong-clocks": "clock: every process uses this machine's clock",
		"poison-pill": "deserializes nothing", "rolling-upgrade": "the jars of one release", "recreated-topic": "recreate_topic: ",
	} {
		text, err := scenarios.ReadShipped(name)
		if err != nil {
			t.Fatal(err)
		}
		s, err := spec.Load(text, name)
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckForKafka(s); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
}

func TestKafkaMustBeTheScenarios(t *testing.T) {
	for _, c := range []struct{ keys, home, want string }{
		{"release: 3.9.1", "3.9", ""}, {"zones: [a]", "4.1", ""},
		{"release: 3.9.1", "4.4", "the scenario is for Kafka 3.9"}, {"zones: [a]", "3.8", "set cluster.release to 3.8"},
		{"release: 3.9, metadata: zookeeper", "3.9", "only in KRaft mode"},
	} {
		if !strings.Contains(c.keys, "zones") {
			c.keys += ", zones: [a]"
		}
		s := plan.Compile(scenariotest.Parse(t, `
name: release
duration: 1s
cluster: { `+c.keys+`, controllers: 1, brokers: 3 }
topics: { orders: { partitions: 1, replication.factor: 3 } }
workload: { producers: [{ name: shop, topic: orders, rate: 1/s }] }`)).Only()
		k := &Kafka{jvm: &kafkajvm.Installation{Release: c.home}}
		err := errors.Join(checkFor(support.Kafka, s), process.CheckRelease(k.jvm, s))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
