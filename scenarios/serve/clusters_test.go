package serve

import (
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: each cluster has its own topics and faults, and a loss in the second cluster fails the verdict of the whole server.
func TestSeveralClusters(t *testing.T) {
	s := scenariotest.Parse(t, `
name: two
duration: 1m
clusters:
  A: { zones: 1, controllers: 1, brokers: 1 }
  B: { zones: 3, controllers: 1, brokers: 3 }
topics: { orders: { cluster: B, partitions: 1, replication.factor: 3 } }
`)
	synctest.Test(t, func(t *testing.T) {
		a := start(t, Options{Scenario: s, Seed: 1, FastFailover: true})
		b := api{a.several[1], t}
		mark := a.newMark()
		b.produce(b.client(), "a", "b")
		a.wantVerdict(mark, "", reports.Pass, "whether records reach another cluster")
		a.must("POST /clusters/B", powerLoss)
		a.wantVerdict(mark, "", reports.Fail, "in A: PASS", "in B: FAIL", "lost 2 records")
		for route, body := range map[string]string{
			"GET /topics/orders": "",
			"POST /events":       "{ fault: kill, target: brokers, cluster: B }",
			"POST /verdict":      `{"work": [{"from": "A/orders", "to": "B/orders"}]}`,
		} {
			if status, response := a.call(route, body); status == http.StatusOK {
				t.Errorf("%s: %s", route, response)
			}
		}
	})
}
