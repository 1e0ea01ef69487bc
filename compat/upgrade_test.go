package compat

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	upgradeNodes      = 3
	upgradePartitions = 6
	// recordsPerStage must be acknowledged while each node is down, and again once it is back.
	recordsPerStage = 1000
)

// Three nodes go from the release to today's code and back, one at a time, under an acks=all producer and a consumer group.
// Every record is acknowledged, stored once, in order, and delivered. The topic is tiered, and uploads go on in each mix of versions.
func TestRollingUpgrade(t *testing.T) {
	if *releaseDir == "" || *record != "" {
		t.Skip("make upgrade runs it")
	}
	old, upgraded, store := released(t, "brokerd"), current(t, "brokerd"), t.TempDir()
	addresses, args, dataDirs := configureCluster(t, strings.TrimSpace(succeed(t, command(t, old, "cluster-id"))))
	var nodes []*node
	for i := range upgradeNodes {
		args[i] = append(args[i], tieringFlags(store)...)
		nodes = append(nodes, startNode(t, old, args[i]...))
	}
	for _, n := range nodes {
		n.awaitReady(t)
	}
	admin := kadm.NewClient(newClient(t, addresses[0]))
	_, err := admin.CreateTopic(bounded(t), upgradePartitions, upgradeNodes, nil, "orders")
	check(t, err)
	load := startLoad(t, addresses[0])
	load.advance(t)
	alterOrders(t, admin, "remote.storage.enable=true", "local.retention.bytes=1", "segment.ms=1000")
	awaitUploads(t, admin)

	replace := func(i int, brokerd string) {
		load.advance(t)
		nodes[i] = startNode(t, brokerd, args[i]...)
		nodes[i].awaitReady(t)
		await(t, "all replicas are in sync", func() bool { return inSync(t, admin) })
		// The node leads again, so that each version replicates from the other.
		_, err := admin.ElectLeaders(bounded(t), kadm.ElectPreferredReplica, nil)
		check(t, err)
		acked := load.advance(t)
		awaitUploads(t, admin)
		t.Logf("node %d runs %s; %d records are acknowledged and uploaded", i+1, brokerd, acked)
	}
	for i := range nodes {
		nodes[i].stop(t)
		replace(i, upgraded)
	}
	awaitStoreID(t, dataDirs)
	for i := range nodes {
		nodes[i].stop(t)
		expectRefusal(t, old, args[i]...)
		allowRollback(t, dataDirs[i])
		replace(i, old)
	}
	nodes[0].stop(t) // its peers have markers of today's code, which they do not renew any more
	replace(0, upgraded)
	expectOrders(t, addresses[0], load.finish(t))
}

func expectOrders(t *testing.T, address string, acked int) {
	stored := 0
	for partition, records := range readTopic(t, address, "orders", kgo.ReadUncommitted()) {
		for i, r := range records {
			if want := strconv.Itoa(i*upgradePartitions + int(partition)); string(r.Value) != want {
				t.Fatalf("orders/%d has record %s at offset %d, want %s", partition, r.Value, r.Offset, want)
			}
		}
		stored += len(records)
	}
	if stored != acked {
		t.Fatalf("%d records are stored, %d were acknowledged", stored, acked)
	}
	t.Logf("all %d acknowledged records are stored once and in order, and the group received each", acked)
}

// configureCluster returns each node's client address, command line and data directory.
func configureCluster(t *testing.T, clusterID string) (addresses []string, args [][]string, dataDirs []string) {
	all := freeAddresses(t, 2*upgradeNodes)
	addresses, controllers := all[:upgradeNodes], all[upgradeNodes:]
	var voters []string
	for i, address := range controllers {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, address))
	}
	for i := range upgradeNodes {
		dir := t.TempDir()
		file := filepath.Join(dir, "server.properties")
		writeFile(t, file, fmt.Appendf(nil, `node.id=%d
process.roles=broker,controller
listeners=PLAINTEXT://%s,CONTROLLER://%s
controller.quorum.voters=%s
log.dirs=%s
min.insync.replicas=2
offsets.topic.num.partitions=3
group.initial.rebalance.delay.ms=0
`, i+1, addresses[i], controllers[i], strings.Join(voters, ","), filepath.Join(dir, "data")))
		args = append(args, []string{"--config", file, "--cluster-id", clusterID})
		dataDirs = append(dataDirs, filepath.Join(dir, "data"))
	}
	return addresses, args, dataDirs
}

func inSync(t *testing.T, admin *kadm.Client) bool {
	metadata, err := admin.Metadata(bounded(t))
	all := err == nil && len(metadata.Brokers) == upgradeNodes
	metadata.Topics.EachPartition(func(p kadm.PartitionDetail) { all = all && len(p.ISR) == upgradeNodes })
	return all
}

// load produces numbered records to the partitions in turn, and consumes them in a group.
type load struct {
	producer *kgo.Client
	stop     context.CancelFunc
	sending  sync.WaitGroup

	mu       sync.Mutex
	acked    int
	err      error
	received map[string]bool
}

func startLoad(t *testing.T, address string) *load {
	l := &load{received: map[string]bool{}}
	l.producer = newClient(t, address, kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	var ctx context.Context
	ctx, l.stop = context.WithCancel(t.Context())
	l.sending.Go(func() {
		for i, tick := 0, time.Tick(time.Millisecond); ctx.Err() == nil; i++ {
			<-tick
			r := &kgo.Record{Topic: "orders", Partition: int32(i % upgradePartitions), Value: []byte(strconv.Itoa(i))}
			l.producer.Produce(t.Context(), r, l.count)
		}
	})
	consumer := newClient(t, address, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.AutoCommitInterval(200*time.Millisecond))
	go func() {
		for t.Context().Err() == nil {
			consumer.PollFetches(t.Context()).EachRecord(func(r *kgo.Record) {
				l.mu.Lock()
				defer l.mu.Unlock()
				l.received[string(r.Value)] = true
			})
		}
	}()
	return l
}

func (l *load) count(_ *kgo.Record, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.err = err
		return
	}
	l.acked++
}

// counts fails the test if any record was refused.
func (l *load) counts(t *testing.T) (acked, received int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	check(t, l.err)
	return l.acked, len(l.received)
}

// advance waits for recordsPerStage more acknowledgements.
func (l *load) advance(t *testing.T) (acked int) {
	before, _ := l.counts(t)
	await(t, "more records are acknowledged", func() bool {
		acked, _ = l.counts(t)
		return acked >= before+recordsPerStage
	})
	return acked
}

// finish stops producing, and waits until the group has every acknowledged record.
func (l *load) finish(t *testing.T) (acked int) {
	l.stop()
	l.sending.Wait()
	check(t, l.producer.Flush(bounded(t)))
	await(t, "the group has received every record", func() bool {
		var received int
		acked, received = l.counts(t)
		return received == acked
	})
	return acked
}
