package main

import (
	"fmt"
	"strings"
)

// cloudsName selects all of cloudRows, which have their own part of the page.
const cloudsName = "clouds"

// cloud is a cluster on a managed service. Its rows do not count towards the aims or the error.
type cloud struct {
	// Template is the file of the scenario.
	Template, Title string
	Machine         string
	Tuned           bool
}

func onMSK(size string) cloud {
	return cloud{Template: "msk.yaml.tmpl", Title: "AWS, " + size, Machine: "kafka." + size}
}

var (
	gkeDefaults = cloud{Template: "gke.yaml.tmpl", Title: "KubeMQ, defaults"}
	gkeTuned    = cloud{Template: "gke.yaml.tmpl", Title: "KubeMQ, tuned", Tuned: true}
)

const recordsPerMiB = 1024

// AWS's figures are read from docs/test-result.png in github.com/aws-samples/performance-testing-framework-for-apache-kafka at e38bf5d.
// KubeMQ's are in report/data.json and tuning/kafka.md of github.com/kubemq-io/kubemq-vs-kafka-benchmark at ead6fb5.
var cloudRows = []row{
	{Name: "msk-8", cloud: onMSK("m5.large"), Groups: 2, Offered: 8 * recordsPerMiB, Kafka: figures{P50: 6, P99: 30}},
	{Name: "msk-56", cloud: onMSK("m5.large"), Groups: 2, Offered: 56 * recordsPerMiB, Kafka: figures{P50: 7, P99: 36}},
	{Name: "msk-96", cloud: onMSK("m5.xlarge"), Groups: 2, Offered: 96 * recordsPerMiB, Kafka: figures{P50: 8, P99: 26}},
	{Name: "msk-192", cloud: onMSK("m5.2xlarge"), Groups: 2, Offered: 192 * recordsPerMiB, Kafka: figures{P50: 9.5, P99: 38}},
	{Name: "gke-tuned", cloud: gkeTuned, Groups: 1, Offered: 300_000, Kafka: figures{P50: 2.2, P99: 275}},
	{Name: "rate-msk", cloud: onMSK("m5.large"), Groups: 2, Offered: 80 * recordsPerMiB, Kafka: figures{Rate: 56 * recordsPerMiB}},
	{Name: "rate-gke-defaults", cloud: gkeDefaults, Groups: 1, Offered: 800_000, Kafka: figures{Rate: 336_000}},
	{Name: "rate-gke-tuned", cloud: gkeTuned, Groups: 1, Offered: 800_000, Kafka: figures{Rate: 414_000}},
}

func (r *row) isInCloud() bool { return r.Template != "" }

// cloudTables returns the generated part of the page for some of cloudRows.
func cloudTables(list []comparison) string {
	var latencies, rates strings.Builder
	for _, c := range list {
		if c.seeksHighestRate() {
			rates.WriteString(c.rateRow())
			continue
		}
		fmt.Fprintf(&latencies, "| `%s` | %s | %d | %g / %g | %.1f / %.1f%s | %s | %s |\n",
			c.Name, c.setUp(), c.Offered/recordsPerMiB, c.Kafka.P50, c.Kafka.P99, c.ours.P50, c.ours.P99, c.shortfall(),
			ratioText(c.ours.P50/c.Kafka.P50, p50Holds), ratioText(c.ours.P99/c.Kafka.P99, p99Holds))
	}
	return fmt.Sprintf(cloudTablesText, latencies.String(), rates.String())
}

const cloudTablesText = `
| row | set-up | MiB/s | Kafka's publish latency: p50 / p99, ms | simulated | ratio of p50 | ratio of p99 |
|---|---|---|---|---|---|---|
%s
The highest rate, in thousands of records a second:

| row | set-up | offered | Kafka | simulated | ratio |
|---|---|---|---|---|---|
%s
`
