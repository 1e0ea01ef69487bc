package load

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests hold bench to the way the OpenMessaging Benchmark reads its files and writes its result.

func TestADuplicateDoesNotHideALoss(t *testing.T) {
	r := carryOut(t, &memory{latency: time.Millisecond, lose: func(n int) bool { return n == 5000 }, repeat: func(n int) bool { return n == 6000 }}, nil)
	if r.OK() || r.Missing != 1 || r.Duplicates != 1 {
		t.Errorf("%d missing and %d duplicates, want one of each", r.Missing, r.Duplicates)
	}
}

func TestRateZeroFindsASustainableRate(t *testing.T) {
	r := carryOut(t, &memory{block: time.Millisecond}, func(w *Workload) { w.ProducerRate = 0 })
	if rate := r.PublishRate(); !r.OK() || rate < 1700 || rate > 2010 || r.PublishMillis(50) > 5 {
		t.Errorf("%v a second with p50 %v ms; want nearly the 2000 that the system takes, without a queue", rate, r.PublishMillis(50))
	}
}

func TestBacklogPausesConsumersUntilItIsFull(t *testing.T) {
	var b backlogTest
	b.configure(&Workload{ConsumerBacklogSizeGB: 1, MessageSize: 1024, BacklogDrainRatio: 0.5})
	for _, step := range []struct {
		backlog         int64
		paused, drained bool
	}{{0, true, false}, {1<<20 - 1, true, false}, {1 << 20, false, false}, {1<<19 + 1, false, false}, {1 << 19, false, true}} {
		if drained, err := b.advance(step.backlog); err != nil || drained != step.drained || (b.paused.Load() != nil) != step.paused {
			t.Fatalf("%+v: drained %v, error %v", step, drained, err)
		}
	}
}

func TestResultHasTheBenchmarksUnitsAndSampling(t *testing.T) {
	text, err := json.Marshal(carryOut(t, &memory{block: 20 * time.Millisecond}, func(w *Workload) {
		w.ProducerRate, w.TestDurationMinutes = 200, 0.5 // twice what the system takes, so that the delay grows
	}))
	if err != nil {
		t.Fatal(err)
	}
	var r struct {
		PublishRate                                                   []float64
		AggregatedPublishLatencyMax, AggregatedPublishDelayLatencyMax float64
	}
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatal(err)
	}
	if len(r.PublishRate) != 3 || r.PublishRate[1] < 99 || r.PublishRate[1] > 101 {
		t.Errorf("publishRate is %v; want 100 a second, once for every 10 s", r.PublishRate)
	}
	if ratio := r.AggregatedPublishDelayLatencyMax / r.AggregatedPublishLatencyMax; ratio < 990 || ratio > 1010 {
		t.Errorf("%+v; want about the same time, the delay in µs and the latency in ms", r)
	}
}

// A driver with Java's keys sends records above its batch.size, logs in by --command-config, and commits with auto-commit off.
func TestJavaDriver(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser("PLAIN", "app", "made-up"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	var commits atomic.Int64
	cluster.ControlKey(kmsg.OffsetCommit.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		commits.Add(1)
		return nil, nil, false
	})
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	t.Setenv("KAFKA_URL", "kafka://"+cluster.ListenAddrs()[0])
	cmd := Command(nil)
	var stderr strings.Builder
	cmd.SetOut(io.Discard)
	cmd.SetErr(&stderr)
	cmd.SetArgs([]string{"--duration", "200ms", "--warmup", "0s",
		"--command-config", file("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n" + `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="app" password="made-up";`),
		"--driver", file("producerConfig: |\n  batch.size=16384\n  retries=10\n  max.in.flight.requests.per.connection=1\n  max.request.size=2000000\n" +
			"consumerConfig: |\n  enable.auto.commit=false\n  max.poll.records=500\n"),
		file("messageSize: 65536\nproducerRate: 20\ntestDurationMinutes: 1\n")})
	if err := cmd.ExecuteContext(t.Context()); err != nil || commits.Load() == 0 || !strings.Contains(stderr.String(), "max.poll.records") {
		t.Errorf("error %v, %d commits\n%s", err, commits.Load(), stderr.String())
	}
}

// A workload file with producerRate 10,000,000 succeeds and reports the rate that it has reached.
func TestFlatOutWorkloadFile(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	workload := filepath.Join(t.TempDir(), "flat-out.yaml")
	if err := os.WriteFile(workload, []byte("name: flat out\nmessageSize: 100\nproducerRate: 10000000\ntestDurationMinutes: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := Command(nil)
	var out strings.Builder
	cmd.SetOut(io.Discard)
	cmd.SetErr(&out)
	cmd.SetArgs([]string{"--duration", "100ms", "--warmup", "0s", "--bootstrap-server", cluster.ListenAddrs()[0], workload})
	if err := cmd.ExecuteContext(t.Context()); err != nil || !strings.Contains(out.String(), "Every acknowledged record was received") {
		t.Errorf("error %v\n%s", err, &out)
	}
}
