package load

import (
	"context"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
)

// system is a target as a run sees it: with the partition and the offset of each message.
type system interface {
	// cluster has no connection unless the system's logs can be read for the final check.
	cluster() loadtest.Cluster
	sender() loadtest.Sender
	// produce tells done the fate of each record, with a negative offset if there is none. The record is then the caller's again.
	produce(topic string, done func(*kgo.Record, error)) (recordProducer, error)
	// consume passes on some records of one partition at a time. They are the caller's only during the call.
	consume(ctx context.Context, topic, subscription string, received func([]*kgo.Record)) (Consumer, error)
}

// recordProducer is a Producer that takes whole records.
type recordProducer interface {
	Producer
	send(r *kgo.Record)
}

func systemOf(t Target, w *Workload) system {
	if k, isKafka := t.(*Kafka); isKafka {
		k.messageBytes = w.MessageSize
		return k
	}
	return &otherSystem{Target: t, received: map[[2]string]*receiptCount{}}
}

// otherSystem makes a target that tells no offsets look like topics of one partition, in the order of receipt.
type otherSystem struct {
	Target
	received map[[2]string]*receiptCount // by topic and subscription
}

type receiptCount struct {
	sync.Mutex
	next int64
}

func (*otherSystem) cluster() loadtest.Cluster { return loadtest.Cluster{} }

func (*otherSystem) sender() loadtest.Sender { return loadtest.Sender{} }

func (o *otherSystem) produce(topic string, done func(*kgo.Record, error)) (recordProducer, error) {
	p, err := o.Produce(topic, func(payload []byte, err error) { done(&kgo.Record{Value: payload, Offset: -1}, err) })
	return otherProducer{p}, err
}

type otherProducer struct{ Producer }

func (p otherProducer) send(r *kgo.Record) { p.Send(r.Key, r.Value) }

func (o *otherSystem) consume(ctx context.Context, topic, subscription string, received func([]*kgo.Record)) (Consumer, error) {
	count := o.received[[2]string{topic, subscription}]
	if count == nil {
		count = new(receiptCount)
		o.received[[2]string{topic, subscription}] = count
	}
	one := []*kgo.Record{{}}
	return o.Consume(ctx, topic, subscription, func(payload []byte) {
		count.Lock()
		defer count.Unlock()
		one[0].Value, one[0].Offset = payload, count.next
		count.next++
		received(one)
	})
}
