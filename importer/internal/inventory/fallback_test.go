package inventory_test

import (
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/filetest"
)

// Goal: a program's topic gives way to a file with the same topic only on that file's cluster. Of two programs, the weaker counts.
func TestTopicOfAProgramBesideAnotherCluster(t *testing.T) {
	const compose = `
-- compose.yaml --
services:
  kafka: { image: apache/kafka }
  setup: { image: apache/kafka, command: "kafka-topics.sh --create --topic orders --partitions 1 --replication-factor 1" }
`
	for name, programs := range map[string]string{
		"source": `-- a.py --
from kafka.admin import NewTopic
NewTopic("orders", 1, 3)
-- b.py --
from kafka.admin import NewTopic
NewTopic("orders", 1, 2)
-- c.py --
from kafka.admin import NewTopic
NewTopic("orders", 1, 3)
`,
		"binder": `-- application.properties --
spring.cloud.stream.bindings.send-out-0.destination=orders
spring.cloud.stream.kafka.binder.replication-factor=2
`,
	} {
		for cluster, want := range map[string]int{"standard": 2, "compose.yaml": 1} {
			d, err := filetest.Read(t, ". --cluster "+cluster+compose+programs)
			if err != nil {
				t.Fatal(err)
			}
			if len(d.Topics) != 1 || d.Topics[0].Factor.Value != want {
				t.Errorf("%s on %s: want one topic with %d replicas:\n%s", name, cluster, want, filetest.Describe(t, d))
			}
		}
	}
}
