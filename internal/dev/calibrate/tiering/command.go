// Package tiering measures two figures of Apache Kafka with LocalTieredStorage: the bytes that an empty broker copies, and the
// growth of its disk while the store is down. It compares them with the simulator's, writes internal/dev/calibration/tiering.md, and fails
// above 25 % of difference.
package tiering

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

const record = harness.Log("internal/dev/calibration/tiering.jsonl")

// figures are bytes on the follower's disk: when it has joined every ISR, and at the start and the end of the outage.
type figures struct {
	Copied       int64 `json:"copied_bytes"`
	BeforeOutage int64 `json:"bytes_before_outage"`
	AfterOutage  int64 `json:"bytes_after_outage"`
}

// storedRun is one line of the record. A run that ended with an error is stored too.
type storedRun struct {
	Setup      string `json:"setup"`
	Definition string `json:"definition"`
	Kafka      string `json:"kafka"`
	Machine    string `json:"machine"`
	figures
	Error string `json:"error,omitempty"`
}

// Command defines the flags of this calibration, and returns its work.
func Command() harness.Command {
	runs := flag.Int("runs", 1, "runs on Kafka to add for each set-up; 0 uses only the stored runs")
	return func(ctx context.Context, names []string) error {
		chosen, err := harness.Choose(setups, names, func(s setup) string { return s.name })
		for i := 0; i < *runs*len(chosen) && err == nil; i++ {
			err = addRun(ctx, chosen[i%len(chosen)])
		}
		if err != nil {
			return err
		}
		return compare()
	}
}

func addRun(ctx context.Context, s setup) error {
	kafka, err := kafkajvm.FetchWithTieredStorage(ctx, kafkaVersion, harness.Progress)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "calibratetiering")
	if err != nil {
		return err
	}
	run := storedRun{Setup: s.name, Definition: s.definition(), Kafka: kafka.Version, Machine: harness.Processor()}
	m := measurement{setup: s, kafka: kafka, dir: dir}
	if run.figures, err = m.run(ctx); err != nil {
		run.Error = strings.ReplaceAll(err.Error(), dir, "")
	}
	harness.Progress(fmt.Sprintf("%s: %+v %s", s.name, run.figures, run.Error))
	return errors.Join(record.Append(run), os.RemoveAll(dir), ctx.Err())
}
