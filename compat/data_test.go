package compat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// contentsFile lists what the release served from the recorded data directory.
const contentsFile = "data.txt"

// A data directory that the release wrote opens with everything in it, and work continues where it stopped.
func TestDataDirectory(t *testing.T) { eachRelease(t, checkDataDirectory) }

func checkDataDirectory(t *testing.T, r release) {
	if r.recording() {
		recordData(t, r)
	}
	b := openData(t, current(t, "brokerd"), r.unpack(t, "data"))
	want, err := os.ReadFile(r.path(contentsFile))
	check(t, err)
	if diff := cmp.Diff(string(want), b.contents(t)); diff != "" {
		t.Errorf("contents (-release +today):\n%s", diff)
	}

	alice := newClient(t, b.login, kgo.SASL(scram.Auth{User: "alice", Pass: alicePassword}.AsSha512Mechanism()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	next, err := alice.ProduceSync(bounded(t), &kgo.Record{Topic: "orders"}).First()
	if err != nil || next.Offset != ordersPerPartition {
		t.Errorf("alice appends to orders at offset %d: %v", next.Offset, err)
	}
	if err := alice.ProduceSync(bounded(t), &kgo.Record{Topic: "jobs"}).FirstErr(); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("alice has no ACL for jobs, and got %v", err)
	}
	if got := b.acceptJobs(t, 2); !slices.Equal(got, []string{"job-3", "job-4"}) {
		t.Errorf("the share group had accepted jobs 0 to 2, and now gets %q", got)
	}
	b.transact(t, kgo.TryCommit, "after-the-upgrade")
	if got := readTopic(t, b.address, "payments", kgo.ReadCommitted())[0]; len(got) != 3 {
		t.Errorf("payments has %d committed records after a third commit", len(got))
	}
	b.stop(t)
}

// dataNode is a single node with an open listener for the super user, and one that needs a login.
type dataNode struct {
	*node
	address, login, admin string
}

func openData(t *testing.T, brokerd, dir string, moreProperties ...string) dataNode {
	addresses := freeAddresses(t, 3)
	b := dataNode{address: addresses[0], login: addresses[1], admin: addresses[2]}
	args := []string{"--dev", "--data", dir}
	for _, property := range append([]string{
		"listeners=PLAINTEXT://" + b.address + ",SASL_PLAINTEXT://" + b.login + ",CONTROLLER://localhost:0",
		"inter.broker.listener.name=PLAINTEXT", "sasl.enabled.mechanisms=SCRAM-SHA-512", "windtunnel.admin.listener=" + b.admin,
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
		"offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
		"metadata.log.max.record.bytes.between.snapshots=1024", "log.cleaner.backoff.ms=100",
		// The data must not expire, however old the release becomes.
		"log.retention.ms=-1", "offsets.retention.minutes=50000000",
	}, moreProperties...) {
		args = append(args, "--override", property)
	}
	b.node = startNode(t, brokerd, args...)
	b.awaitReady(t)
	return b
}

const (
	alicePassword      = "alice-secret"
	ordersPerPartition = 5
)

func recordData(t *testing.T, r release) {
	dir := t.TempDir()
	b := openData(t, released(t, "brokerd"), dir)
	password := filepath.Join(t.TempDir(), "password")
	writeFile(t, password, []byte(alicePassword))
	for _, line := range []string{
		"topic create orders --partitions 2 -c max.message.bytes=2000000",
		"topic create settings --partitions 1 --compaction -c segment.ms=100 -c min.cleanable.dirty.ratio=0.01",
		"topic create payments --partitions 1",
		"topic create jobs --partitions 1",
		"user create alice --mechanism SCRAM-SHA-512 --password-file " + password,
		"acl create --allow alice --operation write,read --topic orders",
		"acl create --deny mallory --operation all --topic pay --pattern prefixed",
		"quota set --user alice producer_byte_rate=1MB",
		"quota set --client-id reports consumer_byte_rate=2MB",
		"config set group/workers share.auto.offset.reset=earliest",
	} {
		succeed(t, command(t, released(t, "brokerctl"), append(strings.Fields(line), "-b", b.address)...))
	}
	b.writeRecords(t)
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: "orders", Partition: 0, At: 3, LeaderEpoch: -1, Metadata: "checkpoint"})
	offsets.Add(kadm.Offset{Topic: "orders", Partition: 1, At: 5, LeaderEpoch: -1})
	check(t, kadm.NewClient(newClient(t, b.address)).CommitAllOffsets(bounded(t), "billing", offsets))
	b.stop(t)

	if snapshots, _ := filepath.Glob(filepath.Join(dir, "__cluster_metadata*", "*.checkpoint")); len(snapshots) == 0 {
		t.Fatal("the release wrote no snapshot of the metadata")
	}
	r.pack(t, "data", dir)
	b = openData(t, released(t, "brokerd"), r.unpack(t, "data"))
	writeFile(t, r.path(contentsFile), []byte(b.contents(t)))
	b.stop(t)
}

func (b dataNode) writeRecords(t *testing.T) {
	client := newClient(t, b.address, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	produce := func(r *kgo.Record) { check(t, client.ProduceSync(bounded(t), r).FirstErr()) }
	for i := range 2 * ordersPerPartition {
		produce(&kgo.Record{
			Topic: "orders", Partition: int32(i % 2), Key: fmt.Appendf(nil, "customer-%d", i), Value: fmt.Appendf(nil, "order-%d", i),
			Headers: []kgo.RecordHeader{{Key: "source", Value: []byte("web")}},
		})
	}
	for i := range 5 {
		produce(&kgo.Record{Topic: "jobs", Value: fmt.Appendf(nil, "job-%d", i)})
		if i == 2 {
			b.acceptJobs(t, 3)
		}
	}
	b.transact(t, kgo.TryCommit, "committed-1")
	b.transact(t, kgo.TryAbort, "aborted")
	b.transact(t, kgo.TryCommit, "committed-2")

	for _, pair := range [][2]string{{"color", "red"}, {"size", "large"}, {"color", "blue"}} {
		produce(&kgo.Record{Topic: "settings", Key: []byte(pair[0]), Value: []byte(pair[1])})
	}
	rolls := 0
	await(t, "the cleaner has removed the first color", func() bool {
		rolls++ // only closed segments are cleaned, and only an append closes one
		produce(&kgo.Record{Topic: "settings", Key: fmt.Appendf(nil, "filler-%d", rolls), Value: []byte("x")})
		return readTopic(t, b.address, "settings", kgo.ReadUncommitted())[0][0].Offset > 0
	})
}

func (b dataNode) transact(t *testing.T, end kgo.TransactionEndTry, value string) {
	client := newClient(t, b.address, kgo.TransactionalID("cashier"))
	check(t, client.BeginTransaction())
	check(t, client.ProduceSync(bounded(t), &kgo.Record{Topic: "payments", Value: []byte(value)}).FirstErr())
	check(t, client.EndTransaction(bounded(t), end))
	await(t, "the transaction's marker is written", func() bool {
		described, err := kadm.NewClient(client).DescribeTransactions(bounded(t), "cashier")
		return err == nil && strings.HasPrefix(described["cashier"].State, "Complete")
	})
}

// acceptJobs joins the share group, and accepts records until it has count of them.
func (b dataNode) acceptJobs(t *testing.T, count int) (values []string) {
	ctx := bounded(t)
	client := newClient(t, b.address, kgo.ShareGroup("workers"), kgo.ConsumeTopics("jobs"))
	defer client.Close()
	for len(values) < count {
		fetches := client.PollFetches(ctx)
		check(t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) {
			values = append(values, string(r.Value))
			r.Ack(kgo.AckAccept)
		})
	}
	check(t, client.FlushAcks(ctx))
	return values
}

// contents lists everything that the node stores, one sorted line for each fact.
func (b dataNode) contents(t *testing.T) string {
	ctx, admin := bounded(t), kadm.NewClient(newClient(t, b.address))
	var lines []string
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format+"\n", args...)) }

	metadata, err := admin.Metadata(ctx)
	check(t, err)
	add("cluster %s", metadata.Cluster)
	metadata.Topics.FilterInternal()
	for name, topic := range metadata.Topics {
		add("topic %s id=%s partitions=%d", name, topic.ID, len(topic.Partitions))
		configs, err := admin.DescribeTopicConfigs(ctx, name)
		check(t, err)
		for _, c := range configs[0].Configs {
			if c.Source == kmsg.ConfigSourceDynamicTopicConfig {
				add("topic %s %s=%s", name, c.Key, c.MaybeValue())
			}
		}
		for partition, records := range readTopic(t, b.address, name, kgo.ReadUncommitted()) {
			for _, r := range records {
				add("record %s/%d@%02d time=%d key=%q value=%q headers=%q", name, partition, r.Offset, r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers)
			}
		}
	}
	for _, r := range readTopic(t, b.address, "payments", kgo.ReadCommitted())[0] {
		add("read_committed payments/0@%02d %s", r.Offset, r.Value)
	}

	offsets, err := admin.FetchOffsets(ctx, "billing")
	check(t, err)
	offsets.Each(func(o kadm.OffsetResponse) {
		add("group billing %s/%d at=%d error=%v", o.Topic, o.Partition, o.At, o.Err)
	})
	add("group billing orders/0 metadata=%s", offsets["orders"][0].Metadata)
	shared, err := admin.DescribeShareGroupOffsets(ctx, "workers")
	check(t, err)
	shared["workers"].Offsets.Each(func(o kadm.ShareOffset) {
		add("share group workers %s/%d start=%d", o.Topic, o.Partition, o.StartOffset)
	})

	users, err := admin.DescribeUserSCRAMs(ctx)
	check(t, err)
	users.Each(func(u kadm.DescribedUserSCRAM) { add("user %s %v", u.User, u.CredInfos) })
	acls, err := admin.DescribeACLs(ctx, kadm.NewACLs().AnyResource().ResourcePatternType(kadm.ACLPatternAny).Allow().AllowHosts().Deny().DenyHosts().Operations())
	check(t, err)
	for _, result := range acls {
		for _, a := range result.Described {
			add("acl %s %s %s %s %s %s from %s", a.Permission, a.Principal, a.Operation, a.Type, a.Pattern, a.Name, a.Host)
		}
	}
	quotas, err := admin.DescribeClientQuotas(ctx, false, nil)
	check(t, err)
	for _, q := range quotas {
		add("quota %s %s", q.Entity, q.Values)
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}
