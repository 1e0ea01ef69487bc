package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/cmd/simrun/internal/k6script"
)

const k6Help = `k6 prints a k6 script that puts a scenario's load on a real cluster, with its
topics, client settings and thresholds. What the script leaves out is listed at
its top and on stderr. For the faults, run simrun --timeline-only beside k6.

The script creates topics whose names begin with a prefix, and deletes only
those that it has created. With --topic-prefix '' it writes to the scenario's
own topics, and deletes none.`

func (a *App) k6Command() *cobra.Command {
	var prefix string
	cmd := &cobra.Command{
		Use:   "k6 FILE",
		Short: "Print a k6 script with a scenario's load, for a real cluster",
		Long:  k6Help,
		Example: "  simrun my.yaml --out simulated\n  simrun k6 my.yaml > load.js\n" +
			"  KAFKA_URL=kafka://HOST:9092 KAFKA_REPORT_DIR=staging bin/k6 run load.js\n  simrun compare simulated staging",
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return errors.New("name one scenario, as in: simrun k6 my.yaml > load.js")
			}
			one, err := a.load(args[0])
			if err != nil {
				return err
			}
			script, err := k6script.Write(one.scenario, prefix)
			if err != nil {
				return fmt.Errorf("%s: %w", one.name, err)
			}
			a.printData("%s", script.Text)
			a.warn("simrun: the script differs from the scenario:\n")
			for _, text := range script.LeftOut {
				a.warn("  - %s\n", text)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&prefix, "topic-prefix", k6script.DefaultPrefix, "the `text` that begins each topic name in the k6 script")
	return cmd
}
