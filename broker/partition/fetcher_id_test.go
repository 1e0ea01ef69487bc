package partition

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
)

// Goal: partitions go to the fetchers that Apache Kafka gives them, each fetcher on its own
// channel. In Java, "orders".hashCode() is -1008770331, and 31 times that is -1207109189.
func TestFetcherOfAPartition(t *testing.T) {
	m := &Manager{cfg: config.Broker{ReplicaFetchers: 4}}
	channels := map[caller.Channel]bool{}
	for index, want := range []int32{1, 0, 3, 2, 1} {
		p := &Partition{leader: 7}
		p.key.Topic, p.key.Index = "orders", int32(index)
		id := m.fetcherFor(p)
		if id != (fetcherID{leader: 7, index: want}) || unpackFetcherID(id.pack()) != id {
			t.Errorf("orders-%d: fetcher %+v, want %d", index, id, want)
		}
		channels[id.channel()] = true
	}
	if len(channels) != 4 {
		t.Errorf("4 fetchers use %d channels", len(channels))
	}
}
