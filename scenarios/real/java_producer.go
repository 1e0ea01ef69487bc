package real

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// producerClient is what the load needs of a client: franz-go's, or a javaProducer.
type producerClient interface {
	Produce(ctx context.Context, r *kgo.Record, promise func(*kgo.Record, error))
	Flush(ctx context.Context) error
	BeginTransaction() error
	EndTransaction(ctx context.Context, commit kgo.TransactionEndTry) error
	PartitionLeader(topic string, partition int32) (leader, epoch int32, err error)
	Close()
}

// javaProducer gives a KafkaProducer the methods and errors of franz-go, so that one load
// feeds one history on either.
type javaProducer struct {
	jvm         *kafkajvm.Producer
	life        context.Context
	topic       string
	replicas    *replicaWatch
	initialized chan error // receives the outcome of initTransactions, and is then closed
}

func (p *producer) newJavaProducer() (producerClient, error) {
	properties := p.javaProperties(p.name, p.group.ClientID(), p.group.Config)
	transactional := p.group.Transaction.Every > 0
	if transactional {
		properties = append(properties, kafkajvm.Property{Name: "transactional.id", Value: cmp.Or(p.group.Settings.TransactionalID, p.name)})
	}
	jvm, err := p.java.of(p.name).NewProducer(p.life, properties)
	if err != nil && p.life.Err() == nil {
		return nil, fmt.Errorf("make the KafkaProducer %s: %w", p.name, explained(err))
	}
	j := &javaProducer{jvm: jvm, life: p.life, topic: p.group.Topic, replicas: p.replicas, initialized: make(chan error, 1)}
	if transactional {
		go func() {
			j.initialized <- jvm.InitTransactions(j.life)
			close(j.initialized)
		}()
	}
	return j, nil
}

func (j *javaProducer) Produce(_ context.Context, r *kgo.Record, promise func(*kgo.Record, error)) {
	r.Topic = j.topic
	j.jvm.Send(r, func(offset int64, err error) {
		r.Offset = offset
		promise(r, translate(err))
	})
}

func (j *javaProducer) Flush(context.Context) error { return translate(j.jvm.Flush(j.life)) }

func (j *javaProducer) BeginTransaction() error {
	if err := <-j.initialized; err != nil {
		return translate(err)
	}
	return translate(j.jvm.BeginTransaction(j.life))
}

func (j *javaProducer) EndTransaction(_ context.Context, commit kgo.TransactionEndTry) error {
	if commit {
		return translate(j.jvm.CommitTransaction(j.life))
	}
	return translate(j.jvm.AbortTransaction(j.life))
}

// PartitionLeader tells the load when a topic has grown. KafkaProducer fetches metadata by
// itself when a record names a partition that it does not know.
func (j *javaProducer) PartitionLeader(topic string, partition int32) (leader, epoch int32, err error) {
	return j.replicas.leader(topic, partition), -1, nil
}

func (j *javaProducer) Close() { _ = j.jvm.Close(j.life) } // the callbacks report what it fails

// javaErrors are the exceptions that the load acts upon, as the errors of franz-go.
var javaErrors = map[string]error{
	"RecordTooLargeException":       kerr.MessageTooLarge,
	"InvalidRecordException":        kerr.InvalidRecord,
	"TopicAuthorizationException":   kerr.TopicAuthorizationFailed,
	"BufferExhaustedException":      kgo.ErrMaxBuffered,
	"TransactionAbortableException": kerr.TransactionAbortable,
	"KafkaException":                kerr.TransactionAbortable, // its Javadoc says to abort and go on
}

// translated reads as a Java exception, and is one of franz-go's errors for errors.Is.
type translated struct {
	*kafkajvm.Exception
	is error
}

func (t translated) Unwrap() error { return t.is }

func translate(err error) error {
	var e *kafkajvm.Exception
	switch {
	case errors.Is(err, kafkajvm.ErrEnded):
		return kgo.ErrClientClosed
	case errors.As(err, &e):
		return translated{e, javaErrors[e.Class]}
	}
	return err
}
