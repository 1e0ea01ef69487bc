package compat

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// shardCommands has a command of each kind that can be split. A hunt's second shard has nothing to do.
var shardCommands = map[string]string{
	"runs":  "short.yaml --runs 2",
	"sweep": "sweep short.yaml --runs 1 --vary timeline.0.for=2s,3s",
	"hunt":  "hunt short.yaml --runs 4 --faults kill",
}

// The shards of a release still merge, with the same exit status, the same files and every key of the JSON output.
func TestShardResults(t *testing.T) {
	eachReleaseSince(t, secondRelease, func(t *testing.T, r release) {
		if r.recording() {
			recordShards(t, r)
		}
		shards := r.unpack(t, "shards")
		r.requireNames(t, "merged.txt", "simrun", func(simrun string) (names []string) {
			for kind := range shardCommands {
				for _, name := range r.merge(t, simrun, filepath.Join(shards, kind)) {
					names = append(names, kind+" "+name)
				}
			}
			return names
		})
	})
}

func recordShards(t *testing.T, r release) {
	dir := t.TempDir()
	for kind, args := range shardCommands {
		out := t.TempDir()
		for shard := 1; shard <= 2; shard++ {
			cmd := command(t, released(t, "simrun"), append(strings.Fields(args), "--shard", fmt.Sprint(shard, "/2"), "--out", out)...)
			cmd.Dir = "testdata/runs"
			if output, status := run(t, cmd); status > 1 {
				t.Fatalf("%s: exit status %d\n%s", cmd, status, output)
			}
			name := fmt.Sprintf("shard-%d-of-2.jsonl", shard)
			journal, err := os.ReadFile(filepath.Join(out, name))
			check(t, err)
			writeFile(t, filepath.Join(dir, kind, name), journal)
		}
	}
	r.pack(t, "shards", dir)
}

// merge lists what a script can rely on after simrun merge.
func (r release) merge(t *testing.T, simrun, shards string) (names []string) {
	out := t.TempDir()
	cmd := command(t, simrun, "merge", shards, "--out", out, "--format", "json")
	stdout, _ := cmd.Output() // its exit status is among the names
	names = append(names, fmt.Sprint("exit status ", cmd.ProcessState.ExitCode()))
	for line := range strings.Lines(string(stdout)) {
		var object any
		check(t, json.Unmarshal([]byte(line), &object))
		names = append(names, jsonKeys("key ", object)...)
	}
	if len(names) == 1 {
		t.Fatalf("%s printed nothing: %s", cmd, names[0])
	}
	check(t, fs.WalkDir(os.DirFS(out), ".", func(name string, _ fs.DirEntry, err error) error {
		names = append(names, "file "+name)
		return err
	}))
	return names
}

func jsonKeys(path string, value any) (keys []string) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			keys = append(keys, jsonKeys(path, element)...)
		}
	case map[string]any:
		for key, element := range value {
			keys = append(keys, jsonKeys(path+"."+key, element)...)
		}
	default:
		keys = []string{path}
	}
	return keys
}

// What the recorded trace holds: records of one size at a steady rate, a quarter of them in partition 1.
const (
	traceRecords     = 200
	traceRecordBytes = 500
	traceInterval    = 50 * time.Millisecond
)

// A trace that a release recorded replays with its times, partitions and sizes, and the scenario imported with it loads.
func TestTrafficTrace(t *testing.T) {
	eachReleaseSince(t, secondRelease, func(t *testing.T, r release) {
		if r.recording() {
			recordTrace(t, r)
		}
		dir := r.unpack(t, "trace")
		succeed(t, command(t, current(t, "simrun"), "validate", filepath.Join(dir, "imported.yaml")))
		scenario, err := os.ReadFile("testdata/runs/replay.yaml")
		check(t, err)
		writeFile(t, filepath.Join(dir, "replay.yaml"), scenario)
		report := t.TempDir()
		succeed(t, command(t, current(t, "simrun"), filepath.Join(dir, "replay.yaml"), "--out", report))
		res := readResult(t, report)
		res.equals("records.acked", traceRecords)
		res.equals("partition_latency.kind=produce.partition=orders-1.whole.count", traceRecords/4)
		res.between("clients.name=shop.bytes", traceRecords*traceRecordBytes, 1.5*traceRecords*traceRecordBytes)
		perSecond := float64(time.Second / traceInterval)
		res.between("series.acked", perSecond, 2*perSecond)
	})
}

func recordTrace(t *testing.T, r release) {
	b := openData(t, released(t, "brokerd"), t.TempDir())
	succeed(t, command(t, released(t, "brokerctl"), "topic", "create", "orders", "--partitions", "2", "-b", b.address))
	client := newClient(t, b.address, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	first := time.Now().Add(-time.Minute)
	var records []*kgo.Record
	for i := range traceRecords {
		records = append(records, &kgo.Record{
			Topic: "orders", Partition: int32(i % 4 / 3), Timestamp: first.Add(time.Duration(i) * traceInterval),
			Key: fmt.Appendf(nil, "customer-%d", i%20), Value: make([]byte, traceRecordBytes),
		})
	}
	check(t, client.ProduceSync(bounded(t), records...).FirstErr())
	dir := t.TempDir()
	cmd := command(t, released(t, "simrun"), "import", "-b", b.address, "--sample", "1s", "--since", "2m", "--record", "orders.trace")
	cmd.Dir = dir
	imported, err := cmd.Output()
	check(t, err)
	writeFile(t, filepath.Join(dir, "imported.yaml"), imported)
	b.stop(t)
	r.pack(t, "trace", dir)
}
