//go:build jvm

package conformance

import "testing"

// Goal: the console and simrun import work with Apache Kafka as they do with brokerd.
func TestConsoleAndImportOnKafka(t *testing.T) {
	kafka := startKafka(t, t.TempDir())
	t.Run("console", func(t *testing.T) { testConsole(t, kafka.address) })
	t.Run("import", func(t *testing.T) { testImport(t, kafka.address) })
}
