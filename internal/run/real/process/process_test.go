package process

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// No two nodes and proxies of a cluster get one address: a node would end when it starts. Method: so many that
// some would, if a port could be given away again before its node has it.
func TestAddressesDiffer(t *testing.T) {
	s := plan.Compile(scenariotest.Parse(t, `
name: wide
duration: 1m
cluster: { zones: [a, b, c], controllers: { count: 1 }, brokers: { per_zone: 100 } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s }
`)).Only()
	n := proxy.New(1, nil)
	defer n.Close()
	c, err := NewCluster(s, Brokerd{}, t.TempDir(), n)
	if err != nil {
		t.Fatal(err)
	}
	owner := map[string]string{}
	for _, one := range c.Nodes {
		for _, address := range []string{one.Address, one.Backend} {
			if other := owner[address]; other != "" {
				t.Errorf("%s is that of %s and of %s", address, other, one.Name)
			}
			owner[address] = one.Name
		}
		_ = one.log.Close()
	}
}

func TestKafkaParty(t *testing.T) {
	for id, want := range map[string]string{
		"2": "broker-2", "raft-client-1001": "broker-1001", "broker-12-fetcher-0": "broker-12", "broker-3-txn-marker-sender": "broker-3",
		"AddPartitionsManager-client-3": "broker-3", "admin": "", "shop-1": "", "": "",
	} {
		if got := KafkaParty(id); got != want {
			t.Errorf("client id %q belongs to %q, want %q", id, got, want)
		}
	}
}
