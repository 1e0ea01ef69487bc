package conformance

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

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
	for _, want := range []string{"  orders:\n    partitions: 3\n", "retention.ms: 86400000", `group: "Billing EU"`, "name: to-orders"} {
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
	run := exec.CommandContext(t.Context(), simrun, file)
	out, _ := run.CombinedOutput()
	if code := run.ProcessState.ExitCode(); code != 0 && code != 1 || !strings.Contains(string(out), "1 injected") {
		t.Errorf("simrun ended with status %d:\n%s", code, out)
	}
	t.Logf("%.1500s", out)
}
