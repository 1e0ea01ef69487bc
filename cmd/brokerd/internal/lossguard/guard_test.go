package lossguard

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
)

const confirm = config.ConfirmLossProperty + "="

// cluster is the metadata of a cluster with one partition, orders-0.
type cluster struct {
	t     *testing.T
	image meta.Image
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t}
	c.image.Brokers = []*meta.Broker{{ID: 1}, {ID: 2}}
	c.set(meta.Partition{Replicas: []int32{1, 2}, ISR: []int32{1, 2}})
	return c
}

func (c *cluster) set(p meta.Partition) {
	c.image.Topics = []*meta.Topic{{Name: "orders", Partitions: []*meta.Partition{&p}}}
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func refuses(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Fatalf("want a refusal with %q, got %v", part, err)
		}
	}
}

// register takes a broker up to its registration.
func (c *cluster) register(dir, properties string) (*Guard, error) {
	var kvs []config.KV
	if !strings.Contains(properties, "node.id") {
		properties += " node.id=1"
	}
	for text := range strings.FieldsSeq(properties) {
		name, value, _ := strings.Cut(text, "=")
		kvs = append(kvs, config.KV{Name: name, Value: value})
	}
	settings, err := config.ParseSettings(kvs)
	succeeds(c.t, err)
	g, err := Open(Start{Dir: dir, Settings: settings, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, err
	}
	notes, err := g.BeforeRegistration(&c.image)
	if err != nil {
		return nil, err
	}
	b := c.image.Broker(g.nodeID())
	b.Epoch, b.Features = max(b.Epoch, c.image.Offset)+1, nil
	for _, note := range notes {
		b.Features = append(b.Features, config.Feature{Name: meta.NoteFeature(note)})
	}
	return g, nil
}

// start takes a broker through a whole start, after which it has a log.
func (c *cluster) start(dir, properties string) error {
	g, err := c.register(dir, properties)
	if err != nil {
		return err
	}
	if err := g.AfterRegistration(&c.image); err != nil {
		return err
	}
	return os.MkdirAll(filepath.Join(dir, "orders-0"), 0o700)
}

// Goal: each setting that deletes more needs its own confirmation, once, and the way back needs none.
func TestLimits(t *testing.T) {
	for _, tc := range []struct{ before, after, says, confirmation string }{
		{"", "log.retention.ms=168", "was 7d at this node's last start and is 168ms", "log.retention.ms:168"},
		{"", "log.retention.minutes=168", "is 168m", "log.retention.ms:10080000"},
		{"log.retention.ms=-1", "", "was unlimited", "log.retention.ms:604800000"},
		{"", "log.retention.bytes=1024", "is 1KiB", "log.retention.bytes:1024"},
		{"", "log.local.retention.ms=1000", "is 1s", "log.local.retention.ms:1000"},
		{"", "log.local.retention.bytes=5", "is 5B", "log.local.retention.bytes:5"},
		{"", "log.cleanup.policy=compact,delete", "was delete", "log.cleanup.policy:compact+delete"},
		{"log.cleaner.enable=false", "", "was false", "log.cleaner.enable:true"},
		{"log.cleaner.min.compaction.lag.ms=60000", "", "was 1m", "log.cleaner.min.compaction.lag.ms:0"},
		{"", "log.cleaner.max.compaction.lag.ms=1", "was unlimited", "log.cleaner.max.compaction.lag.ms:1"},
		{"", "log.cleaner.delete.retention.ms=24", "was 1d", "log.cleaner.delete.retention.ms:24"},
		{"", "unclean.leader.election.enable=true", "is true", "unclean.leader.election.enable:true"},
		{"", "offsets.retention.minutes=7", "is 7m", "offsets.retention.minutes:7"},
		{"", "transactional.id.expiration.ms=7", "was 7d", "transactional.id.expiration.ms:7"},
		{"", "producer.id.expiration.ms=24", "was 1d", "producer.id.expiration.ms:24"},
	} {
		t.Run(tc.confirmation, func(t *testing.T) {
			c, dir := newCluster(t), t.TempDir()
			succeeds(t, c.start(dir, tc.before))
			for range 2 {
				refuses(t, c.start(dir, tc.after), tc.says, "orders", confirm+tc.confirmation+" ")
			}
			succeeds(t, c.start(dir, tc.after+" "+confirm+tc.confirmation))
			succeeds(t, c.start(dir, tc.after))
			succeeds(t, c.start(dir, tc.before))
			refuses(t, c.start(dir, tc.after), tc.says)
		})
	}
}

func TestLeftoverConfirmationCoversNoOtherValue(t *testing.T) {
	c, dir := newCluster(t), t.TempDir()
	succeeds(t, c.start(dir, ""))
	succeeds(t, c.start(dir, "log.retention.ms=1680 "+confirm+"log.retention.ms:1680"))
	refuses(t, c.start(dir, "log.retention.ms=168 "+confirm+"log.retention.ms:1680"), "is 168ms")
}

func TestDirectoryWithoutMemoryStarts(t *testing.T) {
	c, dir := newCluster(t), t.TempDir()
	succeeds(t, c.start(dir, ""))
	c.set(meta.Partition{Replicas: []int32{1}, ISR: []int32{1}})
	succeeds(t, os.Remove(filepath.Join(dir, MemoryFile)))
	succeeds(t, c.start(dir, "log.retention.ms=168"))
}

func TestNewcomerIsComparedWithTheCluster(t *testing.T) {
	c, dir := newCluster(t), t.TempDir()
	succeeds(t, c.start(t.TempDir(), "log.retention.hours=24"))
	refuses(t, c.start(dir, "node.id=2 log.retention.ms=24"), "was 1d in the cluster and is 24ms", "orders")
	refuses(t, c.start(dir, "log.retention.ms=24"), "was 1d in the cluster")
	succeeds(t, c.start(dir, "node.id=2 log.retention.hours=24"))
}

func TestEmptyDirectory(t *testing.T) {
	both, own, other := []int32{1, 2}, []int32{1}, []int32{2}
	for name, tc := range map[string]struct {
		partition meta.Partition
		isRefused bool
	}{
		"only replica":       {meta.Partition{Replicas: own, ELR: own, LastKnownELR: own}, true},
		"last in sync":       {meta.Partition{Replicas: both, ISR: own}, true},
		"last eligible":      {meta.Partition{Replicas: both, ELR: own, LastKnownELR: other}, true},
		"last leader":        {meta.Partition{Replicas: both, ELR: other, LastKnownELR: own}, true},
		"another is in sync": {meta.Partition{Replicas: both, ISR: both}, false},
		"another leads":      {meta.Partition{Replicas: both, ISR: other, ELR: own}, false},
		"another led last":   {meta.Partition{Replicas: both, ELR: both, LastKnownELR: other}, false},
	} {
		t.Run(name, func(t *testing.T) {
			c, right, wrong := newCluster(t), t.TempDir(), t.TempDir()
			succeeds(t, c.start(right, ""))
			c.set(tc.partition)
			if !tc.isRefused {
				succeeds(t, c.start(wrong, ""))
				return
			}
			for range 2 {
				refuses(t, c.start(wrong, ""), "orders-0", "log.dirs", confirm+"directory-of-broker-1-epoch-1 ")
			}
			succeeds(t, c.start(right, ""))
			refuses(t, c.start(wrong, confirm+"directory-of-broker-1-epoch-1"), "epoch-2")
			succeeds(t, c.start(wrong, confirm+"directory-of-broker-1-epoch-2"))
			succeeds(t, c.start(wrong, ""))
			refuses(t, c.start(right, ""), "is not the directory on which this broker last ran")
		})
	}
}

func TestOlderCopyOfTheDirectory(t *testing.T) {
	c, dir, backup := newCluster(t), t.TempDir(), t.TempDir()
	succeeds(t, c.start(dir, ""))
	succeeds(t, os.CopyFS(backup, os.DirFS(dir)))
	c.set(meta.Partition{Replicas: []int32{1}, ISR: []int32{1}})
	succeeds(t, c.start(dir, ""))
	refuses(t, c.start(backup, ""), "older copy", "orders-0")
}

func TestOtherReplicaFailsDuringTheRegistration(t *testing.T) {
	c, dir := newCluster(t), t.TempDir()
	g, err := c.register(dir, "")
	succeeds(t, err)
	c.set(meta.Partition{Replicas: []int32{1, 2}, LastKnownELR: []int32{1}})
	refuses(t, g.AfterRegistration(&c.image), "orders-0")
	refuses(t, c.start(dir, ""), "orders-0")
}

// Goal: starts that never register, as in a restart loop, do not make a directory forget the one that has.
func TestStartsThatNeverRegister(t *testing.T) {
	c, dir := newCluster(t), t.TempDir()
	succeeds(t, c.start(dir, ""))
	c.set(meta.Partition{Replicas: []int32{1}, ISR: []int32{1}})
	registered := *c.image.Brokers[0]
	for range 2 * startsMax {
		_, err := c.register(dir, "")
		succeeds(t, err)
		*c.image.Brokers[0] = registered
	}
}

// Goal: a directory with logs follows only metadata that continues its own, and a refusal does not spoil the return to that.
func TestForeignMetadata(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(image *meta.Image)
		says   string
	}{
		"new quorum":   {func(m *meta.Image) { m.LogID[0]++ }, "another metadata log"},
		"older backup": {func(m *meta.Image) { m.Offset = 19 }, "lack metadata"},
		"older backup that has grown": {
			func(m *meta.Image) { m.Offset, m.Brokers[1] = 30, &meta.Broker{ID: 2, Epoch: 15} }, "lack metadata",
		},
		"topic deleted meanwhile": {func(m *meta.Image) { m.Offset, m.Topics, m.Brokers[1] = 30, nil, &meta.Broker{ID: 2, Epoch: 21} }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c, dir := newCluster(t), t.TempDir()
			succeeds(t, c.start(dir, ""))
			g, err := c.register(dir, "")
			succeeds(t, err)
			c.image.Offset = 20
			g.Stopped(&c.image)
			other := &cluster{t, c.image}
			other.image.Brokers = []*meta.Broker{new(*c.image.Brokers[0]), c.image.Brokers[1]}
			tc.change(&other.image)
			if tc.says == "" {
				_, err = other.register(dir, "")
				succeeds(t, err)
				return
			}
			confirmation := confirm + fmt.Sprintf("metadata-log-%x-offset-20", other.image.LogID[:4])
			refuses(t, other.start(dir, ""), tc.says, "logs of orders", confirmation+" ")
			_, err = c.register(dir, "")
			succeeds(t, err)
			other.image.Brokers[0].Epoch = 40
			succeeds(t, other.start(dir, confirmation))
			succeeds(t, other.start(dir, ""))
		})
	}
}

func TestForeignMetadataAfterAnUpgrade(t *testing.T) {
	c, dir := newCluster(t), t.TempDir()
	succeeds(t, os.Mkdir(filepath.Join(dir, "payments-0"), 0o700))
	refuses(t, c.start(dir, ""), "know none of its topics", "payments")
	own := meta.LogID{7}
	succeeds(t, os.WriteFile(filepath.Join(dir, log.MetadataLogFile), own[:], 0o600))
	refuses(t, c.start(dir, ""), "another metadata log")
	c.image.LogID = own
	succeeds(t, c.start(dir, ""))
}
