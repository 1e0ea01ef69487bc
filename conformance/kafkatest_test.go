package conformance

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/kafkatest"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const kafkatestRecords = 600

// Each library works over TCP against the package kafkatest while brokers are killed, and the checks see all it does.
func TestKafkatestOverTCP(t *testing.T) {
	for name, l := range map[string]library{"franz-go": franzGoLibrary(), "sarama": saramaLibrary(), "kafka-go": kafkaGoLibrary()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := kafkatest.Start(t, kafkatest.FastFailover(), kafkatest.BrokerConfig("min.insync.replicas=2"))
			l.run(t, c.Addrs(), kafkatestRecords, func(index int) {
				c.WaitHealthy()
				c.Inject(fmt.Sprintf("{fault: kill, target: {node: broker-%d}, for: 1500ms}", index+1))
			})
			result := c.Check()
			if result.Verdict() != reports.Pass || result.Acked < kafkatestRecords || result.Fetched < kafkatestRecords || *result.Lost != 0 {
				t.Error(reports.ProgramText(result))
			}
		})
	}
}

// In a bubble the cluster has Kafka's time-outs, and a broker stays down for up to a minute.
func TestKafkatestInBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kafkatest.Start(t, kafkatest.NoDuplicates(), kafkatest.BrokerConfig("min.insync.replicas=2"))
		franzGoLibrary(kgo.Dialer(c.Dial)).run(t, c.Addrs(), kafkatestRecords, func(index int) {
			c.Heal()
			c.WaitHealthy()
			time.AfterFunc(time.Minute, c.PowerLoss(kafkatest.Broker(int32(index+1))).Heal)
		})
	})
}

func franzGoLibrary(options ...kgo.Opt) library {
	with := func(bootstrap []string, use func(*kgo.Client) error, more ...kgo.Opt) error {
		client, err := kgo.NewClient(append(append(more, kgo.SeedBrokers(bootstrap...), kgo.MetadataMinAge(time.Second)), options...)...)
		if err != nil {
			return err
		}
		defer client.Close()
		return use(client)
	}
	return library{
		create: func(ctx context.Context, bootstrap []string) error {
			return with(bootstrap, func(client *kgo.Client) error {
				req := kmsg.NewPtrCreateTopicsRequest()
				req.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: partitions, ReplicationFactor: 3}}
				resp, err := req.RequestWith(ctx, client)
				if err != nil {
					return err
				}
				return kerr.ErrorForCode(resp.Topics[0].ErrorCode)
			})
		},
		produce: func(ctx context.Context, bootstrap []string, values <-chan string, acked func(string)) error {
			return with(bootstrap, func(client *kgo.Client) error {
				for v := range values {
					if err := client.ProduceSync(ctx, kgo.StringRecord(v)).FirstErr(); err != nil {
						return err
					}
					acked(v)
				}
				return nil
			}, kgo.DefaultProduceTopic(topic))
		},
		consume: func(ctx context.Context, bootstrap []string, seen func(string) bool) error {
			return with(bootstrap, func(client *kgo.Client) error {
				for ctx.Err() == nil {
					for _, r := range client.PollRecords(ctx, 50).Records() {
						if seen(string(r.Value)) {
							return nil
						}
					}
				}
				return errors.New("not all records have arrived")
			}, kgo.ConsumerGroup("franz-go"), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())
		},
	}
}
