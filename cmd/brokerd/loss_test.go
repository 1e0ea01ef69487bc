package main

import (
	"errors"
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
	c.fillUnreplicated()
	n := c.nodes[1]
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

// fillUnreplicated creates the topic single, with one partition and one record on each of three brokers.
func (c *brokers) fillUnreplicated() {
	t, cl := c.t, c.client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	created, err := kadm.NewClient(cl).CreateTopic(t.Context(), 3, 1, nil, "single")
	if err != nil || created.Err != nil {
		t.Fatal(err, created.Err)
	}
	for i := range 3 {
		if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "single", Partition: int32(i), Value: numbered(i)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
}

// Goal: a node keeps its partitions when the other two form a new quorum on empty directories.
func TestNewQuorumWithTheSameClusterID(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir := t.TempDir()
	c := devClusterIn(t, dir)
	c.fillUnreplicated()
	if err := errors.Join(c.supervisor.Process.Signal(syscall.SIGTERM), c.supervisor.Wait()); err != nil {
		t.Fatal(err)
	}
	args := func(n *node, more ...string) []string {
		return append(more, "--config", filepath.Join(n.dir, "server.properties"), "--cluster-id", c.clusterID)
	}
	first := command(t, args(c.nodes[0], "--override", "log.dirs="+t.TempDir())...)
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	second := run(t, args(c.nodes[1], "--override", "log.dirs="+t.TempDir())...)
	if _, complaint := fails(t, args(c.nodes[2])...); !strings.Contains(complaint, "check log.dirs") {
		t.Errorf("the third node said: %s", complaint)
	}
	second.end(syscall.SIGKILL)
	(&process{t: t, cmd: first}).end(syscall.SIGKILL)
	if got := devClusterIn(t, dir).everything("single", 3); len(got) != 3 {
		t.Errorf("back on the right directories, the topic has %v", got)
	}
}

// Goal: a broker gives up no log on the word of a restored or a new metadata log, and the manual's way back from a stray works.
// Method: only the controller's directory is replaced, so nothing but the broker can notice.
func TestReplacedMetadataLog(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir, backup, own := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "own")
	metadata, args := filepath.Join(dir, "__cluster_metadata-0"), []string{"--dev", "--data", dir, "--listen", "localhost:0"}
	succeed := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	confirmed := func(words string) *process {
		return run(t, append([]string{"--override", "windtunnel.confirm.data.loss=" + refusedLoss(t, words, args...)}, args...)...)
	}
	p := run(t, args...)
	succeed(os.CopyFS(backup, os.DirFS(metadata)))
	produceOne(t, p)
	p.end(syscall.SIGTERM)
	succeed(os.Rename(metadata, own), os.CopyFS(metadata, os.DirFS(backup)))
	refusedLoss(t, "lack metadata that this broker has acted upon", args...)
	succeed(os.RemoveAll(metadata))
	confirmed("have another metadata log").end(syscall.SIGTERM)
	strays, err := filepath.Glob(filepath.Join(dir, "t-0.*-stray"))
	if len(strays) != 1 {
		t.Fatal(strays, err)
	}
	succeed(os.RemoveAll(metadata), os.Rename(own, metadata), os.Rename(strays[0], filepath.Join(dir, "t-0")))
	p = confirmed("have another metadata log")
	if got := (&brokers{t: t, bootstrap: p.bootstrap}).everything("t", 1); got["v"] != 1 {
		t.Errorf("the restored topic has %v", got)
	}
}
