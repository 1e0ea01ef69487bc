// Command scrape tests simrun import --prometheus on the real things. A Prometheus scrapes two brokers of Apache Kafka through the JMX
// exporter's Java agent or the Strimzi Metrics Reporter, under a known load. The command fails if an imported figure is more than
// 5% from that load, if complete metrics have a gap, or if the metrics of only one broker have none.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/api"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/dev/promtest"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

var (
	simrun    = flag.String("simrun", "bin/simrun", "the `program` to test")
	rulesFile = flag.String("rules", "", "a `file` with the JMX exporter's configuration, in place of the built-in rules")
	release   = flag.String("release", "4.4", "the release of Apache Kafka")
)

// The import reads the period, in which the first third has half the load.
const warmUp, period = 20 * time.Second, 2 * time.Minute

// scrapeConfig scrapes each broker twice.
const scrapeConfig = `global: { scrape_interval: 5s }
scrape_configs:
  - { job_name: kafka, static_configs: [{ targets: ["%[1]s", "%[2]s"] }] }
  - { job_name: again, static_configs: [{ targets: ["%[1]s", "%[2]s"] }], scrape_interval: 10s }
`

func main() { harness.Main("scrape", run) }

func run(ctx context.Context, _ []string) error {
	dir, err := os.MkdirTemp("", "scrape-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	exporters, err := fetchExporters(ctx, dir)
	if err != nil {
		return err
	}
	for _, e := range exporters {
		fmt.Println("\n#", e.name)
		if failure := testExporter(ctx, e, filepath.Join(dir, e.name)); failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", e.name, failure))
		}
	}
	return err
}

func testExporter(ctx context.Context, e exporter, dir string) (err error) {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	var ports [2]*loopback.Port
	for i := range ports {
		if ports[i], err = loopback.Reserve(); err != nil {
			return err
		}
		defer ports[i].Release()
	}
	server, err := promtest.Start(ctx, dir, fmt.Sprintf(scrapeConfig, ports[0].Addr, ports[1].Addr))
	if err != nil {
		return err
	}
	defer server.Close()
	first, second, err := startBrokers(ctx, e, dir, ports)
	if err != nil {
		return err
	}
	defer first.Close()
	defer second.Close()
	harness.Progress("putting load on the brokers for " + (warmUp + period).String())
	load, err := startLoad(ctx, first, time.Now().Add(warmUp+period/3))
	if err != nil {
		return err
	}
	wait.Sleep(load.Context, warmUp+period)
	end := time.Now()
	if err := load.Stop(); err != nil {
		return err
	}
	if err := printScrapes(ctx, server.URL, end); err != nil {
		return err
	}
	flags := []string{"--prometheus", server.URL, "--since", end.Add(-period).Format(time.RFC3339), "--until", end.Format(time.RFC3339)}
	if !e.isReporter() { // with the reporter, only the running cluster has the dots in the topics' names
		err = importAndCompare(ctx, flags)
	}
	return errors.Join(err, importAndCompare(ctx, append(flags, "--brokers", first.Plain, "--sample", "1s")),
		importOneBroker(ctx, append(flags, "--prometheus-select", "instance="+ports[0].Addr.String())))
}

func startBrokers(ctx context.Context, e exporter, dir string, ports [2]*loopback.Port) (first, second *harness.Broker, err error) {
	kafka, err := kafkajvm.Fetch(ctx, *release, harness.Progress)
	if err != nil {
		return nil, nil, err
	}
	kafka.AddJars(e.reporterJars...)
	harness.Progress("starting Apache Kafka " + kafka.Version)
	if first, err = harness.StartBroker(ctx, kafka, filepath.Join(dir, "broker-1"), e.brokerOptions(ports[0].Addr.String())); err != nil {
		return nil, nil, err
	}
	if second, err = first.StartFollower(ctx, kafka, filepath.Join(dir, "broker-2"), e.brokerOptions(ports[1].Addr.String())); err != nil {
		first.Close()
	}
	return first, second, err
}

// printScrapes shows whether the exporters have kept up. On a busy machine, rules that read every MBean take longer than a scrape may.
func printScrapes(ctx context.Context, url string, end time.Time) error {
	client, err := api.NewClient(api.Config{Address: url})
	if err != nil {
		return err
	}
	for _, query := range []string{"avg(avg_over_time(up[2m]))", "max(max_over_time(scrape_duration_seconds[2m]))"} {
		value, _, _, err := v1.NewAPI(client).Query(ctx, query, end)
		if err != nil {
			return err
		}
		fmt.Println(query, value)
	}
	return nil
}

func importScenario(ctx context.Context, flags []string) (*spec.Scenario, error) {
	cmd := exec.CommandContext(ctx, *simrun, append([]string{"import"}, flags...)...)
	cmd.Stderr = os.Stdout
	fmt.Println("\n$", cmd)
	text, err := cmd.Output()
	if err != nil {
		return nil, err
	}
	return spec.Load(text, "the imported scenario")
}

func hasGap(s *spec.Scenario, words string) bool {
	return slices.ContainsFunc(s.Notes, func(n spec.Note) bool { return n.Severity == "gap" && strings.Contains(n.Text, words) })
}

func importAndCompare(ctx context.Context, flags []string) error {
	s, err := importScenario(ctx, flags)
	if err != nil {
		return err
	}
	if hasGap(s, "") {
		err = errors.New("the import of complete metrics has a gap")
	}
	return errors.Join(err, compare(s))
}

func importOneBroker(ctx context.Context, flags []string) error {
	s, err := importScenario(ctx, flags)
	if err == nil && !hasGap(s, "the load of the other leaders is missing") {
		return errors.New("the import of one broker's metrics has not found the other broker missing")
	}
	return err
}
