//go:build jvm

package conformance

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/dev/s3server"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

var killRounds = flag.Int("rounds", 0, "rounds of TestTieredKillLoop")

const (
	tieredNodes      = 3 // and as many partitions
	tieredValueBytes = 500
	// remoteShareMin is the part of the records that each reader must get from the store.
	remoteShareMin = 0.9
)

// Goal: kill -9 of brokers and of a real S3 server loses no record. Method: each round kills the server and one broker under load, and
// every fifth round two brokers. In every fifth round the broker also loses the topic's logs. Then Java's client and librdkafka read all.
func TestTieredKillLoop(t *testing.T) {
	if *killRounds == 0 {
		t.Skip("make kill-loop-s3 runs it")
	}
	c := startTieredCluster(t)
	ctx, stopLoad := context.WithCancel(t.Context())
	defer stopLoad()
	ended := make(chan error, 1)
	go func() { ended <- c.produce(ctx) }()
	for round := range *killRounds {
		c.killAndRestart(round)
		t.Logf("round %d: %d records are acknowledged", round+1, c.acked.Load())
	}
	stopLoad()
	c.check(<-ended)
	total := c.acked.Load()
	c.await("the logs end at the acknowledged records", func() bool { return c.sumOfOffsets(latest) == total })
	c.await("most records have left the disks", func() bool { return float64(c.sumOfOffsets(earliestLocal)) > remoteShareMin*float64(total) })
	c.readBack("Java", c.readWithJava)
	c.readBack("librdkafka", c.readWithLibrdkafka)
}

type tieredCluster struct {
	t                 *testing.T
	store             *s3server.Server
	nodes             []*single
	bootstrap, admins []string
	client            *kgo.Client
	acked             atomic.Int64
}

func startTieredCluster(t *testing.T) *tieredCluster {
	store, err := s3server.New(t.TempDir())
	c := &tieredCluster{t: t, store: store}
	c.check(err)
	t.Cleanup(store.Close)
	c.check(store.Start(t.Context()))
	c.bootstrap, c.admins = c.reserveAddresses(), c.reserveAddresses()
	voters := c.reserveAddresses()
	for i := range tieredNodes {
		n := &single{dir: t.TempDir()}
		writeProperties(t, n.dir, map[string]string{
			"node.id": fmt.Sprint(i + 1), "process.roles": "broker,controller", "log.dirs": filepath.Join(n.dir, "data"),
			"listeners": "PLAINTEXT://" + c.bootstrap[i] + ",CONTROLLER://" + voters[i], "windtunnel.admin.listener": c.admins[i],
			"controller.quorum.voters":  fmt.Sprintf("1@%s,2@%s,3@%s", voters[0], voters[1], voters[2]),
			"broker.session.timeout.ms": "2000", "broker.heartbeat.interval.ms": "500", "min.insync.replicas": "2",
		}, slices.Concat(quickTiering, store.Properties())...)
		c.nodes = append(c.nodes, n)
		c.start(n)
		t.Cleanup(func() {
			n.kill()
			if t.Failed() {
				n.showLog(t)
			}
		})
	}
	c.client, err = kgo.NewClient(kgo.SeedBrokers(c.bootstrap...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(50*time.Millisecond), kgo.MetadataMinAge(200*time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 200 * time.Millisecond }))
	c.check(err)
	t.Cleanup(c.client.Close)
	const configs = "remote.storage.enable=true segment.ms=300 local.retention.ms=500 file.delete.delay.ms=0"
	tiered := plainTopic(topic, tieredNodes, pairs(configs)...)
	tiered.ReplicationFactor = tieredNodes
	c.check(eventually(startTimeout, func() error {
		resp, err := createTopics(tiered).RequestWith(t.Context(), c.client)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(resp.Topics[0].ErrorCode)
	}))
	return c
}

func (c *tieredCluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *tieredCluster) await(goal string, isReached func() bool) {
	c.t.Helper()
	c.check(eventually(startTimeout, func() error {
		if isReached() {
			return nil
		}
		return errors.New("gave up waiting until " + goal)
	}))
}

func (c *tieredCluster) reserveAddresses() (addresses []string) {
	for range tieredNodes {
		port, err := loopback.Reserve()
		c.check(err)
		c.t.Cleanup(port.Release)
		addresses = append(addresses, port.Addr.String())
	}
	return addresses
}

func (c *tieredCluster) start(n *single) {
	log, err := os.OpenFile(filepath.Join(n.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	c.check(err)
	n.cmd = exec.Command(brokerd, "--config", filepath.Join(n.dir, "server.properties"), "--cluster-id", clusterID)
	n.cmd.Env, n.cmd.Stderr = []string{"AWS_EC2_METADATA_DISABLED=true"}, log
	c.check(errors.Join(n.cmd.Start(), log.Close()))
}

func tieredValue(number int64) string {
	return strings.Repeat(fmt.Sprintf("%010d", number), tieredValueBytes/10)
}

// produce sends numbered records to the partitions in turn until ctx ends. It fails unless all of them are acknowledged.
func (c *tieredCluster) produce(ctx context.Context) error {
	outcome, fail := context.WithCancelCause(c.t.Context())
	defer fail(nil)
	for i, tick := int64(0), time.Tick(5*time.Millisecond); ctx.Err() == nil; i++ {
		<-tick
		record := &kgo.Record{Topic: topic, Partition: int32(i % tieredNodes), Value: []byte(tieredValue(i))}
		c.client.Produce(outcome, record, func(_ *kgo.Record, err error) {
			if err != nil {
				fail(err)
				return
			}
			c.acked.Add(1)
		})
	}
	return errors.Join(c.client.Flush(outcome), context.Cause(outcome))
}

// killAndRestart kills at a random moment, once the uploads have caught up with the previous round.
func (c *tieredCluster) killAndRestart(round int) {
	goal := c.acked.Load() + rand.Int64N(100)
	c.await("the uploads have caught up", func() bool { return c.sumOfOffsets(latestTiered) > goal })
	victims := []*single{c.nodes[round%tieredNodes]}
	if round%5 == 2 {
		victims = append(victims, c.nodes[(round+1)%tieredNodes])
	}
	c.store.Kill()
	for _, n := range victims {
		n.kill()
	}
	for _, n := range victims {
		for p := 0; p < tieredNodes && round%5 == 4; p++ {
			c.check(os.RemoveAll(filepath.Join(n.dir, "data", fmt.Sprint(topic, "-", p))))
		}
		c.start(n) // while the store is down
	}
	c.check(c.store.Start(c.t.Context()))
	c.await("all brokers are ready and in sync", c.isHealthy)
	_, err := kmsg.NewPtrElectLeadersRequest().RequestWith(c.t.Context(), c.client) // so that the next victim leads a partition
	c.check(err)
}

func (c *tieredCluster) isHealthy() bool {
	return !slices.ContainsFunc(c.admins, func(address string) bool { return adminPage(address, "/readyz") != "ok\n" }) &&
		c.sumOfMetric("kafka_server_replicamanager_underreplicatedpartitions") == 0 &&
		c.sumOfMetric("kafka_server_replicamanager_leadercount")*tieredNodes == c.sumOfMetric("kafka_server_replicamanager_partitioncount")
}

// adminPage is empty if the node does not respond.
func adminPage(address, path string) string {
	resp, err := http.Get("http://" + address + path)
	if err != nil {
		return ""
	}
	text, err := io.ReadAll(resp.Body)
	if errors.Join(err, resp.Body.Close()) != nil {
		return ""
	}
	return string(text)
}

func (c *tieredCluster) sumOfMetric(series string) (sum float64) {
	for _, address := range c.admins {
		var value float64
		_, rest, _ := strings.Cut(adminPage(address, "/metrics"), "\n"+series+" ")
		_, err := fmt.Sscan(rest, &value)
		c.check(err)
		sum += value
	}
	return sum
}

// sumOfOffsets leaves out the partitions whose leaders do not respond.
func (c *tieredCluster) sumOfOffsets(timestamp int64) (sum int64) {
	for p := range int32(tieredNodes) {
		if resp, err := listOffset(topic, p, timestamp).RequestWith(c.t.Context(), c.client); err == nil && len(resp.Topics) == 1 {
			sum += max(resp.Topics[0].Partitions[0].Offset, 0)
		}
	}
	return sum
}

type readRecord struct {
	partition, offset int64
	value             string
}

// readBack checks that a client receives every acknowledged record once, at its offset, and that the brokers use the store for it.
func (c *tieredCluster) readBack(client string, read func(receive func(readRecord))) {
	const series = `windtunnel_object_store_bytes_total{operation="get"}`
	before := c.sumOfMetric(series)
	var next [tieredNodes]int64
	var count int64
	read(func(r readRecord) {
		if r.offset != next[r.partition] || r.value != tieredValue(r.offset*tieredNodes+r.partition) {
			c.t.Fatalf("%s expected offset %d, and received %+v", client, next[r.partition], r)
		}
		next[r.partition]++
		count++
	})
	remoteBytes, valueBytes := c.sumOfMetric(series)-before, float64(count*tieredValueBytes)
	c.t.Logf("%s read %d records with %.1f MB of values; the store sent %.1f MB", client, count, valueBytes/1e6, remoteBytes/1e6)
	if count != c.acked.Load() || remoteBytes < remoteShareMin*valueBytes {
		c.t.Errorf("%s must read %d records, and most of them from the store", client, c.acked.Load())
	}
}

func (c *tieredCluster) readWithJava(receive func(readRecord)) {
	cmd := java(c.t.Context(), c.t, tools+"consumer.ConsoleConsumer", "--bootstrap-server", strings.Join(c.bootstrap, ","),
		"--topic", topic, "--from-beginning", "--max-messages", fmt.Sprint(c.acked.Load()), "--timeout-ms", "120000",
		"--formatter-property", "print.partition=true", "--formatter-property", "print.offset=true")
	out, err := cmd.StdoutPipe()
	c.check(err)
	c.check(cmd.Start())
	for lines := bufio.NewScanner(out); lines.Scan(); {
		var r readRecord
		if _, err := fmt.Sscanf(lines.Text(), "Partition:%d Offset:%d %s", &r.partition, &r.offset, &r.value); err != nil {
			c.t.Logf("Java printed: %s", lines.Text())
			continue
		}
		receive(r)
	}
	c.check(cmd.Wait())
}

func (c *tieredCluster) readWithLibrdkafka(receive func(readRecord)) {
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": strings.Join(c.bootstrap, ","), "group.id": "librdkafka", "auto.offset.reset": "earliest", "check.crcs": true,
	})
	c.check(err)
	defer func() { c.check(consumer.Close()) }()
	c.check(consumer.Subscribe(topic, nil))
	for range c.acked.Load() {
		m, err := consumer.ReadMessage(toolTimeout)
		c.check(err)
		receive(readRecord{int64(m.TopicPartition.Partition), int64(m.TopicPartition.Offset), string(m.Value)})
	}
}
