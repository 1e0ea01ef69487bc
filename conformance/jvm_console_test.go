//go:build jvm

package conformance

import (
	"strings"
	"testing"
)

// Goal: the console and simrun import work with Apache Kafka as they do with brokerd.
func TestConsoleAndImportOnKafka(t *testing.T) {
	kafka := startKafka(t, t.TempDir())
	t.Run("console", func(t *testing.T) { testConsole(t, kafka.address) })
	t.Run("import", func(t *testing.T) { testImport(t, kafka.address) })
}

// Goal: brokerctl works out losses from what Apache Kafka reports, whose synonyms differ from brokerd's and which refuses none of them.
func TestLossesOnKafka(t *testing.T) {
	kafka := startKafka(t, t.TempDir(), "log.retention.hours=2")
	o := &operator{browser: &browser{t: t}, brokerctl: buildCommand(t, "brokerctl"), broker: kafka.address}
	o.run("created", "topic", "create", "orders", "-p", "1", "-r", "1")
	o.run("created", "topic", "create", "audit", "-p", "1", "-r", "1", "--retention", "3h")
	o.write("orders", 0, 3, "order")
	o.run("order 0", "consume", "orders", "--group", "mine", "-n", "1")
	o.run("order 2", "consume", "orders", "--group", "mine", "-e")
	o.run("log.retention.ms", "config", "set", "brokers", "log.retention.ms=7200000", "--dry-run")
	for line, loss := range map[string]string{
		"config set topic/audit --delete retention.ms":    "older than 2 h will be deleted (until now: 3 h)",
		"config set brokers log.retention.ms=1":           "(until now: 2 h). Topics with this default: orders. At the moment that is up to 3",
		"config set broker/1 log.retention.bytes=1":       "Topics with this default: audit, orders. At the moment that is up to 3",
		"config set topic/orders cleanup.policy=compact":  "every record without a key",
		"topic add-partitions __consumer_offsets --num 1": "the committed offsets of all groups",
		"topic retention __consumer_offsets 1h":           "the committed offsets of all groups",
	} {
		cmd := o.command(strings.Fields(line)...)
		cmd.Stderr = nil
		if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 2 || !strings.Contains(string(out), loss) {
			t.Errorf("brokerctl %s: status %d, want 2 and %q in:\n%s", line, cmd.ProcessState.ExitCode(), loss, out)
		}
	}
}
