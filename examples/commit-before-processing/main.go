// This consumer commits a batch before it processes it, and so loses the batch in a crash. With --fixed it commits
// afterwards.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	fixed := flag.Bool("fixed", false, "run the version without the bug")
	flag.Parse()
	stopped, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	processed, err := os.OpenFile(os.Getenv("SIMRUN_PROCESSED"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		log.Fatal(err)
	}
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.SessionTimeout(2*time.Second), kgo.HeartbeatInterval(300*time.Millisecond))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	process := func(orders []*kgo.Record) {
		for _, order := range orders {
			// A real service would charge the customer here.
			if _, err := fmt.Fprintln(processed, order.Topic, order.Partition, order.Offset); err != nil {
				log.Fatal(err)
			}
		}
	}
	commit := func(orders []*kgo.Record) {
		if err := client.CommitRecords(context.Background(), orders...); err != nil {
			log.Print(err)
		}
	}
	for stopped.Err() == nil {
		orders := client.PollFetches(stopped).Records()
		if *fixed {
			process(orders)
			commit(orders)
		} else {
			commit(orders) // BUG: after a crash here, the group continues behind these orders.
			process(orders)
		}
	}
}
