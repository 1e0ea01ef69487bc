package javaload

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
	"github.com/windtunnel/windtunnel/scenarios/internal/load"
	"github.com/windtunnel/windtunnel/scenarios/internal/realadmin"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	warmUpTopic = "simrun-warm-up"
	// warmUpRounds is how often each broker takes a record before the load begins.
	warmUpRounds = 20
)

// WarmUp has every JVM load the classes of a produce and creates the coordinators'
// topics. Otherwise the first second of the load would look like an outage.
func (l *Library) WarmUp(ctx context.Context, brokers int) error {
	admin := kadm.NewClient(l.Admin.Client)
	if len(l.Scenario.Workload.Consumers) > 0 {
		if _, err := l.Admin.Coordinator(ctx, warmUpTopic); err != nil {
			return err
		}
	}
	if load.TransactionTimeout(l.Scenario) > 0 {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorType, req.CoordinatorKeys = 1, []string{warmUpTopic}
		if _, err := req.RequestWith(ctx, l.Admin.Client); err != nil {
			return fmt.Errorf("find a transaction coordinator: %w", err)
		}
	}
	config := map[string]*string{"min.insync.replicas": kmsg.StringPtr("1")}
	if _, err := admin.CreateTopic(ctx, int32(brokers), int16(min(brokers, 3)), config, warmUpTopic); err != nil {
		return fmt.Errorf("create topic %s: %w", warmUpTopic, err)
	}
	for _, name := range append(killedClients(l.Scenario), "") {
		if err := warmUpProducer(ctx, l.of(name), l.properties(realadmin.ClientID, realadmin.ClientID, nil), brokers); err != nil {
			return fmt.Errorf("send the first records with a Java producer: %w", cmp.Or(l.Err(), err))
		}
	}
	if _, err := admin.DeleteTopic(ctx, warmUpTopic); err != nil {
		return fmt.Errorf("delete topic %s: %w", warmUpTopic, err)
	}
	return nil
}

func warmUpProducer(ctx context.Context, d *kafkajvm.Driver, properties []kafkajvm.Property, partitions int) error {
	p, err := d.NewProducer(ctx, properties)
	for round := 0; round < warmUpRounds && err == nil; round++ {
		for i := range partitions {
			p.Send(&kgo.Record{Topic: warmUpTopic, Partition: int32(i), Value: []byte{0}}, func(int64, error) {})
		}
		err = p.Flush(ctx)
	}
	return errors.Join(err, p.Close(ctx))
}
