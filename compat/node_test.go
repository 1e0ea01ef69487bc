package compat

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// patience bounds every wait, so that a broken build fails instead of hanging.
const patience = 3 * time.Minute

// node is a brokerd process.
type node struct {
	cmd   *exec.Cmd
	ready chan bool
}

// startNode starts brokerd without waiting for it. Its log is shown if the test fails.
func startNode(t *testing.T, brokerd string, args ...string) *node {
	t.Helper()
	n := &node{cmd: command(t, brokerd, args...), ready: make(chan bool, 1)}
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	check(t, err)
	n.cmd.Stderr = log
	stdout, err := n.cmd.StdoutPipe()
	check(t, err)
	check(t, n.cmd.Start())
	go func() {
		defer close(n.ready)
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			if strings.HasPrefix(lines.Text(), "bootstrap.servers=") {
				n.ready <- true
				_, _ = io.Copy(io.Discard, stdout)
			}
		}
	}()
	t.Cleanup(func() {
		_ = n.cmd.Wait() // the end of the test's context has killed it
		check(t, log.Close())
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("log of %s:\n%s", n.cmd, text)
		}
	})
	return n
}

func (n *node) awaitReady(t *testing.T) {
	t.Helper()
	select {
	case ready := <-n.ready:
		if !ready {
			t.Fatal("brokerd exited before it served")
		}
	case <-time.After(patience):
		t.Fatal("brokerd does not serve")
	}
}

// stop shuts a node down cleanly.
func (n *node) stop(t *testing.T) {
	t.Helper()
	check(t, n.cmd.Process.Signal(syscall.SIGTERM))
	check(t, n.cmd.Wait())
}

// freeAddresses returns distinct loopback addresses that are free now.
func freeAddresses(t *testing.T, count int) (addresses []string) {
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		check(t, err)
		defer func() { check(t, listener.Close()) }()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses
}

func newClient(t *testing.T, address string, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(address), kgo.MetadataMinAge(100*time.Millisecond))...)
	check(t, err)
	t.Cleanup(client.Close)
	return client
}

func bounded(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

// await polls until a condition holds.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	ctx := bounded(t)
	for tick := time.Tick(100 * time.Millisecond); !holds(); {
		select {
		case <-tick:
		case <-ctx.Done():
			t.Fatalf("gave up waiting until %s", what)
		}
	}
}

// readTopic returns a topic's records by partition, without transaction markers.
func readTopic(t *testing.T, address, topic string, isolation kgo.IsolationLevel) map[int32][]*kgo.Record {
	t.Helper()
	ctx := bounded(t)
	client := newClient(t, address, kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(isolation), kgo.KeepControlRecords())
	defer client.Close()
	ends, err := kadm.NewClient(client).ListEndOffsets(ctx, topic)
	check(t, err)
	check(t, ends.Error())
	pending := map[int32]int64{}
	ends.Each(func(end kadm.ListedOffset) {
		if end.Offset > 0 {
			pending[end.Partition] = end.Offset
		}
	})
	records := map[int32][]*kgo.Record{}
	for len(pending) > 0 {
		fetches := client.PollFetches(ctx)
		check(t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) {
			if !r.Attrs.IsControl() {
				records[r.Partition] = append(records[r.Partition], r)
			}
			if r.Offset+1 >= pending[r.Partition] {
				delete(pending, r.Partition)
			}
		})
	}
	return records
}
