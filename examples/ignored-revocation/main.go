// This consumer commits every thousand records and when it shuts down, but not when it loses a partition. So each
// rebalance repeats work, although nothing has crashed. With --fixed it commits when partitions are revoked.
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

func commit(client *kgo.Client) {
	if err := client.CommitUncommittedOffsets(context.Background()); err != nil {
		log.Print(err)
	}
}

func main() {
	fixed := flag.Bool("fixed", false, "run the version without the bug")
	flag.Parse()
	stopped, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	shipped, err := os.OpenFile(os.Getenv("SIMRUN_PROCESSED"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		log.Fatal(err)
	}
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("shipping"), kgo.ConsumeTopics("orders"), kgo.Balancers(kgo.RangeBalancer()),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.HeartbeatInterval(200*time.Millisecond),
		kgo.OnPartitionsRevoked(func(_ context.Context, client *kgo.Client, _ map[string][]int32) {
			if *fixed {
				commit(client)
			} // BUG: without that commit, the next owner starts at the previous one.
		}))
	if err != nil {
		log.Fatal(err)
	}
	defer client.CloseAllowingRebalance()
	defer commit(client)

	for uncommitted := 0; stopped.Err() == nil; client.AllowRebalance() {
		for _, order := range client.PollFetches(stopped).Records() {
			if _, err := fmt.Fprintln(shipped, order.Topic, order.Partition, order.Offset); err != nil {
				log.Print(err)
			}
			uncommitted++
		}
		if uncommitted >= 1000 {
			commit(client)
			uncommitted = 0
		}
	}
}
