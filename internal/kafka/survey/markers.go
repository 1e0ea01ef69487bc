package survey

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Partition names a partition.
type Partition struct {
	Topic  string
	Number int32
}

// Producer is what a partition's leader knows of an idempotent or transactional producer.
type Producer = kmsg.DescribeProducersResponseTopicPartitionActiveProducer

func (s *Snapshot) readProducers(ctx context.Context, client *kgo.Client, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s.Producers = map[Partition][]Producer{}
	var lock sync.Mutex
	var readers sync.WaitGroup
	for leader, partitions := range s.partitionsByLeader() {
		if leader < 0 || s.Unreachable[leader] != nil {
			continue
		}
		request := kmsg.NewPtrDescribeProducersRequest()
		for _, t := range partitions.Sorted() {
			request.Topics = append(request.Topics, kmsg.DescribeProducersRequestTopic{Topic: t.Topic, Partitions: t.Partitions})
		}
		readers.Go(func() {
			response, err := request.RequestWith(ctx, client.Broker(int(leader)))
			if err != nil {
				return
			}
			lock.Lock()
			defer lock.Unlock()
			for _, t := range response.Topics {
				for _, p := range t.Partitions {
					if p.ErrorCode == 0 {
						s.Producers[Partition{t.Topic, p.Partition}] = p.ActiveProducers
					}
				}
			}
		})
	}
	readers.Wait()
}

// Markers estimates how many of the offsets that a partition has gained since an earlier snapshot are markers of transactions.
// Sequence numbers count only records. Where each transaction has a new epoch (KIP-890) they start again, and the epochs
// count the transactions, some of which may have missed this partition.
func (s *Snapshot) Markers(earlier *Snapshot, p Partition, offsets int64) (markers int64, known bool) {
	now, described := s.Producers[p]
	then, describedBefore := earlier.Producers[p]
	if !described || !describedBefore {
		return 0, false
	}
	before := map[int64]Producer{}
	for _, producer := range then {
		before[producer.ProducerID] = producer
	}
	var records, inTransactions, epochs int64
	for _, producer := range now {
		was, existed := before[producer.ProducerID]
		if !existed {
			was.LastSequence = -1
		}
		transactional := producer.CoordinatorEpoch >= 0 || producer.CurrentTxnStartOffset >= 0
		if bumps := int64(producer.ProducerEpoch - was.ProducerEpoch); bumps > 0 {
			if was.LastSequence = -1; transactional {
				epochs += bumps
			}
		}
		sent := int64((producer.LastSequence - was.LastSequence) & math.MaxInt32) // sequences wrap
		if records += sent; transactional {
			inTransactions += sent
		}
	}
	if markers = min(offsets-records, inTransactions); epochs > 1 { // one new epoch may be a restart
		markers = min(offsets-records, epochs)
	}
	return max(0, min(markers, offsets/2)), true // a marker follows at least one record
}
