package partition

import (
	"cmp"
	"math"

	"github.com/windtunnel/windtunnel/broker/caller"
)

// fetcherID names one of the num.replica.fetchers fetchers for a leader. Each has its own
// connection and its own fetch in flight.
type fetcherID struct {
	leader int32
	index  int32
}

// fetcherFor returns the fetcher that copies a partition. The hash is Apache Kafka's, so
// that partitions share fetchers as unevenly as they do there.
func (m *Manager) fetcherFor(p *Partition) fetcherID {
	id := fetcherID{leader: p.leader}
	if m.cfg.ReplicaFetchers <= 1 {
		return id
	}
	var hash int32 // Java's of a string; topic names are ASCII
	for i := range len(p.key.Topic) {
		hash = 31*hash + int32(p.key.Topic[i])
	}
	if hash = 31*hash + p.key.Index; hash != math.MinInt32 {
		id.index = max(hash, -hash) % int32(m.cfg.ReplicaFetchers)
	}
	return id
}

func (id fetcherID) compare(o fetcherID) int {
	return cmp.Or(cmp.Compare(id.leader, o.leader), cmp.Compare(id.index, o.index))
}

func (id fetcherID) channel() caller.Channel { return caller.FetchChannel(int(id.index)) }

// pack encodes the id for a token or a timer; unpackFetcherID decodes it.
func (id fetcherID) pack() uint64 { return uint64(id.index)<<32 | uint64(uint32(id.leader)) }

func unpackFetcherID(packed uint64) fetcherID {
	return fetcherID{leader: int32(packed), index: int32(packed >> 32)}
}
