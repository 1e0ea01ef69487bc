// Package billing is the user's service whose cases each release saves. The cases describe these tests, so add a test instead of
// changing one.
package billing

import (
	"context"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/scenarios/kafkatest"
)

// TestBuggy commits orders whose invoices the broker has refused.
func TestBuggy(t *testing.T) {
	kafkatest.Explore(t, billing(100, func(error) error { return nil }))
}

// TestSound passes, except once for each file that FAIL_ONCE names. A failure that does not repeat is saved with all its faults.
func TestSound(t *testing.T) {
	batch := kafkatest.Draw(t, rapid.IntRange(1, 1000), "batch")
	t.Cleanup(httptest.NewServer(http.NotFoundHandler()).Close) // a target for the faults of a dependency
	kafkatest.Explore(t, billing(batch, func(err error) error { return err }))
	if os.Remove(os.Getenv("FAIL_ONCE")) == nil {
		t.Fatal("this case is to be saved")
	}
}

func billing(batch int, onWriteError func(error) error) kafkatest.Service {
	run := func(ctx context.Context, brokers []string) error {
		log.Println("the batch is", batch)
		client, err := kgo.NewClient(kgo.SeedBrokers(brokers...),
			kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		for ctx.Err() == nil {
			orders := client.PollRecords(ctx, batch).Records()
			var invoices []*kgo.Record
			for _, order := range orders {
				invoices = append(invoices, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value})
			}
			if err := onWriteError(client.ProduceSync(ctx, invoices...).FirstErr()); err != nil {
				return err
			}
			if err := client.CommitRecords(ctx, orders...); err != nil {
				return err
			}
			client.AllowRebalance()
		}
		return nil
	}
	return kafkatest.Service{From: "orders", To: "invoices", Run: run}
}
