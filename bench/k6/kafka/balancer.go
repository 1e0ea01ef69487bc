package kafka

import (
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"slices"
	"time"

	"github.com/grafana/sobek"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// partitioner honors a record's own partition and uses the balancer for others. The hashes are those of
// xk6-kafka's client, so a key goes to the same partition as there.
func (c *producerConfig) partitioner() (kgo.Partitioner, error) {
	var otherwise kgo.Partitioner
	switch c.Balancer {
	case "", "balancer_murmur2":
		otherwise = kgo.StickyKeyPartitioner(nil)
	case "balancer_roundrobin":
		otherwise = kgo.RoundRobinPartitioner()
	case "balancer_hash":
		otherwise = kgo.StickyKeyPartitioner(kgo.SaramaCompatHasher(fnv1a))
	case "balancer_crc32":
		otherwise = kgo.StickyKeyPartitioner(func(key []byte, n int) int { return int(crc32.ChecksumIEEE(key) % uint32(n)) })
	case "balancer_leastbytes":
		otherwise = kgo.BasicConsistentPartitioner(leastBytes)
	default:
		return nil, fmt.Errorf("Producer: balancer %q is neither a function nor one of "+
			"BALANCER_MURMUR2, BALANCER_ROUND_ROBIN, BALANCER_HASH, BALANCER_CRC32, BALANCER_LEAST_BYTES", c.Balancer)
	}
	return &explicitPartitioner{otherwise}, nil
}

func fnv1a(key []byte) uint32 {
	h := fnv.New32a()
	_, _ = h.Write(key) // a hash never fails
	return h.Sum32()
}

// leastBytes chooses the partition of a topic that has received the fewest bytes.
func leastBytes(string) func(*kgo.Record, int) int {
	var sent []int
	return func(r *kgo.Record, n int) int {
		if len(sent) != n {
			sent = make([]int, n)
		}
		partition := slices.Index(sent, slices.Min(sent))
		sent[partition] += len(r.Key) + len(r.Value)
		return partition
	}
}

// configure reads the argument of the constructor, whose balancer may be a function.
func (p *Producer) configure(arguments []sobek.Value) error {
	if len(arguments) == 0 {
		return decode(arguments, "Producer", &p.cfg)
	}
	config := arguments[0]
	if object, ok := config.(*sobek.Object); ok {
		if p.balancer, ok = sobek.AssertFunction(object.Get("balancer")); ok {
			config = p.i.without(object, "balancer")
		}
	}
	return decode([]sobek.Value{config}, "Producer", &p.cfg)
}

// without returns a copy of an object that lacks one key.
func (i *instance) without(object *sobek.Object, key string) sobek.Value {
	fields, _ := object.Export().(map[string]any)
	delete(fields, key)
	return i.vu.Runtime().ToValue(fields)
}

// balance calls the script's balancer(key, partitionCount) for the records that name no partition. It runs before
// the records reach the client, because only the VU's goroutine may run JavaScript.
func (p *Producer) balance(records []*kgo.Record) error {
	if p.balancer == nil {
		return nil
	}
	for _, r := range records {
		if r.Partition != anyPartition {
			continue
		}
		count, err := p.partitionCount(r.Topic)
		if err != nil {
			p.report(&batch{errors: len(records)}, r.Topic)
			return fmt.Errorf("produce to %s: %w", r.Topic, err)
		}
		result, err := p.balancer(sobek.Undefined(), p.i.byteArray(slices.Clone(r.Key)), p.i.vu.Runtime().ToValue(count))
		if err != nil {
			return err
		}
		partition, ok := result.Export().(int64)
		if !ok || partition < 0 || partition >= int64(count) {
			return fmt.Errorf("produce to %s: the balancer returned %v; the partitions are 0 to %d", r.Topic, result, count-1)
		}
		r.Partition = int32(partition)
	}
	return nil
}

// partitionCount returns how many partitions a topic has, from metadata that is at most a few seconds old.
func (p *Producer) partitionCount(topic string) (int, error) {
	cl, err := p.client.get(p.i.vu.Context())
	if err != nil {
		return 0, err
	}
	ctx, cancel := p.trial(p.i.vu.Context())
	defer cancel()
	req := kmsg.NewPtrMetadataRequest()
	req.AllowAutoTopicCreation = p.cfg.AutoCreateTopic
	req.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	resp, err := cl.RequestCachedMetadata(ctx, req, 0)
	for err == nil {
		if len(resp.Topics) != 1 {
			return 0, errors.New("the broker's metadata lacks the topic")
		}
		cause := kerr.ErrorForCode(resp.Topics[0].ErrorCode)
		if !kerr.IsRetriable(cause) {
			return len(resp.Topics[0].Partitions), cause
		}
		if !wait.Sleep(ctx, metadataRetry) {
			return 0, cause
		}
		resp, err = req.RequestWith(ctx, cl)
	}
	return 0, err
}

// metadataRetry is the pause between requests for a topic that the broker does not know yet.
const metadataRetry = 100 * time.Millisecond

// anyPartition marks a record whose partition the balancer chooses.
const anyPartition = -1

type explicitPartitioner struct{ kgo.Partitioner }

// ForTopic implements kgo.Partitioner.
func (p *explicitPartitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return &explicitTopicPartitioner{p.Partitioner.ForTopic(topic)}
}

type explicitTopicPartitioner struct{ kgo.TopicPartitioner }

// RequiresConsistency implements kgo.TopicPartitioner.
func (p *explicitTopicPartitioner) RequiresConsistency(r *kgo.Record) bool {
	return r.Partition != anyPartition || p.TopicPartitioner.RequiresConsistency(r)
}

// OnNewBatch implements kgo.TopicPartitionerOnNewBatch, for balancers that stick
// to a partition until a batch is full.
func (p *explicitTopicPartitioner) OnNewBatch() {
	if sticky, ok := p.TopicPartitioner.(kgo.TopicPartitionerOnNewBatch); ok {
		sticky.OnNewBatch()
	}
}

// Partition implements kgo.TopicPartitioner.
func (p *explicitTopicPartitioner) Partition(r *kgo.Record, n int) int {
	if r.Partition != anyPartition {
		return int(r.Partition)
	}
	return p.TopicPartitioner.Partition(r, n)
}
