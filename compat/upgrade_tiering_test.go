package compat

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

var untieredDir = flag.String("untiered-release", "", "`directory` with the brokerd of b9743143, the last release without tiered storage")

// The last release without tiered storage gives a topic the default retention if it cannot parse one of the topic's properties.
// So that release must refuse today's data while such a property can exist, and must keep the records once none does.
func TestReleaseWithoutTiering(t *testing.T) {
	if *untieredDir == "" {
		t.Skip("make upgrade runs it")
	}
	old, today, address := filepath.Join(*untieredDir, "brokerd"), current(t, "brokerd"), freeAddresses(t, 1)[0]
	args := append([]string{"--dev", "--data", t.TempDir(), "--listen", address},
		overrides("log.retention.ms=1", "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0")...)
	start := func(brokerd string, properties ...string) (*node, *kadm.Client) {
		n := startNode(t, brokerd, slices.Concat(args, overrides(properties...))...)
		n.awaitReady(t)
		return n, kadm.NewClient(newClient(t, address))
	}
	const records = 100
	expectOldKeepsOrders := func(witness string) {
		n, admin := start(old)
		fill(t, address, witness, nil, 1)
		await(t, "the default retention has been applied", func() bool {
			starts, _ := admin.ListStartOffsets(bounded(t), witness)
			return starts[witness][0].Offset == 1
		})
		if kept := len(readTopic(t, address, "orders", kgo.ReadUncommitted())[0]); kept != records {
			t.Fatalf("the release has kept %d of %d records", kept, records)
		}
		n.stop(t)
	}

	n, _ := start(today)
	fill(t, address, "orders", map[string]*string{"retention.ms": new("-1")}, records)
	n.stop(t)
	expectOldKeepsOrders("first")

	n, admin := start(today)
	alterOrders(t, admin, "local.retention.ms=-2") // which has no effect
	check(t, n.cmd.Process.Kill())
	_ = n.cmd.Wait() // it was killed
	expectRefusal(t, old, args...)

	n, admin = start(today)
	alterOrders(t, admin, "remote.storage.enable=true")
	awaitStoreID(t, args[2:3])
	n.stop(t)
	expectRefusal(t, old, args...)

	n, admin = start(today) // the manual's steps of a downgrade
	alterOrders(t, admin, "remote.storage.enable=false", "remote.log.delete.on.disable=true")
	n.stop(t)
	expectRefusal(t, old, args...)
	n, _ = start(today, "remote.log.storage.system.enable=false")
	n.stop(t)
	expectOldKeepsOrders("second")
}

// fill creates a topic of one partition with so many records.
func fill(t *testing.T, address, topic string, properties map[string]*string, records int) {
	client := newClient(t, address, kgo.DefaultProduceTopic(topic))
	_, err := kadm.NewClient(client).CreateTopic(bounded(t), 1, 1, properties, topic)
	check(t, err)
	for i := range records {
		check(t, client.ProduceSync(bounded(t), kgo.StringRecord(fmt.Sprint(i))).FirstErr())
	}
}

func expectRefusal(t *testing.T, brokerd string, args ...string) {
	t.Helper()
	n := startNode(t, brokerd, args...)
	if <-n.ready {
		t.Fatal("the release has opened the data directory")
	}
	_ = n.cmd.Wait() // the status is examined below
	log, err := os.ReadFile(n.cmd.Stderr.(*os.File).Name())
	check(t, err)
	if status := n.cmd.ProcessState.ExitCode(); status != 2 || !bytes.Contains(log, []byte(`meta.properties has version "2"`)) {
		t.Fatalf("status %d: %s", status, log)
	}
}

// allowRollback is the manual's step before a return to release 483e1fa6.
func allowRollback(t *testing.T, dataDir string) {
	path := filepath.Join(dataDir, "meta.properties")
	text, err := os.ReadFile(path)
	check(t, err)
	writeFile(t, path, bytes.Replace(text, []byte("version=2"), []byte("version=1"), 1))
}

// awaitStoreID waits until the metadata log of each node has the id of the object store, which older releases must then tolerate.
func awaitStoreID(t *testing.T, dataDirs []string) {
	for _, dir := range dataDirs {
		await(t, "the metadata has the store's id", func() bool {
			files, _ := filepath.Glob(filepath.Join(dir, "__cluster_metadata-0", "*"))
			return slices.ContainsFunc(files, func(file string) bool {
				data, _ := os.ReadFile(file)
				return bytes.Contains(data, []byte("\x0cobject-store\x02id"))
			})
		})
	}
}

func overrides(properties ...string) (flags []string) {
	for _, property := range properties {
		flags = append(flags, "--override", property)
	}
	return flags
}

// tieringFlags give a node tiered storage in a directory.
func tieringFlags(store string) []string {
	return overrides("remote.log.storage.system.enable=true", "windtunnel.object.store="+store, "remote.log.manager.task.interval.ms=200",
		"rlmm.config.remote.log.metadata.topic.num.partitions=3", "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=0")
}

// alterOrders sets properties, each given as name=value. It repeats a request that fails for another reason than the properties.
func alterOrders(t *testing.T, admin *kadm.Client, properties ...string) {
	var changes []kadm.AlterConfig
	for _, property := range properties {
		name, value, _ := strings.Cut(property, "=")
		changes = append(changes, kadm.AlterConfig{Name: name, Value: &value})
	}
	await(t, "the controller accepts the properties", func() bool {
		altered, err := admin.AlterTopicConfigs(bounded(t), changes, "orders")
		if err != nil || kerr.IsRetriable(altered[0].Err) {
			return false
		}
		check(t, altered[0].Err)
		return true
	})
}

// awaitUploads returns when the records that the topic has now are only in the store.
func awaitUploads(t *testing.T, admin *kadm.Client) {
	var ends kadm.ListedOffsets
	await(t, "the leaders list their offsets", func() bool {
		ends, _ = admin.ListEndOffsets(bounded(t), "orders")
		return ends.Error() == nil && len(ends["orders"]) == upgradePartitions
	})
	await(t, "the records have left the disks", func() bool {
		starts, err := admin.ListLocalLogStartOffsets(bounded(t), "orders")
		haveLeft := err == nil
		ends.Each(func(end kadm.ListedOffset) {
			haveLeft = haveLeft && starts["orders"][end.Partition].Offset >= end.Offset
		})
		return haveLeft
	})
}
