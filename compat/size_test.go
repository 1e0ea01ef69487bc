package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// smallLoad fits three of the cheapest machines, whatever the model.
const smallLoad = "size --write 100/s --record-size 1000B --groups 2 --average 50% --retention 1d --partitions 6 " +
	"--replication-factor 3 --zones 3 --headroom 20% --max-p99 2s --no-savings --no-cache --quiet"

// Every key of size.json is still there with its type.
func TestKeysOfSize(t *testing.T) {
	report := printedType{"size", module + "/advisor", "SizeReport"}
	withLastRelease(t, func(t *testing.T, r release) {
		r.requireNames(t, "size-keys.txt", sourceTree, func(root string) []string { return report.keys(t, root) })
	})
}

// The flags of a load and the keys of a price file keep their meaning and their units.
func TestSizeMeaning(t *testing.T) {
	eachBuildSince(t, fifthRelease, func(t *testing.T, program func(*testing.T, string) string) {
		args := append(strings.Fields(smallLoad), "--prices", "testdata/size/prices.yaml", "--service", "racks")
		report := printedResult(t, 0, program(t, "simrun"), args...)
		report.is("verdict", "pass")
		report.is("prices.currency", "EUR")
		report.is("prices.oldest", "2026-08-01")
		report.equals("max_p99_ms", 2000)
		report.equals("load.average_share", 0.5)
		report.between("load.written_bytes_per_second", 100e3, 110e3)
		report.between("load.read_bytes_per_second", 200e3, 220e3)
		report.is("recommended.machine", "ec2.m7g.large")
		report.equals("recommended.brokers", 3)
		const machines = 3 * 0.06 * 730
		report.between("recommended.month.machines", machines-1, machines+1)
		storage := 3 * 0.05 * report.max("recommended.disk_bytes") / (1 << 30)
		report.between("recommended.month.storage", storage-1, storage+1)
	})
}

// The scenario of a release's size still loads, and so does a user's copy of that release's built-in prices.
func TestStoredSizes(t *testing.T) {
	eachReleaseSince(t, fifthRelease, func(t *testing.T, r release) {
		if r.recording() {
			dir := t.TempDir()
			succeed(t, command(t, released(t, "simrun"), append(strings.Fields(smallLoad), "--out", dir)...))
			prices, err := os.ReadFile(released(t, "src/advisor/internal/price/prices.yaml"))
			check(t, err)
			writeFile(t, filepath.Join(dir, "prices.yaml"), prices)
			r.pack(t, "size", dir)
		}
		dir := r.unpack(t, "size")
		report := printedResult(t, 0, current(t, "simrun"),
			"size", filepath.Join(dir, "size.yaml"), "--prices", filepath.Join(dir, "prices.yaml"), "--no-savings", "--no-cache")
		report.equals("recommended.brokers", 3)
		report.is("prices.currency", "USD")
	})
}
