// Package kfaketest runs a test against franz-go's fake broker, in memory and on the clock of testing/synctest. Timeouts and
// polls therefore take no real time.
package kfaketest

import (
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Topic exists from the start, with two partitions.
const Topic = "orders"

// Cluster is one broker.
type Cluster struct {
	*kfake.Cluster
	Connection []kgo.Opt
	Client     *kgo.Client
	t          *testing.T
}

// Run runs a test with a new cluster.
func Run(t *testing.T, test func(*testing.T, *Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		fake := kfake.MustCluster(kfake.Ports(9092), kfake.ListenFn(network.Listen), kfake.SeedTopics(2, Topic))
		t.Cleanup(fake.Close)
		c := &Cluster{Cluster: fake, t: t}
		c.Connection = []kgo.Opt{kgo.SeedBrokers(fake.ListenAddrs()...), kgo.Dialer(network.DialContext), kgo.DisableClientMetrics()}
		client, err := kgo.NewClient(append([]kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0)}, c.Connection...)...)
		c.Must(err)
		t.Cleanup(client.Close)
		c.Client = client
		test(t, c)
	})
}

// Must ends the test after an error.
func (c *Cluster) Must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// Store appends a value to a partition of Topic, and returns the record as a consumer would get it.
func (c *Cluster) Store(partition int32, value []byte) *kgo.Record {
	c.t.Helper()
	record := &kgo.Record{Topic: Topic, Partition: partition, Value: value}
	c.Must(c.Client.ProduceSync(c.t.Context(), record).FirstErr())
	record.LeaderEpoch = c.PartitionInfo(Topic, partition).Epoch
	return record
}
