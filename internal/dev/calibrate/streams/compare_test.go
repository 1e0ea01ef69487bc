package streams

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: the simulated application stops, resumes and exits as Kafka Streams did in the stored runs.
func TestAgreesWithKafkaStreams(t *testing.T) {
	testtier.Long(t)
	const record = harness.Log("kafka.jsonl")
	if err := record.CheckSealed(); err != nil {
		t.Fatal(err)
	}
	if table, err := compareAll(t.Context(), record, 8); err != nil {
		t.Errorf("%v\n%s", err, table)
	}
}
