package fidelity

import (
	"cmp"
	"fmt"
	"strings"
)

const introduction = `# Fidelity to Apache Kafka

A simulation predicts Apache Kafka 4.4 and its Java clients, or
[the release and the libraries that the scenario names](../cluster/clients.md).
The simulation follows Kafka even where Kafka is slower or less safe than brokerd, Windtunnel's own broker. This key selects the rules:

| behavior | in a scenario | in brokerd |
|---|---|---|
| Apache Kafka's rules | ´cluster.behavior: apache-kafka´ (default) | ´windtunnel.behavior=apache-kafka´ |
| Windtunnel's rules | ´cluster.behavior: windtunnel´ | ´windtunnel.behavior=windtunnel´ (default) |

Three of Kafka's rules can break the guarantees of an idempotent producer: ´producer-snapshot´, ´first-sequence´ and
´old-batch´. If one of these rules breaks a guarantee, the run fails, and the report says that Apache Kafka behaves the same way.

The column "evidence" says how we know each rule. *Measured* means observed on a running Apache Kafka 4.4.0. *Compared* means checked
against that Kafka request by request (´make conformance-jvm´). *Read* means taken from Kafka's source code.
´make docs´ generates this page from ´internal/check/fidelity´.
`

// Page returns docs/appendix/fidelity.md. calibration is the Markdown of the calibration's method;
// it ends the page.
func Page(calibration string) string {
	var b strings.Builder
	b.WriteString(strings.ReplaceAll(introduction, "´", "`"))

	b.WriteString("\n## Modelled: brokers and controllers\n\n| name | Apache Kafka, and the `apache-kafka` behavior | the `windtunnel` behavior | evidence |\n|---|---|---|---|\n")
	for _, d := range brokerRules {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", d.ID, d.Kafka, cmp.Or(d.Ours, "The same."), d.Evidence)
	}
	b.WriteString("\n## Modelled: clients\n\nThe simulated Java clients follow these rules in both behaviors. " +
		"[Other libraries](../cluster/clients.md) have their own rules.\n\n| name | Java clients | evidence |\n|---|---|---|\n")
	for _, d := range clientRules {
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", d.ID, d.Kafka, d.Evidence)
	}
	b.WriteString("\n## Not modelled\n\nBoth behaviors differ from Kafka here. A report names each row that could affect its scenario.\n" +
		"If a difference could turn a PASS into a FAIL, the run is inconclusive. To accept a difference, list it in `expect.accept_gaps`.\n" +
		"Where the size of a difference was not measured, the column \"inconclusive if\" assumes a margin of 20 %.\n\n" +
		"| name | Apache Kafka | Windtunnel | scenarios it could affect | inconclusive if | evidence |\n|---|---|---|---|---|---|\n")
	for _, d := range gaps() {
		reverses := cmp.Or(d.Reverses, &Reversal{Text: "never"}).Text
		fmt.Fprintf(&b, "| `%s`: %s | %s | %s | %s | %s | %s |\n", d.ID, d.Title, d.Kafka, d.Ours, d.Scope.Text, reverses, d.Evidence)
	}
	b.WriteString("\n## Not modelled, and outside what a scenario can do\n\n| name | Apache Kafka | brokerd | evidence |\n|---|---|---|---|\n")
	for _, d := range outsideScenarios {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", d.ID, d.Kafka, d.Ours, d.Evidence)
	}
	if calibration != "" {
		b.WriteString("\n" + calibration)
	}
	return b.String()
}
