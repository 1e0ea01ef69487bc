package mirror

import (
	"context"
	"fmt"
	"os"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

// measure adds runs of the set-ups on Kafka to the record.
func measure(ctx context.Context, o *options, chosen []setup) error {
	kafka, err := kafkajvm.FetchWithMirror(ctx, kafkaVersion, harness.Progress)
	if err != nil {
		return err
	}
	return harness.Measure(ctx, &o.Options, chosen, func(batch []setup, i int, awaitBatch func()) error {
		s := batch[i]
		dir, err := os.MkdirTemp(o.Keep, s.Name+"-")
		if err != nil {
			return err
		}
		harness.Progress("running " + s.Name)
		f := &failover{setup: s, kafka: kafka, dir: dir}
		r, err := f.measure(ctx, awaitBatch)
		if err != nil {
			return fmt.Errorf("%s: %w; the logs are in %s", s.Name, err, dir)
		}
		r.Machine = o.Machine
		r.Jobs = len(batch)
		harness.Progress(fmt.Sprintf("%s: %+v", r.Setup, r.counts))
		if err := harness.Log(o.record).Append(r); err != nil || o.Keep != "" {
			return err
		}
		return os.RemoveAll(dir)
	})
}
