package javaload

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
	"github.com/windtunnel/windtunnel/scenarios/internal/load"
	"github.com/windtunnel/windtunnel/scenarios/internal/realadmin"
	"github.com/twmb/franz-go/pkg/kgo"
)

// javaProducer implements load.Producer with a KafkaProducer.
type javaProducer struct {
	jvm         *kafkajvm.Producer
	life        context.Context
	topic       string
	replicas    *realadmin.ReplicaWatch
	initialized chan error // receives the outcome of initTransactions, and is then closed
}

// NewProducer implements load.Library.
func (l *Library) NewProducer(life context.Context, spec load.ProducerSpec) (load.Producer, error) {
	properties := l.properties(spec.Name, spec.Group.ClientID(), spec.Group.Config)
	transactional := spec.Group.Transaction.Every > 0
	if transactional {
		properties = append(properties, kafkajvm.Property{Name: "transactional.id", Value: cmp.Or(spec.Group.Settings.TransactionalID, spec.Name)})
	}
	jvm, err := l.of(spec.Name).NewProducer(life, properties)
	if err != nil && life.Err() == nil {
		return nil, fmt.Errorf("make the KafkaProducer %s: %w", spec.Name, explained(err))
	}
	j := &javaProducer{jvm: jvm, life: life, topic: spec.Group.Topic, replicas: l.Replicas, initialized: make(chan error, 1)}
	if transactional {
		go func() {
			j.initialized <- jvm.InitTransactions(j.life)
			close(j.initialized)
		}()
	}
	return j, nil
}

func (j *javaProducer) Send(_ context.Context, r *kgo.Record, done func(offset int64, err error)) {
	r.Topic = j.topic
	j.jvm.Send(r, func(offset int64, err error) { done(offset, classify(err)) })
}

func (j *javaProducer) Flush(context.Context) error { return classify(j.jvm.Flush(j.life)) }

func (j *javaProducer) BeginTransaction() error {
	if err := <-j.initialized; err != nil {
		return classify(err)
	}
	return classify(j.jvm.BeginTransaction(j.life))
}

func (j *javaProducer) EndTransaction(_ context.Context, commit bool) error {
	if commit {
		return classify(j.jvm.CommitTransaction(j.life))
	}
	return classify(j.jvm.AbortTransaction(j.life))
}

// Knows tells the load when a topic has grown. KafkaProducer fetches metadata by
// itself when a record names a partition that it does not know.
func (j *javaProducer) Knows(partition int32) bool {
	return j.replicas.Leader(j.topic, partition) >= 0
}

func (j *javaProducer) Close() { _ = j.jvm.Close(j.life) } // the callbacks report what it fails

// exceptionClasses are the exceptions that the load acts upon.
var exceptionClasses = map[string]error{
	"RecordTooLargeException":       load.ErrRejected,
	"InvalidRecordException":        load.ErrRejected,
	"TopicAuthorizationException":   load.ErrRejected,
	"BufferExhaustedException":      load.ErrNotAppended,
	"TransactionAbortableException": load.ErrAbortable,
	"KafkaException":                load.ErrAbortable, // its Javadoc says to abort and go on
}

func classify(err error) error {
	var e *kafkajvm.Exception
	switch {
	case errors.Is(err, kafkajvm.ErrEnded), errors.Is(err, context.Canceled):
		return load.Classified(err, load.ErrKilled)
	case errors.As(err, &e) && exceptionClasses[e.Class] != nil:
		return load.Classified(e, exceptionClasses[e.Class])
	}
	return err
}
