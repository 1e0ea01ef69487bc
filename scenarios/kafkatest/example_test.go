package kafkatest_test

import (
	"context"
	"fmt"
	"log"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/kafkatest"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A producer goes on after its partition's leader has been killed.
func Example() {
	t := new(exampleTest) // in a test, its *testing.T
	defer t.end()

	c := kafkatest.Start(t, kafkatest.Brokers(3), kafkatest.Topic("orders", 1), kafkatest.FastFailover())
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("orders"), kgo.MetadataMinAge(100*time.Millisecond))
	if err != nil {
		t.Fatalf("%v", err)
	}
	defer client.Close()

	for _, value := range []string{"before", "after"} {
		if err := client.ProduceSync(context.Background(), kgo.StringRecord(value)).FirstErr(); err != nil {
			t.Fatalf("%v", err)
		}
		if value == "before" {
			c.KillLeader("orders", 0)
		}
	}
	for _, r := range c.Records("orders") {
		fmt.Println(r.Offset, string(r.Value))
	}
	// Output:
	// 0 before
	// 1 after
}

// Kafka acknowledges a record before it syncs it, so a power loss of all replicas loses it. A test that expects the loss
// calls Check; any other would fail at its end.
func ExampleCluster_Check() {
	t := new(exampleTest) // in a test, its *testing.T
	defer t.end()

	c := kafkatest.Start(t, kafkatest.Topic("orders", 1))
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatalf("%v", err)
	}
	if err := client.ProduceSync(context.Background(), kgo.StringRecord("paid")).FirstErr(); err != nil {
		t.Fatalf("%v", err)
	}
	client.Close()
	c.PowerLoss(kafkatest.AllBrokers)

	result := c.Check()
	fmt.Println(result.Acked, "acknowledged,", *result.Lost, "lost")
	// Output: 1 acknowledged, 1 lost
}

// Inject takes any event of a scenario's timeline.
func ExampleCluster_Inject() {
	t := new(exampleTest) // in a test, its *testing.T
	defer t.end()

	c := kafkatest.Start(t, kafkatest.Topic("orders", 1))
	c.Inject("{operator: reassign, partition: orders/0, to: {nodes: [broker-2]}}")
	c.WaitHealthy()
	fmt.Println("the leader is broker", c.Leader("orders", 0))
	// Output: the leader is broker 2
}

// exampleTest stands in for a *testing.T, which an example does not have.
type exampleTest struct{ cleanups []func() }

func (*exampleTest) Helper()                           {}
func (*exampleTest) Failed() bool                      { return false }
func (*exampleTest) Logf(format string, args ...any)   { log.Printf(format, args...) }
func (*exampleTest) Fatalf(format string, args ...any) { log.Fatalf(format, args...) }
func (t *exampleTest) Cleanup(f func())                { t.cleanups = append(t.cleanups, f) }

func (t *exampleTest) end() {
	for _, cleanup := range slices.Backward(t.cleanups) {
		cleanup()
	}
}
