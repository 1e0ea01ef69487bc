package spec

import (
	"strings"
	"testing"
)

// Goal: new_clients that cannot be counted is refused with its cure.
func TestNewClientsRefusals(t *testing.T) {
	for keys, want := range map[string]string{
		"rate: 1/s, new_clients: { leak: true }":                       "needs either a rate",
		"rate: 1/s, new_clients: { rate: 1/s, per: record }":           "needs either a rate",
		"vus: 1, new_clients: { per: record }":                         "its own rate",
		"rate: 1/s, new_clients: { rate: 2000000/s }":                  "lower the rate",
		"rate: 1/s, start_at: 1s, new_clients: { rate: 1/s, age: 1h }": "remove age or start_at",
	} {
		_, err := Load([]byte(`{ name: a, duration: 9s, cluster: { zones: 3, controllers: 1, brokers: 3 },
  topics: { t: { partitions: 1, replication.factor: 1 } },
  workload: { producers: [{ name: p, topic: t, `+keys+` }] } }`), "a.yaml")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", keys, err)
		}
	}
}
