package real

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios"
)

// Goal: the parts of a run on Apache Kafka that need no JVM. kafka_jvm_test.go has whole runs.

func TestCheckForKafka(t *testing.T) {
	for name, want := range map[string]string{
		"smoke": "", "acks-1-loss": "", "client-crash": "", "transactions": "", "rolling-restart": "",
		"slow-disk": "disk: Kafka writes to this machine's file system", "wrong-clocks": "clock: every JVM has this machine's clock",
		"poison-pill": "deserializes nothing", "rolling-upgrade": "the jars of one release", "recreated-topic": "recreate_topic: ",
	} {
		text, err := scenarios.ReadShipped(name)
		if err != nil {
			t.Fatal(err)
		}
		s, err := scenarios.Load(text, name)
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckForKafka(s); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
}
