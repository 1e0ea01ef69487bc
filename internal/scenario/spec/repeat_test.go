package spec

import (
	"fmt"
	"strings"
	"testing"
)

// Goal: an event repeats as often as it says or fits, its repetitions survive being written, and a wrong key gets an error with a cure.
func TestRepeatedEvents(t *testing.T) {
	const file = `
name: a
duration: 60s
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics: { orders: { partitions: 3, replication.factor: 3 } }
workload: { producers: [{ name: shop, topic: orders, rate: 5/s }] }
timeline: [{ at: 10s, target: { node: broker-1 }, %s }, { at: 11s, operator: preferred_election }]`
	for keys, want := range map[string]string{
		"fault: pause, for: 5s, every: 15s":            "[10s 11s 25s 40s 55s]",
		"fault: pause, for: 6s, every: 15s":            "[10s 11s 25s 40s]",
		"fault: pause, for: 5s, every: 15s, times: 2":  "[10s 11s 25s]",
		"fault: reset_connections, every: 25s":         "[10s 11s 35s]",
		"fault: pause, for: 5s, every: 15s, times: 5":  "fits only 4 times",
		"fault: pause, for: 5s, times: 2":              `times needs the key "every"`,
		"fault: kill, restart_after: 15s, every: 15s":  "every must be longer than the event",
		"fault: pause, for: 5s, every: 50s":            "cannot repeat",
		"fault: reset_connections, every: 10ms":        "more than 1000 events",
		"fault: kill, every: 20s, times: 2":            "already down",
		"fault: pause, for: 1s, every: 20s, mode: bad": "mode",
	} {
		s, err := Load(fmt.Appendf(nil, file, keys), "a.yaml")
		if err == nil {
			s, err = Load(Marshal(s), "a.yaml")
		}
		got := fmt.Sprint(err)
		if err == nil {
			var starts []string
			for _, e := range s.Timeline {
				starts = append(starts, e.At.String())
			}
			got = fmt.Sprint(starts)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", keys, got, want)
		}
	}
}
