package conformance

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestImport(t *testing.T) { testImport(t, startCluster(t).bootstrap[0]) }

// Goal: simrun import describes a cluster under load, without its payload or passwords, and the simulator runs the result.
func testImport(t *testing.T, broker string) {
	simrun := buildCommand(t, "simrun")
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("Billing EU"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	create := kmsg.NewPtrCreateTopicsRequest()
	create.TimeoutMillis = 60_000
	create.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: "orders", NumPartitions: 3, ReplicationFactor: -1,
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "retention.ms", Value: kmsg.StringPtr("86400000")}},
	}}
	if response, err := create.RequestWith(t.Context(), client); err != nil || response.Topics[0].ErrorCode != 0 {
		t.Fatalf("create the topic: %v %+v", err, response)
	}
	ctx, stop := context.WithTimeout(t.Context(), 5*browserPatience)
	defer stop()
	go func() {
		for ctx.Err() == nil {
			client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("confidential payload")})
		}
	}()
	for client.PollFetches(ctx).NumRecords() == 0 {
		if ctx.Err() != nil {
			t.Fatal("the group read nothing")
		}
	}

	command := exec.CommandContext(ctx, simrun, "import", "--brokers", broker, "--sample", "2s", "--timeout", "1m")
	command.Env, command.Stderr = []string{"HOME=" + t.TempDir()}, os.Stderr
	text, err := command.Output()
	stop()
	t.Logf("%s", text)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"  orders: { partitions: 3,", "retention.ms: 86400000", `group: "Billing EU"`, "name: to-orders"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the scenario lacks %q", want)
		}
	}
	for _, unwanted := range []string{"confidential", "sesame", `"secret"`, "127.0.0.1", "localhost", "invented"} {
		if strings.Contains(string(text), unwanted) {
			t.Errorf("the scenario has %q", unwanted)
		}
	}
	// The measured rate follows this machine's speed, and the length of the run would too.
	file := filepath.Join(t.TempDir(), "my-cluster.yaml")
	if err := os.WriteFile(file, regexp.MustCompile(`rate: \d+/s`).ReplaceAll(text, []byte("rate: 20/s")), 0o600); err != nil {
		t.Fatal(err)
	}
	// Status 1 is a verdict too: a single broker does not survive its own outage.
	run := exec.CommandContext(t.Context(), simrun, "--details", file)
	out, _ := run.CombinedOutput()
	if code := run.ProcessState.ExitCode(); code != 0 && code != 1 || !strings.Contains(string(out), "1 injected") {
		t.Errorf("simrun ended with status %d:\n%s", code, out)
	}
	t.Logf("%.1500s", out)
	testRecord(t, simrun, broker)
}

// Goal: import --record writes exactly the records of its range without their content, and the scenario replays them.
func testRecord(t *testing.T, simrun, broker string) {
	const records = 300
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.DefaultProduceTopic("orders"), kgo.ProducerBatchCompression(kgo.ZstdCompression()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	// The range is later than all that the topic has: a search by time finds the first record that is not older.
	from := time.Now().Add(time.Second).Truncate(time.Second).Add(time.Second)
	var all []*kgo.Record
	for i := -10; i < records+10; i++ {
		all = append(all, &kgo.Record{
			Key: fmt.Appendf(nil, "customer-%d", i%7), Value: bytes.Repeat([]byte("confidential"), 20), Timestamp: from.Add(time.Duration(i) * time.Second / records),
		})
	}
	if err := client.ProduceSync(t.Context(), all...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	until, dir := from.Add(time.Second), t.TempDir()
	<-time.After(time.Until(until)) // a range must be in the past
	run := func(args ...string) []byte {
		command := exec.CommandContext(t.Context(), simrun, args...)
		command.Dir, command.Env, command.Stderr = dir, []string{"HOME=" + dir}, os.Stderr
		out, err := command.Output()
		if err != nil {
			t.Fatalf("simrun %v: %v\n%s", args, err, out)
		}
		return out
	}
	text := run("import", "--brokers", broker, "--timeout", "1m", "--record", "peak.trace", "--since", from.Format(time.RFC3339), "--until", until.Format(time.RFC3339))
	trace, err := os.ReadFile(filepath.Join(dir, "peak.trace"))
	if err != nil || bytes.Contains(trace, []byte("confid")) || bytes.Contains(trace, []byte("customer")) || len(trace) > 12*records {
		t.Errorf("the trace has %d bytes: %v", len(trace), err)
	}
	if err := os.WriteFile(filepath.Join(dir, "replay.yaml"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	var result struct{ Records struct{ Acked int } }
	out := run("replay.yaml", "--format", "json", "--set", "timeline=null", "--set", "expect=null", "--set", "duration=3s")
	if err := json.Unmarshal(out, &result); err != nil || result.Records.Acked != 3*records {
		t.Errorf("three passes have %d records, want %d: %v\n%s", result.Records.Acked, 3*records, err, text)
	}
}
