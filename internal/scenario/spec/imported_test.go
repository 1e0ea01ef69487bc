package spec

import (
	"fmt"
	"strings"
	"testing"
)

// Goal: shares and lags that do not fit their topic are refused with the reason.
func TestSharesAndLagFitTheirTopic(t *testing.T) {
	const text = `name: n
duration: 1s
cluster: { zones: 1, controllers: 1, brokers: 3 }
topics:
  t: { partitions: 2, replication.factor: 1, history: 1MB }
workload:
  producers: [{ name: p, topic: t, rate: 1/s, partition_shares: [%s] }]
  consumers: [{ name: c, group: g, topic: t, lag: [{ %s }] }]
`
	const even, small = "50%, 50%", "topic: t, partition: 1, records: 10"
	for _, c := range []struct{ shares, lag, want string }{
		{even, small, "<nil>"},
		{"100%", small, "lists 1 partitions"},
		{"10%, 20%", small, "add up to 30%"},
		{"50%, half", small, "share of partition 1"},
		{even, "topic: u, partition: 1, records: 10", "do not read"},
		{even, "topic: t, partition: 2, records: 10", "partitions 0 to 1"},
		{even, "topic: t, partition: 1, records: 1000", "at most 488 records"},
	} {
		if _, err := Load(fmt.Appendf(nil, text, c.shares, c.lag), "test"); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s; %s: got %v, want %q", c.shares, c.lag, err, c.want)
		}
	}
}
