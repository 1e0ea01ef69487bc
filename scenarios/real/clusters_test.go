package real

import (
	"errors"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const twoClusters = `
name: two
duration: 1s
clusters:
  A: { zones: 1, controllers: 1, brokers: 1 }
  B: { zones: 1, controllers: 1, brokers: 1 }
topics: { orders: { cluster: [A, B], partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: shop, topic: orders, rate: 50/s }] }
`

// Goal: without a program, every entry point refuses several clusters before it starts or fetches anything.
func TestSeveralClustersAreRefused(t *testing.T) {
	s := scenariotest.Parse(t, twoClusters)
	_, run := Run(t.Context(), s, Options{})
	_, sideBySide := RunSideBySide(t.Context(), []*scenarios.Scenario{s}, Options{})
	_, find := FindKafkaFor(t.Context(), s, t.TempDir(), nil)
	for i, err := range []error{run, sideBySide, find, CheckForKafka(s), InstallClients(t.Context(), s, nil, nil)} {
		if !errors.Is(err, errSeveralClusters) {
			t.Errorf("call %d: %v", i, err)
		}
	}
	if short, _ := Shorten(s, DefaultLimits()); short != s || SideBySide(s, s) {
		t.Error("the scenario was shortened, or may share a cluster")
	}
}
