// Package limits measures what connections, producer ids, fetch sessions, partitions and segments cost a broker of
// Apache Kafka. It then fills brokers with a small heap or low limits until they fail, and compares that with the simulator.
// It runs on Linux, from the root of the repository. Its arguments name set-ups; the default is all.
package limits

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

const (
	release             = "4.4"
	record  harness.Log = "internal/dev/calibration/limits.jsonl"
)

// Command defines the flags of this calibration, and returns its work.
func Command() harness.Command {
	o := harness.Options{Runs: 1, Jobs: 1}
	o.DefineFlags("set-up")
	return func(ctx context.Context, names []string) error {
		chosen, err := harness.Choose(setups, names, func(s setup) string { return s.name })
		if err := errors.Join(err, o.Check()); err != nil {
			return err
		}
		err = harness.Measure(ctx, &o, chosen, func(batch []setup, i int, _ func()) error { return addRun(ctx, &o, &batch[i]) })
		if err != nil || o.Seeds == 0 {
			return err
		}
		return report(ctx)
	}
}

func addRun(ctx context.Context, o *harness.Options, s *setup) error {
	kafka, err := kafkajvm.Fetch(ctx, release, harness.Progress)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(o.Keep, s.name+"-")
	if err != nil {
		return err
	}
	if o.Keep == "" {
		defer func() { _ = os.RemoveAll(dir) }() // a leftover changes no result
	}
	harness.Progress("measuring " + s.name)
	r, err := s.measure(ctx, kafka, dir)
	if err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	r.Machine = o.Machine
	return record.Append(r)
}
