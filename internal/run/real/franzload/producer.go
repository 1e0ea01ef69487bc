package franzload

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// producer implements load.Producer.
type producer struct {
	client *kgo.Client
	topic  string
}

// NewProducer implements load.Library.
func (l *Library) NewProducer(life context.Context, spec load.ProducerSpec) (load.Producer, error) {
	cl, err := l.client(spec.Name, append(l.producerOptions(spec.Group, spec.Name), kgo.WithContext(life))...)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(life, cl.Close)
	if spec.Group.Settings.EnableIdempotence {
		// As KafkaProducer does when it is made. Otherwise the first records would wait for it, and look like a stall.
		go func() { _, _, _ = cl.ProducerID(life) }() // the first record gets the error
	}
	return producer{cl, spec.Group.Topic}, nil
}

func (l *Library) producerOptions(group *spec.Producer, name string) []kgo.Opt {
	s := &group.Settings
	opts := []kgo.Opt{
		kgo.ClientID(group.ClientID()), kgo.MetadataMaxAge(metadataAge(&s.Common)), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DefaultProduceTopic(group.Topic),
		kgo.ProducerLinger(time.Duration(s.LingerMillis) * time.Millisecond), kgo.ProducerBatchMaxBytes(int32(max(s.BatchSizeBytes, 1<<10) + 1<<10)),
		kgo.RecordDeliveryTimeout(time.Duration(s.DeliveryTimeoutMillis) * time.Millisecond),
		kgo.ProduceRequestTimeout(time.Duration(s.RequestTimeoutMillis) * time.Millisecond),
		kgo.RequestTimeoutOverhead(time.Duration(s.RequestTimeoutMillis) * time.Millisecond),
		kgo.ProducerBatchCompression(compression(s)), kgo.MaxBufferedRecords(1 << 20),
	}
	switch s.Acks {
	case clientconfig.AcksLeader:
		opts = append(opts, kgo.RequiredAcks(kgo.LeaderAck()))
	case clientconfig.AcksNone:
		opts = append(opts, kgo.RequiredAcks(kgo.NoAck()))
	}
	if !s.EnableIdempotence {
		opts = append(opts, kgo.DisableIdempotentWrite(), kgo.MaxProduceRequestsInflightPerBroker(int(s.MaxInFlight)))
	}
	if group.Transaction.Every > 0 || s.TransactionalID != "" {
		opts = append(opts, kgo.TransactionalID(l.cluster.IDPrefix+cmp.Or(s.TransactionalID, name)),
			kgo.TransactionTimeout(time.Duration(s.TransactionTimeoutMillis)*time.Millisecond))
	}
	return opts
}

// compression is a producer's codec at its level.
func compression(s *clientconfig.Producer) kgo.CompressionCodec {
	level := record.Effort(record.Codec(s.Compression), s.CompressionLevels.Of(record.Codec(s.Compression)))
	switch s.Compression {
	case clientconfig.CompressionGzip:
		return kgo.GzipCompression().WithLevel(level)
	case clientconfig.CompressionSnappy:
		return kgo.SnappyCompression()
	case clientconfig.CompressionLZ4:
		return kgo.Lz4Compression().WithLevel(level)
	case clientconfig.CompressionZstd:
		return kgo.ZstdCompression().WithLevel(level)
	}
	return kgo.NoCompression()
}

func (p producer) Send(ctx context.Context, r *kgo.Record, done func(offset int64, err error)) {
	p.client.Produce(ctx, r, func(r *kgo.Record, err error) { done(r.Offset, classify(err)) })
}

func (p producer) Flush(ctx context.Context) error { return classify(p.client.Flush(ctx)) }

func (p producer) BeginTransaction() error { return classify(p.client.BeginTransaction()) }

func (p producer) EndTransaction(ctx context.Context, commit bool) error {
	return classify(p.client.EndTransaction(ctx, kgo.TransactionEndTry(commit)))
}

func (p producer) Knows(partition int32) bool {
	leader, _, err := p.client.PartitionLeader(p.topic, partition)
	return leader >= 0 && err == nil
}

func (p producer) Close() { p.client.Close() }

// errorClasses are the errors that the load acts upon.
var errorClasses = []struct{ err, class error }{
	{kgo.ErrClientClosed, load.ErrKilled},
	{context.Canceled, load.ErrKilled},
	{kerr.MessageTooLarge, load.ErrRejected},
	{kerr.InvalidRecord, load.ErrRejected},
	{kerr.TopicAuthorizationFailed, load.ErrRejected},
	{kgo.ErrMaxBuffered, load.ErrNotAppended},
	{kerr.OperationNotAttempted, load.ErrAbortable},
	{kerr.TransactionAbortable, load.ErrAbortable},
}

func classify(err error) error {
	for _, c := range errorClasses {
		if errors.Is(err, c.err) {
			return load.Classified(err, c.class)
		}
	}
	return err
}
