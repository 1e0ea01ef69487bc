package load

import (
	"math/rand/v2"
	"testing"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a record from a template holds what the scenario says, goes where Java would send its key, and is known again.
func TestTemplateRecord(t *testing.T) {
	s := plan.Compile(scenariotest.Parse(t, `
name: template
duration: 1s
cluster: { zones: [a], controllers: 1, brokers: 1 }
topics: { orders: { partitions: 12, replication.factor: 1 } }
workload:
  producers:
    - { name: shop, topic: orders, rate: 1/s, record: { value: '{"id":{{n}},"to":"foobar"}', key: "{{value.to}}", headers: { trace: "t{{n}}" } } }
`)).Only()
	sender := (&Workload{Plan: s}).newSender(&s.Workload.Producers[0], 0)
	sender.random, sender.sent = rand.New(rand.NewPCG(1, 1)), 4
	sent := &journal.Record{ID: sender.NextID()}
	sent.Key = -1
	r := sender.encode(sent, 0)
	const murmur2 = 1357151166 // of foobar, without the sign
	if string(r.Value) != `{"id":5,"to":"foobar"}` || string(r.Key) != "foobar" || string(r.Headers[0].Value) != "t5" || r.Partition != murmur2%12 {
		t.Errorf("%s = %s with %s in partition %d", r.Key, r.Value, r.Headers, r.Partition)
	}
	if read, err := Decode(r, sent.Partition); err != nil || read != *sent {
		t.Errorf("sent %+v, read %+v, %v", sent, read, err)
	}
}
