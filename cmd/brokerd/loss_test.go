package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// refusedLoss expects a start to be refused with some words, and returns the confirmation that the refusal names.
func refusedLoss(t *testing.T, words string, args ...string) (confirmation string) {
	t.Helper()
	status, complaint := fails(t, args...)
	named := regexp.MustCompile(`--override windtunnel\.confirm\.data\.loss=(\S+)`).FindStringSubmatch(complaint)
	if status != 2 || named == nil || !strings.Contains(complaint, words) {
		t.Fatalf("status %d, want 2 and %q: %s", status, words, complaint)
	}
	return named[1]
}

// Goal: a restart with a shorter retention deletes nothing until it is confirmed.
func TestShorterRetentionAtARestart(t *testing.T) {
	t.Parallel()
	args := []string{"--dev", "--data", t.TempDir(), "--listen", "localhost:0"}
	p := run(t, args...)
	produceOne(t, p)
	p.end(syscall.SIGTERM)
	typo := append([]string{"--override", "log.retention.ms=168"}, args...)
	confirmation := refusedLoss(t, "was 7d at this node's last start and is 168ms", typo...)
	p = run(t, args...)
	if got := (&brokers{t: t, bootstrap: p.bootstrap}).everything("t", 1); got["v"] != 1 {
		t.Errorf("after the refusal, the topic has %v", got)
	}
	p.end(syscall.SIGTERM)
	confirmed := command(t, typo...)
	confirmed.Env = append(confirmed.Env, "WINDTUNNEL_WINDTUNNEL_CONFIRM_DATA_LOSS="+confirmation)
	start(t, confirmed).end(syscall.SIGTERM)
	run(t, typo...)
}

// Goal: a broker on a wrong directory never serves its unreplicated partitions empty, unless that is confirmed.
func TestWrongDataDirectory(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	c := devCluster(t)
	cl, n := c.client(kgo.RecordPartitioner(kgo.ManualPartitioner())), c.nodes[1]
	created, err := kadm.NewClient(cl).CreateTopic(t.Context(), 3, 1, nil, "single")
	if err != nil || created.Err != nil {
		t.Fatal(err, created.Err)
	}
	for i := range 3 {
		if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "single", Partition: int32(i), Value: numbered(i)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	c.kill(n)
	c.restart(n)
	n.process.end(syscall.SIGTERM)
	file := filepath.Join(n.dir, "server.properties")
	right := []string{"--config", file, "--cluster-id", c.clusterID}
	wrong := append([]string{"--override", "log.dirs=" + t.TempDir()}, right...)
	refusedLoss(t, "only up-to-date copy of these partitions: single-", wrong...)
	c.restart(n)
	if got := c.everything("single", 3); len(got) != 3 {
		t.Errorf("back on the right directory, the topic has %v", got)
	}
	n.process.end(syscall.SIGTERM)
	confirmation := "\nwindtunnel.confirm.data.loss=" + refusedLoss(t, "has no logs", wrong...)
	if err := os.WriteFile(file, []byte(readFile(t, file)+confirmation), 0o600); err != nil {
		t.Fatal(err)
	}
	run(t, wrong...).end(syscall.SIGTERM)
	refusedLoss(t, "is not the directory on which this broker last ran", right...)
}
