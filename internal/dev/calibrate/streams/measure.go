package streams

import (
	"context"
	"embed"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

//go:embed Counters.java
var program embed.FS

const kafkaVersion = "4.4.0"

// kafkaRun is what one application did on Apache Kafka.
type kafkaRun struct {
	Setup   string `json:"setup"`
	Version string `json:"version"`
	Machine string `json:"machine"`
	figures
}

// cluster has everything on its first broker, but for the changelogs that go offline.
type cluster struct {
	kafka         *kafkajvm.Installation
	dir           string
	first, second *harness.Broker
	client        *kgo.Client
}

// measure runs all set-ups side by side on one cluster.
func measure(ctx context.Context, o *harness.Options, log harness.Log, awaitBatch func()) error {
	dir, err := os.MkdirTemp(o.Keep, "streams")
	if err != nil {
		return err
	}
	if o.Keep == "" {
		defer func() { _ = os.RemoveAll(dir) }() // the run is stored by then
	}
	c := &cluster{dir: dir}
	defer c.close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := c.start(ctx); err != nil {
		return err
	}
	seen := &output{processed: map[string][]time.Time{}, failures: map[string]string{}}
	applications, err := c.startApplications(seen)
	if err != nil {
		return err
	}
	defer applications.Kill()
	go c.produce(ctx)
	if err := applications.Await(ctx, "start the applications", seen.allWork); err != nil {
		return err
	}
	awaitBatch()
	wait.Sleep(ctx, 35*time.Second+rand.N(30*time.Second)) // after the first commit, and at any point of the commit interval
	began := time.Now()
	if err := c.injectEvents(ctx); err != nil {
		return err
	}
	healed := time.Since(began).Seconds()
	if !wait.Sleep(ctx, recovery) {
		return ctx.Err()
	}
	applications.Kill()
	for _, s := range setups {
		var times []float64
		for _, at := range seen.processed[s.name] {
			times = append(times, at.Sub(began).Seconds())
		}
		err = errors.Join(err, log.Append(kafkaRun{s.name, kafkaVersion, o.Machine, figuresOf(times, healed, seen.failures[s.name])}))
	}
	return err
}

func (c *cluster) start(ctx context.Context) (err error) {
	if c.kafka, err = kafkajvm.FetchWithStreams(ctx, kafkaVersion, harness.Progress); err != nil {
		return err
	}
	if c.kafka, err = c.kafka.WithClasses(ctx, program); err != nil {
		return err
	}
	options := harness.BrokerOptions{Properties: map[string]string{
		"transaction.state.log.replication.factor": "1", "transaction.state.log.min.isr": "1", "transaction.state.log.num.partitions": "1",
		"auto.create.topics.enable": "false",
	}}
	if c.first, err = harness.StartBroker(ctx, c.kafka, filepath.Join(c.dir, "first"), options); err != nil {
		return err
	}
	err = c.first.Await(ctx, "create the internal topics", func() error {
		return errors.Join(c.first.Admin.FindGroupCoordinators(ctx, "any").Error(), c.first.Admin.FindTxnCoordinators(ctx, "any").Error())
	})
	if err != nil {
		return err
	}
	if c.second, err = c.first.StartFollower(ctx, c.kafka, filepath.Join(c.dir, "second"), options); err != nil {
		return err
	}
	if c.client, err = kgo.NewClient(kgo.SeedBrokers(c.first.Plain), kgo.RecordPartitioner(kgo.ManualPartitioner())); err != nil {
		return err
	}
	for _, s := range setups {
		broker := int32(1)
		if s.event == changelogOffline {
			broker = 2
		}
		err = errors.Join(err, c.createTopic(ctx, s.name, 1), c.createTopic(ctx, s.changelog(), broker))
	}
	return err
}

func (s setup) changelog() string { return s.name + "-counts-changelog" }

func (c *cluster) createTopic(ctx context.Context, name string, broker int32) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: name, NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{broker}}},
	}}
	response, err := request.RequestWith(ctx, c.client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Topics[0].ErrorCode)
}

func (c *cluster) startApplications(seen *output) (*harness.JVM, error) {
	cmd := c.kafka.Program("Counters", "-Xmx512M", "-XX:TieredStopAtLevel=1")
	cmd.Args = append(cmd.Args, c.first.Plain, filepath.Join(c.dir, "state"))
	for _, s := range setups {
		cmd.Args = append(cmd.Args, s.name+","+s.properties)
	}
	return harness.StartJVM(cmd, filepath.Join(c.dir, "applications.log"), seen.add)
}

func (c *cluster) produce(ctx context.Context) {
	for wait.Sleep(ctx, 250*time.Millisecond) {
		for _, s := range setups {
			c.client.TryProduce(ctx, &kgo.Record{Topic: s.name, Key: []byte(strconv.Itoa(rand.N(1000))), Value: []byte("1")}, nil)
		}
	}
}

// injectEvents returns when the changelogs have a leader again.
func (c *cluster) injectEvents(ctx context.Context) (err error) {
	for _, s := range setups {
		switch s.event {
		case partitionsAdded:
			responses, failed := c.first.Admin.UpdatePartitions(ctx, 2, s.name)
			err = errors.Join(err, failed, responses.Error())
		case topicDeleted:
			_, failed := c.first.Admin.DeleteTopic(ctx, s.name)
			err = errors.Join(err, failed)
		case changelogOffline:
			c.second.Kill()
		}
	}
	if err != nil || !wait.Sleep(ctx, outage) {
		return errors.Join(err, ctx.Err())
	}
	restart := c.kafka.Node(filepath.Join(c.dir, "second.properties"), false)
	if c.second.JVM, err = harness.StartJVM(restart, c.second.LogPath, func(string) {}); err != nil {
		return err
	}
	return c.second.Await(ctx, "restart the second broker", func() error {
		brokers, err := c.first.Admin.ListBrokers(ctx)
		if err == nil && len(brokers) < 2 {
			return errors.New("the broker is still fenced")
		}
		return err
	})
}

func (c *cluster) close() {
	if c.client != nil {
		c.client.Close()
	}
	for _, b := range []*harness.Broker{c.second, c.first} {
		if b != nil {
			b.Close()
		}
	}
}

// output is what the applications have printed, by their names.
type output struct {
	mu        sync.Mutex
	processed map[string][]time.Time
	failures  map[string]string
}

func (o *output) add(line string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch words := strings.SplitN(strings.TrimSpace(line), " ", 3); {
	case len(words) == 2 && words[0] == "processed":
		o.processed[words[1]] = append(o.processed[words[1]], time.Now())
	case len(words) == 3 && words[0] == "failed":
		o.failures[words[1]] = words[2]
	}
}

func (o *output) allWork() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.processed) < len(setups) {
		return errors.New("an application has processed no record")
	}
	return nil
}
