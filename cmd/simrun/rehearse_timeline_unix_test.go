//go:build unix

package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
)

// Goal: beside a load test, simrun protects every topic but the test's, deletes none, and ends a lasting fault with the scenario.
func TestTimelineOnly(t *testing.T) {
	s := startDevCluster(t)
	const loadTopic = "k6-orders"
	out := filepath.Join(s.dir, "faults")
	flags := []string{"--timeline-only", "--prefix", "k6-", "--out", out}
	refuses := func(want, scenario string, more ...string) {
		t.Helper()
		if o := s.run(s.arguments(scenario, more...)...); o.status != 2 || !strings.Contains(o.stderr, want) {
			t.Errorf("want %q: %v", want, o)
		}
	}
	killTwo := strings.Replace(killOne, "node: broker-1", "nodes: [broker-1, broker-2]", 1)
	refuses("needs --out", killOne, "--timeline-only")
	refuses("has no timeline", fmt.Sprintf(rehearsed, "8s", gentleLoad, "[]"), flags...)
	refuses("acts only on nodes", fmt.Sprintf(rehearsed, "8s", gentleLoad, "[{ at: 1s, operator: preferred_election, topic: orders }]"),
		flags...)
	refuses("below their min.insync.replicas: orders", killTwo, flags...)
	refuses("below their min.insync.replicas: orders", killTwo, "--timeline-only", "--prefix=", "--out", out)

	s.create(loadTopic, 1) // which the fault takes offline
	client, err := kgo.NewClient(kgo.SeedBrokers(s.address), kgo.DefaultProduceTopic(loadTopic), kgo.RequiredAcks(kgo.LeaderAck()),
		kgo.DisableIdempotentWrite())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	go func() {
		for tick := time.Tick(50 * time.Millisecond); t.Context().Err() == nil; <-tick {
			client.TryProduce(t.Context(), kgo.StringRecord("load"), nil)
		}
	}()
	o := s.run(s.arguments(strings.Replace(killOne, "for: 3s, ", "", 1), flags...)...)
	log, err := faultlog.Read(out)
	if o.status != 0 || err != nil || len(log.Doubts) > 0 || len(log.Faults) != 1 || log.Faults[0].ToSeconds < 8 {
		t.Fatalf("want one fault until the end of the scenario: %v, %+v\n%v", err, log, o)
	}
	s.await("the load's topic", func(m kadm.Metadata) bool { return len(m.Topics[loadTopic].Partitions) == 3 })
	s.expectHealed(o)
}
