package spec

import "testing"

// Goal: the forecast refuses the usual misses, and keeps faults that overlap but still hit. Each case is about its last event.
func TestLikelyToHit(t *testing.T) {
	const (
		file = `
name: forecast
duration: 60s
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics: { t: { partitions: 1, replication.factor: 3 }, idle: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: p, topic: t, rate: 10/s }] }
timeline: `
		kill     = "{ at: 5s, for: 5s, fault: kill, target: { node: broker-1 } }, "
		register = "fault: hold_rpc, api: BrokerRegistration, from: brokers, to: controllers"
	)
	for events, want := range map[string]bool{
		kill + "{ at: 6s, for: 1s, fault: kill, target: { node: broker-2 } }": true,
		kill + "{ at: 6s, for: 1s, fault: kill, target: majority }":           true,
		kill + "{ at: 6s, for: 1s, fault: kill, target: one }":                false,
		kill + "{ at: 12s, operator: restart, target: brokers }":              false, // the JVM is still starting
		kill + "{ at: 20s, operator: restart, target: brokers }":              true,
		kill + "{ at: 10s, for: 12s, " + register + " }":                      true,
		kill + "{ at: 30s, for: 12s, " + register + " }":                      false,

		"{ at: 5s, for: 3s, fault: link, between: [[a], [b, c]], latency: 1s }":  true,
		"{ at: 5s, for: 3ms, fault: link, between: [[a], [b, c]], latency: 1s }": false,
		"{ at: 5s, for: 3s, fault: hang, target: { leader_of: t/0 } }":           true,
		"{ at: 5s, for: 3s, fault: hang, target: { leader_of: idle/0 } }":        false,
		"{ at: 5s, operator: delete_records, partition: t/0, offset: 20 }":       true,
		"{ at: 5s, operator: delete_records, partition: t/0, offset: 60 }":       false,
	} {
		s, err := Load([]byte(file+"["+events+"]"), "forecast.yaml")
		if err != nil {
			t.Fatal(err)
		}
		if got := LikelyToHit(s, &s.Timeline[len(s.Timeline)-1]); got != want {
			t.Errorf("%s: %t", events, got)
		}
	}
}
