//go:build linux

package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	backlogTopic = "backlog"
	restartName  = "restart"
	// topicPartitionsMax stays below the number of records that Kafka's controller takes in one operation.
	topicPartitionsMax = 1000
)

// fill creates a topic on all nodes and spreads records evenly over its partitions, unless it has done so before.
func (c *cluster) fill(ctx context.Context, topic string, partitions, records, recordBytes int) error {
	if slices.Contains(c.filled, topic) {
		return nil
	}
	c.filled = append(c.filled, topic)
	client, err := c.client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		return err
	}
	defer client.Close()
	if _, err := kadm.NewClient(client).CreateTopic(ctx, int32(partitions), int16(len(c.nodes)), nil, topic); err != nil {
		return fmt.Errorf("create %s: %w", topic, err)
	}
	if err := c.awaitOffsets(ctx, []string{topic}, partitions, 0); err != nil {
		return err
	}
	value := make([]byte, recordBytes)
	_, _ = rand.Read(value) // never fails
	first := kgo.AbortingFirstErrPromise(client)
	for i := range records {
		client.Produce(ctx, &kgo.Record{Topic: topic, Partition: int32(i % partitions), Value: value}, first.Promise())
	}
	return first.Err()
}

// awaitOffsets waits until so many partitions respond to ListOffsets with an end offset.
func (c *cluster) awaitOffsets(ctx context.Context, topics []string, partitions int, end int64) error {
	return c.await(ctx, func(ctx context.Context, admin *kadm.Client) error {
		offsets, err := admin.ListEndOffsets(ctx, topics...)
		ready := 0
		offsets.Each(func(o kadm.ListedOffset) {
			if o.Err == nil && o.Offset == end {
				ready++
			}
		})
		if ready < partitions {
			return errors.Join(err, fmt.Errorf("%d of %d partitions are ready", ready, partitions))
		}
		return nil
	})
}

// reread reads the backlog from its start, again and again until ctx ends, and counts the records.
func (c *cluster) reread(ctx context.Context, count *atomic.Int64) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	defer client.Close()
	ends, err := kadm.NewClient(client).ListEndOffsets(ctx, backlogTopic)
	if err = errors.Join(err, ends.Error()); err != nil {
		return err
	}
	var total int64
	ends.Each(func(o kadm.ListedOffset) { total += o.Offset })
	for ctx.Err() == nil {
		reader, err := c.client(kgo.ConsumeTopics(backlogTopic))
		if err != nil {
			return err
		}
		for left := total; left > 0 && err == nil; {
			fetches := reader.PollFetches(ctx)
			n := int64(fetches.NumRecords())
			count.Add(n)
			left, err = left-n, fetches.Err()
		}
		if reader.Close(); err != nil && ctx.Err() == nil {
			return fmt.Errorf("read the backlog: %w", err)
		}
	}
	return nil
}

// compareRestarts restarts one node of each system, with one record in each of many partitions.
func (o *options) compareRestarts(ctx context.Context, systems []system, dir string) error {
	fmt.Println("\n| system | partitions | create and write s | shut down s | start s | start CPU s | RSS MiB |\n|---|---|---|---|---|---|---|")
	for _, s := range systems {
		c, err := newCluster(s, dir, 1)
		if err != nil {
			return err
		}
		err = o.restart(ctx, c)
		if c.stop(syscall.SIGKILL); err != nil {
			return fmt.Errorf("%s on %s: %w", restartName, s.name, err)
		}
	}
	return nil
}

func (o *options) restart(ctx context.Context, c *cluster) error {
	progress("creating %d partitions on one node of %s", o.partitions, c.name)
	if err := c.start(ctx); err != nil {
		return err
	}
	began := time.Now()
	var topics []string
	for left := o.partitions; left > 0; left -= topicPartitionsMax {
		topics = append(topics, fmt.Sprintf("wide-%d", len(topics)))
		n := min(left, topicPartitionsMax)
		if err := c.fill(ctx, topics[len(topics)-1], n, n, 100); err != nil {
			return err
		}
	}
	filled := time.Now()
	progress("restarting it")
	c.stop(syscall.SIGTERM)
	stopped := time.Now()
	if err := c.start(ctx); err != nil {
		return err
	}
	if err := c.awaitOffsets(ctx, topics, o.partitions, 1); err != nil {
		return err
	}
	used, err := c.usage()
	if err == nil {
		fmt.Printf("| %s | %d | %.1f | %.1f | %.1f | %.1f | %.0f |\n", c.name, o.partitions, filled.Sub(began).Seconds(),
			stopped.Sub(filled).Seconds(), time.Since(stopped).Seconds(), used.cpuSeconds, used.rssMiB)
	}
	return err
}
