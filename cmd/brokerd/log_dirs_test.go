package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// disks is a node with three log directories, and the topic t with a partition in each.
type disks struct {
	*brokers
	dirs    []string
	process *process
}

func (d *disks) args(dirs ...string) []string {
	return []string{"--dev", "--listen", "localhost:0", "--override", "log.dirs=" + strings.Join(dirs, ",")}
}

func (d *disks) start(dirs ...string) {
	d.process = run(d.t, d.args(dirs...)...)
	d.bootstrap = d.process.bootstrap
}

func (d *disks) produce(partition int32, value int) error {
	cl := d.client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.RecordDeliveryTimeout(20*time.Second))
	defer cl.Close()
	return cl.ProduceSync(d.t.Context(), &kgo.Record{Topic: "t", Partition: partition, Value: numbered(value)}).FirstErr()
}

// where returns the directory of each replica of t that is not a future one, and the offline directories.
func (d *disks) where() (replicas map[int32]string, offline []string) {
	described, err := kadm.NewClient(d.client()).DescribeAllLogDirs(d.t.Context(), nil)
	if err != nil {
		d.t.Fatal(err)
	}
	replicas = map[int32]string{}
	described.Each(func(dir kadm.DescribedLogDir) {
		if dir.Err != nil {
			offline = append(offline, dir.Dir)
		}
		for index, p := range dir.Topics["t"] {
			if !p.IsFuture {
				replicas[index] = dir.Dir
			}
		}
	})
	return replicas, offline
}

func (d *disks) move(partition int32, dir string) {
	var moves kadm.AlterReplicaLogDirsReq
	moves.Add(dir, kadm.TopicsSet{"t": {partition: {}}})
	if _, err := kadm.NewClient(d.client()).AlterAllReplicaLogDirs(d.t.Context(), moves); err != nil {
		d.t.Fatal(err)
	}
}

// awaitIn asks again and again; each request takes its time.
func (d *disks) awaitIn(partition int32, dir string) {
	for deadline := time.Now().Add(time.Minute); ; {
		if replicas, _ := d.where(); replicas[partition] == dir {
			return
		} else if time.Now().After(deadline) {
			d.t.Fatalf("partition %d is not in %s: %v", partition, dir, replicas)
		}
	}
}

func newDisks(t *testing.T) *disks {
	d := &disks{brokers: &brokers{t: t}, dirs: []string{t.TempDir(), t.TempDir(), t.TempDir()}}
	d.start(d.dirs[0]) // as a release with one directory has left it
	created, err := kadm.NewClient(d.client()).CreateTopic(t.Context(), 3, 1, map[string]*string{"segment.bytes": new("1048576")}, "t")
	if err != nil || created.Err != nil {
		t.Fatal(err, created.Err)
	}
	for i := range 3 {
		if err := d.produce(int32(i), i); err != nil {
			t.Fatal(err)
		}
	}
	d.process.end(syscall.SIGTERM)
	d.start(d.dirs...)
	for i, dir := range d.dirs {
		d.move(int32(i), dir)
		d.awaitIn(int32(i), dir)
	}
	return d
}

// Goal: a broker gets further disks, moves replicas there, starts without a disk that has failed, and never serves an only copy empty.
func TestSeveralLogDirectories(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	d := newDisks(t)
	if got := d.everything("t", 3); len(got) != 3 {
		t.Fatalf("after the moves the topic has %v", got)
	}
	d.process.end(syscall.SIGTERM)
	a, b, c := d.dirs[0], d.dirs[1], d.dirs[2]
	refusedLoss(t, "only up-to-date copy of these partitions: t-2", d.args(a, b)...)
	refusedLoss(t, "only up-to-date copy of these partitions: t-1", d.args(a, t.TempDir(), c)...)
	for words, dirs := range map[string][]string{"make it the first entry": {b, a, c}, "one inside another": {a, filepath.Join(a, "b")}} {
		if status, complaint := fails(t, d.args(dirs...)...); status != 2 || !strings.Contains(complaint, words) {
			t.Errorf("status %d, want 2 and %q: %s", status, words, complaint)
		}
	}

	broken := filepath.Join(t.TempDir(), "file") // which is no directory
	if err := os.WriteFile(broken, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	d.start(a, broken, c)
	if replicas, offline := d.where(); len(replicas) != 2 || !slices.Equal(offline, []string{broken}) {
		t.Errorf("with a failed disk the replicas are in %v, and %v is offline", replicas, offline)
	}
	if err := d.produce(2, 3); err != nil {
		t.Errorf("another disk takes no record: %v", err)
	}
	d.process.end(syscall.SIGTERM)
	d.start(d.dirs...)
	if got := d.everything("t", 3); len(got) != 4 {
		t.Errorf("with the repaired disk the topic has %v", got)
	}
}

// Goal: kill -9 during moves between directories loses no acknowledged record. Method: 30 rounds, each killed a little later in its moves.
func TestKillDuringMoves(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	d := newDisks(t)
	acked := 3
	for round := range 30 {
		cl := d.client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
		write := func() {
			r := &kgo.Record{Topic: "t", Partition: int32(acked % 3), Value: numbered(acked)}
			if err := cl.ProduceSync(t.Context(), r).FirstErr(); err != nil {
				t.Fatal(err)
			}
			acked++
		}
		write()
		var moves kadm.AlterReplicaLogDirsReq
		for i := range 3 {
			moves.Add(d.dirs[(i+round+1)%3], kadm.TopicsSet{"t": {int32(i): {}}})
		}
		if _, err := kadm.NewClient(cl).AlterAllReplicaLogDirs(t.Context(), moves); err != nil {
			t.Fatal(err)
		}
		for range 2 * round {
			write()
		}
		d.process.end(syscall.SIGKILL)
		cl.Close()
		d.start(d.dirs...)
	}
	if got := d.everything("t", 3); len(got) != acked {
		t.Errorf("%d records were acknowledged, and the topic has %d", acked, len(got))
	}
}
