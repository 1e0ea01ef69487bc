package tiering

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// measurement is one run of a set-up on Apache Kafka.
type measurement struct {
	setup
	kafka  *kafkajvm.Installation
	dir    string
	leader *harness.Broker
}

func (m *measurement) path(name string) string { return filepath.Join(m.dir, name) }

func (m *measurement) options() harness.BrokerOptions {
	properties := m.brokerProperties(1)
	properties["remote.log.storage.manager.class.name"] = "org.apache.kafka.server.log.remote.storage.LocalTieredStorage"
	properties["remote.log.metadata.manager.listener.name"] = "PLAINTEXT"
	properties["rsm.config.dir"] = m.path("store")
	return harness.BrokerOptions{Properties: properties}
}

func (m *measurement) run(ctx context.Context) (f figures, err error) {
	if m.leader, err = harness.StartBroker(ctx, m.kafka, m.path("leader"), m.options()); err != nil {
		return f, err
	}
	defer m.leader.Close()
	if err := m.createTopic(ctx); err != nil {
		return f, err
	}
	load := m.startLoad(ctx)
	f, err = m.watchFollower(load.Context)
	return f, errors.Join(err, load.Stop())
}

// createTopic leaves a topic whose follower is down. The leader has __remote_log_metadata, because it is alone when that is created.
func (m *measurement) createTopic(ctx context.Context) error {
	if err := m.leader.AwaitISR(ctx, remotelog.Topic, 1); err != nil {
		return err
	}
	old, err := m.leader.StartFollower(ctx, m.kafka, m.path("old"), m.options())
	if err != nil {
		return err
	}
	var configs []kmsg.CreateTopicsRequestTopicConfig
	for name, value := range m.topicProperties() {
		configs = append(configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: &value})
	}
	err = m.leader.CreateFollowedTopic(ctx, topic, m.partitions, configs...)
	old.Close()
	if err != nil {
		return err
	}
	return m.leader.AwaitISR(ctx, topic, 1)
}

func (m *measurement) startLoad(ctx context.Context) *harness.Load {
	const sendsPerSecond = 20
	load, value := harness.NewLoad(ctx), make([]byte, recordBytes)
	failOnError := func(_ *kgo.Record, err error) {
		if err != nil {
			load.Fail(err)
		}
	}
	load.RunClient(func(client *kgo.Client) error {
		return load.Repeat(time.Now(), time.Second/sendsPerSecond, func(time.Time) error {
			for range m.recordsPerSecond / sendsPerSecond {
				client.Produce(load.Context, &kgo.Record{Value: value}, failOnError)
			}
			return nil
		})
	}, kgo.SeedBrokers(m.leader.Plain), kgo.DefaultProduceTopic(topic), kgo.ProducerBatchCompression(kgo.NoCompression()))
	return load
}

func (m *measurement) watchFollower(ctx context.Context) (f figures, err error) {
	wait.Sleep(ctx, fillTime)
	empty, err := m.leader.StartFollower(ctx, m.kafka, m.path("empty"), m.options())
	if err != nil {
		return f, err
	}
	defer empty.Close()
	if err := m.leader.AwaitISR(ctx, topic, 2); err != nil {
		return f, err
	}
	f.Copied = m.followerBytes()
	wait.Sleep(ctx, settleTime)
	// With a file in the place of its directory, every request to the store fails at once.
	if err := errors.Join(os.Rename(m.path("store"), m.path("away")), os.WriteFile(m.path("store"), nil, 0o600)); err != nil {
		return f, err
	}
	f.BeforeOutage = m.followerBytes()
	wait.Sleep(ctx, outageTime)
	f.AfterOutage = m.followerBytes()
	return f, m.leader.AwaitISR(ctx, topic, 2)
}

// followerBytes counts the topic's segments, also those that wait for file.delete.delay.ms. The indexes are small, sparse files.
func (m *measurement) followerBytes() (bytes int64) {
	segments, _ := filepath.Glob(filepath.Join(m.path("empty"), topic+"-*", "*.log*")) // the pattern is valid
	for _, segment := range segments {
		if info, err := os.Stat(segment); err == nil { // else it has just been deleted
			bytes += info.Size()
		}
	}
	return bytes
}
