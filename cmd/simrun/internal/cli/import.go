package cli

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/windtunnel/windtunnel/cmd/internal/importer"
	"github.com/windtunnel/windtunnel/cmd/internal/survey"
	"github.com/windtunnel/windtunnel/internal/connect"
	"github.com/windtunnel/windtunnel/units"
	"github.com/spf13/cobra"
)

func (a *App) importCommand() *cobra.Command {
	var sample string
	cmd := &cobra.Command{
		Use: "import", Short: "Print a scenario that models a live Kafka cluster", Args: cobra.NoArgs,
		Long: `Read a live Kafka cluster and print a scenario with its zones, brokers, topics, groups
and measured load, and a zone outage as the timeline. Comments list what was guessed.
It sends only read-only requests and fetches no record. It connects as brokerctl does.`,
		Example: "  simrun import --brokers localhost:9092 > my-cluster.yaml\n  simrun my-cluster.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			duration, err := units.ParseDuration(sample)
			if err != nil || duration < time.Second {
				return fmt.Errorf("--sample %q: write a duration of at least 1s, such as 30s or 5m", sample)
			}
			values, err := connect.FromFlags(cmd.Flags(), os.Getenv, os.UserConfigDir)
			if err != nil {
				return err
			}
			client, err := connect.Open(cmd.Context(), values)
			if err != nil {
				return err
			}
			defer client.Close()
			return a.importCluster(cmd.Context(), client, duration)
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().StringVar(&sample, "sample", "30s", "how long to measure the load (`duration`)")
	connect.AddFlags(cmd.Flags())
	return cmd
}

func (a *App) importCluster(ctx context.Context, client *connect.Client, sample time.Duration) error {
	before, err := survey.Take(ctx, client.Client, client.Timeout())
	if err != nil {
		return client.Explain(err)
	}
	for left := sample; left > 0; left -= progressLines {
		a.warn("simrun: measuring the load, %s left\n", left)
		time.Sleep(min(left, progressLines))
	}
	after, err := survey.Take(ctx, client.Client, client.Timeout())
	if err != nil {
		return client.Explain(err)
	}
	ctx, cancel := context.WithTimeout(ctx, 3*client.Timeout()) // for topics, brokers and groups
	defer cancel()
	text, err := importer.Read(ctx, client.Client, before, after).Scenario(importer.Outage{})
	if err == nil {
		a.print("%s", text)
	}
	return err
}
