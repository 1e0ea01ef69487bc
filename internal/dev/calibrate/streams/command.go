// Package streams compares a simulated stateful application with Kafka Streams on Apache Kafka, when its changelog goes offline
// and when its topic changes. It appends each run to kafka.jsonl, prints a table, and exits with 1 if a figure is out of tolerance.
package streams

import (
	"context"
	"flag"
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

// event is what happens to an application, as the keys of a scenario's event.
type event string

const (
	changelogOffline event = "for: 150s, fault: kill, target: { node: broker-2 }"
	partitionsAdded  event = "operator: add_partitions, topic: input, partitions: 2"
	topicDeleted     event = "operator: recreate_topic, topic: input, gap: 150s"

	outage   = 150 * time.Second
	recovery = 40 * time.Second // the time that an application gets after the outage
)

type setup struct {
	name       string
	event      event
	properties string
}

var setups = []setup{
	{"offline-exactly-once", changelogOffline, "processing.guarantee=exactly_once_v2"},
	{"offline-commit-2s", changelogOffline, "commit.interval.ms=2000"},
	{"offline-commit-30s", changelogOffline, "commit.interval.ms=30000"},
	{"partitions-added", partitionsAdded, "metadata.max.age.ms=5000"},
	{"topic-deleted", topicDeleted, "commit.interval.ms=30000"},
}

// Command defines the flags of this calibration, and returns its work.
func Command() harness.Command {
	o := harness.Options{Runs: 3, Jobs: 1}
	o.DefineFlags("set-up")
	record := flag.String("record", "internal/dev/calibrate/streams/kafka.jsonl", "the append-only `file` of runs on Kafka")
	return func(ctx context.Context, args []string) error {
		if len(args) > 0 {
			return fmt.Errorf("unexpected argument %q; all set-ups run together", args[0])
		}
		if err := o.Check(); err != nil {
			return err
		}
		log := harness.Log(*record)
		err := harness.Measure(ctx, &o, []harness.Log{log}, func(_ []harness.Log, _ int, awaitBatch func()) error {
			return measure(ctx, &o, log, awaitBatch)
		})
		if err != nil || o.Seeds == 0 {
			return err
		}
		table, err := compareAll(ctx, log, o.Seeds)
		fmt.Print(table)
		return err
	}
}
