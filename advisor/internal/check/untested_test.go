package check

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/repofile"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a retention below the longest outage of the drills, which is 16 minutes, is a gap by time and by size.
func TestGapsOfRetention(t *testing.T) {
	const (
		own, ofBrokers = "topics.orders.config.", "cluster.brokers.config."
		earliest       = " workload.consumers.billing.config.auto.offset.reset=earliest"
		// 1 MB a second is 960 MB in the outage.
		busy = " workload.producers.shop.rate=1000/s workload.producers.shop.message_size=1000B"
	)
	for changes, want := range map[string]string{
		"duration=1m":                          "",
		own + "retention.ms=1000":              "retention.ms=1000, records of orders",
		own + "retention.ms=0":                 "retention.ms=0",
		own + "retention.ms=959999":            "outage of 16 min",
		own + "retention.ms=960000":            "",
		own + "retention.ms=-1":                "",
		own + "retention.ms=1000" + earliest:   "", // the drill applications-down shows this loss
		own + "retention.ms=900000" + earliest: "retention.ms=900000",
		ofBrokers + "log.retention.minutes=5":  "log.retention.minutes=5",
		ofBrokers + "log.retention.bytes=1024": "log.retention.bytes=1024",

		ofBrokers + "log.retention.ms=5 " + own + "retention.ms=-1":                                  "",
		own + "retention.bytes=1024" + earliest:                                                      "retention.bytes=1024",
		own + "retention.bytes=0":                                                                    "retention.bytes=0",
		own + "retention.bytes=900000000":                                                            "",
		own + "retention.bytes=900000000" + busy:                                                     "retention.bytes=900000000",
		own + "retention.bytes=900000000 topics.orders.partitions=2" + busy:                          "",
		"topics.idle={replication.factor:\t3,partitions:\t1,config:\t{retention.bytes:\t1024}}":      "records of idle",
		"topics.idle={replication.factor:\t3,partitions:\t1,config:\t{retention.bytes:\t100000000}}": "",

		own + "retention.ms=1 workload.producers.shop.keys=uniform " + own + "cleanup.policy=compact":        "",
		own + "retention.ms=1 workload.producers.shop.keys=uniform " + own + "cleanup.policy=compact,delete": "retention.ms=1",
	} {
		s := small(strings.Split(changes, " ")...)
		gaps := gapsOf(must(New(s, optionsFor(1, "noise-disk"))).Report.ImportNotes)
		if text := fmt.Sprint(gaps); !strings.Contains(text, want) || len(gaps) != min(1, len(want)) {
			t.Errorf("with %s, want %q in %s", changes, want, text)
		}
	}
}

// Goal: each gap has its place in the files, keeps the check from passing, and can be accepted by itself.
func TestUntestedWeaknessesOfFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	must(0, os.WriteFile("compose.yaml", []byte(`services:
  kafka:
    image: confluentinc/cp-kafka:7.9.0
    volumes: ["data:/var/lib/kafka/data"]
    environment:
      KAFKA_LOG_RETENTION_MS: 1000
      KAFKA_LOG_RETENTION_BYTES: 1024
`), 0o600))
	s, o := imported("compose.yaml"), optionsFor(1, "noise-disk")
	c := findRisks(s, o)
	wantReport(t, c, reports.Inconclusive)
	var places, names []string
	for _, gap := range gapsOf(c.Report.ImportNotes) {
		places = append(places, gap.Place())
		names = append(names, new(repofile.File).GapName(gap.File, gap.Line, gap.Text))
	}
	if got := strings.Join(places, " "); got != "compose.yaml:6 compose.yaml:7 compose.yaml" {
		t.Fatalf("the gaps are at %s:\n%s", got, textOf(&c.Report))
	}
	for accepted := 1; accepted <= len(names); accepted++ {
		o.Entries = entriesOf("accept: [{ reason: r, gap: [" + strings.Join(names[:accepted], ", ") + "] }]")
		if open := gapsOf(must(New(s, o)).Report.ImportNotes); len(open) != len(names)-accepted {
			t.Errorf("with %d accepted gaps, these are open: %v", accepted, open)
		}
	}
}
